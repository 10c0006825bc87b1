/** Stores the most that a member pays for one transaction, in wei. */
import { z } from 'zod';
import { defaultFeeLimit } from '../../../adapters/chain/fees.ts';
import type { Documents } from '../../../sharing/documents.ts';

const document = 'fee-limit';
const limitSchema = z.strictObject({ version: z.literal(1), wei: z.string().regex(/^\d+$/) });

export async function feeLimitOf(documents: Documents): Promise<bigint> {
  const stored = await documents.load(document, limitSchema);
  return stored === undefined ? defaultFeeLimit() : BigInt(stored.wei);
}

export function saveFeeLimit(documents: Documents, wei: string): Promise<void> {
  return documents.save(document, limitSchema, { version: 1, wei });
}
