/**
 * The folder of a ledger, and the one beside it in which a copy of the others' ledger is made. A whole copy gets a name of its own in one
 * rename; from then on the next start puts it in the place of the ledger, however often it is interrupted. Before, a start removes it.
 */

import { existsSync } from 'node:fs';
import { rm, statfs } from 'node:fs/promises';
import { AppError, isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { LedgerCopy, type LedgerCopyOptions } from '../../ledger/ledger-copy.ts';
import { type LedgerStore, pendingRange, type StoreView } from '../../ledger/ledger-store.ts';
import { mempoolTransactionsMax } from '../../ledger/limits.ts';
import { flushFolder, renameDurably, writing } from '../system/atomic-file.ts';
import { inBatches } from './checked-store.ts';
import { openLevelLedgerStore } from './level-ledger-store.ts';

/** Bytes that a copy leaves free on the disk: the ledger and the vote log go on being written, and a validator that cannot write them ends. */
const freeBytesMin = 536_870_912;

const unfinished = (folder: string): string => `${folder}-copy`;
const whole = (folder: string): string => `${folder}-next`;

/** Opens the store in a folder, which is made if it does not exist. Errors: LEDGER_FOLDER_LOCKED, LEDGER_FOLDER_UNUSABLE, LEDGER_STORE_CORRUPT. */
export async function openLedgerFolder(folder: string): Promise<LedgerStore> {
  if (existsSync(whole(folder))) {
    await rm(folder, { recursive: true, force: true });
    await renameDurably(whole(folder), folder);
  }
  await rm(unfinished(folder), { recursive: true, force: true });
  return openLevelLedgerStore(folder);
}

/**
 * Starts on the ledger, or on an empty one if that is damaged. The damaged folder is kept under another name. While it is there, more damage
 * is an error: a failing disk needs a person.
 */
export async function replacingDamaged<Started>(
  folder: string,
  start: () => Promise<Started>,
  onKept: (folder: string) => void,
): Promise<Started> {
  try {
    return await start();
  } catch (error) {
    const kept = `${folder}-damaged`;
    if (!isAppError(error, 'LEDGER_STORE_CORRUPT') || existsSync(kept)) throw error;
    await writing(kept, () => renameDurably(folder, kept));
    onKept(kept);
    return start();
  }
}

/** Writes all of a ledger to a new folder. Errors: those of its writes. */
export async function copyLedger(ledger: StoreView, folder: string): Promise<void> {
  const copy = await openLevelLedgerStore(folder);
  try {
    await inBatches(ledger, (entries) => copy.write(entries));
  } finally {
    await copy.close();
  }
}

interface CopyFolderOptions extends Omit<LedgerCopyOptions, 'store'> {
  /** For tests: {@link freeBytesMin}. */
  readonly freeBytesMin?: number;
}

/** A copy of a ledger beside its folder. */
export class CopyFolder {
  readonly #folder: string;
  readonly #options: CopyFolderOptions;
  #freeBytesMin: number;
  #begun: { readonly store: LedgerStore; readonly copy: LedgerCopy | null } | null = null;

  constructor(folder: string, options: CopyFolderOptions) {
    this.#folder = folder;
    this.#options = options;
    this.#freeBytesMin = options.freeBytesMin ?? freeBytesMin;
  }

  /** Begins a copy with the blocks of the present ledger; null if it is not wanted any more. Errors, also of its writes: DISK_FULL. */
  async begin(present: LedgerStore, isWanted: () => boolean): Promise<LedgerCopy | null> {
    await this.discard();
    const opened = await openLevelLedgerStore(unfinished(this.#folder));
    const write: LedgerStore['write'] = async (writes) => {
      await requireRoom(this.#folder, this.#freeBytesMin);
      await opened.write(writes);
    };
    const store = { ...opened, write };
    this.#begun = { store, copy: null };
    const own = present.freeze();
    try {
      const copy = await LedgerCopy.begin({ ...this.#options, store }, own, isWanted);
      this.#begun = { store, copy };
      return copy;
    } finally {
      await own.close();
    }
  }

  async discard(): Promise<void> {
    await this.#begun?.store.close();
    this.#begun = null;
    await rm(unfinished(this.#folder), { recursive: true, force: true });
  }

  /** Has the whole copy, with what waits in the present ledger, take the place of that when it is opened next. */
  async finish(present: LedgerStore): Promise<void> {
    if (this.#begun === null || this.#begun.copy === null) return;
    const { store, copy } = this.#begun;
    // What is whole takes the place of the other ledger, and needs hardly more room.
    this.#freeBytesMin = 0;
    const waiting = await present.scan({ ...pendingRange, limit: mempoolTransactionsMax + 1 });
    await copy.finish(waiting.map(([key, value]) => ({ key, value })));
    await store.close();
    this.#begun = null;
    await flushFolder(unfinished(this.#folder));
    await renameDurably(unfinished(this.#folder), whole(this.#folder));
  }
}

async function requireRoom(folder: string, bytes: number): Promise<void> {
  const disk = await statfs(folder);
  if (disk.bavail * disk.bsize >= bytes) return;
  throw new AppError(
    'DISK_FULL',
    {
      what: say`A copy of the others' ledger would leave less than ${bytes} bytes free on the disk of ${folder}.`,
      consequence: 'The copy was given up. The ledger that is there goes on block by block.',
      remedy: 'If that takes too long, free space and start the validator again.',
    },
    { data: { path: folder, bytes } },
  );
}
