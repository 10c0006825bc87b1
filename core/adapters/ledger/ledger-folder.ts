/** Opens, replaces and copies the ledger's folder. */

import { existsSync } from 'node:fs';
import { isAppError } from '../../base/app-error.ts';
import type { LedgerStore, StoreView } from '../../ledger/ledger-store.ts';
import { renameDurably, writing } from '../system/atomic-file.ts';
import { inBatches } from './checked-store.ts';
import { adoptCopy } from './copy-folder.ts';
import { openLevelLedgerStore } from './level-ledger-store.ts';

/**
 * Opens the store in a folder, and creates the folder if needed.
 * @throws AppError `LEDGER_FOLDER_LOCKED`, `LEDGER_FOLDER_UNUSABLE`, `LEDGER_STORE_CORRUPT`
 */
export async function openLedgerFolder(folder: string): Promise<LedgerStore> {
  await adoptCopy(folder);
  return openLevelLedgerStore(folder);
}

/**
 * Runs `start`. If the ledger is damaged, this function renames its folder to `<folder>-damaged` and retries with an empty ledger.
 * If `<folder>-damaged` already exists, the function throws instead.
 * Repeated damage suggests a failing disk, which the operator must check.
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

/** Copies a ledger to a new folder. Errors from the source or the target store are passed on to the caller. */
export async function copyLedger(ledger: StoreView, folder: string): Promise<void> {
  const copy = await openLevelLedgerStore(folder);
  try {
    await inBatches(ledger, (entries) => copy.write(entries));
  } finally {
    await copy.close();
  }
}
