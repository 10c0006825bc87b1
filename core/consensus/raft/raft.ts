/**
 * Raft (Ongaro and Ousterhout, 2014) with pre-vote and check-quorum, as it runs inside each group of validators (members).
 * The group elects at most one leader per term, and the leader replicates consensus messages, such as proposed blocks, as log entries.
 * Each log entry has its own signatures, so a follower uses an entry as soon as it arrives, without waiting for a Raft commit.
 * A fault in Raft can delay blocks, but can never make conflicting blocks final. docs/spec/consensus.md, "Leader election", explains the
 * differences from standard Raft: signed votes, cooldowns and one log per term.
 */
import { assert } from '../../base/assert.ts';
import { utf8 } from '../../base/bytes.ts';
import type { Committee, GroupId, MemberId } from '../committee.ts';
import { firstFitting } from '../fitting.ts';
import {
  appendBytesMax,
  appendEntriesMax,
  cooldownTimeouts,
  counterMax,
  electionMs,
  heartbeatMs,
  heartbeatsBeforeRest,
  logBytesMax,
  logEntriesMax,
  resendMs,
  restingHeartbeatMs,
  termLeapMax,
  tickMs,
} from '../limits.ts';
import { encodeSigningPrefix, type MemberSignature, type Sign, type Verify } from '../signing.ts';

/**
 * A cooldown is a period in which a member refuses to vote for a recent candidate or leader.
 * Cooldowns end early once the group has had no leader for this long.
 * They also end early if the group keeps one leader for at least this long and then loses that leader.
 */
const cooldownMs = cooldownTimeouts * 2 * electionMs;
const termVoteTags = { 'pre-vote': utf8('vouchsafe:rbft:raft-pre-vote:1'), vote: utf8('vouchsafe:rbft:raft-vote:1') };

/** The durable state. The Raft log is not durable, because a restarted member gets the log from the leader. */
export interface RaftState {
  readonly term: number;
  /** The candidate that this member voted for in the term. */
  readonly vote: MemberId | null;
}

export type RaftMessage<Entry> =
  | { readonly kind: 'pre-vote-request'; readonly term: number }
  | { readonly kind: 'pre-vote'; readonly term: number; readonly signature: Uint8Array }
  | {
      readonly kind: 'vote-request';
      readonly term: number;
      /** The pre-votes that a majority gave the sender for this term. Without them, a single member could raise the group's term. */
      readonly preVotes: readonly MemberSignature[];
    }
  | { readonly kind: 'vote'; readonly term: number; readonly signature: Uint8Array }
  | {
      readonly kind: 'append';
      readonly term: number;
      /** The votes that elected the sender. */
      readonly votes: readonly MemberSignature[];
      /** The index of the entry before `entries`. */
      readonly previous: number;
      /** True if the leader has discarded the earlier entries. The follower then restarts its log after `previous`. */
      readonly fresh: boolean;
      readonly entries: readonly Entry[];
      readonly commitIndex: number;
    }
  | { readonly kind: 'appended'; readonly term: number; readonly matched: boolean; readonly index: number };

/** Returns the bytes that a member signs for a pre-vote or a vote. */
export function termVoteBytes(
  committee: Committee,
  purpose: 'pre-vote' | 'vote',
  group: GroupId,
  term: number,
  candidate: MemberId,
): Uint8Array {
  return encodeSigningPrefix(committee, termVoteTags[purpose]).uint(group, 2).uint(term, 8).uint(candidate, 2).finish();
}

/** Returns whether `votes` prove that a majority of the group elected `leader` in `term`. */
export function isTermCertificate(
  committee: Committee,
  verify: Verify,
  leader: MemberId,
  term: number,
  votes: readonly MemberSignature[],
): boolean {
  return isMajority(committee, verify, 'vote', term, leader, votes);
}

