# This follows electron-builder's own script, which links the command to the app itself.
update-alternatives --install /usr/bin/vouchsafe vouchsafe /opt/Vouchsafe/bin/vouchsafe 200 ||
  ln -sf /opt/Vouchsafe/bin/vouchsafe /usr/bin/vouchsafe

if hash systemd-sysusers 2>/dev/null; then systemd-sysusers vouchsafe.conf; fi
# Services are not restarted: their operator knows how many validators may be missing at a time.
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
