/** Tests the cut of a table against plain calculations, across blocks and changes of the clock. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { Zone } from '../../../../../core/dataset/import/time/zones.ts';
import { BLOCK_ROWS } from '../../../../../core/dataset/table/constants.ts';
import { cutBlocks, cutInto, cutView, firstCells } from '../../../../../core/dataset/table/cut.ts';
import { type CutChoice, type Take, takes } from '../../../../../core/dataset/table/cut-choice.ts';
import { type BlockTable, countBlankRows, planCut } from '../../../../../core/dataset/table/cut-plan.ts';
import { greater, lesser, roundDivide } from '../../../../../core/dataset/table/integers.ts';
import { intervalEnd, intervalStart } from '../../../../../core/dataset/table/intervals.ts';
import { EMPTY } from '../../../../../core/dataset/table/table.ts';
import type { FilledColumn } from '../../../../kit/tables/small-table.ts';

type Cell = number | bigint | null;
const MINUTE = 60_000;
const HOUR = 3_600_000;
const DAY = 86_400_000;
const integers = (cells: readonly Cell[]) => cells.map((cell) => (cell === null ? null : BigInt(cell)));
const plain = { unit: '', decimals: 0, rounded: false };
const times = (cells: readonly Cell[], more = {}): FilledColumn => ({
  ...plain,
  kind: 'time',
  title: 'time',
  unit: 's',
  cells: integers(cells),
  ...more,
});
const numbers = (title: string, cells: readonly Cell[], decimals = 0): FilledColumn => ({
  ...plain,
  kind: 'number',
  title,
  decimals,
  cells: integers(cells),
});
const texts = (cells: readonly string[]): FilledColumn => ({ ...plain, kind: 'text', title: 'state', cells });

function tableOf(...columns: FilledColumn[]): BlockTable {
  const cellsOf = (position: number, block: number) => columns[position]?.cells.slice(block * BLOCK_ROWS, (block + 1) * BLOCK_ROWS) ?? [];
  return {
    columns: columns.map(({ cells: _, ...column }) => column),
    rows: columns[0]?.cells.length ?? 0,
    integerBlock: async (position, block) => BigInt64Array.from(cellsOf(position, block), (cell) => (cell as bigint | null) ?? EMPTY),
    textBlock: async (position, block) => cellsOf(position, block) as string[],
  };
}

async function cut(table: BlockTable, choice: CutChoice) {
  const plan = await planCut(table, choice);
  const cells = plan.columns.map((): (number | string | null)[] => []);
  const sizes: number[] = [];
  const made = await cutInto(cutBlocks(table, plan), (block) => {
    sizes.push(block[0]?.length ?? 0);
    for (const [position, column] of block.entries())
      for (const cell of column) cells[position]?.push(typeof cell === 'string' ? cell : cell === EMPTY ? null : Number(cell));
  });
  return { ...made, cells, sizes, losses: plan.losses.map(english) };
}

const refusal = (code: string, words: string) => ({ code, text: { what: expect.stringContaining(words) } });

describe('a long table', () => {
  const seconds = Array.from({ length: 3 * BLOCK_ROWS + 5 }, (_, row) => 2 * row - 1000);
  const values = seconds.map((_, row) => (row % 11 === 0 ? null : ((row * row * 7919) % 2001) - 1000));
  const states = seconds.map((_, row) => (row % 3 === 0 ? `s${row}` : ''));
  const table = tableOf(numbers('secret', seconds), times(seconds), numbers('level', values, 1), texts(states));

  test('gives the chosen columns with the time, from the start of the period to before its end, in full blocks', async () => {
    const first = 700;
    const end = 2 * BLOCK_ROWS + 900;
    const part = await cut(table, { columns: [3, 2], fromMs: 1000 * (seconds[first] as number), toMs: 1000 * (seconds[end] as number) });
    expect(part.columns.map(({ title }) => title)).toEqual(['time', 'level', 'state']);
    expect(part.cells).toEqual([seconds, values, states].map((cells) => cells.slice(first, end)));
    expect(part.sizes).toEqual([BLOCK_ROWS, BLOCK_ROWS, 200]);
  });

  test.each<CutChoice>([{ round: [{ column: 2, places: 0 }] }, { every: { ms: 2000, take: 'last' } }])(
    'has all columns in each block if a block of the part ends with one of the table: %j',
    async (choice) => {
      const { cells, sizes } = await cut(table, choice);
      expect([cells[0], cells[1], cells[3], cells[2]?.length]).toEqual([seconds, seconds, states, seconds.length]);
      expect(sizes).toEqual([BLOCK_ROWS, BLOCK_ROWS, BLOCK_ROWS, 5]);
    },
  );

  test.each(takes)('is thinned to the %s of each interval', async (take) => {
    const groups = [...Map.groupBy(seconds.keys(), (row) => 5 * Math.floor((seconds[row] as number) / 5))];
    const taken = groups.map(([, rows]) => {
      const found = rows.flatMap((row) => values[row] ?? []);
      const mean = Math.round((1000 * found.reduce((sum, value) => sum + value, 0)) / found.length) + 0;
      return { mean, min: Math.min(...found), max: Math.max(...found), last: found.at(-1) }[take];
    });
    const choice = { columns: [2, 3], every: { ms: 5000, take }, round: [{ column: 2, places: 4 }] };
    const part = await cut(table, choice);
    expect(part.cells).toEqual([
      groups.map(([start]) => start),
      taken,
      groups.map(([, rows]) => rows.map((row) => states[row]).findLast(Boolean) ?? ''),
    ]);
    expect(part.columns[1]).toMatchObject(take === 'mean' ? { decimals: 4, rounded: true } : { decimals: 1, rounded: false });
    const plan = await planCut(table, choice);
    expect(await cutView(table, plan)).toMatchObject({ columns: part.columns, rows: groups.length });
    expect([...((await firstCells(table, plan, 5))[1] ?? [])].slice(0, 5).map(Number)).toEqual(taken.slice(0, 5));
  });
});

test('rounds a half to the even step, and says so only if a value changed', async () => {
  const table = tableOf(numbers('a', [15, 25, -15, -25, -26, null], 1), numbers('b', [10, 20, 30, 40, 50, 60]));
  const part = await cut(table, {
    round: [
      { column: 0, places: 0 },
      { column: 1, places: -1 },
    ],
  });
  expect(part.cells).toEqual([
    [2, 2, -2, -2, -3, null],
    [1, 2, 3, 4, 5, 6],
  ]);
  expect(part.columns).toMatchObject([
    { decimals: 0, rounded: true },
    { decimals: -1, rounded: false },
  ]);
});

test('thins like exact arithmetic, across the end of a block and near the limits of the integers', async () => {
  const base = fc.constantFrom(EMPTY + 1n, -(2n ** 32n) - 2n, -2n, 2n ** 31n - 2n, 2n ** 53n - 2n, -EMPTY - 2n ** 31n - 1n);
  const offsets = fc.array(fc.option(fc.oneof(fc.bigInt(0n, 4n), fc.bigInt(0n, 2n ** 31n))), { maxLength: 30 });
  const seconds = Array.from({ length: BLOCK_ROWS + 30 }, (_, row) => row);
  const check = async (least: bigint, added: (bigint | null)[], every: number, take: Take) => {
    const first = BLOCK_ROWS - 5;
    const values = [least, ...added.map((offset) => (offset === null ? null : least + offset))];
    const cells = seconds.map((row) => values[row - first] ?? null);
    const table = tableOf(times(seconds), numbers('a', cells));
    const [, taken = []] = await firstCells(table, await planCut(table, { every: { ms: 1000 * every, take } }), 40);
    const filled = seconds.filter((row) => cells[row] !== null);
    const expected = [...Map.groupBy(filled, (row) => Math.floor(row / every)).values()].map((rows) => {
      const found = rows.map((row) => cells[row] as bigint);
      const sum = found.reduce((total, value) => total + value);
      return { mean: roundDivide(sum, BigInt(found.length)), min: found.reduce(lesser), max: found.reduce(greater), last: found.at(-1) }[
        take
      ];
    });
    expect([...taken]).toEqual(expected);
  };
  await fc.assert(fc.property(base, offsets, fc.integer({ min: 1, max: 20 }), fc.constantFrom(...takes), check), { numRuns: 40 });
});

test('has no row for an interval without readings, and leaves out rows without a time', async () => {
  const table = tableOf(
    times([-70, 0, 10, 70, 200, 250, null]),
    numbers('a', [null, 1, 3, null, 5, null, 9]),
    texts(['', '', '', 'trip', '', '', '']),
  );
  const every = { ms: MINUTE, take: 'mean' } as const;
  expect(await cut(table, { every, columns: [1] })).toMatchObject({
    cells: [
      [0, 180],
      [2, 5],
    ],
    losses: ['Number of rows without a time that are left out: 1.'],
  });
  expect((await planCut(table, { every, columns: [1] })).period).toEqual({ firstMs: 0, lastMs: 200_000 });
  expect((await cut(table, { every })).cells[1]).toEqual([2, null, 5]);
  expect((await cut(table, { columns: [1] })).rows).toBe(7);
  expect(await countBlankRows(table, await planCut(table, { columns: [1] }))).toBe(3);
});

test('includes the latest time of a request, but nothing within the same millisecond after it', async () => {
  const table = tableOf(times([999_000, 999_500, 1_000_000], { decimals: 6 }));
  expect([(await cut(table, { latestMs: 999 })).rows, (await cut(table, { toMs: 1000 })).rows]).toEqual([1, 2]);
});

test('leaves out a column that is empty within the period, unless it was chosen', async () => {
  const table = tableOf(times([0, 1]), numbers('a', [1, 2]), numbers('late', [null, 2]));
  expect(await cut(table, { toMs: 1000 })).toMatchObject({ cells: [[0], [1]], losses: [expect.stringContaining('left out: "late"')] });
  await expect(cut(table, { toMs: 1000, columns: [1, 2] })).rejects.toMatchObject(refusal('PART_EMPTY', '"late"'));
});

test.each<[string, CutChoice, string, string]>([
  ['a period without rows', { fromMs: 1, toMs: 1000 }, 'PART_EMPTY', 'no row'],
  ['a reversed period', { fromMs: 1000, toMs: 0 }, 'PART_INVALID', 'but ends at'],
  ['an unknown column', { columns: [4] }, 'PART_INVALID', 'no column 5'],
  ['the rounding of a text', { round: [{ column: 3, places: 0 }] }, 'PART_INVALID', 'does not hold numbers'],
  ['a new name for a column that is left out', { columns: [1], rename: [{ column: 2, title: 'c' }] }, 'PART_INVALID', 'not in the part'],
  ['a name that another column has', { rename: [{ column: 1, title: 'b' }] }, 'PART_INVALID', 'Two columns'],
  ['an empty name', { rename: [{ column: 1, title: ' ' }] }, 'PART_INVALID', 'new name'],
  ['a long name', { rename: [{ column: 1, title: 'ä'.repeat(200) }] }, 'PART_INVALID', 'new name'],
  ['a mean with too many places', { every: { ms: 1000, take: 'mean' }, round: [{ column: 1, places: 12 }] }, 'PART_INVALID', '12 decimal'],
  ['intervals too short for a gap', { every: { ms: 1, take: 'last' } }, 'PART_INVALID', 'so far apart in time'],
])('refuses %s', async (_, choice, code, words) => {
  const table = tableOf(times([0, 10 ** 7]), numbers('a', [1, 2]), numbers('b', [3, 4]), texts(['x', 'y']));
  await expect(cut(table, choice)).rejects.toMatchObject(refusal(code, words));
});

test('names the times of a refused period in the zone of the table', async () => {
  await expect(cut(tableOf(times([0, 60], { zone: 'Europe/Berlin' })), { fromMs: DAY })).rejects.toMatchObject({
    text: { remedy: expect.stringContaining('from 1970-01-01T01:00:00+01:00 to 1970-01-01T01:01:00+01:00') },
  });
});

test('cuts only columns from a table without times', async () => {
  const table = tableOf(numbers('a', [1, 2]), numbers('b', [3, 4]));
  expect((await cut(table, { columns: [1] })).cells).toEqual([[3, 4]]);
  await expect(cut(table, { columns: [] })).rejects.toMatchObject({ code: 'PART_EMPTY' });
  for (const choice of [{ fromMs: 0 }, { every: { ms: HOUR, take: 'min' } }] as const)
    await expect(cut(table, choice)).rejects.toMatchObject(refusal('PART_INVALID', 'no time column'));
});

describe('intervals', () => {
  /** Returns the lengths of the intervals from a time on, in hours. */
  function lengths(zone: string, from: string, everyMs: number, count: number): number[] {
    let start = Date.parse(from);
    return Array.from({ length: count }, () => {
      const begin = start;
      const last = intervalEnd(start, everyMs, Zone.named(zone));
      for (let at = begin; at < last; at += 15 * MINUTE) expect(intervalStart(at, everyMs, Zone.named(zone))).toBe(begin);
      start = last + 1;
      return (start - begin) / HOUR;
    });
  }

  test.each<[string, string, number, number[]]>([
    ['Europe/Berlin', '2026-10-25T00:00+02:00', DAY, [25, 24]],
    ['Europe/Berlin', '2026-10-25T00:00+02:00', HOUR, [1, 1, 1, 1, 1]],
    ['Europe/Berlin', '2026-10-25T00:00+02:00', 2 * HOUR, [2, 3, 2]],
    ['Europe/Berlin', '2026-10-25T00:00+02:00', 8 * HOUR, [9, 8, 8]],
    ['Europe/Berlin', '2026-03-29T00:00+01:00', DAY, [23, 24]],
    ['Europe/Berlin', '2026-03-29T00:00+01:00', 2 * HOUR, [2, 1, 2]],
    ['America/Havana', '2026-11-01T00:00-04:00', DAY, [25, 24]],
    ['America/Santiago', '2026-09-05T00:00-04:00', DAY, [24, 23, 24]],
    ['Asia/Kathmandu', '1999-12-31T00:00+05:45', 7 * HOUR, [7, 7, 7, 3, 7]],
  ])('follow the clock of %s from %s, every %i ms', (zone, from, everyMs, hours) => {
    expect(lengths(zone, from, everyMs, hours.length)).toEqual(hours);
  });

  test('keep both passes of the repeated hour apart in a part', async () => {
    const midnight = Date.parse('2026-10-25T00:00+02:00') / 1000;
    const halves = Array.from({ length: 50 }, (_, row) => row);
    const table = tableOf(
      times(
        halves.map((row) => midnight + 1800 * row),
        { zone: 'Europe/Berlin' },
      ),
      numbers('a', halves),
    );
    expect((await cut(table, { every: { ms: HOUR, take: 'min' } })).cells[1]).toEqual(halves.filter((row) => row % 2 === 0));
    expect((await cut(table, { every: { ms: DAY, take: 'max' } })).cells).toEqual([[midnight], [49]]);
    // The day has 25 hours, so the first interval has eight hours, and the last one has three.
    expect((await cut(table, { every: { ms: 7 * HOUR, take: 'min' } })).cells[1]).toEqual([0, 16, 30, 44]);
  });
});
