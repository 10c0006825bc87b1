/**
 * Checks quorums for many network sizes. A quorum must have three properties.
 * - Safe: any two quorums overlap enough to prevent conflicting decisions.
 * - Reachable: a quorum can still form after the largest tolerated number of failures.
 * - Minimal: a smaller quorum would be unsafe.
 */
import { describe, expect, test } from 'vitest';
import { english, type Sentence } from '../../../../core/base/sentence.ts';
import { Committee } from '../../../../core/consensus/committee.ts';
import { changeMembers, type Members, membershipFault } from '../../../../core/consensus/membership.ts';
import { genesisHash } from '../../../kit/consensus/consensus-scene.ts';

/** Returns a distinct dummy key for each number. */
function key(number: number): Uint8Array {
  const bytes = new Uint8Array(32);
  new DataView(bytes.buffer).setUint32(0, number);
  return bytes;
}

const messageOf = (fault: Sentence | null): string => (fault === null ? '' : english(fault));
const refusalOf = (outcome: ReturnType<typeof changeMembers>): string => ('fault' in outcome ? english(outcome.fault) : '');

function membersOf(...sizes: readonly number[]): Members {
  let next = 1;
  return sizes.map((size) => Array.from({ length: size }, () => key(next++)));
}

const sizes = Array.from({ length: 64 }, (_, index) => index + 1);

describe('groups', () => {
  test.each(sizes)('with %i groups, the quorum is safe, reachable and minimal', (k) => {
    const { quorum, unsafeGroupsMax } = new Committee(genesisHash, 0, membersOf(...Array.from({ length: k }, () => 1)));
    expect(3 * unsafeGroupsMax).toBeLessThan(k);
    // A group is safe if its Byzantine members are too few to make it cast conflicting votes.
    // Any two quorums have at least one safe group in common.
    expect(2 * quorum - k).toBeGreaterThan(unsafeGroupsMax);
    // The safe groups alone form a quorum.
    expect(quorum).toBeLessThanOrEqual(k - unsafeGroupsMax);
    // A smaller quorum would be unsafe.
    expect(2 * (quorum - 1) - k).toBeLessThanOrEqual(unsafeGroupsMax);
  });

  test('with k groups, the quorum equals 2F + 1 only if k = 3F + 1', () => {
    const different = sizes.filter((k) => {
      const { quorum, unsafeGroupsMax } = new Committee(genesisHash, 0, membersOf(...Array.from({ length: k }, () => 1)));
      return quorum !== 2 * unsafeGroupsMax + 1;
    });
    expect(different.slice(0, 4)).toEqual([2, 3, 5, 6]);
    expect(different.some((k) => k % 3 === 1)).toBe(false);
  });
});

describe('members', () => {
  test.each(sizes)('with %i members in a group, the majority is safe, reachable and minimal', (m) => {
    const committee = new Committee(genesisHash, 0, membersOf(m, 1, m));
    const majority = committee.majority(0);
    expect(2 * majority).toBeGreaterThan(m);
    expect(2 * (majority - 1)).toBeLessThanOrEqual(m);
    expect(majority).toBeLessThanOrEqual(m - Math.floor((m - 1) / 2));
    expect(committee.majority(1)).toBe(1);
    expect(committee.members(2)).toHaveLength(m);
    expect(committee.members(2).every((member) => committee.groupOf(member) === 2)).toBe(true);
    expect(committee.has(committee.size)).toBe(false);
  });

  test('the groups take turns as the primary', () => {
    const committee = new Committee(genesisHash, 0, membersOf(3, 3, 3, 3));
    expect([0, 1, 2, 3, 4, 7].map((view) => committee.primaryOf(view))).toEqual([0, 1, 2, 3, 0, 3]);
  });
});

describe('membership', () => {
  const smallest = membersOf(3, 3, 3, 3);

  test('the smallest network is four groups of three', () => {
    expect(membershipFault(smallest)).toBeNull();
    expect(messageOf(membershipFault(membersOf(3, 3, 3)))).toMatch(/4 to 64 groups/);
    expect(messageOf(membershipFault(membersOf(3, 3, 3, 2)))).toMatch(/3 to 64 validators/);
    expect(messageOf(membershipFault([...smallest.slice(0, 3), smallest[0] ?? []]))).toMatch(/must be unique/);
    expect(messageOf(membershipFault([...smallest.slice(0, 3), [key(90), key(91), new Uint8Array(31)]]))).toMatch(/32 bytes/);
  });

  test('the smallest network can replace a member but not remove one', () => {
    expect(refusalOf(changeMembers(smallest, { kind: 'remove', key: key(1) }))).toMatch(/3 to 64 validators/);
    const outcome = changeMembers(smallest, { kind: 'replace', key: key(5), by: key(99) });
    expect(outcome).toEqual({ members: [smallest[0], [key(4), key(99), key(6)], smallest[2], smallest[3]] });
  });

  test('a member is added and removed', () => {
    const added = changeMembers(smallest, { kind: 'add', group: 3, key: key(99) });
    expect('members' in added && added.members.map((group) => group.length)).toEqual([3, 3, 3, 4]);
    expect('members' in added && changeMembers(added.members, { kind: 'remove', key: key(99) })).toEqual({ members: smallest });
  });

  test('refuses an unknown member, a duplicate key and an unknown group', () => {
    expect(changeMembers(smallest, { kind: 'replace', key: key(77), by: key(99) })).toHaveProperty('fault');
    expect(refusalOf(changeMembers(smallest, { kind: 'replace', key: key(1), by: key(2) }))).toMatch(/must be unique/);
    expect(changeMembers(smallest, { kind: 'add', group: 4, key: key(99) })).toHaveProperty('fault');
    expect(refusalOf(changeMembers(smallest, { kind: 'add', group: 0, key: key(12) }))).toMatch(/must be unique/);
  });
});
