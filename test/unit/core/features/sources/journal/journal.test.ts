/** Tests the journal's writer and reader on real files. */

import fs, { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import type { ReadingValue } from '../../../../../../core/dataset/readings/readings.ts';
import { Journal } from '../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter, type Retention } from '../../../../../../core/features/sources/journal/journal-writer.ts';
import { ClockWatch } from '../../../../../../core/platform/system/clock-watch.ts';
import { randomKey } from '../../../../../../core/platform/system/keyed-file.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-journal-'));
afterAll(() => rmSync(root, { recursive: true }));
const T = Date.UTC(2026, 0, 5);
const HOUR = 3_600_000;
const DAY = 86_400_000;

function scene(retention: Partial<Retention> = {}) {
  const location = { folder: join(mkdtempSync(join(root, 'home')), 'journal'), key: randomKey() };
  const clock = { wall: T + DAY, steady: 0 };
  const clocks = { wallMs: () => clock.wall, steadyMs: () => clock.steady };
  const open = () => new JournalWriter(location, { keepDays: 30, keepBytes: 1e9, neededFrom: null, ...retention }, clocks);
  const made = {
    location,
    clock,
    open,
    writer: open(),
    reader: new Journal(location),
    async write(...readings: (readonly [name: string, afterMs: number, value: ReadingValue, ns?: number])[]) {
      const batch = made.writer.batch();
      for (const [name, ms, value, ns = 0] of readings) batch.add({ name, unit: null, origin: '' }, T + ms, ns, value);
      await made.writer.store(batch);
    },
    values: async (name = 'a', from = 0, to = 100 * DAY) => (await made.reader.read([name], T + from, T + to))[0]?.values,
    files: (ending = '.readings') =>
      readdirSync(location.folder).flatMap((name) => (name.endsWith(ending) ? join(location.folder, name) : [])),
  };
  return made;
}

test('sorts readings, lets the later value win, and keeps values and nanoseconds exactly', async () => {
  const { write, reader, files } = scene();
  const large = { digits: 2n ** 63n - 1n, exponent: 0 };
  await write(['a', 2, 1], ['a', 1, large, 999_999], ['a', 1, 0.1], ['secret name', 0, 'geheim ✓'], ['a', 3, 9]);
  const { cursor } = await reader.arrivals([], 0);
  await write(['a', 2, -2.5]);
  const [a, text, none] = await reader.read(['a', 'secret name', 'none'], T, T + 3);
  expect([...(a?.timesNs ?? [])].map((time) => time - BigInt(T) * 1_000_000n)).toEqual([1_000_000n, 1_999_999n, 2_000_000n]);
  expect([a?.values, text?.values, none?.values]).toEqual([[0.1, large, -2.5], ['geheim ✓'], []]);
  expect((await reader.read(['a'], T + 2, T + 3, cursor))[0]?.values).toEqual([1]);
  expect((await reader.series())[0]).toEqual({
    name: 'a',
    kind: 'number',
    unit: null,
    readings: 5,
    firstMs: T + 1,
    lastMs: T + 3,
    last: '9',
  });
  expect(readFileSync(files()[0] as string, 'latin1')).not.toMatch(/secret|geheim/);
});

test('reports each new reading once, even across segments', async () => {
  const { write, reader, writer, clock } = scene();
  await write(['a', 0, 1], ['a', 59_999, 1], ['b', 0, 1], ['a', 60_000, 1]);
  const first = await reader.arrivals(['a'], 0);
  expect(first.minutes.map(({ minuteMs, count }) => [minuteMs - T, count])).toEqual([
    [0, 2],
    [60_000, 1],
  ]);
  clock.wall += 5;
  await write(['a', 1, 1]);
  writer.finishSegment();
  await write(['a', 2, 1]);
  const second = await reader.arrivals(['a'], first.cursor);
  expect(second.minutes).toEqual([{ minuteMs: T, count: 2, lastArrivalMs: clock.wall, firstCursor: first.cursor }]);
  expect(await reader.arrivals(['a'], second.cursor)).toEqual({ cursor: second.cursor, minutes: [] });
  expect((await reader.series())[0]?.readings).toBe(5);
});

test('sets aside what it cannot keep, and remembers kinds and counts after a restart', async () => {
  const made = scene();
  await made.write(['a', 0, 1], ['a', DAY + 300_000, 2], ['a', DAY + 300_001, 3], ['a', -T, 4], ['a', 5, Number.NaN]);
  made.writer = made.open();
  await made.write(['a', 6, 'text'], ['t', 0, 'x'.repeat(10_001)], ['n'.repeat(301), 0, 1], ['n\u202e', 0, 1]);
  const { setAside, series } = await made.reader.contents();
  expect(setAside).toEqual({ future: 1, 'no-time': 1, 'no-value': 1, 'other-kind': 1, 'long-text': 1, name: 2 });
  expect([series.length, await made.values()]).toEqual([1, [1, 2]]);
});

