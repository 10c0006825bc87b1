/** Reads a buyer's table as another program would. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';

export interface Row {
  readonly ms: number;
  /** The cells that are not empty, by the title of their column. */
  readonly cells: Readonly<Record<string, unknown>>;
}

const namesIn = (folder: string) => (existsSync(folder) ? readdirSync(folder).sort() : []);
const isCommit = (name: string) => /^\d+\.json$/.test(name);
const linesOf = (file: string) => readFileSync(file, 'utf8').trim().split(/\r?\n/);

export async function readTable(path: string): Promise<Row[]> {
  return path.endsWith('.csv') ? readCsv(path) : readDelta(path);
}

function readCsv(path: string): Row[] {
  const [names = [], ...lines] = existsSync(path) ? linesOf(path).map((line) => line.split(',')) : [];
  const titles = names.slice(1).map((name) => name.split(' ')[0]);
  return lines.map(([time = '', ...cells]) => ({
    ms: Date.parse(time),
    cells: Object.fromEntries(cells.flatMap((cell, index) => (cell === '' ? [] : [[titles[index], Number(cell)]]))),
  }));
}

/** Returns the files that hold the table's rows. Those that a compaction has replaced stay in the folder for a week, and do not count. */
export async function dataFilesOf(path: string): Promise<string[]> {
  if (path.endsWith('.csv')) return [path];
  const log = join(path, '_delta_log');
  const names = namesIn(log);
  const checkpoint = names.findLast((name) => name.endsWith('.checkpoint.parquet'));
  const actions = checkpoint === undefined ? [] : await parquetReadObjects({ file: await asyncBufferFromFile(join(log, checkpoint)) });
  const first = checkpoint === undefined ? 0 : Number.parseInt(checkpoint, 10) + 1;
  const commits = names.filter((name) => isCommit(name) && Number.parseInt(name, 10) >= first);
  for (const line of commits.flatMap((name) => linesOf(join(log, name)))) actions.push(JSON.parse(line));
  const files = new Set<string>();
  for (const { add, remove } of actions) {
    if (add) files.add(add.path);
    if (remove) files.delete(remove.path);
  }
  return [...files].map((name) => join(path, decodeURIComponent(name)));
}

async function readDelta(path: string): Promise<Row[]> {
  const rows: Row[] = [];
  for (const file of await dataFilesOf(path))
    for (const { time, ...cells } of await parquetReadObjects({ file: await asyncBufferFromFile(file), compressors }))
      rows.push({ ms: Number(time), cells: Object.fromEntries(Object.entries(cells).filter(([, cell]) => cell !== null)) });
  return rows;
}

/** Returns when a compaction replaced each file. A repair can bring a file's name back into the table. */
export function replacedFilesOf(path: string): Map<string, number> {
  const log = join(path, '_delta_log');
  const replaced = new Map<string, number>();
  for (const line of namesIn(log)
    .filter(isCommit)
    .flatMap((name) => linesOf(join(log, name)))) {
    const { add, remove } = JSON.parse(line);
    if (add) replaced.delete(join(path, add.path));
    if (remove?.dataChange === false) replaced.set(join(path, remove.path), remove.deletionTimestamp);
  }
  return replaced;
}
