/**
 * The short year plays every event within its first weeks. Then all computers sleep for weeks at a time, until the enrolments expire.
 * It has too few ordinary days to measure growth.
 */
import type { World } from './world.ts';

/** The events begin within this many days, or as soon as their actors are free. */
export const SHORT_YEAR_DAYS = 30;
/** Every member wakes between the last day for its renewal and the expiry, and no clock seems to have jumped. */
const SLEEP_DAYS = 28;

/** Returns the next day that is played while nothing happens until `eventDay`. Nobody sleeps through a shift of the plant. */
export function wakingDay({ plant }: World, day: number, eventDay: number): number {
  let next = day + 1;
  while (next < Math.min(day + SLEEP_DAYS, eventDay) && !plant.hasShift(next - 1)) next++;
  return next;
}

/** Names each event that has not happened, and each kind of trade that was never paid. */
export function* missingKinds({ happened, invitedFleet }: World, events: readonly string[], counts: Record<string, number>) {
  for (const name of events) if (!happened.has(name)) yield `the event ${name} has not happened`;
  for (const [name, count] of Object.entries(counts)) if (count === 0) yield `the run has no ${name}`;
  if (Number(counts.keys) <= invitedFleet.machines.length) yield 'the keys of the invited fleet were never renewed';
}
