/** Opens the home of a network's operator, and stores its keys. */

import { join } from 'node:path';
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import { closing, withDocuments } from '../../platform/hosting/open-home.ts';
import { singleDocument } from '../../platform/rules/documents/documents.ts';
import { retry } from '../../platform/system/polling.ts';
import { systemRandom } from '../../platform/system/system-random.ts';

/** A command waits this long for another one that has the operator's home open. */
const HOME_WAIT_MS = 15_000;

const operatorSchema = z.strictObject({
  version: z.literal(1),
  /** The Ed25519 key that signs the network file. */
  networkKey: hexOfLength(32),
  /** The Ed25519 key that signs the operator's requests to the key service (PKG). */
  decisionKey: hexOfLength(32),
  /** The secp256k1 key of the treasury account, which also deploys the contracts. */
  treasuryKey: hexOfLength(32),
});
const operatorDocument = singleDocument('operator', operatorSchema);

export type OperatorKeys = z.infer<typeof operatorSchema>;

/** Loads the operator's keys. The first call generates them, and stores them encrypted. */
export async function openOperatorKeys(store: HomeStore): Promise<OperatorKeys> {
  const documents = homeDocuments(store);
  const known = await documents.load(operatorDocument);
  if (known !== undefined) return known;
  const key = () => toHex(systemRandom.bytes(32));
  const made = { version: 1 as const, networkKey: key(), decisionKey: key(), treasuryKey: key() };
  await documents.save(operatorDocument, made);
  return made;
}

/** Opens and locks the operator's home in the folder `home`. @throws AppError `HOME_*`, `SEALED_*` */
export function openOperatorHome(home: string, lock: DocumentLock): Promise<HomeStore> {
  const open = () => HomeStore.open(join(home, 'operator'), lock);
  return retry(open, (error) => isAppError(error, 'HOME_IN_USE'), {
    everyMs: 100,
    forMs: HOME_WAIT_MS,
    awaited: `another command to finish with ${home}`,
  });
}

export async function inOperatorHome<Result>(home: string, lock: DocumentLock, work: (operator: HomeStore) => Promise<Result>) {
  return closing(await openOperatorHome(home, lock), work);
}

/** Loads the keys without locking the home, so that other commands can use it meanwhile. */
export async function readOperatorKeys(home: string, lock: DocumentLock): Promise<OperatorKeys> {
  const known = await withDocuments(HomeStore.openToRead(join(home, 'operator'), lock), (documents) => documents.load(operatorDocument));
  // If the home's creation was interrupted, there are no keys yet, and generating them needs the lock.
  return known ?? inOperatorHome(home, lock, openOperatorKeys);
}
