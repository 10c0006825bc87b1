/** Says in the list where each dataset has gone: whether it is offered, on sale or shared, to whom, and for how much. */
import type { ReactNode } from 'react';
import type { DatasetView, HistoryTrades } from '../../../core/trade/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Hint, StateBadge, usePersonName } from '../../ui/index.ts';
import { usePriceText } from '../listings/facts.tsx';
import { useIsOffline, useQueue } from '../queue/use-queue.ts';
import { useShareFormat } from '../shares/facts.tsx';
import { useShares } from '../shares/use-shares.ts';
import styles from './dataset-list.module.css';

const NAMES_SHOWN = 3;

/** Loads the facts for a whole page of datasets, with all their versions and offer parts. `cellOf` renders the cell of one dataset. */
export function useReach(datasets: readonly DatasetView[]): {
  readonly cellOf: (dataset: DatasetView) => ReactNode;
  readonly error: Error | null;
} {
  const t = useTexts('library');
  const ofDatasets = useTexts('datasets');
  const datasetIds = datasets.map(({ datasetId }) => datasetId);
  const trades = useCall('dataset.historyTrades', { datasetIds });
  const linesOf = useLines();
  const queued = useQueue().entries.filter(({ state }) => state === 'queued');
  const isOffline = useIsOffline();
  const cellOf = ({ datasetId, overallState, isQueued, sealed }: DatasetView) => {
    const found = trades.data?.[datasetIds.indexOf(datasetId)];
    if (found === undefined) return null;
    const lines = sealed ? [ofDatasets('sealed.short')] : linesOf(found);
    const hasQueuedOffer = isOffline && found.openOffers.some(({ isSent }) => !isSent);
    const state = isQueued || hasQueuedOffer || queued.some(({ subject }) => found.datasetIds.includes(subject)) ? 'queued' : overallState;
    if (lines.length === 0 && state === 'imported') return <Hint>{t('nowhere')}</Hint>;
    return (
      <div className={styles.reach}>
        {[...new Set(lines)].map((line) => (
          <p key={line}>{line}</p>
        ))}
        {state !== 'imported' && <StateBadge state={state} />}
      </div>
    );
  };
  return { cellOf, error: trades.error };
}

function useLines(): (trades: HistoryTrades) => string[] {
  const t = useTexts('shares');
  const priceOf = usePriceText();
  const nameOf = usePersonName();
  const shareTexts = useShareFormat();
  const allListings = useCall('listing.mine', {}).data?.items ?? [];
  const allShares = useShares().all.filter(({ state }) => state !== 'ended');
  const shortened = (names: readonly string[]) => {
    const shown = names.slice(0, NAMES_SHOWN).join(', ');
    return names.length > NAMES_SHOWN ? t('access.more', { shown, more: names.length - NAMES_SHOWN }) : shown;
  };

  return ({ datasetIds, openOffers, recipients }) => {
    const listings = allListings.filter(({ datasetId }) => datasetIds.includes(datasetId ?? ''));
    const shares = allShares.filter(({ datasetId, partId }) => datasetIds.some((id) => id === datasetId || id === partId));
    // The partners of running shares have their own line.
    const namesOf = (addresses: readonly (string | null)[]) =>
      [...new Set(addresses)].flatMap((address) =>
        address === null || shares.some(({ partner }) => partner?.address === address) ? [] : nameOf(address, 'consumer'),
      );
    const offeredTo = namesOf(openOffers.filter(({ isSent }) => isSent).map(({ buyer }) => buyer));
    const buyers = namesOf(recipients);
    const partners = shares.map((share) => {
      const notes = [shareTexts.price(share), ...(share.state === 'active' ? [] : [t(`state.${share.state}`)])];
      return `${shareTexts.party(share)} (${notes.join(' · ')})`;
    });
    return [
      ...listings.map(({ priced }) => t(`access.${priced.admits}`, { price: priceOf(priced.price) })),
      ...(offeredTo.length > 0 ? [t('access.offered', { names: shortened(offeredTo) })] : []),
      ...(buyers.length > 0 ? [t('access.buyers', { names: shortened(buyers) })] : []),
      ...(partners.length > 0 ? [t('to', { name: shortened(partners) })] : []),
    ];
  };
}
