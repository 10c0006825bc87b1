/** Follows held values from a source through a real journal into tables and periods. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { shortestFloat32 } from '../../../../../../core/dataset/readings/float32.ts';
import { overlay } from '../../../../../../core/dataset/readings/held-values.ts';
import type { Held, ReadingValue } from '../../../../../../core/dataset/readings/readings.ts';
import { tableOfReadings } from '../../../../../../core/dataset/readings/table-of-readings.ts';
import { ValueHolder } from '../../../../../../core/dataset/readings/value-holder.ts';
import type { Take } from '../../../../../../core/dataset/table/cut-choice.ts';
import type { ClosedPeriods } from '../../../../../../core/features/feeds/selling/closed-periods.ts';
import { OpenPeriods } from '../../../../../../core/features/feeds/selling/open-periods.ts';
import type { StoredFeed } from '../../../../../../core/features/feeds/selling/records.ts';
import { Journal } from '../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../../core/features/sources/journal/journal-writer.ts';
import { randomKey } from '../../../../../../core/platform/system/keyed-file.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-holding-'));
afterAll(() => rmSync(root, { recursive: true }));
const T = Date.UTC(2026, 0, 5);
const series = { name: 'a', unit: null, origin: '' };
const msOf = (second: number) => T + 1000 * second;

/** All times are seconds after T. The journal's clock starts at `latest`. */
function scene(latest = 86_400) {
  const location = { folder: join(mkdtempSync(join(root, 'home')), 'journal'), key: randomKey() };
  const clock = { ms: msOf(latest) };
  const writer = new JournalWriter(
    location,
    { keepDays: 30, keepBytes: 1e9, neededFrom: null },
    { wallMs: () => clock.ms, steadyMs: () => 0 },
  );
  const holding = new ValueHolder();
  const reader = new Journal(location);
  let batch = writer.batch();
  const made = {
    clock,
    reader,
    change: (at: number, value: ReadingValue) => holding.into(batch).change(series, msOf(at), 0, value),
    add: (at: number, value: ReadingValue) => holding.into(batch).add(series, msOf(at), 0, value),
    addUnseen: (at: number, value: ReadingValue) => batch.add(series, msOf(at), 0, value),
    lose: (since?: number) => holding.into(batch).lose(series, since === undefined ? undefined : msOf(since)),
    disconnect: () => holding.loseAll(batch),
    kill: () => holding.loseAll(),
    alive(from: number, to = from) {
      for (let at = from; at <= to; at += 10) holding.aliveAt(batch, msOf(at));
    },
    async store() {
      await writer.store(batch);
      writer.finishSegment();
      batch = writer.batch();
    },
    async rows(from: number, to: number, every?: number, take: Take = 'mean') {
      await made.store();
      const readings = await reader.read(['a'], msOf(from), msOf(to));
      const rule = { fromMs: msOf(from), zone: null, every: every === undefined ? null : { ms: 1000 * every, take } };
      const kind = (await reader.series())[0]?.kind ?? 'number';
      const table = tableOfReadings([{ title: 'a', unit: '', kind }], readings, rule);
      const [times = [], cells = []] = table?.cells ?? [];
      const cellOf = (cell: unknown) => (kind === 'text' ? cell : Number(cell) / 10 ** (table?.columns[1]?.decimals ?? 0));
      return Object.fromEntries([...times].map((time, row) => [Number(time) - T / 1000, cellOf(cells[row])]));
    },
  };
  return made;
}

test('fills intervals, weights the mean by time, and gives a period without a change its value', async () => {
  const { alive, change, rows, reader } = scene();
  alive(0);
  change(0, 10);
  alive(10, 40);
  change(45, 50);
  alive(50, 7300);
  expect(await rows(0, 120, 60)).toEqual({ 0: 20, 60: 50 });
  expect(await rows(30, 90, 30, 'min')).toEqual({ 30: 10, 60: 50 });
  expect(await rows(0, 900)).toEqual({ 0: 10, 45: 50 });
  expect(await rows(3600, 4500)).toEqual({ 3600: 50 });
  expect(await reader.series()).toMatchObject([{ readings: 2, firstMs: T, lastMs: msOf(7260) - 1, last: '50' }]);
});

