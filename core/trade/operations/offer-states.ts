/**
 * Classifies trades for lists: whether a trade has ended, needs the user's action, or has money locked.
 * The filters of `offer.list` and the app's screens both use these functions, so they always agree. The side `consumer` is the buyer.
 */

import { marketOutcomes } from '../../platform/rules/market/market.ts';
import type { OfferView } from './offers.ts';

const ended: ReadonlySet<OfferView['chainState']> = new Set(marketOutcomes);

/** Returns whether the trade has ended. If the chain is unreachable, this function uses `workState`, which is stored on this computer. */
export function isOver({ chainState, workState }: Pick<OfferView, 'chainState'> & Partial<OfferView>): boolean {
  return ended.has(chainState) || (chainState === 'none' && workState === 'ended');
}

/** Whether an offer has expired unbought. The chain lists it as open until somebody settles it, but the buyer has no money locked in it. */
export const hasLapsed = ({ sale }: Pick<OfferView, 'sale'>) => sale?.state === 'open' && sale.hasTimedOut;

/** Returns true if the user must act before the trade can end. */
export function isMyTurn(offer: OfferView): boolean {
  if (isOver(offer) || offer.isInProgress || offer.isQueued) return false;
  if (offer.side === 'consumer' && (hasLapsed(offer) || offer.lacksTests !== undefined)) return false;
  return offer.waitsFor === 'me';
}

/** Whether the buyer has received the data, and has deleted it since. */
export function isDeleted({ side, workState, received, record }: Partial<OfferView>): boolean {
  return side === 'consumer' && workState === 'ended' && !received && record?.received === true;
}

/** Whether the buyer has paid, and can still fetch the data. */
export function awaitsData(offer: OfferView): boolean {
  return offer.side === 'consumer' && offer.chainState === 'paid' && !offer.received && !isDeleted(offer) && !offer.isOnFirstMarket;
}

/** The filters of `offer.list`. */
export const offerFilters = {
  running: (offer) => !isOver(offer),
  standing: (offer) => !isOver(offer) && !hasLapsed(offer),
  /** Running, or paid for while the buyer does not have the data yet. */
  'under-way': (offer) => !isOver(offer) || awaitsData(offer),
  'my-turn': isMyTurn,
  /** The market holds the buyer's price. */
  locked: ({ chainState }) => chainState === 'sold',
  ended: isOver,
  paid: ({ outcome }) => outcome === 'paid',
} as const satisfies Record<string, (offer: OfferView) => boolean>;

/** Converts a Unix time to a month such as `2026-03`, using the local time zone. */
export function monthOf(seconds: number): string {
  const day = new Date(seconds * 1000);
  return `${day.getFullYear()}-${String(day.getMonth() + 1).padStart(2, '0')}`;
}
