/**
 * A feed sells a machine's readings period by period.
 * Its track record shows buyers how reliable it is: for each of the last 30 days, how many periods were ordered, were delivered, and failed
 * their check. This file computes the track record from the feed's sales (docs/spec/catalogue.md#a-feeds-track-record).
 */

import type { Hex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import type { SaleState } from '../../../platform/rules/market/market.ts';
import { type Calendar, isOff } from '../../periods/rules/calendar.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { ListedFeed } from './listing.ts';
import { orderIn } from './order.ts';

const DAYS = 30;

/** An owner's ended sales under one request. */
interface Sales {
  readonly request: { readonly words: string };
  readonly state: SaleState;
  readonly periods: readonly (number | null)[];
}

/** A request of a subscriber. `unbought` has the periods that it was offered and did not buy. */
export interface Demand {
  readonly first: number;
  readonly last: number;
  readonly deadlineMs: number;
  readonly unbought: readonly number[];
}

export function trackRecord(
  listingId: Hex,
  { cadence, firstPeriod }: ListedFeed,
  sales: Iterable<Sales>,
  nowMs: number,
  calendar: Calendar = [],
  demands: readonly Demand[] = [],
) {
  const current = periodAt(cadence, nowMs);
  const paid = new Set<number>();
  const failed = new Set<number>();
  for (const { request, state, periods } of sales) {
    if ((state !== 'paid' && state !== 'at-fault') || orderIn(request.words)?.listing !== listingId) continue;
    for (const period of periods)
      if (period !== null && period >= firstPeriod && period < current) (state === 'paid' ? paid : failed).add(period);
  }
  const firstDay = Math.floor(nowMs / DAY_MS) - DAYS + 1;
  // Returns the first period of a UTC day. A daily period in another time zone belongs to the UTC day that contains most of it.
  const firstOf = (day: number) => Math.min(current, Math.max(firstPeriod, periodAt(cadence, day * DAY_MS + 500 * cadence.periodSeconds)));
  // A subscriber's budget is secret, so we cannot see when it ran out.
  // We assume that the demand ends at the first offer that the subscriber did not buy.
  const wanted = demands.map(({ first, last, deadlineMs, unbought }) => ({
    first,
    end: unbought.reduce((least, period) => Math.min(least, period), Math.min(last + 1, periodAt(cadence, Math.min(deadlineMs, nowMs)))),
  }));
  const isSold = (period: number) => paid.has(period) || failed.has(period);
  const isOrdered = (period: number) => isSold(period) || wanted.some(({ first, end }) => period >= first && period < end);
  const counts = (period: number) => isSold(period) || !isOff(calendar, periodRange(cadence, period));
  const count = (fromDay: number, toDay: number) => {
    const first = firstOf(fromDay);
    const periods = Array.from({ length: firstOf(toDay) - first }, (_, index) => first + index).filter(counts);
    return {
      periods: periods.length,
      ordered: periods.filter(isOrdered).length,
      delivered: periods.filter((period) => paid.has(period) && !failed.has(period)).length,
      failed: periods.filter((period) => failed.has(period)).length,
    };
  };
  const days = Array.from({ length: DAYS }, (_, index) => firstDay + index);
  const newest = [...paid].reduce((most, period) => (failed.has(period) ? most : Math.max(most, period)), -1);
  return {
    ...count(firstDay, firstDay + DAYS),
    deliveredUntilMs: newest === -1 ? null : periodRange(cadence, newest).toMs,
    days: days.map((day) => ({ day: new Date(day * DAY_MS).toISOString().slice(0, 10), ...count(day, day + 1) })),
  };
}