test("holds an old first value only from the source's next sign of life, and not across a long silence", async () => {
  const { alive, change, rows } = scene();
  alive(600);
  change(5, 'running');
  alive(610, 630);
  alive(900, 960);
  expect(await rows(0, 1800, 30)).toEqual({ 0: 'running', 600: 'running', 900: 'running', 930: 'running' });
});

test('withdraws held values that a late change, a missed message or history disproves, also in the next period', async () => {
  const ends: Record<string, (made: ReturnType<typeof scene>) => void> = {
    late: ({ change }) => change(890, 2),
    missed: ({ lose }) => lose(890),
    history: ({ add }) => add(890, 2),
    backwards: ({ change }) => change(700, 2),
  };
  for (const [name, end] of Object.entries(ends)) {
    const made = scene();
    made.alive(800);
    made.change(800, 1);
    made.alive(810, 970);
    await made.store();
    end(made);
    made.alive(980, 1050);
    expect(await made.rows(900, 1800, 30), name).toEqual(name === 'late' ? { 900: 2, 930: 2 } : {});
  }
});

test('prefers a real reading to a held value', async () => {
  const { alive, change, addUnseen, rows } = scene();
  alive(0);
  change(0, 1);
  alive(10, 180);
  addUnseen(30, 2);
  addUnseen(150, 1);
  expect(await rows(0, 900, 30)).toEqual({ 0: 1, 30: 2, 150: 1 });
});

test('holds nothing after a change that was set aside, or across a jump of the clock', async () => {
  for (const [at, value] of [
    [75, Number.NaN],
    [75, 'text'],
    [1e6, 2],
    [-T / 1000, 2],
  ] as const) {
    const { alive, change, rows } = scene();
    alive(0);
    change(0, 1);
    alive(10, 70);
    change(at, value);
    alive(80, 300);
    expect(await rows(0, 900, 35)).toEqual({ 0: 1, 35: 1 });
  }
  const { change, rows } = scene();
  change(-1e8, 1);
  change(-1e8 + 1, 2);
  change(60, 3);
  expect(await rows(0, 900, 30)).toEqual({ 60: 3 });
});

test('produces the same rows as a reference model that stores one value per second', async () => {
  const event = fc.constantFrom(...([0, 1, 2, 7, 'alive', 'alive', 'alive', 'lose', 'disconnect', 'kill'] as const));
  const events = fc.array(fc.tuple(fc.integer({ min: 1, max: 40 }), event), { minLength: 10, maxLength: 40 });
  const takes = fc.constantFrom<Take>('mean', 'min', 'max', 'last');
  const property = fc.property(events, fc.constantFrom(1, 20, 90), takes, async (steps, every, take) => {
    const made = scene();
    const held = new Map<number, number>();
    const read = new Map<number, number>();
    let now = 0;
    let proved = 0;
    let current: { at: number; value: number } | null = null;
    const holdUntil = (end: number) => {
      if (current !== null) for (let second = current.at; second < end; second++) held.set(second, current.value);
    };
    made.alive(0);
    for (const [pause, what] of [...steps, [1, 'kill'] as const]) {
      now += pause;
      if (typeof what === 'number') {
        made.change(now, what);
        read.set(now, what);
        holdUntil(now);
        current = { at: now, value: what };
      } else if (what !== 'alive') {
        made[what]();
        holdUntil(what === 'kill' ? proved - (proved % 60) : proved);
        current = null;
      }
      if (typeof what === 'number' && now - proved < 50) continue;
      made.alive(now);
      proved = now;
    }
    const rows = await made.rows(0, 1800, every, take);
    for (let start = 0; start < 1800; start += every) {
      const seconds = Array.from({ length: every }, (_, offset) => start + offset);
      const all = seconds.flatMap((second) => read.get(second) ?? held.get(second) ?? []);
      const timed = seconds.flatMap((second) => held.get(second) ?? []);
      const counted = timed.length > 0 ? timed : all;
      const mean = counted.reduce((sum, value) => sum + value, 0) / counted.length;
      const wanted = { mean, min: Math.min(...all), max: Math.max(...all), last: all.at(-1) as number }[take];
      if (all.length > 0) expect(rows[start]).toBeCloseTo(wanted, 2);
      else if (start in rows) expect.unreachable(`a row at ${start}`);
    }
  });
  await fc.assert(property, { numRuns: 40 });
});

