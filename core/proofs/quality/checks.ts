/**
 * The quality tests that the circuit cannot prove, each as one pass over a column (docs/spec/quality.md).
 * Sizes are in the column's stored integers, and durations in those of the time column.
 */
import { OFF, type Scanner } from './column-reader.ts';
import { type Stretch, Stretches } from './stretches.ts';
import type { TestOf } from './tests.ts';

export interface Outcome {
  readonly holds: boolean;
  /** The figure that the test limits. */
  readonly found: number;
  /** The first stretches that count against the test. A test that allows some faults can hold in spite of them. */
  readonly stretches: readonly Stretch[];
}

export interface Check extends Scanner {
  outcome(): Outcome;
}

/** Without a bound of its own, `straight` ignores steps of up to this many stored integers, because rounding makes slow changes even. */
export const STRAIGHT_STEP = 10;
/** More readings than this in one band always fail `stuck`, which bounds its memory. */
const WINDOW_MAX = 1_000_000;

/** The outcome of a test that allows no fault. */
export function faultless({ count, kept }: Stretches): Outcome {
  return { holds: count === 0, found: count, stretches: kept };
}

interface StuckOptions {
  readonly duration?: bigint | undefined;
  /** Such a reading belongs to no stretch. */
  readonly isExcused?: (value: number) => boolean;
}

/** Finds the stretches of more than `readings` readings that stay within `band`, and last longer than `duration`. */
export function stuckCheck(band: number, readings: number, { duration, isExcused }: StuckOptions): Check {
  const faults = new Stretches();
  // The window holds the latest readings that stay within the band. All five arrays are rings.
  const capacity = duration === undefined ? Math.min(readings, WINDOW_MAX) : WINDOW_MAX;
  const size = 2 ** Math.ceil(Math.log2(capacity + 2));
  const mask = size - 1;
  const windowRows = new Int32Array(size);
  const windowValues = new Float64Array(size);
  const windowTimes = new BigInt64Array(size);
  const lows = new ExtremeQueue(windowValues, -1);
  const highs = new ExtremeQueue(windowValues, 1);
  let start = 0;
  let end = 0;
  const isTooLong = () =>
    end - start > WINDOW_MAX ||
    (end - start > readings &&
      (duration === undefined || (windowTimes[(end - 1) & mask] as bigint) - (windowTimes[start & mask] as bigint) > duration));
  return {
    add({ firstRow, values, times }) {
      for (let index = 0; index < values.length; index++) {
        const value = values[index] as number;
        if (!Number.isFinite(value)) continue;
        if (isExcused?.(value)) {
          start = end;
          continue;
        }
        windowRows[end & mask] = firstRow + index;
        windowValues[end & mask] = value;
        if (duration !== undefined) windowTimes[end & mask] = times[index] as bigint;
        lows.push(end);
        highs.push(end);
        end++;
        while (highs.extremeFrom(start) - lows.extremeFrom(start) > band) start++;
        if (isTooLong()) faults.add(windowRows[start & mask] as number, firstRow + index);
        if (end - start > capacity) start++;
      }
    },
    outcome: () => faultless(faults),
  };
}

/** A monotonic queue, which gives the greatest (sign 1) or the least (sign -1) value of a sliding window in constant time. */
class ExtremeQueue {
  readonly #values: Float64Array;
  readonly #sign: number;
  readonly #mask: number;
  /** The numbers of the readings that no later reading has surpassed. */
  readonly #queue: Int32Array;
  #head = 0;
  #tail = 0;

  constructor(ring: Float64Array, sign: 1 | -1) {
    this.#values = ring;
    this.#sign = sign;
    this.#mask = ring.length - 1;
    this.#queue = new Int32Array(ring.length);
  }

