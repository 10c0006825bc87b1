import type { SubscriptionView } from '../../../../operations/subscriptions.ts';
import type { PaidRun } from '../../../../sharing/listings/feed-books.ts';

/** An offer that was bought by hand can name a period beyond the calendar. */
const LAST_MONTH_MS = Date.UTC(9999, 0);

/** Oldest month first. The number of a period counts days or hours on the feed's own calendar, so these are the months in its zone. */
export function monthlyCosts(runs: readonly PaidRun[], periodSeconds: number): SubscriptionView['months'] {
  const periodMs = 1000 * periodSeconds;
  const sums = new Map<number, { paid: number; wei: bigint }>();
  for (const { first, count, price } of runs)
    for (let done = 0; done < count; ) {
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
