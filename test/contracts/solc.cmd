@rem Windows cannot start a script by its first line, so forge starts this file there.
@node "%~dp0..\..\contracts\solc.mjs" %*
