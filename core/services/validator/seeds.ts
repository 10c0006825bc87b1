/** Stores the validators that a network had when a new validator was created. Those of the genesis document may be long gone. */
import { z } from 'zod';
import type { Seeds } from '../../adapters/validator/ledger-peers.ts';
import { groupMembersMax, groupsMax } from '../../consensus/limits.ts';
import { listedValidatorSchema } from '../../ledger/validators.ts';
import { type Documents, singleDocument } from '../../sharing/documents.ts';

const seedsSchema: z.ZodType<Seeds> = z.strictObject({
  number: z.int().min(0),
  validators: z.array(z.array(listedValidatorSchema).max(groupMembersMax)).max(groupsMax),
});
export const seedsDocument = singleDocument('validator-seeds', seedsSchema);

export function saveSeeds(documents: Documents, { number, validators }: Seeds): Promise<void> {
  return documents.save(seedsDocument, { number, validators });
}
