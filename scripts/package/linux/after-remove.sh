# This is appended to electron-builder's removal script, which also runs during an upgrade.
# After an upgrade bin/vouchsafe still exists, so the clean-up below is skipped.
# The user vouchsafe and the homes in /var/lib/vouchsafe are never removed.
if [ ! -e /opt/Vouchsafe/bin/vouchsafe ]; then
  if hash update-alternatives 2>/dev/null; then update-alternatives --remove vouchsafe /opt/Vouchsafe/bin/vouchsafe; fi
  if [ -d /run/systemd/system ]; then
    systemctl stop 'vouchsafe-node*' 'vouchsafe-validator@*.service' 'vouchsafe-pkg*.service' 'vouchsafe-proxy@*.service' 'vouchsafe-run@*.service'
    systemctl daemon-reload
  fi
fi
