/**
 * Three companies share all four groups. One misses some blocks, and a second is then restored from a backup that lacks them too.
 * The two form a majority in every group, so they must not go on before they have heard from the third.
 */
import { tickMs, viewTimeoutMaxMs } from '../../core/consensus/limits.ts';
import { Violation } from './invariants.ts';
import { quickKeys } from './keys.ts';
import type { SimulatedNode } from './node.ts';
import type { Outcome } from './run.ts';
import { World } from './world.ts';

/** A recovering member believes more after a timeout, so the wait must outlast that. */
const waitingTicks = viewTimeoutMaxMs / tickMs + 200;
const patienceTicks = 8_000;

export const companyOfThree = (key: number) => key % 3;

/** Plays the restore, and then lets the third company return. In every fourth seed it is gone, and the operator stops waiting. */
export function runThreeCompanies(seed: number, onTrace?: (line: string) => void): Outcome {
  const nobody = { byzantine: [], twins: [], idleLeaders: [], selfishLeaders: [], spares: 0 };
  const shape = { groups: 4, members: 3, companyOf: companyOfThree };
  const world = new World({ seed, ...shape, ...nobody, keys: quickKeys, ...(onTrace && { onTrace }) });
  let violation: string | null = null;
  try {
    play(world, seed % 4 === 0);
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    violation = error.message;
  }
  return { violation, coverage: world.coverage, traceHash: world.traceHash };
}

function play(world: World, isGone: boolean): void {
  const { random } = world;
  const companies = random.shuffled([0, 1, 2]).map((company) => world.nodes.filter(({ key }) => companyOfThree(key) === company));
  const [restored, lagging, informed] = companies as [SimulatedNode[], SimulatedNode[], SimulatedNode[]];
  addBlock(world, restored);
  const backupHeight = world.invariants.finalHeight;

  for (const node of lagging) world.crash(node);
  // Blocks that only a company which is gone knows are lost by design, so there are none in that case.
  for (let blocks = isGone ? 0 : 1 + random.below(3); blocks > 0; blocks--) addBlock(world, restored);
  if (!isGone && random.chance(0.5)) {
    world.submit(0, restored[0]);
    turn(world, random.below(40));
  }
  for (const node of informed) world.crash(node);
  for (const node of restored) world.forget(node, 0, backupHeight);
  turn(world, 10);

  for (const node of [...restored, ...lagging]) world.restart(node);
  world.submit(1, lagging[0]);
  turn(world, waitingTicks);
  if (isGone) for (const { runtime } of restored) runtime.stopWaiting();
  else for (const node of informed) world.restart(node);
  addBlock(world, lagging);
  const isRecovered = () => restored.every(({ needsRecovery }) => !needsRecovery);
  turn(world, patienceTicks, isRecovered);
  if (!isRecovered()) throw new Violation(`not live: the recovery does not end:\n${world.describe()}`);
}

function addBlock(world: World, [receiver]: readonly SimulatedNode[]): void {
  world.submit(0, receiver);
  for (let tick = 0; !world.isSettled(); tick++) {
    if (tick === patienceTicks) throw new Violation(`not live: transactions are pending:\n${world.describe()}`);
    if (tick % 200 === 0) world.resubmit();
    world.turn();
  }
}

function turn(world: World, ticks: number, isDone = () => false): void {
  for (let tick = 0; tick < ticks && !isDone(); tick++) world.turn();
}
