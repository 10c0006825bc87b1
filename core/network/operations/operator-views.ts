/**
 * The response schemas of the operator's calls in operator.ts. They describe what the app and the command line show about a network: its
 * members, its validators and their blocks, its storage nodes (proxies), and its authorities, which together form the key service (PKG).
 */

import { z } from 'zod';
import { NAME_LENGTH_MAX } from '../../base/company-name.ts';
import { localizedTextShape } from '../../base/localized-text-shape.ts';
import {
  address,
  applicationIdText,
  errorView,
  id32,
  line,
  localizedText,
  roleName,
  seconds,
  sentenceDepth,
  wei,
} from '../../platform/operations/shapes.ts';
import { nameStates, roleRequestStates } from '../../platform/rules/membership/enrolment.ts';
import { qualityKeyStates } from '../../platform/rules/network/quality-keys.ts';

export const applicationView = z.strictObject({
  applicationId: applicationIdText,
  state: z.enum(['pending', 'approved', 'refused', 'revoked']),
  roles: z.array(line(20)),
  name: line(200),
  contact: line(300),
  submittedAtMs: z.int(),
  pseudonyms: z.int(),
  /** The address at which the member receives coins. Null until the member has enrolled. */
  address: address.nullable(),
  /** The name that waits for the operator's decision, or otherwise the member's latest name. */
  publicName: line(NAME_LENGTH_MAX).nullable(),
  publicNameState: z.enum(nameStates).nullable(),
  /** The further role that the member has asked for. */
  requestedRole: roleName.nullable(),
  requestedRoleState: z.enum(roleRequestStates).nullable(),
});
export type ApplicationView = z.infer<typeof applicationView>;
export const decidedNameView = z.strictObject({ applicationId: applicationIdText, name: line(NAME_LENGTH_MAX), state: z.enum(nameStates) });
export const decidedRoleView = z.strictObject({ applicationId: applicationIdText, role: roleName, state: z.enum(roleRequestStates) });
/** The sum of a member's pseudonyms, and the treasury's payments to them, newest first. `sent` is the sum of those payments. */
export const memberCoinsView = z.strictObject({ balance: wei, sent: wei, payments: z.array(z.strictObject({ atSeconds: seconds, wei })) });
export type MemberCoinsView = z.infer<typeof memberCoinsView>;
/** What a transaction does. core/program/operator/inspection/calls.ts explains the fields. */
const callView = z.strictObject({
  kind: z.enum(['transfer', 'empty', 'creation', 'call']),
  contract: line(40).nullable(),
  method: line(80).nullable(),
  succeeded: z.boolean(),
});
export type CallView = z.infer<typeof callView>;
export const BLOCKS_PER_PAGE = 50;
export const BLOCK_SEARCH_LENGTH_MAX = 200;
export const blockView = z.strictObject({
  number: z.int(),
  hash: id32,
  atSeconds: seconds,
  transactions: z.int(),
  /** One entry for each kind of transaction in the block. `wei` is the sum of their prices or payments, or null if it is unknown. */
  activities: z.array(callView.extend({ count: z.int(), wei: wei.nullable() })),
  /** The public title and the pseudonyms of each trade in the block. A request has no owner yet. */
  trades: z.array(z.strictObject({ title: line(200).nullable(), owner: address.nullable(), buyer: address })),
});
export type BlockView = z.infer<typeof blockView>;
/** The status of one validator in a group, as reported by that validator. Most fields are null if the validator is unreachable. */
export const memberView = z.strictObject({
  key: id32,
  /** The company that runs the validator. Null if the network does not name it. */
  company: line(200).nullable(),
  url: line(300).nullable(),
  role: z.enum(['leader', 'supervisor', 'follower']).nullable(),
  state: z.enum(['running', 'behind', 'alone', 'mute', 'unreachable']),
  blocker: errorView
    .pick({ what: true, remedy: true })
    .extend({ code: line(100) })
    .nullable(),
  isConfirmed: z.boolean(),
  clockSkewSeconds: z.int().nullable(),
  height: z.int().nullable(),
  lag: z.int().nullable(),
  epoch: z.int().nullable(),
  view: z.int().nullable(),
  term: z.int().nullable(),
  clockAheadSeconds: z.int().nullable(),
  connections: z.strictObject({ connected: z.int(), others: z.int() }).nullable(),
  peers: z
    .array(
      z.strictObject({
        key: id32,
        address: line(300),
        isConnected: z.boolean(),
        sent: z.int(),
        received: z.int(),
        dropped: z.int(),
        refused: z.int(),
        fault: errorView.nullable(),
      }),
    )
    .max(4096),
  strangersRefused: z.int(),
  fault: errorView.nullable(),
});
export type MemberView = z.infer<typeof memberView>;
/**
 * The validators of a local network, and the number of further failures that the network tolerates. The fields are explained in
 * core/platform/network-file/validator-survey.ts and core/consensus/resilience.ts.
 */
