/**
 * The PBFT replica of one member (validator). It decides when to vote, lock, finalize and change the view.
 * In each view, one group of validators, the primary, proposes the blocks.
 * A certificate holds the votes of a quorum of groups, and a member's lock is the PREPARE certificate behind its latest COMMIT vote.
 * The replica trusts a message because of its verified signatures, never because of the peer that delivered it.
 * Its view never decreases, and it votes at height h only after block (h - 1) is final.
 * See paper section 6.10, steps 2 to 7. docs/spec/consensus.md explains the other terms, and lists rules V1 to V4 under "View change".
 */
import type { Hex } from '../../base/bytes.ts';
import type { Committee, MemberId } from '../committee.ts';
import { bodiesBytesMax, bodiesMax, tickMs, verdictsMax, viewTimeoutMaxMs, viewTimeoutMs, voteGraceMs } from '../limits.ts';
import type { Proposal, ProposedBlock } from '../proposal.ts';
import type { DurableRecord } from '../record.ts';
import type { EpochStart, NewView, ProvenViewChange } from '../view-change.ts';
import type { Certificate, MemberVote } from '../vote.ts';
import type { VoteBook } from '../vote-book.ts';
import { ViewChangePool } from './view-change-pool.ts';

interface FinalHead {
  readonly height: number;
  readonly blockHash: Hex;
  /** The block's COMMIT certificate. Null until the epoch has its first final block. */
  readonly certificate: Certificate | null;
}

/** The callbacks through which the replica asks its caller to store, send or execute something. */
interface ReplicaOutput {
  persist(record: DurableRecord): void;
  /** Sends a vote. Before this call, the replica has already passed the vote to `persist`. */
  voted(vote: MemberVote): void;
  /** Sends a VIEW-CHANGE to every member. */
  viewChangeSigned(viewChange: ProvenViewChange): void;
  /**
   * Asks the caller to execute the block on top of the last final block.
   * `isFresh` means that the block was first proposed in the current view. The caller checks the block's timestamp only in that case.
   */
  execute(block: ProposedBlock, isFresh: boolean): void;
  finalized(block: ProposedBlock, certificate: Certificate): void;
  /** Requests a missing block body. */
  bodyWanted(blockHash: Hex): void;
  /** Reports that peers have final blocks that this member lacks. */
  fellBehind(): void;
  viewEntered(): void;
  transition(line: string): void;
}

interface ReplicaOptions {
  readonly committee: Committee;
  readonly epochStart: EpochStart;
  readonly book: VoteBook;
  readonly output: ReplicaOutput;
}

type Permission = { readonly kind: 'any' } | { readonly kind: 'locked' | 'own'; readonly hash: Hex } | { readonly kind: 'none' };

export class Replica {
  readonly #epochStart: EpochStart;
  readonly #book: VoteBook;
  readonly #out: ReplicaOutput;
  /**
   * Whether this member has entered its current view, rather than only requested it.
   * To enter a view above 0, the member needs a NEW-VIEW or a certificate from that view.
   */
  #isEntered = true;
  #newView: NewView | null = null;
  #final: FinalHead;
  /** The view in which the last block became final, or -1 before the first block of the epoch. */
  #finalView = -1;
  #lock: Certificate | null = null;
  /** The block that is currently proposed for the next height. */
  #proposal: ProposedBlock | null = null;
  /** For each member of the primary group, the hash of the block that it proposed at the next height in this view. */
  readonly #proposedBy = new Map<MemberId, Hex>();
  /** Whether the last final block ended the epoch. Once the epoch has ended, the replica signs nothing more. */
  #isEpochOver = false;
  readonly #bodies = new Map<Hex, ProposedBlock>();
  /** The blocks at the next height for which this member voted PREPARE. The member keeps their bodies, because peers may request them. */
  readonly #prepared = new Set<Hex>();
  /** Whether each executed block is valid, indexed by `executionKey`. The value is `undefined` while the execution is still running. */
  readonly #executed = new Map<string, boolean | undefined>();
  /** The COMMIT certificate of a final block whose content (body) has not arrived yet. */
  #awaited: Certificate | null = null;
  /** The current view's PREPARE certificate, if its block's body has not arrived yet. */
  #awaitedLock: Certificate | null = null;
  readonly #viewChanges: ViewChangePool;
  #hasExecutable = false;
  #awaitsFirstBlock = false;
  #elapsed = 0;

