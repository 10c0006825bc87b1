/**
 * A second implementation of the quality tests, written from docs/spec/quality.md to be plain rather than fast.
 * It holds whole columns, sorts for percentiles, and shares no code with the product. Its columns have no decimals.
 */
import type { Bounds, QualityTest, TestOf } from '../../../core/proofs/quality/tests.ts';

export interface PlainTable {
  readonly cells: readonly (number | null)[];
  readonly gate: readonly (number | null)[];
  /** In seconds. */
  readonly times: readonly (number | null)[] | undefined;
  readonly unit?: string;
}

type Rows = [first: number, last: number];
export interface PlainResult {
  readonly holds: boolean;
  /** Missing where the specification leaves the faults open. */
  readonly faults?: readonly Rows[];
  readonly failedParts?: readonly string[];
}

export interface Row {
  readonly row: number;
  readonly value: number | null;
  readonly time: number;
  /** The number of off rows before this one. Two rows with the same number have no off row between them. */
  readonly offBefore: number;
}
export type Reading = Row & { readonly value: number };

const NO_DURATION = Number.NEGATIVE_INFINITY;

/** `decideOn` gets the on rows and their readings, unless the table lacks what the test needs. */
export function plainResult(test: QualityTest, { cells, gate, times }: PlainTable, decideOn = decide): PlainResult {
  const rows: Row[] = [];
  let state: number | null = null;
  for (const [row, value] of cells.entries()) {
    state = gate[row] ?? state;
    const isOn = test.while === undefined || (state !== null && isIn(test.while, state));
    if (isOn) rows.push({ row, value, time: times?.[row] ?? 0, offBefore: row - rows.length });
  }
  if (100 * rows.length < Number.parseFloat(test.while?.share ?? '10%') * cells.length) return { holds: false };
  if (rows.length === 0) return { holds: true };
  const readings = rows.filter((row): row is Reading => row.value !== null);
  const hasDuration = ['seconds', 'within', 'apart'].some((field) => field in test);
  if (readings.length === 0 || (hasDuration && (times === undefined || times.includes(null)))) return { holds: false };
  return decideOn(test, rows, readings);
}

function decide(test: QualityTest, rows: readonly Row[], readings: readonly Reading[]): PlainResult {
  const values = readings.map(({ value }) => value);
  switch (test.test) {
    case 'flat': {
      const runs = split(readings, (a, b) => Math.abs(a.value - b.value) > Number(test.tolerance ?? 0));
      return noneOf(runs.filter((run) => run.length > test.readings).map(extentOf));
    }
    case 'range': {
      const inside = values.filter((value) => isIn(test, value)).length;
      return { holds: test.atMost === undefined ? inside >= Number(test.atLeast) : inside <= Number(test.atMost) };
    }
    case 'deviation': {
      const sum = values.reduce((total, value) => total + BigInt(value), 0n);
      const count = BigInt(values.length);
      const squares = values.reduce((total, value) => total + (count * BigInt(value) - sum) ** 2n, 0n);
      return { holds: squares >= BigInt(test.atLeast ?? 0) ** 2n * count ** 3n };
    }
    case 'jumps':
      return jumps(readings, test);
    case 'stuck':
      return stuck(readings, Number(test.band ?? 0), test.readings, test.seconds ?? NO_DURATION);
    case 'straight':
      return straight(readings, Number(test.above ?? 10), test.readings, () => 0);
    case 'hole': {
      const holes = split(rows, (a, b) => a.offBefore !== b.offBefore).flatMap((run) =>
        pairs(run.filter(({ value }, index) => value !== null || index === 0 || index === run.length - 1)),
      );
      return noneOf(holes.filter(([a, b]) => b.time - a.time > test.seconds).map(extentOf));
    }
    case 'episodes': {
      const inside = readings.map((reading, index) => ({ ...reading, index })).filter(({ value }) => isIn(test, value));
      const visits = split(inside, (a, b) => b.index > a.index + 1 && b.time - a.time >= (test.apart ?? 0));
      return { holds: visits.filter((visit) => durationOf(visit) >= (test.seconds ?? 0)).length >= test.atLeast };
    }
    case 'healthy':
      return healthy(rows, readings, test);
  }
}

export function jumps(readings: readonly Reading[], { above, atMost, only, within }: Omit<TestOf<'jumps'>, 'test'>): PlainResult {
  const chains = split(readings, (a, b) => a.offBefore !== b.offBefore || b.time - a.time > (within ?? Number.POSITIVE_INFINITY));
  const found = chains.flatMap((chain) =>
    chain.flatMap((b, index) => {
      const [a, c] = [chain[index - 1], chain[index + 1]];
      if (a === undefined) return [];
      const rise = b.value - a.value;
      if (only !== 'spikes')
        return { up: rise, down: -rise, both: Math.abs(rise) }[only ?? 'both'] > Number(above) ? [extentOf([a, b])] : [];
      if (c === undefined) return [];
      const beyond = Math.max(b.value - Math.max(a.value, c.value), Math.min(a.value, c.value) - b.value);
      return beyond > Number(above) ? [extentOf([b])] : [];
    }),
  );
  return { holds: found.length <= atMost, faults: joined(found) };
}

function stuck(readings: readonly Reading[], band: number, limit: number, seconds: number): PlainResult {
  const stretches = readings.map((_, start) => readings.slice(start, start + lengthInBand(readings, start, band)));
  return noneOf(stretches.filter((stretch) => stretch.length > limit && durationOf(stretch) > seconds).map(extentOf));
}

