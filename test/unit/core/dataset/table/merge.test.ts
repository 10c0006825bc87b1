/** Tests the merge of a stored table with an added one, on tables in memory. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { numberCells, timeCells } from '../../../../../core/dataset/table/cells.ts';
import { compareVersions } from '../../../../../core/dataset/table/changes.ts';
import { BLOCK_ROWS } from '../../../../../core/dataset/table/constants.ts';
import { extendEnds } from '../../../../../core/dataset/table/converted.ts';
import type { Cells } from '../../../../../core/dataset/table/exported.ts';
import { type InputTable, type KeptBlocks, type MergeRules, mergeTables } from '../../../../../core/dataset/table/merge.ts';
import { type Column, EMPTY } from '../../../../../core/dataset/table/table.ts';

type Cell = bigint | string;
type Filled = Column & { readonly cells: readonly Cell[] };

const plain = { unit: '', decimals: 0, rounded: false };
const time = (cells: bigint[], decimals = 0): Filled => ({ ...plain, kind: 'time', title: 'time', unit: 's', decimals, cells });
const number = (title: string, cells: bigint[], decimals = 0): Filled => ({ ...plain, kind: 'number', title, decimals, cells });
const text = (title: string, cells: string[]): Filled => ({ ...plain, kind: 'text', title, cells });

function tableOf(filled: readonly Filled[], outliers: InputTable['outliers'] = []): InputTable {
  const slice = (position: number, block: number) => filled[position]?.cells.slice(block * BLOCK_ROWS, (block + 1) * BLOCK_ROWS);
  return {
    columns: filled.map(({ cells: _, ...column }) => column),
    rows: filled[0]?.cells.length ?? 0,
    outliers,
    integerBlock: async (position, block) => BigInt64Array.from(slice(position, block) as bigint[]),
    textBlock: async (position, block) => slice(position, block) as string[],
  };
}

async function merge(stored: InputTable, added: InputTable, rules: Partial<MergeRules> = {}) {
  const blocks: (readonly Cells[])[] = [];
  const merged = await mergeTables(stored, added, { replaces: false, isSparse: false, matched: [], ...rules }, (block) =>
    blocks.push(block),
  );
  const filled = merged.columns.map(
    (column, at): Filled => ({ ...column, cells: blocks.flatMap((block): Cell[] => [...(block[at] ?? [])]) }),
  );
  return { ...merged, filled, cells: filled.map(({ cells }) => cells), sizes: blocks.map(([cells]) => cells?.length) };
}

/** Lists each reading with its time and title, in a form that does not depend on the decimal places. */
function readingsOf([times, ...columns]: readonly Filled[]) {
  const exact = (cell: Cell | undefined, decimals = 0) =>
    typeof cell === 'bigint' && cell !== EMPTY ? cell * 10n ** BigInt(12 - decimals) : cell;
  return columns.flatMap(({ title, cells, decimals }) =>
    cells.flatMap((cell, row) =>
      cell === EMPTY || cell === '' ? [] : { at: exact(times?.cells[row], times?.decimals), title, value: exact(cell, decimals) },
    ),
  );
}

const anyTable = fc
  .record({
    rows: fc.array(fc.tuple(fc.bigInt(0n, 12n), fc.option(fc.bigInt(-99n, 99n)), fc.constantFrom('', 'on', 'off')), { minLength: 1 }),
    untimed: fc.nat(2),
    timeDecimals: fc.constantFrom(0, 0, 3, 9),
    fraction: fc.constantFrom(0n, 0n, 1n),
    decimals: fc.constantFrom(0, 1, 2, 9),
    title: fc.constantFrom('flow', 'flow', 'level'),
    hasText: fc.boolean(),
  })
  .map(({ rows, untimed, timeDecimals, fraction, decimals, title, hasText }) => {
    const seconds = rows.map(([second]) => second).sort((left, right) => Number(left - right));
    const times = seconds.map((second, row) =>
      row > 0 && row >= rows.length - untimed ? EMPTY : second * 10n ** BigInt(timeDecimals) + fraction,
    );
    const values = rows.map(([, value]) => value ?? EMPTY);
    const states = rows.map(([, , state]) => state);
    return [time(times, timeDecimals), number(title, values, decimals), ...(hasText ? [text('state', states)] : [])];
  });

test('holds exactly the added readings and the stored ones that are not corrected, unless a loss needs an answer', async () => {
  let exactRuns = 0;
  const property = fc.asyncProperty(anyTable, anyTable, fc.boolean(), async (stored, added, replaces) => {
    const { filled, losses, rows } = await merge(tableOf(stored), tableOf(added), { replaces });
    // The commitment accepts only a column that keeps the rules of the format.
    for (const { kind, cells } of filled.filter((column) => column.kind !== 'text')) {
      const blocks = async function* () {
        yield BigInt64Array.from(cells as bigint[]);
      };
      await (kind === 'time' ? timeCells : numberCells)(blocks, rows);
    }

    const [addedTimes] = added as [Filled];
    const corrected = addedTimes.cells
      .filter((cell) => cell !== EMPTY)
      .map((cell) => BigInt(cell) * 10n ** BigInt(12 - addedTimes.decimals));
    const isReplaced = ({ at, title }: { at: unknown; title: string }) =>
      replaces && corrected.includes(at as bigint) && added.some((column) => column.title === title);
    const keysOf = (readings: ReturnType<typeof readingsOf>) => readings.map((reading) => Object.values(reading).join()).sort();
    const kept = readingsOf(stored).filter((reading) => !isReplaced(reading));
    const found = keysOf(readingsOf(filled));
    if (losses.length === 0) {
      exactRuns++;
      expect(found).toEqual(keysOf([...kept, ...readingsOf(added)]));
    } else if (!losses.some(({ topic, needsAnswer }) => topic[0] === 'rounded-stored' && needsAnswer))
      expect(found).toEqual(expect.arrayContaining(keysOf(kept)));
  });
  await fc.assert(property, { seed: 148, numRuns: 400 });
  expect(exactRuns).toBeGreaterThan(200);
});

