/**
 * Runs the consensus protocol RBFT in a validator, a server that votes on the blocks of the chain. Validators form groups, with Raft inside
 * each group and PBFT among the groups. An *epoch* is a run of blocks with the same list of validators. This file connects the protocol's
 * class `Runtime` to the peers, the clock, the ledger (the stored chain), and the vote log, which saves votes before they are sent. All
 * consensus decisions belong in core/consensus, not here.
 */

import { type KeyObject, randomInt } from 'node:crypto';
import type { Hex } from '../../../base/bytes.ts';
import { english } from '../../../base/sentence.ts';
import { unsafeGroupsOf } from '../../../consensus/committee.ts';
import { accusedBy, type Evidence } from '../../../consensus/evidence.ts';
import { pollMs, tickMs } from '../../../consensus/limits.ts';
import { isAuthentic, type Message, type SnapshotMessage, type Trust } from '../../../consensus/rbft/message.ts';
import { type Envelope, Runtime } from '../../../consensus/runtime.ts';
import type { Verify } from '../../../consensus/signing.ts';
import { isStoreFailure } from '../../../ledger/head-record.ts';
import type { LedgerStore } from '../../../ledger/ledger-store.ts';
import type { Keccak256 } from '../../../ledger/merkle-patricia-trie.ts';
import type { OrderedLedger, Ordering } from '../../../ledger/ordering.ts';
import type { LedgerEpoch } from '../../../ledger/system-transactions.ts';
import { membersOf, type ValidatorList } from '../../../ledger/validators.ts';
import { voteBlockerText } from '../../../ledger/vote-blockers.ts';
import {
  type Connections,
  reportVoting,
  type VotingProgress,
  type VotingStatus,
  votingProgress,
} from '../../../platform/chain/validators/voting-status.ts';
import { DiskProbe } from '../../../platform/system/disk-probe.ts';
import { signerOf } from '../../../platform/system/node-ed25519.ts';
import { watchRecovery } from '../stop-waiting.ts';
import { heightBeforeLog, OrderedConsensusLedger, recordsOfLedger } from './consensus-ledger.ts';
import { LedgerPeers, pauseFetching, type Seeds, type SyncState } from './ledger-peers.ts';
import { filesIn } from './log-files.ts';
import { MisbehaviourReporter } from './misbehaviour-reporter.ts';
import type { StrangerStatus } from './peer-listener.ts';
import { type PeerGate, PeerTransport } from './peer-transport.ts';
import type { ProposedBlocks } from './proposed-blocks.ts';
import { createRecoverySender } from './recovery-transactions.ts';
import { type LedgerCopyStorage, SnapshotClient } from './snapshot-client.ts';
import { SnapshotServer } from './snapshot-server.ts';
import { onEveryTick } from './ticks.ts';
import { publicKeyName } from './transport-certificate.ts';
import { ValidatorClock } from './validator-clock.ts';
import { FileVoteLog } from './vote-log.ts';

/** A validator's private keys, and the id of its vote log. */
export interface ValidatorKeys {
  /** Signs votes. */
  readonly consensus: KeyObject;
  /** Authenticates TLS connections to the other validators. */
  readonly transport: KeyObject;
  /** The id of the vote log that records the votes of the consensus key. */
  readonly logId: Uint8Array;
  /** The secp256k1 key that signs reports of misbehaviour, and the empty transactions of a recovery. */
  readonly account: Uint8Array;
}

