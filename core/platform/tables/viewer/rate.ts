/**
 * Estimates the interval between a series' readings, so that the data viewer can distinguish a gap from a normal pause
 * (docs/spec/datasets.md#the-viewers-data).
 */
import { GAP_INTERVALS, steadyInterval } from '../../../dataset/readings/steady-interval.ts';
import type { Range, Readings, Series } from './subject.ts';

export interface Rate {
  /** The usual time between two readings, or null if they are irregular. */
  readonly interval: number | null;
  /** The longest time between two readings that is no gap. */
  readonly longestStep: number;
}

/** For irregular readings, a pause is a gap if it is this many times longer than the 90th percentile of all pauses. */
const IRREGULAR_STEPS = 10;

/** Caches the measured interval for each array of times, because the series of a table mostly share one array. */
const measured = new WeakMap<Float64Array, number | null>();

export function rateOf({ times, held = [] }: Readings, { promisedInterval, rowInterval }: Series, chunk: Range): Rate {
  if (held.length > 0) return { interval: null, longestStep: 0 };
  if (!promisedInterval && !measured.has(times)) measured.set(times, steadyInterval(times));
  const interval = promisedInterval ?? measured.get(times) ?? rowInterval ?? null;
  if (interval !== null) return { interval, longestStep: GAP_INTERVALS * interval };
  const steps = times.map((time, row) => time - (times[row - 1] ?? time)).filter((step) => step > 0);
  const usual = steps.sort()[Math.floor(0.9 * (steps.length - 1))];
  return { interval, longestStep: Math.min(IRREGULAR_STEPS * (usual ?? Infinity), GAP_INTERVALS * (chunk.to - chunk.from)) };
}
