/**
 * Computes how many more failures a network tolerates, and how many Byzantine validators (members) could fork its chain.
 * The formulas follow docs/spec/consensus.md, "Guarantees".
 */

import { majorityOf } from '../base/quorums.ts';
import { quorumOf, unsafeGroupsOf } from './committee.ts';

/** The size of a group (`members`), and the number of its validators that can vote now (`able`). */
export interface GroupStrength {
  readonly members: number;
  readonly able: number;
}

interface GroupResilience {
  /** The number of members needed for a group vote. */
  readonly majority: number;
  readonly canVote: boolean;
  /** How many more members the group can lose and still vote. */
  readonly membersToSpare: number;
}

/** The fault tolerance of a network. */
export interface Resilience {
  readonly makesBlocks: boolean;
  /** The number of groups that must vote for a block. */
  readonly quorum: number;
  readonly groupsThatVote: number;
  /** How many more groups may fail completely, provided that the other groups keep their majorities. */
  readonly groupsToSpare: number;
  /** How many more members may fail without stopping the chain, no matter which groups they belong to. */
  readonly membersToSpare: number;
  readonly groups: readonly GroupResilience[];
  /** How many groups may be fully Byzantine without causing a fork. */
  readonly lyingGroupsMax: number;
  /** The smallest number of Byzantine members that can cause a fork. */
  readonly liarsThatFork: number;
}

export function resilienceOf(strengths: readonly GroupStrength[]): Resilience {
  const quorum = quorumOf(strengths.length);
  const lyingGroupsMax = unsafeGroupsOf(strengths.length);
  const groups = strengths.map(({ members, able }) => {
    const majority = majorityOf(members);
    return { majority, canVote: able >= majority, membersToSpare: Math.max(0, able - majority) };
  });
  const voting = groups.filter(({ canVote }) => canVote);
  const groupsToSpare = Math.max(0, voting.length - quorum);
  const makesBlocks = voting.length >= quorum;
  // Find the smallest number of failed members that stops the chain.
  // In this worst case, the groups with the fewest spare members lose their majorities, until too few groups remain for a quorum.
  const toStop = sumOfSmallest(
    voting.map(({ membersToSpare }) => membersToSpare + 1),
    groupsToSpare + 1,
  );
  return {
    makesBlocks,
    quorum,
    groupsThatVote: voting.length,
    groupsToSpare,
    membersToSpare: makesBlocks ? toStop - 1 : 0,
    groups,
    lyingGroupsMax,
    // A fork needs more than `lyingGroupsMax` unsafe groups. A group is unsafe if it can vote for two conflicting blocks.
    // That takes two majorities, and all members that belong to both majorities must be Byzantine.
    liarsThatFork: sumOfSmallest(
      strengths.map(({ members }) => 2 * majorityOf(members) - members),
      lyingGroupsMax + 1,
    ),
  };
}

function sumOfSmallest(values: readonly number[], count: number): number {
  return values
    .toSorted((left, right) => left - right)
    .slice(0, count)
    .reduce((sum, value) => sum + value, 0);
}
