/** Tests how late readings and corrections change a closed period. The journal is real, and the home is in memory. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { type MadeTable, readableTable } from '../../../../../../core/dataset/readings/table-of-readings.ts';
import type { PeriodPromise } from '../../../../../../core/features/feeds/rules/coverage.ts';
import { checkPeriod } from '../../../../../../core/features/feeds/rules/period-check.ts';
import { EMPTY_ROOT } from '../../../../../../core/features/feeds/rules/revisions.ts';
import { closePeriod } from '../../../../../../core/features/feeds/selling/close-period.ts';
import { ClosedPeriods } from '../../../../../../core/features/feeds/selling/closed-periods.ts';
import { columnsAt, withCorrection } from '../../../../../../core/features/feeds/selling/corrected-columns.ts';
import { OpenPeriods } from '../../../../../../core/features/feeds/selling/open-periods.ts';
import type { FeedColumn, StoredFeed } from '../../../../../../core/features/feeds/selling/records.ts';
import type { RevisingContext } from '../../../../../../core/features/feeds/selling/revise-period.ts';
import { RevisionQueue } from '../../../../../../core/features/feeds/selling/revision-queue.ts';
import { Journal } from '../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../../core/features/sources/journal/journal-writer.ts';
import type { MemberContext } from '../../../../../../core/platform/member/work/member-context.ts';
import { recordReader } from '../../../../../../core/platform/rules/documents/documents.ts';
import { randomKey } from '../../../../../../core/platform/system/keyed-file.ts';
import { MemoryDocuments } from '../../../../../kit/services/services-scene.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-revisions-'));
afterAll(() => rmSync(root, { recursive: true }));
const MINUTE_MS = 60_000;
const HOUR = 500_000;
const START_MS = HOUR * 60 * MINUTE_MS;
const cadence = { periodSeconds: 3600, zone: null, every: null };
const heat: FeedColumn = { series: 'a', title: 'heat', unit: 'Cel', kind: 'number' };
const fahrenheit = { ...heat, converted: { from: '[degF]' } };

/** A feed whose first hour has closed with one reading of 50. */
async function closedHour(columns = [heat]) {
  const clock = { ms: START_MS + 61 * MINUTE_MS };
  const nowMs = () => clock.ms;
  const newJournal = () => {
    const location = { folder: join(mkdtempSync(join(root, 'home')), 'journal'), key: randomKey() };
    const writer = new JournalWriter(location, { keepDays: 30, keepBytes: 1e9, neededFrom: null }, { wallMs: nowMs, steadyMs: nowMs });
    return { writer, journal: new Journal(location) };
  };
  const stored = new Map<string, MadeTable>();
  const tables = {
    writeTable: (id: string, table: MadeTable) => stored.set(id, table),
    finishImport: () => undefined,
    checkPeriod: (id: string, promised: PeriodPromise) => checkPeriod(readableTable(stored.get(id) as MadeTable), promised, HOUR),
  };
  const documents = new MemoryDocuments();
  const openHome = {
    ...recordReader(documents, () => expect.unreachable()),
    documents,
    tables,
    clock: { nowMs },
    random: { bytes: randomBytes },
    keysOf: () => ({ account: { address: `0x${'11'.repeat(20)}` } }),
  };
  const member = { openHome, agenda: { view: () => undefined, resume: () => undefined } } as unknown as MemberContext;
  const listingId = randomKey();
  const closed = await new ClosedPeriods(member, listingId).open();
  const progress = { firstPeriod: HOUR, goneBefore: 0, cursor: 0, graceMs: 0, waitMs: 0, createdAtMs: clock.ms };
  const feed = { ...progress, listingId, name: 'press', pseudonymIndex: 0, columns, cadence, revises: true } as StoredFeed;
  const open = new OpenPeriods(closed, undefined, (period) => scene.queue.noteLate(period));
  const fixed = {
    member,
    closed,
    promised: { cadence, conditions: { slots: [] } },
    selling: { betweenRounds: (work: () => unknown) => work() },
  };

  const scene = {
    ...newJournal(),
    clock,
    closed,
    feed,
    isTaken: true,
    versions: [] as object[],
    queue: new RevisionQueue(closed, () => false),
    async add(minute: number, value: number, name = 'a') {
      const batch = scene.writer.batch();
      batch.add({ name, origin: name, unit: null }, START_MS + minute * MINUTE_MS, 0, value);
      await scene.writer.store(batch);
    },
    restore() {
      clock.ms += MINUTE_MS;
      Object.assign(scene, newJournal());
    },
    correct(column: FeedColumn, fromPeriod = HOUR) {
      scene.feed = withCorrection(scene.feed, [column], fromPeriod, 1 + (scene.feed.corrections?.length ?? 0));
    },
    /** Does what is due, and returns the hour's revision and the numbers in each column. */
    async step() {
      await open.poll(scene.journal, scene.feed, clock.ms);
      await scene.queue.update(scene.feed, scene.isTaken, clock.ms);
      const context = { ...fixed, ...scene, cursor: open.seen } as unknown as RevisingContext;
      if (open.has(HOUR)) await closePeriod(context, HOUR);
      open.delete(HOUR);
      if ((scene.queue.next()?.atMs ?? Infinity) <= clock.ms) await scene.queue.revise(context, HOUR);
      const table = stored.get((await closed.get(HOUR))?.datasetId ?? '');
      const values = table?.cells.map((cells, position) =>
        cells instanceof BigInt64Array ? Array.from(cells, (cell) => Number(cell) / 10 ** (table.columns[position]?.decimals ?? 0)) : [],
      );
      return [await closed.sendableRevision(HOUR), ...(values?.slice(1) ?? [])];
    },
  };
  await scene.add(0, 50);
  await scene.step();
  return scene;
}

