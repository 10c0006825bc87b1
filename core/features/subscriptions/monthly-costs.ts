/**
 * Adds up a subscription's payments by month, for the buyer's overview of costs. A feed is paid in numbered periods of fixed length, and a
 * `PaidRun` is a range of consecutive periods with the same price. Each payment counts in the month in which its period starts.
 */

import type { SubscriptionView } from './operations/subscriptions.ts';
import type { PaidRun } from './rules/feed-books.ts';

/** All later periods are counted in this month, because an offer that was bought by hand can name a period beyond the range of a Date. */
const LAST_MONTH_MS = Date.UTC(9999, 0);

/**
 * Returns the number of paid periods and their cost for each month, oldest first.
 * Period numbers already count days or hours in the feed's own time zone, so the UTC functions give the feed's local months.
 */
export function monthlyCosts(runs: readonly PaidRun[], periodSeconds: number): SubscriptionView['months'] {
  const periodMs = 1000 * periodSeconds;
  const sums = new Map<number, { paid: number; wei: bigint }>();
  for (const { first, count, price } of runs)
    for (let done = 0; done < count;) {
      const date = new Date(Math.min((first + done) * periodMs, LAST_MONTH_MS));
      const startMs = Date.UTC(date.getUTCFullYear(), date.getUTCMonth());
      const endMs = startMs === LAST_MONTH_MS ? Infinity : Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1);
      const paid = Math.min(count, Math.ceil(endMs / periodMs) - first) - done;
      const sum = sums.get(startMs) ?? { paid: 0, wei: 0n };
      sums.set(startMs, { paid: sum.paid + paid, wei: sum.wei + BigInt(paid) * price });
      done += paid;
    }
  return [...sums]
    .sort(([left], [right]) => left - right)
    .map(([startMs, { paid, wei }]) => ({ month: new Date(startMs).toISOString().slice(0, 7), paid, cost: String(wei) }));
}
