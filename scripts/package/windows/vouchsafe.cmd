@echo off
rem The vouchsafe command. A batch file makes the console wait for the app and its output.
rem Without the two dashes, Electron exits silently if an argument follows a URL.
"%~dp0..\Vouchsafe.exe" --log-level=3 --headless -- %*
exit /b %errorlevel%
