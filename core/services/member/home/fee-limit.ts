/** Stores the most that a member pays for one transaction, in wei. */
import { z } from 'zod';
import { defaultFeeLimit } from '../../../adapters/chain/fees.ts';
import { type Documents, singleDocument } from '../../../sharing/documents.ts';

const limitSchema = z.strictObject({ version: z.literal(1), wei: z.string().regex(/^\d+$/) });
const document = singleDocument('fee-limit', limitSchema);

export async function feeLimitOf(documents: Documents): Promise<bigint> {
  const stored = await documents.load(document);
  return stored === undefined ? defaultFeeLimit() : BigInt(stored.wei);
}

export function saveFeeLimit(documents: Documents, wei: string): Promise<void> {
  return documents.save(document, { version: 1, wei });
}
