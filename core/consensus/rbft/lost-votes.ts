/**
 * Recovers a validator (member) whose vote log, the file of everything that it has signed, was truncated or restored from a backup.
 * Such a validator could accidentally contradict a vote that it has forgotten (docs/spec/consensus.md, "Vote recovery").
 * It asks its peers in two rounds. The first shows W, the highest view in which it may have voted, and it then votes only above W.
 * The second shows whether a forgotten COMMIT vote can still make a block final, and only then does it sign VIEW-CHANGEs again.
 * If its company has lost a seat in several groups, other groups are no independent witnesses, so it also waits for the other companies.
 * A *lock* is the PREPARE certificate behind a member's latest COMMIT vote.
 */
import { assert } from '../../base/assert.ts';
import type { GroupId, MemberId } from '../committee.ts';
import { pollResponseMs, resendMs, tickMs, viewsSkippedMax, viewTimeoutMaxMs } from '../limits.ts';
import type { Certificate } from '../vote.ts';
import type { CatchUp } from './catch-up.ts';
import type { Message } from './message.ts';
import type { Parts } from './parts.ts';

/** A forgotten vote can be at most this many heights above the last final block. */
const heightsInDoubt = 2;
const nonceBound = 2 ** 32;

type KnownVotes = Extract<Message, { kind: 'votes-known' }>;

export class LostVotes {
  readonly #parts: Parts;
  readonly #catchUp: CatchUp;
  readonly #nonce: number;
  /** After the two rounds, the member has `rejoined`. Its log counts as complete (`normal`) once the heights in doubt are final. */
  #state: 'first-round' | 'second-round' | 'rejoined' | 'normal';
  /** The lowest view that each peer reported. Every reply comes after the loss, so a higher one would raise W for nothing. */
  readonly #views = new Map<MemberId, number>();
  /** The highest lock that each peer reported. */
  readonly #locks = new Map<MemberId, Certificate>();
  /** The peers whose replies count in the current round. */
  readonly #replied = new Set<MemberId>();
  /**
   * The peers that hold a signature of this member that the vote log lacks.
   * The value is the peer's final height at the time when the peer last sent such a signature.
   */
  readonly #holders = new Map<MemberId, number>();
  readonly #respondedAt = new Map<MemberId, number>();
  /** The greatest final height that each peer reported. */
  readonly #heights = new Map<MemberId, number>();
  #askedAt = Number.NEGATIVE_INFINITY;
  #begunAt = 0;
  /** W, the highest view in which this member may have voted. */
  #viewInDoubt = 0;
  #rejoinedHeight = 0;
  /** Whether the operator has accepted the risk of a fork. The member's own group then counts, and peers need not leave view W. */
  #isForced = false;

  constructor(parts: Parts, catchUp: CatchUp, needsRecovery: boolean) {
    this.#parts = parts;
    this.#catchUp = catchUp;
    this.#state = needsRecovery ? 'first-round' : 'normal';
    this.#nonce = needsRecovery ? parts.random(nonceBound) : 0;
    if (needsRecovery) parts.out.transition('started recovery: its vote log may be incomplete');
  }

  get isMute(): boolean {
    return this.#state === 'first-round';
  }

  /** Whether one of the two rounds is running. The member signs no VIEW-CHANGE meanwhile. */
  get isAsking(): boolean {
    return this.#state === 'first-round' || this.#state === 'second-round';
  }

  /** Whether new final blocks would end the recovery. */
  get needsBlocks(): boolean {
    return this.#state === 'second-round' || this.#state === 'rejoined';
  }

  /**
   * Whether the recovery must wait, because a peer holds a signature that the vote log lacks.
   * This validator may be a restored copy, while the original validator is still running and signing with the same key.
   */
  get isWaiting(): boolean {
    return this.#holders.size > 0;
  }