interface RbftOptions {
  readonly ledger: OrderedLedger;
  readonly store: LedgerStore;
  /** The storage for a downloaded snapshot of the ledger. The validator downloads one when it is far behind its peers. */
  readonly copyLocation: LedgerCopyStorage;
  /** Restarts this validator. This lets it vote again after a refill, in which it has fetched the blocks that its ledger had lost. */
  readonly restart: () => void;
  /** For tests: how many blocks this validator must be behind before it downloads a snapshot. */
  readonly farBehindBlocks?: number;
  /** Folder of the vote log. */
  readonly folder: string;
  readonly keys: ValidatorKeys;
  /** The validators in the genesis document. */
  readonly validators: ValidatorList;
  readonly seeds?: Seeds | undefined;
  /** The address on which this validator accepts connections from the other validators. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly gate?: PeerGate | undefined;
  readonly keccak256: Keccak256;
  /** Decodes blocks. One process can run several validators, and they all use the same cache of decoded blocks. */
  readonly blocks: ProposedBlocks;
  /** Verifies signatures. All validators in one process use the same cache of valid signatures. */
  readonly verify: Verify;
  /** Receives events for the validator's log. */
  readonly onEvent: (event: OrderingEvent) => void;
  /** Called once on a fatal error. */
  readonly onFailure: (error: unknown) => void;
}

export type OrderingEvent =
  | { readonly kind: 'consensus'; readonly line: string }
  | { readonly kind: SyncState; readonly height: number; readonly line: string }
  | { readonly kind: 'invalid-block'; readonly height: number; readonly hash: Hex; readonly reason: string }
  | { readonly kind: 'refused-message'; readonly from: Hex; readonly message: string }
  /** The validator has stopped voting until its operator acts, or (`clock-accepted`) votes again after a jump of the clock. */
  | { readonly kind: 'clock-jumped' | 'restore-waiting' | 'votes-lost' | 'clock-accepted'; readonly line: string }
  | { readonly kind: 'disk-not-writable'; readonly folder: string; readonly reason: string }
  /** The validator could not store the snapshot, so it catches up block by block. */
  | { readonly kind: 'copy-given-up'; readonly reason: string }
  /** The ledger lost blocks. The validator neither votes nor answers clients until it has fetched those blocks again. */
  | { readonly kind: 'ledger-refilling'; readonly from: number; readonly to: number }
  | { readonly kind: 'misbehaviour'; readonly evidence: Evidence; readonly accused: Hex; readonly epoch: number };

/** A validator's status, for operators. */
export interface OrderingStatus extends VotingStatus, VotingProgress {
  /** All validators of this chain in this process, including this one. */
  readonly colocated: readonly (VotingStatus & { readonly progress: VotingProgress; readonly connections: Connections })[];
  /** How long the oldest executable transaction has waited, or 0. */
  readonly waitingMs: number;
  readonly epoch: number;
  readonly groups: readonly (readonly Hex[])[];
  /** How many blocks this ledger is behind, compared with the greatest height that any peer claims. */
  readonly lag: number;
  readonly isCaughtUp: boolean;
  readonly isViewEntered: boolean;
  /** Whether signing is disabled. It is disabled while the vote log may be incomplete, and while lost blocks are being fetched again. */
  readonly isMute: boolean;
  readonly peers: LedgerPeers['statuses'];
  readonly strangers: StrangerStatus;
  /** The validator's clock, in Unix milliseconds. */
  readonly nowMs: number;
  /** Whether the computer has booted without the date, so `nowMs` may be wrong. */
  readonly isDateUnset: boolean;
}

/**
 * Starts or resumes the consensus.
 * @throws AppError `VOTE_LOG_MISSING`, `VOTE_LOG_OTHER`, `VOTE_LOG_VERSION`, `VOTE_LOG_DAMAGED`, `VOTE_LOG_UNUSABLE`,
 * `TRANSPORT_PORT_TAKEN`, `TRANSPORT_NOT_LISTENING`, `VALIDATOR_RUNS_TWICE`
 */
