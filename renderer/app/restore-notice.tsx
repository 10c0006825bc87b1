/** Says on every screen that the network was restored from a backup. */
import { useLocation } from 'wouter';
import { useReconciliation } from '../features/network/reconciliation.ts';
import { LinkButton, Notice } from '../ui/index.ts';
import styles from './shell.module.css';
import { useTexts } from './texts.ts';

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
