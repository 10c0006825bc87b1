/**
 * Divides time into intervals of equal length, such as 15 minutes, that are aligned to local midnight in a time zone.
 * All times are Unix milliseconds. An interval in which summer time begins or ends is shorter or longer.
 * The hour that repeats gets its own intervals if they last at most an hour.
 */

import { DAY_MS } from '../../base/durations.ts';
import { firstWhere } from '../../base/first-where.ts';
import type { Zone } from '../import/time/zones.ts';
import { ZONE_SECONDS_MAX } from './exported.ts';

/** The milliseconds of each unit in which people write the length of an interval, longest first. */
export const intervalUnits = { d: DAY_MS, h: 3_600_000, min: 60_000, s: 1000, ms: 1 } as const;

/** Writes the length of an interval, such as `15min`. */
export function intervalText(everyMs: number): string {
  const [unit, ms] = Object.entries(intervalUnits).find(([, each]) => everyMs % each === 0) as [string, number];
  return `${everyMs / ms}${unit}`;
}

/** Returns the start of the interval that holds `atMs`. `everyMs` is at most a day. Without a zone, the clock shows UTC. */
export function intervalStart(atMs: number, everyMs: number, zone: Zone | null): number {
  const offsetAt = (ms: number) =>
    zone === null || Math.abs(ms) > 1000 * ZONE_SECONDS_MAX ? 0 : 1000 * zone.offsetAt(Math.floor(ms / 1000));
  const startOnClock = (clock: number) => clock - ((clock - Math.floor(clock / DAY_MS) * DAY_MS) % everyMs);
  const offset = offsetAt(atMs);
  const clock = startOnClock(atMs + offset);
  const start = clock - offset;
  const earlier = offsetAt(start - 1);
  if (earlier === offset) return start;
  const change = 1000 * (zone?.changeNear(atMs / 1000) ?? start / 1000);
  const begins = startOnClock(change - 1 + earlier) < clock || (change === start && everyMs <= earlier - offset);
  return begins ? change : intervalStart(change - 1, everyMs, zone);
}

/** Returns the last millisecond of the interval that holds `atMs`. */
export function intervalEnd(atMs: number, everyMs: number, zone: Zone | null): number {
  return firstWhere(atMs, atMs + 2 * DAY_MS, (ms) => intervalStart(ms, everyMs, zone) > atMs) - 1;
}
