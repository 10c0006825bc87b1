/**
 * Opens what a storage node (proxy) keeps in its folder, without its server: the keys, and the usage of each pseudonym (a member's account).
 * The operator's program reads the usage and orders its freeing here, so it sends no request from which the node could learn who holds
 * which pseudonyms.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Random } from '../../base/ports.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { addressOfPrivateKey, type ChainAccount } from '../../crypto/key-derivation.ts';
import { type MessageKey, messageKeyFrom } from '../../crypto/message-box.ts';
import { type RequestKey, requestKeyFrom } from '../../crypto/request-key.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { notFreed, OVERHEAD_BYTES } from './footprint.ts';

const keysSchema = z.strictObject({ version: z.literal(1), signingKey: hexOfLength(32), messageKey: hexOfLength(32) });
const keysDocument = singleDocument('proxy-keys', keysSchema);

/** A separate document stores the key of the proxy's chain account, because a version 1 proxy has no such account. */
const accountDocument = singleDocument('proxy-account', z.strictObject({ version: z.literal(1), privateKey: hexOfLength(32) }));

/** A proxy's keys. The network file lists their public parts. */
export interface ProxyKeys {
  readonly signing: RequestKey;
  readonly message: MessageKey;
  /** Signs the storage receipts that the market contract verifies. */
  readonly account: ChainAccount;
}

/** Loads the proxy's keys. The first call generates them, and stores them encrypted. */
export async function openProxyKeys(documents: Documents, random: Random): Promise<ProxyKeys> {
  let stored = await documents.load(keysDocument);
  if (stored === undefined) {
    stored = { version: 1, signingKey: toHex(random.bytes(32)), messageKey: toHex(random.bytes(32)) };
    await documents.save(keysDocument, stored);
  }
  let account = await documents.load(accountDocument);
  if (account === undefined) {
    account = { version: 1, privateKey: toHex(random.bytes(32)) };
    await documents.save(accountDocument, account);
  }
  const privateKey = fromHex(account.privateKey);
  return {
    signing: requestKeyFrom(fromHex(stored.signingKey)),
    message: messageKeyFrom(fromHex(stored.messageKey)),
    account: { privateKey, address: addressOfPrivateKey(privateKey) },
  };
}

/** Like {@link openProxyKeys}, but returns only the public parts, as the network file lists them. */
export async function listedProxyKeys(documents: Documents) {
  const { signing, message, account } = await openProxyKeys(documents, systemRandom);
  return { signingKey: toHex(signing.publicKey), messageKey: toHex(message.publicKey), account: account.address };
}

export type Footprint = { readonly owner: Hex; readonly bytes: number; readonly isFreed: 0 | 1 };

/**
 * Returns the usage of every pseudonym at the storage node in `home`, which may be running.
 * `stores` are the databases of the node's extensions, each with a query that returns the columns `owner` and `bytes`.
 * @throws AppError `HOME_UNREADABLE`
 */
export function sumFootprints(home: string, stores: readonly { readonly fileName: string; readonly query: string }[]): Footprint[] {
  const separate = stores.flatMap((store) => inDatabase(home, store.fileName, (database) => database.prepare(store.query).all()) ?? []);
  const query = `SELECT owner, TOTAL(file_bytes + other_bytes + items * ?) AS bytes, NOT (${notFreed}) AS isFreed
    FROM (SELECT * FROM footprint UNION ALL SELECT value ->> 'owner', 0, 0, value ->> 'bytes' FROM json_each(?))
    WHERE owner LIKE '0x%' GROUP BY owner HAVING bytes > 0`;
  const read = (database: DatabaseSync) => database.prepare(query).all(OVERHEAD_BYTES, JSON.stringify(separate)) as Footprint[];
  return inDatabase(home, 'proxy.sqlite', read) ?? [];
}

/** Tells the storage node in `home` to free these pseudonyms' storage. They are sorted, because their order could reveal their members. */
export function orderFreeing(home: string, owners: readonly Hex[]): void {
  const insert = 'INSERT OR REPLACE INTO freed_owner SELECT value, 1 FROM json_each(?)';
  inDatabase(home, 'proxy.sqlite', (database) => database.prepare(insert).run(JSON.stringify(owners.toSorted())));
}

/** Opens one of a storage node's databases for `work`. Returns undefined if the node has never run. @throws AppError `HOME_UNREADABLE` */
function inDatabase<Result>(home: string, fileName: string, work: (database: DatabaseSync) => Result): Result | undefined {
  const path = join(home, fileName);
  if (!existsSync(path)) return undefined;
  try {
    using database = new DatabaseSync(path);
    database.exec('PRAGMA busy_timeout = 5000; PRAGMA synchronous = FULL');
    return work(database);
  } catch (cause) {
    const text = {
      what: say`The database of the storage node in ${home} cannot be used: ${verbatim(String(cause))}.`,
      consequence: say`Nothing was changed at this storage node.`,
      remedy: say`Restart the storage node with this version of Vouchsafe, and try again.`,
    };
    throw new AppError('HOME_UNREADABLE', text, { data: { path }, cause });
  }
}
