/** Lengths of time, and deadlines. */

/** The length of a day in UTC. A local day can be shorter or longer when the clocks change. */
export const DAY_SECONDS = 86_400;
export const DAY_MS = 1000 * DAY_SECONDS;

/** Returns whether a deadline has passed. Deadlines are inclusive: the market still accepts a transaction at `lastSecond`. */
export function isPast(lastSecond: number | bigint, now: number | bigint): boolean {
  return now > lastSecond;
}
