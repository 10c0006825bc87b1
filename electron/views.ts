/**
 * Defines the schemas of the data that the main process and the services send to windows. No schema has a field for a secret.
 * Amounts are in wei, written as decimal strings. Times are in Unix seconds, unless the field's name ends in `Ms`.
 * Offer ids and Poseidon hashes are decimal strings. Other ids and hashes are lower-case hexadecimal.
 */

import { z } from 'zod';
import { saidShape } from '../core/base/said-shape.ts';
import { trustView } from '../core/operations/network.ts';
import {
  address,
  applicationIdText,
  errorView,
  id32,
  languageName,
  line,
  localId,
  offerIdText,
  roleName,
  seconds,
  sentenceDepth,
  wei,
} from '../core/operations/shapes.ts';
import { contentView } from '../core/operations/tables.ts';

/** The content of an invitation link. The link does not contain the network file. That file must be signed by `signer`. */
export const invitationView = z.strictObject({ signer: id32, name: line(80).nullable() });
export type InvitationView = z.infer<typeof invitationView>;
export const serviceKind = z.enum(['vault', 'delegate', 'data', 'prover', 'operator', 'validator', 'pkg', 'proxy', 'scheduler']);
export type ServiceKind = z.infer<typeof serviceKind>;

/**
 * A utility process. The state `failing` means that the process could not start, or that it crashed too often.
 * A failing process is not restarted automatically.
 */
export const serviceView = z.strictObject({
  id: line(100),
  kind: serviceKind,
  state: z.enum(['starting', 'running', 'restarting', 'failing', 'stopped']),
  /** The id of the profile or network that the process serves, if any. */
  belongsTo: localId.nullable(),
  restarts: z.int(),
  error: errorView.nullable(),
});
export type ServiceView = z.infer<typeof serviceView>;

/** Describes the protection of the sealing key, which encrypts this installation's secrets. */
export const keychainView = z.strictObject({
  /** The mode is `none` until the user chooses, at the first start, how the key is protected. */
  mode: z.enum(['none', 'keychain', 'keychain-and-passphrase', 'passphrase']),
  /** The name of the system's keychain backend, such as gnome_libsecret. */
  backend: line(60),
  /** Whether the system has a secure keychain. */
  available: z.boolean(),
});
export const profileView = z.strictObject({
  id: localId,
  /** The name that the user gave to the profile. The name stays on this machine. */
  name: line(80),
  networkName: line(80),
  networkId: localId.nullable(),
  roles: z.array(roleName),
  createdAtMs: z.int(),
  /** True until the user has seen the recovery phrase. "Try with sample data" creates profiles without showing their phrases. */
  phraseUnseen: z.boolean(),
  /** Whether the profile automatically imports new files from a folder. */
  watchesFolder: z.boolean(),
  /** The pseudonym of the profile's sources, feeds and subscriptions. Null until the profile has one of them. */
  delegate: address.nullable(),
});
export type ProfileView = z.infer<typeof profileView>;
/** The name of the network that "Try with sample data" makes. */
export const sampleNetworkName = 'Sample network';
/** A network whose services run on this machine. If only a company's authority runs here, `groups` is empty and `proxies` is 0. */
export const ownNetworkView = z.strictObject({
  id: localId,
  name: line(80),
  state: z.enum(['stopped', 'starting', 'running', 'partly-running']),
  /**
   * `unjoined`: the authority has not joined a network yet, and `name` is the company's name.
   * `founding`: the companies have not finished creating the network.
   */
  stage: z.enum(['unjoined', 'founding', 'ready']),
  development: z.boolean(),
  /** The number of validators in each group. */
  groups: z.array(z.int().min(1)).max(64),
  proxies: z.int(),
  threshold: z.int(),
  /** The time of the network's last backup, or null if there is none. */
  lastBackupAtMs: z.int().nullable(),
});
export type OwnNetworkView = z.infer<typeof ownNetworkView>;
export const settingsView = z.strictObject({
  theme: z.enum(['system', 'light', 'dark']),
  language: z.enum(['system', ...languageName.options]),
  autoLockMinutes: z.int().min(0).max(1440),
  notifications: z.boolean(),
  updates: z.boolean(),
  startNetworks: z.boolean(),
  /** Whether the app keeps proving the readings of published datasets while it is locked. These proofs do not need the profile's keys. */
  proveWhileLocked: z.boolean(),
  /** Whether sources, feeds and subscriptions go on while the app is locked. Their own key then stays in memory. */
  keepRunning: z.boolean(),
  startAtLogin: z.boolean(),
});
export type SettingsView = z.infer<typeof settingsView>;
export const appView = z.strictObject({
  version: line(40),
  platform: line(20),
  /** Whether this build of the app downloads updates automatically. */
  updatesItself: z.boolean(),
  systemLanguage: line(40),
  hasSandbox: z.boolean(),
  lock: z.enum(['unlocked', 'locked', 'first-start']),
  keychain: keychainView,
  profiles: z.array(profileView),
  activeProfile: localId.nullable(),
  networks: z.array(ownNetworkView),
  settings: settingsView,
  /** The time of the active profile's last backup, or null if there is none. */
  lastBackupAtMs: z.int().nullable(),
  /** If the installation file was unreadable at startup, the app moved the file to this path. Null if the file was readable. */
  setAside: z.string().max(4096).nullable(),
});
export type AppView = z.infer<typeof appView>;
export const logLineView = z.strictObject({ atMs: z.int(), service: line(100), text: line(2000) });

