/**
 * Defines how a buyer's home stores a request (*requirement*) of the legacy trade protocol (version 1).
 * A published request stays open until its deadline. A draft can be published as a request of the current protocol, version 2.
 */
import { z } from 'zod';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { hexOfLength } from '../../platform/rules/membership/enrolment.ts';
import { provedStatementSchema } from '../../proofs/proof.ts';
import { parseRequirementDocument } from './requirement-document.ts';

const decimal = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);
const seconds = z.int().positive();

const facts = z.strictObject({
  version: z.literal(1),
  requestId: hexOfLength(32),
  salt: hexOfLength(32),
  pseudonymIndex: z.int().min(0),
  publisher: hexOfLength(20),
  /** The requirement in readable form. */
  document: z.unknown().transform(parseRequirementDocument),
  /** Amounts are in wei, written as decimal strings. */
  terms: z.strictObject({
    price: decimal,
    bond: decimal,
    deadline: seconds,
    grantWindow: seconds,
    deliverWindow: seconds,
    confirmWindow: seconds,
  }),
  /** The amount in wei that the buyer pays in when publishing. The amount is at least the price of one offer. */
  escrow: decimal,
});
const proved = facts.extend({ statement: provedStatementSchema });
/** `salt` and `statement` are null if the requirement was restored from the chain. They are not needed after publication. */
const published = facts.extend({ salt: hexOfLength(32).nullable(), statement: provedStatementSchema.nullable() });

/** A buyer's requirement in each state of its workflow. */
export const requirementWorkSchema = z.discriminatedUnion('state', [
  facts.extend({ state: z.literal('drafted') }),
  proved.extend({ state: z.literal('proved') }),
  published.extend({ state: z.literal('published'), publishedInBlock: z.int() }),
]);
export type RequirementWork = z.infer<typeof requirementWorkSchema>;

/** Returns the name under which a requirement is stored. */
export const requirementDocument = documentFamily('requirement-', requirementWorkSchema);