export async function startRbftOrdering(options: RbftOptions): Promise<Ordering> {
  const { ledger, folder, keys, validators, keccak256, blocks, verify, onEvent } = options;
  const key = publicKeyName(keys.consensus);
  const { end, fail, guarded } = failureLatch(options.onFailure);
  const time = new ValidatorClock(folder, ledger, ledger.clock);
  await time.save();
  const disk = new DiskProbe(folder, ledger.clock, (reason) => onEvent({ kind: 'disk-not-writable', folder, reason }));
  await disk.check();
  const { log, voter, refillTo } = await openVoteLog(options, fail);
  const reporter = new MisbehaviourReporter({ ledger, key: keys.account, onFailure: fail });
  const consensusLedger = new OrderedConsensusLedger({
    ledger,
    blocks,
    keccak256,
    time,
    onCommitted: () => reporter.advance(),
    onInvalid: ({ height, hash }, reason) => onEvent({ kind: 'invalid-block', height, hash, reason }),
    onFailure: fail,
  });
  const sendSnapshot = (to: Hex, message: SnapshotMessage): void => transport.send(to, { epoch: ledger.epoch.number, messages: [message] });
  const onRefused = (from: Hex, message: Message['kind']): void => {
    transport.refuse(from);
    onEvent({ kind: 'refused-message', from, message });
  };
  const snapshots = exchangeSnapshots(options, sendSnapshot, onRefused, fail);
  const receive = guarded((from: Hex, envelope: Envelope): void => {
    snapshots.receive(from, envelope.messages, peers.has(from));
    peers.deliver(from, envelope, runtime);
  });
  const transport = await startTransport(options, voter.needsRecovery, receive).catch(async (error: unknown) => {
    await log.close();
    throw error;
  });
  const peers = new LedgerPeers(ledger, key, transport, options.seeds);
  const runtime = new Runtime({
    genesisHash: ledger.genesisHash,
    members: membersOf(validators),
    ...voter,
    verify,
    isAuthentic: isAuthenticCached,
    isWellFormed: (block) => blocks.read(block) !== null,
    random: (bound) => randomInt(bound),
    isOwnCompany: (other) => haveSameAddress(ledger.epoch.validators, key, other),
    onRecovered: () => void log.confirmCut().catch(fail),
    onTransition: (line) => onEvent({ kind: 'consensus', line }),
    ledger: consensusLedger,
    send: (to, envelope) => transport.send(to, envelope),
    onRefused,
    onEvidence: (evidence, epoch) => {
      onEvent({ kind: 'misbehaviour', evidence, accused: accusedValidatorKey(ledger, epoch, evidence), epoch });
      reporter.report({ epoch, evidence });
    },
  });
  // Before serving clients, wait until the ledger has replayed the blocks in the vote log.
  await consensusLedger.settled();
  const follow = guarded(() => followHead(options, peers, refillTo));
  follow();
  const subscriptions = [ledger.onBlock(follow), ...spreadTransactions(ledger, runtime, (via) => via === ordering)];
  transport.announce();
  const stopTicking = onEveryTick(guarded(createTickHandler(runtime, consensusLedger, createPeerPoller(runtime, peers, onEvent))));
  const stopSending = onEveryTick(guarded(createRecoverySender({ ledger, runtime, time, key: keys.account, onFailure: fail })));
  const stopWatching = watchBlockers(folder, time, disk, runtime, consensusLedger, onEvent, fail);
  const isBehind = () => refillTo !== null || peers.syncState !== 'caught-up';
  const voting = reportVoting({ key, genesisHash: ledger.genesisHash, folder, disk, runtime, time, transport, isBehind });
  const ordering: Ordering = {
    isRefilling: refillTo !== null,
    status: (): OrderingStatus => ({
      ...statusOf(key, runtime, transport, peers),
      ...voting.status(),
      isMute: runtime.isMute || refillTo !== null,
      waitingMs: ledger.waitingMs(),
      // Ask before reading the clock, or a step between the two would make the old date look set.
      isDateUnset: time.isDateUnset(),
      nowMs: Math.floor(ledger.clock.nowMs()),
    }),
    stop: async () => {
      end();
      for (const unsubscribe of subscriptions) unsubscribe();
      reporter.stop();
      voting.stop();
      stopTicking();
      stopSending();
      await stopWatching();
      await snapshots.close();
      await transport.close();
      await consensusLedger.stop();
      await log.close();
    },
  };
  return ordering;
}

