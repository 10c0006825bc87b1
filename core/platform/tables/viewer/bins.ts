/**
 * Downsamples one series for a chart. The readings are grouped into time bins, each with its minimum, mean and maximum. A bin's width is a
 * power of two, and the bin begins at a multiple of that width. Narrow bins therefore merge exactly into wide ones, and no zoom level loses
 * an extreme value. A value is *held* if it stays valid until the next one, as with a sensor that reports only changes.
 */
import type { ViewerStatistics, ViewerTrace } from '../../operations/viewer.ts';
import type { Rate } from './rate.ts';
import { type Range, type Readings, rowsWithin } from './subject.ts';

/** The fields of a bin, in the order in which `summary()` stores them. */
const fields = ['first', 'last', 'reach', 'least', 'greatest', 'count', 'sum', 'weight', 'steady', 'covered', 'held'] as const;

/**
 * One time bin.
 * `first`, `last`: the times of its first and last value.
 * `reach`: if the next reading comes after this time, there is a gap.
 * `sum`, `weight`: the weighted sum of the values and the total weight, which give the mean.
 * `steady`: the number of readings with a known sampling interval.
 * `covered`: the sum of those intervals.
 * `held`: the total time for which values were held.
 */
type Bin = Record<(typeof fields)[number], number>;

/**
 * The weights for the mean: one for each single reading, and one for each millisecond of a held value. Both are tiny, so no sum overflows.
 * Held values far outweigh single readings, so their mean is weighted by time, as in the tables that are sent to buyers.
 */
const READING_WEIGHT = 2 ** -100;
const HELD_WEIGHT = 2 ** -60;
/** The coverage (how much of the time has readings) is computed only if this fraction of the readings has a known interval. */
const STEADY_FRACTION = 0.9;
/** The narrowest bin, in milliseconds. This is about the resolution of a double for present-day timestamps. */
const WIDTH_MIN = 2 ** -12;

/** Returns the least width with which about `count` bins fill the range. */
export function binWidth({ from, to }: Range, count: number): number {
  return 2 ** Math.ceil(Math.log2(Math.max((to - from) / count, WIDTH_MIN)));
}

export class Bins {
  readonly #width: number;
  readonly #bins = new Map<number, Bin>();

  constructor(width: number) {
    this.#width = width;
  }

  addReadings({ times, values, held = [] }: Readings, { interval, longestStep }: Rate, range: Range): void {
    const [firstRow, endRow] = rowsWithin(times, range);
    for (let row = firstRow; row < endRow;) {
      const start = row;
      const first = times[row] as number;
      const end = this.#endAfter(first);
      let least = Infinity;
      let greatest = -Infinity;
      let sum = 0;
      do {
        const value = values[row++] as number;
        if (value < least) least = value;
        if (value > greatest) greatest = value;
        sum += value * READING_WEIGHT;
      } while (row < endRow && (times[row] as number) < end);
      const last = times[row - 1] as number;
      const count = row - start;
      const weight = count * READING_WEIGHT;
      const steady = interval === null ? 0 : count;
      const covered = count * (interval ?? 0);
      this.#add({ first, last, reach: last + longestStep, least, greatest, count, sum, weight, steady, covered, held: 0 });
    }
    for (const { from, to, value } of held) this.#addHeld(Math.max(from, range.from), Math.min(to, range.to), value);
  }

