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

const linesOf = (file: string) => readFileSync(file, 'utf8').trim().split(/\r?\n/);

export async function readTable(path: string): Promise<Row[]> {
  return path.endsWith('.csv') ? readCsv(path) : readDelta(path);
}

function readCsv(path: string): Row[] {
  const [names = [], ...lines] = existsSync(path) ? linesOf(path).map((line) => line.split(',')) : [];
  const titles = names.slice(1).map((name) => name.split(' ')[0]);
  return lines.map(([time = '', ...cells]) => ({
    ms: Date.parse(time),
    cells: Object.fromEntries(cells.flatMap((cell, place) => (cell === '' ? [] : [[titles[place], Number(cell)]]))),
  }));
}

async function readDelta(path: string): Promise<Row[]> {
  const log = join(path, '_delta_log');
  const names = existsSync(log) ? readdirSync(log).sort() : [];
  const checkpoint = names.findLast((name) => name.endsWith('.checkpoint.parquet'));
  const actions = checkpoint === undefined ? [] : await parquetReadObjects({ file: await asyncBufferFromFile(join(log, checkpoint)) });
  const first = checkpoint === undefined ? 0 : Number.parseInt(checkpoint, 10) + 1;
  const commits = names.filter((name) => /^\d+\.json$/.test(name) && Number.parseInt(name, 10) >= first);
  for (const line of commits.flatMap((name) => linesOf(join(log, name)))) actions.push(JSON.parse(line));
  const files = new Set<string>();
  for (const { add, remove } of actions) {
    if (add) files.add(add.path);
    if (remove) files.delete(remove.path);
  }
  const rows: Row[] = [];
  for (const name of files)
    for (const { time, ...cells } of await parquetReadObjects({
      file: await asyncBufferFromFile(join(path, decodeURIComponent(name))),
      compressors,
    }))
      rows.push({ ms: Number(time), cells: Object.fromEntries(Object.entries(cells).filter(([, cell]) => cell !== null)) });
  return rows;
}
