/**
 * A feed sells a machine's readings in periods, such as hours or days.
 * This file converts between times and period numbers, and computes when a period closes, that is, stops waiting for more readings
 * (docs/spec/feeds.md), and by when it must be recorded.
 * Periods are numbered from 1970. A period includes its start, but not its end. All times are Unix milliseconds.
 */

import { z } from 'zod';
import { assert } from '../../../base/assert.ts';
import { DAY_MS, DAY_SECONDS } from '../../../base/durations.ts';
import { Zone } from '../../../dataset/import/time/zones.ts';
import { takes } from '../../../dataset/table/cut-choice.ts';

export const PERIOD_SECONDS_MIN = 900;

export function isPeriodLength(seconds: number): boolean {
  return Number.isInteger(seconds) && seconds >= PERIOD_SECONDS_MIN && DAY_SECONDS % seconds === 0;
}

/**
 * Whether a feed may have one row every `everyMs`. A row must not span two periods.
 * A day in a time zone may have 23 or 25 hours, so there the interval must divide an hour.
 */
export function isRowLength(everyMs: number, periodSeconds: number, zone: string | null): boolean {
  return (zone === null ? 1000 * periodSeconds : 3_600_000) % everyMs === 0;
}

/**
 * How a feed is cut into periods and rows. Only daily periods may follow a time zone.
 * `every` reduces the readings to one row for each interval. If it is null, the rows are the raw readings.
 */
export const cadenceSchema = z
  .strictObject({
    periodSeconds: z.int().refine(isPeriodLength),
    zone: z.string().max(100).nullable(),
    every: z.strictObject({ ms: z.int().min(1).max(DAY_MS), take: z.enum(takes) }).nullable(),
  })
  .refine(({ periodSeconds, zone }) => zone === null || (periodSeconds === DAY_SECONDS && zoneNamed(zone) !== null))
  .refine(({ periodSeconds, zone, every }) => every === null || isRowLength(every.ms, periodSeconds, zone));
export type Cadence = z.infer<typeof cadenceSchema>;
type Periods = Pick<Cadence, 'periodSeconds' | 'zone'>;

export interface PeriodRange {
  readonly fromMs: number;
  /** The start of the next period. */
  readonly toMs: number;
}

export function periodAt(cadence: Periods, ms: number): number {
  const inUtc = Math.floor(ms / (1000 * cadence.periodSeconds));
  if (cadence.zone === null) return inUtc;
  if (ms < startOf(cadence, inUtc)) return inUtc - 1;
  return ms < startOf(cadence, inUtc + 1) ? inUtc : inUtc + 1;
}

export function periodRange(cadence: Periods, period: number): PeriodRange {
  return { fromMs: startOf(cadence, period), toMs: startOf(cadence, period + 1) };
}

/**
 * Returns the length of the feed's shortest period.
 * The same conditions apply to all periods, so they must also fit the short day on which daylight saving time begins.
 */
export function shortestPeriodMs({ cadence, firstPeriod }: { readonly cadence: Periods; readonly firstPeriod: number }): number {
  const ranges = Array.from({ length: cadence.zone === null ? 1 : 380 }, (_, day) => periodRange(cadence, firstPeriod + day));
  return Math.min(...ranges.map(({ fromMs, toMs }) => toMs - fromMs));
}

/**
 * Beyond this day number, we ignore the time zone.
 * It is about the year 9999, and other parties may send period numbers beyond the calendar.
 */
const ZONE_DAYS_MAX = 2_900_000;

function startOf({ periodSeconds, zone: name }: Periods, period: number): number {
  if (name === null || Math.abs(period) > ZONE_DAYS_MAX) return 1000 * period * periodSeconds;
  const zone = zoneNamed(name);
  assert(zone !== null, 'a cadence names a known zone');
  return 1000 * zone.startOfDay(period);
}

const ZONES_KEPT = 64;
const zones = new Map<string, Zone | null>();

/** Returns the time zone with this name, or null. The results are cached, because looking up a zone is slow. */
export function zoneNamed(name: string): Zone | null {
  if (!zones.has(name) && zones.size >= ZONES_KEPT) zones.clear();
  return zones.getOrInsertComputed(name, () => Zone.named(name));
}

/** What is known about a period that has readings and is still open. A period without readings never closes. */
export interface OpenPeriod {
  readonly toMs: number;
  /** When the period's last reading arrived, or when the program began to listen if that was later. */
  readonly quietSinceMs: number;
  /** Whether a reading of a later period has arrived. */
  readonly hasLater: boolean;
}

/**
 * Returns the time at which a period closes, unless another reading arrives before. The period must have ended, and have had no new reading
 * for `graceMs`. If no reading of a later period has arrived, it also stays open until `waitMs` after its end.
 */
export function closingTime({ toMs, quietSinceMs, hasLater }: OpenPeriod, rule: { graceMs: number; waitMs: number }): number {
  return Math.max(toMs + (hasLater ? 0 : rule.waitMs), quietSinceMs + rule.graceMs);
}

/** The minimum time that an owner has to upload a finished period and record it on the chain. */
export const RECORDING_SECONDS = 600;
export const RECORD_WITHIN_SECONDS_MAX = 7 * DAY_SECONDS;

/**
 * An owner can promise to record each period on the chain within a fixed time after the period ends.
 * Only block timestamps count, and not the clocks of the parties.
 */
export interface DeadlinePromise {
  readonly cadence: Cadence;
  readonly recordWithinSeconds?: number | undefined;
}

/** Returns when a period must be recorded, in Unix milliseconds, or Infinity if the feed has no deadline. */
export function deadlineMs({ cadence, recordWithinSeconds = Infinity }: DeadlinePromise, period: number): number {
  return periodRange(cadence, period).toMs + 1000 * recordWithinSeconds;
}

/**
 * Whether a period that was recorded at `blockSeconds` has met its deadline (rules O11 and B16).
 * Null means that the period is not recorded.
 */
export function isInTime(promise: DeadlinePromise, period: number, blockSeconds: number | null): boolean {
  return 1000 * (blockSeconds ?? Infinity) <= deadlineMs(promise, period);
}

/** Whether a feed promises this deadline or an earlier one. */
export function recordsWithin(feed: DeadlinePromise | null, seconds = Infinity): boolean {
  return (feed?.recordWithinSeconds ?? Infinity) <= seconds;
}

/** Returns the expected interval between rows, which is that of the fastest sensor, or null if no interval is known. */
export function rowInterval(intervalsMs: readonly (number | null)[]): number | null {
  const known = intervalsMs.filter((interval) => interval !== null);
  return known.length === 0 ? null : Math.min(...known);
}
