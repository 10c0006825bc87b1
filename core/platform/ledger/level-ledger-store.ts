/**
 * Implements the key-value store of a validator's ledger (its blocks and state) with LevelDB. Each write is one atomic batch, and resolves
 * only after it is synced to disk. This file also turns LevelDB's errors into AppErrors that distinguish damaged data from a failing disk.
 * "Tables" are LevelDB's data files.
 */

import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import { AppError } from '../../base/app-error.ts';
import { fileAdvice, reasonOf } from '../../base/file-failure.ts';
import { say } from '../../base/sentence.ts';
import { corruptStore } from '../../ledger/head-record.ts';
import type { CheckedStore, StoreView } from '../../ledger/ledger-store.ts';
import { flushFolder } from '../system/atomic-file.ts';
import { checkedStore, type PlainStore, type Table } from './checked-store.ts';
import { ledgerRange } from './entry-checksums.ts';
import { noteUpgrade } from './ledger-notes.ts';
import { guardAgainstCrashLoop, lacksCurrent, lacksManifest } from './level-folder.ts';
import { loadTableCheck, type TableCheck } from './level-table.ts';

type Snapshot = ReturnType<ClassicLevel['snapshot']>;

interface LevelStore extends PlainStore {
  /** Estimates the size on disk of the ledger's entries below `key`. */
  bytesBelow(key: Uint8Array): Promise<number>;
}

const cacheBytes = 67_108_864;
const writeBufferBytes = 16_777_216;

/**
 * Opens the store in a folder, and creates the folder if needed.
 * A store from an older version of Vouchsafe is upgraded first, which reads it in full. `onUpgrade` receives the progress in percent.
 * @throws AppError `LEDGER_FOLDER_LOCKED`, `LEDGER_FOLDER_UNUSABLE`, `LEDGER_PLATFORM_UNSUPPORTED`, `LEDGER_STORE_CORRUPT`
 */
export async function openLevelLedgerStore(folder: string, onUpgrade?: (percent: number) => void): Promise<CheckedStore> {
  const plain = await openLevel(folder);
  let reported = -1;
  const report = async (next: Uint8Array): Promise<void> => {
    const fraction = (await plain.bytesBelow(next)) / Math.max(1, await plain.bytesBelow(ledgerRange.to));
    const percent = Math.min(100, Math.floor(100 * fraction));
    if (percent <= reported) return;
    reported = percent;
    await noteUpgrade(folder, percent);
    onUpgrade?.(percent);
  };
  try {
    const store = await checkedStore(plain, () => damaged(folder), report);
    await noteUpgrade(folder, null);
    return store;
  } catch (error) {
    await plain.close();
    throw error;
  }
}

async function openDatabase(folder: string) {
  const level = await loadLevel();
  if (await lacksCurrent(folder)) throw damaged(folder);
  const endGuard = await guardAgainstCrashLoop(folder);
  const database = new level.ClassicLevel<Uint8Array, Uint8Array>(folder, {
    keyEncoding: 'view',
    valueEncoding: 'view',
    cacheSize: cacheBytes,
    writeBufferSize: writeBufferBytes,
  });
  try {
    await database.open();
  } catch (error) {
    await endGuard();
    throw await openingError(folder, error);
  }
  return { database, close: () => database.close().then(endGuard) };
}

/** Opens the raw store, without checksums. */
export async function openLevel(folder: string): Promise<LevelStore> {
  const checkTable = await loadTableCheck();
  const { database, close } = await openDatabase(folder);
  const tables = () => tablesOf(folder, () => database.getProperty('leveldb.sstables'), checkTable);
  // Storage failures must become AppErrors, because the EVM treats any other error as a fault of the transaction.
  const readingError = (error: unknown) => {
    if (isDamage(error, tables)) return damaged(folder);
    return String(error).includes('IO error') ? unreadable(folder, error) : error;
  };
  const view = (snapshot?: Snapshot): Omit<StoreView, 'close'> => ({
    get: (key) => {
      try {
        // Without options, the library takes a faster path.
        return snapshot === undefined ? database.getSync(key) : database.getSync(key, { snapshot });
      } catch (error) {
        throw readingError(error);
      }
    },
    scan: async ({ from, to, limit, bytesMax }) => {
      try {
        const range = { gte: from, lt: to, limit, snapshot };
        if (bytesMax === undefined) return await database.iterator(range).all();
        await using iterator = database.iterator({ ...range, highWaterMarkBytes: bytesMax });
        return await iterator.nextv(limit);
      } catch (error) {
        throw readingError(error);
      }
    },
  });
  let writeFailure: AppError | undefined;
  return {
    ...view(),
    write: async (writes) => {
      // After one failed write, refuse all further writes.
      // LevelDB would append to a half-written record, and lose the new batch when it next opens.
      if (writeFailure !== undefined) throw writeFailure;
      try {
        // A chained batch costs less per entry than an array of operations.
        const batch = database.batch();
        for (const { key, value } of writes) {
          if (value === null) batch.del(key);
          else batch.put(key, value);
        }
        await batch.write({ sync: true });
        // On macOS, LevelDB's sync does not flush the drive's cache, but flushing the folder does.
        if (process.platform === 'darwin') await flushFolder(folder);
      } catch (error) {
        writeFailure = isDamage(error, tables) ? damaged(folder) : unwritable(error);
        throw writeFailure;
      }
    },
    freeze: () => {
      const snapshot = database.snapshot();
      return { ...view(snapshot), close: () => snapshot.close() };
    },
    tables,
    bytesBelow: (key) => database.approximateSize(ledgerRange.from, key),
    close,
  };
}

