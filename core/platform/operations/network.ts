/**
 * Declares the calls with which a member sees the network's status, checks how far the chain's answers are verified, and takes part in a
 * ceremony, in which members together make the keys for the zero-knowledge proofs. Each company that runs the network has an authority, and
 * together these form the key service (`pkg`). A home is the folder with a member's keys and data.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details.
 */

import { z } from 'zod';
import { isHostAndPort } from '../../base/hosts.ts';
import { connectionTestView, connectionView } from './connection.ts';
import { noWindow, vault } from './operation.ts';
import { address, done, fileToken, id32, line, localizedText, nothing, path, progressView, seconds, secondsMax } from './shapes.ts';

/**
 * A contributor to the proving keys. Contributors choose their own names, so a name proves nothing.
 * Only `code`, a short fingerprint of the contribution, identifies the contribution.
 */
export const contributorView = z.object({ name: line(255), code: line(80), phase: z.int().min(1).max(2) });
export type ContributorView = z.infer<typeof contributorView>;
/** The parties that the members of a network must trust, according to the network file. */
export const trustView = z.strictObject({
  authorities: z.array(line(80)),
  /** The number of authorities that form a majority. */
  needed: z.int(),
  /** The owner is paid if a buyer neither confirms a purchase nor complains within this many days. */
  days: z.number(),
  /** The contributors to the proving keys. The list is empty if the network has development keys. */
  contributors: z.array(contributorView),
  /** The same for the key for quality tests. Absent if the network checks the tests on delivery. */
  qualityContributors: z.array(contributorView).optional(),
});
export type TrustView = z.infer<typeof trustView>;

/** Whether one party made the proving keys alone. A ceremony does not change that if only one company's node has contributed. */
export function hasDevelopmentKeys({ authorities, contributors }: TrustView): boolean {
  return contributors.length === 0 || authorities.some((company) => contributors.every(({ name }) => name === company));
}

/** Whether the local index of the chain, from which lists are answered, is up to date, and if not, why. */
export const freshnessView = z.strictObject({
  /**
   * `reading`: the program is still reading the chain's history. `busy`: the node is overloaded or slow.
   * `unknown`: no node has answered recently, and no request has failed yet.
   */
  state: z.enum(['current', 'reading', 'busy', 'offline', 'unknown']),
  /** When the index last matched the chain. Null if it never did. */
  checkedAtMs: z.int().nullable(),
  /** The progress of `reading`. */
  fraction: z.number().min(0).max(1).nullable(),
  /** Set while a restore has datasets left to fetch. */
  restoredPercent: z.int().exactOptional(),
});
export type FreshnessView = z.infer<typeof freshnessView>;
/** How far the chain's answers are checked. */
export const verificationView = z.strictObject({
  /**
   * `agreed` and `unverified`: the network uses a chain that Vouchsafe does not run. `forked`: the program has stopped reading, because
   * blocks conflict. `ahead`: it has stopped, because the chain's nodes lack blocks that it has already verified.
   */
  state: z.enum(['verified', 'agreed', 'unverified', 'forked', 'ahead']),
  /** The nodes that gave a false answer in the last 24 hours, the latest first. */
  liars: z.array(z.strictObject({ url: line(300), atMs: z.number() })),
  /** The state and the latest liar, in one line. */
  summary: localizedText,
  /** Set if a member has had no recent answer to verify. `state` then says only how answers would be checked. */
  isIdle: z.literal(true).exactOptional(),
  /** The newest verified block. */
  anchor: z.int().nullable(),
  /** The conflicting blocks with their certificates, in hexadecimal. */
  conflict: z.array(z.strictObject({ url: line(300), height: z.int(), hash: id32, block: z.string(), votes: z.string() })),
});
export type VerificationView = z.infer<typeof verificationView>;
/** Selects one of a profile's two homes in the app. The background home (the delegate) verifies the chain separately from the main one. */
export const whichHome = z.strictObject({ ofDelegate: z.boolean().optional() });
export const inChosenHome = { inDelegate: ({ ofDelegate }: Record<string, unknown>) => ofDelegate === true };
const addressList = z.array(z.string().max(300).refine(isHostAndPort, 'must have the form HOST:PORT')).max(64);
export const networkStatusView = z.strictObject({
  name: line(80),
  development: z.boolean(),
  chainId: z.int(),
  /** Whether the chain has answered recently. */
  online: z.boolean(),
  connection: connectionView,
  blockNumber: z.int().nullable(),
  blockSeconds: seconds.nullable(),
  /** This machine's time minus the chain's time. Null while the chain is unreachable. */
  clockAheadSeconds: z.int().nullable(),
  /** Whether the chain can make new blocks, or null if that is unknown. It can if enough groups of validators are able to vote. */
  makesBlocks: z.boolean().nullable(),
  /**
   * Whether the newest market contract uses the witness calculators (the compiled proof circuits) of an official release.
   * Otherwise this member makes no proofs for that market.
   */
  hasKnownCircuits: z.boolean(),
  /** The result of `network.addressesToAllow`. */
  addressesToAllow: addressList,
  pkg: z.enum(['reachable', 'unreachable']),
  proxies: z.array(z.strictObject({ index: z.int(), url: line(300), reachable: z.boolean() })),
  threshold: z.int(),
  contracts: z.record(z.string(), address),
  trust: trustView,
  /** Warnings about authorities that sent an invalid key part or no key part. Each unlock of the app starts with an empty list. */
  warnings: z.array(z.strictObject({ company: line(80), warning: localizedText, atMs: z.int() })),
});
export type NetworkStatusView = z.infer<typeof networkStatusView>;
/** A ceremony that has begun and has not finished. */
export const ceremonyView = z.object({
  /** The company whose authority stores the ceremony's files. */
  host: line(80),
  phase: contributorView.shape.phase,
  isRehearsal: z.boolean(),
  /** Set if the ceremony makes only the key for quality tests. */
  isQuality: z.literal(true).optional(),
  /** Whether the ceremony has stopped taking contributions. */
  isClosed: z.boolean(),
  /** The end of the current contributor's turn, or null if nobody is contributing. */
  busyUntilMs: z.int().min(0).max(secondsMax).nullable(),
  contributors: z.array(contributorView),
  /** Set if phase 2 makes the key for quality tests beside the market's keys. */
  quality: z.object({ contributors: z.array(contributorView) }).optional(),
});
export type CeremonyView = z.infer<typeof ceremonyView>;
/**
 * `mine` has the codes (short hashes) of this profile's contributions.
 * `dropped` is true if one of these contributions is missing from the open ceremony or from the network's proving keys.
 */
