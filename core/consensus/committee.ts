/**
 * A committee is the set of validators that agree on blocks during one epoch, which is a run of blocks with the same validators.
 * It has k groups of m validators each (paper section 6.10), and this file computes its voting thresholds.
 * The consensus code calls a validator a *member*, and numbers the members from 0 across all groups.
 * This class allows a committee with a single member, but membership.ts requires k >= 4 and m >= 3 for real networks.
 * docs/spec/consensus.md, "Terms", explains the other terms.
 */
import { assert } from '../base/assert.ts';
import { fromHex, type Hex, toHex } from '../base/bytes.ts';
import { majorityOf } from '../base/quorums.ts';
import { groupMembersMax, groupsMax, publicKeyBytes } from './limits.ts';
import type { Members } from './membership.ts';

/** A member's number among all members of the committee. */
export type MemberId = number;
export type GroupId = number;

/** Returns how many unsafe (Byzantine) groups the protocol tolerates: F = floor((k - 1) / 3). */
export function unsafeGroupsOf(groups: number): number {
  return Math.floor((groups - 1) / 3);
}

/** Returns how many groups form a quorum: Q = floor((k + F) / 2) + 1. */
export function quorumOf(groups: number): number {
  return Math.floor((groups + unsafeGroupsOf(groups)) / 2) + 1;
}

export class Committee {
  /** The hash of the network's genesis block. All signed bytes include this hash, so a signature is valid in only one network. */
  readonly genesisHash: Hex;
  readonly genesisBytes: Uint8Array;
  readonly epoch: number;
  /** The members' public keys, by group. */
  readonly keys: Members;
  /** Number of groups: k. */
  readonly groups: number;
  /** The total number of members. */
  readonly size: number;
  /** The number of unsafe groups that the protocol tolerates (F). */
  readonly unsafeGroupsMax: number;
  /** The number of groups that form a quorum (Q). */
  readonly quorum: number;
  readonly #keys: readonly Uint8Array[];
  readonly #names: readonly Hex[];
  readonly #groupOf: readonly GroupId[];
  readonly #groups: readonly (readonly MemberId[])[];
  readonly #majorities: readonly number[];
  readonly #memberOf: ReadonlyMap<Hex, MemberId>;

  constructor(genesisHash: Hex, epoch: number, keys: Members) {
    assert(keys.length >= 1 && keys.length <= groupsMax, `a committee must have 1 to ${groupsMax} groups`);
    this.genesisHash = genesisHash;
    this.genesisBytes = fromHex(genesisHash);
    this.epoch = epoch;
    this.keys = keys;
    this.groups = keys.length;
    this.unsafeGroupsMax = unsafeGroupsOf(keys.length);
    this.quorum = quorumOf(keys.length);
    this.#keys = keys.flat();
    this.size = this.#keys.length;
    this.#groupOf = keys.flatMap((members, group) => members.map(() => group));
    this.#names = this.#keys.map(toHex);
    this.#memberOf = new Map(this.#names.map((name, member) => [name, member]));
    assert(this.#memberOf.size === this.size, 'each key must belong to only one member');
    let next = 0;
    this.#groups = keys.map((members) => {
      assert(members.length >= 1 && members.length <= groupMembersMax, `a group must have 1 to ${groupMembersMax} members`);
      assert(
        members.every((key) => key.length === publicKeyBytes),
        `a public key must have ${publicKeyBytes} bytes`,
      );
      return members.map(() => next++);
    });
    this.#majorities = keys.map((members) => majorityOf(members.length));
  }

  /** Returns the number of members that form the group's majority (q). */
  majority(group: GroupId): number {
    const majority = this.#majorities[group];
    assert(majority !== undefined, `group ${group} must exist`);
    return majority;
  }

  members(group: GroupId): readonly MemberId[] {
    const members = this.#groups[group];
    assert(members !== undefined, `group ${group} must exist`);
    return members;
  }

  groupsWhere(meets: (member: MemberId) => boolean): GroupId[] {
    return this.#groups.flatMap((members, group) => (members.filter(meets).length >= this.majority(group) ? [group] : []));
  }

  /** Returns whether the member exists. Check an untrusted id with this method before passing the id to other methods. */
  has(member: MemberId): boolean {
    return Number.isInteger(member) && member >= 0 && member < this.size;
  }

  groupOf(member: MemberId): GroupId {
    const group = this.#groupOf[member];
    assert(group !== undefined, `member ${member} must exist`);
    return group;
  }

  publicKey(member: MemberId): Uint8Array {
    const key = this.#keys[member];
    assert(key !== undefined, `member ${member} must exist`);
    return key;
  }

  /**
   * Returns the member's public key in hexadecimal.
   * The transport identifies a member by its public key, because a member's id can change between epochs.
   */
  nameOf(member: MemberId): Hex {
    const name = this.#names[member];
    assert(name !== undefined, `member ${member} must exist`);
    return name;
  }

  memberWith(key: Hex): MemberId | undefined {
    return this.#memberOf.get(key);
  }

  /** Returns the primary of a PBFT view, which is the group that proposes the blocks in that view. The groups take turns. */
  primaryOf(view: number): GroupId {
    return view % this.groups;
  }
}
