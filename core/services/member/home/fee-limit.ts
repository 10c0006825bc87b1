/** Stores the most that a member pays for one transaction, in wei. */
import { z } from 'zod';
import { defaultFeeLimit } from '../../../adapters/chain/fees.ts';
import { type Documents, singleDocument } from '../../../sharing/documents.ts';

const limitSchema = z.strictObject({ version: z.literal(1), wei: z.string().regex(/^\d+$/) });
export const feeLimitDocument = singleDocument('fee-limit', limitSchema);

export async function feeLimitOf(documents: Documents): Promise<bigint> {
  const stored = await documents.load(feeLimitDocument);
  return stored === undefined ? defaultFeeLimit() : BigInt(stored.wei);
}
