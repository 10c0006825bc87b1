/** Tests the viewer on real tables and journals. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { TableDestination } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { NS_PER_MS, type ReadingValue } from '../../../../../../core/dataset/readings/readings.ts';
import { blocksOf } from '../../../../../../core/dataset/readings/table-of-readings.ts';
import type { Cells } from '../../../../../../core/dataset/table/exported.ts';
import { type Column, EMPTY } from '../../../../../../core/dataset/table/table.ts';
import { Journal } from '../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../../core/features/sources/journal/journal-writer.ts';
import { journalChunks, journalSubject } from '../../../../../../core/features/sources/journals.ts';
import { PERCENTILES, viewerDistribution, viewerTrace } from '../../../../../../core/platform/operations/viewer.ts';
import { randomKey } from '../../../../../../core/platform/system/keyed-file.ts';
import { readTableDocument, withTable, writeTableFolder } from '../../../../../../core/platform/tables/table-folder.ts';
import { distributionOf } from '../../../../../../core/platform/tables/viewer/distribution.ts';
import type { Chunk, Series, Subject } from '../../../../../../core/platform/tables/viewer/subject.ts';
import { deleteSummaries, forgetSummaries } from '../../../../../../core/platform/tables/viewer/summaries.ts';
import { periodBlocks, tableSubject } from '../../../../../../core/platform/tables/viewer/tables.ts';
import { Viewer } from '../../../../../../core/platform/tables/viewer/viewer.ts';
import { openTableViewer } from '../../../../../../core/program/table-worker/table-viewer.ts';
import { keyed } from '../../../../../kit/crypto/folder-keys.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-viewer-'));
afterAll(() => rmSync(root, { recursive: true }));
const T = Date.UTC(2026, 0, 5);
const HOUR = 3_600_000;
const all = { from: null, to: null };
const time: Column = { kind: 'time', title: 'time', unit: 's', decimals: 3, rounded: false };
const heat: Column = { kind: 'number', title: 'heat', unit: 'Cel', decimals: 0, rounded: false };
const note: Column = { kind: 'text', title: 'note', unit: '', decimals: 0, rounded: false };

const newFolder = () => keyed(mkdtempSync(join(root, 'folder')));
const integers = (values: readonly (number | null)[]) => BigInt64Array.from(values, (value) => (value === null ? EMPTY : BigInt(value)));
const counted = (length: number) => Array.from({ length }, (_, index) => index);

async function stored(columns: Column[], cells: Cells[]) {
  const folder = newFolder();
  const table = { columns, cells, rows: cells[0]?.length ?? 0 };
  const fill = async ({ put }: TableDestination) => {
    for (const block of blocksOf(table)) put(block);
    return table;
  };
  await writeTableFolder(folder, fill, null, undefined);
  return folder;
}

async function traceOf(viewer: Viewer, range: { from: number | null; to: number | null } = all, buckets = 100, id = '1') {
  return viewerTrace.parse((await viewer.read({ ...range, series: [id], buckets })).series[0]);
}

async function csvOf(viewer: Viewer, range: { from: number | null; to: number | null } = all) {
  const path = join(newFolder().path, 'view.csv');
  await viewer.export({ ...range, path, format: 'csv' });
  return readFileSync(path, 'utf8').trim().split('\n');
}

describe('periods', () => {
  const SPIKE = T + 7 * HOUR + 50_000;
  const hours = counted(40).filter((hour) => hour !== 20);
  const timesIn = (hour: number) => counted(360).map((row) => T + hour * HOUR + 10_000 * row);
  const valueAt = (at: number) => (at === SPIKE ? 900 : (at / 10_000) % 97);
  const series: Series[] = [{ id: '1', title: 'heat', unit: 'Cel', kind: 'number', promised: null }];
  const chunks: Chunk[] = [];
  let reads = 0;
  const chunkOf = (hour: number, folder: ReturnType<typeof keyed>): Chunk => ({
    number: hour,
    from: T + hour * HOUR,
    to: T + (hour + 1) * HOUR,
    stamp: String(hour),
    blocks(...asked) {
      reads++;
      return periodBlocks(folder, ...asked);
    },
  });
  const viewerOf = (summaries = newFolder(), some = chunks) => new Viewer({ axis: 'time', zone: null, series, chunks: some, summaries });

  beforeAll(async () => {
    for (const hour of hours)
      chunks.push(chunkOf(hour, await stored([time, heat], [timesIn(hour), timesIn(hour).map(valueAt)].map(integers))));
  });

  test('gives the points, statistics and rows of exactly the range, at any zoom', async () => {
    const viewer = viewerOf();
    const place = fc.integer({ min: -100, max: 30_000 }).map((step) => T + 5000 * step);
    const check = async (one: number, other: number, buckets: number, offset: number) => {
      const range = { from: Math.min(one, other), to: Math.max(one, other) };
      const times = hours.flatMap(timesIn).filter((at) => at >= range.from && at < range.to);
      const {
        step,
        series: [trace],
      } = await viewer.read({ ...range, series: ['1'], buckets });
      const steps = [...Map.groupBy(times, (at) => Math.floor(at / step)).values()].map((some) => some.map(valueAt));
      expect(trace?.greatest.filter((value) => value !== null)).toEqual(steps.map((values) => Math.max(...values)));
      expect(trace?.least.filter((value) => value !== null)).toEqual(steps.map((values) => Math.min(...values)));
      const mean = times.length === 0 ? null : steps.flat().reduce((sum, value) => sum + value) / times.length;
      expect(trace?.statistics).toMatchObject({ count: times.length, mean });
      const rows = times.slice(offset, offset + 400).map((at) => [new Date(at).toISOString(), String(valueAt(at))]);
      expect(await viewer.rows({ ...range, offset, count: 400 })).toEqual({ totalRows: times.length, rows, warnings: [] });
    };
    await fc.assert(fc.property(place, place, fc.integer({ min: 1, max: 1000 }), fc.nat(7000), check), { numRuns: 30 });
  });

  test('filters the rows of exactly the range, finds their extremes, and describes their distribution', async () => {
    const viewer = viewerOf();
    const place = fc.integer({ min: -100, max: 30_000 }).map((step) => T + 5000 * step);
    const bound = fc.option(fc.integer({ min: -1, max: 100 }));
    const check = async (one: number, other: number, low: number | null, high: number | null, offset: number) => {
      const range = { from: Math.min(one, other), to: Math.max(one, other) };
      const times = hours.flatMap(timesIn).filter((at) => at >= range.from && at < range.to);
      const kept = times.filter((at) => valueAt(at) >= (low ?? -Infinity) && valueAt(at) <= (high ?? Infinity));
      const request = { ...range, filter: { series: '1', low, high } };
      const rows = kept.slice(offset, offset + 400).map((at) => [new Date(at).toISOString(), String(valueAt(at))]);
      expect(await viewer.rows({ ...request, offset, count: 400 })).toEqual({ totalRows: kept.length, rows, warnings: [] });
      for (const [extreme, pick] of [
        ['least', Math.min],
        ['greatest', Math.max],
      ] as const) {
        const expected = kept.map(valueAt).indexOf(pick(...kept.map(valueAt)));
        expect(await viewer.extreme({ ...request, extreme })).toEqual({ offset: expected < 0 ? null : expected });
      }

      const { distribution } = await viewer.distribution({ ...range, series: '1' });
      expect(distribution === null).toBe(times.length === 0);
      const values = times.map(valueAt);
      const bars = distribution?.histogram ?? [];
      expect(bars.map(({ count }) => count)).toEqual(bars.map(({ from, to }) => values.filter((each) => each >= from && each < to).length));
      expect(bars.reduce((sum, { count }) => sum + count, 0)).toBe(values.length);
    };
    await fc.assert(fc.property(place, place, bound, bound, fc.nat(1000), check), { numRuns: 20 });
  });

  test('caches the values of complete groups of periods, so a filter reads no period after a restart', async () => {
    const summaries = newFolder();
    const describeAll = (some = chunks) => viewerOf(summaries, some).distribution({ ...all, series: '1' });
    const missing = chunkOf(3, keyed(join(root, 'missing')));
    expect((await describeAll(chunks.with(3, missing))).warnings).toHaveLength(1);
    const first = await describeAll();
    expect(first.distribution?.histogram.reduce((sum, { count }) => sum + count, 0)).toBe(360 * hours.length);
    forgetSummaries(summaries.path);
    const request = { ...all, filter: { series: '1', low: 1000, high: null }, offset: 0, count: 1 };
    reads = 0;
    expect(await viewerOf(summaries).rows(request)).toMatchObject({ totalRows: 0 });
    expect(reads).toBe(0);
  });

  test('shows a missing period as the only gap, and single readings when they are few', async () => {
    const viewer = viewerOf();
    const { at, mean, statistics } = await traceOf(viewer, { from: T - HOUR, to: T + 50 * HOUR }, 200);
    expect(at.filter((_, index) => mean[index] === null)).toEqual([T + 20.5 * HOUR - 5000]);
    expect(statistics).toMatchObject({ greatest: 900, coverage: 97.5 });
    expect(await traceOf(viewer, { from: SPIKE - 5000, to: SPIKE + 20_000 })).toMatchObject({
      at: [SPIKE, SPIKE + 10_000],
      mean: [900, valueAt(SPIKE + 10_000)],
      isExact: true,
      statistics: { coverage: 100 },
    });
  });

  test('reads no period after a restart, unless the summaries are damaged or have another key', async () => {
    const summaries = newFolder();
    await viewerOf(summaries).prepare(new AbortController().signal);
    const readsFor = async (folder: typeof summaries) => {
      forgetSummaries('');
      reads = 0;
      expect((await traceOf(viewerOf(folder))).statistics.count).toBe(39 * 360);
      return reads;
    };
    expect(await readsFor(summaries)).toBe(0);
    expect(await readsFor({ ...summaries, key: randomKey() })).toBe(39);
    for (const name of readdirSync(summaries.path)) writeFileSync(join(summaries.path, name), 'VSK1');
    expect(await readsFor(summaries)).toBe(39);
  });

  test('deletes the summaries that hold a deleted period, and never shows an outdated one', async () => {
    const summaries = newFolder();
    await traceOf(viewerOf(summaries));
    expect((await traceOf(viewerOf(summaries, chunks.toSpliced(7, 1)))).statistics.greatest).toBe(96);
    deleteSummaries(summaries, 7, 7);
    expect(
      readdirSync(summaries.path)
        .map((name) => name.slice(0, 5))
        .sort(),
    ).toEqual(['16_32', '32_48']);
  });

  test('joins two feeds, and stores each summary in the folder of the feed whose periods it covers', async () => {
    const [unused, earlier, later] = [newFolder(), newFolder(), newFolder()];
    const joined = viewerOf(
      unused,
      chunks.map((chunk) => ({ ...chunk, summaries: chunk.number < 24 ? earlier : later })),
    );
    expect(await traceOf(joined)).toEqual(await traceOf(viewerOf()));
    expect((await joined.rows({ ...all, offset: 0, count: 1 })).totalRows).toBe(360 * hours.length);
    expect([unused, earlier, later].map(({ path }) => readdirSync(path))).toEqual([[], ['0_16'], ['32_48']]);
    forgetSummaries(later.path);
    reads = 0;
    await traceOf(viewerOf(later, chunks.slice(-8)));
    expect(reads).toBe(0);
  });

  test('warns of an unreadable period, and shows it once it is back', async () => {
    const summaries = newFolder();
    const { warnings, series } = await viewerOf(summaries, chunks.with(7, chunkOf(7, newFolder()))).read({
      ...all,
      series: ['1'],
      buckets: 9,
    });
    expect(warnings.map(english)).toEqual([expect.stringContaining('unreadable sections: 1')]);
    expect(series[0]?.statistics.count).toBe(38 * 360);
    expect((await traceOf(viewerOf(summaries))).statistics.greatest).toBe(900);
  });

  test('makes progress in each call that times out, even if no summary can be stored', async () => {
    const viewer = viewerOf(keyed(join(root, 'deleted', 'summaries')));
    const read = async () => (await viewer.read({ ...all, series: ['1'], buckets: 9 }, { patienceMs: -1 })).progress;
    let before = 0;
    for (let progress = await read(); progress !== null; progress = await read()) {
      expect(progress).toBeGreaterThan(before);
      before = progress;
    }
    expect(before).toBeGreaterThan(0.5);
    expect(existsSync(join(root, 'deleted'))).toBe(false);
  });

  test('exports periods with other decimal places or a silent series as one column', async () => {
    const finer = await stored([time, { ...heat, decimals: 2 }], [integers([T + HOUR]), integers([125])]);
    const silent = await stored([time, { ...note, title: 'heat' }], [integers([T + 2 * HOUR]), ['']]);
    const viewer = viewerOf(newFolder(), [chunks[0] as Chunk, chunkOf(1, finer), chunkOf(2, silent)]);
    const lines = await csvOf(viewer, { from: T + HOUR - 10_000, to: null });
    expect(lines.map((line) => line.split(',')[1])).toEqual(['heat (°C)', `${valueAt(T + HOUR - 10_000)}.00`, '1.25', '']);
    await expect(csvOf(viewer, { from: 0, to: 1 })).rejects.toMatchObject({ code: 'EXPORT_NOT_POSSIBLE' });
  });
});

describe('a dataset', () => {
  async function viewerOf(columns: Column[], cells: Cells[]) {
    const { viewer, close } = await openTableViewer(await stored(columns, cells));
    onTestFinished(close);
    return viewer;
  }

  test('shows rows without a time only when the whole range is selected', async () => {
    const rows = counted(40_000);
    const viewer = await viewerOf([time, heat], [integers(rows.map((row) => (row < 20_000 ? T + row : null))), integers(rows)]);
    const extent = { from: T, to: T + 20_000 };
    expect(viewer.describe()).toMatchObject({ axis: 'time', extent });
    expect((await traceOf(viewer)).statistics).toMatchObject({ count: 20_000, coverage: 100 });
    expect(await viewer.rows({ ...all, offset: 39_999, count: 5 })).toMatchObject({ totalRows: 40_000, rows: [['', '39999']] });
    expect(await viewer.rows({ ...extent, offset: 39_999, count: 5 })).toMatchObject({ totalRows: 20_000, rows: [] });
  });

  test.each([
    ['sorted', (row: number) => (row < 20_000 ? T + row : null)],
    ['unsorted', (row: number) => T - row],
  ])('reads no block when a table with %s times is opened again', async (_, timeAt) => {
    const folder = await stored([time], [integers(counted(40_000).map(timeAt))]);
    const { columns, rows } = await readTableDocument(folder);
    const outlineOf = ({ axis, chunks }: Subject) => ({ axis, chunks: chunks.map(({ blocks: _, ...chunk }) => chunk) });
    const first = await withTable(folder, (table) => tableSubject(table, folder));
    const again = await tableSubject({ columns, rows, block: () => Promise.reject(new Error('a block was read')) }, folder);
    expect(outlineOf(again)).toEqual(outlineOf(first));
  });

  test('counts rows if it has no times, and refuses a chart of texts or of an unknown series', async () => {
    const viewer = await viewerOf([note, heat], [[...'abcdef'], integers([1, 2, 3, null, 5, 6])]);
    expect(await traceOf(viewer)).toMatchObject({ at: [1, 2, 3, 4, 5, 6], mean: [1, 2, 3, null, 5, 6], statistics: { coverage: 83.3 } });
    expect(await csvOf(viewer, { from: 3, to: 5 })).toEqual(['note,heat (°C)', 'c,3', 'd,']);
    await expect(traceOf(viewer, all, 9, '0')).rejects.toMatchObject({ code: 'TABLE_COLUMN_NOT_NUMBERS' });
    await expect(traceOf(viewer, all, 9, '2')).rejects.toMatchObject({ code: 'SERIES_UNKNOWN' });
  });

  test('gives the deviation and percentiles that numpy gives, and puts a value on an edge into the bar above', async () => {
    const viewer = await viewerOf([{ ...heat, decimals: 1 }], [integers([3, 6, null, 7, 10, 50])]);
    const { deviation, percentiles, histogram } = viewerDistribution.parse(
      (await viewer.distribution({ ...all, series: '0' })).distribution,
    );
    expect(deviation).toBeCloseTo(1.754309, 6);
    expect(percentiles).toEqual([0.312, 0.36, 0.6, 0.7, 1, 4.2, 4.84].map((value) => expect.closeTo(value, 9)));
    expect(histogram.filter(({ count }) => count > 0).map(({ from }) => from)).toEqual([0.3, 0.6, 0.7, 1, 5]);
  });

  test('exports exactly the filtered rows, and describes the filter', async () => {
    const viewer = await viewerOf([note, heat], [[...'abcdefg'], integers([1, 9, 3, null, 5, 6, 10])]);
    const request = { ...all, path: join(newFolder().path, 'hot.csv'), format: 'csv', filter: { series: '1', low: 5, high: 9 } } as const;
    const { rows, description } = await viewer.export(request);
    expect(rows).toBe(3);
    expect(readFileSync(request.path, 'utf8').trim().split('\n')).toEqual(['note,heat (°C)', 'b,9', 'e,5', 'f,6']);
    expect(readFileSync(description as string, 'utf8')).toContain('filtered to the rows with \\"heat\\" between 5 and 9 (rows: 3)');
    const none = viewer.export({ ...request, filter: { series: '1', low: 11, high: null } });
    await expect(none).rejects.toThrow('No row of this view passes the filter.');
  });

  test('keeps the numbers of filtered rows, leaves out empty cells, and refuses a filter on texts', async () => {
    const viewer = await viewerOf([note, heat], [[...'abcdef'], integers([9, 2, 3, null, 5, 6])]);
    const page = { ...all, offset: 0, count: 9 };
    const filter = { series: '1', low: 5, high: null };
    expect(await viewer.rows({ ...page, filter })).toMatchObject({ totalRows: 3, rowNumbers: [1, 5, 6] });
    expect(await viewer.rows({ ...page, filter: { ...filter, low: null } })).toMatchObject({ totalRows: 6 });
    expect(await viewer.extreme({ ...all, filter, extreme: 'least' })).toEqual({ offset: 1 });
    await expect(viewer.rows({ ...page, filter: { ...filter, series: '0' } })).rejects.toMatchObject({ code: 'TABLE_COLUMN_NOT_NUMBERS' });
  });

  test('has no coverage if its readings are irregular, and only a long silence is a gap', async () => {
    const times = [0, 1, 4, 13, 15, 21, 33, 900].map((seconds) => T + 1000 * seconds);
    const { mean, statistics } = await traceOf(await viewerOf([time, heat], [integers(times), integers(counted(8))]), all, 2000);
    expect([mean, statistics.coverage]).toEqual([[0, 1, 2, 3, 4, 5, 6, null, 7], null]);
  });
});

describe('a distribution', () => {
  async function describeValues(values: Float64Array) {
    const sorted = values.toSorted();
    const known = { least: sorted[0] as number, greatest: sorted.at(-1) as number, mean: sorted[values.length >> 1] as number };
    return viewerDistribution.parse(await distributionOf(Readable.from([values]), { ...known, rows: values.length }));
  }

  test('has few ascending bars that hold any values', async () => {
    const check = async (values: number[]) => {
      const { histogram } = await describeValues(Float64Array.from(values));
      expect(histogram.length).toBeLessThan(55);
      expect(histogram.every(({ from, to }) => from < to)).toBe(true);
      expect(histogram.reduce((sum, { count }) => sum + count, 0)).toBe(values.length);
    };
    await fc.assert(fc.property(fc.array(fc.double({ noNaN: true, min: -1.7e308, max: 1.7e308 }), { minLength: 1, maxLength: 3 }), check));
  });

  test('takes a sample of very many values, which misses no phase of a periodic signal', async () => {
    const { percentiles, isSampled } = await describeValues(new Float64Array(2 ** 22).map((_, index) => index % 2));
    expect([isSampled, percentiles[PERCENTILES.indexOf(25)], percentiles[PERCENTILES.indexOf(75)]]).toEqual([true, 0, 1]);
  });
});

describe('a source', () => {
  const named = (name: string) => ({ name, unit: null, origin: '' });
  function source() {
    const location = { folder: join(newFolder().path, 'journal'), key: randomKey() };
    const clock = { ms: T + 1000 * HOUR };
    const clocks = { wallMs: () => clock.ms, steadyMs: () => clock.ms };
    const writer = new JournalWriter(location, { keepDays: 1, keepBytes: 1e9, neededFrom: null }, clocks);
    onTestFinished(() => writer.finishSegment());
    const journal = new Journal(location);
    const write = (name: string, readings: readonly (readonly [afterMs: number, value: ReadingValue])[]) => {
      const batch = writer.batch();
      for (const [ms, value] of readings) batch.add(named(name), T + ms, 0, value);
      return writer.store(batch);
    };
    return { location, clock, writer, journal, write, viewer: async () => new Viewer(await journalSubject(journal)) };
  }

  test('shows a corrected reading, and deletes summaries when their readings expire', async () => {
    const { location, clock, writer, write, viewer } = source();
    const statistics = async () => (await traceOf(await viewer(), all, 100, 'a')).statistics;
    await write(
      'a',
      counted(60_000).map((row) => [10_000 * row, 5]),
    );
    writer.finishSegment();
    expect(await statistics()).toEqual({ count: 60_000, least: 5, mean: 5, greatest: 5, coverage: 100 });
    await write('a', [
      [10_000, 1.7e308],
      [20_000, 1.7e308],
    ]);
    expect(await statistics()).toMatchObject({ count: 60_000, greatest: 1.7e308 });
    expect(readdirSync(join(location.folder, 'summaries'))).not.toEqual([]);
    clock.ms += 48 * HOUR;
    writer.tidy();
    expect(readdirSync(join(location.folder, 'summaries'))).toEqual([]);
    expect((await viewer()).describe()).toMatchObject({ extent: null, series: [] });
  });

  test('has a row for each time of the chosen series, or for each interval of a feed', async () => {
    const { journal, write, viewer } = source();
    await write('a', [
      [0, 1.5],
      [2000, 2.5],
    ]);
    await write('b', [[500, 'on']]);
    const page = { ...all, offset: 0, count: 2 };
    const rows = [
      ['2026-01-05T00:00:00Z', '1.5', ''],
      ['2026-01-05T00:00:00.500Z', '', 'on'],
    ];
    expect(await (await viewer()).rows(page)).toMatchObject({ totalRows: 3, rows });
    const filter = { series: 'a', low: null, high: null };
    expect(await (await viewer()).extreme({ ...all, filter, extreme: 'greatest' })).toEqual({ offset: 2 });
    expect(await (await viewer()).rows({ ...page, filter: { ...filter, low: 2 } })).toMatchObject({
      rows: [[expect.any(String), '2.5', '']],
    });
    expect(await (await viewer()).rows({ ...page, series: ['b'] })).toMatchObject({ totalRows: 1 });
    expect(await csvOf(await viewer(), { from: T + 1, to: T + 2000 })).toEqual(['time,a,b', expect.stringMatching(/:00\.5.*,,on$/)]);
    const every = { ms: 60_000, take: 'mean' } as const;
    const chunks = journalChunks({ journal, layout: await journal.layout(), every, zone: null, nameOf: ({ id }) => id }, 1, {
      from: T,
      to: T + HOUR,
    });
    const thinned = new Viewer({ ...(await journalSubject(journal)), chunks });
    expect((await thinned.rows(page)).rows).toEqual([['2026-01-05T00:00:00Z', '2.0', 'on']]);
  });

  test('draws a held value for as long as it held, and weights it by that time', async () => {
    const { writer, viewer } = source();
    const batch = writer.batch();
    const ns = (hour: number) => BigInt(T + hour * HOUR) * NS_PER_MS;
    for (const [from, to, value] of [
      [0, 3, 10],
      [4, 5, 50],
    ] as const) {
      batch.add(named('a'), T + from * HOUR, 0, value);
      batch.hold(named('a'), { fromNs: ns(from), toNs: ns(to), value }, false);
    }
    await writer.store(batch);
    const { mean, statistics } = await traceOf(await viewer(), all, 100, 'a');
    expect(mean.filter((value, index) => value !== mean[index - 1])).toEqual([10, null, 50]);
    expect(statistics).toMatchObject({ count: 2, mean: expect.closeTo(20), coverage: 80 });
    expect((await traceOf(await viewer(), { from: T + 10, to: T + 20 }, 100, 'a')).statistics).toMatchObject({ mean: 10, coverage: 100 });
  });
});

test('recognises a column that counts the rows, also if it restarts or falls', async () => {
  const plain = { ...heat, unit: '' };
  const columns = [(row: number) => row % 30, (row: number) => 500 - row, (row: number) => row % 3, (row: number) => row];
  const cells = columns.map((cell) => integers(counted(100).map(cell)));
  const { viewer, close } = await openTableViewer(await stored([plain, plain, plain, heat], cells));
  onTestFinished(close);
  expect(viewer.describe().series.map(({ countsRows }) => countsRows)).toEqual([true, true, undefined, undefined]);
});
