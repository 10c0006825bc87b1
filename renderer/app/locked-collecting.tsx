/**
 * The notices on the lock screen that say how much background work, such as sources, feeds and shares, is running, has stopped, or waits
 * for the user. Anybody can see the lock screen, so the notices give numbers but no names.
 */
import type { CollectingCounts } from '../../electron/views.ts';
import { Notice } from '../ui/index.ts';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useLanguage, useTexts } from './texts.ts';

const kinds = ['sources', 'feeds', 'subscriptions', 'listings', 'shares', 'orders', 'approvals'] as const;

export function LockedCollecting() {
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
