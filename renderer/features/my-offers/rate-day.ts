/** Chooses the rate at which an offer's amounts are shown in the network's currency. */
import { isOver } from '../../../core/operations/offer-states.ts';
import type { OfferView } from '../../../core/operations/offers.ts';

/** Returns the `at` of an `Amount`. An offer that ended unpaid has none, because no statement lists it. */
export function rateDayOf({ chainState, sale }: Pick<OfferView, 'chainState' | 'sale'>): 'now' | number | undefined {
  if (!isOver({ chainState })) return 'now';
  return chainState === 'paid' ? sale?.atSeconds : undefined;
}
