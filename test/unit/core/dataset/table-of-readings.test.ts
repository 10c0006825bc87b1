/** Tests how readings become a table: exact values, intervals, rounding and limits. */
import { expect, test } from 'vitest';
import type { ReadingValue } from '../../../../core/dataset/readings/readings.ts';
import {
  isRoundedToFit,
  type MadeTable,
  type RowRule,
  readableTable,
  tableOfReadings,
} from '../../../../core/dataset/readings/table-of-readings.ts';
import { decimalText } from '../../../../core/dataset/table/facts.ts';
import { checkColumns, EMPTY } from '../../../../core/dataset/table/table.ts';
import { sampleColumns } from '../../../../core/proofs/conditions/sample-trial.ts';

const SECOND = 1_000_000_000n;
type Reading = readonly [bigint, ReadingValue];
const each = (...values: ReadingValue[]) => values.map((value, row): Reading => [BigInt(row) * SECOND, value]);

function tableOf(series: readonly (readonly Reading[])[], every: RowRule['every'] = null, unit = '', skipsUnfit = false) {
  const kindOf = (readings: readonly Reading[]) => (typeof readings[0]?.[1] === 'string' ? 'text' : 'number');
  return tableOfReadings(
    series.map((readings, index) => ({ title: `s${index}`, unit: kindOf(readings) === 'text' ? '' : unit, kind: kindOf(readings) })),
    series.map((readings) => ({
      name: '',
      timesNs: BigInt64Array.from(readings, ([ns]) => ns),
      values: readings.map(([, value]) => value),
    })),
    { fromMs: 0, every, zone: null, skipsUnfit },
  ) as MadeTable;
}

const textsOf = ({ columns, cells }: MadeTable, position: number) =>
  [...(cells[position] ?? [])].map((cell) =>
    typeof cell === 'string' ? cell : cell === EMPTY ? null : decimalText(cell, columns[position]?.decimals ?? 0),
  );

test('keeps exact values, and leaves a cell empty where a series has no reading', () => {
  const big = (digits: bigint) => ({ digits, exponent: 0 });
  const table = tableOf([each(0.1, -20.25), [[SECOND / 2n, 'on']], each(big(2n ** 60n), big(2n ** 60n + 1n))]);
  expect([0, 1, 2, 3].map((position) => textsOf(table, position))).toEqual([
    ['0.0', '0.5', '1.0'],
    ['0.10', null, '-20.25'],
    ['', 'on', ''],
    ['1152921504606846976', null, '1152921504606846977'],
  ]);
  expect(table.columns.filter(({ rounded }) => rounded)).toEqual([]);
});

test('a series without readings becomes an empty text column, and no table is made if there are no readings at all', () => {
  const table = tableOf([each(1), []], null, 'bar');
  expect(table.columns.map(({ kind, unit }) => `${kind} ${unit}`)).toEqual(['time s', 'number bar', 'text ']);
  expect(tableOf([[], []])).toBeNull();
});

test('says so if it rounds, and never rounds a time into the next period', () => {
  const table = tableOf([
    [
      [0n, 0.1 + 0.2],
      [3600n * SECOND - 1n, 100],
    ],
  ]);
  expect([textsOf(table, 0)[1], textsOf(table, 1)[0]]).toEqual(['3599.999999', '0.3000000']);
  expect(table.columns.map(({ rounded }) => rounded)).toEqual([true, true]);
});

test.each([
  ['mean', ['1.5', '4.0', '-7.0']],
  ['min', ['1', '3', '-7']],
  ['max', ['2', '5', '-7']],
  ['last', ['2', '3', '-7']],
] as const)('takes the %s of each interval', (take, expected) => {
  const table = tableOf([each(1, 2, 5, 3, -7), each('a', 'b', 'c')], { ms: 2000, take });
  expect([0, 1, 2].map((position) => textsOf(table, position))).toEqual([['0', '2', '4'], expected, ['b', 'c', '']]);
});

test('a mean gets at most three more decimal places', () => {
  const table = tableOf([each(0, 0, 1)], { ms: 3000, take: 'mean' });
  expect([textsOf(table, 1), table.columns[1]?.rounded]).toEqual([['0.333'], true]);
});

test('refuses readings that a number column cannot store', () => {
  expect(() => tableOf([each(1, 3.4e38)])).toThrow('too large');
  expect(() => tableOf([each(1, 1e300)])).toThrow('too large');
  expect(() => tableOf([each(1, 'broken')])).toThrow('holds texts');
});

test('can omit readings that a number column cannot store, and keeps their rows and the other values', () => {
  const table = tableOf([each(1.5, 3.4e38, 'broken', -1e300, 2), each(3.4e38, 3.4e38)], null, 'bar', true);
  expect([1, 2].map((position) => textsOf(table, position))).toEqual([['1.5', null, null, null, '2.0'], Array(5).fill('')]);
  expect(textsOf(tableOf([each(1, 3.4e38, 2, 1e19)], { ms: 4000, take: 'mean' }, 'bar', true), 1)).toEqual(['1.5']);
  expect(tableOf([each(3.4e38)], null, '', true).rows).toBe(1);
});

test('distinguishes rounding that the table format forces from the rounding of a mean', async () => {
  const isForced = (...values: number[]) => isRoundedToFit(readableTable(tableOf([each(...values)], { ms: 3000, take: 'mean' })));
  expect([await isForced(0, 0, 1, 75), await isForced(0, 0, 1, 4_294_967_295), await isForced(1, 2)]).toEqual([false, true, false]);
});

test('random readings of any size make valid tables with the promised unit', async () => {
  let state = 31;
  const random = () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  for (let round = 0; round < 60; round++) {
    const size = 10 ** Math.floor(random() * 50 - 38);
    let ns = 0n;
    const series = () =>
      Array.from({ length: 20 }, (): Reading => {
        ns += BigInt(Math.ceil(10 ** (random() * 12)));
        return [ns, (random() - 0.3) * size];
      });
    const table = tableOf([series(), series()], round % 2 === 0 ? null : { ms: 60_000, take: 'mean' }, 'km/h');
    checkColumns(table.columns);
    expect((await sampleColumns(readableTable(table))).map(({ unit }) => unit)).toEqual(['s', 'km/h', 'km/h']);
  }
});
