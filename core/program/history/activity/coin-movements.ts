/**
 * Computes the coins that a member pays, locks or receives in each step of a trade, for the member's activity list. A step is an event of
 * the market contract. The owner puts down a deposit with its offer, the buyer (`consumer`) locks the price, and the trade's outcome
 * decides who gets each. The rules are in docs/spec/trade.md, "States".
 */

import { saleStates } from '../../../platform/rules/market/market.ts';
import type { OfferView } from '../../../trade/operations/offers.ts';
import type { ActivityView, EventView } from '../../operations/history.ts';

type Trade = Pick<OfferView, 'side' | 'price' | 'deposit'>;
type Step = Pick<EventView, 'event' | 'fields'>;
interface Movement {
  readonly how: NonNullable<ActivityView['moved']>['how'];
  readonly wei: bigint;
}

/** The events for which {@link coinMovement} can return something. */
export const movingEvents = ['Offered', 'Bought', 'Ended', 'OfferAccepted', 'OfferConfirmed', 'OfferClaimed', 'OfferRefunded'];

/** Returns the event's name. If the event ends an offer, the outcome is appended, as in `Ended.paid`. */
export function stepName({ event, fields }: Step): string {
  return event === 'Ended' ? `Ended.${saleStates[Number(fields.state)]}` : event;
}

export function coinMovement(step: Step, trade: Trade): Movement | undefined {
  const price = BigInt(trade.price);
  const deposit = BigInt(trade.deposit);
  const paid = { consumer: { how: 'paid', wei: price }, owner: { how: 'earned', wei: price } } as const;
  const locked = { consumer: { how: 'locked', wei: price } } as const;
  const returned = { consumer: { how: 'returned', wei: price } } as const;
  const movements: Record<string, Partial<Record<Trade['side'], Movement>>> = {
    Offered: { owner: { how: 'deposited', wei: deposit } },
    Bought: locked,
    'Ended.paid': paid,
    'Ended.at-fault': { consumer: { how: 'compensated', wei: price + deposit }, owner: { how: 'forfeited', wei: deposit } },
    'Ended.no-verdict': { ...returned, owner: { how: 'returned', wei: deposit } },
    'Ended.unsold': { owner: { how: 'returned', wei: deposit } },
    // The first market emits these events.
    OfferAccepted: locked,
    OfferConfirmed: paid,
    OfferClaimed: paid,
    OfferRefunded: returned,
  };
  return movements[stepName(step)]?.[trade.side];
}
