/**
 * Stores and presents a newcomer's *admission*: a secret from its invitation, with which an operator has approved the membership in
 * advance. The home keeps the admission until the authority that issued it has answered, so the application can be retried
 * (docs/spec/membership.md#admissions).
 * Invariant: any answer erases the secret. Only the reason for a refusal is kept.
 */
import { z } from 'zod';
import type { AppError } from '../../../base/app-error.ts';
import type { PkgClient } from '../../clients/pkg.ts';
import type { RequestSigner } from '../../http/request-signature.ts';
import { panelOf } from '../../rules/authorities/panel.ts';
import { type Documents, singleDocument } from '../../rules/documents/documents.ts';
import { type Admission, admissionSchema } from '../../rules/membership/admission.ts';
import { type AdmissionOutcome, admissionRefusals, admissionRefused } from '../../rules/membership/admission-messages.ts';
import { proveAdmission } from '../../rules/membership/admission-proof.ts';
import type { Applicant } from '../../rules/messages/pkg-messages.ts';
import type { Network } from '../../rules/network/network-file.ts';

const heldSchema = z.strictObject({
  version: z.literal(1),
  admission: admissionSchema.optional(),
  refusal: z.enum(admissionRefusals).optional(),
});
const document = singleDocument('admission', heldSchema);

interface Presentation {
  readonly network: Network;
  readonly applicant: RequestSigner;
  readonly details: () => Promise<Applicant | undefined>;
  readonly signal: AbortSignal;
}

export function holdAdmission(documents: Documents, admission: Admission): Promise<void> {
  return documents.save(document, { version: 1, admission });
}

/** Returns why the last admission did not admit this home. */
export async function admissionRefusal(documents: Documents): Promise<AppError | undefined> {
  const refusal = (await documents.load(document))?.refusal;
  return refusal && admissionRefused(refusal);
}

/** Applies for membership with the stored admission, if `client` belongs to the authority that issued it. Safe to repeat. */
export async function presentAdmission(documents: Documents, client: PkgClient, presentation: Presentation): Promise<void> {
  const { network, applicant, details, signal } = presentation;
  const admission = (await documents.load(document))?.admission;
  if (admission === undefined) return;
  if (!panelOf(network, null).members.some(({ account }) => account === admission.authority)) return settle(documents, 'unknown');

  const person = client.account === admission.authority ? await details() : undefined;
  if (person === undefined) return;
  const proof = proveAdmission(admission, { network, applicantKey: applicant.keyId });
  await settle(documents, await client.applyWithAdmission(applicant, person, proof, signal));
}

function settle(documents: Documents, outcome: AdmissionOutcome): Promise<void> {
  return outcome === 'admitted' ? documents.remove(document) : documents.save(document, { version: 1, refusal: outcome });
}
