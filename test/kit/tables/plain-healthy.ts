/** A plain second implementation of the second edition of `healthy`, written from "A healthy sensor" in docs/spec/quality.md. */
import type { TestOf } from '../../../core/proofs/quality/tests.ts';
import {
  jumps,
  lengthInBand,
  type PlainResult,
  type PlainTable,
  pairs,
  percentile,
  plainResult,
  type Reading,
  type Row,
  split,
} from './plain-quality.ts';

type Test = TestOf<'healthy'>;
type Measures = ReturnType<typeof measure>;
type Run = ReturnType<typeof runsWithin>[number];

/** One unit of each kind that cannot rest. */
export const restlessUnits = ['Cel', 'mg/L', 'uS/cm', '[pH]'];
const NANOSECONDS = 10n ** 9n;
const HOUR = 3600;

/** The product must get the times in nanoseconds, because powers of two depend on the unit. */
export function plainHealthy(test: Test, table: PlainTable): PlainResult {
  return plainResult(test, table, (_, rows, readings) => {
    const column = measure(test, readings, table.unit ?? '');
    const { n, active, span, leastStep } = column;
    const isRain = table.unit === 'mm' && active.length >= 10 && 2 * active.length < n;
    const fails = {
      short: n <= 240,
      dead: !isRain && (span <= 2 * leastStep || 50 * active.length < n),
      gone: isGone(rows, table),
      frozen: isFrozen(column),
      stuck: isStuck(column),
      dropout: !isRain && dropsOut(column),
      straight: isStraight(column),
      spikes: !isRain && hasSpikes(column),
    };
    const failedParts = Object.entries(fails).flatMap(([part, isFailed]) =>
      isFailed && !test.without?.some((other) => other === part) ? [part] : [],
    );
    return { holds: failedParts.length === 0, failedParts };
  });
}

function measure(test: Test, readings: readonly Reading[], unit: string) {
  const values = readings.map(({ value }) => value);
  const canRest = !restlessUnits.includes(unit) && test.rests !== false;
  const active = values.filter((value) => !canRest || value !== 0);
  const [low, high] = middle(active, 1);
  const span = high - low;
  const level = Math.max(Math.abs(low), Math.abs(high));
  const steps = pairs(values).flatMap(([a, b]) => (a === b ? [] : [Math.abs(b - a)]));
  const leastStep = percentile(steps, 0);
  return {
    test,
    readings,
    values,
    n: values.length,
    canRest,
    active,
    span,
    level,
    leastStep,
    medianStep: percentile(steps, 50),
    jump: 4 * percentile(steps, 90),
    band: Number(test.band ?? Math.min(span / 100, 5 * leastStep)),
    isAtEnd: (value: number, oneIn = 100) => value <= low + span / oneIn || value >= high - span / oneIn,
    rests: (value: number) => canRest && Math.abs(value) <= level / (value <= low + span / 100 ? 4 : 20),
  };
}

function middle(active: readonly number[], percent: number): [number, number] {
  const negated = active.map((value) => -value);
  return [percentile(active, percent), -percentile(negated, percent)];
}

/** The step into the first reading, and the step out of the last, are 0. */
function stepInto(values: readonly number[], index: number): number {
  return index === 0 || index === values.length ? 0 : Math.abs((values[index] as number) - (values[index - 1] as number));
}

function runsWithin({ test, readings, values, isAtEnd, jump }: Measures, width: number) {
  const runs = [];
  for (let start = 0; start < values.length;) {
    const length = lengthInBand(readings, start, width);
    const value = values[start] as number;
    const border = Math.max(stepInto(values, start), stepInto(values, start + length));
    runs.push({ length, value, border, isSaturated: test.rests !== false && isAtEnd(value) && border <= jump });
    start += length;
  }
  return runs;
}

function isGone(rows: readonly Row[], { cells, times }: PlainTable): boolean {
  const intervals = [0];
  for (const { row, value } of rows) {
    if (value !== null) intervals.push(0);
    const [from, to] = times === undefined ? [row, row + 1] : [times[row], times[row + 1]];
    if (row + 1 < cells.length && typeof from === 'number' && typeof to === 'number')
      intervals.push((intervals.pop() as number) + to - from);
  }
  const lengths = intervals.filter((length) => length > 0);
  const period = sum(lengths);
  const rounded = (length: number) => 2 ** ((BigInt(length) * (times ? NANOSECONDS : 1n)).toString(2).length - 1);
  const usual = percentile(lengths.map(rounded), 50);
  const holes = lengths.filter((length) => rounded(length) >= 16 * usual);
  const nights = holes.filter((length) => times !== undefined && length >= 6 * HOUR && length <= 20 * HOUR);
  return lengths.some((length) => 10 * length > period) || 3 * sum(holes) > 2 * period || 6 * (sum(holes) - sum(nights)) > period;
}