export function lengthInBand(readings: readonly Reading[], start: number, band: number): number {
  let least = Number.POSITIVE_INFINITY;
  let greatest = Number.NEGATIVE_INFINITY;
  for (let end = start; end < readings.length; end++) {
    least = Math.min(least, (readings[end] as Reading).value);
    greatest = Math.max(greatest, (readings[end] as Reading).value);
    if (greatest - least > band) return end - start;
  }
  return readings.length - start;
}

function straight(readings: readonly Reading[], above: number, limit: number, height: (length: number) => number): PlainResult {
  const steps = pairs(readings).map(([from, to]) => ({ from, to, size: to.value - from.value }));
  const lines = split(steps, (a, b) => Math.min(Math.abs(a.size), Math.abs(b.size)) <= above || Math.abs(a.size - b.size) > 1);
  const points = lines.map((line) => [line[0]?.from as Reading, ...line.map(({ to }) => to)]);
  const heightOf = (line: Reading[]) => Math.abs((line.at(-1) as Reading).value - (line[0] as Reading).value);
  return noneOf(points.filter((line) => line.length > limit && heightOf(line) > height(line.length)).map(extentOf));
}

function healthy(rows: readonly Row[], readings: readonly Reading[], test: TestOf<'healthy'>): PlainResult {
  const values = readings.map(({ value }) => value);
  const negated = values.map((value) => -value);
  const span = -percentile(negated, 1) - percentile(values, 1);
  const steps = pairs(values).flatMap(([a, b]) => (a === b ? [] : [Math.abs(b - a)]));
  const active = readings.filter(({ value }) => test.rests === false || Math.abs(value) > span / 100);
  const band = Number(test.band ?? Math.min(span / 100, 5 * percentile(steps, 0)));
  const runLengths = (width: number) => {
    const lengths: number[] = [];
    for (let start = 0; start < active.length; start += lengths.at(-1) as number) lengths.push(lengthInBand(active, start, width));
    return lengths;
  };
  const calmRuns = runLengths(band);
  const emptyRuns = split(rows, (a, b) => a.value !== null || b.value !== null).filter(([first]) => first?.value === null);
  const isNear = (end: number, value: number) => test.rests !== false && Math.abs(value - end) <= span / 100;
  const visitsTo = (end: number) => values.filter((value, index) => isNear(end, value) && !isNear(end, values[index - 1] ?? Number.NaN));
  const ends = [percentile(values, 1), -percentile(negated, 1)].filter((end) => visitsTo(end).length >= 10);
  const isExcused = ({ value }: Reading) => ends.some((end) => isNear(end, value));
  const pieces = split(active, (a, b) => isExcused(a) || isExcused(b));
  const stuckFor = (width: number, limit: number) =>
    noneOf(pieces.flatMap((piece) => stuck(piece, width, limit, NO_DURATION).faults ?? []));
  const spike = test.spike ?? String(Math.max(2 * span, 4 * percentile(steps, 90)));
  const parts: Record<string, PlainResult> = {
    short: { holds: values.length > 240 },
    dead: { holds: span > 2 * percentile(steps, 0) && active.length >= values.length / 10 },
    gone: noneOf(emptyRuns.filter((run) => run.length > rows.length / 10).map(extentOf)),
    frozen: stuckFor(0, Math.max(20, 20 * (percentile(runLengths(0), 99) - 1))),
    stuck: stuckFor(band, Math.max(240, calmRuns.length < 100 || 'band' in test ? 0 : 100 * percentile(calmRuns, 90))),
    straight: straight(readings, 10, 20, (length) => span / (length > 60 ? 100 : 20)),
    spikes: jumps(readings, { only: 'spikes', above: spike, atMost: Math.max(2, values.length / 1000) }),
  };
  const failedParts = Object.keys(parts).filter((part) => !parts[part]?.holds && !test.without?.some((other) => other === part));
  const faults = failedParts.flatMap((part) => parts[part]?.faults ?? []).sort(([one], [other]) => one - other);
  return { holds: failedParts.length === 0, failedParts, faults };
}

function isIn({ from, above, to, below }: Bounds, value: number): boolean {
  return !(value < Number(from) || value <= Number(above) || value > Number(to) || value >= Number(below));
}

export function percentile(values: readonly number[], percent: number): number {
  return values.toSorted((one, other) => one - other)[Math.floor(((values.length - 1) * percent) / 100)] ?? 0;
}

export function pairs<Item>(items: readonly Item[]): [Item, Item][] {
  return items.slice(1).map((item, index) => [items[index] as Item, item]);
}

export function split<Item>(items: readonly Item[], isBorder: (before: Item, after: Item) => boolean): Item[][] {
  const groups: Item[][] = [];
  for (const [index, item] of items.entries()) {
    if (index === 0 || isBorder(items[index - 1] as Item, item)) groups.push([]);
    groups.at(-1)?.push(item);
  }
  return groups;
}

function extentOf(rows: readonly Row[]): Rows {
  return [(rows[0] as Row).row, (rows.at(-1) as Row).row];
}

function durationOf(rows: readonly Row[]): number {
  return (rows.at(-1) as Row).time - (rows[0] as Row).time;
}

/** Joins faults that share a row. */
function joined(faults: readonly Rows[]): Rows[] {
  return split(faults, (a, b) => b[0] > a[1]).map((group) => [(group[0] as Rows)[0], (group.at(-1) as Rows)[1]]);
}

function noneOf(faults: readonly Rows[]): PlainResult {
  return { holds: faults.length === 0, faults: joined(faults) };
}
