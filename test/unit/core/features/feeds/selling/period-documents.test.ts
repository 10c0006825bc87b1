import { beforeEach, expect, test, vi } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { PeriodDocuments } from '../../../../../../core/features/feeds/selling/period-documents.ts';
import { type ClosedPeriod, periodDocument } from '../../../../../../core/features/feeds/selling/records.ts';
import { otherDatasetIds } from '../../../../../../core/platform/member/home/period-names.ts';
import { recordReader } from '../../../../../../core/platform/rules/documents/documents.ts';
import { datasetDocument } from '../../../../../../core/trade/rules/datasets/dataset-record.ts';
import { MemoryDocuments } from '../../../../../kit/services/services-scene.ts';

const HOUR_MS = 3_600_000;
const idOf = (number: number): Hex => `0x${String(number).padEnd(64, 'a')}`;
const listingId = idOf(0);
const daily = { keepDays: 1, cadence: { periodSeconds: 3600, zone: null, every: null } };
let documents: MemoryDocuments;
beforeEach(() => {
  documents = new MemoryDocuments();
});

function closed(period: number, change: Partial<ClosedPeriod> = {}): ClosedPeriod {
  const closedAtMs = (period + 1) * HOUR_MS;
  return { version: 1, period, closedAtMs, datasetId: idOf(period), rows: 1, series: 1, reason: null, late: 1, cursor: period, ...change };
}

function open(): Promise<PeriodDocuments> {
  return new PeriodDocuments({ documents, ...recordReader(documents, () => expect.unreachable()) }, listingId).open();
}

test('opening a feed and checking its retention read only a few documents', async () => {
  const first = await open();
  for (let period = 1; period <= 24; period++) await first.save(closed(period));
  const load = vi.spyOn(documents, 'load');
  const again = await open();
  expect([again.numbers, again.late, again.cursor]).toEqual([first.numbers, 24, 24]);
  expect(await again.expired(daily, 26 * HOUR_MS)).toEqual([1]);
  expect(load).toHaveBeenCalledTimes(4);
});

test('an old period that was filled in late does not keep newer periods from expiring', async () => {
  const periods = await open();
  for (const each of [closed(2), closed(1, { closedAtMs: 20 * HOUR_MS })]) await periods.save(each);
  expect(await periods.expired(daily, 30 * HOUR_MS)).toEqual([2]);
});

test('a history that is longer than the retention stays for the whole retention after it has closed', async () => {
  const periods = await open();
  for (let period = 1; period <= 30; period++) await periods.save(closed(period, { closedAtMs: 31 * HOUR_MS }));
  expect(await periods.expired(daily, 54 * HOUR_MS)).toEqual([]);
  expect(await periods.expired(daily, 55 * HOUR_MS)).toHaveLength(30);
});

test('the count of late readings stays exact if a change is interrupted', async () => {
  const periods = await open();
  for (const period of [1, 2]) await periods.save(closed(period));
  const save = documents.save.bind(documents);
  vi.spyOn(documents, 'save').mockImplementationOnce(save).mockRejectedValueOnce(new Error('killed'));
  const changed = closed(1, { late: 5, cursor: 9 });
  await expect(periods.save(changed)).rejects.toThrow('killed');
  expect(await open()).toMatchObject({ late: 2, cursor: 2 });
  await periods.save(changed);
  expect(await open()).toMatchObject({ late: 6, cursor: 9 });
  await periods.remove(1);
  expect(await open()).toMatchObject({ late: 1, cursor: 9, numbers: [2] });
});

test('removing the last period leaves no document behind', async () => {
  const periods = await open();
  for (const period of [1, 2]) await periods.save(closed(period));
  for (const period of [1, 2]) await periods.remove(period);
  expect(await documents.list('')).toEqual([]);
  await periods.save(closed(3));
  expect(await open()).toMatchObject({ late: 1, cursor: 3, numbers: [3] });
});

test("an earlier release's period keeps its document, and only its dataset has to be read", async () => {
  await documents.save(periodDocument(`${listingId}-1`), closed(1));
  const periods = await open();
  expect(periods).toMatchObject({ late: 1, cursor: 1 });
  for (const period of [1, 2]) await periods.save(closed(period));
  for (const number of [1, 2, 3]) documents.texts.set(datasetDocument(idOf(number)).name, '{}');
  expect(await documents.list('period-')).toHaveLength(2);
  expect(await otherDatasetIds(documents)).toEqual([idOf(1), idOf(3)]);
});