  /** Merges in bins that were stored with `summary()`. They must be no wider than these bins, and none may cross an end of the range. */
  addSummary(summary: Float64Array, { from, to }: Range): void {
    for (let at = 0; at < summary.length; at += fields.length) {
      const field = (index: number) => summary[at + index] as number;
      if (field(0) < from || field(0) >= to) continue;
      this.#add({
        first: field(0),
        last: field(1),
        reach: field(2),
        least: field(3),
        greatest: field(4),
        count: field(5),
        sum: field(6),
        weight: field(7),
        steady: field(8),
        covered: field(9),
        held: field(10),
      });
    }
  }

  /** Returns all bins as one flat array of numbers, for the cache. */
  summary(): Float64Array {
    const summary = new Float64Array(fields.length * this.#bins.size);
    let at = 0;
    for (const bin of this.#bins.values()) for (const field of fields) summary[at++] = bin[field];
    return summary;
  }

  get count(): number {
    return [...this.#bins.values()].reduce((sum, { count }) => sum + count, 0);
  }

  /**
   * Returns the chart's points, with nulls at gaps, and the statistics of the range.
   * `extent` is the time range of all data, and the time outside it does not count as missing.
   */
  trace(range: Range, extent: Range): Omit<ViewerTrace, 'id'> {
    const bins = [...this.#bins.values()].sort((left, right) => left.first - right.first);
    const points = bins.flatMap((bin, index): { at: number; bin: Bin | null }[] => {
      const next = bins[index + 1]?.first ?? -Infinity;
      const point = { at: bin.first, bin };
      return next > bin.reach && next - bin.last >= this.#width ? [point, { at: (bin.last + next) / 2, bin: null }] : [point];
    });
    return {
      at: points.map(({ at }) => at),
      least: points.map(({ bin }) => bin?.least ?? null),
      mean: points.map(({ bin }) => bin && meanOf(bin)),
      greatest: points.map(({ bin }) => bin?.greatest ?? null),
      isExact: bins.every(({ count, least, greatest }) => count === 1 && least === greatest),
      statistics: statisticsOf(bins, range, extent),
    };
  }

  #addHeld(from: number, to: number, value: number): void {
    for (let first = from, last = to; first < to; first = last) {
      last = Math.min(this.#endAfter(first), to);
      const held = last - first;
      if (held <= 0) return;
      const weight = held * HELD_WEIGHT;
      const sum = value * weight;
      this.#add({ first, last, reach: last, least: value, greatest: value, count: 0, sum, weight, steady: 0, covered: 0, held });
    }
  }

  #endAfter(at: number): number {
    return (Math.floor(at / this.#width) + 1) * this.#width;
  }

  #add(bin: Bin): void {
    const index = Math.floor(bin.first / this.#width);
    const known = this.#bins.get(index);
    if (known === undefined) this.#bins.set(index, bin);
    else merge(known, bin);
  }
}

function merge(into: Bin, bin: Bin): Bin {
  into.first = Math.min(into.first, bin.first);
  into.last = Math.max(into.last, bin.last);
  into.reach = Math.max(into.reach, bin.reach);
  into.least = Math.min(into.least, bin.least);
  into.greatest = Math.max(into.greatest, bin.greatest);
  into.count += bin.count;
  into.sum += bin.sum;
  into.weight += bin.weight;
  into.steady += bin.steady;
  into.covered += bin.covered;
  into.held += bin.held;
  return into;
}

/** Returns a bin's mean. It is clamped, so that rounding errors cannot move the mean of equal values. */
function meanOf({ sum, weight, least, greatest }: Bin): number {
  return Math.min(Math.max(sum / weight, least), greatest);
}

function statisticsOf([first, ...others]: readonly Bin[], range: Range, extent: Range): ViewerStatistics {
  if (first === undefined) return { count: 0, least: null, mean: null, greatest: null, coverage: null };
  const total = others.reduce(merge, { ...first });
  const fraction = coveredFraction(total, range, extent);
  const coverage = fraction === null ? null : Math.min(100, Math.floor(1000 * fraction + 1e-6) / 10);
  return { count: total.count, least: total.least, mean: meanOf(total), greatest: total.greatest, coverage };
}

/** Returns the fraction of the range that has data, or null if too few readings have a known interval. */
function coveredFraction({ count, steady, covered, held, last }: Bin, range: Range, extent: Range): number | null {
  // The last reading counts with its whole interval, also if the range ends right after it.
  const lengthUntil = (end: number) => (range.to < extent.to ? range.to : Math.max(extent.to, end)) - Math.max(range.from, extent.from);
  if (held > 0) return (held + covered) / lengthUntil(last);
  if (steady < STEADY_FRACTION * count) return null;
  const interval = covered / steady;
  return count / Math.max(1, Math.floor(lengthUntil(last + interval) / interval));
}
