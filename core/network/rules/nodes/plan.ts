/**
 * Each company that operates a network runs a server, its node. The node's authority is the service that signs for the company and holds a
 * share of the network's secret key. A plan is a proposal to add, move or remove nodes, which a company approves only once, however many
 * steps the change takes (docs/spec/nodes.md). This file defines plans and their HTTP bodies. A plan holds only the network's state at the
 * start and the wanted change, and each authority derives the steps itself.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { authoritiesMax, networkNameMax } from '../../../base/limits.ts';
import type { Sentence } from '../../../base/sentence.ts';
import { groupMembersMax, groupsMax } from '../../../consensus/limits.ts';
import { listedValidatorSchema } from '../../../ledger/validators.ts';
import { APPROVAL_SECONDS } from '../../../platform/rules/authorities/approvals.ts';
import { ceremonyFile } from '../../../platform/rules/network/ceremony.ts';
import { NETWORK_FILE_BYTES_MAX } from '../../../platform/rules/network/network-file.ts';
import { inGroups } from '../../../platform/rules/network/signer-code.ts';
import { pieceSchema } from '../changes/document.ts';
import { nodeCardSchema } from './card.ts';
import { planProgressSchema } from './plan-progress.ts';

const stateSchema = z.strictObject({
  file: z.string().max(NETWORK_FILE_BYTES_MAX),
  /** The number of changes that the contract `Authorities` has counted. */
  changes: z.int().min(0),
  epoch: z.int().min(0),
  validators: z.array(z.array(listedValidatorSchema).max(groupMembersMax).readonly()).max(groupsMax).readonly(),
});
/** The parts of a network that a plan can change. */
export type NetworkState = z.infer<typeof stateSchema>;

const cards = z.array(nodeCardSchema).max(authoritiesMax);

export const planSchema = z.strictObject({
  version: z.literal(1),
  start: stateSchema,
  proposer: hexOfLength(20),
  /** The signed addresses and keys of the nodes that join, move or get new keys. */
  cards,
  /** The accounts of the leaving companies. */
  leaving: z.array(hexOfLength(20)).max(2 * authoritiesMax),
  /**
   * Whether the authorities must get new shares of the network's secret because the proposer lacks its own, for example after restoring an
   * old backup.
   */
  renewsShares: z.boolean(),
  /** Set if the plan only holds a ceremony for new proving keys. `nonce` gives a new id to a ceremony that is proposed again. */
  ceremony: z.strictObject({ powers: ceremonyFile.nullable(), nonce: hexOfLength(16) }).optional(),
  /** The deadline for approvals, in Unix seconds. */
  until: z.int().positive(),
});
export type Plan = z.infer<typeof planSchema>;

/**
 * A consent is an authority's signature on the plan's id, which it gives after its operator has approved.
 * It uses the format of the authorities' signed messages (pieces), with empty content.
 */
export const consentsSchema = z.array(pieceSchema.extend({ content: z.literal('0x') })).max(2 * authoritiesMax);
export type Consents = z.infer<typeof consentsSchema>;

const version = z.literal(3);

/** `POST /v3/plan-consents`, signed by an authority. The plan is sent only to a receiver that lacks it. */
export const consentRequestSchema = z.strictObject({ version, id: hexOfLength(32), consents: consentsSchema, plan: planSchema.optional() });
/** `consents` is null if the receiver lacks the plan. */
export const consentResponseSchema = z.object({ version, consents: consentsSchema.nullable(), isRefused: z.boolean() });

/** `POST /v3/plans`, signed by the operator. `remove` holds the names of companies. */
export const planRequestSchema = z.strictObject({
  version,
  cards,
  remove: z.array(z.string().max(networkNameMax)).max(authoritiesMax),
});
export type PlanRequest = z.infer<typeof planRequestSchema>;
/** `progress` is null if there is nothing to change. */
export const planResponseSchema = z.object({ version, progress: planProgressSchema.nullable() });
/** `GET /v3/plans`, for the operator. */
export const planListSchema = z.object({ version, plans: z.array(planProgressSchema) });

export function planId(plan: Plan): Hex {
  return toHex(sha256(utf8(`vouchsafe:plan:1\n${canonicalize(plan)}`)));
}

/** Returns the code that the operators compare. With fewer than 160 bits, a proposer could find two plans with the same code. */
export function planCode(id: Hex): string {
  return inGroups(id.slice(2, 42));
}

/** Returns the deadline for running the steps of an approved plan, in Unix seconds. */
export function lastSecondOf({ until }: Plan): number {
  return until + APPROVAL_SECONDS;
}

/**
 * Some steps of a plan are contract calls, which the authorities ask each other to sign. Returns the text for the field `support` of such a
 * request. The text names the plan, so that no authority shows the step to its operator as a separate proposal.
 */
export function stepSupport(id: Hex, file = ''): string {
  return `plan ${id}\n${file}`;
}

/** Parses the text of {@link stepSupport}. Returns null if the call belongs to no plan. */
export function readStepSupport(support: string | undefined): { id: Hex; file: string } | null {
  const [, id, file = ''] = /^plan (0x[0-9a-f]{64})\n(.*)$/s.exec(support ?? '') ?? [];
  return id === undefined ? null : { id: id as Hex, file };
}

export function planInvalid(what: Sentence): AppError {
  return new AppError('PLAN_INVALID', { what, consequence: 'Nothing was changed.', remedy: 'Correct it and try again.' });
}