function isMajority(
  committee: Committee,
  verify: Verify,
  purpose: 'pre-vote' | 'vote',
  term: number,
  candidate: MemberId,
  signatures: readonly MemberSignature[],
): boolean {
  return (
    signatures.length === committee.majority(committee.groupOf(candidate)) &&
    new Set(signatures.map(({ member }) => member)).size === signatures.length &&
    signatures.every((signature) => isTermVote(committee, verify, purpose, term, candidate, signature))
  );
}

function isTermVote(
  committee: Committee,
  verify: Verify,
  purpose: 'pre-vote' | 'vote',
  term: number,
  candidate: MemberId,
  { member, signature }: MemberSignature,
): boolean {
  const group = committee.groupOf(candidate);
  return (
    committee.has(member) &&
    committee.groupOf(member) === group &&
    verify(committee.publicKey(member), termVoteBytes(committee, purpose, group, term, candidate), signature)
  );
}

/**
 * Checks the signatures of a Raft message. Also checks that its term and log index do not exceed `counterMax`.
 * The transport has already checked that the message comes from the member `from`.
 */
export function isRaftMessage<Entry>(
  committee: Committee,
  verify: Verify,
  from: MemberId,
  to: MemberId,
  message: RaftMessage<Entry>,
): boolean {
  if (committee.groupOf(from) !== committee.groupOf(to) || message.term > counterMax) return false;
  switch (message.kind) {
    case 'pre-vote':
    case 'vote':
      return isTermVote(committee, verify, message.kind, message.term, to, { member: from, signature: message.signature });
    case 'vote-request':
      return isMajority(committee, verify, 'pre-vote', message.term, from, message.preVotes);
    case 'append':
      return message.previous <= counterMax && isTermCertificate(committee, verify, from, message.term, message.votes);
    case 'pre-vote-request':
    case 'appended':
      return true;
  }
}

interface Follower {
  /** The next entry to send. */
  next: number;
  /** The last entry that the follower is known to have. */
  match: number;
  /** The tick at which the follower last replied. */
  heardAt: number;
  /** The tick at which the follower last acknowledged a new entry. */
  progressAt: number;
  /** The tick at which the leader last retransmitted entries to the follower. */
  repeatedAt: number;
}

interface RaftOptions<Entry> {
  readonly committee: Committee;
  readonly self: MemberId;
  readonly sign: Sign;
  /** Returns a random integer from 0 to `bound` - 1. */
  readonly random: (bound: number) => number;
  readonly restored: RaftState;
  /** Whether the member stays out of elections until {@link Raft.unmute}. */
  readonly isMute?: boolean;
  /** Sends a message to another member of the group. Any state passed to `persist` must be on disk before the message goes out. */
  readonly send: (to: MemberId, message: RaftMessage<Entry>) => void;
  readonly persist: (state: RaftState) => void;
  readonly onTransition?: (line: string) => void;
  /** Estimates the size of an entry. */
  readonly bytesOf: (entry: Entry) => number;
  /** Receives each entry in log order. */
  readonly onEntry: (entry: Entry) => void;
}

