/** Tests the bounds on automatically bought data. Whatever an owner's program builds for the agreed columns must fit. */
import { expect, test } from 'vitest';
import { TEXT_LENGTH_MAX } from '../../../../../../core/dataset/readings/set-aside.ts';
import { CELLS_MAX } from '../../../../../../core/dataset/readings/table-of-readings.ts';
import { isWithinBound } from '../../../../../../core/dataset/table/size-limit.ts';
import { type Cadence, periodAt } from '../../../../../../core/features/periods/rules/periods.ts';
import { datasetBound, deliveryBound, fileBytesMax, refusalOfSize } from '../../../../../../core/features/periods/rules/size-bound.ts';
import { sealedLength } from '../../../../../../core/platform/rules/seals/payload.ts';
import { FIRST, texts, times } from '../../../../../kit/tables/delivered-tables.ts';
import { tableOf } from '../../../../../kit/tables/small-table.ts';

const cadence: Cadence = { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } };
const columns = [{ kind: 'number' }] as const;
const bound = deliveryBound({ cadence, columns }, FIRST);
const small = tableOf([times(0, 1n), times(0, 1n)]);

test('a table with one row too many, or with a large original file, is beyond the bound', async () => {
  expect(await isWithinBound({ ...small, rows: 60 }, 0, bound)).toBe(true);
  expect(await isWithinBound({ ...small, rows: 61 }, 0, bound)).toBe(false);
  expect(await isWithinBound(small, 2 ** 21, bound)).toBe(false);
});

test('the day on which summer time ends has 25 hours of rows', () => {
  const daily = { ...cadence, periodSeconds: 86_400, zone: 'Europe/Berlin' };
  expect(deliveryBound({ cadence: daily, columns }, periodAt(daily, Date.UTC(2026, 9, 25, 12))).rowsMax).toBe(25 * 60);
});

test('the longest texts of a source fit only if a text column is agreed', async () => {
  const table = tableOf([texts('note', ...Array(60).fill('€'.repeat(TEXT_LENGTH_MAX)))]);
  expect(await isWithinBound(table, 0, deliveryBound({ cadence, columns: table.columns }, FIRST))).toBe(true);
  expect(await isWithinBound(table, 0, bound)).toBe(false);
});

test('the largest table of raw readings fits, also in a seal, but a file of 300 MiB does not', async () => {
  const raw = deliveryBound({ cadence: { ...cadence, every: null }, columns }, FIRST);
  expect(await isWithinBound({ ...small, rows: CELLS_MAX / 2 }, 0, raw)).toBe(true);
  expect(sealedLength(Math.ceil(1.01 * raw.bytesMax))).toBeLessThan(fileBytesMax(raw));
  expect(refusalOfSize(raw, 300 * 2 ** 20, undefined)).not.toBeNull();
});

test('an ordered dataset may have its listed rows and an original file', () => {
  const ordered = datasetBound({ rows: 1000, columns, moreColumns: 0 });
  expect(refusalOfSize(ordered, 2 ** 30, 1000)).toBeNull();
  expect(refusalOfSize(ordered, 2 ** 31, 1000)).not.toBeNull();
  expect(refusalOfSize(ordered, 1, 1001)).not.toBeNull();
});
