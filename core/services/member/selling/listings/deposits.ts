/** The owner's limit for the deposits of all offers that the program makes by itself. */

import { z } from 'zod';
import { AppError } from '../../../../base/app-error.ts';
import { wei } from '../../../../operations/shapes.ts';
import type { LocalHome } from '../../home/ports.ts';

const name = 'deposit-limit';
const schema = z.strictObject({ version: z.literal(1), limit: wei });
/** 100 coins. */
const DEFAULT_LIMIT = 10n ** 20n;

export async function depositLimit({ documents }: LocalHome): Promise<bigint> {
  return BigInt((await documents.load(name, schema))?.limit ?? DEFAULT_LIMIT);
}

export function limitDeposits({ documents }: LocalHome, limit: string): Promise<void> {
  return documents.save(name, schema, { version: 1, limit });
}

export function limitReached(): AppError {
  return new AppError('LISTING_DEPOSIT_LIMIT', {
    what: 'The deposit of the next offer would exceed your limit of deposits.',
    consequence: 'Buyers get no offer until there is room for its deposit.',
    remedy: 'Raise the limit of deposits, or wait until other offers have ended.',
  });
}
