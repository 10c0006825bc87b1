/**
 * Each version of a feed's listing can state the machine's working hours. This file joins them into one calendar.
 * Invariant: the hours in a later version of the listing apply only from that version's time.
 * Stored versions never change, so the results for the past do not change either.
 */
import type { Calendar } from '../../periods/rules/calendar.ts';
import type { Listing } from './listing.ts';

/**
 * Builds the calendar from a listing's versions, which must be sorted oldest first. The calendar is empty if no version has working hours.
 */
export function calendarOf(versions: readonly Pick<Listing, 'version' | 'sinceSeconds' | 'feed'>[], nowMs: number): Calendar {
  let calendar: Calendar = [];
  let earliestMs = 0;
  for (const { version, sinceSeconds, feed } of versions) {
    const sinceMs = Math.max(earliestMs, 1000 * sinceSeconds);
    // A version that is dated in the future comes from a fast clock, and must not delay the versions after it.
    if (sinceMs <= nowMs) earliestMs = sinceMs;
    const hours = feed?.hours ?? null;
    calendar = calendar.filter(({ fromMs }) => fromMs < sinceMs);
    if (JSON.stringify(hours) !== JSON.stringify(calendar.at(-1)?.hours ?? null))
      calendar = [...calendar, { fromMs: version === 1 ? -Infinity : sinceMs, hours }];
  }
  return calendar;
}
