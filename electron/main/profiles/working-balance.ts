/**
 * Computes the working balance of a profile's delegate, the background process that runs feeds and subscriptions from its own account.
 * The delegate needs coins for fees, deposits and subscription budgets. The profile tops it up to this balance, and takes back any surplus.
 * Invariant: the balance rises only by what the user has entered, so a delegate that reports false budgets gets no more coins.
 */
import { roundsToZero } from '../../../core/base/coins.ts';
import { type FeedView, feedDeposits } from '../../../core/features/feeds/operations/feeds.ts';
import { DELEGATE_FEE_RESERVE, saleDeposits } from '../../../core/features/listings/operations/listings.ts';
import type { SubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';

/** The work for which a delegate needs coins, as the delegate itself reports it. */
export interface Commitments {
  readonly feeds: readonly Pick<FeedView, 'name' | 'state' | 'price'>[];
  readonly subscriptions: readonly Pick<SubscriptionView, 'subscriptionId' | 'state' | 'budget' | 'spent'>[];
  /** The prices of the datasets that the delegate has listed or shared. */
  readonly sales?: readonly bigint[];
}

/** A price or a budget that the user has just entered. A new subscription has no id yet. */
export type Entered =
  | { readonly sale: bigint }
  | { readonly feed: string; readonly price: bigint }
  | { readonly subscription: string | null; readonly budget: bigint };

/**
 * Returns the fee reserve that a profile with `coins` gives its delegate: one coin, but at most half of the profile's coins.
 * A profile that has only its small fee allowance gives nothing, because the delegate gets an allowance of its own.
 */
export function reserveOutOf(coins: bigint): bigint {
  if (roundsToZero(coins)) return 0n;
  return coins < 2n * DELEGATE_FEE_RESERVE ? coins / 2n : DELEGATE_FEE_RESERVE;
}

/**
 * Returns the reserve plus the coins for all commitments.
 * The result is capped at the `current` balance (or the reserve, if that is higher) plus the coins for what the user has just `entered`.
 */
export function workingBalanceFor(
  current: bigint,
  { feeds, subscriptions, sales = [] }: Commitments,
  entered: Entered | null,
  reserve = DELEGATE_FEE_RESERVE,
): bigint {
  const needs = new Map<string, bigint>();
  for (const { name, state, price } of feeds) if (state !== 'ended') needs.set(`feed ${name}`, feedDeposits(BigInt(price)));
  for (const { subscriptionId, state, budget, spent } of subscriptions)
    if (state !== 'stopped' && state !== 'ended') needs.set(subscriptionId, BigInt(budget) - BigInt(spent));
  const [highestPrice = 0n] = sales.toSorted((left, right) => Number(right - left));
  needs.set('sales', saleDeposits(highestPrice));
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
