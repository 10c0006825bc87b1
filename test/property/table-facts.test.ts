/**
 * Computes the facts (column statistics) of random tables twice: with the product's code, and with simple code that follows
 * docs/spec/proofs.md. The results must be equal.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { commitTable } from '../../core/dataset/table/commitment.ts';
import { SPREAD_MAX } from '../../core/dataset/table/constants.ts';
import { countTexts, textNumber } from '../../core/dataset/table/facts.ts';
import { INTEGER_END } from '../../core/dataset/table/table.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { type FilledColumn, tableOf } from '../kit/tables/small-table.ts';

const hash = await loadPoseidon();
const apart = BigInt(SPREAD_MAX);
const distance = fc.oneof(fc.constantFrom(0n, apart, 65_535n, 65_536n, 3600n), fc.bigInt({ min: 0n, max: apart }));
const start = fc.oneof(fc.constantFrom(1n - INTEGER_END, -1n, 0n), fc.bigInt({ min: -(10n ** 18n), max: 10n ** 18n }));
const head = { title: 'a', rounded: false };

const number = (rows: number) =>
  fc.tuple(start, distance, fc.array(fc.option(distance, { freq: 6 }), { minLength: rows - 1, maxLength: rows - 1 })).map(
    ([least, first, rest]): FilledColumn => ({
      ...head,
      kind: 'number',
      unit: 'bar',
      decimals: 2,
      cells: [first, ...rest].map((cell) => (cell === null ? null : least + cell)),
    }),
  );
const time = (rows: number) =>
  fc
    .tuple(start, fc.array(distance, { minLength: rows, maxLength: rows }), fc.nat({ max: rows - 1 }), fc.nat({ max: 9 }))
    .map(([first, gaps, empty, decimals]): FilledColumn => {
      let last = first;
      const cells = gaps.map((gap, row) => {
        last += gap;
        return row < rows - empty ? last : null;
      });
      return { ...head, kind: 'time', unit: 's', decimals, cells };
    });
const text = (rows: number) =>
  fc
    .array(fc.oneof(fc.constantFrom('', 'on', 'ON', 'off', 'Ä', 'ä'), fc.string({ unit: 'binary' })), { minLength: rows, maxLength: rows })
    .map((cells): FilledColumn => ({ ...head, kind: 'text', unit: '', decimals: 0, cells }));
const table = fc.integer({ min: 1, max: 250 }).chain((rows) => fc.tuple(time(rows), number(rows), text(rows)));

const round = (value: bigint, by: bigint, up: boolean): bigint => {
  const rest = ((value % by) + by) % by;
  return (value - rest) / by + (up && rest > 0n ? 1n : 0n);
};
const ascending = (a: bigint, b: bigint): number => (a < b ? -1 : a > b ? 1 : 0);

/** Computes the facts by sorting and counting all cells. */
function plainFacts({ kind, decimals, cells }: FilledColumn): bigint[] {
  const present = cells.filter((cell) => cell !== null && cell !== '');
  const n = present.length;
  const rows = BigInt(cells.length);
  const empty = rows - BigInt(n);
  const counts = [BigInt(n), empty, round(1_000_000n * empty, rows, true)];
  const integers = (present as bigint[]).toSorted(ascending);
  const at = (index: number): bigint => integers[Math.floor(index)] as bigint;
  if (kind === 'number') {
    const one = Math.floor((n - 1) / 100);
    const five = Math.floor((n - 1) / 20);
    const order = [at(0), at(n - 1), at(one), at(five), at((n - 1) / 2), at(n / 2), at(n - 1 - five), at(n - 1 - one)];
    const sum = integers.reduce((total, value) => total + value, 0n);
    return [...counts, 0n, 0n, 0n, ...order, round(sum, BigInt(n), false), round(sum, BigInt(n), true)];
  }
  if (kind === 'time') {
    const hours = new Set(integers.map((value) => round(value, 3600n * 10n ** BigInt(decimals), false)));
    const gaps = integers.slice(1).map((value, index) => value - at(index));
    const different = [BigInt(new Set(integers).size), BigInt(hours.size), 0n];
    return [...counts, ...different, at(0), at(n - 1), gaps.toSorted(ascending).at(-1) ?? 0n, at(n - 1) - at(0), 0n, 0n, 0n, 0n, 0n, 0n];
  }
  const groups = [...Map.groupBy(present as string[], textNumber)].map(([value, group]) => ({ value, size: group.length }));
  const [most] = groups.sort((a, b) => b.size - a.size || ascending(a.value, b.value));
  const texts = [BigInt(groups.length), most?.value ?? 0n, (1_000_000n * BigInt(most?.size ?? 0)) / rows];
  return [...counts, ...texts, ...new Array<bigint>(10).fill(0n)];
}

test('the facts of a table match the reference implementation', async () => {
  await fc.assert(
    fc.property(table, async (columns) => {
      const { columns: committed } = await commitTable(tableOf(columns), { seed: new Uint8Array(32), original: null, datasetId: 1n }, hash);
      expect(committed.map(({ facts }) => facts)).toEqual(columns.map(plainFacts));
    }),
    { numRuns: 100 },
  );
});

test('counting texts in several runs gives the same result as in one', async () => {
  const hashes = fc.array(fc.oneof(fc.bigInt({ min: 0n, max: 5n }), fc.bigInt({ min: 0n, max: INTEGER_END - 1n })), { maxLength: 60 });
  await fc.assert(
    fc.property(hashes, fc.integer({ min: 1, max: 9 }), async (values, runLength) => {
      expect(await countTexts(BigUint64Array.from(values), {}, runLength)).toEqual(await countTexts(BigUint64Array.from(values), {}));
    }),
  );
});

test('counting texts can be cancelled while it sorts, and while it merges', async () => {
  for (const pausesBeforeCancel of [0, 3]) {
    const cancel = new AbortController();
    let pauses = 0;
    const pause = async () => pauses++ === pausesBeforeCancel && cancel.abort(new Error('cancelled'));
    const counting = countTexts(BigUint64Array.of(1n, 2n, 3n, 4n), { signal: cancel.signal, pause }, 1);
    await expect(counting).rejects.toThrow('cancelled');
  }
});
