#!/usr/bin/env bash
# Runs tests on Node for Windows under Wine. Tests that pass here may still fail on Windows. Arguments go to vitest.
#   apt-get install --no-install-recommends wine wine64 xvfb xauth gcc-mingw-w64-x86-64-win32
#   WINDOWS_NODE=/path/to/node.exe scripts/test-under-wine.sh [FILE ...]
# node.exe (22.19 or newer) comes from nodejs.org, or: micromamba create --platform win-64 -p DIR -c conda-forge nodejs
set -euo pipefail
node_exe=$(realpath "${WINDOWS_NODE:?must name node.exe; the top of this script says where to get it}")
cd "$(dirname "$0")/.."
work=${XDG_CACHE_HOME:-$HOME/.cache}/vouchsafe/wine
export WINEPREFIX=$work/prefix WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
# Many paths on Windows contain a space.
project="$work/the project"
mkdir -p "$project" "$work/cache/vouchsafe"

# Modules written in Rust need this library, which Wine 8 lacks.
library=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
if [ ! -e "$library" ]; then
  xvfb-run -a sh -c 'wineboot -i && wine winecfg -v win10'
  x86_64-w64-mingw32-gcc -shared -o "$library" -x c - -ladvapi32 <<'C'
#include <windows.h>
BOOLEAN WINAPI SystemFunction036(PVOID, ULONG);
__declspec(dllexport) BOOL WINAPI ProcessPrng(BYTE *bytes, SIZE_T count) { return SystemFunction036(bytes, count); }
C
fi
# Wine 8 also lacks TCP keep-alive.
echo "require('node:net').Socket.prototype.setKeepAlive = function () { return this; };" >"$work/keep-alive.cjs"

node scripts/run.mjs setup
find "$project" -mindepth 1 -maxdepth 1 ! -name node_modules -exec rm -r {} +
{ git ls-files --cached --others --exclude-standard; printf 'build/%s\n' contracts cli circuits/{requirement,readings} window-modules.json; } |
  tar -c --ignore-failed-read -T - | tar -x -C "$project"
cp -ru "$work/../keys" "$work/cache/vouchsafe"
cd "$project"
if ! cmp -s package-lock.json node_modules/installed-lock.json; then
  npm ci --ignore-scripts --os=win32 --cpu=x64 --loglevel=error
  cp package-lock.json node_modules/installed-lock.json
fi

[ $# -gt 0 ] || set -- test/unit/core test/unit/electron test/vectors
# Stop the package `electron` from downloading its executable, which these tests do not run.
export ELECTRON_OVERRIDE_DIST_PATH=unused
export XDG_CACHE_HOME=Z:$work/cache WINEPATH=Z:${node_exe%/*}
# Node for Windows cannot write to a Linux pipe, so it writes to a file that `tail` prints.
: >"$work/output"
NODE_OPTIONS="--no-warnings --require \"Z:$work/keep-alive.cjs\"" wine "$node_exe" node_modules/vitest/vitest.mjs run --exclude '**/*.long.test.ts' "$@" \
  >>"$work/output" 2>&1 </dev/null &
tail -n +1 -f --pid $! "$work/output"
wait $!
