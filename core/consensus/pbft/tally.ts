/**
 * Counts the consensus votes that a validator receives. Validators (members) are divided into groups.
 * Matching votes from a majority of one group form a *group vote*, and matching group votes from a quorum of groups form a *certificate*.
 * The tally keeps a limited number of votes for each member and each group. If a member sends too many votes, the tally evicts only votes
 * of that member. The votes of the lowest views are evicted first, because an honest member never returns to a lower view.
 */
import type { Hex } from '../../base/bytes.ts';
import type { Committee, GroupId, MemberId } from '../committee.ts';
import { conflictingVotesMax, heightsAheadMax, voteSlotsMax } from '../limits.ts';
import type { MemberSignature } from '../signing.ts';
import type { Ballot, Certificate, GroupVote, MemberVote, Phase } from '../vote.ts';

/** A combination of phase, height and view. An honest member votes for at most one block per slot. */
interface Slot {
  readonly phase: Phase;
  readonly height: number;
  readonly view: number;
}

export class Tally {
  readonly #committee: Committee;
  readonly #onVote: (vote: MemberVote, conflicting: MemberVote | undefined) => void;
  /** Indexed by member, then by slot. */
  readonly #memberVotes: Map<string, MemberVote[]>[];
  /** Indexed by group, then by slot. */
  readonly #groupVotes: Map<string, GroupVote[]>[];
  #finalHeight: number;

  /**
   * The tally calls `onVote` for each new vote.
   * If the voter has already voted for another block in the same slot, the argument `conflicting` is the earlier vote.
   */
  constructor(committee: Committee, finalHeight: number, onVote: (vote: MemberVote, conflicting: MemberVote | undefined) => void) {
    this.#committee = committee;
    this.#finalHeight = finalHeight;
    this.#onVote = onVote;
    this.#memberVotes = Array.from({ length: committee.size }, () => new Map());
    this.#groupVotes = Array.from({ length: committee.groups }, () => new Map());
  }

  /** Counts a member's vote. If the vote completes a majority in the member's group, returns the resulting group vote. */
  addMemberVote(vote: MemberVote): GroupVote | null {
    if (!this.#rememberMemberVote(vote)) return null;
    const group = this.#committee.groupOf(vote.member);
    if (this.#groupVote(group, vote) !== undefined) return null;
    const signatures: MemberSignature[] = [];
    for (const member of this.#committee.members(group)) {
      const same = this.#memberVotes[member]?.get(slotKey(vote))?.find(({ blockHash }) => blockHash === vote.blockHash);
      if (same !== undefined) signatures.push({ member, signature: same.signature });
    }
    if (signatures.length < this.#committee.majority(group)) return null;
    const { phase, height, view, blockHash } = vote;
    const groupVote = { phase, height, view, blockHash, group, signatures };
    return addWithinLimits(this.#groupVotes[group], groupVote) ? groupVote : null;
  }

  /** Adds a verified group vote. Returns whether it is new. */
  addGroupVote(vote: GroupVote): boolean {
    if (!this.#counts(vote) || this.#groupVote(vote.group, vote) !== undefined) return false;
    const { phase, height, view, blockHash } = vote;
    for (const { member, signature } of vote.signatures) this.#rememberMemberVote({ phase, height, view, blockHash, member, signature });
    return addWithinLimits(this.#groupVotes[vote.group], vote);
  }

  /** Returns the certificate for a ballot (one block in one slot), or null until a quorum of groups has voted for it. */
  certificate({ phase, height, view, blockHash }: Ballot): Certificate | null {
    const groups: { group: GroupId; signatures: readonly MemberSignature[] }[] = [];
    for (let group = 0; group < this.#committee.groups; group++) {
      const vote = this.#groupVote(group, { phase, height, view, blockHash });
      if (vote !== undefined) groups.push({ group, signatures: vote.signatures });
      if (groups.length === this.#committee.quorum) return { phase, height, view, blockHash, groups };
    }
    return null;
  }

  /** Returns the hashes of the blocks that a group's members voted for in a slot. The block with the most votes comes first. */
  votedIn(group: GroupId, slot: Slot): Hex[] {
    const counts = new Map<Hex, number>();
    for (const member of this.#committee.members(group))
      for (const { blockHash } of this.#memberVotes[member]?.get(slotKey(slot)) ?? [])
        counts.set(blockHash, (counts.get(blockHash) ?? 0) + 1);
    return [...counts].sort(([, left], [, right]) => right - left).map(([hash]) => hash);
  }

  /** Returns a group's votes at a height, for resending. */
  groupVotesAt(group: GroupId, height: number): GroupVote[] {
    return [...(this.#groupVotes[group]?.values() ?? [])].flat().filter((vote) => vote.height === height);
  }

  votesOf(member: MemberId): MemberVote[] {
    return [...(this.#memberVotes[member]?.values() ?? [])].flat();
  }

  commitsOf(member: MemberId): MemberVote[] {
    return this.votesOf(member).filter(({ phase }) => phase === 'commit');
  }

  /** Drops the votes at or below the height of the last final block. */
  settle(finalHeight: number): void {
    this.#finalHeight = finalHeight;
    for (const votes of [...this.#memberVotes, ...this.#groupVotes])
      for (const [key, [first]] of votes) if (first === undefined || first.height <= finalHeight) votes.delete(key);
  }

  #counts({ height }: Slot): boolean {
    return height > this.#finalHeight && height <= this.#finalHeight + heightsAheadMax;
  }

  #groupVote(group: GroupId, ballot: Ballot): GroupVote | undefined {
    return this.#groupVotes[group]?.get(slotKey(ballot))?.find(({ blockHash }) => blockHash === ballot.blockHash);
  }

  #rememberMemberVote(vote: MemberVote): boolean {
    if (!this.#counts(vote)) return false;
    const votes = this.#memberVotes[vote.member];
    const conflicting = votes?.get(slotKey(vote))?.find(({ blockHash }) => blockHash !== vote.blockHash);
    if (!addWithinLimits(votes, vote)) return false;
    this.#onVote(vote, conflicting);
    return true;
  }
}

/**
 * Adds a vote to the map `votes`, and returns whether the vote was added.
 * If the map is full, a vote for a new slot is added only if that slot is higher than the lowest slot in the map.
 * The votes of the lowest slot are then evicted.
 */
function addWithinLimits<Vote extends Ballot>(votes: Map<string, Vote[]> | undefined, vote: Vote): boolean {
  if (votes === undefined) return false;
  const key = slotKey(vote);
  const known = votes.get(key);
  if (known !== undefined) {
    if (known.length >= conflictingVotesMax || known.some(({ blockHash }) => blockHash === vote.blockHash)) return false;
    known.push(vote);
    return true;
  }
  if (votes.size >= voteSlotsMax) {
    let lowest: { readonly key: string; readonly vote: Vote } | undefined;
    for (const [slot, [first]] of votes)
      if (first !== undefined && (lowest === undefined || isBelow(first, lowest.vote))) lowest = { key: slot, vote: first };
    if (lowest === undefined || !isBelow(lowest.vote, vote)) return false;
    votes.delete(lowest.key);
  }
  votes.set(key, [vote]);
  return true;
}

/** Orders slots by view, and PREPARE before COMMIT within a view. */
function isBelow(left: Slot, right: Slot): boolean {
  if (left.view !== right.view) return left.view < right.view;
  return left.phase === 'prepare' && right.phase === 'commit';
}

function slotKey({ phase, height, view }: Slot): string {
  return `${phase} ${height} ${view}`;
}
