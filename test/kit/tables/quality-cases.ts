/** Builds columns from pieces, and draws random tables with quality tests for them. */
import * as fc from 'fast-check';
import { HEALTHY, type QualityTest, type TestOf } from '../../../core/proofs/quality/tests.ts';
import { restlessUnits } from './plain-healthy.ts';
import type { PlainTable } from './plain-quality.ts';

/** Row i of a piece holds from + i * step + cycle[floor(i / repeat) mod its length]. A piece without `from` is empty. */
export interface Piece {
  readonly rows: number;
  readonly from?: number | undefined;
  readonly step?: number;
  readonly cycle?: readonly number[];
  readonly repeat?: number;
}

export function cellsOf(pieces: readonly Piece[]): (number | null)[] {
  return pieces.flatMap(({ rows, from, step = 0, cycle = [0], repeat = 1 }) =>
    Array.from({ length: rows }, (_, row) =>
      from === undefined ? null : from + row * step + (cycle[Math.floor(row / repeat) % cycle.length] as number),
    ),
  );
}

const between = (min: number, max: number) => fc.noBias(fc.integer({ min, max }));
const decimal = (min: number, max: number) => between(min, max).map(String);
const one = <const Value>(...values: Value[]) => fc.noBias(fc.constantFrom(...values));
const list = <Item>(item: fc.Arbitrary<Item>, maxLength: number) => fc.array(item, { minLength: 1, maxLength, size: 'max' });
const withOptional = (required: Record<string, fc.Arbitrary<unknown>>, optional: Record<string, fc.Arbitrary<unknown>>) =>
  fc.tuple(fc.record(required), fc.subarray(Object.keys(optional)), fc.record(optional)).map(([fields, names, drawn]) => {
    return { ...fields, ...Object.fromEntries(names.map((name) => [name, drawn[name]])) };
  });

const level = fc.option(between(-20, 60), { nil: undefined });
const shortPiece = fc.record({ rows: between(1, 9), from: level, step: one(0, 0, 1, 11, -12), cycle: one([0], [0, 1], [0, 2, 1]) });
/** The lengths lie around the limits of `healthy`, and the large values fall into several buckets of a counting pass. */
const longPiece = fc.record({
  rows: one(1, 1, 20, 21, 41, 150, 240, 241, 320),
  from: one(undefined, 0, 700, 700, 900, -300, 70_000, 2 ** 31),
  step: one(0, 0, 0, 10, 11, -300),
  cycle: one([0], [0, 1, 5], [0, 1, 250, 500, 750, 300], [0, 1, 250, 500, 750, 300], [0, 70_000, 3, 140_000]),
  repeat: one(1, 1, 3),
});

function tables(piece: fc.Arbitrary<Piece>, piecesMax: number, gapLists = list(one<number>(0, 1, 1, 2, 9), 7)): fc.Arbitrary<PlainTable> {
  const repeated = <Item>(items: readonly Item[], length: number) => Array.from({ length }, (_, row) => items[row % items.length] as Item);
  const gatePiece = fc.record({ rows: between(1, 30), from: one(undefined, 0, 1, 2, 2) });
  return fc.tuple(list(piece, piecesMax), list(gatePiece, 6), gapLists, between(0, 19)).map(([pieces, gatePieces, gaps, luck]) => {
    const cells = cellsOf(pieces);
    let time = -50;
    const times: (number | null)[] = repeated(gaps, cells.length).map((gap) => {
      time += gap;
      return time;
    });
    if (luck === 0) times[times.length - 1] = null;
    return { cells, gate: repeated(cellsOf(gatePieces), cells.length), times: luck === 1 ? undefined : times };
  });
}

const gate = { while: withOptional({ slot: one(1), above: decimal(0, 1) }, { share: one('0%', '50%') }) };
const seconds = between(0, 15);
const tests = {
  flat: withOptional({ readings: between(1, 12) }, { tolerance: decimal(0, 2), ...gate }),
  range: withOptional({ from: decimal(-20, 30), atLeast: decimal(0, 30) }, { below: decimal(30, 60), ...gate }),
  deviation: withOptional({ atLeast: decimal(0, 50) }, gate),
  jumps: withOptional({ atMost: between(0, 3), above: decimal(0, 30) }, { only: one('up', 'down', 'spikes'), within: seconds, ...gate }),
  stuck: withOptional({ readings: between(1, 12) }, { band: decimal(0, 12), seconds, ...gate }),
  straight: withOptional({ readings: between(2, 9) }, { above: decimal(0, 12), ...gate }),
  hole: withOptional({ seconds }, gate),
  episodes: withOptional({ above: decimal(0, 40), atLeast: between(1, 4) }, { to: decimal(41, 70), seconds, apart: seconds, ...gate }),
  healthy: withOptional(
    {},
    { band: decimal(0, 6), spike: decimal(200, 900), rests: one(false), without: fc.subarray(['frozen', 'straight', 'gone']), ...gate },
  ),
} satisfies Record<QualityTest['test'], unknown>;

export const testNames = Object.keys(tests) as QualityTest['test'][];

export function randomCases(name: QualityTest['test']): fc.Arbitrary<{ readonly test: QualityTest; readonly table: PlainTable }> {
  return fc.record({
    test: tests[name].map((fields) => ({ test: name, ...fields }) as QualityTest),
    table: name === 'healthy' ? tables(longPiece, 6) : tables(shortPiece, 16),
  });
}

/** A lively sensor around a few levels, with the faults of the second edition in between. */
const sensorPiece = fc.oneof(
  longPiece,
  // These values and their steps fall into so many buckets that the percentiles need a second pass.
  fc.record({ rows: one(100, 400), from: one(0), step: one(70_001, 3), cycle: list(between(0, 9_000_000), 60) }),
  fc.record({
    rows: one(100, 400, 900),
    from: one(0, 700, 700, 5000, -1500),
    cycle: list(between(0, 1000), 40).map((cycle) => [0, 1, ...cycle]),
    repeat: one(1, 1, 1, 2, 9),
  }),
  fc.record({ rows: between(1, 300), from: one(undefined, 0, 0, -12, 200, 700, 1700, 9000), cycle: one([0], [0], [0, 3], [0, 60, 20]) }),
  fc.record({ rows: between(1, 300), from: one(0, 700), cycle: one([0, 0, 0, 40], [0, 9, 4, 7, 2, 30_000], [0, 9, 4, 7, -900]) }),
);
/** Regular rows and then a pause, which may be a night, or longer than the 104 days that make 2^53 nanoseconds. */
const loggerGaps = fc
  .tuple(one(3, 12, 30, 60, 500), one(1, 60, 600), one(0, 60, 900, 2000, 9000, 21_599, 21_600, 72_000, 72_001, 10_000_000))
  .map(([rows, gap, pause]) => [...new Array<number>(rows).fill(gap), pause]);

export const secondEditionCases = fc.record({
  test: fc
    .tuple(tests.healthy, between(0, 2), fc.subarray(['stuck', 'dropout', 'spikes']))
    .map(([options, luck, without]) => ({ ...HEALTHY, ...[{}, options, { ...options, without }][luck] }) as TestOf<'healthy'>),
  table: fc
    .tuple(tables(sensorPiece, 6, loggerGaps), one('', 'bar', 'kW', 'mm', 'mm', ...restlessUnits))
    .map(([table, unit]) => ({ ...table, unit })),
});
