/**
 * A feed sends a machine's readings period by period, and its listing can state the machine's working hours. This file computes when the
 * machine should run, and so which periods are expected to have data (docs/spec/feeds.md#working-hours). All times are Unix milliseconds.
 */

import { DAY_MS, DAY_SECONDS } from '../../../base/durations.ts';
import type { Zone } from '../../../dataset/import/time/zones.ts';
import { type Weekday, type WorkingHours, weekdays } from '../../../dataset/working-hours.ts';
import { type Cadence, type PeriodRange, periodRange, zoneNamed } from './periods.ts';

/**
 * The history of a feed's working hours. Each entry applies until the next one.
 * If `hours` is null, and before the first entry, the machine is expected to run all the time.
 */
export type Calendar = readonly { readonly fromMs: number; readonly hours: WorkingHours | null }[];

/** How complete a period must be. */
interface Completeness {
  /** In percent. */
  readonly coverage: number | null;
  readonly maxGapSeconds: number | null;
}

/** The settings that determine which periods a feed should deliver. */
export interface Timetable {
  readonly calendar: Calendar;
  readonly cadence: Pick<Cadence, 'periodSeconds' | 'zone'>;
  readonly promise: Completeness;
}

/** How far into the past the calendar is searched. The limit bounds the work. */
export const LOOK_BACK_MS = 400 * DAY_MS;

export function fixedCalendar(hours: WorkingHours | null | undefined): Calendar {
  return hours ? [{ fromMs: -Infinity, hours }] : [];
}

/** Yields the working times within a range, oldest first. Shifts that touch or overlap become one. */
export function* workingTimes(calendar: Calendar, range: PeriodRange): Generator<PeriodRange> {
  let joined: PeriodRange | undefined;
  for (const [index, { fromMs, hours }] of [{ fromMs: -Infinity, hours: null }, ...calendar].entries()) {
    const part = overlap(range, { fromMs, toMs: calendar[index]?.fromMs ?? Infinity });
    if (part === null) continue;
    for (const time of hours === null ? [part] : shiftsWithin(hours, part)) {
      if (joined !== undefined && time.fromMs <= joined.toMs) {
        joined = { fromMs: joined.fromMs, toMs: Math.max(joined.toMs, time.toMs) };
        continue;
      }
      if (joined !== undefined) yield joined;
      joined = time;
    }
  }
  if (joined !== undefined) yield joined;
}

export function isOff(calendar: Calendar, range: PeriodRange): boolean {
  return calendar.length > 0 && workingTimes(calendar, range).next().done === true;
}

export function isOffAt(calendar: Calendar, ms: number): boolean {
  return isOff(calendar, { fromMs: ms, toMs: ms + 1 });
}

/** Whether this period can reach the promised completeness if the machine runs exactly during its working hours. */
export function canComplete({ calendar, cadence, promise }: Timetable, period: number): boolean {
  const range = periodRange(cadence, period);
  const times = [...workingTimes(calendar, range)];
  const [first] = times;
  const last = times.at(-1);
  if (first === undefined || last === undefined) return false;
  const workingMs = times.reduce((sum, time) => sum + lengthOf(time), 0);
  const breaksMs = times.map(({ fromMs }, index) => fromMs - (times[index - 1]?.toMs ?? fromMs));
  const gapMs = Math.max(lengthOf(range) - (last.toMs - first.fromMs), ...breaksMs);
  return 100 * workingMs >= (promise.coverage ?? 0) * lengthOf(range) && gapMs < 1000 * (promise.maxGapSeconds ?? Infinity);
}

/**
 * Whether a delivery is expected for this period, so that users should be notified if it is missing.
 * A period with too little working time to be complete is normally not expected.
 * It is expected if neither neighbouring period can be complete either, because the whole shift could otherwise go missing unnoticed.
 */
export function isExpected(timetable: Timetable, period: number): boolean {
  if (canComplete(timetable, period)) return true;
  if (isOff(timetable.calendar, periodRange(timetable.cadence, period))) return false;
  return !canComplete(timetable, period - 1) && !canComplete(timetable, period + 1);
}

export const lengthOf = ({ fromMs, toMs }: PeriodRange): number => toMs - fromMs;

function overlap(left: PeriodRange, right: PeriodRange): PeriodRange | null {
  const range = { fromMs: Math.max(left.fromMs, right.fromMs), toMs: Math.min(left.toMs, right.toMs) };
  return range.fromMs < range.toMs ? range : null;
}

function* shiftsWithin(hours: WorkingHours, range: PeriodRange): Generator<PeriodRange> {
  const known = knownDays.getOrInsertComputed(hours, () => new Map());
  // A shift can have begun on the day before, and the zone's date can differ from UTC by one more.
  for (let day = Math.floor(range.fromMs / DAY_MS) - 2; day <= range.toMs / DAY_MS + 1; day++)
    for (const shift of known.getOrInsertComputed(day, () => shiftsOn(hours, day))) {
      const part = overlap(shift, range);
      if (part !== null) yield part;
    }
}

/** Caches the shifts of each day, because the same few days are needed for every series and period. */
const knownDays = new WeakMap<WorkingHours, Map<number, readonly PeriodRange[]>>();

/** Returns the shifts that begin on a day of the zone, in the order of their starts. */
function shiftsOn(hours: WorkingHours, day: number): readonly PeriodRange[] {
  const zone = zoneNamed(hours.zone) as Zone;
  const date = new Date(day * DAY_MS);
  const dateText = date.toISOString().slice(0, 10);
  const weekday = weekdays.at(date.getUTCDay() - 1) as Weekday;
  const isDayOff = hours.daysOff.some(({ from, to }) => from <= dateText && dateText <= to);
  const timeOf = (onDay: number, time: string) => {
    const clock = onDay * DAY_SECONDS + 3600 * Number(time.slice(0, 2)) + 60 * Number(time.slice(3));
    return 1000 * (clock - zone.offsetOf(clock));
  };
  return hours.shifts
    .filter(({ days }) => !isDayOff && days.includes(weekday))
    .map(({ from, to }) => ({ fromMs: timeOf(day, from), toMs: timeOf(to > from ? day : day + 1, to) }))
    .sort((left, right) => left.fromMs - right.fromMs);
}

export interface ListedHours {
  readonly version: number;
  readonly sinceSeconds: number;
  readonly feed: { readonly hours?: WorkingHours | null } | null;
}

/**
 * Builds the calendar from a listing's versions, which must be sorted oldest first. The calendar is empty if no version has working hours.
 * The hours in a later version apply only from that version's time. Stored versions never change, so the past does not change either.
 */
export function calendarOf(versions: readonly ListedHours[], nowMs: number): Calendar {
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
