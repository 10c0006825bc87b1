/**
 * Validates what a user chooses for a subscription: its start and end, its budget, and how promptly the owner must record the data.
 * A feed is sold in numbered periods of fixed length, so the start and end times are converted into period numbers.
 */
import { formatCoins } from '../../base/coins.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import { cannotBuy } from '../listings/orders/accepted-listing.ts';
import type { ListedFeed, Listing } from '../listings/rules/listing.ts';
import { chainPrice } from '../listings/rules/order.ts';
import { type Cadence, periodAt, periodRange, recordsWithin } from '../periods/rules/periods.ts';
import { BUDGET_MAX } from './rules/limits.ts';

const invalid = (what: Sentence) => cannotBuy('SUBSCRIPTION_INVALID', what);
/** Every period before this time has a number that fits into a request. */
const TIME_MS_MAX = Date.UTC(4000, 0);

function bounded(ms: number): number {
  if (ms >= TIME_MS_MAX) throw invalid(say`This time is too far in the future.`);
  return Math.max(0, ms);
}

/** Returns the period that holds `fromMs`, or the feed's first period if that is later. */
export function firstPeriodOf({ cadence, firstPeriod }: ListedFeed, fromMs: number): number {
  return Math.max(firstPeriod, periodAt(cadence, bounded(fromMs)));
}

/** Returns the last period that has ended by `untilMs`. The last millisecond of a day counts as the end of that day. */
export function lastPeriodOf(cadence: Cadence, first: number, untilMs: number): number {
  const last = periodAt(cadence, bounded(untilMs) + 1) - 1;
  if (last >= first) return last;
  const end = new Date(Math.min(periodRange(cadence, first).toMs, TIME_MS_MAX));
  throw invalid(say`The subscription would end before its first period, which lasts until ${end}.`);
}

/** Throws unless the feed promises to record each period on the chain within `withinSeconds` of its end, if the user asks for that. */
export function requireDeadline(feed: ListedFeed, withinSeconds: number | undefined): void {
  if (recordsWithin(feed, withinSeconds)) return;
  const what =
    feed.recordWithinSeconds === undefined
      ? say`This feed promises no deadline for recording its periods.`
      : say`This feed records a period within ${intervalText(1000 * feed.recordWithinSeconds)} of its end, which is later than you ask for.`;
  throw cannotBuy('LISTING_RECORDS_LATER', what, say`Ask the owner for a feed with your deadline, or accept what this one promises.`);
}

/** Returns the budget to store. A free feed has none. */
export function budgetOf({ price }: Listing, budget: string | undefined): string | null {
  if (price === '0') return null;
  if (budget === undefined || BigInt(budget) < chainPrice(price))
    throw invalid(say`This feed needs a budget of at least ${{ decimal: formatCoins(chainPrice(price)) }} coins, the price of one period.`);
  if (BigInt(budget) > BUDGET_MAX) throw invalid(say`This budget is too high.`);
  return budget;
}
