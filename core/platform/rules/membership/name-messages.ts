/**
 * Members trade under pseudonyms, and can ask the network's authorities to confirm publicly which company holds a pseudonym.
 * These are the HTTP bodies with which a member requests such a confirmed name, and an operator decides on it (docs/spec/formats-http.md).
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { isCompanyName, NAME_LENGTH_MAX } from '../../../base/company-name.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { reasonSchema } from '../messages/pkg-messages.ts';
import { nameStates } from './enrolment.ts';

export const companyNameSchema = z.string().refine(isCompanyName, `must be one line of 1 to ${NAME_LENGTH_MAX} visible characters, in NFC`);

const version = z.literal(3);
const state = z.enum(nameStates);
const subject = z.object({ applicationId: hexOfLength(16), name: companyNameSchema });

/**
 * The body of `POST /v3/names`.
 * Only the step `request` replaces another name that is still pending, and only `sign` ties the name to the pseudonym.
 */
export const nameRequestSchema = subject.extend({ version, pseudonym: hexOfLength(20), step: z.enum(['request', 'poll', 'sign']) });
export type NameRequest = Omit<z.infer<typeof nameRequestSchema>, 'version'>;

export const nameStatusSchema = z.object({ version, state, reason: reasonSchema, signature: hexOfLength(65).nullable() });
export type NameStatus = Omit<z.infer<typeof nameStatusSchema>, 'version'>;

/** `GET /v3/names`. The names of each application are in the order of their last change. */
export const nameListSchema = z.object({
  version,
  names: z.array(subject.extend({ state, pseudonyms: z.array(hexOfLength(20)).optional() })),
});
export type RequestedName = z.infer<typeof nameListSchema>['names'][number];

/** `POST /v3/name-decisions`. */
export const nameDecisionSchema = subject.extend({ version, outcome: z.enum(['confirm', 'refuse']), reason: reasonSchema });
export type NameDecision = Omit<z.infer<typeof nameDecisionSchema>, 'version'>;

export function nameFixed(pseudonym: Hex): AppError {
  return new AppError('NAME_FIXED', {
    what: say`The account (pseudonym) ${pseudonym} already has another name, and a name cannot be changed.`,
    consequence: 'Nothing was changed.',
    remedy: 'Use another account (pseudonym) or a new delegate for the new name.',
  });
}
