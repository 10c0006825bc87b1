/** Adds orders to a seed's run, which change the groups while its faults go on. */
import { groupMembersMin, groupsMin } from '../../core/consensus/limits.ts';
import { validatorLayout } from '../../core/network/rules/nodes/layout.ts';
import { validatorSteps } from '../../core/network/rules/nodes/validator-steps.ts';
import { listed } from '../kit/consensus/listed-validators.ts';
import { type SeedOptions, setUpOf } from './run.ts';
import { Seeded } from './seeded.ts';

/** A group joins, and any group leaves. A larger network without faulty groups loses a second one, which can lower F. */
export function regroupingOf(seed: number): Partial<SeedOptions> {
  const { groups, members, byzantine, deadGroups } = setUpOf(seed);
  if (groups < groupsMin || members < groupMembersMin) return fourthCompany();
  const random = new Seeded(seed * 32_452_843);
  const grown = Array.from({ length: groups + 1 }, (_, group) => Array.from({ length: members }, (_, member) => group * members + member));
  const shrunk = grown.toSpliced(random.below(grown.length), 1);
  const orders = [grown, shrunk];
  if (groups > groupsMin && byzantine.length + deadGroups.length === 0) orders.push(shrunk.toSpliced(random.below(groups), 1));
  return { spares: members, changesMembers: false, lostGroups: [], orders: orders.slice(0, random.chance(0.3) ? 1 : undefined) };
}

/** Three companies take in a fourth, so validators leave the list and return in another group. */
function fourthCompany(): Partial<SeedOptions> {
  const three = [0, 1, 2].map((company) => [0, 3, 6, 9].map((first) => listed(first + company)));
  const steps = validatorSteps(validatorLayout(three), validatorLayout([...three, [12, 13, 14].map(listed)]));
  if (steps === null) throw new Error('no steps lead to four companies');
  const orders = steps.map((list) => list.map((group) => group.map(({ port }) => port - 1)));
  const honest = { byzantine: [], twins: [], idleLeaders: [], selfishLeaders: [], deadGroups: [] };
  return { ...honest, groups: 4, members: 3, spares: 3, changesMembers: false, lostGroups: [], orders };
}
