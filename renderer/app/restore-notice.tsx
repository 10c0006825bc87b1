/**
 * Notices that the network has been restored from a backup, which loses everything recorded after that backup.
 * Members get a link to the details, and the operator gets a reminder of what to repeat.
 */

import { useLocation } from 'wouter';
import { useReconciliation } from '../features/network/reconciliation.ts';
import { formatTime } from '../ui/format.ts';
import { LinkButton } from '../ui/index.ts';
import { Banner } from './banner.tsx';
import { useApp } from './state.tsx';
import { useLanguage, useTexts } from './texts.ts';

const detailsPath = '/settings/network';

export function RestoreNotice() {
  const t = useTexts('restore');
  const [path] = useLocation();
  const { state, needsAttention } = useReconciliation();
  if (!needsAttention || path === detailsPath) return null;
  return (
    <Banner kind={state === 'done' ? 'info' : 'warning'} title={t('title')} action={<LinkButton to={detailsPath}>{t('show')}</LinkButton>}>
      {t(`state.${state}`)}
    </Banner>
  );
}

/** Reminds the operator of a restored network which steps to repeat. The notice stays until the network's next backup. */
export function OperatorRestoreNotices() {
  const t = useTexts('restore');
  const language = useLanguage();
  const restored = useApp().networks.filter(({ restoredFromMs, lastBackupAtMs }) => restoredFromMs === lastBackupAtMs);
  return restored.map(({ id, name, restoredFromMs = 0 }) => (
    <Banner
      key={id}
      kind="warning"
      title={t('operator.title', { name })}
      action={<LinkButton to="/members">{t('operator.members')}</LinkButton>}
    >
      {t('operator.text', { time: formatTime(restoredFromMs, language) })}
    </Banner>
  ));
}
