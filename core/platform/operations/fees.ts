/**
 * Declares the calls that read and set the highest fee that a member pays for one transaction (see operation.ts for the notation).
 * Fees arise only on an external blockchain, and not on a network's own chain.
 */
import { z } from 'zod';
import { vault } from './operation.ts';
import { wei } from './shapes.ts';

/** `limit` is the most that one transaction may cost. */
const feesView = z.strictObject({ limit: wei, chargesFees: z.boolean() });

export const feeOperations = {
  /**
   * Returns the limit. With `estimate`, it also returns the approximate fee for publishing a request now, unless the chain is unreachable.
   */
  'fees.get': vault.query(z.strictObject({ estimate: z.boolean().optional() }), feesView.extend({ publishing: wei.exactOptional() }), []),
  'fees.setLimit': vault.action(z.strictObject({ limit: wei }), feesView),
} as const;
