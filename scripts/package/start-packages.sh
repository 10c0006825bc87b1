#!/usr/bin/env bash
# Installs each package in build/package, and runs a trade with it. It changes the system, so run it only on a throwaway machine.
set -euo pipefail
shopt -s nullglob
cd "$(dirname "$0")/../../build/package"
work=$(mktemp -d)
started=0

# A program that exits silently must fail too, so the output is checked.
trade() {
  "$@" demo --rows 100 --json >"$work/result"
  grep -Eq '"holds": ?true' "$work/result"
  started=$((started + 1))
}

for file in *.deb; do
  sudo apt-get install --yes "./$file"
  trade vouchsafe
done
for file in *.rpm; do
  trade docker run --rm --volume "$PWD/$file:/vouchsafe.rpm" fedora \
    sh -c 'dnf install --assumeyes /vouchsafe.rpm >&2 && exec vouchsafe "$@"' sh
done
for file in *.AppImage; do
  trade "./$file" --no-sandbox --headless
done
for file in *.exe; do
  MSYS_NO_PATHCONV=1 "./$file" /S "/D=$(cygpath --windows "$work/Vouchsafe")"
  trade "$work/Vouchsafe/bin/vouchsafe.cmd"
  "$work/Vouchsafe/bin/vouchsafe.cmd" source add press influx://localhost --help | grep Usage
done
for file in *.dmg; do
  hdiutil attach -readonly -nobrowse -mountpoint "$work/dmg" "$file"
  trade "$work/dmg/Vouchsafe.app/Contents/MacOS/Vouchsafe" --headless
done
for file in *.zip; do
  ditto -x -k "$file" "$work/zip"
  trade "$work/zip/Vouchsafe.app/Contents/MacOS/Vouchsafe" --headless
done
for file in *.tgz; do
  docker build --tag vouchsafe --file ../../scripts/package/Dockerfile .
  trade docker run --rm --init --network none vouchsafe
done
test "$started" -gt 0
