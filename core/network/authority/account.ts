/**
 * An authority is the service that admits a network's members and issues their keys. It signs with its own account on the chain.
 * This file creates that account's private key, and keeps it in an encrypted document in the authority's home.
 */
import { z } from 'zod';
import { type Hex, toHex } from '../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../base/hex-shapes.ts';
import type { Random } from '../../base/ports.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';

/**
 * Only the single key service (PKG) of a version 1 network has `masterSecret`.
 * The secret is deleted when that service is split into several authorities.
 */
export const accountSchema = z.strictObject({
  version: z.literal(1),
  masterSecret: hexUpTo(256).optional(),
  enrolmentKey: hexOfLength(32),
});
export const accountDocument = singleDocument('pkg-authority', accountSchema);

/** Loads the account's private key. The first call generates and stores the key. */
export async function openAccountKey(documents: Documents, random: Random): Promise<Hex> {
  const stored = await documents.load(accountDocument);
  if (stored !== undefined) return stored.enrolmentKey;
  const enrolmentKey = toHex(random.bytes(32));
  await documents.save(accountDocument, { version: 1, enrolmentKey });
  return enrolmentKey;
}
