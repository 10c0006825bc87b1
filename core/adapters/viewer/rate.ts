/** Says how often a series has readings, and thus what counts as a gap (docs/spec/viewer.md). */
import { steadyInterval } from '../../dataset/readings/steady-interval.ts';
import { GAP_INTERVALS } from '../../sharing/listings/coverage.ts';
import type { Range, Readings, Series } from './subject.ts';

export interface Rate {
  /** Null without a steady rate. */
  readonly interval: number | null;
  /** The longest time between two readings that is no gap. */
  readonly longestStep: number;
}

/** Without a steady rate, a gap is this many times longer than nine in ten steps. */
const IRREGULAR_STEPS = 10;

/** The series of a table mostly share their times. */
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
