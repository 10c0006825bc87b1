/** A member's operations on the limit for transaction fees. Only an external chain charges fees. */
import { z } from 'zod';
import { action, query } from './operation.ts';
import { nothing, wei } from './shapes.ts';

/** `limit` is the most that one transaction may cost. */
const feesView = z.strictObject({ limit: wei, chargesFees: z.boolean() });

export const feeOperations = {
  'fees.get': query(nothing, feesView),
  'fees.setLimit': action(z.strictObject({ limit: wei }), feesView),
} as const;
