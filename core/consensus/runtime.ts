/**
 * Connects the consensus state machine (rbft/machine.ts) to the network, the disk and the ledger, both in real validators and in the
 * simulator. The runtime verifies incoming messages, and starts a new state machine for each *epoch*, a run of blocks with the same voting
 * validators (members). A node that is not a member follows the chain as an *observer*.
 * After each step, the runtime first writes the step's records to a file, the *vote log*. Only then does it send the messages and carry out
 * the actions. The vote log and the ledger use callbacks instead of promises, so that the simulator can control the order of events.
 */
import type { Hex } from '../base/bytes.ts';
import { Committee, type MemberId } from './committee.ts';
import type { Evidence } from './evidence.ts';
import { messageTransactionsMax, pollMs, pollResponseMs, servedNodesMax, tickMs, transactionSpreadMs } from './limits.ts';
import type { Members } from './membership.ts';
import type { ProposedBlock } from './proposal.ts';
import type { Action, Packet } from './rbft/effects.ts';
import { RbftMachine } from './rbft/machine.ts';
import { type CertifiedBlock, isAuthentic, type Message, type Trust } from './rbft/message.ts';
import type { DurableRecord } from './record.ts';
import type { Sign, Verify } from './signing.ts';
import { TransactionSpread } from './transaction-spread.ts';
import type { EpochStart } from './view-change.ts';
import type { Certificate } from './vote.ts';

/** The vote log. Appended records become durable in order. `append` calls `done` once its records are durable. A failed write is fatal. */
export interface VoteLog {
  append(records: readonly DurableRecord[], done: () => void): void;
}

/** The ledger operations that the consensus needs. Calls run in order. The *head* is the ledger's last final block. */
export interface ConsensusLedger {
  /** The highest block that is durable in the ledger. */
  readonly height: number;
  /**
   * Executes a block on top of the head.
   * `isFresh` means that the block was first proposed in the current view. The ledger checks the block's timestamp only in that case.
   */
  execute(block: ProposedBlock, isFresh: boolean, done: (isValid: boolean) => void): void;
  /**
   * Builds a block on top of the head. The result is null if the head is no longer `slot.parentHash`.
   * It is also null if there are no transactions, unless `slot.mayBeEmpty` is set.
   */
  build(
    slot: { readonly height: number; readonly view: number; readonly parentHash: Hex; readonly mayBeEmpty: boolean },
    done: (block: ProposedBlock | null) => void,
  ): void;
  commit(block: ProposedBlock, certificate: Certificate, done: () => void): void;
  /** Reads consecutive final blocks of one epoch. `catchUpBlocksMax` limits their number, and `catchUpBytesMax` their total size. */
  read(fromHeight: number, done: (blocks: readonly CertifiedBlock[], epoch: number) => void): void;
  /** Adds a transaction to the mempool. Returns false if the transaction is already known, already final, or refused. */
  accept(transaction: Uint8Array, from?: 'observer'): boolean;
  /** Returns whether a transaction is neither final nor refused. */
  isPending(transaction: Uint8Array): boolean;
  /** Whether the mempool has an executable transaction. */
  readonly hasExecutable: boolean;
  /** Returns the executable transactions, in the order in which a block should include them. */
  executable(): Iterable<Uint8Array>;
}

/** A batch of messages from one node to another. */
export interface Envelope {
  readonly epoch: number;
  readonly messages: readonly Message[];
}

/** Why the network cannot rely on a member's votes (docs/spec/consensus.md, "Whether a validator can vote"). */
type MuteReason = 'recovering' | 'restore-waiting' | 'votes-lost';

