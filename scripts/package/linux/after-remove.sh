# This follows electron-builder's own script. It also runs during an upgrade, when the command is still there.
# The user vouchsafe and the homes in /var/lib/vouchsafe stay.
if [ ! -e /opt/Vouchsafe/bin/vouchsafe ]; then
  if hash update-alternatives 2>/dev/null; then update-alternatives --remove vouchsafe /opt/Vouchsafe/bin/vouchsafe; fi
  if [ -d /run/systemd/system ]; then
    systemctl stop 'vouchsafe-validator@*.service' 'vouchsafe-pkg*.service' 'vouchsafe-proxy@*.service'
    systemctl daemon-reload
  fi
fi
