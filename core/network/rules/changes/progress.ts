/**
 * The HTTP bodies for changing the list of authorities, the companies' services that jointly admit members and issue their keys.
 * An operator sends a proposal to its own company's authority, which negotiates with the others.
 * The operator then polls that authority for the result.
 */
import { z } from 'zod';
import { errorCodeShape } from '../../../base/error-code-shape.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { authoritiesMax } from '../../../base/limits.ts';
import { localizedTextShape } from '../../../base/localized-text-shape.ts';
import { callSchema } from '../../../platform/rules/authorities/calls.ts';
import { proposalSchema } from './document.ts';

const version = z.literal(3);
const names = z.array(z.string()).max(2 * authoritiesMax);
const localizedText = localizedTextShape(z.string(), 8);

const progressSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('running') }),
  z.object({ kind: z.literal('waiting'), missing: names }),
  z.object({
    kind: z.literal('failed'),
    code: errorCodeShape(z.string()),
    what: localizedText,
    consequence: localizedText,
    remedy: localizedText,
  }),
  // When a network is founded, the founder's authority has no coins yet.
  // So the operator, and not the authority, sends the signed call to the chain.
  z.object({ kind: z.literal('signed'), call: callSchema, signatures: z.array(hexOfLength(65)) }),
  z.object({ kind: z.literal('final'), parameters: hexUpTo(1024), faulty: names }),
]);
export type ChangeProgress = z.infer<typeof progressSchema>;

/**
 * The body of `POST /v3/change-proposals`. If the field `run` holds a new id, the request starts an attempt.
 * Later requests with the same id ask for the progress of that attempt.
 */
export const changeProposalSchema = z.strictObject({ version, run: hexOfLength(16), proposal: proposalSchema });
export const changeProgressSchema = z.object({ version, progress: progressSchema });

/** The response to `GET /v3/share`. It says whether the authority has its share of the network's master secret. */
export const shareStatusSchema = z.object({ version, account: hexOfLength(20), hasShare: z.boolean() });
