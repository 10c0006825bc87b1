#!/bin/sh
# Checks that Chromium can start its sandbox, which Ubuntu 24.04, for example, prevents. If not, prints the fix and fails.
# The argument is the folder that contains chrome-sandbox.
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