export const validatorsView = z.strictObject({
  epoch: z.int(),
  view: z.int(),
  height: z.int(),
  primary: z.int().nullable(),
  groups: z.array(z.array(memberView).max(64)).max(64),
  groupMembersMin: z.int(),
  groupMembersMax: z.int(),
  waitingMs: z.number().nullable(),
  resilience: z.strictObject({
    makesBlocks: z.boolean(),
    quorum: z.int(),
    groupsThatVote: z.int(),
    groupsToSpare: z.int(),
    membersToSpare: z.int(),
    groups: z.array(z.strictObject({ majority: z.int(), canVote: z.boolean(), membersToSpare: z.int() })).max(64),
    lyingGroupsMax: z.int(),
    liarsThatFork: z.int(),
  }),
});
export type ValidatorsView = z.infer<typeof validatorsView>;
/** The content of `validator.json`. The operator needs this file in order to add the validator. */
export const listedValidatorView = z.strictObject({ key: id32, transportKey: id32, host: line(255), port: z.int().min(1).max(65_535) });
export type ListedValidatorView = z.infer<typeof listedValidatorView>;
/**
 * The chain's current list of validators, with groups numbered from 1.
 * `clockWarning` is set if this computer's clock disagrees with the newest block.
 */
export const epochView = z.strictObject({
  epoch: z.int(),
  sinceBlock: z.int(),
  validators: z.array(listedValidatorView.omit({ transportKey: true }).extend({ group: z.int(), state: memberView.shape.state })),
  clockWarning: z.string().nullable(),
});
/**
 * The state of the checkpoint, the block in the network file from which members verify the chain.
 * If it is missing or outdated, `steps` says what the operator must do.
 */
export const checkpointView = z.strictObject({
  /** `outdated`: the validators have changed since the checkpoint. */
  state: z.enum(['missing', 'outdated', 'current']),
  checkpoint: z.strictObject({ height: z.int(), hash: id32 }).nullable(),
  summary: localizedText,
  /** The steps, in order. `isDone` is null for a step that the program cannot check. */
  steps: z.array(z.strictObject({ text: localizedText, isDone: z.boolean().nullable() })),
  mayPublish: z.boolean(),
});
export type CheckpointView = z.infer<typeof checkpointView>;
/** A validator's violation of the consensus rules. The proof of the violation is recorded on the chain. */
export const misbehaviourView = z.strictObject({
  accused: id32,
  kind: z.enum(['two-prepares', 'two-commits', 'two-proposals', 'amnesia']),
  epoch: z.int(),
  /** The height of the block that was being voted on. */
  height: z.int(),
  view: z.int(),
  /** The number of the block in which the violation was recorded. */
  blockNumber: z.int(),
  transactionHash: id32,
});
export type MisbehaviourView = z.infer<typeof misbehaviourView>;
const waitsView = z.strictObject({ count: z.int(), totalMs: z.number(), leastMs: z.number(), greatestMs: z.number() });
/**
 * The throughput and the time until a transaction is final, for a series of equal time intervals (core/ledger/pace.ts).
 * Null while no validator answers.
 */
export const paceView = z
  .strictObject({
    fromMs: z.int(),
    toMs: z.int(),
    /** The time at which the validators' measurements begin. */
    sinceMs: z.number(),
    at: z.array(z.number()).max(1000),
    perSecond: z.array(z.number().nullable()).max(1000),
    leastMs: z.array(z.number().nullable()).max(1000),
    greatestMs: z.array(z.number().nullable()).max(1000),
    blocks: z.int(),
    transactions: z.int(),
    gasUsed: z.int(),
    waits: waitsView.nullable(),
  })
  .nullable();
