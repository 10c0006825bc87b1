/**
 * Recovers a validator (member) whose vote log, the file of everything that it has signed, was truncated or restored from a backup.
 * Such a validator could accidentally contradict a vote that it has forgotten (docs/spec/consensus.md, "Vote recovery").
 * The validator asks its peers to send back the signatures that they received from it, and signs nothing until a quorum of groups replies.
 * It then skips every view in which it may have voted, and adopts the highest lock that its peers report.
 * A *lock* is the PREPARE certificate behind a member's latest COMMIT vote.
 */
import { assert } from '../../base/assert.ts';
import type { MemberId } from '../committee.ts';
import { pollResponseMs, resendMs, tickMs, viewTimeoutMaxMs } from '../limits.ts';
import type { Certificate } from '../vote.ts';
import type { Message } from './message.ts';
import type { Parts } from './parts.ts';

/** A forgotten vote can be at most this many heights above the last final block. */
const heightsInDoubt = 2;
const nonceBound = 2 ** 32;

type KnownVotes = Extract<Message, { kind: 'votes-known' }>;

export class LostVotes {
  readonly #parts: Parts;
  readonly #nonce: number;
  #state: 'recovering' | 'rejoined' | 'normal';
  /** The highest view and lock that each peer reported. */
  readonly #views = new Map<MemberId, number>();
  readonly #locks = new Map<MemberId, Certificate>();
  /**
   * The peers that hold a signature of this member that the vote log lacks.
   * The value is the peer's final height at the time when the peer last sent such a signature.
   */
  readonly #holders = new Map<MemberId, number>();
  readonly #respondedAt = new Map<MemberId, number>();
  #finalHeight = 0;
  #askedAt = Number.NEGATIVE_INFINITY;
  #begunAt: number | null = null;
  #rejoinedHeight = 0;

  constructor(parts: Parts, needsRecovery: boolean) {
    this.#parts = parts;
    this.#state = needsRecovery ? 'recovering' : 'normal';
    this.#nonce = needsRecovery ? parts.random(nonceBound) : 0;
    if (needsRecovery) parts.out.transition('started recovery: its vote log may be incomplete');
  }

  /** Whether signing is disabled. */
  get isMute(): boolean {
    return this.#state === 'recovering';
  }

  /**
   * Whether the recovery must wait, because a peer holds a signature that the vote log lacks.
   * This validator may be a restored copy, while the original validator is still running and signing with the same key.
   */
  get isWaiting(): boolean {
    return this.#holders.size > 0;
  }

  tick(now: number): void {
    if (this.#state !== 'recovering') return;
    this.#begunAt ??= now;
    if (now - this.#askedAt >= resendMs / tickMs) {
      this.#askedAt = now;
      const { committee, out } = this.#parts;
      for (let member = 0; member < committee.size; member++) out.send(member, { kind: 'votes-wanted', nonce: this.#nonce });
    }
    this.#rejoin(now - this.#begunAt >= viewTimeoutMaxMs / tickMs);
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

  /**
   * Handles a peer's verified `votes-known` reply.
   * Compares the returned signatures with the vote log, and notes the peer's view, lock and final height.
   */
  onKnown(from: MemberId, known: KnownVotes): void {
    if (this.#state !== 'recovering' || known.nonce !== this.#nonce) return;
    const { book, replica, out } = this.#parts;
    const { votes, viewChange, proposals, finalCertificate, lockCertificate } = known;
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
    this.#views.set(from, Math.max(known.view, this.#views.get(from) ?? 0));
    this.#finalHeight = Math.max(this.#finalHeight, peerHeight);
    if (lockCertificate !== null && isAbove(lockCertificate, this.#locks.get(from))) this.#locks.set(from, lockCertificate);
    // This member must catch up with the peer's final block before it resumes.
    if (finalCertificate !== null) replica.onCertificate(finalCertificate);
  }

  /** This member may have forgotten votes at some heights. Recovery ends once each of those heights has a final block. */
  onFinal(height: number): void {
    if (this.#state !== 'rejoined' || height < this.#rejoinedHeight + heightsInDoubt) return;
    this.#state = 'normal';
    this.#parts.out.transition(`finished recovery at height ${height}`);
    this.#parts.out.apply({ kind: 'recovered' });
  }

  #rejoin(hasTimedOut: boolean): void {
    const { committee, replica, book, raft } = this.#parts;
    const { final } = replica;
    if (final.height < this.#finalHeight || replica.isEpochOver || this.isWaiting) return;
    const groups = Array.from({ length: committee.groups }, (_, group) => group);
    const countReplies = (group: number) => committee.members(group).filter((member) => this.#views.has(member)).length;
    if (groups.filter((group) => countReplies(group) >= committee.majority(group)).length < committee.quorum) return;
    const view = this.#highestView(true);
    // Members that have not replied could be in any view. If too many replies are missing, `view` is infinite, so wait for more replies.
    // A faulty peer can also claim a very high view. If `view` is unexpectedly high, wait for more replies too.
    // Further replies from honest peers can outvote a single false claim.
    // In this second case, stop waiting once the recovery has lasted for `viewTimeoutMaxMs`.
    if (view === Number.POSITIVE_INFINITY) return;
    if (view > Math.max(replica.view, this.#highestView(false)) + 1 && !hasTimedOut) return;
    let lock: Certificate | undefined;
    for (const other of this.#locks.values()) if (other.height === final.height + 1 && isAbove(other, lock)) lock = other;
    this.#state = 'rejoined';
    this.#rejoinedHeight = final.height;
    this.#locks.clear();
    replica.rejoin(view + 1, lock ?? null);
    this.#parts.out.transition(`resumed signing from view ${replica.view}`);
    book.unmute();
    raft.unmute();
  }

  /**
   * Returns the highest view that (Q - F) groups may have reached. Q is the quorum, and F is the tolerated number of unsafe groups.
   * If `countsSilent` is true, members that have not replied are assumed to be in an arbitrarily high view.
   */
  #highestView(countsSilent: boolean): number {
    const { committee } = this.#parts;
    const highest = Array.from({ length: committee.groups }, (_, group) => {
      const members = committee.members(group);
      const views = members
        .map((member) => this.#views.get(member) ?? (countsSilent ? Number.POSITIVE_INFINITY : 0))
        .sort((left, right) => right - left);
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
