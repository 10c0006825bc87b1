/** Counts the listings, feeds and subscriptions that wait for the user's decision. */
import type { ListingBuyerView } from '../../../core/operations/listings.ts';
import type { ProfileView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';

const asking = (buyers: readonly ListingBuyerView[]) => buyers.filter(({ state }) => state === 'asking').length;

/** Returns a count for each screen's name. */
export function useDecisionsDue(trader: ProfileView | null): Readonly<Record<string, number>> {
  const ofDelegate = { enabled: trader !== null && trader.delegate !== null };
  const listings = useCall('listing.mine', {}, { enabled: trader?.roles.includes('owner') === true }).data?.items ?? [];
  const feeds = useCall('feed.list', {}, ofDelegate).data ?? [];
  const subscriptions = useCall('subscription.list', {}, ofDelegate).data ?? [];
  return {
    datasets: asking(listings.flatMap(({ buyers }) => buyers)),
    feeds: asking(feeds.flatMap(({ state, subscribers }) => (state === 'ended' ? [] : subscribers))),
    subscriptions: subscriptions.filter(({ state }) => state === 'paused' || state === 'used-up').length,
  };
}