  constructor({ committee, epochStart, book, output }: ReplicaOptions) {
    this.#epochStart = epochStart;
    this.#book = book;
    this.#out = output;
    this.#viewChanges = new ViewChangePool(committee);
    this.#final = { height: epochStart.height, blockHash: epochStart.blockHash, certificate: null };
  }

  /**
   * Replays one record of the vote log after a restart.
   * The vote log is the file in which a validator stores its signatures and consensus state.
   */
  restore(record: DurableRecord): void {
    switch (record.kind) {
      case 'lock':
        this.#lock = record.certificate;
        this.#advanceTo(record.certificate.view);
        break;
      case 'entry':
        if (record.view < this.view) break;
        this.#book.enter(record.view);
        this.#isEntered = true;
        this.#newView = record.newView;
        // After a NEW-VIEW, the member normally expects a first block, even an empty one.
        // But the NEW-VIEW can arrive after a block of its view is already final, and then no such block follows.
        this.#awaitsFirstBlock = record.newView !== null && this.#finalView !== record.view;
        break;
      case 'view-change':
        this.#viewChanges.add(record.proven);
        this.#isEntered = false;
        this.#newView = null;
        this.#awaitsFirstBlock = false;
        break;
      case 'body':
        this.#bodies.set(record.block.hash, record.block);
        break;
      case 'final':
        this.#settle(record.certificate, this.#bodies.get(record.certificate.blockHash)?.nextMembers != null);
        break;
      case 'vote':
        if (record.vote.phase === 'prepare') this.#prepared.add(record.vote.blockHash);
        break;
      case 'asked':
        this.#skipTo(record.view);
        break;
      case 'proposal':
      case 'raft':
      case 'epoch':
      case 'lost':
        break;
    }
  }

  /** The highest view that this member has requested, voted in or entered. */
  get view(): number {
    return this.#book.view;
  }

  get isEpochOver(): boolean {
    return this.#isEpochOver;
  }

  get isEntered(): boolean {
    return this.#isEntered;
  }

  get newView(): NewView | null {
    return this.#newView;
  }

  get final(): FinalHead {
    return this.#final;
  }

  get lock(): Certificate | null {
    return this.#lock;
  }

  get proposal(): ProposedBlock | null {
    return this.#proposal;
  }

  get hasExecutable(): boolean {
    return this.#hasExecutable;
  }

  /** The latest VIEW-CHANGE of each member, with its certificates. */
  get viewChanges(): readonly ProvenViewChange[] {
    return this.#viewChanges.all;
  }

  viewChangeOf(member: MemberId): ProvenViewChange | null {
    return this.#viewChanges.of(member);
  }

  get ownViewChange(): ProvenViewChange | null {
    const viewChange = this.#book.viewChange;
    return viewChange === null || viewChange.newView !== this.view ? null : this.#viewChanges.of(viewChange.member);
  }

