/**
 * Tracks which validators (members) of the other groups should receive this member's consensus messages.
 * In each group, these are the leader and one follower, the *supervisor* (see `supervisorOf`).
 * A member uses this information only to choose where to send messages. Wrong information causes delays, but never affects safety.
 */
import { assert } from '../../base/assert.ts';
import type { Committee, GroupId, MemberId } from '../committee.ts';
import { leaderHintMs, tickMs } from '../limits.ts';

/** A group's last known leader, with its Raft term and the tick at which its last message arrived. */
interface Hint {
  readonly member: MemberId;
  readonly term: number;
  heardAt: number;
}

export class Directory {
  readonly #committee: Committee;
  readonly #hints = new Map<GroupId, Hint>();

  constructor(committee: Committee) {
    this.#committee = committee;
  }

  /** Records a verified leader announcement. */
  onLeader(member: MemberId, term: number, now: number): void {
    const group = this.#committee.groupOf(member);
    const known = this.#hints.get(group);
    if (known === undefined || known.term <= term) this.#hints.set(group, { member, term, heardAt: now });
  }

  /** If the sender is the known leader of its group, notes that this leader is still active. */
  onHeard(member: MemberId, now: number): void {
    const hint = this.#hints.get(this.#committee.groupOf(member));
    if (hint?.member === member) hint.heardAt = now;
  }

  /** Returns the group's leader. If the leader is unknown or silent, returns all members of the group. */
  contactsOf(group: GroupId, now: number): readonly MemberId[] {
    const hint = this.#hints.get(group);
    return hint !== undefined && now - hint.heardAt <= leaderHintMs / tickMs ? [hint.member] : this.#committee.members(group);
  }

  /** Returns the group's leader and supervisor. If the leader is unknown or silent, returns all members of the group. */
  recipientsOf(group: GroupId, now: number): ReadonlySet<MemberId> {
    const contacts = this.contactsOf(group, now);
    const hint = this.#hints.get(group);
    return new Set(contacts.length > 1 || hint === undefined ? contacts : [hint.member, supervisorOf(this.#committee, group, hint)]);
  }
}

/**
 * Returns a group's supervisor. The supervisor is a follower. Other groups send their votes to both the leader and the supervisor.
 * The followers take turns as supervisor, and the role moves on with each term.
 */
export function supervisorOf(committee: Committee, group: GroupId, leader: { readonly member: MemberId; readonly term: number }): MemberId {
  const followers = committee.members(group).filter((member) => member !== leader.member);
  if (followers.length === 0) return leader.member;
  const supervisor = followers[leader.term % followers.length];
  assert(supervisor !== undefined, 'the supervisor must be a follower');
  return supervisor;
}
