/** Pure rules that say when the readings of a series, or of several, are overdue (docs/spec/health.md). */
import { type Pace, usualPauseMs } from '../../../dataset/readings/pace.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Leaves the monitor time to notice a missed deadline before the promised time is over. */
export const MARGIN_MS = 20_000;

export interface SeriesFlow {
  /** The time of the newest reading. */
  readonly newestMs: number;
  readonly arrivedMs: number;
  /** The silence after which the series is late. */
  readonly limitMs: number;
}

export interface Silence {
  readonly state: 'late' | 'stopped';
  readonly sinceMs: number;
}

/** `defaultMs` is the limit while the pace is unknown. */
export function seriesFlow(pace: Pace, newestMs: number, defaultMs: number, readsFiles: boolean): SeriesFlow {
  const arrivedMs = pace.lastMs;
  const usualMs = usualPauseMs(pace);
  if (usualMs === null) return { newestMs, arrivedMs, limitMs: defaultMs };
  const limitMs = Math.max(2 * MINUTE_MS, Math.min(3 * usualMs, usualMs + 2 * HOUR_MS)) - MARGIN_MS;
  // Old files are read in quick succession, which says nothing about when the next one comes.
  const isSteady = pace.pausesMs.length >= 3 && pace.pausesMs.slice(-3).every((ms) => ms < limitMs);
  const isBacklog = readsFiles && (!isSteady || arrivedMs - newestMs > limitMs);
  return { newestMs, arrivedMs, limitMs: isBacklog ? Math.max(limitMs, defaultMs) : limitMs };
}

/** A clock that was set back must not hide a silence. */
export function isSilent({ arrivedMs, limitMs }: SeriesFlow, nowMs: number): boolean {
  return Math.abs(nowMs - arrivedMs) >= limitMs;
}

/**
 * Several series are silent together when one is overdue that was still on time at their last arrival.
 * So a slow series cannot hide a dead machine, and a series that ended long ago does not count.
 */
export function silenceOf(flows: readonly SeriesFlow[], nowMs: number): Silence | null {
  const sinceMs = flows.reduce((last, { arrivedMs }) => Math.max(last, arrivedMs), 0);
  const overdue = flows.filter((flow) => sinceMs - flow.arrivedMs <= flow.limitMs / 2 && isSilent(flow, nowMs));
  if (overdue.length === 0) return null;
  const isStopped = overdue.some(({ limitMs }) => nowMs - sinceMs >= Math.max(HOUR_MS, 3 * limitMs));
  return { state: isStopped ? 'stopped' : 'late', sinceMs };
}
