/**
 * The HTTP bodies with which the companies that run a network agree on an action, such as a payment (docs/spec/formats-authorities.md).
 * Each company has an operator and a service called its authority. One operator proposes a contract call, the others approve or refuse it,
 * and their authorities sign it. The call is executed once a majority has signed.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_SECONDS } from '../../../base/durations.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { authoritiesMax, networkNameMax } from '../../../base/limits.ts';
import { localizedTextShape } from '../../../base/localized-text-shape.ts';
import { say } from '../../../base/sentence.ts';
import { applicantSchema, reasonSchema } from '../messages/pkg-messages.ts';
import { NETWORK_FILE_BYTES_MAX } from '../network/network-file.ts';
import { type AuthoritiesCall, callSchema } from './calls.ts';

/** A proposal waits for approvals for at most this long. */
export const APPROVAL_SECONDS = 7 * DAY_SECONDS;

/**
 * Returns the deadline for a new contract call. The deadline is rounded down to midnight UTC.
 * So if several operators propose the same action on the same day, they all sign an identical call.
 */
export function deadlineAfter(nowSeconds: number): number {
  return Math.floor(nowSeconds / DAY_SECONDS) * DAY_SECONDS + APPROVAL_SECONDS;
}

/**
 * The deadline of every payment of a new member's starting coins: the end of the year 9999.
 * Companies that approve the member on different days therefore sign the same call, which the contract executes only once.
 */
export const STARTING_COINS_UNTIL = 253_402_300_799;

export function paysStartingCoins({ data, until }: AuthoritiesCall): boolean {
  return data === '0x' && until === STARTING_COINS_UNTIL;
}

/**
 * Whether a signature of this call would still be valid after the proposal has expired for the operator.
 * One extra day is allowed, because the proposer's clock may already be past midnight.
 */
export function outlivesProposal(call: AuthoritiesCall, nowSeconds: number): boolean {
  return !paysStartingCoins(call) && call.until > deadlineAfter(nowSeconds + DAY_SECONDS);
}

const version = z.literal(3);
const company = z.string().max(networkNameMax);
const companies = z.array(company).max(2 * authoritiesMax);
/**
 * Evidence that lets an authority check a call. For example, if the call contains the hash of a network file, the evidence is that file.
 */
export const supportSchema = z.string().max(NETWORK_FILE_BYTES_MAX).optional();

const descriptionSchema = localizedTextShape(z.string().max(20_000), 8);

/** One company's comment on a proposal. It is only displayed, and has no effect on the decision. */
const commentSchema = z.object({
  isRefusal: z.boolean(),
  reason: reasonSchema,
  /** The member to whom the proposal's account belongs, according to that company. */
  member: applicantSchema.shape.name.optional(),
});
export const COMMENTS_MAX = 128;
/** `POST /v3/comments`, signed by an authority. */
export const commentListSchema = z.object({ version, comments: z.array(commentSchema.extend({ id: hexOfLength(32) })).max(COMMENTS_MAX) });
export type Comment = z.infer<typeof commentListSchema>['comments'][number];

export const approvalSchema = z.object({
  /** A hash of everything that the operator approves. */
  id: hexOfLength(32),
  /** The description of the proposal. The operator's own authority, not the proposer, generates this text. */
  words: descriptionSchema,
  proposer: company,
  /** The companies that are known to have approved. */
  signed: companies,
  /** The other companies whose approval counts. Some of them may be in `signed`. */
  awaited: companies.optional(),
  needed: z.int().positive(),
  untilMs: z.int(),
  state: z.enum(['waiting', 'approved', 'refused', 'done', 'dropped', 'expired']),
  /** Why the proposal was dropped. */
  outcome: descriptionSchema.optional(),
  /** The member whom the proposal concerns, if this authority knows that. */
  member: z.string().optional(),
  /** The reason for this operator's decision. It is empty after a refusal without a reason. */
  reason: reasonSchema.optional(),
  /** The latest comment of each other company. */
  comments: z.array(commentSchema.extend({ company })).optional(),
  /** Set if the proposal is a call of the contract `Authorities`. */
  call: callSchema.optional(),
  /** Whether the call pays a new member's starting coins. The authority signs such a call only after a majority has approved it. */
  isStartingCoins: z.boolean().optional(),
});
/** A proposal, and the decision of one operator about it. */
export type Approval = z.infer<typeof approvalSchema>;

/** `GET /v3/approvals`, for the operator. `past` holds the dropped proposals and those whose time is over. */
export const approvalListSchema = z.object({ version, approvals: z.array(approvalSchema), past: z.array(approvalSchema).default([]) });
/** `POST /v3/approvals`, signed by the operator. */
export const approvalDecisionSchema = z.strictObject({
  version,
  id: hexOfLength(32),
  outcome: z.enum(['approved', 'refused']),
  reason: reasonSchema.optional(),
});

/** `POST /v3/starting-coins`, signed by the operator. The response has the same fields, with the amount that applies. */
export const startingCoinsSchema = z.strictObject({ version, applicationId: hexOfLength(16), wei: callSchema.shape.value });

/** `GET /v3/granted-coins`, signed by the applicant. */
export const grantedCoinsSchema = z.object({ version, wei: callSchema.shape.value });

/** `POST /v3/proposals`, signed by the operator. */
export const proposalSchema = z.strictObject({ version, call: callSchema, support: supportSchema });
const progressSchema = z.object({ isMade: z.boolean(), missing: companies });
/** Says whether a call is final on the chain. If it is not, `missing` lists the companies that have not signed the call. */
export type CallProgress = z.infer<typeof progressSchema>;
/** `progress` is null while the authority is checking the call, asking the other authorities, or waiting for the chain. */
export const proposalResponseSchema = z.object({ version, progress: progressSchema.nullable() });

/** `POST /v3/signatures`, signed by an authority. */
export const signatureRequestSchema = proposalSchema.extend({ signatures: z.array(hexOfLength(65)).max(authoritiesMax) });
/** `signature` is null while the authority waits for its operator's decision, checks the call, or waits for a majority. */
export const signatureResponseSchema = z.object({ version, signature: hexOfLength(65).nullable(), isApproved: z.boolean().optional() });

/** Returns the error for an action that other companies have not approved yet. */
export function approvalsMissing(names: readonly string[], id?: Hex): AppError {
  const missing = names.join(', ');
  return new AppError(
    'AUTHORITIES_WAITING',
    {
      what: say`The proposal needs more approvals. These companies have not approved it: ${missing}.`,
      consequence: 'The proposal is saved, but has no effect yet.',
      remedy:
        id === undefined
          ? 'Ask the operators at these companies to approve the proposal, in the app or with `vouchsafe authorities approve`.'
          : say`Ask the operators at these companies to approve the proposal, in the app or with \`vouchsafe authorities approve ${id}\`.`,
    },
    { data: id === undefined ? { missing } : { missing, proposal: id } },
  );
}