  /** Whether work is pending. The view timer runs only while this is true (rule V4). */
  get hasPendingWork(): boolean {
    if (this.#isEpochOver) return false;
    const isLeaving = !this.#isEntered && this.ownViewChange !== null;
    const hasUnfinishedBlock = this.#proposal !== null || this.#lock !== null || this.#awaitedLock !== null;
    return this.#hasExecutable || hasUnfinishedBlock || this.#awaitsFirstBlock || isLeaving;
  }

  body(hash: Hex): ProposedBlock | undefined {
    return this.#bodies.get(hash);
  }

  /** The hash of the locked block, if the NEW-VIEW has a lock at the next height. The primary must propose that block again. */
  get lockedHash(): Hex | null {
    const newView = this.#newView;
    if (newView === null || newView.lockCertificate === null) return null;
    return newView.lockCertificate.height === this.#final.height + 1 ? newView.lockCertificate.blockHash : null;
  }

  /** Whether a block may be proposed now. The current view must permit a PREPARE vote at the next height, and must have no proposal yet. */
  get mayPropose(): boolean {
    const { kind } = this.#permission();
    return (kind === 'any' || kind === 'locked') && this.#proposal === null;
  }

  setExecutable(hasExecutable: boolean): void {
    this.#hasExecutable = hasExecutable;
  }

  /** Starts a view change at once, because the primary keeps leaving out an executable transaction. */
  expire(): void {
    if (this.#isEntered) this.#startViewChange(this.view + 1, 'the primary keeps leaving out a transaction');
  }

  /** Returns whether a block is valid, or `undefined` while it is being executed. The first call starts the execution. */
  verdict(block: ProposedBlock): boolean | undefined {
    const isFresh = block.view === this.view;
    const key = executionKey(block.hash, isFresh);
    const known = this.#executed.get(key);
    if (known !== undefined || this.#executed.has(key)) return known;
    if (this.#executed.size >= verdictsMax) for (const first of [...this.#executed.keys()].slice(0, 1)) this.#executed.delete(first);
    this.#executed.set(key, undefined);
    this.#out.execute(block, isFresh);
    return undefined;
  }

  /** Handles a proposal from a member of the primary group. */
  onProposal({ member, view }: Proposal, block: ProposedBlock): void {
    if (this.#isEpochOver || view !== this.view || block.height !== this.#final.height + 1) return;
    if (block.parentHash !== this.#final.blockHash) return;
    // A proposer may propose one block per height and view. A second block is misbehaviour and is not executed.
    if (this.#proposedBy.has(member)) return;
    // A new leader of the primary group may propose a different block in the same view.
    // This member switches to the new proposal only if it has not voted PREPARE yet.
    if (this.#book.voteIn({ phase: 'prepare', height: block.height, view }) !== undefined && this.#proposal !== null) return;
    this.onBody(block);
    if (!this.#bodies.has(block.hash)) return;
    this.#proposedBy.set(member, block.hash);
    this.#proposal = block;
    this.#tryPrepare();
  }

  /** Stores the body of a proposed, requested or certified block. */
  onBody(block: ProposedBlock): void {
    if (block.height <= this.#final.height || this.#bodies.has(block.hash)) return;
    while (this.#bodies.size >= bodiesMax || this.#bodyBytes + block.bytes.length > bodiesBytesMax) {
      if (this.#forgetBody()) continue;
      // The new body does not fit, and no body can be evicted.
      // Exceed the limits only if a certificate waits for the new body, or if the cache is empty.
      const isAwaited = block.hash === this.#awaited?.blockHash || block.hash === this.#awaitedLock?.blockHash;
      if (!isAwaited && this.#bodies.size > 0) return;
      break;
    }
    this.#bodies.set(block.hash, block);
    this.#out.persist({ kind: 'body', block });
    if (this.#awaited?.blockHash === block.hash) this.onCertificate(this.#awaited);
    if (this.#awaitedLock?.blockHash === block.hash) this.onCertificate(this.#awaitedLock);
  }

  onExecuted(hash: Hex, isFresh: boolean, isValid: boolean): void {
    if (!this.#executed.has(executionKey(hash, isFresh))) return;
    this.#executed.set(executionKey(hash, isFresh), isValid);
    if (!isValid && this.#proposal?.hash === hash && isFresh === (this.#proposal.view === this.view)) this.#proposal = null;
    this.#tryPrepare();
  }

  /** Handles a block that this member built, and has therefore already executed. */
  onBuilt(proposal: Proposal, block: ProposedBlock): void {
    this.#executed.set(executionKey(block.hash, true), true);
    this.onProposal(proposal, block);
  }

  /** Handles a verified certificate. */
  onCertificate(certificate: Certificate): void {
    const next = this.#final.height + 1;
    if (certificate.height < next || this.#isEpochOver) return;
    if (certificate.height > next) {
      this.#out.fellBehind();
      return;
    }
    if (certificate.phase === 'commit') this.#onCommitted(certificate);
    else this.#onPrepared(certificate);
  }

  /** Notes the view in a member's poll. A recovering member skips to a view without a VIEW-CHANGE, so only its polls show that view. */
  onPoll(member: MemberId, view: number): void {
    this.#viewChanges.notePoll(member, view);
  }

  /** Handles a verified VIEW-CHANGE. */
  onViewChange(proven: ProvenViewChange): void {
    if (!this.#viewChanges.add(proven)) return;
    if (proven.viewChange.finalHeight > this.#final.height) this.#out.fellBehind();
    this.joinViewChange();
  }

  /**
   * Handles a verified NEW-VIEW. This member keeps its lock.
   * The lock changes only when the member votes COMMIT again, or when a block becomes final (rule V2).
   */
  onNewView(newView: NewView): void {
    if (this.#isEpochOver || newView.view < this.view || (newView.view === this.view && this.#newView !== null)) return;
    const isEntry = newView.view > this.view || !this.#isEntered;
    if (newView.view > this.view) this.#dropProposals();
    this.#book.enter(newView.view);
    this.#isEntered = true;
    this.#newView = newView;
    this.#out.persist({ kind: 'entry', view: newView.view, newView });
    if ((newView.finalCertificate?.height ?? 0) > this.#final.height) this.#out.fellBehind();
    if (isEntry) {
      this.#out.transition(`entered view ${newView.view} with a NEW-VIEW`);
      this.#awaitsFirstBlock = true;
      this.#elapsed = 0;
      this.#out.viewEntered();
    }
    this.#tryPrepare();
  }

  /**
   * Builds the current view's NEW-VIEW.
   * Returns null if the view already has a NEW-VIEW, or if fewer than a quorum of groups have sent VIEW-CHANGEs.
   */
  makeNewView(): NewView | null {
    return this.#isEpochOver || this.#newView !== null || this.view === 0 ? null : this.#viewChanges.newView(this.view);
  }

  tick(): void {
    // A member requests a view only if it has entered the view before that one, or if a quorum has reached that view (rule V3).
    // An isolated member therefore moves at most one view ahead. Vote recovery relies on this to bound a forgotten VIEW-CHANGE.
    const nextView = this.#nextView;
    if (!this.hasPendingWork || !(this.#isEntered || this.#viewChanges.isReached(nextView - 1))) {
      this.#elapsed = 0;
      return;
    }
    this.#elapsed += tickMs;
    if (this.#elapsed >= this.#timeout()) this.#startViewChange(nextView, 'the view timer expired');
  }

  /** Skips all views below `view`, because this member may have forgotten its votes in them (rbft/lost-votes.ts). */
  rejoin(view: number): void {
    this.#out.persist({ kind: 'asked', view });
    this.#skipTo(view);
  }

  /** Takes over a peer's lock at the next height, because this member may have had that lock and forgotten it. */
  adoptLock(lock: Certificate): void {
    if (lock.view >= this.view) this.#onPrepared(lock);
    else if (lock.view > (this.#lock?.view ?? -1)) {
      this.#lock = lock;
      this.#out.persist({ kind: 'lock', certificate: lock });
    }
  }

  /** Joins a view change that more than F groups have started, where F is the tolerated number of unsafe groups (rule V3). */
  joinViewChange(): void {
    const view = this.#viewChanges.viewToJoin(this.#nextView - 1);
    if (view !== null) this.#startViewChange(view, 'other groups started it');
  }

  /** The lowest view that this member may request. After `rejoin`, it has neither entered nor requested its current view. */
  get #nextView(): number {
    return this.#isEntered || this.ownViewChange !== null ? this.view + 1 : this.view;
  }

  #onPrepared(certificate: Certificate): void {
    const { height, view, blockHash } = certificate;
    if (view < this.view) return;
    if (this.#lock !== null && this.#lock.height === height && this.#lock.view >= view) return;
    // The PREPARE certificate is from the current view or a higher one, so this member may vote COMMIT in the certificate's view (rule V2).
    this.#enterBy(view);
    if (height <= this.#final.height) return;
    // A lock obliges later primaries to propose its block. If all members that hold the block lost it, the chain would stop for good.
    this.#awaitedLock = this.#bodies.has(blockHash) ? null : certificate;
    if (this.#awaitedLock !== null) {
      this.#out.bodyWanted(blockHash);
      return;
    }
    const signed = this.#book.vote({ phase: 'commit', height, view, blockHash });
    if (signed.outcome === 'refused') return;
    this.#lock = certificate;
    // Write the lock before the vote. An interrupted write may then leave a lock without its vote, but never a vote without its lock.
    this.#out.persist({ kind: 'lock', certificate });
    if (signed.outcome === 'new') {
      this.#out.persist({ kind: 'vote', vote: signed.value });
      this.#extendViewTimer();
    }
    this.#out.voted(signed.value);
  }

  #onCommitted(certificate: Certificate): void {
    const block = this.#bodies.get(certificate.blockHash);
    if (block === undefined) {
      this.#awaited = certificate;
      this.#out.bodyWanted(certificate.blockHash);
      return;
    }
    this.#out.persist({ kind: 'final', certificate });
    const before = this.view;
    if (certificate.view > before || (certificate.view === before && !this.#isEntered))
      this.#out.transition(`entered view ${certificate.view} with a COMMIT certificate`);
    this.#settle(certificate, block.nextMembers !== null);
    this.#out.finalized(block, certificate);
    if (this.view !== before) this.#out.viewEntered();
  }

  /** Records the certificate's block as final, and resets the state for the next height. */
  #settle(certificate: Certificate, endsEpoch: boolean): void {
    const { height, view, blockHash } = certificate;
    this.#final = { height, blockHash, certificate };
    this.#finalView = view;
    this.#advanceTo(view);
    if (view === this.view) this.#isEntered = true;
    if (this.#lock !== null && this.#lock.height <= height) this.#lock = null;
    this.#dropProposals();
    this.#awaited = null;
    this.#awaitsFirstBlock = false;
    this.#elapsed = 0;
    this.#executed.clear();
    this.#prepared.clear();
    for (const [hash, body] of this.#bodies) if (body.height <= height) this.#bodies.delete(hash);
    this.#book.settle(height);
    this.#isEpochOver = endsEpoch;
  }

  /**
   * Returns the blocks for which this member may vote PREPARE at the next height:
   * - `any`: any block that was first proposed in the current view.
   * - `locked`: only the block on which the NEW-VIEW has a lock.
   * - `own`: only the block on which this member has a lock.
   * - `none`: no block.
   */
  #permission(): Permission {
    const next = this.#final.height + 1;
    if (!this.#isEntered || this.#isEpochOver) return { kind: 'none' };
    const newView = this.#newView;
    if (newView !== null) {
      const finalHeight = newView.finalCertificate?.height ?? this.#epochStart.height;
      if (next > finalHeight + 1) return { kind: 'any' };
      if (next < finalHeight + 1) return { kind: 'none' }; // this member must catch up first
      return newView.lockCertificate === null ? { kind: 'any' } : { kind: 'locked', hash: newView.lockCertificate.blockHash };
    }
    // Without a NEW-VIEW, this member may vote PREPARE only in view 0, or in the view in which the previous block became final (rule V2).
    if (this.view !== 0 && this.#finalView !== this.view) return { kind: 'none' };
    const lock = this.#lock;
    return lock !== null && lock.height === next ? { kind: 'own', hash: lock.blockHash } : { kind: 'any' };
  }

  #tryPrepare(): void {
    const block = this.#proposal;
    if (block === null || block.height !== this.#final.height + 1) return;
    const permission = this.#permission();
    if (permission.kind === 'none' || (permission.kind !== 'any' && permission.hash !== block.hash)) return;
    // `block.view` is the view in which the block was first proposed.
    // A block from an earlier view gets a vote only if the NEW-VIEW has a lock on that block.
    const isFresh = block.view === this.view;
    if (!isFresh && !(permission.kind === 'locked' && block.view < this.view)) return;
    if (this.verdict(block) !== true) return;
    const signed = this.#book.vote({ phase: 'prepare', height: block.height, view: this.view, blockHash: block.hash });
    if (signed.outcome !== 'new') return;
    this.#prepared.add(block.hash);
    this.#out.persist({ kind: 'vote', vote: signed.value });
    this.#extendViewTimer();
    this.#out.voted(signed.value);
  }

  #enterBy(view: number): void {
    if (view === this.view && this.#isEntered) return;
    if (view > this.view) {
      this.#newView = null;
      this.#dropProposals();
    }
    this.#book.enter(view);
    this.#isEntered = true;
    this.#elapsed = 0;
    this.#out.persist({ kind: 'entry', view, newView: this.#newView });
    this.#out.transition(`entered view ${view} with a PREPARE certificate`);
    this.#out.viewEntered();
  }

  /**
   * Extends the view timer after a vote, so that at least `voteGraceMs` remain.
   * Otherwise this member could time out just before the block becomes final.
   * The member would then be alone in the next view, unable to vote.
   */
  #extendViewTimer(): void {
    this.#elapsed = Math.min(this.#elapsed, this.#timeout() - voteGraceMs);
  }

  #startViewChange(view: number, reason: string): void {
    if (this.#isEpochOver) return;
    const { height, blockHash, certificate } = this.#final;
    const lock = this.#lock;
    const signed = this.#book.signViewChange(
      view,
      height,
      blockHash,
      lock === null ? null : { view: lock.view, blockHash: lock.blockHash },
    );
    if (signed.outcome === 'refused') return;
    this.#isEntered = false;
    this.#newView = null;
    this.#awaitsFirstBlock = false;
    this.#dropProposals();
    this.#elapsed = 0;
    const proven = { viewChange: signed.value, finalCertificate: certificate, lockCertificate: lock };
    this.#out.persist({ kind: 'view-change', proven });
    this.#viewChanges.add(proven);
    this.#out.transition(`started a view change to view ${view}: ${reason}`);
    this.#out.viewChangeSigned(proven);
    this.joinViewChange();
  }

  /**
   * Raises the view number without sending a VIEW-CHANGE. The member then waits until its peers enter that view, or until its view timer
   * expires.
   */
  #skipTo(view: number): void {
    if (view <= this.view) return;
    this.#book.skipTo(view);
    this.#isEntered = false;
    this.#newView = null;
    this.#awaitsFirstBlock = false;
    this.#dropProposals();
  }

  #dropProposals(): void {
    this.#proposal = null;
    this.#proposedBy.clear();
    this.#awaitedLock = null;
  }

  get #bodyBytes(): number {
    return this.#bodies.values().reduce((sum, body) => sum + body.bytes.length, 0);
  }

  /** Evicts one block body. Bodies that this member still needs, or has voted for, are kept. Returns false if no body can be evicted. */
  #forgetBody(): boolean {
    const needed = [this.#proposal?.hash, this.#lock?.blockHash, this.#awaited?.blockHash, this.lockedHash];
    for (const hash of this.#bodies.keys()) {
      if (this.#prepared.has(hash) || needed.includes(hash)) continue;
      this.#bodies.delete(hash);
      return true;
    }
    return false;
  }

  #timeout(): number {
    const views = Math.max(0, this.view - Math.max(0, this.#finalView));
    return Math.min(viewTimeoutMs * 2 ** Math.min(views, 10), viewTimeoutMaxMs);
  }

  #advanceTo(view: number): void {
    if (view <= this.view) return;
    this.#book.enter(view);
    this.#isEntered = true;
    this.#newView = null;
  }
}

function executionKey(hash: Hex, isFresh: boolean): string {
  return isFresh ? hash : `${hash} again`;
}
