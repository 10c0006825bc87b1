/** Defines the sealed document that holds the private key of an authority's account on the chain. */
import { z } from 'zod';
import { type Hex, toHex } from '../../base/bytes.ts';
import type { Random } from '../../base/ports.ts';
import { type Documents, singleDocument } from '../../sharing/documents.ts';
import { hexOfLength, hexUpTo } from '../../sharing/enrolment.ts';

/** Only a PKG of version 1 has `masterSecret`. The secret is deleted when that PKG is split into several authorities. */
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
