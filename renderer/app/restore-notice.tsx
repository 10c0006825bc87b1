/** Says on every screen that the network was restored from a backup. */

import { useLocation } from 'wouter';
import { useReconciliation } from '../features/network/reconciliation.ts';
import { formatTime } from '../ui/format.ts';
import { LinkButton, Notice } from '../ui/index.ts';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useLanguage, useTexts } from './texts.ts';

const detailsPath = '/settings/network';

export function RestoreNotice() {
  const t = useTexts('restore');
  const [path] = useLocation();
  const { state, needsAttention } = useReconciliation();
  if (!needsAttention || path === detailsPath) return null;
  return (
    <div className={styles.failing}>
      <Notice
        kind={state === 'done' ? 'info' : 'warning'}
        title={t('title')}
        action={<LinkButton to={detailsPath}>{t('show')}</LinkButton>}
      >
        {t(`state.${state}`)}
      </Notice>
    </div>
  );
}

/** Tells the operator of a restored network what to repeat, until its next backup. */
export function OperatorRestoreNotices() {
  const t = useTexts('restore');
  const language = useLanguage();
  const restored = useApp().networks.filter(({ restoredFromMs, lastBackupAtMs }) => restoredFromMs === lastBackupAtMs);
  return restored.map(({ id, name, restoredFromMs = 0 }) => (
    <div key={id} className={styles.failing}>
      <Notice kind="warning" title={t('operator.title', { name })} action={<LinkButton to="/members">{t('operator.members')}</LinkButton>}>
        {t('operator.text', { time: formatTime(restoredFromMs, language) })}
      </Notice>
    </div>
  ));
}