  /**
   * The peers that hold up the current round.
   * They hold a forgotten signature, have not replied as needed, claim an unlikely view, or have blocks that this member needs.
   */
  get awaitedPeers(): MemberId[] {
    if (!this.isAsking) return [];
    if (this.isWaiting) return [...this.#holders.keys()];
    const { committee, self } = this.#parts;
    const answered = this.#answeredGroups();
    const trustedViewMax = this.#trustedView() + viewsSkippedMax;
    const isViewFalse = this.isMute && this.#highestView(true) > trustedViewMax;
    const lacking = this.#locksWithoutBody();
    const ahead = this.#peersAhead();
    const witnesses = this.#missingWitnesses();
    if (witnesses.length > 0) return witnesses;
    return Array.from({ length: committee.size }, (_, member) => member).filter((member) => {
      const group = committee.groupOf(member);
      if (member === self || !this.#counts(group)) return false;
      if (answered.length < committee.quorum) return !answered.includes(group) && !this.#replied.has(member);
      if (isViewFalse) return (this.#views.get(member) ?? Number.POSITIVE_INFINITY) > trustedViewMax;
      return ahead.includes(member) || lacking.some((lock) => lock === this.#locks.get(member));
    });
  }

  /** Goes on without the peers that are missing. Only replies from now on count, because an earlier one may name blocks that are gone. */
  stopWaiting(now: number): void {
    if (!this.isAsking || this.#isForced) return;
    this.#isForced = true;
    this.#begunAt = now;
    this.#heights.clear();
    this.#replied.clear();
    this.#askedAt = Number.NEGATIVE_INFINITY;
    this.#parts.out.transition('stopped waiting for missing peers, as its operator has decided');
  }

  tick(now: number): void {
    if (!this.isAsking) return;
    const { committee, replica, out } = this.#parts;
    if (now - this.#askedAt >= resendMs / tickMs) {
      this.#askedAt = now;
      for (let member = 0; member < committee.size; member++) out.send(member, { kind: 'votes-wanted', nonce: this.#nonce });
    }
    if (this.#peersAhead().length > 0 || replica.isEpochOver || this.isWaiting) return;
    if (this.#answeredGroups().length < committee.quorum || this.#missingWitnesses().length > 0) return;
    const hasTimedOut = now - this.#begunAt >= viewTimeoutMaxMs / tickMs;
    // A lock without its block would stop the chain, but a dropped lock can fork it. So only the operator may give one up.
    if (this.#locksWithoutBody().length > 0 && !(this.#isForced && hasTimedOut)) return;
    if (this.isMute) this.#endFirstRound(hasTimedOut);
    else this.#endSecondRound();
  }

  /**
   * Replies to a recovering peer. The reply contains the peer's own earlier signatures, as far as this member has them.
   * The reply also reports this member's view and lock. This member replies even during its own recovery.
   */
  respond(to: MemberId, nonce: number, proposals: KnownVotes['proposals'], now: number): void {
    if (now - (this.#respondedAt.get(to) ?? Number.NEGATIVE_INFINITY) < pollResponseMs / tickMs) return;
    this.#respondedAt.set(to, now);
    const { replica, tally, out } = this.#parts;
    out.send(to, {
      kind: 'votes-known',
      nonce,
      view: replica.view,
      finalCertificate: replica.final.certificate,
      lockCertificate: replica.lock,
      votes: tally.votesOf(to),
      viewChange: replica.viewChangeOf(to)?.viewChange ?? null,
      proposals,
    });
  }

  /** Handles a peer's verified `votes-known` reply. Notes the peer's view, lock and final height. */
  onKnown(from: MemberId, known: KnownVotes): void {
    if (!this.isAsking || known.nonce !== this.#nonce) return;
    const { view, finalCertificate, lockCertificate } = known;
    if (this.isMute) this.#compareSignatures(from, known);
    this.#views.set(from, Math.min(view, this.#views.get(from) ?? view));
    // A peer above W casts no more votes in W or below, so its reply shows whether it can complete a forgotten COMMIT vote.
    if (this.isMute || view > this.#viewInDoubt || this.#isForced) this.#replied.add(from);
    if (this.isWaiting) {
      // The original may still be voting in ever higher views, so only replies after the wait can show W.
      this.#views.clear();
      this.#replied.clear();
    }
    this.#heights.set(from, Math.max(finalCertificate?.height ?? 0, this.#heights.get(from) ?? 0));
    if (lockCertificate !== null && isAbove(lockCertificate, this.#locks.get(from))) this.#locks.set(from, lockCertificate);
    // This member must catch up with the peer's final block before it resumes.
    if (finalCertificate !== null) this.#parts.replica.onCertificate(finalCertificate);
    const lacking = this.#locksWithoutBody().find((lock) => lock === this.#locks.get(from));
    if (lacking !== undefined) this.#catchUp.wantFrom(from, lacking.blockHash);
  }

  /** This member may have forgotten votes at some heights. Recovery ends once each of those heights has a final block. */
  onFinal(height: number): void {
    if (!this.needsBlocks || height < this.#rejoinedHeight + heightsInDoubt) return;
    this.#state = 'normal';
    this.#parts.book.allowViewChanges();
    this.#parts.out.transition(`finished recovery at height ${height}`);
    this.#parts.out.apply({ kind: 'recovered' });
  }

  /** Compares the signatures that a peer has sent back with the vote log. */
  #compareSignatures(from: MemberId, { votes, viewChange, proposals, finalCertificate }: KnownVotes): void {
    const { book, replica, out } = this.#parts;
    const { height } = replica.final;
    const isForgotten =
      votes.some((vote) => vote.height > height && !book.knowsVote(vote)) ||
      proposals.some((proposal) => proposal.height > height && !book.knowsProposal(proposal)) ||
      (viewChange !== null && !book.knowsViewChange(viewChange));
    const peerHeight = finalCertificate?.height ?? 0;
    if (isForgotten) {
      if (!this.isWaiting) out.transition(`waiting: member ${from} holds a signature that is missing from the vote log`);
      this.#holders.set(from, peerHeight);
    } else if (this.#holders.get(from) === peerHeight) {
      // This peer reported a forgotten signature earlier, and now lacks it at the same height. The peer must have restarted, so this member
      // stops waiting for it. A reply at a greater height would prove nothing, because each final block clears the peer's votes, even if
      // the original validator is still running.
      this.#holders.delete(from);
    }
  }

  #endFirstRound(hasTimedOut: boolean): void {
    const { replica, book, raft, out } = this.#parts;
    const view = this.#highestView(true);
    // A faulty peer can claim a very high view, and this member could then not vote for the rest of the epoch.
    // Further replies may correct or outvote the claim. After the timeout, the member accepts a small leap, but never a large one.
    if (view - this.#trustedView() > (hasTimedOut ? viewsSkippedMax : 1)) return;
    this.#state = 'second-round';
    this.#viewInDoubt = view;
    this.#rejoinedHeight = replica.final.height;
    if (!this.#isForced) this.#replied.clear();
    replica.rejoin(view + 1);
    out.transition(`resumed signing from view ${replica.view}`);
    book.unmute();
    raft.unmute();
    this.#adoptLock();
  }

  #endSecondRound(): void {
    const { replica, book, out } = this.#parts;
    this.#state = 'rejoined';
    out.transition('may change the view again');
    this.#adoptLock();
    book.allowViewChanges();
    replica.joinViewChange();
  }

  #peersAhead(): MemberId[] {
    return [...this.#heights].filter(([, height]) => height > this.#parts.replica.final.height).map(([member]) => member);
  }

  /** Adopts the highest reported lock at the next height whose block this member holds. */
  #adoptLock(): void {
    const { replica } = this.#parts;
    const lock = this.#nextLocks().find(({ blockHash }) => replica.body(blockHash) !== undefined);
    if (lock !== undefined) replica.adoptLock(lock);
  }

  /** Returns the reported locks at the next height, the highest first. */
  #nextLocks(): Certificate[] {
    const next = this.#parts.replica.final.height + 1;
    return [...this.#locks.values()].filter(({ height }) => height === next).sort((left, right) => right.view - left.view);
  }

  /** Returns the peers' copies of the highest lock, if this member lacks its block. */
  #locksWithoutBody(): Certificate[] {
    const locks = this.#nextLocks();
    return locks.filter(({ view, blockHash }) => view === locks[0]?.view && this.#parts.replica.body(blockHash) === undefined);
  }

  /** Whether a group's replies count. This member's own group usually shares a disk, so its members lose their logs together. */
  #counts(group: GroupId): boolean {
    return group !== this.#parts.group || this.#isForced || this.#parts.committee.groups === 1;
  }

  #answeredGroups(): GroupId[] {
    return this.#parts.committee.groupsWhere((member) => this.#replied.has(member)).filter((group) => this.#counts(group));
  }

  /**
   * Returns the groups that this member's company shares with a majority of others, if there are several, as with three companies.
   * The company's members have lost their logs together. With one lagging peer, they could make each of these groups seem to know nothing.
   */
  #sharedGroups(): GroupId[] {
    const { committee, isOwnCompany } = this.#parts;
    if (this.#isForced) return [];
    const shared = committee.groupsWhere((member) => !isOwnCompany(member)).filter((group) => committee.members(group).some(isOwnCompany));
    return shared.length > 1 ? shared : [];
  }

  /** Returns the other companies' members in the shared groups whose replies are missing in the current round. */
  #missingWitnesses(): MemberId[] {
    const { committee, isOwnCompany } = this.#parts;
    const members = this.#sharedGroups().flatMap((group) => committee.members(group));
    return members.filter((member) => !isOwnCompany(member) && !this.#replied.has(member));
  }

  /** Returns the highest view that F lying groups cannot have made up. */
  #trustedView(): number {
    return Math.max(this.#parts.replica.view, this.#highestView(false));
  }

  /**
   * Returns the highest view that (Q - F) groups may have reached. Q is the quorum, and F is the tolerated number of unsafe groups.
   * If `countsSilent` is true, members without a reply that counts are assumed to be in an arbitrarily high view.
   */
  #highestView(countsSilent: boolean): number {
    const { committee, isOwnCompany } = this.#parts;
    const silentView = countsSilent ? Number.POSITIVE_INFINITY : 0;
    const shared = this.#sharedGroups();
    const highest = Array.from({ length: committee.groups }, (_, group) => {
      if (!this.#counts(group)) return silentView;
      const members = committee.members(group);
      // The own company's members in a shared group have forgotten their views, so they may have been higher than they report.
      const isInDoubt = (member: MemberId) => countsSilent && shared.includes(group) && isOwnCompany(member);
      const viewOf = (member: MemberId) => (isInDoubt(member) ? silentView : (this.#views.get(member) ?? silentView));
      const views = members.map(viewOf).sort((left, right) => right - left);
      // A group has reached a view when a majority (q of its m members) has reached that view.
      // A safe group has fewer than (2q - m) Byzantine members, so each of its majorities includes at least (m - q + 1) honest members.
      // These honest members report the group's view or a higher one.
      // So take the highest view that (m - q + 1) members have reached.
      const view = views[members.length - committee.majority(group)];
      assert(view !== undefined, 'a majority must not be larger than its group');
      return view;
    }).sort((left, right) => right - left);
    return highest[committee.quorum - committee.unsafeGroupsMax - 1] ?? 0;
  }
}

function isAbove(lock: Certificate, other: Certificate | undefined): boolean {
  return other === undefined || lock.height > other.height || (lock.height === other.height && lock.view > other.view);
}