/**
 * Lists the tables that LevelDB uses, sorted by number.
 * `list` returns a line for each table: ` NUMBER:BYTES['FIRST KEY' @ 1 : 1 .. 'LAST KEY' @ 2 : 1]`.
 */
function tablesOf(folder: string, list: () => string, checkTable: TableCheck): Table[] {
  const tables = [...list().matchAll(/^ (\d+):\d+\[(.*)/gm)].map(([line, number = '', keys = '']) => ({
    number: Number(number),
    isMixed: !keys.startsWith("'\\xff") && keys.includes(" .. '\\xff"),
    isIntact: () => {
      try {
        // A table that is not listed any more counts as intact, because a compaction has replaced it.
        return checkTable(join(folder, `${number.padStart(6, '0')}.ldb`)) === 'intact' || !list().includes(line);
      } catch (error) {
        throw unreadable(folder, error);
      }
    },
  }));
  return tables.sort((one, other) => one.number - other.number);
}

/** Loads LevelDB on demand, because some platforms have no binary of it. Everything except the validator still works there. */
async function loadLevel() {
  try {
    return await import('classic-level');
  } catch (cause) {
    throw new AppError(
      'LEDGER_PLATFORM_UNSUPPORTED',
      {
        what: say`The database software that a validator needs cannot be loaded on this system (${process.platform}, ${process.arch}).`,
        consequence: 'The validator did not start and nothing was changed.',
        remedy:
          'Install Vouchsafe again. On Windows, use Node for x64, even on an ARM computer. On Linux, use a current distribution with glibc.',
      },
      { cause },
    );
  }
}

/**
 * Whether an error of LevelDB means that the database is damaged. Any read can reveal damage, and a write reports the damage that a
 * compaction has found. For a missing or truncated table, LevelDB gives only a system error with the file's name, so we check that file.
 */
function isDamage(error: unknown, tables: () => Table[]): boolean {
  const { cause, code } = causeOf(error);
  if (code === 'LEVEL_CORRUPTION') return true;
  const named = /(\d+)\.ldb/.exec(String(cause))?.[1];
  return named !== undefined && tables().some((table) => table.number === Number(named) && !table.isIntact());
}

export function unwritable(cause: unknown): AppError {
  return new AppError(
    'LEDGER_DISK_FAILED',
    {
      what: say`The ledger could not be written (${reasonOf(cause)}).`,
      consequence: 'This validator stops without saving the last block. All confirmed blocks are safe.',
      remedy: say`${fileAdvice(cause)} Then start the validator again.`,
    },
    { cause },
  );
}

function unreadable(folder: string, cause: unknown): AppError {
  return new AppError(
    'LEDGER_DISK_FAILED',
    {
      what: say`The ledger in ${folder} cannot be read (${cause instanceof Error ? cause.message : String(cause)}).`,
      consequence: 'Nothing was changed.',
      remedy: say`${fileAdvice(cause)} Then start the validator again.`,
    },
    { cause },
  );
}

function damaged(folder: string): AppError {
  return corruptStore(say`The database files in ${folder} are damaged.`);
}

function causeOf(error: unknown): { readonly cause: unknown; readonly code: unknown } {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return { cause, code: cause instanceof Error && 'code' in cause ? cause.code : undefined };
}

async function openingError(folder: string, error: unknown): Promise<AppError> {
  const { cause, code } = causeOf(error);
  if (code === 'LEVEL_LOCKED') {
    return new AppError(
      'LEDGER_FOLDER_LOCKED',
      {
        what: say`The ledger folder ${folder} is in use by another process.`,
        consequence: 'Nothing was changed.',
        remedy: 'Stop the other validator, or choose a different folder for this validator.',
      },
      { data: { folder }, cause: error },
    );
  }
  if (code === 'LEVEL_CORRUPTION' || (await lacksManifest(folder))) return damaged(folder);
  return new AppError(
    'LEDGER_FOLDER_UNUSABLE',
    {
      what: say`The ledger folder ${folder} cannot be opened (${cause instanceof Error ? cause.message : String(cause)}).`,
      consequence: 'The validator did not start and nothing was changed.',
      remedy: say`${fileAdvice(cause)} Then start the validator again.`,
    },
    { data: { folder }, cause: error },
  );
}
