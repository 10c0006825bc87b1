/** Tests which readings a series takes, and what the journal remembers about the others. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { ReadingValue } from '../../../../../../core/dataset/readings/readings.ts';
import type { ClosedPeriods } from '../../../../../../core/features/feeds/selling/closed-periods.ts';
import { OpenPeriods } from '../../../../../../core/features/feeds/selling/open-periods.ts';
import type { StoredFeed } from '../../../../../../core/features/feeds/selling/records.ts';
import type { Batch } from '../../../../../../core/features/sources/journal/batch.ts';
import { Journal } from '../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../../core/features/sources/journal/journal-writer.ts';
import type { SeriesSettings, SoldSeries } from '../../../../../../core/features/sources/journal/series-register.ts';
import { problemsOf } from '../../../../../../core/features/sources/questions.ts';
import type { StoredSource } from '../../../../../../core/features/sources/stored-sources.ts';
import { randomKey } from '../../../../../../core/platform/system/keyed-file.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-series-'));
afterAll(() => rmSync(root, { recursive: true }));
const T = Date.UTC(2026, 0, 5);
const MINUTE = 60_000;
const DAY = 86_400_000;
const column: SoldSeries = { series: 'a', title: 'a', kind: 'number', unit: '', statedUnit: null };

function scene(settings: SeriesSettings = {}) {
  const location = { folder: join(mkdtempSync(join(root, 'home')), 'journal'), key: randomKey() };
  const clock = { ms: T };
  const open = (more: SeriesSettings) => {
    const opened = new JournalWriter(
      location,
      { keepDays: 30, keepBytes: 1e9, neededFrom: null },
      { wallMs: () => clock.ms, steadyMs: () => clock.ms },
    );
    opened.series.configure({ isMachine: true, ...settings, ...more });
    opened.tidy();
    return opened;
  };
  let writer = open({});
  const reader = new Journal(location);
  const store = (fill: (batch: Batch) => unknown) => {
    const batch = writer.batch();
    fill(batch);
    return writer.store(batch);
  };
  return {
    clock,
    reader,
    store,
    restart(more: SeriesSettings = {}) {
      writer.finishSegment();
      writer = open(more);
    },
    add: (afterMs: number, value: ReadingValue, unit: string | null = null, name = 'a') =>
      store((batch) => batch.add({ name, unit, origin: name }, T + afterMs, 0, value)),
    values: async () => (await reader.read(['a'], 0, T + DAY))[0]?.values,
    problems: async () => problemsOf({ uses: [] } as unknown as StoredSource, await reader.contents(), clock.ms),
  };
}

test('a second value for one time is set aside, also after a restart, and a duplicate is harmless', async () => {
  const { add, values, problems, restart } = scene();
  for (const at of [2, 1, 3, 1, 3]) await add(at, 400 + at);
  expect(await problems()).toEqual([]);
  await add(1, 11);
  await add(2, 12);
  restart();
  await add(3, 13);
  expect(await values()).toEqual([401, 402, 403]);
  const example = '13 (2026-01-05T00:00:00.003Z)';
  expect(await problems()).toMatchObject([{ code: 'same-time', series: 'a', example, count: 3, isStored: false, isOpen: true }]);
});

test.each([true, false])('a stuck series does not hold its period open (machine: %s)', async (isMachine) => {
  const { add, reader, clock } = scene({ isMachine, sold: [column] });
  const cadence = { periodSeconds: 900, zone: null, every: null };
  const feed = {
    columns: [column],
    cadence,
    firstPeriod: 0,
    cursor: 0,
    goneBefore: 0,
    graceMs: 5 * MINUTE,
    waitMs: 0,
  } as unknown as StoredFeed;
  const open = new OpenPeriods({ numbers: [], has: () => false, get: async () => undefined } as unknown as ClosedPeriods);
  for (let minute = 0; minute <= 15; minute++) {
    clock.ms = T + minute * MINUTE;
    await add(0, minute >> 1);
    await open.poll(reader, feed, clock.ms);
  }
  expect(open.next(feed, clock.ms)?.atMs).toBe(clock.ms);
});

test('a series that began with text becomes numeric when numbers arrive, unless a feed sells it as text', async () => {
  const free = scene();
  const sold = scene({ sold: [{ ...column, kind: 'text' }] });
  for (const { store, restart, add } of [free, sold]) {
    await store((batch) => ['starting', 41.25].map((value, at) => batch.add({ name: 'a', unit: null, origin: 'a' }, T + at, 0, value)));
    restart();
    await add(2, 42.25);
  }
  expect([await free.values(), await sold.values()]).toEqual([[41.25, 42.25], ['starting']]);
  expect(await free.reader.series()).toMatchObject([{ kind: 'number', readings: 2 }]);
  expect(await free.problems()).toMatchObject([{ code: 'early-text', count: 1, isOpen: false }]);
});

test.each([
  ['degC', '°C', true],
  ['Cel', '℃', true],
  ['m3/h', 'm³/h', true],
  ['1/min', 'min-1', true],
  ['l', 'L', true],
  ['m3/h', 'l/h', false],
  ['m3/h', 'Nm3/h', false],
  ['°C', 'K', false],
  ['mW', 'MW', false],
  ['kW', 'kVA', false],
  ['kW', 'kvar', false],
  ['barg', 'bara', false],
  ['pcs', 'boxes', false],
  ['bar', null, false],
])('after %s, the unit %s continues the series: %s', async (first, second, isSame) => {
  const { add, values } = scene();
  await add(1, 1, first);
  await add(2, 2, second);
  expect(await values()).toEqual(isSame ? [1, 2] : [1]);
});

test('a series adopts its first unit and asks the owner about it, but refuses a unit that contradicts its feed', async () => {
  const { add, values, reader, problems, restart } = scene({ sold: [{ ...column, unit: 'Cel' }] });
  await add(1, 20);
  await add(2, 70, '°F');
  restart();
  await add(3, 21, '°C');
  restart({ sold: [] });
  await add(4, 71, '°F');
  expect([await values(), await reader.series()]).toMatchObject([[20, 21], [{ unit: '°C' }]]);
  expect(await problems()).toMatchObject([
    { code: 'new-unit', isOpen: true },
    { code: 'other-kind', count: 2 },
  ]);
});

test('a sold series keeps its type and unit after its readings have expired, and in a continuation', async () => {
  const { add, values, clock, restart } = scene({ sold: [{ ...column, unit: 'bar', statedUnit: 'bar' }] });
  await add(1, 1, 'bar');
  clock.ms += 31 * DAY;
  restart();
  await add(2, 29, 'psi');
  await add(3, 'off', 'bar');
  restart({ continued: [{ series: 'a', from: 'b' }] });
  await add(4, 58, 'psi', 'b');
  await add(5, 5, 'bar', 'b');
  await add(6, 6, 'bar');
  expect(await values()).toEqual([5]);
});

test('a question closes when its cause is gone, after good readings, or after a day', async () => {
  const { store, add, problems, restart, clock } = scene();
  const open = async () => (await problems()).filter(({ isOpen }) => isOpen).map(({ series }) => series);
  await store((batch) => {
    batch.setAside('unclear-time', { series: 'a' });
    batch.setAside('unclear-time', { series: 'b' });
    batch.setAside('bad-quality', { series: 'c' });
    batch.setAside('no-birth', { series: 'node' });
  });
  restart();
  expect(await open()).toEqual(['a', 'b', 'node']);
  await store((batch) => batch.resolve('no-birth', 'node'));
  clock.ms += 10 * MINUTE;
  await add(10 * MINUTE, 1);
  expect(await open()).toEqual(['b']);
  clock.ms += DAY;
  expect(await open()).toEqual([]);
});

test('unreadable messages raise a question only while no reading arrives', async () => {
  const { store, add, problems } = scene();
  await store((batch) => batch.setAside('bad-message', { series: 'camera' }));
  expect(await problems()).toMatchObject([{ isOpen: true }]);
  await add(0, 1);
  expect(await problems()).toMatchObject([{ isOpen: false }]);
});

test('problems and gaps stay bounded, and a frequent reason hides no other', async () => {
  const { store, reader, restart } = scene();
  for (const round of [0, 1])
    await store((batch) => {
      for (let at = 0; at < 1000; at++) {
        batch.setAside('bad-quality', { series: `${round} ${at}` });
        batch.gap({ fromMs: T + at, toMs: T + at, reason: 'overflow', series: `${at}` });
      }
      batch.setAside('name', { series: 'x'.repeat(999), example: '\u202e\n'.repeat(999) });
    });
  restart();
  const { problems, gaps, setAside } = await reader.contents();
  expect([problems.length, setAside]).toEqual([51, { 'bad-quality': 2000, name: 2 }]);
  expect(problems.at(-1)).toMatchObject({ series: `${'x'.repeat(299)}…`, example: expect.stringMatching(/^[\ufffd ]{199}…$/), count: 2 });
  expect(gaps).toEqual([{ fromMs: T, toMs: T + 999, reason: 'overflow', count: 2000 }]);
});

test('in a restored home, a write with different tags cannot take over the name of a sold series', async () => {
  const { add, store, values, problems } = scene({ isMachine: false, sold: [{ ...column, origin: 'a' }] });
  await store((batch) => batch.add({ name: 'a', unit: null, origin: 'other tags' }, T, 0, 13));
  await add(1, 400);
  expect(await values()).toEqual([400]);
  expect(await problems()).toMatchObject([{ code: 'other-series', isOpen: true }]);
});
