/**
 * Names, reads and writes the Parquet files of the Delta Lake table in which a subscriber collects a machine's readings.
 * The readings arrive one *period* at a time, such as each hour. Each period starts as one file, and such files may be merged later.
 * The table of a *fleet* holds the periods of many machines.
 */
import { createHash, randomUUID } from 'node:crypto';
import { type AsyncBuffer, type ColumnData, parquetMetadataAsync, parquetRead } from 'hyparquet';
import { isAppError, isCancelled } from '../../../base/app-error.ts';
import { parquetOfValues, type Values } from '../../../platform/tables/export/parquet.ts';
import { compressors } from '../../../platform/tables/import/parquet/pages.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import { type HeldColumn, MACHINE_COLUMN, TIME_COLUMN } from './columns.ts';
import type { Add } from './delta-actions.ts';
import { namesOf, Statistics } from './delta-schema.ts';
import { FilePeriods, type MachinePeriod, MachinePeriods } from './machine-periods.ts';
import { type GrowingTarget, machineKey } from './shapes.ts';
import type { StoredFile, TableAccess, TableStore } from './store.ts';

/** Some rows, column by column. The first column has the times in microseconds. In a fleet, the second has the machines. */
type Block = readonly (readonly unknown[])[];

export interface Content {
  readonly sha256: string | null;
  readonly periods: FilePeriods;
}

export interface DataFile extends Content {
  readonly stored: StoredFile;
  readonly add: Add;
}

export class DamagedFile extends Error {
  readonly file: StoredFile;

  constructor(file: StoredFile, cause?: unknown) {
    super(`${file.name} is damaged`, { cause });
    this.file = file;
  }
}

export const mergedFileName = ({ first, last }: FilePeriods) => `periods-${first}-${last}-${randomUUID().slice(0, 8)}.parquet`;
export const isMerged = (name: string) => /^periods-\d+-\d+-[\da-f]{8}\.parquet$/.test(name);

const PERIOD_FILE = /^period-(\d{10})(?:-([\da-f]{16}))?(?:-r(\d{1,3}))?\.parquet$/;
export const isPeriodFile = (name: string) => PERIOD_FILE.test(name);

export const revisionInName = (name: string) => Number(PERIOD_FILE.exec(name)?.[3] ?? 0);

export function periodsInName(name: string): FilePeriods {
  const [, period, machine = ''] = PERIOD_FILE.exec(name) ?? [];
  return FilePeriods.of(period === undefined ? [] : [[machine, Number(period)]]);
}

/** Whether the name shows that the file has all rows of its periods. Files that other programs wrote may hold only a part of a period. */
export const hasWholePeriods = (name: string) => isMerged(name) || isPeriodFile(name);

/** A file up to this size is read with one request. */
const PIECE_BYTES = 8 * 2 ** 20;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const parsers = {
  timestampFromMilliseconds: (time: bigint) => time * 1000n,
  timestampFromMicroseconds: (time: bigint) => time,
  timestampFromNanoseconds: (time: bigint) => time / 1000n,
  stringFromBytes: (bytes: Uint8Array) => bytes && decoder.decode(bytes),
};

export async function hashOf(store: TableStore, { name, size }: StoredFile): Promise<string> {
  const hash = createHash('sha256');
  for (let start = 0; start < size; start += PIECE_BYTES)
    hash.update(await store.readRange(name, start, Math.min(size, start + PIECE_BYTES)));
  return hash.digest('hex');
}

async function bufferOf(store: TableStore, { name, size }: StoredFile): Promise<AsyncBuffer> {
  const slice = async (start: number, end = size) =>
    new Uint8Array(start < Math.min(end, size) ? await store.readRange(name, start, end) : []).buffer;
  return size <= PIECE_BYTES ? slice(0) : { byteLength: size, slice };
}

/** Yields one block for each row group. A column that the file lacks is null. @throws DamagedFile */
async function* readBlocks(store: TableStore, stored: StoredFile, columns: readonly HeldColumn[]): AsyncGenerator<Block> {
  const names = namesOf(columns);
  try {
    const file = await bufferOf(store, stored);
    const metadata = await parquetMetadataAsync(file);
    const present = names.filter((name) => metadata.schema.slice(1).some((element) => element.name === name));
    let rowEnd = 0;
    for (const group of metadata.row_groups) {
      const rowStart = rowEnd;
      rowEnd += Number(group.num_rows);
      const chunks: ColumnData[] = [];
      await parquetRead({
        file,
        metadata,
        columns: present,
        rowStart,
        rowEnd,
        compressors,
        parsers,
        onChunk: (chunk) => chunks.push(chunk),
      });
      const block = names.map((name) => (present.includes(name) ? [] : new Array<unknown>(rowEnd - rowStart).fill(null)));
      for (const { columnName, columnData } of chunks) {
        const values = block[names.indexOf(columnName)] ?? [];
        for (const value of columnData) values.push(value);
      }
      if (block.some(({ length }) => length !== rowEnd - rowStart) || block[0]?.some((time) => typeof time !== 'bigint'))
        throw new Error('the row group lacks values');
      yield block;
    }
  } catch (error) {
    // Rethrow errors of the disk or bucket, because they do not mean that the file is damaged.
    throw isAppError(error) || isCancelled(error) || 'syscall' in Object(error) ? error : new DamagedFile(stored, error);
  }
}