const ceremonyStateView = z.strictObject({ open: ceremonyView.nullable(), mine: z.array(line(80)), dropped: z.boolean() });
/** `qualityCode` is the code of the contribution to the key for quality tests, if the ceremony makes it beside the market's keys. */
const contributionView = contributorView.extend({ isRehearsal: z.boolean(), qualityCode: line(80).optional() });
const keysView = z.union([
  z.strictObject({ kind: z.literal('development') }),
  z.strictObject({ kind: z.literal('ceremony'), contributors: z.array(contributorView) }),
]);
/** The network file that the home now uses. `addresses` are the hosts and ports of the chain. */
export const usedFileView = z.strictObject({ name: line(80), serial: z.int(), addresses: z.array(line(300)) });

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

export const networkOperations = {
  /** `readsClock` asks the chain for its time, even if the program did so in the last minutes. */
  'network.status': vault.query(z.strictObject({ readsClock: z.boolean().optional() }), networkStatusView, ['network']),
  /** Unlike `network.status`, this query waits at most a few seconds for a silent host. */
  'network.connection': noWindow.query(nothing, connectionView, []),
  /** Opens a new connection to each of the network's ports, and names the cause if too few of them answer. */
  'network.testConnection': noWindow.query(nothing, connectionTestView, []),
  /** Returns whether the local index is up to date, without contacting the chain or any service. */
  'network.freshness': vault.query(nothing, freshnessView, ['network']),
  /** Returns how the chain's answers are verified, without contacting the chain or any service. */
  'network.verification': vault.query(whichHome, verificationView, ['network'], inChosenHome),
  /** Forgets the verified blocks. With `dropCheckpoint`, the home also ignores the present checkpoint. */
  'network.resetAnchor': vault.action(whichHome.extend({ dropCheckpoint: z.boolean() }), done, inChosenHome),
  /**
   * Verifies and uses a newer network file, which may also be inside an invitation.
   * This works even if the network has moved and its old address does not answer. Safe to repeat.
   */
  'network.useFile': vault.action(whichHome.extend({ path }), usedFileView, {
    ...inChosenHome,
    windowRequest: () => whichHome.extend({ file: fileToken }),
  }),
  /** Returns the network's private addresses that wait for the member's consent, without contacting any service. */
  'network.addressesToAllow': vault.query(whichHome, addressList, ['network'], inChosenHome),
  /** Stores that consent, and looks again for a network file that has waited for it. Safe to repeat. */
  'network.allowAddresses': vault.action(whichHome.extend({ addresses: addressList }), done, inChosenHome),
  /** Whether the home has stopped making proofs, because a proving key gave an invalid one. */
  'network.proofsStopped': vault.query(whichHome, z.boolean(), ['network'], inChosenHome),
  /** Stores the member's agreement to make proofs again. Safe to repeat. */
  'network.resumeProofs': vault.action(whichHome, z.strictObject({ wasStopped: z.boolean() }), inChosenHome),
  'network.dismissWarning': vault.action(z.strictObject({ company: line(80) }), done),
  /** Verifies the contributions to the proving keys. The first call for new keys can take minutes. */
  'network.checkKeys': vault.action(nothing, done),
  /** The progress of a running `network.checkKeys`, or null if it computes nothing. */
  'network.keysProgress': vault.query(nothing, progressView.nullable(), ['network']),
  'ceremony.get': vault.query(nothing, ceremonyStateView, ['ceremony']),
  /** Verifies the proving keys, like `network.checkKeys`, and also the files of an open ceremony. */
  'ceremony.check': noWindow.task(
    nothing,
    ceremonyStateView.extend({ keys: keysView, qualityContributors: trustView.shape.qualityContributors }),
    { renewsMembership: true },
  ),
  'ceremony.contribute': vault.task(z.strictObject({ name: z.string() }), contributionView, { renewsMembership: true }),
} as const;