export class Raft<Entry> {
  readonly #options: RaftOptions<Entry>;
  readonly #group: GroupId;
  readonly #peers: readonly MemberId[];
  readonly #majority: number;
  #role: 'follower' | 'pre-candidate' | 'candidate' | 'leader' = 'follower';
  /** The current leader's term, or the highest known term if there is no leader. */
  #term: number;
  /** The highest term that this member has reached, and its vote in that term. */
  #votedTerm: number;
  #vote: MemberId | null;
  #leader: MemberId | null = null;
  /** The last leader that this member suspected of being faulty and campaigned against. */
  #abandoned: { readonly leader: MemberId; readonly term: number } | null = null;
  #votes: MemberSignature[] = [];
  /** The term to which the log's entries belong. After a restart, the log is empty and this field is the highest known term. */
  #logTerm: number;
  /** The entries after index `#base`, and their estimated size. */
  #log: Entry[] = [];
  #logBytes = 0;
  #base = 0;
  #commitIndex = 0;
  readonly #followers = new Map<MemberId, Follower>();
  /**
   * The recent candidates and leaders that this member refuses to vote for.
   * Each cooldown began at the tick `since`. It ends when `#elections` reaches `until`, or earlier (see `cooldownMs`).
   */
  readonly #cooldowns = new Map<MemberId, { readonly until: number; readonly since: number }>();
  /**
   * The number of terms that this member has seen.
   * The length of a cooldown is measured with this count. Term numbers would not work, because a faulty candidate can skip them.
   */
  #elections = 0;
  #now = 0;
  #leaderHeardAt = 0;
  #followedAt = 0;
  #timeoutAt = 0;
  #campaignedAt = 0;
  #heartbeatAt = 0;
  #isLeaderSuspected = false;
  /**
   * The number of heartbeats that this member has sent or received since the last entry.
   * Once it exceeds `heartbeatsBeforeRest`, a leader sends heartbeats less often, and a follower acknowledges only every second heartbeat.
   */
  #idleHeartbeats = 0;
  #isAckPending = false;
  /**
   * True while the member recovers from a truncated or restored record of its votes (rbft/lost-votes.ts).
   * During that time, the member neither campaigns nor votes in elections, because it may have forgotten an earlier vote.
   */
  #isMute: boolean;

