/**
 * Defines the basic database tables and the keys of a storage node (proxy).
 * The proxy stores each share of a re-encryption key in the form in which it arrived: encrypted with the proxy's public message key.
 */
import { z } from 'zod';
import { fromHex, toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Random } from '../../base/ports.ts';
import { addressOfPrivateKey, type ChainAccount } from '../../crypto/key-derivation.ts';
import { type MessageKey, messageKeyFrom } from '../../crypto/message-box.ts';
import { type RequestKey, requestKeyFrom } from '../../crypto/request-key.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { systemRandom } from '../../platform/system/system-random.ts';

/** The tables in version 1 of the proxy's database. */
export const proxySchema = `
CREATE TABLE upload (
  id TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  sha256 TEXT NOT NULL,
  size INTEGER NOT NULL,
  created_ms INTEGER NOT NULL,
  state TEXT
) STRICT;
CREATE TABLE ciphertext (
  sha256 TEXT NOT NULL,
  owner TEXT NOT NULL,
  size INTEGER NOT NULL,
  stored_ms INTEGER NOT NULL,
  PRIMARY KEY (sha256, owner)
) STRICT;
CREATE TABLE header (
  header_hash TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  header BLOB NOT NULL,
  context BLOB NOT NULL
) STRICT;
CREATE TABLE share_grant (
  offer_id TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  grant_hash TEXT NOT NULL,
  live_until INTEGER NOT NULL,
  encoded_grant BLOB NOT NULL,
  context BLOB NOT NULL,
  share_box BLOB,
  receipt TEXT
) STRICT`;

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
