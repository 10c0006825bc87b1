/** Implements the ledger's store with LevelDB. Each write is one atomic batch, and resolves only after it is synced to disk. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { corruptStore } from '../../ledger/head-record.ts';
import type { CheckedStore, StoreView } from '../../ledger/ledger-store.ts';
import { flushFolder } from '../system/atomic-file.ts';
import { checkedStore, type PlainStore, type Table } from './checked-store.ts';
import { isTableIntact } from './level-table.ts';

type Snapshot = ReturnType<ClassicLevel['snapshot']>;

const cacheBytes = 67_108_864;
const writeBufferBytes = 16_777_216;

/**
 * Opens the store in a folder, and creates the folder if needed.
 * A store that an older program wrote is read once in full. Meanwhile, `onUpgrade` receives the number of entries read.
 * @throws AppError `LEDGER_FOLDER_LOCKED`, `LEDGER_FOLDER_UNUSABLE`, `LEDGER_PLATFORM_UNSUPPORTED`, `LEDGER_STORE_CORRUPT`
 */
export async function openLevelLedgerStore(folder: string, onUpgrade?: (entries: number) => void): Promise<CheckedStore> {
  const plain = await openLevel(folder);
  return checkedStore(plain, () => damaged(folder), onUpgrade).catch(async (error: unknown) => {
    await plain.close();
    throw error;
  });
}

/** Opens the raw store, without checksums. */
export async function openLevel(folder: string): Promise<PlainStore> {
  const level = await loadLevel();
  const database = new level.ClassicLevel<Uint8Array, Uint8Array>(folder, {
    keyEncoding: 'view',
    valueEncoding: 'view',
    cacheSize: cacheBytes,
    writeBufferSize: writeBufferBytes,
  });
  try {
    await database.open();
  } catch (error) {
    throw openingError(folder, error);
  }
  const view = (snapshot?: Snapshot): Omit<StoreView, 'close'> => ({
    get: (key) => {
      try {
        // Without options, the library takes a faster path.
        return snapshot === undefined ? database.getSync(key) : database.getSync(key, { snapshot });
      } catch (error) {
        throw readingError(folder, error);
      }
    },
    scan: async ({ from, to, limit, bytesMax }) => {
      try {
        const range = { gte: from, lt: to, limit, snapshot };
        if (bytesMax === undefined) return await database.iterator(range).all();
        const iterator = database.iterator({ ...range, highWaterMarkBytes: bytesMax });
        try {
          return await iterator.nextv(limit);
        } finally {
          await iterator.close();
        }
      } catch (error) {
        throw readingError(folder, error);
      }
    },
  });
  return {
    ...view(),
    write: async (writes) => {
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
        throw new AppError(
          'LEDGER_DISK_FAILED',
          {
            what: 'The ledger could not be written to the disk.',
            consequence: 'This validator stops without saving the last block. All confirmed blocks are safe.',
            remedy: 'Free some disk space or repair the disk, then start the validator again.',
          },
          { cause: error },
        );
      }
    },
    freeze: () => {
      const snapshot = database.snapshot();
      return { ...view(snapshot), close: () => snapshot.close() };
    },
    tables: () => tablesOf(folder, () => database.getProperty('leveldb.sstables')),
    close: () => database.close(),
  };
}

/** `list` returns a line for each table in use: ` NUMBER:BYTES['FIRST KEY' @ 1 : 1 .. 'LAST KEY' @ 2 : 1]`. */
function tablesOf(folder: string, list: () => string): Table[] {
  return [...list().matchAll(/^ (\d+):\d+\[(.*)/gm)].map(([line, number = '', keys = '']) => ({
    isMixed: !keys.startsWith("'\\xff") && keys.includes(" .. '\\xff"),
    isIntact: async () => {
      try {
        return await isTableIntact(await readFile(join(folder, `${number.padStart(6, '0')}.ldb`)));
      } catch (error) {
        // A compaction may have replaced the table meanwhile.
        if (!list().includes(line)) return true;
        const { code } = causeOf(error);
        if (code === 'ENOENT' || code === 'EIO') return false;
        throw error;
      }
    },
  }));
}

/** Some platforms have no binary of LevelDB. Every role but the validator works there. */
async function loadLevel() {
  try {
    return await import('classic-level');
  } catch (cause) {
    throw new AppError(
      'LEDGER_PLATFORM_UNSUPPORTED',
      {
        what: say`The database of validators cannot be loaded on this system (${process.platform}, ${process.arch}).`,
        consequence: 'The validator did not start and nothing was changed.',
        remedy: 'Install Vouchsafe again. On Windows, use Node for x64, also on ARM. On Linux, use a current distribution with glibc.',
      },
      { cause },
    );
  }
}

/**
 * If a read error indicates damaged files, converts that error to `LEDGER_STORE_CORRUPT`.
 * LevelDB opens most files only when it needs them, so any read can reveal damage.
 */
function readingError(folder: string, error: unknown): unknown {
  return causeOf(error).code === 'LEVEL_CORRUPTION' ? damaged(folder) : error;
}

function damaged(folder: string): AppError {
  return corruptStore(say`The database files in ${folder} are damaged.`);
}

function causeOf(error: unknown): { readonly cause: unknown; readonly code: unknown } {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return { cause, code: cause instanceof Error && 'code' in cause ? cause.code : undefined };
}

function openingError(folder: string, error: unknown): AppError {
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
  if (code === 'LEVEL_CORRUPTION') return damaged(folder);
  return new AppError(
    'LEDGER_FOLDER_UNUSABLE',
    {
      what: say`The ledger folder ${folder} cannot be opened (${cause instanceof Error ? cause.message : String(cause)}).`,
      consequence: 'The validator did not start and nothing was changed.',
      remedy: 'Check that the folder can be written by this user and that the disk has room.',
    },
    { data: { folder }, cause: error },
  );
}
