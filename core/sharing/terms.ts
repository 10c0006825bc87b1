/** Returns whether a deadline has passed. The market still accepts transactions during the deadline's own second. */
export function isPast(lastSecond: number | bigint, now: number | bigint): boolean {
  return now > lastSecond;
}
