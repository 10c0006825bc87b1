/** Shows in the owner's list of datasets whether a dataset is on sale or shared, with whom, and for how much. */
import type { DatasetView } from '../../../core/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { StateBadge, usePersonName } from '../../ui/index.ts';
import { usePriceText } from '../listings/facts.tsx';
import { useQueue } from '../queue/use-queue.ts';
import { useShareFormat } from '../shares/facts.tsx';
import { useShares } from '../shares/use-shares.ts';
import styles from './dataset-list.module.css';

const NAMES_SHOWN = 3;

export function useAccess(datasetId: string) {
  const sellsAny = Boolean(useCall('listing.mine', {}).data?.total);
  const { data: listings } = useCall('listing.mine', { datasetId }, { enabled: sellsAny });
  const listed = sellsAny ? listings?.items[0] : undefined;
  const shares = useShares().all.filter((share) => share.datasetId === datasetId && share.state !== 'ended');
  return { listed, shares, isOffered: listed !== undefined || shares.length > 0 };
}

/**
 * Shows a dataset's state as a badge. A dataset stays `imported` if only a part or copy of it is offered.
 * The badge is then hidden, because it would wrongly suggest that no data has been sent.
 */
export function DatasetState({ dataset: { datasetId, state, isQueued } }: { readonly dataset: DatasetView }) {
  const { isOffered } = useAccess(datasetId);
  const hasQueuedSale = useQueue().entries.some((entry) => entry.subject === datasetId && entry.state === 'queued');
  if (isQueued || hasQueuedSale) return <StateBadge state="queued" />;
  return isOffered && state === 'imported' ? null : <StateBadge state={state} />;
}

export function DatasetAccess({ datasetId }: { readonly datasetId: string }) {
  const t = useTexts('shares');
  const priceOf = usePriceText();
  const nameOf = usePersonName();
  const shareTexts = useShareFormat();
  const { listed, shares } = useAccess(datasetId);
  const shortened = (names: readonly string[]) => {
    const shown = names.slice(0, NAMES_SHOWN).join(', ');
    return names.length > NAMES_SHOWN ? t('access.more', { shown, more: names.length - NAMES_SHOWN }) : shown;
  };
  const buyers = listed?.buyers.filter(({ paid }) => paid > 0).map(({ buyer }) => nameOf(buyer, 'consumer')) ?? [];
  const partners = shares.map((share) => {
    const notes = [shareTexts.price(share), ...(share.state === 'active' ? [] : [t(`state.${share.state}`)])];
    return `${shareTexts.party(share)} (${notes.join(' · ')})`;
  });
  return (
    <div className={styles.access}>
      {listed && <p>{t(`access.${listed.priced.admits}`, { price: priceOf(listed.priced.price) })}</p>}
      {buyers.length > 0 && <p>{t('access.buyers', { names: shortened(buyers) })}</p>}
      {partners.length > 0 && <p>{t('to', { name: shortened(partners) })}</p>}
    </div>
  );
}