export type PaceView = z.infer<typeof paceView>;
export const blockDetailView = z.strictObject({
  number: z.int(),
  hash: id32,
  parentHash: id32,
  atSeconds: seconds,
  epoch: z.int(),
  view: z.int(),
  transactionsRoot: id32,
  stateRoot: id32,
  receiptsRoot: id32,
  gasUsed: z.int(),
  transactions: z
    .array(
      callView.extend({
        hash: id32,
        from: address,
        to: address.nullable(),
        value: wei,
        gasUsed: z.int(),
        logs: z.int(),
      }),
    )
    .max(1000),
});
export type BlockDetailView = z.infer<typeof blockDetailView>;
export const proxyStorageView = z.strictObject({
  /** Null for a node on another computer. The counts and sizes of such a node are unknown, and are reported as 0. */
  index: z.int().nullable(),
  url: line(300),
  /** A retired node serves earlier trades only. */
  retired: z.boolean(),
  reachable: z.boolean(),
  ciphertexts: z.int(),
  ciphertextBytes: z.int(),
  uploads: z.int(),
  uploadBytes: z.int(),
  headers: z.int(),
  freeBytes: z.int(),
  /** The quotas for all files and for one pseudonym, and the most that one pseudonym uses. */
  totalBytesMax: z.int(),
  ownerBytesMax: z.int(),
  largestOwnerBytes: z.int(),
  /** The usage at which that pseudonym reaches its fair share of the node's room. */
  fairShareBytes: z.int().exactOptional(),
});
export type ProxyStorageView = z.infer<typeof proxyStorageView>;
export const memberUsageView = z.strictObject({
  /** Null for a pseudonym whose member this company does not know. `name` is then its address. */
  applicationId: applicationView.shape.applicationId.nullable(),
  name: applicationView.shape.name,
  pseudonyms: z.int(),
  /** The most that one of the company's storage nodes holds for the member. */
  bytes: z.int(),
  isRevoked: z.boolean(),
  /** Whether the storage nodes have the order to delete all that no buyer needs. */
  isFreed: z.boolean(),
});
export type MemberUsageView = z.infer<typeof memberUsageView>;
/** `waiting` counts the pseudonyms that were left out, because their revocation is not on the chain yet. */
export const freedStorageView = z.strictObject({ pseudonyms: z.int(), waiting: z.int() });

// The state of the network's authorities. Each is one company's part of the key service.

export const authoritiesView = z.strictObject({
  threshold: z.int(),
  /** How many more authorities can fail while a majority still works. The number is negative if fewer than a majority are working. */
  mayFail: z.int(),
  /**
   * Whether the network's creator still controls the coins (the treasury) or the list of validators, instead of the authorities.
   * Null if the chain does not answer.
   */
  handOverPending: z.boolean().nullable(),
  /**
   * A network of version 1 began with a single key service, which holds the whole master secret. This field is true while that service is
   * still the only authority. The next change to the list of authorities then splits the secret among them.
   */
  needsSplit: z.boolean(),
  /** The blockchain node from which this company's authority reads the chain. Null if the authority uses the network file's nodes. */
  ownNode: line(300).nullable(),
  /** The paths of the backups that were made while this authority still held the whole master secret. */
  wholeBackups: z.array(line(4096)),
  members: z.array(
    z.object({
      name: line(80),
      url: line(300),
      answers: z.boolean(),
      hasShare: z.boolean(),
      ability: z.enum(['able', 'unknown', 'unable']),
      isOwn: z.boolean(),
    }),
  ),
});
export type AuthoritiesView = z.infer<typeof authoritiesView>;
export const changedAuthoritiesView = z.strictObject({
  isNew: z.boolean(),
  faulty: z.array(line(80)),
  unfunded: z.array(z.object({ name: line(80), account: z.string() })),
  /** After a split, the known backups that hold the whole master secret. */
  backups: z.array(z.strictObject({ path: z.string(), savedAtMs: z.int() })).optional(),
});
/**
 * What the judge says about a sale. It is `checked` after a complaint. Without one, it is `waiting`, and then paid `unseen`.
 * `step` is the part that failed (1 = header, 2 = file, 3 = table, 4 = root), or null if none did.
 */
export const judgementView = z.strictObject({
  state: z.enum(['waiting', 'unseen', 'checked']),
  step: z.literal([1, 2, 3, 4]).nullable(),
  reason: z.string().nullable(),
});
/**
 * A proposed change that the authorities must approve, and this operator's decision on it (core/platform/rules/authorities/approvals.ts).
 * `words` describes the change.
 */
export const proposalView = z.object({
  id: id32,
  words: localizedTextShape(line(20_000), sentenceDepth),
  proposer: line(80),
  signed: z.array(line(80)),
  /** The other companies whose approval is missing. In the state `waiting`, the operator's own is missing too. */
  waitsFor: z.array(line(80)),
  needed: z.int(),
  untilMs: z.int(),
  state: z.enum(['waiting', 'approved', 'refused', 'done', 'dropped', 'expired']),
  /** Why the proposal was dropped, who refused it, and the companies' reasons. */
  remarks: z.array(localizedTextShape(line(20_000), sentenceDepth)),
});
export type ProposalView = z.infer<typeof proposalView>;

export const qualityKeyView = z.strictObject({ state: z.enum(qualityKeyStates) });