/** A file that the user chose, or dropped on the window. A window's calls identify the file by `token`, never by `path`. */
export const fileView = z.strictObject({ token: localId, name: line(255), path: line(4096), bytes: z.int() });
export type FileView = z.infer<typeof fileView>;
/** The content of a network file whose signature is valid. */
export const networkFileView = z.strictObject({
  name: line(80),
  development: z.boolean(),
  signer: id32,
  chainId: z.int(),
  ownChain: z.boolean(),
  rpcUrls: z.array(line(300)),
  pkgUrl: line(300),
  proxies: z.int(),
  threshold: z.int(),
  templates: z.array(line(80)),
  trust: trustView,
  /** The host and ports that other computers connect to. Null if the network serves only one computer. */
  reach: z.strictObject({ host: line(300), firstPort: z.int(), lastPort: z.int() }).nullable(),
});
export const inspectionView = contentView.extend({ file: fileView });
export type InspectionView = z.infer<typeof inspectionView>;

/** A cell holds text, a signed amount, or a time that is shown as a date. */
export { type StatementView, statementView } from '../core/operations/statement-file.ts';

// The catalogue, terms of use, and where data comes from

/** The maximum number of sample files that a buyer can check against a draft request at the same time. */
export const SAMPLES_MAX = 8;

// Operating a network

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
});
export type ApplicationView = z.infer<typeof applicationView>;
export const blockView = z.strictObject({
  number: z.int(),
  hash: id32,
  atSeconds: seconds,
  transactions: z.int(),
  gasUsed: z.int(),
  proposer: line(60),
});
export type BlockView = z.infer<typeof blockView>;
/** The status of one validator in a group, as reported by that validator. Most fields are null if the validator is unreachable. */
export const memberView = z.strictObject({
  key: id32,
  url: line(300).nullable(),
  role: z.enum(['leader', 'supervisor', 'follower']).nullable(),
  state: z.enum(['running', 'behind', 'alone', 'mute', 'unreachable']),
  height: z.int().nullable(),
  lag: z.int().nullable(),
  epoch: z.int().nullable(),
  view: z.int().nullable(),
  term: z.int().nullable(),
  clockAheadSeconds: z.int().nullable(),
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
 * core/services/operator/inspection/validators.ts and core/consensus/resilience.ts.
 */
export const validatorsView = z.strictObject({
  epoch: z.int(),
  view: z.int(),
  height: z.int(),
  primary: z.int(),
  groups: z.array(z.array(memberView).max(64)).max(64),
  groupMembersMin: z.int(),
  groupMembersMax: z.int(),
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
/** A validator that this installation runs in order to join an existing network. */
export const joinedValidatorView = z.strictObject({
  id: localId,
  networkName: line(80),
  /** The network's id if this installation runs that network, otherwise null. */
  networkId: localId.nullable(),
  listed: listedValidatorView,
  state: serviceView.shape.state,
  error: errorView.nullable(),
  /** The status that the validator reports, or null while the validator is unreachable. */
  standing: z
    .strictObject({
      height: z.int(),
      /** The group in which the validator votes. Null while the validator only follows the chain and does not vote. */
      group: z.int().nullable(),
      isMute: z.boolean(),
      isCaughtUp: z.boolean(),
      /** `connected` is the number of validators that this validator is connected to. `others` is the number of all other validators. */
      connected: z.int(),
      others: z.int(),
    })
    .nullable(),
});
export type JoinedValidatorView = z.infer<typeof joinedValidatorView>;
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
      z.strictObject({
        hash: id32,
        from: address,
        to: address.nullable(),
        value: wei,
        kind: z.enum(['transfer', 'creation', 'call']),
        contract: line(40).nullable(),
        method: line(80).nullable(),
        succeeded: z.boolean(),
        gasUsed: z.int(),
        logs: z.int(),
      }),
    )
    .max(1000),
});
export type BlockDetailView = z.infer<typeof blockDetailView>;
/** The evidence that a block is final. The app has verified this evidence, starting from the genesis document. */
export const blockProofView = z.strictObject({
  hash: id32,
  epoch: z.int(),
  view: z.int(),
  groups: z.int(),
  /** The public keys of the validators that signed the block, listed by group. */
  signers: z.array(z.strictObject({ group: z.int(), members: z.int(), keys: z.array(id32).max(64) })).max(64),
});
export type BlockProofView = z.infer<typeof blockProofView>;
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
  grants: z.array(z.strictObject({ offerId: offerIdText, state: line(40), liveUntil: seconds.nullable() })),
  freeBytes: z.int(),
  /** The quotas for all files and for one pseudonym, and the most that one pseudonym uses. */
  totalBytesMax: z.int(),
  ownerBytesMax: z.int(),
  largestOwnerBytes: z.int(),
});
export type ProxyStorageView = z.infer<typeof proxyStorageView>;

