/**
 * In a ceremony, the companies that run a network together make new keys for the zero-knowledge proofs, so that none of them alone can
 * forge proofs. Each company's server (its node) adds secret randomness in two phases, and recognises its contributions by their codes
 * (short hashes). Phase 1 is also called Powers of Tau, and a public file can replace it. One node, the host, collects the contributions.
 * This file has the messages between the nodes, the checks that every node has contributed, and the progress texts (docs/spec/proving.md,
 * "A ceremony among nodes").
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { authoritiesMax, networkNameMax } from '../../../base/limits.ts';
import { localizedTextShape } from '../../../base/localized-text-shape.ts';
import { listed, type Sentence, say, sentenceOf } from '../../../base/sentence.ts';
import {
  type Ceremony,
  type CeremonyFile,
  CONTRIBUTOR_DIGITS_MAX,
  CONTRIBUTOR_NAME_MAX,
  ceremonyFile,
  contributorName,
  contributorSchema,
  type Hosted,
  hostedSchema,
  progressSchema,
  usesPublicFile,
} from '../../../platform/rules/network/ceremony.ts';
import { planProgressSchema } from './plan-progress.ts';

export const OWN_CODES_MAX = 128;
/** Progress is rounded down to this many percent, because the command line prints a line whenever the text changes. */
const PERCENT_STEP = 5;

export const ownCodeSchema = contributorSchema.omit({ name: true });
export type OwnCode = z.infer<typeof ownCodeSchema>;

/**
 * The body of `POST /v3/ceremony/plan`, with which an operator proposes a ceremony.
 * `powers` is a public Powers of Tau file that replaces phase 1.
 */
export const ceremonyRequestSchema = z.strictObject({ powers: ceremonyFile.nullable(), again: z.boolean(), isUploaded: z.boolean() });
export type CeremonyRequest = z.infer<typeof ceremonyRequestSchema>;
/**
 * The response to a proposal. If `token` is set, the operator must upload the public file first.
 * Otherwise a null `progress` means that these companies have already held their ceremony.
 */
export const ceremonyResponseSchema = z.object({ progress: planProgressSchema.nullable(), token: hexOfLength(32).optional() });
export type CeremonyResponse = z.infer<typeof ceremonyResponseSchema>;
export const givenUpSchema = z.object({ wasOpen: z.boolean() });

/**
 * The body of `POST /v3/ceremony/report`, with which one node asks another for its state.
 * `plan` is the id of the proposal to hold the ceremony, or null if an operator began the ceremony without a proposal.
 */
export const reportRequestSchema = z.object({ plan: hexOfLength(32).nullable(), isInvited: z.boolean() });
export type ReportRequest = z.infer<typeof reportRequestSchema>;
export const reportSchema = z.object({
  codes: z.array(ownCodeSchema).max(OWN_CODES_MAX),
  /** The ids of the proposals whose ceremony was abandoned. */
  givenUp: z.array(hexOfLength(32)).max(128),
  hosted: hostedSchema.nullable(),
  /** The companies whose signature the host is waiting for. */
  unsigned: z.array(z.string().max(networkNameMax)).max(authoritiesMax),
  /** The node's computation, if one is running. */
  progress: progressSchema.optional(),
  error: localizedTextShape(z.string().max(2000), 5).nullable(),
});
export type Report = z.infer<typeof reportSchema>;

/** What this node knows of one company's node. */
export interface NodeState {
  readonly name: string;
  readonly account: Hex;
  /** The node's last report. It is kept while the node is unreachable. */
  readonly report?: Report | undefined;
  readonly failure?: Sentence | undefined;
}

type Contributions = Pick<Ceremony, 'contributors'>;

/** Whether the ceremony lists a contribution to `phase` that has one of these `codes`. */
export function listsCode({ contributors }: Contributions, phase: 1 | 2, codes: readonly OwnCode[]): boolean {
  return contributors.some((entry) => entry.phase === phase && codes.some((own) => own.phase === phase && own.code === entry.code));
}

/** Whether a node can trust the finished phase 1, because it is a public file or includes one of the node's own `codes`. */
export function trustsPhase1(ceremony: Contributions, codes: readonly OwnCode[]): boolean {
  return usesPublicFile(ceremony) || listsCode(ceremony, 1, codes);
}

/**
 * Whether the ceremony lists a node's contribution to each phase that needs one. This only reads the list.
 * The full cryptographic check must show that the list is true.
 */
export function listsNode(ceremony: Contributions, codes: readonly OwnCode[]): boolean {
  return trustsPhase1(ceremony, codes) && listsCode(ceremony, 2, codes);
}

/** Whether the keys are those that the operators approved: with the planned phase 1, and with the contributions of every node. */
export function fulfilsPlan(ceremony: Omit<Ceremony, 'transcripts'>, powers: CeremonyFile | null, nodes: readonly NodeState[]): boolean {
  const publicFile = usesPublicFile(ceremony) ? ceremony.powers : null;
  return publicFile?.sha256 === powers?.sha256 && nodes.every(({ report }) => listsNode(ceremony, report?.codes ?? []));
}

/** Returns the nodes that have not contributed to the open phase. */
export function awaitedNodes(hosted: Hosted, nodes: readonly NodeState[]): NodeState[] {
  return nodes.filter(({ report }) => !listsCode(hosted, hosted.phase, report?.codes ?? []));
}

export function namesOf(nodes: readonly NodeState[]): string {
  return nodes.map(({ name }) => name).join(', ');
}

/** Says how far an approved ceremony has come, whom it waits for, and what each node is computing. */
export function ceremonyStep(host: NodeState, nodes: readonly NodeState[]): Sentence {
  const computations = nodes.flatMap(describeComputation);
  return computations.length === 0 ? describeStage(host, nodes) : listed([describeStage(host, nodes), ...computations], ' ');
}

/** Describes what a node is computing. Returns nothing for an unreachable node, because its last report may be out of date. */
function describeComputation({ name, report, failure }: NodeState): Sentence[] {
  if (!report?.progress || failure !== undefined) return [];
  const { step, fraction } = report.progress;
  const percent = Math.floor((100 * fraction) / PERCENT_STEP) * PERCENT_STEP;
  return [say`${name}: ${sentenceOf(step)}, ${percent} %.`];
}

function describeStage({ name, report }: NodeState, nodes: readonly NodeState[]): Sentence {
  if (!report?.hosted) return say`The ceremony waits for its host, ${name}.`;
  const { hosted, unsigned } = report;
  const awaited = awaitedNodes(hosted, nodes);
  if (awaited.length > 0) return say`Phase ${hosted.phase} of the ceremony waits for these nodes: ${namesOf(awaited)}.`;
  if (hosted.phase === 1) return say`${name} is preparing phase 2 of the ceremony. That is its longest step.`;
  if (unsigned.length === 0) return say`${name} is opening a market with the new keys.`;
  return say`These nodes have yet to check and sign the new keys: ${unsigned.join(', ')}.`;
}

/** Shortens a company's name to one that the list of contributors allows. */
export function contributorNameOf(company: string): string {
  let digits = 0;
  const plain = company.replaceAll('"', "'").replaceAll(/\p{N}/gu, (digit) => (++digits > CONTRIBUTOR_DIGITS_MAX ? '' : digit));
  return contributorName.safeParse(plain.slice(0, CONTRIBUTOR_NAME_MAX).toWellFormed().trim()).data ?? 'A company';
}
