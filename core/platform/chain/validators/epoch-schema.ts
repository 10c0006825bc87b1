/**
 * The JSON schema of an epoch, which is a run of blocks with the same validators.
 * Chain nodes send an epoch in this form, and members store it. The validators are listed by consensus group.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { groupMembersMax, groupsMax } from '../../../consensus/limits.ts';
import type { LedgerEpoch } from '../../../ledger/system-transactions.ts';
import { listedValidatorSchema } from '../../../ledger/validators.ts';

export const ledgerEpochSchema: z.ZodType<LedgerEpoch> = z.object({
  number: z.int().min(0),
  startHeight: z.int().min(0),
  validators: z.array(z.array(listedValidatorSchema).max(groupMembersMax)).max(groupsMax),
  authorities: hexOfLength(20).exactOptional(),
});
