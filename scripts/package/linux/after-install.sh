# This is appended to electron-builder's install script, which links /usr/bin/vouchsafe to the app's executable.
# Point that link at our wrapper script instead.
update-alternatives --install /usr/bin/vouchsafe vouchsafe /opt/Vouchsafe/bin/vouchsafe 200 ||
  ln -sf /opt/Vouchsafe/bin/vouchsafe /usr/bin/vouchsafe

if hash systemd-sysusers 2>/dev/null; then systemd-sysusers vouchsafe.conf; fi
# Leave restarts to the operator, because restarting too many validators at once would stop the chain.
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
