/**
 * Notices on every screen that the displayed data may be out of date or incomplete, for example because the network is unreachable, or
 * because the app is still reading the chain or restoring a profile.
 */
import { useEffect, useState } from 'react';
import { useCall } from '../api/client.ts';
import { formatDistance, formatTime } from '../ui/format.ts';
import { useNow } from '../ui/values.tsx';
import { Banner } from './banner.tsx';
import { OfflineBanner } from './offline-banner.tsx';
import { useLanguage, useTexts } from './texts.ts';

/** The data is old for a moment at each start. The notice waits, so that it does not flash. */
const GRACE_MS = 1500;

export function OldData() {
  const t = useTexts('app');
  const language = useLanguage();
  const nowMs = useNow();
  const { state = 'current', checkedAtMs = null, fraction = null } = useCall('network.freshness', {}, { everyMs: 1000 }).data ?? {};
  const isOld = state !== 'current';
  const verification = useCall('network.verification', {}, { everyMs: 5000, enabled: isOld }).data?.state;
  const restore = useCall('reconciliation.get', {}, { enabled: isOld }).data?.state;
  const [isLasting, setLasting] = useState(false);
  useEffect(() => {
    setLasting(false);
    const timer = isOld ? setTimeout(() => setLasting(true), GRACE_MS) : undefined;
    return () => clearTimeout(timer);
  }, [isOld]);
  if (!isOld || !isLasting) return null;
  if (verification === 'forked' || verification === 'ahead') return <Banner kind="danger">{t('old.stopped')}</Banner>;
  // The network was restored from a backup, and `RestoreNotice` already explains that.
  if (restore === 'checking' || restore === 'needs-consent') return null;
  const age =
    checkedAtMs === null
      ? t('old.never')
      : t('old.age', { time: formatTime(checkedAtMs, language), distance: formatDistance(Math.min(checkedAtMs, nowMs), nowMs, language) });
  if (state !== 'reading') return <OfflineBanner state={state} age={age} />;
  return (
    <Banner>
      <strong role="status">{t('old.reading')}</strong> {fraction !== null && t('old.progress', { percent: Math.floor(100 * fraction) })}{' '}
      {age}
    </Banner>
  );
}

export function UnfinishedRestore() {
  const t = useTexts('app');
  const percent = useCall('network.freshness', {}, { everyMs: 1000 }).data?.restoredPercent;
  if (percent === undefined) return null;
  return (
    <Banner>
      <strong role="status">{t('restoring')}</strong> {t('old.progress', { percent })} {t('restoring.text')}
    </Banner>
  );
}