/** Whether two validators are listed at one host and port, as all validators of a company's node are. */
function haveSameAddress(validators: RbftOptions['validators'], ...keys: [Hex, Hex]): boolean {
  const [left, right] = keys.map((key) => validators.flat().find((listed) => listed.key === key));
  return left !== undefined && left.host === right?.host && left.port === right.port;
}

/**
 * Reports only the first fatal error. A handler wrapped in `guarded` reports the ledger's storage errors instead of crashing the process,
 * and does nothing after a failure or after `end`.
 */
function failureLatch(onFailure: (error: unknown) => void) {
  let isOver = false;
  const end = (): void => {
    isOver = true;
  };
  const fail = (error: unknown): void => {
    if (isOver) return;
    end();
    onFailure(error);
  };
  function guarded<Values extends unknown[]>(handler: (...values: Values) => void) {
    return (...values: Values): void => {
      try {
        if (!isOver) handler(...values);
      } catch (error) {
        if (!isStoreFailure(error)) throw error;
        fail(error);
      }
    };
  }
  return { end, fail, guarded };
}

/**
 * Starts the connections to the other validators.
 * If this validator may have been restored from a backup, it first checks that no other copy is running with the same key.
 */
async function startTransport(
  { ledger, keys, listen, gate }: RbftOptions,
  mayBeRestored: boolean,
  onEnvelope: (from: Hex, envelope: Envelope) => void,
): Promise<PeerTransport> {
  const { genesisHash, epoch } = ledger;
  const name = publicKeyName(keys.consensus);
  const listed = epoch.validators.flat().find(({ key }) => key === name);
  if (mayBeRestored && listed !== undefined) await (await import('./learner-check.ts')).requireOnlyCopy(listed, genesisHash);
  const random = () => randomInt(2 ** 32) / 2 ** 32;
  return PeerTransport.start({ name, privateKey: keys.transport, genesisHash, ...listen, onEnvelope, random, gate });
}

/**
 * Watches for conditions that stop this validator from voting. Once a second, it saves the clock's reading, and probes the disk if that is
 * due. It notifies the consensus and the log when a wait for the operator begins or ends. Returns a function that stops the watching.
 */
function watchBlockers(
  folder: string,
  time: ValidatorClock,
  disk: DiskProbe,
  runtime: Runtime,
  consensusLedger: OrderedConsensusLedger,
  onEvent: RbftOptions['onEvent'],
  onFailure: (error: unknown) => void,
): () => Promise<void> {
  const announce = (kind: 'clock-jumped' | 'restore-waiting' | 'votes-lost'): void => {
    const { what, remedy } = voteBlockerText(kind);
    onEvent({ kind, line: `${english(what)} ${english(remedy)}` });
  };
  let lastReason: Runtime['muteReason'] = null;
  let isPausedForClock = false;
  const recovery = watchRecovery(folder, runtime);
  const check = async (): Promise<void> => {
    const reason = runtime.muteReason;
    if (reason !== lastReason && reason !== null && reason !== 'recovering') announce(reason);
    lastReason = reason;
    await recovery.check();
    await time.save();
    const wasPausedForClock = isPausedForClock;
    isPausedForClock = time.hasJumped();
    if (!isPausedForClock) consensusLedger.resume();
    if (isPausedForClock === wasPausedForClock) return;
    runtime.notifyExecutable();
    if (isPausedForClock) announce('clock-jumped');
    else onEvent({ kind: 'clock-accepted', line: 'The clock is corrected or confirmed. This validator votes again.' });
  };
  let ticks = 0;
  let checking = Promise.resolve();
  let probing: Promise<boolean> | undefined;
  const stop = onEveryTick(() => {
    if (ticks++ % (1000 / tickMs) !== 0) return;
    // Run the disk probe outside the queue, because saving the clock hangs if the disk does.
    probing = disk.check();
    checking = checking.then(check).catch(onFailure);
  });
  return async () => {
    stop();
    await Promise.all([probing, checking]);
    await recovery.withdraw();
  };
}

