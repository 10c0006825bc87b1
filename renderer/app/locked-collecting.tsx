/** The lock screen's lines about sources, feeds and subscriptions. They give numbers, but no names. */
import type { CollectingCounts } from '../../electron/views.ts';
import { Notice } from '../ui/index.ts';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useLanguage, useTexts } from './texts.ts';

const kinds = ['sources', 'feeds', 'subscriptions'] as const;

export function LockedCollecting() {
  const t = useTexts('app');
  const language = useLanguage();
  const { collecting, settings } = useApp();
  const { running, stopped, isUnknown } = collecting;
  const listOf = (counts: CollectingCounts) =>
    new Intl.ListFormat(language).format(
      kinds.filter((kind) => counts[kind] > 0).map((kind) => t(`locked.${kind}`, { count: counts[kind] })),
    );
  return (
    <div className={styles.lockedCollecting}>
      {isUnknown && <Notice kind="warning">{t('locked.not-started')}</Notice>}
      {stopped !== null && (
        <Notice kind="warning" title={t('locked.stopped', { list: listOf(stopped) })}>
          {stopped.sources > 0 && t('locked.stopped.readings')} {t(settings.keepRunning ? 'locked.why' : 'locked.stopped.setting')}
        </Notice>
      )}
      {running !== null && running.troubled > 0 && (
        <Notice kind="warning" title={t('locked.troubled', { count: running.troubled })}>
          {t('locked.why')}
        </Notice>
      )}
      {running !== null && <Notice>{t('locked.running', { list: listOf(running) })}</Notice>}
    </div>
  );
}
