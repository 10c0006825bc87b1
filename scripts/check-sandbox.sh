#!/bin/sh
# Fails with advice where Chromium would abort for lack of a sandbox, as on Ubuntu 24.04. The argument is the folder of the program.
helper="$(cd "$1" && pwd -P)/chrome-sandbox"
if [ -u "$helper" ] || ! command -v unshare >/dev/null || unshare --user --map-root-user true 2>/dev/null; then exit 0; fi
quoted="'$(printf %s "$helper" | sed "s/'/'\\\\''/g")'"
cat >&2 <<TEXT
This system forbids user namespaces, which the sandbox of the window needs.
Vouchsafe was not started, and your data is unchanged.
Allow the sandbox once with this command, then start again:
  sudo chown root $quoted && sudo chmod 4755 $quoted
TEXT
exit 1
