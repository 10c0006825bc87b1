/** One node of the simulated network: the real consensus runtime with a virtual disk and a toy ledger. */
import type { Hex } from '../../core/base/bytes.ts';
import { type Evidence, isProof } from '../../core/consensus/evidence.ts';
import type { Members } from '../../core/consensus/membership.ts';
import type { ProposedBlock } from '../../core/consensus/proposal.ts';
import type { CertifiedBlock, isAuthentic } from '../../core/consensus/rbft/message.ts';
import { type ConsensusLedger, type Envelope, Runtime } from '../../core/consensus/runtime.ts';
import type { Certificate } from '../../core/consensus/vote.ts';
import type { Coverage } from './coverage.ts';
import { VirtualDisk } from './disk.ts';
import { type Invariants, Violation } from './invariants.ts';
import type { Keys } from './keys.ts';
import { Seeded } from './seeded.ts';
import { genesisHash, isWellFormed, ToyLedger, type ToyTransaction, transactionsOf } from './toy-ledger.ts';

/** The simulated environment of a node. */
export interface Surroundings {
  readonly keys: Keys;
  readonly members: Members;
  readonly accounts: number;
  readonly random: Seeded;
  readonly invariants: Invariants;
  readonly coverage: Coverage;
  readonly isAuthentic: typeof isAuthentic;
  isSameCompany(key: number, other: Hex): boolean;
  now(): number;
  /** Schedules an event after `delay` ticks. */
  in(delay: number, event: () => void): void;
  send(from: SimulatedNode, to: Hex, envelope: Envelope): void;
  note(node: string, what: string): void;
  onEpoch(members: Members, epoch: number): void;
  /** Whether the members of an epoch signed a certificate. */
  isCertified(certificate: Certificate, epoch: number): boolean;
}

export class SimulatedNode {
  readonly id: number;
  /** The index of the node's key. Two nodes that have the same key are called twins. */
  readonly key: number;
  readonly name: Hex;
  readonly isHonest: boolean;
  readonly disk: VirtualDisk;
  runtime!: Runtime;
  ledger!: ToyLedger;
  isUp = false;
  /** Whether the node has failed permanently. */
  isGone = false;
  pausedUntil = 0;
  /** The error of the node's clock, in ticks. */
  clockOffset = 0;
  /** Whether the node always picks the shortest election timeout. It then usually starts an election before the others do. */
  campaignsFirst = false;
  /** Selects the transactions that this node censors as leader. */
  censors: (transaction: ToyTransaction) => boolean = () => false;
  /** True if the node's log was truncated or restored from a backup. It stays true until the node has recovered its votes. */
  needsRecovery = false;
  /** Whether the node's log has lost durable records. */
  isForgetful = false;
  readonly #around: Surroundings;
  /** Blocks that stay in the ledger even if the log is truncated. */
  #settled: readonly CertifiedBlock[] = [];
  #wasMute = false;
  /** The number of starts and crashes so far. The node uses this number to ignore events that were scheduled before its last crash. */
  #life = 0;
  #ledgerWork: (() => void)[] = [];
  #isLedgerBusy = false;
  #isBooting = false;
  #ledTerm = '';
  #inbox: (() => void)[] = [];

