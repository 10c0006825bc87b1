/** Computes the coins that a profile pays, locks or receives in each step of a trade. The rules are in docs/trade.md, "States". */

import type { ActivityView } from '../../../core/operations/history.ts';
import type { OfferView } from '../../../core/operations/offers.ts';
import { saleStates } from '../../../core/sharing/trade/market.ts';

type Trade = Pick<OfferView, 'side' | 'price' | 'deposit' | 'chainState'>;
type Step = Pick<ActivityView, 'event' | 'fields'>;
interface Movement {
  /** Selects the UI text `moved.<how>`. */
  readonly how: 'locked' | 'paid' | 'returned' | 'compensated' | 'deposited' | 'earned' | 'forfeited';
  readonly wei: bigint;
}

/** Returns the event's name. If the event ends an offer, the outcome is appended, as in `Ended.paid`. */
export function stepName({ event, fields }: Step): string {
  return event === 'Ended' ? `Ended.${saleStates[Number(fields.state)]}` : event;
}

export function coinMovement(step: Step, trade: Omit<Trade, 'chainState'>): Movement | undefined {
  const [price, deposit] = [BigInt(trade.price), BigInt(trade.deposit)];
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
    // The market contract of the first release (version 1) emits these events.
    OfferAccepted: locked,
    OfferConfirmed: paid,
    OfferClaimed: paid,
    OfferRefunded: returned,
  };
  return movements[stepName(step)]?.[trade.side];
}

/** Returns how much a buyer has locked in unfinished sales and how much the buyer has paid, in wei. */
export function spending(trades: readonly Trade[]): { readonly locked: bigint; readonly spent: bigint } {
  const sum = (...states: Trade['chainState'][]) =>
    trades
      .filter(({ side, chainState }) => side === 'consumer' && states.includes(chainState))
      .reduce((all, { price }) => all + BigInt(price), 0n);
  return { locked: sum('sold', 'accepted', 'granted', 'delivered', 'disputed'), spent: sum('paid') };
}