test('lets later records replace earlier ones', async () => {
  const record = fc.tuple(fc.nat(20), fc.integer({ min: 1, max: 10 }), fc.boolean());
  await fc.assert(
    fc.property(fc.array(record), (records) => {
      const list: Held[] = [];
      const model: Map<number, number> = new Map();
      for (const [value, [from, length, isWithdrawn]] of records.entries()) {
        overlay(list, { fromNs: BigInt(from), toNs: BigInt(from + length), value }, isWithdrawn);
        for (let at = from; at < from + length; at++) isWithdrawn ? model.delete(at) : model.set(at, value);
      }
      const found = list.flatMap(({ fromNs, toNs, value }) =>
        Array.from({ length: Number(toNs - fromNs) }, (_, at) => [Number(fromNs) + at, value]),
      );
      expect(found).toEqual([...model].sort(([left], [right]) => left - right));
    }),
  );
});

test('refuses more intervals than fit into a table, before it creates them', () => {
  const day = { name: 'a', timesNs: new BigInt64Array(), values: [], held: [{ fromNs: 0n, toNs: 86_400n * 10n ** 9n, value: 1 }] };
  const rule = { fromMs: 0, zone: null, every: { ms: 1, take: 'last' } } as const;
  expect(() => tableOfReadings([{ title: 'a', unit: '', kind: 'number' }], [day], rule)).toThrow('86400000 rows');
});

test('closes a period of held values after the last sign of life, and waits for history after an outage', async () => {
  const { alive, change, disconnect, store, reader, clock } = scene(2000);
  const first = T / 900_000;
  const cadence = { periodSeconds: 900, zone: null, every: null };
  const feed = { cadence, columns: [{ series: 'a' }], firstPeriod: first + 1, cursor: 0, goneBefore: 0, graceMs: 5000, waitMs: 3_600_000 };
  const open = new OpenPeriods({ numbers: [], has: () => false, get: async () => undefined } as unknown as ClosedPeriods);
  const next = async (now: number) => {
    clock.ms = msOf(now);
    await store();
    await open.poll(reader, feed as unknown as StoredFeed, clock.ms);
    return open.next(feed as unknown as StoredFeed, clock.ms);
  };
  alive(0);
  change(0, 1);
  alive(10, 1860);
  expect(await next(1860)).toEqual({ period: first + 1, atMs: msOf(1920) });
  open.delete(first + 1);
  disconnect();
  expect(await next(2900)).toEqual({ period: first + 2, atMs: msOf(2700 + 3600) });
  change(3000, 2);
  expect(await next(3000)).toEqual({ period: first + 2, atMs: msOf(3005) });
  expect(await next(3010)).toEqual({ period: first + 2, atMs: msOf(3010) });
});

test('adds no spurious digits to a 32-bit float', async () => {
  const floats = [21.3, 0.1, -1e-45, 16_777_215, 3.4028235e38, Number.NaN, -Infinity];
  expect(floats.map((value) => shortestFloat32(Math.fround(value)))).toEqual(floats);
  await fc.assert(fc.property(fc.float({ noNaN: true }), (value) => Math.fround(shortestFloat32(value)) === value));
});
