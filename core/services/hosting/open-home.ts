/** Helpers that open a home for one piece of work, and close it afterwards even if the work fails. */
import { readdirSync } from 'node:fs';
import { homeDocuments } from '../../adapters/home/home-documents.ts';
import { lockFileName } from '../../adapters/home/home-lock.ts';
import { HomeStore, homeExists } from '../../adapters/home/home-store.ts';
import { partialSuffix } from '../../adapters/system/atomic-file.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import type { Documents } from '../../sharing/documents/documents.ts';

export async function closing<Open extends Pick<HomeStore, 'close'>, Result>(opened: Open, work: (opened: Open) => Promise<Result>) {
  try {
    return await work(opened);
  } finally {
    await opened.close();
  }
}

export async function withDocuments<Result>(opening: Promise<HomeStore>, work: (documents: Documents) => Promise<Result>) {
  return closing(await opening, (store) => work(homeDocuments(store)));
}

/**
 * Creates and opens a new home.
 * Refuses an existing home, unless it contains only the `unfinished` files that an interrupted creation leaves behind.
 */
export async function openNewHome(home: string, lock: DocumentLock, unfinished: readonly string[]): Promise<HomeStore> {
  const isLeftOver = (name: string) => unfinished.includes(name) || name.startsWith(lockFileName) || name.endsWith(partialSuffix);
  if ((await HomeStore.exists(home)) && !readdirSync(home).every(isLeftOver)) throw homeExists(home);
  return HomeStore.openOrCreate(home, lock);
}
