/** Finds damage that would make LevelDB abort the process at each start, fail without naming it, or delete the ledger. */
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextEvents } from 'node:timers/promises';
import { ifWritable, renameDurably, unlessMissing, writing } from '../system/atomic-file.ts';
import { loadTableCheck } from './level-table.ts';

/** An empty file with this prefix and the time exists while a process has the store open. */
const openPrefix = 'OPEN-';
const crashLoop = { runs: 2, withinMs: 3_600_000 };

/** If the folder cannot be read, LevelDB creates it or reports the reason. */
const namesIn = (folder: string): Promise<string[]> => readdir(folder).catch(() => []);

/** Without the file `CURRENT`, LevelDB would begin a new store and delete the tables. */
export async function lacksCurrent(folder: string): Promise<boolean> {
  const names = await namesIn(folder);
  return !names.includes('CURRENT') && names.some((name) => /\.(ldb|log)$/.test(name));
}

export async function lacksManifest(folder: string): Promise<boolean> {
  const names = await namesIn(folder);
  const current = await readFile(join(folder, 'CURRENT'), 'latin1').catch(() => undefined); // the caller reports LevelDB's own error
  return current !== undefined && names.length > 0 && !names.includes(current.slice(0, -1));
}

/** Call it before LevelDB opens the folder, and call its result after closing. After repeated crashes, it verifies all tables. */
export async function guardAgainstCrashLoop(folder: string): Promise<() => Promise<void>> {
  const names = await namesIn(folder);
  if (names.length === 0) return async () => undefined;
  const remove = (name: string) => ifWritable(() => rm(join(folder, name), { force: true }));
  const crashed = names.filter((name) => name.startsWith(openPrefix));
  const recent = crashed.filter((name) => Math.abs(Date.now() - Number(name.slice(openPrefix.length))) < crashLoop.withinMs);
  const isLoop = recent.length >= crashLoop.runs;
  if (isLoop) await hideDamagedTables(names.filter((name) => name.endsWith('.ldb')).map((name) => join(folder, name)));
  for (const name of crashed) if (isLoop || !recent.includes(name)) await remove(name);
  const own = `${openPrefix}${Date.now()}`;
  await ifWritable(() => writeFile(join(folder, own), ''));
  return () => remove(own);
}

/** Only LevelDB knows which tables it needs. If it misses one, it reports corruption without reading any. */
async function hideDamagedTables(paths: readonly string[]): Promise<void> {
  const stateOf = await loadTableCheck();
  for (const path of paths) {
    await writing(path, async () => {
      if (stateOf(path) === 'damaged') await renameDurably(path, `${path}.damaged`).catch(unlessMissing);
    });
    await nextEvents();
  }
}