interface RuntimeOptions {
  readonly genesisHash: Hex;
  /** The members in the genesis document. */
  readonly members: Members;
  /** This node's public key. */
  readonly key: Hex;
  readonly sign: Sign;
  readonly verify: Verify;
  readonly isWellFormed: (block: ProposedBlock) => boolean;
  /** Verifies a message. Verification is slow, so the caller may supply a function that caches its results. */
  readonly isAuthentic?: typeof isAuthentic;
  /** Returns a random integer from 0 to `bound` - 1. */
  readonly random: (bound: number) => number;
  /** The records of the vote log, in order. */
  readonly restored: readonly DurableRecord[];
  /**
   * Whether the vote log was truncated or restored from a backup.
   * If so, the member signs nothing until its peers have sent back the votes that they received from it.
   */
  readonly needsRecovery: boolean;
  /** Whether the validator with this key runs on the same company's node as this one. By default, none does. */
  readonly isOwnCompany?: (key: Hex) => boolean;
  /** Called when recovery is complete and the vote log is reliable again. */
  readonly onRecovered: () => void;
  readonly log: VoteLog;
  readonly ledger: ConsensusLedger;
  /** `to` is the receiver's public key. */
  readonly send: (to: Hex, envelope: Envelope) => void;
  /** Called for each message that fails verification. */
  readonly onRefused: (from: Hex, kind: Message['kind']) => void;
  /** Receives proofs of misbehaviour, to be recorded on the chain. */
  readonly onEvidence: (evidence: Evidence, epoch: number) => void;
  /** Receives one log line for each change of role, term, view, epoch or recovery state. */
  readonly onTransition?: (line: string) => void;
}

export class Runtime {
  readonly #options: RuntimeOptions;
  readonly #isAuthentic: typeof isAuthentic;
  readonly #transactions: TransactionSpread;
  #trust: Trust;
  /** Null while this node is an observer. */
  #machine: RbftMachine | null = null;
  /** An observer's last final block. */
  #followed: EpochStart;
  #isEpochOver = false;
  #needsRecovery: boolean;
  /** Whether the operator has called `stopWaiting`. An unfinished recovery starts again in each epoch, and the decision holds there too. */
  #hasStoppedWaiting = false;
  /**
   * The reason why this member must act as an observer, or null if it may vote.
   * Once set, the reason also applies to all later epochs of this run.
   */
  #observesBecause: MuteReason | null = null;
  #isPumping = false;
  #now = 0;
  #polledAt = 0;
  /** For each node, the tick at which blocks were last sent to it. The oldest entry comes first. */
  readonly #servedAt = new Map<Hex, number>();
  /** The tick at which transactions began to wait for a proposal. */
  #waitingSince = 0;
  /** The earliest tick for the next read of blocks that a lagging node needs. The value is infinite while such a read is running. */
  #readsAgainAt = 0;

  constructor(options: RuntimeOptions) {
    this.#options = options;
    this.#isAuthentic = options.isAuthentic ?? isAuthentic;
    this.#needsRecovery = options.needsRecovery;
    const { genesisHash, members, ledger, restored } = options;
    this.#transactions = new TransactionSpread((transaction) => ledger.isPending(transaction));
    let start: EpochStart = { height: 0, blockHash: genesisHash };
    let committee = new Committee(genesisHash, 0, members);
    let records: DurableRecord[] = [];
    let followed = start;
    const bodies = new Map<Hex, ProposedBlock>();
    for (const record of restored) {
      if (record.kind === 'epoch') {
        // Replaying the last block of the previous epoch may already have started this epoch.
        if (record.epoch === committee.epoch) continue;
        committee = new Committee(genesisHash, record.epoch, record.members);
        start = record.start;
        followed = start;
        records = [];
        continue;
      }
      records.push(record);
      if (record.kind === 'lost') this.#observesBecause = 'votes-lost';
      if (record.kind === 'body') bodies.set(record.block.hash, record.block);
      if (record.kind !== 'final') continue;
      const { height, blockHash } = record.certificate;
      const block = bodies.get(blockHash);
      followed = { height, blockHash };
      for (const [hash, body] of bodies) if (body.height <= height) bodies.delete(hash);
      if (block === undefined) continue;
      // Commit the block if the node stopped after writing it to the vote log but before writing it to the ledger.
      if (block.height > ledger.height) ledger.commit(block, record.certificate, () => this.notifyExecutable());
      if (block.nextMembers === null) continue;
      committee = new Committee(genesisHash, committee.epoch + 1, block.nextMembers);
      start = followed;
      records = [];
    }
    // Write the `epoch` record if it is missing. The record is missing if the node crashed right after logging an epoch's last block.
    const last = restored.at(-1);
    if (last?.kind === 'final' && start.height === last.certificate.height)
      options.log.append([{ kind: 'epoch', epoch: committee.epoch, start, members: committee.keys }], () => undefined);
    this.#followed = followed;
    this.#trust = this.#trustIn(committee, start);
    this.#startMachine(records);
  }

