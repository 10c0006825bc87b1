/**
 * Decides when the health monitor should treat missing readings or deliveries as overdue (docs/spec/health.md). Each series, the readings
 * of one sensor, may be silent for a limit that follows from its usual pace. Deliveries are expected once per period, such as each hour.
 * Only the working hours in the machine's calendar count. All functions are pure.
 */

import { DAY_MS } from '../../../base/durations.ts';
import { isEven, type Pace, usualPauseMs } from '../../../dataset/readings/pace.ts';
import { type Calendar, isExpected, isOff, LOOK_BACK_MS, lengthOf, type Timetable, workingTimes } from './calendar.ts';
import { periodAt, periodRange } from './periods.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Limits are shortened by this margin, so the monitor's periodic check reports a problem within the documented time. */
export const MARGIN_MS = 20_000;

export interface SeriesFlow {
  /** The time of the newest reading. */
  readonly newestMs: number;
  readonly arrivedMs: number;
  /** The silence after which the series is late. */
  readonly limitMs: number;
  /** Whether the readings arrive at even intervals. */
  readonly isEven?: boolean;
}

interface Silence {
  readonly state: 'late' | 'stopped';
  readonly sinceMs: number;
}

/**
 * Computes how long a series may be silent, from the usual pause between its readings. `defaultMs` is the limit while that pace is unknown.
 */
export function seriesFlow(pace: Pace, newestMs: number, defaultMs: number, readsFiles: boolean): SeriesFlow {
  const arrivedMs = pace.lastMs;
  const usualMs = usualPauseMs(pace);
  if (usualMs === null) return { newestMs, arrivedMs, limitMs: defaultMs };
  const limitMs = Math.max(2 * MINUTE_MS, Math.min(3 * usualMs, usualMs + 2 * HOUR_MS)) - MARGIN_MS;
  // A source that reads files first imports the existing ones in quick succession.
  // That pace says nothing about when the next file comes, so the limit is then at least the default.
  const isSteady = pace.pausesMs.length >= 3 && pace.pausesMs.slice(-3).every((ms) => ms < limitMs);
  const isBacklog = readsFiles && (!isSteady || arrivedMs - newestMs > limitMs);
  return { newestMs, arrivedMs, limitMs: isBacklog ? Math.max(limitMs, defaultMs) : limitMs, isEven: isEven(pace) };
}

/**
 * Whether a series has been silent beyond its limit.
 * An arrival far in the future also counts, because a clock that was set back must not hide a silence.
 */
export function isSilent({ arrivedMs, limitMs }: SeriesFlow, nowMs: number, calendar: Calendar): boolean {
  return arrivedMs - nowMs >= limitMs || hasLasted(limitMs, arrivedMs, nowMs, calendar);
}

/** Whether a silence since `sinceMs` has lasted for `limitMs` of working time. */
export function hasLasted(limitMs: number, sinceMs: number, nowMs: number, calendar: Calendar): boolean {
  if (nowMs - sinceMs < limitMs) return false;
  let countedMs = 0;
  let endMs = sinceMs;
  for (const time of workingTimes(calendar, { fromMs: Math.max(sinceMs, nowMs - LOOK_BACK_MS), toMs: nowMs })) {
    // For limits of a day or more, the rest of each working day counts too, because a daily file is due however short the shift is.
    if (limitMs >= DAY_MS) countedMs += (time.fromMs - endMs) % DAY_MS;
    // A machine that stops a little early must not keep the alarm on all night.
    const isEarlyStop = time.fromMs === sinceMs && time.toMs < nowMs && lengthOf(time) < HOUR_MS;
    if (!isEarlyStop) countedMs += lengthOf(time);
    if (countedMs >= limitMs) return true;
    endMs = time.toMs;
  }
  return false;
}

/**
 * Counts the periods since `sinceMs` that should bring a delivery, including partial periods at both ends.
 * Counting may stop once it reaches `countMax`.
 */
export function expectedPeriods(timetable: Timetable, sinceMs: number, nowMs: number, countMax: number): number {
  const { calendar, cadence } = timetable;
  const periodMs = 1000 * cadence.periodSeconds;
  if (calendar.length === 0) return (nowMs - sinceMs) / periodMs;
  let next = periodAt(cadence, Math.max(sinceMs, nowMs - LOOK_BACK_MS));
  let count = 0;
  for (const time of workingTimes(calendar, { fromMs: periodRange(cadence, next).fromMs, toMs: nowMs }))
    for (next = Math.max(next, periodAt(cadence, time.fromMs)); next <= periodAt(cadence, time.toMs - 1); next++) {
      const { fromMs, toMs } = periodRange(cadence, next);
      // Short periods stop counting outside the working hours.
      // Daily periods keep counting, because otherwise the next delivery would hide a gap by morning.
      const untilMs = periodMs < DAY_MS && isOff(calendar, { fromMs: time.toMs, toMs: nowMs }) ? time.toMs : nowMs;
      if (isExpected(timetable, next)) count += Math.max(0, Math.min(toMs, untilMs) - Math.max(fromMs, sinceMs)) / periodMs;
      if (count >= countMax) return count;
    }
  return count;
}

/**
 * Returns whether a group of series has fallen silent, and since when. That is the case if a series is overdue that was still active when
 * the group's last reading arrived. So a slow series cannot hide a dead machine, and a series that ended long ago does not count.
 */
export function silenceOf(flows: readonly SeriesFlow[], nowMs: number, calendar: Calendar): Silence | null {
  const sinceMs = flows.reduce((last, { arrivedMs }) => Math.max(last, arrivedMs), 0);
  const overdue = flows.filter((flow) => sinceMs - flow.arrivedMs <= flow.limitMs / 2 && isSilent(flow, nowMs, calendar));
  if (overdue.length === 0) return null;
  const isStopped = overdue.some(({ limitMs }) => hasLasted(Math.max(HOUR_MS, 3 * limitMs), sinceMs, nowMs, calendar));
  return { state: isStopped ? 'stopped' : 'late', sinceMs };
}
