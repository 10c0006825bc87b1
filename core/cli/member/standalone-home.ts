/** Implements `vouchsafe init`, which creates a standalone home, and the steps with which such a home joins a network later. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parsePhrase } from '../../crypto/key-derivation.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { documentFile, HomeStore, homeExists } from '../../platform/home/home-store.ts';
import { identityDocument } from '../../platform/member/home/person-home.ts';
import { networkFileName } from '../../platform/network-file/folders.ts';
import { ensureCurrentFormat } from '../../program/home/current-format.ts';
import { type HomeOptions, newLockOf } from '../homes/unlock.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print, printError } from '../output/output.ts';
import { showMigration } from '../output/progress.ts';

export async function init(options: HomeOptions): Promise<void> {
  const { home } = options;
  const lock = await newLockOf(options, 'New passphrase for this home: ');
  const { createMemberHome } = await import('../../program/home/home-opening.ts');
  const { openHome, phrase } = await createMemberHome({ home, lock, networkFile: null });
  await openHome.close();
  addResult('init', { home, phrase });
  print('Write these 24 words down and keep them secret. They become your identity when you join a network:', '', `  ${phrase}`, '');
  print('The words cannot restore your datasets, because those are only on this computer. Only a backup can restore them.');
  print(`Import a file with: ${command('dataset import FILE', home)}`, `Save a backup with: ${command('backup save FILE', home)}`);
}

/** Whether the folder has an identity, but no network file. This needs no passphrase. */
export function looksStandalone(home: string): boolean {
  return existsSync(join(home, documentFile(identityDocument.name))) && !existsSync(join(home, networkFileName));
}

/** Whether an invitation's network must be joined first, because the folder has no home or a standalone one. */
export async function mustJoin(home: string): Promise<boolean> {
  return !(await HomeStore.exists(home)) || looksStandalone(home);
}

interface Joining {
  readonly home: string;
  readonly lock: DocumentLock;
  readonly networkFile: string;
  readonly phrase?: string;
}

/**
 * Gives a standalone home its network. Returns false if the folder has no such home.
 * @throws AppError `NETWORK_FILE_*`, and `HOME_EXISTS` if the user has entered another phrase than the home's
 */
export async function attachIfStandalone({ home, lock, networkFile, phrase }: Joining): Promise<boolean> {
  if (!(await HomeStore.exists(home))) return false;
  await using store = await HomeStore.open(home, lock);
  await ensureCurrentFormat(store, { onMigrating: showMigration, onUnreadable: printError });
  const documents = homeDocuments(store);
  const identity = await documents.load(identityDocument);
  if (identity?.networkSigner !== null) return false;
  if (phrase !== undefined && parsePhrase(phrase) !== identity.phrase) throw homeExists(home);
  await (await import('../../platform/member/home/home-opening.ts')).attachNetwork({ home, documents }, networkFile);
  return true;
}