test('a tail that is torn at any byte loses only its own batch', async () => {
  const made = scene();
  await made.write(['a', 0, 1]);
  const [path = ''] = made.files();
  const kept = readFileSync(path).length;
  await made.write(['a', 1, 2]);
  const whole = readFileSync(path);
  for (let length = 0; length < whole.length; length += 3) {
    writeFileSync(path, whole.subarray(0, length));
    expect((await new Journal(made.location).read(['a'], T, T + 9))[0]?.values).toEqual(length < kept ? [] : [1]);
  }
  appendFileSync(path, Buffer.alloc(4096));
  made.writer = made.open();
  await made.write(['a', 2, 3]);
  expect(await made.values()).toEqual([1, 3]);
});

test('reads only the segments of the wanted hours, reports a changed one, and remakes a summary', async () => {
  const made = scene();
  for (const hour of [0, 1, 2]) {
    await made.write(['a', hour * HOUR, hour]);
    made.writer.finishSegment();
  }
  const path = made.files()[1] as string;
  writeFileSync(path, readFileSync(path).fill(0, 50, 60));
  writeFileSync(made.files('.summary')[0] as string, 'torn');
  expect([await made.values('a', 0, HOUR), await made.values('a', 2 * HOUR)]).toEqual([[0], [2]]);
  await expect(made.values()).rejects.toMatchObject({ code: 'JOURNAL_DAMAGED', data: { path } });
  rmSync(path);
  made.open();
  expect(await made.values()).toEqual([0, 2]);
});

test('drops old readings unless a feed needs them, and is not fooled by a clock that jumps', async () => {
  const { write, writer, clock, values, reader } = scene();
  const watch = new ClockWatch(root, { nowMs: () => clock.wall, uptimeMs: () => clock.steady });
  await write(['a', 0, 1]);
  const { cursor } = await reader.arrivals([], 0);
  writer.finishSegment();
  clock.wall = 0;
  await write(['b', DAY, 2]);
  clock.wall = T + 400 * DAY;
  writer.tidy(watch.trustedMs());
  expect([await values(), await values('b')]).toEqual([[1], [2]]);
  clock.steady += 31 * DAY;
  clock.wall += 31 * DAY;
  writer.retention = { ...writer.retention, neededFrom: cursor };
  writer.tidy(watch.trustedMs());
  expect([await values(), await values('b')]).toEqual([[], [2]]);
  await write(['a', 0, 'now a text']);
  expect(await values()).toEqual(['now a text']);
});

test('stays within its size, and refuses readings while a feed needs all of it', async () => {
  const { write, writer, reader, values } = scene({ keepBytes: 4000, neededFrom: 0 });
  let taken = 0;
  const fill = async () => {
    for (const end = taken + 40; taken < end; taken++) await write(['a', taken, taken]);
  };
  await expect(fill()).rejects.toMatchObject({ code: 'JOURNAL_FULL' });
  expect(await values()).toHaveLength(taken);
  writer.retention = { ...writer.retention, neededFrom: null };
  await fill();
  expect((await values())?.at(-1)).toBe(taken - 1);
  expect((await reader.contents()).bytes).toBeLessThan(4000);
});

test('on a low disk, new readings replace as many old ones, unless a feed needs those', async () => {
  const { write, writer, values } = scene({ neededFrom: 0 });
  const writeSegment = async (value: number) => {
    await write(['a', value, value]);
    writer.finishSegment();
  };
  for (const value of [1, 2, 3]) await writeSegment(value);
  const disk = vi.spyOn(fs, 'statfsSync').mockReturnValue({ bsize: 1, blocks: 8e9, bavail: 1e8 } as fs.StatsFs);
  const freeDisk = () => {
    disk.mockRestore();
    syncBuiltinESMExports();
  };
  onTestFinished(freeDisk);
  syncBuiltinESMExports();
  await expect(writeSegment(4)).rejects.toMatchObject({ code: 'DISK_FULL' });

  writer.retention = { ...writer.retention, neededFrom: null };
  for (const value of [4, 5]) await writeSegment(value);
  expect(await values()).toEqual([3, 4, 5]);
  freeDisk();
  await writeSegment(6);
  expect(await values()).toEqual([3, 4, 5, 6]);
});

test("a restored backup's cursor lies before all readings of the new journal", async () => {
  const lost = scene();
  const restored = scene();
  await lost.write(['a', 0, 1]);
  restored.clock.wall += 60_000;
  await restored.write(['a', 1, 2]);
  expect((await restored.reader.arrivals(['a'], (await lost.reader.arrivals([], 0)).cursor)).minutes).toHaveLength(1);
});

test('keeps readings of any age without an age limit, and tells which of them arrived recently', async () => {
  const { write, writer, reader, clock, values } = scene({ keepDays: null });
  await write(['a', 0, 1], ['b', 0, 1]);
  writer.finishSegment();
  clock.wall += 400 * DAY;
  await write(['a', 5 * DAY, 2]);
  writer.finishSegment();
  writer.tidy();
  expect(await values()).toEqual([1, 2]);
  expect(await reader.series(30 * DAY)).toMatchObject([{ name: 'a', firstMs: T + 5 * DAY }]);
});