// Authorities and the ceremony

export const authoritiesView = z.strictObject({
  threshold: z.int(),
  /** How many more authorities can fail while a majority still works. The number is negative if fewer than a majority are working. */
  mayFail: z.int(),
  /** Whether the first operator still controls the treasury or the list of validators. Null if the chain does not answer. */
  handOverPending: z.boolean().nullable(),
  /**
   * Whether the PKG of a version 1 network is still the network's only authority.
   * If so, the next change to the list of authorities splits the PKG's master secret.
   */
  needsSplit: z.boolean(),
  /** The blockchain node from which this company's authority reads the chain. Null if the authority uses the network file's nodes. */
  ownNode: line(300).nullable(),
  /** The paths of the backups that were made while this authority still held the whole master secret. */
  wholeBackups: z.array(line(4096)),
  members: z.array(z.object({ name: line(80), url: line(300), answers: z.boolean(), hasShare: z.boolean(), isOwn: z.boolean() })),
});
export type AuthoritiesView = z.infer<typeof authoritiesView>;
/** A proposed change that the authorities must approve, and this operator's decision on it (core/sharing/authorities/approvals.ts). */
export const proposalView = z.object({
  id: id32,
  words: saidShape(line(20_000), sentenceDepth),
  proposer: line(80),
  signed: z.array(line(80)),
  needed: z.int(),
  untilMs: z.int(),
  state: z.enum(['waiting', 'approved', 'refused', 'done']),
});
export type ProposalView = z.infer<typeof proposalView>;
