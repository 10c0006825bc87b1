/**
 * A checkbox on the lock screen that makes the app start at login, offered to users who host a network or run background work.
 * If the app has no passphrase and the system's keychain alone unlocks it, the checkbox also lets that work resume without the user.
 */
import { useState } from 'react';
import { useAction } from '../api/client.ts';
import { Checkbox, ErrorPanel } from '../ui/index.ts';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useTexts } from './texts.ts';

export function LockedRestart() {
  const t = useTexts('locked');
  const { settings, keychain, networks, profiles } = useApp();
  const change = useAction('app.settings');
  const canContinue = keychain.mode === 'keychain';
  const isOn = settings.startAtLogin && (settings.continueUnattended || !canContinue);
  const [before] = useState({ ...settings, isOn });
  if (before.isOn || (networks.length === 0 && profiles.every(({ delegate }) => delegate === null))) return null;
  const names = canContinue
    ? (['startAtLogin', 'continueUnattended', 'startNetworks', 'keepRunning'] as const)
    : (['startAtLogin'] as const);
  const choose = (isWanted: boolean) => change.start(Object.fromEntries(names.map((name) => [name, isWanted || before[name]])));
  return (
    <div className={styles.lockedCollecting}>
      <Checkbox isSelected={isOn} onChange={choose} help={t(canContinue ? 'unattended.help' : 'at-login.help')}>
        {t(canContinue ? 'unattended' : 'at-login')}
      </Checkbox>
      <ErrorPanel error={change.error} compact />
    </div>
  );
}
