/** Finds out whether a dataset is offered, on sale or shared, and shows its state. */
import type { DatasetTrades, DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { StateBadge } from '../../ui/index.ts';
import { useIsOffline, useQueue } from '../queue/use-queue.ts';
import { useShares } from '../shares/use-shares.ts';

/** Returns the listings and shares of a dataset, and of the parts that the program has cut from it. */
export function useAccess(datasetId: string) {
  const offerParts = useTrades(datasetId)?.offerParts ?? [];
  const all = useCall('listing.mine', {}).data?.items ?? [];
  const own = useCall('listing.mine', { datasetId }, { enabled: all.length > 0 }).data?.items ?? [];
  const ownIds = own.map(({ priced }) => priced.listingId);
  const listings = all.filter((each) => ownIds.includes(each.priced.listingId) || offerParts.includes(each.datasetId ?? ''));
  const ids = [datasetId, ...offerParts];
  const shares = useShares().all.filter(
    (share) => ids.some((id) => id === share.datasetId || id === share.partId) && share.state !== 'ended',
  );
  return { listings, shares, isOffered: listings.length + shares.length > 0 };
}

/** Returns the open offers of a dataset, and who has its data. Returns undefined while that is being loaded. */
export function useTrades(datasetId: string): DatasetTrades | undefined {
  return useCall('dataset.trades', { datasetIds: [datasetId] }).data?.[0];
}

/**
 * Shows a dataset's state as a badge. The state stays `imported` if only a delegate's copy is offered.
 * The badge is then hidden, because it would wrongly suggest that no data has been sent.
 */
export function DatasetState({ dataset: { datasetId, overallState, isQueued } }: { readonly dataset: DatasetView }) {
  const { isOffered } = useAccess(datasetId);
  const { openOffers = [], recipients = [] } = useTrades(datasetId) ?? {};
  const hasQueuedOffer = useIsOffline() && openOffers.some(({ isSent }) => !isSent);
  const hasQueuedSale = useQueue().entries.some((entry) => entry.subject === datasetId && entry.state === 'queued');
  if (isQueued || hasQueuedSale || hasQueuedOffer) return <StateBadge state="queued" />;
  return (isOffered || recipients.length > 0) && overallState === 'imported' ? null : <StateBadge state={overallState} />;
}
