/** Tests which values and which state a customer reports of a machine. The journal is real. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { withCorrection } from '../../../../../../../core/features/feeds/selling/corrected-columns.ts';
import type { FeedColumn } from '../../../../../../../core/features/feeds/selling/records.ts';
import { JournalTail } from '../../../../../../../core/features/fleets/status/reporting/journal-tail.ts';
import { stateOfSource } from '../../../../../../../core/features/fleets/status/reporting/machine-status.ts';
import { recentRange, recentValues } from '../../../../../../../core/features/fleets/status/reporting/recent-values.ts';
import { Journal } from '../../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../../../core/features/sources/journal/journal-writer.ts';
import type { ErrorView } from '../../../../../../../core/platform/operations/shapes.ts';
import { randomKey } from '../../../../../../../core/platform/system/keyed-file.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-status-'));
afterAll(() => rmSync(root, { recursive: true }));
const HOUR = 500_000;
const at = (minute: number) => (60 * HOUR + minute) * 60_000;
const heat: FeedColumn = { series: 'a', title: 'heat', unit: 'Cel', kind: 'number' };
const feedOf = (column = heat, minutes = 1) => ({
  columns: [column],
  cadence: { periodSeconds: 3600, zone: null, every: { ms: 60_000 * minutes, take: 'mean' as const } },
});
const always = () => true;

type Reading = [minute: number, value: number | string, series?: string];

async function journalWith(...readings: Reading[]) {
  const location = { folder: join(mkdtempSync(join(root, 'home')), 'journal'), key: randomKey() };
  const nowMs = () => at(60);
  const writer = new JournalWriter(location, { keepDays: 30, keepBytes: 1e9, neededFrom: null }, { wallMs: nowMs, steadyMs: nowMs });
  const add = async ([minute, value, name = 'a']: Reading) => {
    const batch = writer.batch();
    batch.add({ name, origin: name, unit: null }, at(minute), 0, value);
    await writer.store(batch);
  };
  for (const reading of readings) await add(reading);
  return Object.assign(new Journal(location), { add });
}

const recentAt = (journal: Journal, feed: Parameters<typeof recentValues>[1], isAllowed: (period: number) => boolean, nowMs: number) =>
  recentValues([{ journal, ...recentRange(feed.cadence, nowMs) }], feed, isAllowed);
const valuesOf = async (...args: Parameters<typeof recentAt>) => (await recentAt(...args))[0]?.map(([value]) => value);

test('reports converted means of whole rows, and neither old nor unfinished rows', async () => {
  const journal = await journalWith([-7.5, 900], [-1, 200], [-0.5, 224], [1, 32], [2, 50], [3, 900]);
  const feed = feedOf({ ...heat, converted: { from: '[degF]' } });
  expect(await recentAt(journal, feed, always, at(4.1))).toEqual([
    [
      [10, at(2)],
      [0, at(1)],
      [100, at(-1)],
    ],
  ]);
});

test('reports the whole last row if rows are longer than ten minutes', async () => {
  expect(await valuesOf(await journalWith([0, 10], [29, 20], [31, 900]), feedOf(heat, 30), always, at(55))).toEqual([15, 15, 15]);
});

test('reports nothing from before the consent to a period, a column or a corrected series', async () => {
  const journal = await journalWith([-1, 1], [1, 2], [2, 3], [-1, 900, 'b'], [1, 5, 'b']);
  expect(await valuesOf(journal, feedOf(), (period) => period >= HOUR, at(5))).toEqual([3, 2, 3]);
  expect(await valuesOf(journal, feedOf({ ...heat, fromMs: at(2) }), always, at(5))).toEqual([3, 3, 3]);
  expect(await valuesOf(journal, withCorrection(feedOf(), [{ ...heat, series: 'b' }], HOUR, 1), always, at(5))).toEqual([5, 1, 5]);
  expect(await recentAt(journal, feedOf({ ...heat, series: null }), always, at(5))).toEqual([null]);
});

test('reports only the latest text', async () => {
  expect(await valuesOf(await journalWith([1, 'on'], [2, 'off']), feedOf({ ...heat, kind: 'text' }), always, at(5))).toEqual(['off']);
});

test("reads a journal's tail once for all machines, and misses no late reading", async () => {
  const journal = await journalWith([0, 1], [20, 2], [20, 3, 'b']);
  const reads = vi.spyOn(journal, 'read');
  const tail = new JournalTail();
  const reader = tail.open(journal, ['a', 'b'], at(15));
  expect(await reader.read(['a'], at(15), at(25))).toMatchObject([{ values: [2] }]);
  expect(await reader.read(['b'], at(15), at(25))).toMatchObject([{ values: [3] }]);
  expect(reads).toHaveBeenCalledOnce();
  await journal.add([17, 4]);
  expect(await tail.open(journal, ['a', 'b'], at(16)).read(['a'], at(16), at(26))).toMatchObject([{ values: [4, 2] }]);
  expect(await tail.open(journal, ['a', 'b'], at(0)).read(['a'], at(0), at(10))).toMatchObject([{ values: [1] }]);
});

test.each([
  ['running', 10, null],
  ['silent', 0, null],
  ['silent', 10, 'MACHINE_UNREACHABLE'],
  ['source-broken', 10, 'JOURNAL_DAMAGED'],
])('a machine is %s at minute 10 after a reading at minute %i, and the error %s', (state, minute, code) => {
  const flowAt = (ms: number) => ({ newestMs: ms, arrivedMs: ms, limitMs: 120_000 });
  const series = new Map(Object.entries({ own: flowAt(at(minute)), other: flowAt(at(10)) }));
  const error = code === null ? null : ({ code } as ErrorView);
  const facts = { series, error, hasFailed: code !== null, isPaused: false, question: null, startedMs: 0, firstWithinMs: 0 };
  expect(stateOfSource(facts, { series: ['own'], createdMs: 0, calendar: [] }, at(10))).toBe(state);
});