  constructor(id: number, key: number, name: Hex, isHonest: boolean, around: Surroundings) {
    this.id = id;
    this.key = key;
    this.name = name;
    this.isHonest = isHonest;
    this.#around = around;
    this.disk = new VirtualDisk(() => {
      const life = this.#life;
      around.in(1 + around.random.below(2), () => {
        if (life === this.#life && this.isUp) this.disk.sync();
      });
    });
  }

  get epoch(): number {
    return this.runtime.committee.epoch;
  }

  /** The node's member id in its current epoch, or undefined if the node is an observer. */
  get member(): number | undefined {
    return this.runtime.committee.memberWith(this.name);
  }

  /** The node's group in the epoch that it has reached. */
  get group(): number | undefined {
    const { member } = this;
    return member === undefined ? undefined : this.runtime.committee.groupOf(member);
  }

  start(): void {
    const isRestart = this.#life > 0;
    this.#life++;
    this.isUp = true;
    this.#ledgerWork = [];
    this.#isLedgerBusy = false;
    this.#inbox = [];
    this.ledger = new ToyLedger(this.#around.accounts, this.#around.members);
    for (const { block, certificate } of this.#settled) this.ledger.commit(block, certificate);
    this.#isBooting = true;
    this.runtime = this.#makeRuntime();
    this.#isBooting = false;
    const { invariants } = this.#around;
    if (isRestart && this.isHonest) {
      const view = this.runtime.machine?.status.view ?? 0;
      const isSure = !this.isForgetful || !this.needsRecovery;
      invariants.onRestart(this.id, this.epoch, isSure ? this.member : undefined, view, this.ledger.height);
      if (!isSure) invariants.onForgotten(this.id, this.name);
    }
    this.#wasMute = this.runtime.machine?.status.isMute === true;
    this.runtime.notifyExecutable();
    this.check();
  }

  /** Simulates a power failure. Returns the number of unsynced records that were lost. */
  crash(kept: (count: number) => number): number {
    this.isUp = false;
    this.#life++;
    return this.disk.crash(kept);
  }

  /** Truncates the vote log of a stopped node to its first `records` records. Its ledger keeps the blocks up to `height`. */
  forget(records: number, height: number): void {
    this.isForgetful = true;
    this.needsRecovery = true;
    this.#settled = this.ledger.chain.filter(({ block }) => block.height <= height);
    this.disk.cut(records);
  }

  receive(from: Hex, envelope: Envelope): void {
    if (!this.isUp) return;
    if (this.pausedUntil > this.#around.now()) {
      this.#inbox.push(() => this.runtime.receive(from, envelope));
      return;
    }
    this.runtime.receive(from, envelope);
    this.check();
  }

  tick(): void {
    if (!this.isUp || this.pausedUntil > this.#around.now()) return;
    // After a pause, the node first handles the queued messages, and then gets a single tick.
    const inbox = this.#inbox;
    this.#inbox = [];
    for (const deliver of inbox) deliver();
    this.runtime.tick();
    if (this.runtime.needsTransaction) this.runtime.submit(this.ledger.fillerTransaction);
    this.check();
  }

  /** Simulates a forward clock jump by running many ticks at once. */
  jump(ticks: number): void {
    for (let tick = 0; tick < ticks; tick++) this.tick();
  }

  check(): void {
    if (!this.isHonest) return;
    const { machine, final } = this.runtime;
    const status = machine?.status;
    const { invariants, coverage } = this.#around;
    if (this.#wasMute && status !== undefined && !status.isMute) {
      coverage.rejoined++;
      invariants.onRejoined(this.id, this.epoch, this.member, status.view);
      this.#around.note(this.label, `rejoins in view ${status.view}`);
    }
    this.#wasMute = status?.isMute === true;
    invariants.onSlot(this.id, this.epoch, status?.view ?? 0, final.height);
    if (status === undefined || status.leader !== this.member) return;
    const term = `${this.epoch} ${status.term}`;
    if (this.#ledTerm === term) return;
    this.#ledTerm = term;
    coverage.leaderChanges++;
    invariants.onLeader(this.epoch, status.leader ?? 0, status.term);
    this.#around.note(this.label, `leads its group in term ${status.term}`);
  }

  get label(): string {
    return `n${this.id}`;
  }

  #makeRuntime(): Runtime {
    const { keys, members, random, isAuthentic, coverage } = this.#around;
    const own = new Seeded(random.below(2 ** 30));
    return new Runtime({
      genesisHash,
      members,
      key: this.name,
      sign: keys.signerOf(this.key),
      verify: keys.verify,
      isWellFormed,
      isAuthentic,
      random: (bound) => (this.campaignsFirst ? 0 : own.below(bound)),
      restored: [...this.disk.durable],
      log: this.disk,
      ledger: this.#ledgerPort(),
      send: (to, envelope) => this.#around.send(this, to, envelope),
      onRefused: () => {
        coverage.refused++;
      },
      needsRecovery: this.needsRecovery,
      isOwnCompany: (other) => this.#around.isSameCompany(this.key, other),
      onRecovered: () => {
        this.needsRecovery = false;
      },
      onTransition: (line) => {
        if (!line.includes('missing from the vote log')) return;
        coverage.votesLost++;
        this.#around.note(this.label, 'learns of a signature that is not in its log');
      },
      onEvidence: (evidence, epoch) => this.#onEvidence(evidence, epoch),
    });
  }

  #ledgerPort(): ConsensusLedger {
    const { ledger } = this;
    const clock = () => this.#around.now() + this.clockOffset;
    return {
      get height() {
        return ledger.height;
      },
      get hasExecutable() {
        return ledger.hasExecutable;
      },
      accept: (transaction) => ledger.accept(transaction),
      isPending: (transaction) => ledger.isPending(transaction),
      executable: () => ledger.executable(),
      execute: (block, isFresh, done) => this.#work(() => done(ledger.isValid(block, isFresh ? clock() : null))),
      build: (place, done) =>
        this.#work(() => {
          const block = ledger.build(place, clock(), this.censors);
          if (this.isHonest && block !== null && transactionsOf(block).length === 0) {
            const parent = ledger.chain.at(-1);
            this.#around.invariants.onEmptyBlock(this.id, block.view, parent?.epoch === ledger.nextEpoch ? parent.certificate.view : 0);
          }
          done(block);
        }),
      commit: (block, certificate, done) =>
        this.#work(() => {
          const { nextEpoch: epoch } = ledger;
          if (!ledger.commit(block, certificate)) throw new Violation(`S4: node ${this.id} cannot execute the final block ${block.height}`);
          this.#onFinal(block, certificate, epoch);
          done();
          if (ledger.takeLeftOut()) {
            this.#around.coverage.leftOut++;
            if (!this.#isBooting) this.runtime.notifyLeftOut();
          }
        }),
      read: (fromHeight, done) =>
        this.#work(() => {
          const { blocks, epoch } = ledger.read(fromHeight);
          if (blocks.length > 0) this.#around.coverage.catchUps++;
          done(blocks, epoch);
        }),
    };
  }

  /** Queues a ledger operation. The operations run in order, each after a random delay. */
  #work(work: () => void): void {
    if (this.#isBooting) {
      work();
      return;
    }
    this.#ledgerWork.push(work);
    if (this.#isLedgerBusy) return;
    this.#isLedgerBusy = true;
    const life = this.#life;
    const { random } = this.#around;
    const next = (): void => {
      if (life !== this.#life || !this.isUp) return;
      const first = this.#ledgerWork.shift();
      if (first === undefined) {
        this.#isLedgerBusy = false;
        return;
      }
      first();
      this.#around.in(random.below(2), next);
    };
    this.#around.in(random.below(2), next);
  }

  #onEvidence(evidence: Evidence, epoch: number): void {
    if (!this.isHonest) return;
    this.#around.coverage.proofs++;
    // Anyone who knows only the list of members must be able to verify the proof.
    const { committee } = this.runtime;
    const holds = committee.epoch !== epoch || isProof(committee, this.#around.keys.verify, evidence);
    this.#around.invariants.onEvidence(epoch, evidence, holds);
    this.#around.note(this.label, `proves ${evidence.kind}`);
  }

  #onFinal(block: ProposedBlock, certificate: Certificate, epoch: number): void {
    if (block.nextMembers !== null) this.#around.onEpoch(block.nextMembers, epoch + 1);
    if (!this.isHonest) return;
    const { invariants, coverage, note } = this.#around;
    if (!this.#around.isCertified(certificate, epoch))
      throw new Violation(`S5: the certificate of block ${block.height} is not valid for its epoch`);
    invariants.onFinal(this.id, block.height, block.hash, certificate, epoch, this.ledger.stateRoot, transactionsOf(block));
    if (this.#isBooting) return;
    coverage.blocks++;
    note(this.label, `FINAL h${block.height} ${block.hash.slice(2, 8)}`);
  }
}
