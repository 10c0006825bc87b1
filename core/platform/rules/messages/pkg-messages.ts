/**
 * The PKG (private key generator) is the service that admits members, enrols their pseudonyms (chain accounts), and issues decryption keys.
 * This file defines the HTTP bodies between the PKG and its clients (docs/spec/formats-http.md, "PKG over HTTP").
 * Both sides validate every body that they receive.
 */

import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { isVisibleName } from '../../../base/names.ts';
import { say } from '../../../base/sentence.ts';
import { applicationStates, enrolmentBatchMax, pseudonymSchema, rolesSchema, signedEnrolmentSchema } from '../membership/enrolment.ts';

export const pkgMessagesVersion = 1;
const version = z.literal(pkgMessagesVersion);

/** Returns a schema for one line of user input. The schema refuses invisible characters that no writing system needs. */
const personText = (lengthMax: number) => z.string().min(1).max(lengthMax).refine(isVisibleName, 'must be one line of visible characters');

/** An operator's explanation of a decision. May be empty. */
export const reasonSchema = personText(500).or(z.literal(''));

export const pkgInfoSchema = z.strictObject({
  version,
  chainId: z.string().regex(/^[1-9][0-9]{0,19}$/),
  contracts: z.strictObject({ entityRegistry: hexOfLength(20), dataRecords: hexOfLength(20), sharingMarket: hexOfLength(20) }),
  publicParameters: hexUpTo(1024),
  parametersHash: hexOfLength(32),
  enrolmentAddress: hexOfLength(20),
});
export type PkgInfo = z.infer<typeof pkgInfoSchema>;

/** `POST /v1/applications`, signed by the applicant's key. */
export const applicationRequestSchema = z.strictObject({
  version,
  /** The applicant's real name. Only the PKG's operator sees it. */
  name: personText(200),
  /** The applicant's contact details, for the operator. */
  contact: personText(300),
  roles: rolesSchema,
});

/** The response to `GET /v3/applicant`. It contains the name, contact and roles from the caller's own application. */
export const applicantSchema = applicationRequestSchema.omit({ version: true });
export type Applicant = z.infer<typeof applicantSchema>;

export type ApplicationState = (typeof applicationStates)[number];

/** The status that an applicant can see. */
export const applicationStatusSchema = z.strictObject({
  version,
  applicationId: hexOfLength(16),
  state: z.enum(applicationStates),
  /** The requested roles, or the granted roles after approval. */
  roles: z.int().min(0).max(31),
  /** The operator's explanation. May be empty. */
  reason: z.string().max(500),
});
export type ApplicationStatus = z.infer<typeof applicationStatusSchema>;

/** `POST /v1/applications/:id/decision`, signed by the operator. */
export const decisionRequestSchema = z.strictObject({
  version,
  outcome: z.enum(['approve', 'refuse', 'revoke']),
  roles: z.int().min(0).max(31),
  reason: reasonSchema,
});
export type DecisionRequest = z.infer<typeof decisionRequestSchema>;

/** `GET /v1/applications`, for the operator. */
export const applicationListSchema = z.strictObject({
  version,
  applications: z.array(
    applicationStatusSchema.omit({ version: true }).extend({
      name: z.string(),
      contact: z.string(),
      submittedAtMs: z.int(),
      pseudonyms: z.int(),
    }),
  ),
});
export type ApplicationList = z.infer<typeof applicationListSchema>;

/** `GET /v2/pseudonyms`, for the operator: the pseudonyms of each application, in the order of their enrolment. */
export const pseudonymListSchema = z.object({ pseudonyms: z.record(z.string(), z.array(hexOfLength(20))) });
export type PseudonymList = z.infer<typeof pseudonymListSchema>;

/** `POST /v1/enrolments`, signed by the applicant's key. */
export const enrolmentsRequestSchema = z.strictObject({
  version,
  applicationId: hexOfLength(16),
  /** `possession` is a 65-byte signature by the pseudonym's account. It proves that the applicant has that account's private key. */
  pseudonyms: z
    .array(pseudonymSchema.extend({ possession: hexOfLength(65) }))
    .min(1)
    .max(enrolmentBatchMax),
  /**
   * If several companies run the PKG, their services (the authorities) must sign the same expiry date.
   * The client sets this field on a retry, if they chose different dates.
   */
  expiry: z.int().positive().optional(),
});

/**
 * `POST /v3/own-revocations`, with which a member revokes one of its own pseudonyms. It is signed by the applicant's key.
 * `possession` is the same proof as in an enrolment request.
 */
export const ownRevocationRequestSchema = z.strictObject({
  version,
  applicationId: hexOfLength(16),
  pseudonym: pseudonymSchema.extend({ possession: hexOfLength(65) }),
});
export const ownRevocationResponseSchema = z.strictObject({ version, signature: hexOfLength(65) });

export const enrolmentsResponseSchema = z.strictObject({ version, enrolments: z.array(signedEnrolmentSchema).max(enrolmentBatchMax) });

/** `GET /v1/revocations`, for the operator: signed revocations to submit to the chain. */
export const revocationListSchema = z.strictObject({
  version,
  revocations: z.array(z.strictObject({ pseudonym: hexOfLength(20), signature: hexOfLength(65) })),
});
export type RevocationList = z.infer<typeof revocationListSchema>;

/** Returns the error for an operator who names an application that does not exist. */
export function applicationUnknown(applicationId: Hex): AppError {
  return new AppError('PKG_APPLICATION_UNKNOWN', {
    what: say`There is no membership application with the id ${applicationId}.`,
    consequence: 'Nothing was changed.',
    remedy: 'Look at the list of membership applications and choose one of them.',
  });
}

/**
 * A network's PKG can be split among several companies, each of which runs a part called an authority.
 * Returns the error for a client whose network file is from before the split. The client then looks for a newer file.
 */
export function updateNeeded(): AppError {
  return new AppError('PKG_UPDATE_NEEDED', {
    what: 'Your network file is out of date. Several companies now run the network together, and your file lists only one of them.',
    consequence: 'The request was refused. Your data and your money are unchanged.',
    remedy: 'Repeat the step. If it fails again, ask the operator for the current network file.',
  });
}