  constructor(options: RaftOptions<Entry>) {
    this.#isMute = options.isMute ?? false;
    this.#options = options;
    this.#group = options.committee.groupOf(options.self);
    this.#peers = options.committee.members(this.#group).filter((member) => member !== options.self);
    this.#majority = options.committee.majority(this.#group);
    this.#term = options.restored.term;
    this.#votedTerm = options.restored.term;
    this.#logTerm = options.restored.term;
    this.#vote = options.restored.vote;
    this.#resetElectionTimer();
    // Short, staggered timeouts make the first election quick and avoid split votes.
    if (this.#term === 0) this.#timeoutAt = ticks(heartbeatMs) * (1 + this.#peers.filter((member) => member < options.self).length);
  }

  get term(): number {
    return this.#term;
  }

  get leader(): MemberId | null {
    return this.#leader;
  }

  get isLeader(): boolean {
    return this.#role === 'leader';
  }

  /** The votes that elected this member as leader. The list is empty if this member is not the leader. */
  get votes(): readonly MemberSignature[] {
    return this.isLeader ? this.#votes : [];
  }

  /** Whether this member is the leader, and a majority of the group has replied to it in this term. The leader counts itself too. */
  get hasMajority(): boolean {
    let respondingCount = 1;
    for (const { match, heardAt } of this.#followers.values()) if (heardAt > 0 && match >= 0) respondingCount++;
    return this.isLeader && respondingCount >= this.#majority;
  }

  /** The entries that are still in the log. `base` is the index just before the first entry. Tests use this getter to compare logs. */
  get log(): { readonly term: number; readonly base: number; readonly entries: readonly Entry[] } {
    return { term: this.#logTerm, base: this.#base, entries: this.#log };
  }

  /** Sets whether this member suspects its leader of being faulty. Heartbeats from a suspected leader do not reset the election timer. */
  setLeaderSuspected(isLeaderSuspected: boolean): void {
    if (this.#leader !== null && isLeaderSuspected !== this.#isLeaderSuspected)
      this.#logTransition(`${isLeaderSuspected ? 'suspects' : 'stopped suspecting'} leader ${this.#leader}`);
    this.#isLeaderSuspected = isLeaderSuspected;
  }

  /** Appends an entry and replicates it. Only the leader may call this. */
  append(entry: Entry): void {
    assert(this.isLeader, 'only the leader may append entries');
    this.#keep([entry]);
    for (const peer of this.#peers) this.#sendEntries(peer);
    this.#advanceCommit();
  }

  tick(): void {
    this.#now++;
    if (this.#role === 'leader') {
      const respondingCount =
        [...this.#followers.values()].filter(({ heardAt }) => this.#now - heardAt <= ticks(2 * electionMs)).length + 1;
      if (respondingCount < this.#majority) {
        this.#logTransition('lost contact with the majority of its group');
        this.#becomeFollower(this.#term, null); // check-quorum
        return;
      }
      if (this.#now >= this.#heartbeatAt) {
        this.#idleHeartbeats++;
        this.#heartbeatAt = this.#now + ticks(this.#idleHeartbeats > heartbeatsBeforeRest ? restingHeartbeatMs : heartbeatMs);
        for (const peer of this.#peers) this.#sendEntries(peer, true);
      }
      return;
    }
    if (this.#now >= this.#timeoutAt && !this.#isMute) this.#campaign();
    // Ask for pre-votes again. A peer refuses during its own campaign, but grants the pre-vote once that campaign stalls.
    else if (this.#role === 'pre-candidate' && (this.#now - this.#campaignedAt) % ticks(heartbeatMs) === 0) this.#askPreVotes();
  }

  /**
   * Ends the recovery of lost votes. The member may have forgotten a vote in the current term, so it marks that term's vote as used.
   * It takes part in elections again from the next term.
   */
  unmute(): void {
    this.#isMute = false;
    this.#vote ??= this.#options.self;
    this.#options.persist({ term: this.#votedTerm, vote: this.#vote });
    this.#resetElectionTimer();
  }

  /** Sends the delayed acknowledgement, if one is pending. */
  flushAck(): void {
    if (!this.#isAckPending || this.#leader === null || this.#role === 'leader') return;
    this.#isAckPending = false;
    this.#options.send(this.#leader, { kind: 'appended', term: this.#term, matched: true, index: this.#lastIndex });
  }

  step(from: MemberId, message: RaftMessage<Entry>): void {
    switch (message.kind) {
      case 'pre-vote-request':
        this.#onPreVoteRequest(from, message.term);
        return;
      case 'pre-vote':
        if (this.#role === 'pre-candidate' && message.term === this.#votedTerm + 1)
          this.#countVote({ member: from, signature: message.signature });
        return;
      case 'vote-request':
        this.#onVoteRequest(from, message.term);
        return;
      case 'vote':
        if (this.#role === 'candidate' && message.term === this.#term) this.#countVote({ member: from, signature: message.signature });
        return;
      case 'append':
        this.#onAppend(from, message);
        return;
      case 'appended':
        this.#onAppended(from, message.term, message.matched, message.index);
        return;
    }
  }

  #onPreVoteRequest(from: MemberId, term: number): void {
    // Limit how far a candidate can raise the term.
    // The limit grows while there is no leader, because peers may have reached a higher term in the meantime.
    const termMax = this.#logTerm + termLeapMax * (1 + this.#now - this.#leaderHeardAt);
    if (this.#isMute || term <= this.#votedTerm || term > termMax) return;
    // A member with a healthy leader grants no pre-vote.
    if (this.#hasLeader() || this.#isInCooldown(from)) return;
    // If two members campaign at once, the member with the higher id immediately grants its pre-vote to the other. This avoids a tie.
    // The member with the lower id first waits two heartbeats for replies to its own campaign, and only then grants its pre-vote.
    const isCampaigning = this.#role === 'pre-candidate' && this.#now - this.#campaignedAt < ticks(2 * heartbeatMs);
    if (isCampaigning && from > this.#options.self) return;
    this.#options.send(from, { kind: 'pre-vote', term, signature: this.#signTerm('pre-vote', term, from) });
  }

  #onVoteRequest(from: MemberId, term: number): void {
    if (this.#isMute || term < this.#votedTerm) return;
    // Repeat the checks from `#onPreVoteRequest`, because a faulty candidate could collect pre-votes and use them much later.
    if (this.#hasLeader() || this.#isInCooldown(from)) return;
    if (term > this.#votedTerm) this.#becomeFollower(term, null);
    if (this.#vote !== null && this.#vote !== from) return;
    if (this.#role !== 'follower' || this.#leader !== null) return;
    if (this.#vote === null) {
      this.#vote = from;
      this.#options.persist({ term, vote: from });
      this.#logTransition(`voted for member ${from}`);
    }
    this.#startCooldown(from);
    this.#resetElectionTimer();
    this.#options.send(from, { kind: 'vote', term, signature: this.#signTerm('vote', term, from) });
  }

  #campaign(): void {
    this.#resetElectionTimer();
    if (this.#leader !== null) {
      this.#onLeaderLost(this.#leader);
      if (this.#isLeaderSuspected) this.#abandoned = { leader: this.#leader, term: this.#term };
      this.#leader = null;
    }
    if (this.#role !== 'pre-candidate') this.#logTransition('became pre-candidate');
    this.#role = 'pre-candidate';
    this.#campaignedAt = this.#now;
    this.#votes = [];
    this.#askPreVotes();
    this.#countVote({ member: this.#options.self, signature: this.#signTerm('pre-vote', this.#votedTerm + 1, this.#options.self) });
  }

  #askPreVotes(): void {
    for (const peer of this.#peers) this.#options.send(peer, { kind: 'pre-vote-request', term: this.#votedTerm + 1 });
  }

  #countVote(vote: MemberSignature): void {
    if (this.#votes.some(({ member }) => member === vote.member)) return;
    this.#votes.push(vote);
    if (this.#votes.length < this.#majority) return;
    if (this.#role === 'pre-candidate') {
      const preVotes = this.#votes;
      const self = this.#options.self;
      this.#role = 'candidate';
      this.#term = ++this.#votedTerm;
      this.#logTransition('became candidate');
      this.#elections++;
      this.#vote = self;
      this.#votes = [];
      this.#options.persist({ term: this.#term, vote: self });
      for (const peer of this.#peers) this.#options.send(peer, { kind: 'vote-request', term: this.#term, preVotes });
      this.#countVote({ member: self, signature: this.#signTerm('vote', this.#term, self) });
      return;
    }
    this.#role = 'leader';
    this.#logTransition('became leader');
    this.#leader = this.#options.self;
    this.#beginLog(this.#term);
    this.#followers.clear();
    // `match` is -1 until the follower replies in this term.
    for (const peer of this.#peers)
      this.#followers.set(peer, { next: 1, match: -1, heardAt: this.#now, progressAt: this.#now, repeatedAt: -1 });
    this.#idleHeartbeats = 0;
    this.#heartbeatAt = this.#now + ticks(heartbeatMs);
    for (const peer of this.#peers) this.#sendEntries(peer, true);
  }

  #onAppend(from: MemberId, message: Extract<RaftMessage<Entry>, { kind: 'append' }>): void {
    if (this.#leader !== from || this.#term !== message.term) {
      const isAbandoned = from === this.#abandoned?.leader && message.term <= this.#abandoned.term;
      // After a failed campaign, this member has no leader.
      // It then accepts the leader that its peers still follow, even if that leader's term is older than this member's term.
      if (this.#leader !== null && (isAbandoned || message.term <= this.#logTerm)) return;
      // This member may have campaigned against the sender because the sender failed to replicate some entries.
      // In that case, this member follows the sender again only after the sender has replicated those entries.
      if (!isAbandoned || !this.#isLeaderSuspected) this.#becomeFollower(message.term, from);
      else if (message.term !== this.#logTerm) return;
    }
    if (!this.#isLeaderSuspected) {
      this.#leaderHeardAt = this.#now;
      this.#resetElectionTimer();
    }
    const { previous, entries } = message;
    if (this.#logTerm !== message.term) this.#beginLog(message.term);
    if (previous > this.#lastIndex) {
      if (!message.fresh) {
        this.#options.send(from, { kind: 'appended', term: message.term, matched: false, index: this.#lastIndex });
        return;
      }
      this.#beginLog(message.term, previous);
    }
    // An existing entry is never overwritten.
    const arrived = entries.slice(Math.max(0, this.#lastIndex - previous));
    this.#keep(arrived);
    this.#commitIndex = Math.max(this.#commitIndex, Math.min(message.commitIndex, this.#lastIndex));
    this.#idleHeartbeats = entries.length > 0 ? 0 : this.#idleHeartbeats + 1;
    this.#isAckPending ||= this.#idleHeartbeats <= heartbeatsBeforeRest || this.#idleHeartbeats % 2 === 0;
    for (const entry of arrived) this.#options.onEntry(entry);
  }

  #onAppended(from: MemberId, term: number, matched: boolean, index: number): void {
    const follower = this.#followers.get(from);
    if (this.#role !== 'leader' || term !== this.#term || follower === undefined) return;
    follower.heardAt = this.#now;
    if (matched) {
      if (index > follower.match) follower.progressAt = this.#now;
      follower.match = Math.max(follower.match, Math.min(index, this.#lastIndex));
      follower.next = Math.max(follower.next, follower.match + 1);
      this.#advanceCommit();
    } else {
      // `match` can decrease, because a restarted follower has an empty log.
      follower.match = Math.max(0, Math.min(follower.match, index));
      follower.next = Math.max(1, Math.min(follower.next - 1, index + 1));
      // Retransmit at most once per tick. Skipping a retransmission loses nothing, because the next heartbeat carries the same entries.
      if (follower.repeatedAt === this.#now) return;
      follower.repeatedAt = this.#now;
      this.#sendEntries(from, true);
    }
  }

  #sendEntries(to: MemberId, always = false): void {
    const follower = this.#followers.get(to);
    if (follower === undefined) return;
    // If the follower has not acknowledged the sent entries within `resendMs`, assume that they were lost, and send them again.
    if (follower.next > follower.match + 1 && this.#now - follower.progressAt >= ticks(resendMs)) {
      follower.next = Math.max(follower.match, 0) + 1;
      follower.progressAt = this.#now;
    }
    const fresh = follower.next <= this.#base;
    const previous = fresh ? this.#base : follower.next - 1;
    const rest = this.#log.slice(previous - this.#base, previous - this.#base + appendEntriesMax);
    const entries = firstFitting(rest, { count: appendEntriesMax, bytes: appendBytesMax }, this.#options.bytesOf);
    if (entries.length > 0) this.#idleHeartbeats = 0;
    else if (!always) return;
    if (follower.next === follower.match + 1) follower.progressAt = this.#now;
    this.#options.send(to, {
      kind: 'append',
      term: this.#term,
      votes: this.#votes,
      previous,
      fresh,
      entries,
      commitIndex: this.#commitIndex,
    });
    follower.next = previous + 1 + entries.length;
  }

  /** Commits the entries that a majority has, as in standard Raft. `onEntry` does not wait for the commit. */
  #advanceCommit(): void {
    const matches = [this.#lastIndex, ...[...this.#followers.values()].map(({ match }) => match)].sort((left, right) => right - left);
    this.#commitIndex = Math.max(this.#commitIndex, matches[this.#majority - 1] ?? 0);
  }

  #becomeFollower(term: number, leader: MemberId | null): void {
    if (this.#leader !== null && this.#leader !== leader) this.#onLeaderLost(this.#leader);
    if (this.#leader !== leader) this.#followedAt = this.#now;
    this.#role = 'follower';
    this.#leader = leader;
    this.#votes = [];
    this.#followers.clear();
    this.#idleHeartbeats = 0;
    this.#isAckPending = false;
    this.#term = term;
    this.#logTransition(leader === null ? 'became follower' : `became follower of member ${leader}`);
    if (term > this.#votedTerm) {
      this.#votedTerm = term;
      this.#elections++;
      this.#vote = null;
      this.#options.persist({ term, vote: null });
    }
    if (leader !== null) {
      this.#leaderHeardAt = this.#now;
      this.#isLeaderSuspected = false;
    }
    this.#resetElectionTimer();
  }

  #hasLeader(): boolean {
    if (this.#role === 'leader') return true;
    return this.#leader !== null && !this.#isLeaderSuspected && this.#now - this.#leaderHeardAt < ticks(electionMs);
  }

  /**
   * Returns whether the leader has been in office for at least `cooldownMs`.
   * When such a stable leader is lost, the existing cooldowns end, so any other member may become the next leader.
   * The result ignores whether this member suspects the leader, because followers also suspect an honest leader after it crashes.
   */
  #isLeaderStable(): boolean {
    return this.#leader !== null && this.#leaderHeardAt - this.#followedAt >= ticks(cooldownMs);
  }

  #onLeaderLost(leader: MemberId): void {
    const isLeaderStable = this.#isLeaderStable();
    if (isLeaderStable) this.#cooldowns.clear();
    if (!isLeaderStable || this.#isLeaderSuspected) this.#startCooldown(leader);
  }

  /** Refuses to vote for `member` in the next m elections, where m is the size of the group. */
  #startCooldown(member: MemberId): void {
    this.#cooldowns.set(member, { until: this.#elections + this.#peers.length + 1, since: this.#now });
  }

  #isInCooldown(member: MemberId): boolean {
    const cooldown = this.#cooldowns.get(member);
    if (cooldown === undefined) return false;
    // Ignore the cooldown if a stable leader has been silent for a whole election timeout.
    // If the leader is only late with an entry, the cooldown still applies, because an attacker can make an honest leader look late.
    // To do so, the attacker sends an entry to the followers before sending it to the leader.
    const isGone = this.#now - this.#leaderHeardAt >= ticks(electionMs);
    if (isGone && this.#isLeaderStable() && member !== this.#leader) return false;
    const leaderlessSince = Math.max(cooldown.since, this.#leaderHeardAt);
    if (this.#elections >= cooldown.until || this.#now - leaderlessSince > ticks(cooldownMs)) this.#cooldowns.delete(member);
    return this.#cooldowns.has(member);
  }

  get #lastIndex(): number {
    return this.#base + this.#log.length;
  }

  #beginLog(term: number, base = 0): void {
    this.#logTerm = term;
    this.#log = [];
    this.#logBytes = 0;
    this.#base = base;
    this.#commitIndex = 0;
  }

  /** Adds entries to the log. Then evicts the oldest entries until the log is within its limits, but always keeps the newest entry. */
  #keep(entries: readonly Entry[]): void {
    const { bytesOf } = this.#options;
    for (const entry of entries) this.#logBytes += bytesOf(entry);
    this.#log.push(...entries);
    let evictedCount = 0;
    for (const entry of this.#log) {
      const length = this.#log.length - evictedCount;
      if (length === 1 || (length <= logEntriesMax && this.#logBytes <= logBytesMax)) break;
      this.#logBytes -= bytesOf(entry);
      evictedCount++;
    }
    if (evictedCount === 0) return;
    this.#base += evictedCount;
    this.#log = this.#log.slice(evictedCount);
  }

  #signTerm(purpose: 'pre-vote' | 'vote', term: number, candidate: MemberId): Uint8Array {
    return this.#options.sign(termVoteBytes(this.#options.committee, purpose, this.#group, term, candidate));
  }

  #logTransition(change: string): void {
    this.#options.onTransition?.(`${change} at term ${this.#term}`);
  }

  #resetElectionTimer(): void {
    const shortest = ticks(electionMs);
    this.#timeoutAt = this.#now + shortest + this.#options.random(shortest);
  }
}

function ticks(ms: number): number {
  return Math.ceil(ms / tickMs);
}
