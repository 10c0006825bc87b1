/** A member's operations on its membership, pseudonyms and coins. */

import { z } from 'zod';
import { enrolmentBatchMax } from '../sharing/enrolment.ts';
import { query, task } from './operation.ts';
import { address, final, line, nothing, roleName, wei } from './shapes.ts';

export const identityView = z.strictObject({
  state: z.enum(['not-applied', 'pending', 'approved', 'refused', 'revoked', 'enrolled']),
  reason: line(500),
  /** The companies that have not yet decided on a pending application. Absent if the network has one authority. */
  undecided: z.array(line(80)).exactOptional(),
  roles: z.array(roleName),
  pseudonyms: z.array(z.strictObject({ index: z.int(), address, balance: wei.nullable(), credit: wei.nullable() })),
});
export type IdentityView = z.infer<typeof identityView>;

export const identityOperations = {
  'identity.get': query(nothing, identityView),
  'identity.apply': task(
    z.strictObject({
      realName: line(200).trim().min(1),
      contact: line(300).trim().min(1),
      roles: z.array(roleName).min(1),
    }),
    identityView,
  ),
  'identity.enrol': task(z.strictObject({ count: z.int().min(1).max(enrolmentBatchMax) }), identityView),
  'identity.withdraw': task(z.strictObject({ pseudonymIndex: z.int().min(0), to: address }), final, false),
} as const;
