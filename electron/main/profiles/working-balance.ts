/**
 * How many coins a profile's delegate needs. The profile tops the delegate up to this amount, and gets back what is above it.
 * Invariant: the amount rises only by what the user has entered. A delegate that reports false budgets gets no more coins.
 */
import { roundsToZero } from '../../../core/base/coins.ts';
import { type FeedView, feedDeposits } from '../../../core/operations/feeds.ts';
import type { SubscriptionView } from '../../../core/operations/subscriptions.ts';
import { depositOf } from '../../../core/sharing/trade/market.ts';

/** What a delegate says that it has taken on. */
export interface Commitments {
  readonly feeds: readonly Pick<FeedView, 'name' | 'state' | 'price'>[];
  readonly subscriptions: readonly Pick<SubscriptionView, 'subscriptionId' | 'state' | 'budget' | 'spent'>[];
  /** The prices of its listings and shares of datasets. */
  readonly sales?: readonly bigint[];
}

/** A price or a budget that the user has just entered. A new subscription has no id yet. */
export type Entered =
  | { readonly sale: bigint }
  | { readonly feed: string; readonly price: bigint }
  | { readonly subscription: string | null; readonly budget: bigint };

/** One coin, for the network's fees and for feeds that are free. */
const feeReserve = 10n ** 18n;

/** A profile with few coins gives at most half of them as the reserve. It keeps its allowance, because the delegate gets its own. */
export function reserveOutOf(coins: bigint): bigint {
  if (roundsToZero(coins)) return 0n;
  return coins < 2n * feeReserve ? coins / 2n : feeReserve;
}

/** A deposit returns with its sale, so all datasets share three deposits of the dearest one. */
const saleDeposits = (price: bigint) => 3n * depositOf({ price });

export function workingBalanceFor(
  current: bigint,
  { feeds, subscriptions, sales = [] }: Commitments,
  entered: Entered | null,
  reserve = feeReserve,
): bigint {
  const needs = new Map<string, bigint>();
  for (const { name, state, price } of feeds) if (state !== 'ended') needs.set(`feed ${name}`, feedDeposits(BigInt(price)));
  for (const { subscriptionId, state, budget, spent } of subscriptions)
    if (state !== 'stopped' && state !== 'ended') needs.set(subscriptionId, BigInt(budget) - BigInt(spent));
  const [dearest = 0n] = sales.toSorted((left, right) => Number(right - left));
  needs.set('sales', saleDeposits(dearest));
  let ceiling = current > reserve ? current : reserve;
  if (entered !== null && 'sale' in entered) ceiling += saleDeposits(entered.sale);
  else if (entered !== null && 'feed' in entered) {
    needs.set(`feed ${entered.feed}`, feedDeposits(entered.price));
    ceiling += feedDeposits(entered.price);
  } else if (entered !== null) {
    const spent = subscriptions.find(({ subscriptionId }) => subscriptionId === entered.subscription)?.spent ?? 0;
    needs.set(entered.subscription ?? 'new', entered.budget - BigInt(spent));
    ceiling += entered.budget;
  }
  const needed: bigint = [...needs.values()].reduce((sum, wei) => (wei > 0n ? sum + wei : sum), reserve);
  return needed < ceiling ? needed : ceiling;
}
