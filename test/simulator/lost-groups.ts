/**
 * Lets whole groups lose their vote logs at the worst moment, as when a company's disk fails and its backup is restored.
 * Random faults alone hardly ever leave a COMMIT vote that nobody else knows of, so this file cuts the links for that purpose.
 */
import { tickMs, viewTimeoutMaxMs } from '../../core/consensus/limits.ts';
import type { SimulatedNode } from './node.ts';
import type { World } from './world.ts';

/** How long the loss waits for the groups to vote COMMIT, and how long the network then hinders their recovery. */
const commitTicksMax = 160;
const hinderedTicks = 300;
/** Half a minute. Operators act if a recovery has not ended that long after the faults. */
const patienceTicks = 1_200;

/** Plays the loss of the given groups' logs. Returns when the usual random faults may go on. */
export function loseGroups(world: World, lost: readonly SimulatedNode[], turn: () => void): void {
  const { random, nodes } = world;
  const others = nodes.filter((node) => !lost.includes(node));
  const anyOtherGroup = () => {
    const { group } = random.pick(others);
    return others.filter((node) => node.group === group);
  };
  const isolate = (some: readonly SimulatedNode[]) => {
    const rest = nodes.filter((node) => !some.includes(node));
    world.disconnect(some, rest);
    world.disconnect(rest, some);
  };
  world.calm();
  const outsiders = anyOtherGroup();
  isolate(outsiders);
  // If the others do not get the PREPARE votes of the lost groups, they vote COMMIT only after the loss.
  if (random.chance(0.5)) world.disconnect(lost, others);
  world.submit();
  const hasLocked = () => lost.every(({ runtime }) => runtime.machine?.status.lock != null);
  for (let tick = 0; tick < commitTicksMax && !hasLocked(); tick++) turn();
  for (let tick = random.below(6); tick > 0; tick--) turn();

  for (const node of lost) world.forget(node, 0);
  world.coverage.groupsLost++;
  // Peers that hold a forgotten signature keep the lost groups from signing until those peers restart.
  const restarted = random.chance(0.8) ? nodes.filter(({ isUp }) => isUp) : [];
  for (const node of restarted) world.crash(node);
  for (let tick = 2 + random.below(20); tick > 0; tick--) turn();
  world.calm();
  if (random.chance(0.6)) isolate(anyOtherGroup());
  if (random.chance(0.7)) world.hides = { what: 'commit', chance: 1 };
  for (const node of [...restarted, ...lost]) world.restart(node);
  for (let tick = 0; tick < hinderedTicks; tick++) turn();
  // A recovering member believes more after a timeout, so a far view must outlast that.
  if (world.adversary.claimsFarView) for (let tick = 0; tick < viewTimeoutMaxMs / tickMs; tick++) turn();
}

/**
 * Does what the manual tells operators to do if a recovery does not end. A recovery needs the help of all other groups, so the Byzantine
 * members must stop their attacks. All nodes restart together, so that they drop forgotten signatures and false replies.
 * If a group is gone for good, the operators then resume without it.
 */
export function finishRecoveries(world: World): void {
  const waiting = () => world.honest.filter(({ isUp, runtime }) => isUp && runtime.isMute);
  world.adversary.retire();
  // A recovery that has not ended begins again in a new epoch, and may have to wait there.
  const isRunning = () => world.honest.some(({ isUp, needsRecovery, runtime }) => isUp && needsRecovery && runtime.machine !== null);
  for (let tick = 0; tick < patienceTicks && (isRunning() || waiting().length > 0); tick++) world.turn();
  if (waiting().length === 0) return;
  const running = world.nodes.filter(({ isUp }) => isUp);
  for (const node of running) world.crash(node);
  // Messages that are still in transit could bring the forgotten signatures back.
  for (let tick = 0; tick < world.delayTicks; tick++) world.turn();
  for (const node of running) world.restart(node);
  if (!world.nodes.some(({ isGone }) => isGone)) return;
  world.coverage.resumedByOperator++;
  for (const node of waiting()) node.runtime.stopWaiting();
}
