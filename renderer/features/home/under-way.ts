/**
 * Loads the active profile's offers, datasets, watched files, requests, identity and outbox (the queue of items that still have to be sent).
 * The Home screen, the navigation sidebar and the search all use the same cached results.
 */

import { useCall } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTrader } from '../../app/trader.ts';
import { useNowSeconds } from '../my-requests/now.ts';
import type { UnderWay } from './waiting.ts';

/** Home lists this many trades, the most urgent first, and counts the others. */
const TRADES_MAX = 20;
const REQUESTS_MAX = 10;

/** Returns the data that has loaded so far. In operator mode, this hook loads nothing. */
export function useUnderWay(): { readonly world: UnderWay; readonly isLoading: boolean; readonly error: Error | null } {
  const app = useApp();
  const trader = useTrader();
  const nowSeconds = useNowSeconds();
  const trades = { enabled: trader !== null };
  const sells = { enabled: trader?.roles.includes('owner') ?? false };
  const offers = useCall('offer.list', { state: 'under-way', limit: TRADES_MAX }, trades);
  const paid = useCall('offer.list', { state: 'paid', limit: 1 }, trades);
  // Also query the payments, because only they include the sales of the profile's delegate (its background process for feeds).
  const sold = useCall('offer.payments', { side: 'owner', limit: 1 }, sells);
  const datasets = useCall('dataset.summary', {}, sells);
  const listings = useCall('listing.mine', {}, sells);
  const watched = useCall('watch.get', {}, sells);
  const open = useCall('requirement.open', { filter: 'can-meet', limit: REQUESTS_MAX }, sells);
  const mine = useCall(
    'requirement.mine',
    { filter: 'waiting', limit: REQUESTS_MAX },
    { enabled: trader?.roles.includes('consumer') ?? false },
  );
  const outbox = useCall('outbox.list', {}, trades);
  const identity = useCall('identity.get', {}, trades);
  const lists = [offers, paid, datasets, open, mine];
  return {
    world: {
      app,
      offers: offers.data?.items ?? [],
      moreOffers: Math.max(0, (offers.data?.total ?? 0) - TRADES_MAX),
      paidOfferId: paid.data?.items[0]?.offerId ?? sold.data?.items[0]?.offer.offerId ?? null,
      datasets: datasets.data ?? { total: 0, lastFiles: [], stopped: [] },
      listings: listings.data?.items ?? [],
      watched: watched.data ?? { folder: null, files: [] },
      open: open.data ?? { items: [], total: 0, open: 0 },
      mine: mine.data ?? { items: [], total: 0, all: 0, open: 0 },
      outbox: outbox.data ?? [],
      identity: identity.data ?? null,
      nowSeconds,
    },
    isLoading: lists.some(({ isLoading }) => isLoading),
    error: lists.find(({ error }) => error !== null)?.error ?? null,
  };
}