  /** Whether signing is disabled, at least for VIEW-CHANGEs, because the vote log is, or may be, incomplete. */
  get isMute(): boolean {
    return this.muteReason !== null;
  }

  get muteReason(): MuteReason | null {
    if (!this.#machine?.recovery.isAsking) return this.#observesBecause;
    return this.#machine.recovery.isWaiting ? 'restore-waiting' : 'recovering';
  }

  /** The public keys of the validators that the recovery of lost votes waits for. */
  get awaitedPeers(): Hex[] {
    return this.#machine?.recovery.awaitedPeers.map((member) => this.committee.nameOf(member)) ?? [];
  }

  /**
   * Whether the caller should submit a transaction that changes nothing.
   * The recovery of lost votes ends only with new blocks, and an idle chain makes none.
   */
  get needsTransaction(): boolean {
    return this.#machine?.recovery.needsBlocks === true && !this.#options.ledger.hasExecutable;
  }

  /**
   * Lets a running recovery go on without the validators that it waits for. Blocks that only those validators know can be lost.
   * Only the operator may decide this, because a peer that is cut off looks the same as one that is gone for good.
   */
  stopWaiting(): void {
    if (!this.#machine?.recovery.isAsking) return;
    this.#hasStoppedWaiting = true;
    this.#machine.step({ kind: 'stop-waiting' });
    this.#pump();
  }

  /** The members of the current epoch. */
  get committee(): Committee {
    return this.#trust.committee;
  }

  /** The last block before this epoch. */
  get epochStart(): EpochStart {
    return this.#trust.epochStart;
  }

  /** The state machine of this epoch, or null for an observer. */
  get machine(): RbftMachine | null {
    return this.#machine;
  }

  /** This node's last final block. */
  get final(): { readonly height: number; readonly blockHash: Hex } {
    return this.#machine?.status.final ?? this.#followed;
  }

  /** Handles an envelope. `from` is the sender's public key. */
  receive(from: Hex, { epoch, messages }: Envelope): void {
    const member = this.committee.memberWith(from);
    for (const message of messages)
      if (message.kind === 'transactions') this.#accept(message.transactions, member === undefined ? 'observer' : undefined);
    const self = this.committee.memberWith(this.#options.key);
    const isOwnEpoch = epoch === this.committee.epoch;
    if (!isOwnEpoch || member === undefined) this.#handleOutsider(from, epoch, messages);
    if (!isOwnEpoch) return;
    const authentic = messages.filter((message) => {
      // If the sender is not a member, accept only final blocks. Any node may send those, because their certificates prove finality.
      if (member === undefined && message.kind !== 'blocks') return false;
      // A validator with a damaged ledger runs as an observer while it fetches the lost blocks.
      // Meanwhile, its group still sends it Raft messages. Drop these messages, because an observer cannot verify them.
      if (self === undefined && message.kind === 'raft') return false;
      if (!this.#isRelevant(message)) return false;
      const isVerified = this.#isAuthentic(this.#trust, member ?? 0, self ?? 0, message);
      if (!isVerified) this.#options.onRefused(from, message.kind);
      return isVerified;
    });
    if (authentic.length === 0) return;
    if (this.#machine !== null && self !== undefined) {
      this.#machine.step({ kind: 'messages', from: member ?? self, messages: authentic });
      this.#pump();
      return;
    }
    for (const message of authentic)
      if (message.kind === 'blocks') for (const block of message.blocks) this.#follow(block);
      else if (message.kind === 'poll') this.#serve(from, message.finalHeight + 1);
  }

  /**
   * Returns false for a stale message, which is then dropped without verification.
   * A peer therefore cannot waste this node's time on signature checks by replaying old messages.
   */
  #isRelevant(message: Message): boolean {
    const { height } = this.final;
    switch (message.kind) {
      case 'blocks':
        return message.blocks.some(({ block }) => block.height === height + 1);
      case 'vote':
      case 'group-vote':
        return message.vote.height > height;
      case 'certificate':
        return message.certificate.height > height;
      case 'votes-known':
        return this.isMute;
      default:
        return true;
    }
  }

  /** Adds a client's transaction to the mempool and forwards it. Returns false if the ledger refuses it. */
  submit(transaction: Uint8Array): boolean {
    if (!this.#accept([transaction])) return false;
    this.spread(transaction);
    return true;
  }

  /** Queues an accepted transaction for sending to the leaders. The queue is sent at the next tick, or as soon as it fills one message. */
  spread(transaction: Uint8Array): void {
    this.#transactions.add(transaction, this.#now);
    if (this.#transactions.isBatchFull) this.#sendSubmitted();
  }

  /** Notifies the state machine that the ledger's mempool or head has changed. */
  notifyExecutable(): void {
    this.#machine?.step({ kind: 'executable', waits: this.#options.ledger.hasExecutable });
    this.#pump();
  }

  /** Notifies the state machine that too many final blocks have omitted an executable transaction while including newer ones. */
  notifyLeftOut(): void {
    this.#spreadWaiting();
    this.#machine?.step({ kind: 'left-out' });
    this.#pump();
  }

  /**
   * Advances time by `tickMs`.
   * If the process has stalled, the caller must not make up for the missed ticks. It must deliver the queued messages, and then tick once.
   */
  tick(): void {
    this.#now++;
    if (!this.#transactions.isEmpty) {
      this.#sendSubmitted();
      this.#sendTransactions(this.#transactions.due(this.#now), this.#allMembers());
    }
    if (this.#needsRecovery && this.#now % (pollMs / tickMs) === 1) this.#readOwnBlocks();
    if (this.#machine === null) {
      if (this.#now - this.#polledAt >= pollMs / tickMs) this.#poll(this.#options.random(this.committee.size));
      return;
    }
    const isWaiting = this.#options.ledger.hasExecutable && this.#machine.status.proposal === null;
    if (!isWaiting) this.#waitingSince = this.#now;
    else if (this.#now - this.#waitingSince === transactionSpreadMs / tickMs) this.#spreadWaiting();
    this.#machine.tick();
    this.#pump();
  }

  /** Catches up with this node's own ledger. A truncated vote log can lack final blocks that no peer knows to be final. */
  #readOwnBlocks(): void {
    const { ledger, key } = this.#options;
    if (ledger.height <= this.final.height) return;
    ledger.read(this.final.height + 1, (blocks, epoch) => this.receive(key, { epoch, messages: [{ kind: 'blocks', blocks }] }));
  }

  /**
   * Forwards the mempool's executable transactions to the leaders, including transactions that came from peers.
   * Otherwise a transaction that never reached the leaders would stay pending, keep the view timer running, and cause endless view changes.
   */
  #spreadWaiting(): void {
    let count = 0;
    for (const transaction of this.#options.ledger.executable()) {
      if (count++ === messageTransactionsMax) return;
      this.spread(transaction);
    }
  }

  #sendSubmitted(): void {
    this.#sendTransactions(this.#transactions.takeSubmitted(), this.#machine?.transactionTargets ?? this.#allMembers());
  }

  #sendTransactions(batches: readonly (readonly Uint8Array[])[], targets: readonly MemberId[]): void {
    for (const transactions of batches) {
      const messages: readonly Message[] = [{ kind: 'transactions', transactions }];
      for (const to of targets) this.#sendTo(to, messages);
    }
  }

  #accept(transactions: readonly Uint8Array[], from?: 'observer'): boolean {
    let isNew = false;
    for (const transaction of transactions) if (this.#options.ledger.accept(transaction, from)) isNew = true;
    if (isNew) this.notifyExecutable();
    return isNew;
  }

  /**
   * Handles messages from an observer, or from a node that is in another epoch.
   * If the sender is behind, this node sends it blocks. If the sender is in a later epoch, this node polls for blocks.
   */
  #handleOutsider(from: Hex, epoch: number, messages: readonly Message[]): void {
    for (const message of messages)
      if (message.kind === 'poll' && epoch <= this.committee.epoch) this.#serve(from, message.finalHeight + 1);
    if (epoch <= this.committee.epoch || this.#now - this.#polledAt < pollMs / tickMs) return;
    this.#poll(this.committee.memberWith(from) ?? this.#options.random(this.committee.size));
  }

  #poll(member: MemberId): void {
    this.#polledAt = this.#now;
    this.#sendTo(member, [{ kind: 'poll', finalHeight: this.final.height, view: 0, isEntered: true }]);
  }

  /** Applies a final block as an observer. */
  #follow({ block, certificate }: CertifiedBlock): void {
    if (this.#machine !== null || block.height !== this.#followed.height + 1 || certificate.height !== block.height) return;
    // Stop at the end of the epoch. The blocks after it are certified by the next committee, not by the current one.
    if (this.#isEpochOver) return;
    this.#isEpochOver = block.nextMembers !== null;
    this.#followed = { height: block.height, blockHash: block.hash };
    this.#options.log.append(
      [
        { kind: 'body', block },
        { kind: 'final', certificate },
      ],
      () => this.#commit(block, certificate),
    );
  }

  /** Sends final blocks to a node. Replies are rate-limited per node. */
  #serve(to: Hex, fromHeight: number): void {
    if (fromHeight < 1 || fromHeight > this.final.height) return;
    const interval = (this.committee.memberWith(to) === undefined ? pollMs : pollResponseMs) / tickMs;
    if (this.#now < this.#readsAgainAt || this.#now - (this.#servedAt.get(to) ?? Number.NEGATIVE_INFINITY) < interval) return;
    this.#servedAt.delete(to);
    this.#servedAt.set(to, this.#now);
    if (this.#servedAt.size > servedNodesMax) for (const oldest of [...this.#servedAt.keys()].slice(0, 1)) this.#servedAt.delete(oldest);
    const begunAt = this.#now;
    this.#readsAgainAt = Number.POSITIVE_INFINITY;
    this.#options.ledger.read(fromHeight, (blocks, epoch) => {
      // Before the next read, pause for as long as this read took. The ledger then spends at most half of its time on lagging nodes.
      this.#readsAgainAt = 2 * this.#now - begunAt;
      if (blocks.length > 0) this.#options.send(to, { epoch, messages: [{ kind: 'blocks', blocks }] });
    });
  }

  #pump(): void {
    for (const line of this.#machine?.takeTransitions() ?? []) this.#options.onTransition?.(line);
    // The loop below carries out the state machine's effects.
    // A ledger may call back synchronously, which re-enters this method, so guard against a nested loop.
    if (this.#isPumping) return;
    this.#isPumping = true;
    for (let ready = this.#machine?.ready() ?? null; ready !== null; ready = this.#machine?.ready() ?? null) {
      const { persist, send, apply } = ready;
      const machine = this.#machine;
      const { committee } = this;
      machine?.advance();
      this.#options.log.append(persist, () => {
        for (const { to, messages } of send) this.#send(committee, { to, messages });
        for (const action of apply) this.#perform(machine, committee, action);
      });
    }
    this.#isPumping = false;
  }

  #perform(machine: RbftMachine | null, committee: Committee, action: Action): void {
    const { ledger } = this.#options;
    switch (action.kind) {
      case 'execute': {
        const { block, isFresh } = action;
        ledger.execute(block, isFresh, (isValid) => {
          machine?.step({ kind: 'executed', blockHash: block.hash, isFresh, isValid });
          this.#pump();
        });
        return;
      }
      case 'build':
        ledger.build(action, (block) => {
          machine?.step({ kind: 'built', height: action.height, view: action.view, block });
          this.#pump();
        });
        return;
      case 'commit':
        this.#commit(action.block, action.certificate);
        return;
      case 'serve':
        this.#serve(committee.nameOf(action.to), action.fromHeight);
        return;
      case 'recovered':
        this.#needsRecovery = false;
        this.#options.onRecovered();
        return;
      case 'report':
        this.#options.onEvidence(action.evidence, committee.epoch);
        return;
    }
  }

