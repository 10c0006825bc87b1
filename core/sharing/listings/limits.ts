/**
 * The field `limits` of a subscription's request holds the revision and the budget (docs/spec/subscriptions.md).
 * So a lower budget also binds a restored backup and a second computer. The budget is encrypted, because all members can read a request.
 * It needs no MAC: the buyer has signed the transaction.
 */
import { z } from 'zod';
import { fromBigEndian, type Hex, toBigEndian, toHex } from '../../base/bytes.ts';
import type { Random } from '../../base/ports.ts';
import { hexOfLength } from '../enrolment.ts';
import type { Limits } from './feed-books.ts';
import { derived } from './listing.ts';

export const BUDGET_MAX = 2n ** 128n - 1n;

const fieldSchema = z.object({ revision: z.int().min(1), salt: hexOfLength(16), budget: hexOfLength(16).nullable() });

const masked = (budget: bigint, key: Uint8Array, salt: Hex) => budget ^ (fromBigEndian(derived(key, 'budget', salt)) & BUDGET_MAX);

/** `key` is the private key of the buyer's pseudonym. */
export function limitsField(random: Random, key: Uint8Array, { revision, budget }: Limits): z.infer<typeof fieldSchema> {
  const salt = toHex(random.bytes(16));
  return { revision, salt, budget: budget === null ? null : toHex(toBigEndian(masked(budget, key, salt), 16)) };
}

/** Reads the limits in the JSON of a request that has an order. Returns null if it has none. */
export function limitsIn(words: string, key: Uint8Array, last: number): Limits | null {
  const field = fieldSchema.safeParse(JSON.parse(words).limits).data;
  if (field === undefined) return null;
  return { revision: field.revision, last, budget: field.budget === null ? null : masked(BigInt(field.budget), key, field.salt) };
}
