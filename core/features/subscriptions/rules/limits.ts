/**
 * Writes and reads the field `limits`, in which a subscription's request stores the buyer's budget and a revision number on the chain
 * (docs/spec/subscriptions.md). Because the budget is on the chain, lowering it also takes effect in a restored backup and on a second
 * computer. The budget is encrypted, because all members can read a request. It needs no MAC, because the buyer has signed the transaction.
 */
import { z } from 'zod';
import { fromBigEndian, type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { Random } from '../../../base/ports.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import type { Limits } from './feed-books.ts';

export const BUDGET_MAX = 2n ** 128n - 1n;

const fieldSchema = z.object({ revision: z.int().min(1), salt: hexOfLength(16), budget: hexOfLength(16).nullable() });

const masked = (budget: bigint, key: Uint8Array, salt: Hex) => budget ^ (fromBigEndian(derived(key, 'budget', salt)) & BUDGET_MAX);

/** Builds the field, with the budget encrypted. `key` is the private key of the buyer's account. */
export function limitsField(random: Random, key: Uint8Array, { revision, budget }: Limits): z.infer<typeof fieldSchema> {
  const salt = toHex(random.bytes(16));
  return { revision, salt, budget: budget === null ? null : toHex(toBigEndian(masked(budget, key, salt), 16)) };
}

/** Reads and decrypts the limits in the JSON of a subscription's request. Returns null if the field is missing or malformed. */
export function limitsIn(requestJson: string, key: Uint8Array, last: number): Limits | null {
  const field = fieldSchema.safeParse(JSON.parse(requestJson).limits).data;
  if (field === undefined) return null;
  return { revision: field.revision, last, budget: field.budget === null ? null : masked(BigInt(field.budget), key, field.salt) };
}