  /** Commits a final block to the ledger. The block must already be durable in the vote log. */
  #commit(block: ProposedBlock, certificate: Certificate): void {
    // If the vote log was truncated, the ledger may already have this block.
    if (block.height > this.#options.ledger.height) this.#options.ledger.commit(block, certificate, () => this.notifyExecutable());
    else this.notifyExecutable();
    if (block.nextMembers !== null) this.#beginEpoch(block.nextMembers, { height: block.height, blockHash: block.hash });
  }

  #beginEpoch(members: Members, start: EpochStart): void {
    // A validator that was restored from a backup must not sign while the original still runs with the same key. It therefore waits as long
    // as its peers hold signatures that it does not know. A new epoch clears those signatures, even if the original is still running. So a
    // member that is still waiting only observes from here on.
    if (this.#machine?.recovery.isWaiting) this.#observesBecause = 'restore-waiting';
    const epoch = this.committee.epoch + 1;
    this.#options.log.append([{ kind: 'epoch', epoch, start, members }], () => undefined);
    this.#followed = start;
    this.#isEpochOver = false;
    this.#trust = this.#trustIn(new Committee(this.#options.genesisHash, epoch, members), start);
    this.#startMachine([]);
    if (this.#hasStoppedWaiting) this.stopWaiting();
    this.#machine?.step({ kind: 'executable', waits: this.#options.ledger.hasExecutable });
    this.#pump();
  }

  #startMachine(restored: readonly DurableRecord[]): void {
    const { committee, epochStart } = this.#trust;
    const self = committee.memberWith(this.#options.key);
    const { sign, random } = this.#options;
    const isOwnCompany = (member: number) => this.#options.isOwnCompany?.(committee.nameOf(member)) === true;
    this.#machine =
      self === undefined || this.#observesBecause !== null
        ? null
        : new RbftMachine({ committee, self, epochStart, sign, random, restored, needsRecovery: this.#needsRecovery, isOwnCompany });
    const status = this.#machine?.status;
    const start = `started in epoch ${committee.epoch} at height ${this.final.height}`;
    this.#options.onTransition?.(status ? `member ${self} ${start}, view ${status.view}, term ${status.term}` : `observer ${start}`);
  }

  #trustIn(committee: Committee, epochStart: EpochStart): Trust {
    const { verify, isWellFormed } = this.#options;
    return { committee, epochStart, verify, isWellFormed };
  }

  #allMembers(): MemberId[] {
    return Array.from({ length: this.committee.size }, (_, member) => member);
  }

  #sendTo(to: MemberId, messages: readonly Message[]): void {
    this.#send(this.committee, { to, messages });
  }

  #send(committee: Committee, { to, messages }: Packet): void {
    const key = committee.nameOf(to);
    if (key !== this.#options.key) this.#options.send(key, { epoch: committee.epoch, messages });
  }
}