/** Returns a function that finds a row's machine and period. It caches the last period, because consecutive rows usually share it. */
function periodFinder({ cadence, fleet }: GrowingTarget): (block: Block, row: number) => MachinePeriod {
  const keys = new Map<string, string>();
  let period = 0;
  let range = { fromMs: 0, toMs: 0 };
  return (block, row) => {
    const ms = Number((block[0]?.[row] as bigint) / 1000n);
    if (ms < range.fromMs || ms >= range.toMs) {
      period = periodAt(cadence, ms);
      range = periodRange(cadence, period);
    }
    const name = fleet ? block[1]?.[row] : '';
    if (typeof name !== 'string' || period < 0) throw new RangeError('the row has no machine or no period');
    return [keys.getOrInsertComputed(name, machineKey), period];
  };
}

/** Yields the rows of `sources` that belong to `periods`. @throws DamagedFile */
export async function* rowsOf(
  { store, target, signal }: TableAccess,
  sources: readonly DataFile[],
  columns: readonly HeldColumn[],
  periods: FilePeriods,
): AsyncGenerator<Block> {
  const periodOf = periodFinder(target);
  const selectedPeriods = new MachinePeriods().add(periods.values());
  for (const { stored, sha256, periods: periodsInFile } of sources) {
    if (sha256 !== null && sha256 !== (await hashOf(store, stored))) throw new DamagedFile(stored);
    const isWhole = periodsInFile.values().every((period) => selectedPeriods.has(period));
    for await (const block of readBlocks(store, stored, columns)) {
      signal?.throwIfAborted();
      const isSelected = isWhole ? undefined : block[0]?.map((_, row) => selectedPeriods.has(periodOf(block, row)));
      if (isSelected === undefined) yield block;
      else if (isSelected.includes(true)) yield block.map((values) => values.filter((_, row) => isSelected[row]));
    }
  }
}

/** Decodes the time and `columns`, and finds the file's periods by its rows. Returns null for a damaged file. */
export async function scanFile(
  { store, target, signal }: TableAccess,
  stored: StoredFile,
  columns: readonly HeldColumn[] = target.fleet ? [MACHINE_COLUMN] : [],
): Promise<DataFile | null> {
  const periodOf = periodFinder(target);
  const periods = new MachinePeriods();
  const statistics = new Statistics();
  try {
    for await (const block of readBlocks(store, stored, columns)) {
      signal?.throwIfAborted();
      const times = block[0] as bigint[];
      statistics.count(times);
      for (let row = 0; row < times.length; row++) {
        const [machine, period] = periodOf(block, row);
        periods.of(machine).add(period);
      }
    }
    return dataFile(stored, await hashOf(store, stored), statistics, periods.packed());
  } catch (error) {
    // A RangeError means damage too, such as a time outside the range of valid dates.
    if (error instanceof DamagedFile || error instanceof RangeError) return null;
    throw error;
  }
}

export async function writeDataFile(
  store: TableStore,
  { name, periods }: { readonly name: string; readonly periods: FilePeriods },
  columns: readonly HeldColumn[],
  blocks: AsyncIterable<Values>,
): Promise<DataFile> {
  const hash = createHash('sha256');
  const statistics = new Statistics();
  const layout = {
    columns: [TIME_COLUMN, ...columns.map((column) => ({ ...column, decimals: 0, rounded: false }))],
    names: namesOf(columns),
    long: [],
  };
  const counted = observed(blocks, ([times]) => statistics.count(times as Iterable<bigint>));
  const pieces = observed(parquetOfValues(layout, counted, { doubles: true }), (piece) => hash.update(piece));
  const stored = await store.write(name, pieces);
  return dataFile(stored, hash.digest('hex'), statistics, periods);
}

async function* observed<Item>(items: AsyncIterable<Item>, observe: (item: Item) => void): AsyncGenerator<Item> {
  for await (const item of items) {
    observe(item);
    yield item;
  }
}

function dataFile(stored: StoredFile, sha256: string, statistics: Statistics, periods: FilePeriods): DataFile {
  const { name, size, modifiedMs: modificationTime } = stored;
  const path = name.split('/').map(encodeURIComponent).join('/');
  const add = { path, partitionValues: {}, size, modificationTime, dataChange: true, stats: String(statistics), tags: { sha256 } };
  return { stored, add, sha256, periods };
}