async function sentHour(columns?: FeedColumn[]) {
  const scene = await closedHour(columns);
  await scene.closed.markSent(HOUR);
  return scene;
}

test('late readings make revisions, with pauses that double', async () => {
  const { add, step, closed, clock } = await sentHour();
  await add(1, 51);
  expect(await step()).toEqual([1, [50, 51]]);
  for (const [index, minutes] of [5, 10, 20].entries()) {
    await closed.markSent(HOUR);
    await add(2 + index, 52);
    clock.ms += minutes * MINUTE_MS - 1;
    expect((await step())[0]).toBe(1 + index);
    clock.ms += 1;
    expect((await step())[0]).toBe(2 + index);
  }
});

test.each([true, false])('knows at once whether late readings will be sent: %s', async (isTaken) => {
  const { queue, feed, clock } = await sentHour();
  await queue.update(feed, isTaken, clock.ms);
  queue.noteLate(HOUR);
  expect(queue.hasLate(HOUR)).toBe(isTaken);
});

test('a reading that arrives twice makes no revision', async () => {
  const { add, step } = await sentHour();
  await add(0, 50);
  expect(await step()).toEqual([0, [50]]);
});

test('late readings wait until both sides take revisions, also across a restart', async () => {
  const scene = await sentHour();
  const { feed, add, step, closed } = scene;
  await add(1, 51);
  Object.assign(scene, { isTaken: false });
  expect(await step()).toEqual([0, [50]]);
  Object.assign(scene, { isTaken: true, feed: { ...feed, revises: undefined } });
  expect(await step()).toEqual([0, [50]]);
  Object.assign(scene, { feed, queue: new RevisionQueue(closed, () => false) });
  expect(await step()).toEqual([1, [50, 51]]);
});

test('a revision leaves out the columns that were filled or added later', async () => {
  const oil = { ...heat, title: 'oil', series: null };
  const scene = await sentHour([heat, oil]);
  scene.feed = { ...scene.feed, columns: [heat, { ...oil, series: 'b' }, { ...heat, title: 'fan', series: 'c' }] };
  scene.versions = [{ absent: ['oil'] }, { sinceSeconds: scene.clock.ms / 1000 }];
  for (const name of ['a', 'b', 'c']) await scene.add(1, 51, name);
  expect(await scene.step()).toEqual([1, [50, 51], []]);
});

test('an hour before a correction keeps its series, also for late readings', async () => {
  const { add, step, correct } = await sentHour();
  correct({ ...heat, series: 'b' }, HOUR + 1);
  await add(1, 51);
  await add(2, 99, 'b');
  expect(await step()).toEqual([1, [50, 51]]);
});

test('an unsent hour is corrected in place, and a sent one once the maker takes revisions', async () => {
  const scene = await closedHour();
  scene.isTaken = false;
  scene.correct(fahrenheit);
  expect(await scene.step()).toEqual([0, [10]]);
  await scene.closed.markSent(HOUR);
  scene.correct(heat);
  expect(await scene.step()).toEqual([0, [10]]);
  expect(scene.queue.describe().map(english)).toEqual([expect.stringContaining("until the maker's table accepts")]);
  scene.isTaken = true;
  expect(await scene.step()).toEqual([1, [50]]);
  expect(scene.queue.describe()).toEqual([]);
});

test('a correction can empty an hour, and late readings of the new series fill it again', async () => {
  const { add, step, correct, closed } = await sentHour();
  correct({ ...heat, series: 'b' });
  await step();
  expect(await closed.markSent(HOUR)).toMatchObject({ revision: 1, correction: 1, datasetId: null, ancestors: [] });
  await add(1, 70, 'b');
  expect(await step()).toEqual([2, [70]]);
  expect(await closed.markSent(HOUR)).toMatchObject({ correction: 1, ancestors: [EMPTY_ROOT] });
});

test('a restored home neither revises nor corrects an earlier hour', async () => {
  const { add, step, correct, restore, queue } = await sentHour();
  restore();
  await add(1, 51);
  await add(2, 52, 'b');
  expect(await step()).toEqual([0, [50]]);
  correct({ ...heat, series: 'b' });
  expect(await step()).toEqual([0, [50]]);
  expect(queue.describe().map(english)).toEqual([expect.stringContaining('does not have all their readings')]);
});

test('an hour that a restored home has closed is corrected only until it is sent, because the maker may hold more of it', async () => {
  const scene = await closedHour();
  scene.feed = { ...scene.feed, createdAtMs: 0 };
  scene.correct(fahrenheit);
  expect(await scene.step()).toEqual([0, [10]]);
  await scene.closed.markSent(HOUR);
  scene.correct(heat);
  expect(await scene.step()).toEqual([0, [10]]);
});

test('an hour keeps its values if its series was reset', async () => {
  const { add, step, correct, journal } = await sentHour();
  await add(0, 1, 'b');
  journal.resets = new Map([['a', 1]]);
  correct(fahrenheit);
  expect(await step()).toEqual([0, [50]]);
});

test('each period has the column of the latest correction that reaches it', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(1), fc.nat(5))), fc.nat(5), (corrections, period) => {
      const expected = [0, 1].map((position) => ({ ...heat, title: String(position) }));
      let feed = { columns: [...expected] };
      for (const [index, [position, fromPeriod]] of corrections.entries()) {
        const column = { ...heat, title: String(position), series: String(index) };
        feed = withCorrection(feed, [column], fromPeriod, index + 1);
        expect(columnsAt(feed, period, index)).toEqual(expected);
        if (fromPeriod <= period) expected[position] = column;
        expect(columnsAt(feed, period)).toEqual(expected);
      }
    }),
  );
});