  push(reading: number): void {
    const value = this.#values[reading & this.#mask] as number;
    while (this.#tail > this.#head && this.#sign * (value - this.#valueAt(this.#tail - 1)) >= 0) this.#tail--;
    this.#queue[this.#tail++ & this.#mask] = reading;
  }

  /** Forgets the readings before `start`, and returns the extreme of the others. */
  extremeFrom(start: number): number {
    while ((this.#queue[this.#head & this.#mask] as number) < start) this.#head++;
    return this.#valueAt(this.#head);
  }

  #valueAt(index: number): number {
    return this.#values[(this.#queue[index & this.#mask] as number) & this.#mask] as number;
  }
}

/**
 * Finds the runs of more than `readings` readings whose steps exceed `above`, and differ from the step before by at most 1.
 * The ends of such a run must differ by more than `height`, which gets the number of its readings.
 */
export function straightCheck(above: number, readings: number, height = (_run: number) => 0): Check & { readonly faults: Stretches } {
  const faults = new Stretches();
  let previous = Number.NaN;
  let previousRow = 0;
  let previousStep = 0;
  let runStart = 0;
  let startValue = 0;
  let run = 0;
  return {
    add({ firstRow, values }) {
      for (let index = 0; index < values.length; index++) {
        const value = values[index] as number;
        if (!Number.isFinite(value)) continue;
        const step = value - previous;
        if (Number.isNaN(step) || Math.abs(step) <= above) run = 0;
        else if (run > 0 && Math.abs(step - previousStep) <= 1) run++;
        else {
          runStart = previousRow;
          startValue = previous;
          run = 2;
        }
        previous = value;
        previousRow = firstRow + index;
        previousStep = step;
        if (run > readings && Math.abs(value - startValue) > height(run)) faults.add(runStart, previousRow);
      }
    },
    faults,
    outcome: () => faultless(faults),
  };
}

/** Counts the jumps or the spikes. No step extends across an off row, or takes longer than `within`. */
export function jumpsCheck(above: number, { atMost, only }: Pick<TestOf<'jumps'>, 'atMost' | 'only'>, within?: bigint): Check {
  const faults = new Stretches();
  let count = 0;
  // A step that does not count is NaN, and every comparison with NaN is false.
  let previous = Number.NaN;
  let previousStep = Number.NaN;
  let previousRow = 0;
  let previousTime = 0n;
  const isFault = (step: number) => {
    if (only === 'spikes') return Math.min(Math.abs(step), Math.abs(previousStep)) > above && step > 0 !== previousStep > 0;
    return (only !== 'down' && step > above) || (only !== 'up' && -step > above);
  };
  return {
    add({ firstRow, values, times }) {
      for (let index = 0; index < values.length; index++) {
        const value = values[index] as number;
        if (value === OFF) previous = Number.NaN;
        if (!Number.isFinite(value)) continue;
        let step = value - previous;
        if (within !== undefined) {
          if ((times[index] as bigint) - previousTime > within) step = Number.NaN;
          previousTime = times[index] as bigint;
        }
        if (isFault(step)) {
          count++;
          faults.add(previousRow, only === 'spikes' ? previousRow : firstRow + index);
        }
        previous = value;
        previousRow = firstRow + index;
        previousStep = step;
      }
    },
    outcome: () => ({ holds: count <= atMost, found: count, stretches: faults.kept }),
  };
}

/** Finds the times longer than `duration` without a reading. The first and the last row of a run of on rows count as readings. */
export function holeCheck(duration: bigint, perSecond: bigint): Check {
  const faults = new Stretches();
  let longest = 0n;
  let sinceRow: number | null = null;
  let sinceTime = 0n;
  return {
    add({ firstRow, values, times }) {
      for (let index = 0; index < values.length; index++) {
        if (values[index] === OFF) {
          sinceRow = null;
          continue;
        }
        const time = times[index] as bigint;
        if (sinceRow !== null) {
          const length = time - sinceTime;
          if (length > longest) longest = length;
          if (length > duration) faults.add(sinceRow, firstRow + index);
          if (Number.isNaN(values[index])) continue;
        }
        sinceRow = firstRow + index;
        sinceTime = time;
      }
    },
    outcome: () => ({ ...faultless(faults), found: Number(longest) / Number(perSecond) }),
  };
}

/** Counts the visits to a range that last at least `duration`. A new visit needs a reading outside, and a pause of at least `apart`. */
export function episodesCheck([from, to]: readonly [number, number], atLeast: number, duration: bigint, apart: bigint): Check {
  let count = 0;
  let firstTime: bigint | null = null;
  let lastTime = 0n;
  let hasLeft = false;
  let isCounted = false;
  return {
    add({ values, times }) {
      for (let index = 0; index < values.length; index++) {
        const value = values[index] as number;
        if (!Number.isFinite(value)) continue;
        if (value < from || value > to) {
          hasLeft = true;
          continue;
        }
        const time = times[index] as bigint;
        if (firstTime === null || (hasLeft && time - lastTime >= apart)) {
          firstTime = time;
          isCounted = false;
        }
        lastTime = time;
        hasLeft = false;
        if (isCounted || time - firstTime < duration) continue;
        isCounted = true;
        count++;
      }
    },
    outcome: () => ({ holds: count >= atLeast, found: count, stretches: [] }),
  };
}