/**
 * Opens the vote log, and returns the options that `Runtime` needs for signing votes.
 * The ledger may lack blocks that the vote log cannot supply. In that case, the validator must fetch blocks up to the height `refillTo`.
 * While it fetches them, it runs as an observer. An observer has no key and writes no records, so it cannot cast conflicting votes.
 */
export async function openVoteLog(
  { ledger, folder, keys, onEvent }: Pick<RbftOptions, 'ledger' | 'folder' | 'keys' | 'onEvent'>,
  onFailure: (error: unknown) => void,
) {
  const settledHeight = () => ledger.head().header.height;
  const { log, records, isCut } = await FileVoteLog.open({ files: filesIn(folder), logId: keys.logId, settledHeight, onFailure });
  const refillTo = heightBeforeLog(records);
  if (settledHeight() < refillTo) {
    onEvent({ kind: 'ledger-refilling', from: settledHeight(), to: refillTo });
    return { log, refillTo, voter: { ...observer, restored: recordsOfLedger(ledger, []) } };
  }
  // If the vote log was truncated, do not add records from the ledger.
  // The ledger lacks the lost votes, so the validator must first recover those votes from its peers.
  // There is one exception: a restore from backup leaves an empty vote log, and such a log does get the ledger's records.
  // The reason is that all peers may have been restored too. Their vote logs would then be empty, and could not supply these records.
  const copied = isCut && records.length > 0 ? [] : recordsOfLedger(ledger, records);
  log.append(copied, () => undefined);
  const voter = {
    key: publicKeyName(keys.consensus),
    sign: signerOf(keys.consensus),
    log,
    restored: [...records, ...copied],
    needsRecovery: isCut,
  };
  return { log, refillTo: null, voter };
}

/**
 * Remembers the Raft messages that have been authenticated, each with the `Trust` (the verification context of one epoch) that was used.
 * The message object is enough as the key, because it belongs to one connection, which fixes sender and receiver.
 */
const verified = new WeakMap<Message, Trust>();

const isAuthenticCached: typeof isAuthentic = (trust, from, to, message) => {
  if (verified.get(message) === trust) return true;
  const holds = isAuthentic(trust, from, to, message);
  if (holds && message.kind === 'raft') verified.set(message, trust);
  return holds;
};

/** The signing options for a validator that only follows the chain. It signs nothing, and its vote log discards all records. */
const observer = {
  key: '0x' as Hex,
  sign: (): never => {
    throw new TypeError('an observer must not sign');
  },
  log: { append: (_: unknown, done: () => void) => queueMicrotask(done) },
  needsRecovery: false,
};

/** Serves ledger snapshots to other nodes, and downloads a snapshot when this validator is far behind. */
function exchangeSnapshots(
  { ledger, store, copyLocation, farBehindBlocks, onEvent }: RbftOptions,
  send: (to: Hex, message: SnapshotMessage) => void,
  onRefused: (from: Hex, message: Message['kind']) => void,
  onFailure: (error: unknown) => void,
) {
  const common = { height: () => ledger.head().header.height, send, onFailure, farBehindBlocks };
  const server = new SnapshotServer({ ...common, store });
  const client = new SnapshotClient({
    ...common,
    liarsMax: () => maxByzantineValidators(ledger.epoch),
    location: copyLocation,
    pauseFetching: () => pauseFetching(ledger),
    onProgress: (line) => onEvent({ kind: 'catching-up', height: common.height(), line }),
    onRefused,
    onGivenUp: ({ message }) => onEvent({ kind: 'copy-given-up', reason: message }),
  });
  return {
    receive: (from: Hex, messages: readonly Message[], isValidator: boolean): void => {
      for (const message of messages) {
        server.receive(from, message);
        if (isValidator) client.receive(from, message);
      }
    },
    close: async (): Promise<void> => {
      await client.close();
      await server.close();
    },
  };
}

/** Runs after each block. It updates the list of peers, and restarts the validator once its lost blocks have been fetched again. */
function followHead({ ledger, restart }: RbftOptions, peers: LedgerPeers, refillTo: number | null): void {
  peers.update();
  if (refillTo !== null && ledger.head().header.height >= refillTo) restart();
}