function isFrozen(column: Measures): boolean {
  const { n, rests, medianStep } = column;
  const runs = runsWithin(column, 0).filter(({ value }) => !rests(value));
  const p = percentile(lengthsOf(runs), 90);
  const frozen = runs.filter(({ length, isSaturated, border }, index) => {
    const b = sum(Array.from({ length: 10 }, (_, back) => runs[index - 1 - back]?.length ?? p));
    return !isSaturated && length > Math.max(20, 10 * p, 2 * b) && (b === 10 || border > 2 * medianStep || 10 * length > n);
  });
  return frozen.some(({ length }) => length > 240) || 100 * sum(lengthsOf(frozen)) > n;
}

function isStuck(column: Measures): boolean {
  const runs = runsWithin(column, column.band).filter(({ value }) => !column.rests(value));
  const p = runs.length < 100 || 'band' in column.test ? 0 : percentile(lengthsOf(runs), 90);
  return runs.some(({ isSaturated, length }) => !isSaturated && length > Math.max(240, 100 * p));
}

function dropsOut(column: Measures): boolean {
  const { n, canRest, rests, isAtEnd, band, span, jump } = column;
  const longLoneStay = (width: number, oneIn: number) => {
    const stays = runsWithin(column, width).filter(({ value }) => rests(value) || isAtEnd(value, oneIn));
    const [longest, next] = stays.toSorted((one, other) => other.length - one.length);
    if (longest === undefined || longest.length <= 4 * (next?.length ?? 0)) return undefined;
    return 100 * longest.length > (rests(longest.value) ? 22 : 10) * n ? longest : undefined;
  };
  const zeros = sum(lengthsOf(runsWithin(column, 0).filter(({ value, border }) => value === 0 && border > jump)));
  return (
    longLoneStay(band, 100) !== undefined ||
    (longLoneStay(span / 10, 10)?.border ?? 0) > Math.max(jump, span / 4) ||
    (!canRest && zeros > Math.max(2, n / 200))
  );
}

function isStraight({ values, n, span }: Measures): boolean {
  const steps = pairs(values).map(([from, to], index) => ({ from, to, index, size: to - from }));
  const lines = split(steps, (a, b) => Math.min(Math.abs(a.size), Math.abs(b.size)) <= 10 || Math.abs(a.size - b.size) > 1);
  const counted = lines.flatMap((line) => {
    const start = line[0] as (typeof steps)[number];
    const ends = line.filter(({ to }, at) => at + 2 > 20 && Math.abs(to - start.from) > span / (at + 2 > 60 ? 100 : 20));
    return ends.map(({ index }) => ({ first: start.index, last: index + 1 }));
  });
  return split(counted, (a, b) => b.first > a.last).some(({ length }) => length > 240) || counted.length > Math.max(2, n / 100);
}

function hasSpikes(column: Measures): boolean {
  const { test, readings, n, active, canRest, span, level, jump } = column;
  const above = test.spike ?? String(Math.max(2 * span, jump, canRest ? 2 * level : 0));
  return (
    countWild(column, 35).single > Math.max(2, active.length / 50) ||
    countWild(column, 5).all > Math.max(2, n / 200) ||
    !jumps(readings, { only: 'spikes', above, atMost: Math.max(2, n / 1000) }).holds
  );
}

function countWild({ values, active, canRest, leastStep }: Measures, percent: number) {
  const range = middle(active, percent);
  const margin = Math.max(5 * (range[1] - range[0]), 5 * leastStep, canRest ? Math.floor(Math.max(...range.map(Math.abs)) / 2) : 0);
  if (canRest) range.push(0);
  const isOutside = (value: number) => value < Math.min(...range) - margin || value > Math.max(...range) + margin;
  const isWild: boolean[] = [];
  for (const [index, value] of values.entries()) {
    const hasJumped = stepInto(values, index) > margin && !(canRest && values[index - 1] === 0);
    isWild.push(isOutside(value) && (isWild[index - 1] === true || hasJumped));
  }
  const isAlone = (value: number, index: number) =>
    [values[index - 1], values[index + 1]].every((other) => other !== undefined && !isOutside(other) && Math.abs(other - value) > margin);
  return { all: isWild.filter(Boolean).length, single: values.filter((value, index) => isWild[index] && isAlone(value, index)).length };
}

function lengthsOf(runs: readonly Run[]): number[] {
  return runs.map(({ length }) => length);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
