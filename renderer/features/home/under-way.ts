/**
 * Loads the active profile's offers, datasets, watched files, requests, identity and outbox (the queue of items that still have to be sent).
 * The Home screen, the navigation sidebar and the search all use the same cached results.
 */

import { useCall } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTrader } from '../../app/trader.ts';
import { useNowSeconds } from '../my-requests/now.ts';
import type { UnderWay } from './waiting.ts';

/** Returns the data that has loaded so far. In operator mode, this hook loads nothing. */
export function useUnderWay(): { readonly world: UnderWay; readonly isLoading: boolean; readonly error: Error | null } {
  const app = useApp();
  const trader = useTrader();
  const nowSeconds = useNowSeconds();
  const trades = { enabled: trader !== null };
  const sells = { enabled: trader?.roles.includes('owner') ?? false };
  const offers = useCall('offer.list', {}, trades);
  const datasets = useCall('dataset.list', {}, sells);
  const watched = useCall('watch.get', {}, sells);
  const open = useCall('requirement.open', {}, sells);
  const mine = useCall('requirement.mine', {}, { enabled: trader?.roles.includes('consumer') ?? false });
  const outbox = useCall('outbox.list', {}, trades);
  const identity = useCall('identity.get', {}, trades);
  const lists = [offers, datasets, open, mine];
  return {
    world: {
      app,
      offers: offers.data ?? [],
      datasets: datasets.data?.items ?? [],
      watched: watched.data?.files ?? [],
      open: open.data ?? [],
      mine: mine.data ?? [],
      outbox: outbox.data ?? [],
      identity: identity.data ?? null,
      nowSeconds,
    },
    isLoading: lists.some(({ isLoading }) => isLoading),
    error: lists.find(({ error }) => error !== null)?.error ?? null,
  };
}