/** Forwards to the other validators the transactions that clients submit to this validator. Returns the functions that unsubscribe. */
function spreadTransactions(ledger: OrderedLedger, runtime: Runtime, isOwn: (via: Ordering) => boolean): (() => void)[] {
  // Forward all pending transactions, because the validator may have stopped before it forwarded them.
  for (const transaction of ledger.waitingTransactions()) runtime.spread(transaction);
  runtime.notifyExecutable();
  return [
    ledger.onSubmitted((transaction, via) => {
      if (via === undefined || isOwn(via)) runtime.spread(transaction);
    }),
    ledger.onExecutable(() => runtime.notifyExecutable()),
    ledger.onLeftOut(() => runtime.notifyLeftOut()),
  ];
}

/** Returns the key of the accused validator. The evidence identifies the validator only by its index in the validator list of `epoch`. */
function accusedValidatorKey(ledger: OrderedLedger, epoch: number, evidence: Evidence): Hex {
  return ledger.epochAt(epoch)?.validators.flat()[accusedBy(evidence)]?.key as Hex;
}

/** Returns the largest number of Byzantine validators that the consensus tolerates. That many validators could lie about their ledgers. */
function maxByzantineValidators({ validators: groups }: LedgerEpoch): number {
  return unsafeGroupsOf(groups.length) * Math.max(...groups.map(({ length }) => length));
}

/** Returns the function to call at each timer tick. */
function createTickHandler(runtime: Runtime, consensusLedger: OrderedConsensusLedger, onPoll: () => void): () => void {
  let view = 0;
  let ticks = 0;
  return () => {
    runtime.tick();
    const currentView = runtime.machine?.status.view ?? 0;
    // A view change replaces the proposer of blocks when pending transactions wait too long.
    // After each one, drop the transactions that cannot be executed, because they would cause endless view changes.
    if (currentView > view) consensusLedger.sift();
    view = currentView;
    if (++ticks % (pollMs / tickMs) === 0) onPoll();
  };
}

const syncLines: Readonly<Record<SyncState, string>> = {
  alone:
    'No validator that this one knows answers. Check the firewalls. If this one is new, create it again from the current network file.',
  'catching-up': 'This validator is fetching blocks. It cannot vote or be added to the network yet.',
  'caught-up': 'This validator has all blocks.',
};
/** How long a state must last before it is logged. Every validator is alone or behind for a moment when it starts. */
const syncDelaysMs: Readonly<Record<SyncState, number>> = { alone: 10_000, 'catching-up': 2_000, 'caught-up': 500 };

/** Returns the function to call at each poll interval. It polls the peers, and logs a lasting change of the sync state. */
function createPeerPoller(runtime: Runtime, peers: LedgerPeers, onEvent: RbftOptions['onEvent']): () => void {
  // `runtime.machine` exists only if this validator is on the current list of validators.
  // It is then expected to have all blocks, so a normal start logs nothing.
  let logged: SyncState | null = runtime.machine === null ? null : 'caught-up';
  let last: SyncState | null = logged;
  let lastedMs = 0;
  return () => {
    peers.poll(runtime);
    const state = peers.syncState;
    lastedMs = state === last ? lastedMs + pollMs : 0;
    last = state;
    if (state === logged || lastedMs < syncDelaysMs[state]) return;
    logged = state;
    onEvent({ kind: state, height: runtime.final.height, line: syncLines[state] });
  };
}

function statusOf(key: Hex, runtime: Runtime, transport: PeerTransport, peers: LedgerPeers) {
  const { committee, machine } = runtime;
  return {
    key,
    epoch: committee.epoch,
    groups: Array.from({ length: committee.groups }, (_, group) => committee.members(group).map((member) => committee.nameOf(member))),
    ...votingProgress(runtime),
    isViewEntered: machine?.status.isEntered ?? false,
    lag: peers.lag,
    isCaughtUp: peers.syncState === 'caught-up',
    peers: peers.statuses,
    strangers: transport.strangers,
  };
}
