/** Follows the outliers of an import into parts and offers. */
import { expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { readTable } from '../../../../../../core/dataset/import/reading.ts';
import { fillTable } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { memoryScratch } from '../../../../../../core/dataset/import/rows/scratch.ts';
import { outliersInPart, outliersInRows } from '../../../../../../core/dataset/table/outliers.ts';
import { outlierNotes, statedOutliers } from '../../../../../../core/platform/rules/market/stated-outliers.ts';
import { columnMappingOf } from '../../../../../../core/proofs/conditions/column-mapping.ts';
import { describedOffer, roundingOf, SEAL_BYTES, statedIn } from '../../../../../../core/trade/rules/offer-description.ts';
import { textSource } from '../../../../../kit/tables/text-source.ts';

const rows = ['1,1.5', '2,-1.8e17', '-9999,2.5', '3,-1.8e17', '4,3.5', ',4.5'].map((cells, hour) => `2026-01-01T0${hour}:00:00Z,${cells}`);
const source = textSource(['time,secret,level', '1970-01-01T00:00:00Z,2,2.5', ...rows].join('\n'));
const reading = await readTable(source, { outliers: { time: 'missing' } });
const { columns, outliers } = await fillTable(reading, {}, { put: () => undefined, scratch: memoryScratch() });
const unproved = { terms: null, extent: null, rounding: roundingOf(columns) };

test('an offer reports outliers, error codes and implausible times, and names only the requested columns', () => {
  const words = describedOffer(columnMappingOf(columns, [2]), { ...unproved, outliers: statedOutliers(outliers, [2]) }) ?? '';
  expect(words).not.toContain('secret');
  expect(outlierNotes(statedIn(words).outliers, (position) => (position === 2 ? 'level' : undefined)).map(english)).toEqual([
    'The owner counted outliers or error codes as missing in column "level" (cells: 2).',
    expect.stringContaining('column 1 (cells in this data: at most 1)'),
    expect.stringContaining('column 2 (cells: 1)'),
    'The proof does not cover values that count as missing.',
  ]);
});

test('a part inherits the outliers of its own columns and rows', () => {
  const level = columns.slice(2).map((column) => ({ source: 2, column }));
  const inRows = (firstRow: number, endRow: number) => outliersInPart(outliers, { columns: level, firstRow, endRow, every: null });
  expect(inRows(1, 4)).toEqual([{ position: 0, cells: 2, isExact: true, firstRow: 0, lastRow: 2 }]);
  expect(inRows(2, 6)).toMatchObject([{ cells: 2, isExact: false }]);
  expect([...inRows(0, 1), ...inRows(4, 6)]).toEqual([]);
  const thinned = outliersInPart(outliers, { columns: level, firstRow: 0, endRow: 6, every: { ms: 7_200_000, take: 'mean' } });
  expect(thinned).toMatchObject([{ cells: 2, isExact: false }]);
});

test('a part counts its own outliers, exactly unless other empty cells lie between them', async () => {
  const found = [{ position: 0, cells: 3, isExact: true, firstRow: 1, lastRow: 9 }];
  const count = (empty: number[], firstRow: number, endRow: number) =>
    outliersInRows(found, { firstRow, endRow }, async (_, part) => empty.filter((row) => row >= part.firstRow && row < part.endRow).length);
  expect(await count([0, 1, 5, 9], 0, 6)).toMatchObject([{ cells: 2, isExact: true }]);
  expect(await count([1, 4, 5, 9], 3, 6)).toMatchObject([{ cells: 2, isExact: false }]);
  expect(await count([1, 4, 5, 9], 0, 20)).toEqual(found);
  expect(await count([1, 5, 9], 6, 9)).toEqual([]);
});

test('an offer without room to list all columns with outliers still says how many there are', () => {
  const many = Array.from({ length: 1000 }, (_, position) => ({ position, cells: 1, isExact: true, firstRow: 0, lastRow: 0 }));
  const long = columns.map((column) => ({ ...column, title: 'x'.repeat(3800 - SEAL_BYTES) }));
  const stated = statedIn(describedOffer(columnMappingOf(long, [2]), { ...unproved, outliers: statedOutliers(many, [2]) }) ?? '').outliers;
  expect(stated?.columns[0]?.position).toBe(2);
  expect(outlierNotes(stated, () => undefined).map(english)).toContainEqual(expect.stringContaining('as missing: 1000.'));
});

test('a malformed outlier statement is ignored, and the rest of the offer is still read', () => {
  expect(statedIn(JSON.stringify({ ...unproved, outliers: { count: -1 } }))).toEqual(unproved);
});
