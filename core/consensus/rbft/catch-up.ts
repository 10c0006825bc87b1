/**
 * Lets a validator (member) catch up after it has fallen behind or missed a message. It polls random peers for newer data, and requests the
 * missing contents of blocks (bodies) by their hashes. Validators are divided into groups, whose leaders normally forward the votes. The
 * reply to a poll includes votes too, so a block can become final even if the leaders do not forward them.
 */
import type { Hex } from '../../base/bytes.ts';
import type { MemberId } from '../committee.ts';
import { pollMs, pollResponseMs, tickMs, wantedBodiesMax } from '../limits.ts';
import type { ProposedBlock } from '../proposal.ts';
import type { Message } from './message.ts';
import type { Parts } from './parts.ts';

/** The minimum number of ticks between two replies to polls from the same member. */
const responseTicks = pollResponseMs / tickMs;

export class CatchUp {
  readonly #parts: Parts;
  /** The hashes of the missing block bodies. */
  readonly #wanted = new Set<Hex>();
  readonly #respondedAt = new Map<MemberId, number>();
  readonly #prePrepareSentAt = new Map<MemberId, number>();
  /** The number of bodies sent to each member in its current rate-limit window. */
  readonly #given = new Map<MemberId, { count: number; readonly since: number }>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Polls a random peer, and requests the missing bodies again. */
  poll(): void {
    const { final, view, isEntered } = this.#parts.replica;
    for (const blockHash of this.#wanted)
      this.#parts.out.send(this.#randomPeer(), { kind: 'body-wanted', height: final.height + 1, blockHash });
    this.#parts.out.send(this.#randomPeer(), { kind: 'poll', finalHeight: final.height, view, isEntered });
  }

  /**
   * Answers a poll with the data that the sender lacks: final blocks, view-change messages, and the votes and proposals for the next block.
   * `lock` is the PREPARE certificate behind this member's latest COMMIT vote. Replies are rate-limited per member.
   */
  respond(to: MemberId, { finalHeight, view, isEntered }: Extract<Message, { kind: 'poll' }>, now: number): void {
    if (now - (this.#respondedAt.get(to) ?? -responseTicks) < responseTicks) return;
    this.#respondedAt.set(to, now);
    const ownHeight = this.#parts.replica.final.height;
    if (ownHeight > finalHeight) this.serve(to, finalHeight + 1);
    const { newView, lock } = this.#parts.replica;
    if (newView !== null && (newView.view > view || (newView.view === view && !isEntered)))
      this.#parts.out.send(to, { kind: 'new-view', newView });
    else
      for (const proven of this.#parts.replica.viewChanges)
        if (proven.viewChange.newView > view || (proven.viewChange.newView === view && !isEntered))
          this.#parts.out.send(to, { kind: 'view-change', proven });
    if (ownHeight !== finalHeight) return;
    if (lock !== null) this.#parts.out.send(to, { kind: 'certificate', certificate: lock });
    for (const vote of this.#parts.book.votesAt(ownHeight + 1)) this.#parts.out.send(to, { kind: 'vote', vote });
    // A PRE-PREPARE contains a whole block, so send PRE-PREPAREs at most once per poll interval.
    // If this member and the peer are in different views, send only the PRE-PREPAREs of the higher view.
    if (now - (this.#prePrepareSentAt.get(to) ?? Number.NEGATIVE_INFINITY) < pollMs / tickMs) return;
    for (const prePrepare of this.#parts.prePrepares.at(ownHeight + 1, Math.max(view, this.#parts.replica.view))) {
      if (prePrepare.groupVote === null) continue;
      this.#prePrepareSentAt.set(to, now);
      this.#parts.out.send(to, { kind: 'pre-prepare', prePrepare });
    }
  }

  /** Asks the runtime to send the final blocks from `fromHeight` onwards to a member. */
  serve(to: MemberId, fromHeight: number): void {
    this.#parts.out.apply({ kind: 'serve', to, fromHeight });
  }

  /**
   * Requests a block body from all members of this member's group, and from one random peer.
   * Until the body arrives, each call of `poll` asks a random peer again.
   */
  want(blockHash: Hex): void {
    if (this.#wanted.has(blockHash)) return;
    // If there are too many open requests, drop the oldest one. That request may be for a block that does not exist.
    if (this.#wanted.size >= wantedBodiesMax) for (const oldest of [...this.#wanted].slice(0, 1)) this.#wanted.delete(oldest);
    this.#wanted.add(blockHash);
    const message: Message = { kind: 'body-wanted', height: this.#parts.replica.final.height + 1, blockHash };
    this.#parts.out.sendAll(this.#parts.committee.members(this.#parts.group), message);
    this.#parts.out.send(this.#randomPeer(), message);
  }

  /** Requests a block body as `want` does, and also from a member that claims to hold it. */
  wantFrom(holder: MemberId, blockHash: Hex): void {
    this.want(blockHash);
    this.#parts.out.send(holder, { kind: 'body-wanted', height: this.#parts.replica.final.height + 1, blockHash });
  }

  /** Answers a request for a body. Replies are rate-limited per member. */
  onWanted(from: MemberId, { blockHash, height }: Extract<Message, { kind: 'body-wanted' }>, now: number): void {
    const block = this.#parts.replica.body(blockHash);
    if (block !== undefined) {
      let sent = this.#given.get(from);
      if (sent === undefined || now - sent.since >= pollMs / tickMs) sent = { count: 0, since: now };
      this.#given.set(from, sent);
      if (sent.count++ < wantedBodiesMax) this.#parts.out.send(from, { kind: 'body', block });
    } else if (height <= this.#parts.replica.final.height) this.serve(from, height);
  }

  /** Accepts a body only if it was requested. */
  onBody(block: ProposedBlock): void {
    if (this.#wanted.delete(block.hash)) this.#parts.replica.onBody(block);
  }

  /** Drops the open requests when a block becomes final. */
  settle(): void {
    this.#wanted.clear();
  }

  /**
   * Picks a random member of another group. A group's ids are consecutive, so the drawn number skips the range of this group.
   * If there is no other group, picks a member of this group.
   */
  #randomPeer(): MemberId {
    const own = this.#parts.committee.members(this.#parts.group);
    const others = this.#parts.committee.size - own.length;
    if (others === 0) return own[this.#parts.random(own.length)] ?? this.#parts.self;
    const drawn = this.#parts.random(others);
    return drawn < (own[0] ?? 0) ? drawn : drawn + own.length;
  }
}
