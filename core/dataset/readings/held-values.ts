/**
 * Some machines report a sensor only when its value changes. A *held value* records the time range during which such a value stayed valid.
 * This module merges a sensor's held values with its individual readings (docs/spec/sources.md). If the two disagree, the reading wins.
 */

import { firstWhere } from '../../base/first-where.ts';
import { floorDivide, lesser } from '../table/integers.ts';
import { type Held, isSameValue, type ReadingValue, type SeriesReadings } from './readings.ts';

/**
 * Inserts `held` into a list that is sorted by time and has no overlaps, replacing the list's content for that time range.
 * With `isWithdrawn`, the range is only cleared.
 */
export function overlay(list: Held[], held: Held, isWithdrawn: boolean): void {
  const first = firstWhere(0, list.length, (index) => (list[index] as Held).toNs > held.fromNs);
  let end = first;
  while (end < list.length && (list[end] as Held).fromNs < held.toNs) end++;
  const pieces = isWithdrawn ? [] : [held];
  if (end > first) {
    const left = list[first] as Held;
    const right = list[end - 1] as Held;
    if (left.fromNs < held.fromNs) pieces.unshift({ ...left, toNs: held.fromNs });
    if (right.toNs > held.toNs) pieces.push({ ...right, fromNs: held.toNs });
  }
  list.splice(first, end - first, ...pieces);
}

/**
 * Yields the ranges of held values that no reading contradicts. Adjacent ranges with the same value are merged.
 * A reading with a different value interrupts the range until a later reading agrees again.
 */
export function* uncontradicted({ timesNs, values, held = [] }: SeriesReadings): Generator<Held> {
  let reading = 0;
  for (let heldIndex = 0; heldIndex < held.length;) {
    const { fromNs: startNs, value } = held[heldIndex] as Held;
    let toNs = startNs;
    for (let next = held[heldIndex]; next?.fromNs === toNs && isSameValue(next.value, value); next = held[++heldIndex]) toNs = next.toNs;
    let fromNs: bigint | null = startNs;
    for (; reading < timesNs.length && (timesNs[reading] as bigint) < toNs; reading++) {
      const timeNs = timesNs[reading] as bigint;
      if (timeNs < startNs) continue;
      if (isSameValue(values[reading] as ReadingValue, value)) fromNs ??= timeNs;
      else {
        if (fromNs !== null && fromNs < timeNs) yield { fromNs, toNs: timeNs, value };
        fromNs = null;
      }
    }
    if (fromNs !== null) yield { fromNs, toNs, value };
  }
}

/** The values of a series in the order of time. A weight is the nanoseconds for which its value held. */
export interface Samples extends Pick<SeriesReadings, 'timesNs' | 'values'> {
  readonly weights?: readonly bigint[];
}

/**
 * Merges a series' readings and held values into one list.
 * A held value gives a sample at its start, and at the start of each further interval that it covers.
 */
export function samplesOf(series: SeriesReadings, intervals: { readonly originNs: bigint; readonly stepNs: bigint } | null): Samples {
  if (series.held === undefined) return series;
  const times: bigint[] = [];
  const values: ReadingValue[] = [];
  const weights: bigint[] = [];
  const push = (timeNs: bigint, value: ReadingValue, weight: bigint) => {
    times.push(timeNs);
    values.push(value);
    weights.push(weight);
  };
  let reading = 0;
  const takeReadings = (beforeNs?: bigint) => {
    for (; reading < series.timesNs.length && (beforeNs === undefined || (series.timesNs[reading] as bigint) < beforeNs); reading++)
      push(series.timesNs[reading] as bigint, series.values[reading] as ReadingValue, 0n);
  };
  for (const { fromNs, toNs, value } of uncontradicted(series)) {
    for (let atNs = fromNs, endNs = toNs; atNs < toNs; atNs = endNs) {
      if (intervals !== null) {
        const { originNs, stepNs } = intervals;
        endNs = lesser(toNs, originNs + (floorDivide(atNs - originNs, stepNs) + 1n) * stepNs);
      }
      takeReadings(atNs);
      // Skip a reading at exactly this time, because it has the same value as the new sample.
      if (series.timesNs[reading] === atNs) reading++;
      push(atNs, value, endNs - atNs);
    }
  }
  takeReadings();
  return { timesNs: BigInt64Array.from(times), values, weights };
}