test('merges across blocks, and moves the outliers with their rows', async () => {
  const even = Array.from({ length: 2 * BLOCK_ROWS + 10 }, (_, row) => 2n * BigInt(row));
  const odd = [2n * BigInt(BLOCK_ROWS) + 1n, 99_999n];
  const outliers = { position: 1, cells: 2, isExact: true, firstRow: 3, lastRow: BLOCK_ROWS + 5 };
  const stored = tableOf([time(even), number('flow', even)], [outliers]);
  const merged = await merge(stored, tableOf([number('flow', odd), time(odd)]));
  const all = [...even, ...odd].sort((left, right) => Number(left - right));
  expect(merged.sizes).toEqual([BLOCK_ROWS, BLOCK_ROWS, 12]);
  expect(merged.cells.map(String)).toEqual([all, all].map(String));
  expect(merged.outliers).toEqual([{ ...outliers, lastRow: BLOCK_ROWS + 6 }]);
});

test('gives a corrected column the range of the values that remain', async () => {
  const stored = tableOf([time([1n, 2n]), number('flow', [5n, 4_000_000_000n])]);
  const added = tableOf([time([2n]), number('flow', [525n], 2)]);
  expect(await merge(stored, added, { replaces: true })).toMatchObject({
    cells: [
      [1n, 2n],
      [500n, 525n],
    ],
    losses: [],
  });
  expect((await merge(stored, added)).losses).toMatchObject([{ topic: ['rounded-added', 'flow', '0'], needsAnswer: true }]);
});

test('takes the kind of a column from the table in which it has values', async () => {
  const [empty, filled] = [tableOf([time([1n]), text('flow', [''])]), tableOf([time([2n]), number('flow', [7n])])];
  expect((await merge(empty, filled)).cells[1]).toEqual([EMPTY, 7n]);
  expect((await merge(filled, empty)).cells[1]).toEqual([EMPTY, 7n]);
});

test('gives the same table and the same changes if it keeps the first blocks', async () => {
  const rows = 2 * BLOCK_ROWS + 3;
  const seconds = Array.from({ length: rows }, (_, row) => 2n * BigInt(row));
  const comparable = (filled: readonly Filled[]) => ({
    ...tableOf(filled),
    texts: () => expect.unreachable(),
    integers: async function* (position: number) {
      yield BigInt64Array.from(filled[position]?.cells as bigint[]);
    },
  });
  const anyCase = fc.record({
    second: fc.constantFrom(2 * BLOCK_ROWS, 2 * BLOCK_ROWS + 1, 4 * BLOCK_ROWS, 2 * rows - 4, 2 * rows - 2, 2 * rows),
    // Only the first block holds the reading that decides whether the added one fits.
    extreme: fc.constantFrom(0n, 0n, -(2n ** 31n), 2n ** 31n),
    value: fc.constantFrom(7n, 7n, 2n ** 31n - 3n, 2n ** 31n - 2n, -(2n ** 31n)),
    decimals: fc.constantFrom(1, 1, 1, 2),
    replaces: fc.boolean(),
    knowsEnds: fc.boolean(),
  });
  let keptRuns = 0;
  const property = fc.asyncProperty(anyCase, async ({ second, extreme, value, decimals, replaces, knowsEnds }) => {
    const before = [
      time(seconds),
      number('flow', seconds.with(5, extreme), 1),
      text(
        'state',
        seconds.map((each) => (each === 4n ? 'on' : '')),
      ),
    ];
    const stored = tableOf(before, [{ position: 1, cells: 2, isExact: true, firstRow: 9, lastRow: BLOCK_ROWS + 9 }]);
    const added = tableOf([time([BigInt(second)]), number('flow', [value], decimals), text('state', [''])]);
    const { filled, cells, sizes: _, ...whole } = await merge(stored, added, { replaces });

    const blocks: (readonly Cells[])[] = [];
    let kept: KeptBlocks = { blocks: 0, keepsRest: false };
    const keep = async (found: KeptBlocks) => {
      kept = found;
    };
    const ends = knowsEnds
      ? before.map(({ kind, cells }) => (kind === 'text' ? [] : extendEnds([], BigInt64Array.from(cells as bigint[]))))
      : undefined;
    const merged = await mergeTables(
      { ...stored, ends },
      added,
      { replaces, isSparse: false, matched: [] },
      (block) => blocks.push(block),
      keep,
    );
    expect(merged).toEqual({ ...whole, keptBlocks: kept.blocks });
    if (kept.blocks === 0) return;
    keptRuns++;
    for (const [at, column] of before.entries()) {
      const joined = [...column.cells.slice(0, kept.blocks * BLOCK_ROWS), ...blocks.flatMap((block): Cell[] => [...(block[at] ?? [])])];
      expect(joined.join()).toBe(cells[at]?.join());
      if (kept.keepsRest) expect(joined.slice(0, rows).join()).toBe(column.cells.join());
    }
    const changesOf = async (skipped: number) => (await compareVersions(comparable(before), comparable(filled), skipped)).changes;
    expect(await changesOf(kept.blocks)).toEqual(await changesOf(0));
  });
  await fc.assert(property, { seed: 150, numRuns: 16 });
  expect(keptRuns).toBeGreaterThan(4);
});
