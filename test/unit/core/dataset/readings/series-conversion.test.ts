/** Tests that a feed converts units exactly as the export of a purchase does. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { SeriesConversion } from '../../../../../core/dataset/readings/series-conversion.ts';
import {
  convertedTable,
  type MadeTable,
  type RowRule,
  readableTable,
  tableOfReadings,
} from '../../../../../core/dataset/readings/table-of-readings.ts';
import { unitChange } from '../../../../../core/dataset/table/converted.ts';
import type { Column } from '../../../../../core/dataset/table/table.ts';

function tablesOf(values: readonly number[], converted: SeriesConversion, unit: string, every: RowRule['every'] = null) {
  const columns = [{ title: 'a', kind: 'number', unit, converted }] as const;
  const timesNs = BigInt64Array.from(values, (_, index) => BigInt(index) * 1_000_000_000n);
  const own = tableOfReadings(columns, [{ name: 'a', timesNs, values }], { fromMs: 0, every, zone: null }) ?? expect.unreachable();
  return { own, table: convertedTable(own, columns) };
}

const valuesOf = ({ columns, cells }: MadeTable) =>
  [...(cells[1] as BigInt64Array)].map((cell) => Number(`${cell}e${-(columns[1]?.decimals ?? 0)}`));

test('converts units to the same values as an export in the requested unit, with and without intervals', async () => {
  const units = fc.constantFrom(
    ['[degF]', 'Cel'],
    ['Cel', '[degF]'],
    ['[psi]', 'bar'],
    ['mbar', 'kPa'],
    ['[gal_us]/min', 'L/s'],
    ['K', 'Cel'],
  );
  const readings = fc.array(fc.integer({ min: -20_000, max: 20_000 }), { minLength: 1, maxLength: 8 });
  const every = fc.constantFrom<RowRule['every']>(null, { ms: 2000, take: 'max' }, { ms: 2000, take: 'mean' });
  await fc.assert(
    fc.property(units, readings, every, async ([from = '', unit = ''], tenths, rule) => {
      const { own, table } = tablesOf(
        tenths.map((each) => each / 10),
        { from },
        unit,
        rule,
      );
      const change = (await unitChange(own.columns[1] as Column, unit, readableTable(own).integers(1))) ?? expect.unreachable();
      expect(table.columns[1]).toMatchObject({ unit, decimals: change.decimals, rounded: !change.isExact });
      expect(table.cells[1]).toEqual((own.cells[1] as BigInt64Array).map(change.convert));
    }),
    { seed: 7 },
  );
});

test.each<[number, SeriesConversion, string, number]>([
  [212, { from: '[degF]' }, 'Cel', 100],
  [18, { from: '[degF]', isDifference: true }, 'Cel', 10],
  [18, { from: '[degR]', isDifference: true }, 'K', 10],
  [100, { from: 'psig' }, 'barg', 6.8948],
])('converts %s with %j to %s', (value, conversion, unit, expected) => {
  expect(valuesOf(tablesOf([value], conversion, unit).table)).toEqual([expected]);
});

test('rounds further if the readings use all digits of a column', () => {
  const [low = 0, high = 0] = valuesOf(tablesOf([32.123456789012344, 211.98765432109877], { from: '[degF]' }, 'Cel').table);
  expect(low).toBeCloseTo(0.068587, 5);
  expect(high).toBeCloseTo(99.993141, 5);
});
