/**
 * Caches buyers' requests (*requirements*) of the legacy trade protocol (version 1) in the home, so they can be shown while the chain is
 * unreachable. The cached `state` and `escrow` may be out of date, but the other fields never change on the chain.
 */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import type { FieldHash } from '../../dataset/field.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { type Documents, documentFamily } from '../../platform/rules/documents/documents.ts';
import { hexOfLength } from '../../platform/rules/membership/enrolment.ts';
import { ifWritable } from '../../platform/system/atomic-file.ts';
import type { FirstHome } from './home.ts';
import type { MarketRequirement } from './market.ts';
import { encodeRequirementFields, parseRequirementFields, requirementHash, requirementProblems } from './requirement.ts';
import { parseRequirementDocument } from './requirement-document.ts';

const integer = z
  .string()
  .regex(/^(0|[1-9][0-9]{0,77})$/)
  .transform(BigInt);

const seenSchema = z.strictObject({
  version: z.literal(1),
  requestId: hexOfLength(32),
  state: z.enum(['open', 'closed']),
  publisher: hexOfLength(20),
  escrow: integer,
  requirementHash: integer,
  fields: z.unknown().transform(parseRequirementFields),
  document: z.unknown().transform((document) => (document === null ? null : parseRequirementDocument(document))),
  terms: z.strictObject({
    price: integer,
    bond: integer,
    deadline: integer,
    grantWindow: integer,
    deliverWindow: integer,
    confirmWindow: integer,
    currency: hexOfLength(20),
    exclusiveUntil: integer,
    arbitersHash: hexOfLength(32),
  }),
});

const seenDocument = documentFamily('seen-requirement-', seenSchema);

/**
 * Caches a requirement, unless the cached copy is identical or the requirement's fields are invalid.
 * If the disk is full or not writable, this function does not throw, because the cache is optional.
 */
export async function rememberRequirement(documents: Documents, requirement: MarketRequirement, hash: FieldHash): Promise<void> {
  const { fields } = requirement;
  if (requirementProblems(fields).length > 0 || requirementHash(fields, hash) !== requirement.requirementHash) return;
  const known = await requirementSeen(documents, requirement.requestId);
  if (known?.state === requirement.state && known.escrow === requirement.escrow) return;
  await ifWritable(() =>
    documents.save(seenDocument(requirement.requestId), {
      version: 1,
      ...requirement,
      escrow: String(requirement.escrow),
      requirementHash: String(requirement.requirementHash),
      fields: encodeRequirementFields(fields),
      terms: Object.fromEntries(
        Object.entries(requirement.terms).map(([name, value]) => [name, typeof value === 'bigint' ? String(value) : value]),
      ) as z.input<typeof seenSchema>['terms'],
    }),
  );
}

/** Returns the cached requirement. */
async function requirementSeen(documents: Documents, requestId: Hex): Promise<MarketRequirement | undefined> {
  const seen = await documents.load(seenDocument(requestId));
  if (seen === undefined) return undefined;
  const { version: _, ...requirement } = seen;
  return requirement;
}

/** Reads a requirement from the chain, and keeps a copy. Returns that copy if the chain is unreachable. */
export async function knownRequirement({ market, documents }: FirstHome, requestId: Hex): Promise<MarketRequirement | undefined> {
  const requirement = await whileOnline(() => market.requirement(requestId), null);
  if (requirement === null) return requirementSeen(documents, requestId);
  await rememberRequirement(documents, requirement, await loadPoseidon());
  return requirement;
}
