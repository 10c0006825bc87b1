/** Tests the computed fault tolerance, also by comparing it with a search through every combination of failed members. */
import { describe, expect, test } from 'vitest';
import { majorityOf } from '../../../../core/base/quorums.ts';
import { quorumOf, unsafeGroupsOf } from '../../../../core/consensus/committee.ts';
import { type GroupStrength, resilienceOf } from '../../../../core/consensus/resilience.ts';

const groups = (...able: number[]): GroupStrength[] => able.map((count) => ({ members: 3, able: count }));

describe('four groups of three', () => {
  test('survive the loss of any three members, and also the loss of one whole group plus one member of each other group', () => {
    expect(resilienceOf(groups(3, 3, 3, 3))).toEqual({
      makesBlocks: true,
      quorum: 3,
      groupsThatVote: 4,
      groupsToSpare: 1,
      membersToSpare: 3,
      groups: Array.from({ length: 4 }, () => ({ majority: 2, canVote: true, membersToSpare: 1 })),
      lyingGroupsMax: 1,
      liarsThatFork: 2,
    });
    expect(resilienceOf(groups(0, 2, 2, 2))).toMatchObject({ makesBlocks: true, groupsToSpare: 0, membersToSpare: 0 });
  });

  test('survive one more crash per group after a group has failed, but not the loss of a second group', () => {
    const { makesBlocks, groupsToSpare, membersToSpare, groups: each } = resilienceOf(groups(3, 0, 3, 3));
    expect({ makesBlocks, groupsToSpare, membersToSpare }).toEqual({ makesBlocks: true, groupsToSpare: 0, membersToSpare: 1 });
    expect(each[1]).toEqual({ majority: 2, canVote: false, membersToSpare: 0 });
  });

  test('stop making blocks if two groups each lose at least two members', () => {
    for (const able of [
      [0, 0, 3, 3],
      [1, 1, 3, 3],
    ])
      expect(resilienceOf(groups(...able))).toMatchObject({ makesBlocks: false, groupsThatVote: 2, groupsToSpare: 0, membersToSpare: 0 });
  });

  test('need two Byzantine members for a fork, no matter how many members have crashed', () => {
    expect(resilienceOf(groups(0, 0, 0, 0))).toMatchObject({ makesBlocks: false, lyingGroupsMax: 1, liarsThatFork: 2 });
  });
});

test('larger committees tolerate more crashes and more Byzantine members', () => {
  const seven = Array.from({ length: 7 }, () => ({ members: 5, able: 5 }));
  // The network tolerates F = 2 faulty groups. A quorum is Q = 5 groups, and a group's majority is q = 3 members.
  // The chain halts if three groups each lose three members. The chain can fork if three groups each have one Byzantine member.
  expect(resilienceOf(seven)).toMatchObject({ quorum: 5, groupsToSpare: 2, membersToSpare: 8, lyingGroupsMax: 2, liarsThatFork: 3 });
  expect(resilienceOf([...groups(3, 3, 3), { members: 4, able: 4 }])).toMatchObject({ liarsThatFork: 2, membersToSpare: 3 });
});

test('membersToSpare matches an exhaustive search', () => {
  const makesBlocks = (able: readonly number[], sizes: readonly number[]) =>
    able.filter((count, group) => count >= majorityOf(sizes[group] as number)).length >= quorumOf(sizes.length);
  const sizes = [3, 4, 5, 3];
  const each = (group: number): number[][] =>
    group === sizes.length
      ? [[]]
      : each(group + 1).flatMap((rest) => Array.from({ length: (sizes[group] as number) + 1 }, (_, able) => [able, ...rest]));
  for (const able of each(0)) {
    // For each state in which the chain halts, count how many additional crashes lead to that state.
    const crashesToHalt = each(0)
      .filter((later) => later.every((count, group) => count <= (able[group] as number)) && !makesBlocks(later, sizes))
      .map((later) => later.reduce((sum, count, group) => sum + (able[group] as number) - count, 0));
    const judged = resilienceOf(able.map((count, group) => ({ members: sizes[group] as number, able: count })));
    expect(judged.makesBlocks, String(able)).toBe(makesBlocks(able, sizes));
    expect(judged.membersToSpare, String(able)).toBe(Math.max(0, Math.min(...crashesToHalt) - 1));
  }
  expect(unsafeGroupsOf(sizes.length)).toBe(1);
});
