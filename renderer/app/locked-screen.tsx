/**
 * The lock screen, which shows no user data.
 * It opens the passphrase prompt automatically when the user returns, and offers recovery if the passphrase or the keychain is lost.
 */

import { useEffect, useRef, useState } from 'react';
import type { ErrorCode } from '../../core/base/error-codes/index.ts';
import type { CollectingCounts } from '../../electron/views.ts';
import { errorViewOf, useAction } from '../api/client.ts';
import { RestartCheckbox } from '../features/restart/restart-choice.tsx';
import { canContinue, restartSettings } from '../model/after-restart.ts';
import { Button, ErrorPanel, Notice } from '../ui/index.ts';
import { Mark } from './mark.tsx';
import { RecoveryDialog } from './recovery-dialog.tsx';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useLanguage, useTexts } from './texts.ts';
import { WaitingUpdate } from './waiting-update.tsx';

/** After these errors, unlocking keeps failing until the system keychain is restored. */
const keychainErrorCodes: readonly ErrorCode[] = ['KEYCHAIN_RESET', 'KEYCHAIN_UNAVAILABLE'];
/** Input after a pause of this length means that the user has come back. */
const AWAY_MS = 60_000;

export function LockedScreen() {
  const t = useTexts('app');
  const { keychain, profiles, networks } = useApp();
  const unlock = useAction('lock.unlock');
  const [isRecovering, setRecovering] = useState(false);
  const hasPassphrase = keychain.mode !== 'keychain';
  const code = unlock.error === null ? null : errorViewOf(unlock.error).code;
  const isForgotten = code === 'PASSPHRASE_FORGOTTEN';
  const isLost = code !== null && keychainErrorCodes.includes(code);
  const ask = () => {
    if (!unlock.running) unlock.start({});
  };
  usePromptOnReturn(hasPassphrase && !isLost && !isForgotten && !isRecovering, unlock.running, ask);
  const closeRecovery = () => {
    setRecovering(false);
    if (isForgotten) unlock.reset();
  };
  return (
    <main className={styles.locked}>
      <Mark className={styles.bigMark} />
      <h1 className={styles.lockedTitle}>{t('locked.title')}</h1>
      <p className={styles.lockedText}>
        {t('locked.text')} {profiles.some(({ watchesFolder }) => watchesFolder) && t('locked.watched')}
      </p>
      {networks.some(({ stage, state }) => stage === 'ready' && state === 'stopped') && (
        <p className={styles.lockedText}>
          <strong>{t('locked.network')}</strong>
        </p>
      )}
      <LockedCollecting />
      <WaitingUpdate />
      <Button kind="primary" busy={unlock.running && !hasPassphrase} autoFocus onPress={ask}>
        {t('locked.unlock')}
      </Button>
      {hasPassphrase && !isLost && (
        <Button kind="quiet" onPress={() => setRecovering(true)}>
          {t('locked.forgot')}
        </Button>
      )}
      <div className={styles.lockedError}>
        <ErrorPanel error={isForgotten ? null : unlock.error} />
      </div>
      {isLost && <Button onPress={() => setRecovering(true)}>{t('locked.lost')}</Button>}
      {!isLost && <LockedRestart />}
      {(isRecovering || isForgotten) && <RecoveryDialog onClose={closeRecovery} />}
    </main>
  );
}

/**
 * Calls `ask` when the user first sees the screen, and each time that the user comes back to it.
 * A window without the focus never asks, because the prompt would take the keyboard from another program.
 */
function usePromptOnReturn(isWanted: boolean, isAsking: boolean, ask: () => void): void {
  const seenAtMs = useRef(Number.NEGATIVE_INFINITY);
  const latest = useRef({ isWanted, ask });
  useEffect(() => {
    latest.current = { isWanted, ask };
  });
  // A cancelled prompt returns the focus to this window. That must not open the prompt again.
  useEffect(() => {
    if (!isAsking) return;
    seenAtMs.current = Number.POSITIVE_INFINITY;
    return () => {
      seenAtMs.current = Date.now();
    };
  }, [isAsking]);
  useEffect(() => {
    const seen = () => {
      if (!document.hasFocus() || seenAtMs.current === Number.POSITIVE_INFINITY) return;
      const wasAway = Date.now() - seenAtMs.current > AWAY_MS;
      seenAtMs.current = Date.now();
      if (wasAway && latest.current.isWanted) latest.current.ask();
    };
    const listening = new AbortController();
    for (const event of ['focus', 'pointermove']) window.addEventListener(event, seen, { signal: listening.signal });
    seen();
    return () => listening.abort();
  }, []);
}

const kinds = ['sources', 'feeds', 'subscriptions', 'listings', 'shares', 'orders', 'approvals'] as const;

/**
 * The notices on the lock screen that say how much background work, such as sources, feeds and shares, is running, has stopped, or waits
 * for the user. Anybody can see the lock screen, so the notices give numbers but no names.
 */
function LockedCollecting() {
  const t = useTexts('locked');
  const language = useLanguage();
  const { collecting, settings } = useApp();
  const { running, stopped, waiting, isUnknown } = collecting;
  const listOf = (counts: Partial<CollectingCounts>) =>
    new Intl.ListFormat(language).format(kinds.filter((kind) => counts[kind]).map((kind) => t(kind, { count: counts[kind] ?? 0 })));
  return (
    <div className={styles.lockedCollecting}>
      {isUnknown && <Notice kind="warning">{t('not-started')}</Notice>}
      {stopped !== null && (
        <Notice kind="warning" title={t('stopped', { list: listOf({ ...stopped, approvals: 0 }) })}>
          {stopped.sources > 0 && t('stopped.readings')} {t(settings.keepRunning ? 'why' : 'stopped.setting')}
        </Notice>
      )}
      {running !== null && running.troubled > 0 && (
        <Notice kind="warning" title={t('troubled', { count: running.troubled })}>
          {t('why')}
        </Notice>
      )}
      {listOf(waiting) !== '' && <Notice kind="warning">{t('waiting', { list: listOf(waiting) })}</Notice>}
      {running !== null && <Notice>{t('running', { list: listOf({ ...running, approvals: 0 }) })}</Notice>}
    </div>
  );
}

/**
 * A checkbox on the lock screen that makes the app start at login, offered to users who host a network or run background work.
 * If the app has no passphrase and the system's keychain alone unlocks it, the checkbox also lets that work resume without the user.
 */
function LockedRestart() {
  const app = useApp();
  const { settings, networks, profiles } = app;
  const change = useAction('app.settings');
  const isOn = settings.startAtLogin && (settings.continueUnattended || !canContinue(app));
  const [before] = useState({ ...settings, isOn });
  if (before.isOn || (networks.length === 0 && profiles.every(({ delegate }) => delegate === null))) return null;
  const names = restartSettings(app);
  const choose = (isWanted: boolean) => change.start(Object.fromEntries(names.map((name) => [name, isWanted || before[name]])));
  return (
    <div className={styles.lockedCollecting}>
      <RestartCheckbox isSelected={isOn} onChange={choose} />
      <ErrorPanel error={change.error} compact />
    </div>
  );
}
