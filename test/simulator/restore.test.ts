/** Companies lose their vote logs, and come back while others are offline, or before those have restarted. */
import { describe, expect, test } from 'vitest';
import { quickKeys } from './keys.ts';
import type { SimulatedNode } from './node.ts';
import { companyOfThree, runThreeCompanies } from './three-companies.ts';
import { World } from './world.ts';

const seeds = [4, 11];
const patienceTicks = 8_000;
const companyOfFour = (key: number) => Math.floor(key / 3);

function turn(world: World, ticks: number, isDone = () => false): void {
  for (let tick = 0; tick < ticks && !isDone(); tick++) world.turn();
}

/** Returns a network whose members hold each other's VIEW-CHANGEs. Node 12 is a spare, and the twins after it are stopped. */
function afterViewChange(seed: number, companyOf: (key: number) => number, twins: number[] = []): World {
  const nobody = { byzantine: [], twins, idleLeaders: [], selfishLeaders: [] };
  const world = new World({ seed, groups: 4, members: 3, companyOf, ...nobody, spares: 1, keys: quickKeys });
  for (const twin of world.nodes.slice(13)) world.forget(twin, 0);
  const primary = world.nodes.slice(0, 3);
  for (const node of primary) world.crash(node);
  world.submit(0, world.nodes[3]);
  turn(world, 200);
  for (const node of primary) world.restart(node);
  turn(world, patienceTicks, () => world.isSettled());
  turn(world, 100);
  return world;
}

function restart(world: World, nodes: readonly SimulatedNode[]): void {
  for (const node of nodes) world.crash(node);
  turn(world, 10);
  for (const node of nodes) world.restart(node);
  turn(world, 100);
}

function expectBlock(world: World): void {
  world.resubmit();
  world.submit(0, world.nodes[0]);
  turn(world, patienceTicks, () => world.isSettled());
  expect(world.isSettled(), world.describe()).toBe(true);
}

function expectReason(nodes: readonly SimulatedNode[], reason: string | null): void {
  expect(nodes.map(({ runtime }) => runtime.muteReason)).toEqual(nodes.map(() => reason));
}

/** A member does not wait if a quorum without its signatures replies first. It then skips the views in which it may have voted. */
function expectWaiting(nodes: readonly SimulatedNode[]): void {
  expect(nodes.filter(({ runtime }) => runtime.muteReason === 'restore-waiting').length).toBeGreaterThan(nodes.length / 2);
}

describe.each([
  ['four', companyOfFour],
  ['three', companyOfThree],
])('of %s companies, two restored ones wait', { timeout: 600_000 }, (_, companyOf) => {
  const nodesOf = (world: World, ...companies: number[]) => world.nodes.slice(0, 12).filter(({ id }) => companies.includes(companyOf(id)));

  function restore(world: World) {
    const lost = nodesOf(world, 1, 2);
    for (const node of lost) world.forget(node, 0);
    world.submit(0, world.nodes[0]);
    turn(world, world.random.below(200));
    restart(world, lost);
    expectWaiting(lost);
    return lost;
  }

  test.each(seeds)('until the others have restarted in turn (seed %i)', (seed) => {
    const world = afterViewChange(seed, companyOf);
    const lost = restore(world);
    restart(world, lost);
    expectWaiting(lost);
    for (const company of [0, 3]) restart(world, nodesOf(world, company));
    expectBlock(world);
    expectReason(lost, null);
  });

  test.each(seeds)('after an unfinished block, until all have stopped together (seed %i)', (seed) => {
    const world = afterViewChange(seed, companyOf);
    world.submit(0, world.nodes[0]);
    turn(world, world.random.below(40));
    const lost = restore(world);
    restart(world, world.nodes);
    expectBlock(world);
    expectReason(lost, null);
  });
});

test.each([1, 2, 3, 4])(
  'a restored company of three waits for both others, or for its operator (seed %i)',
  { timeout: 600_000 },
  (seed) => {
    expect(runThreeCompanies(seed).violation).toBeNull();
  },
);

test('a restored company signs nothing beside its original, after new blocks and in a new epoch', { timeout: 600_000 }, () => {
  const world = afterViewChange(1, companyOfFour, [6, 7, 8]);
  const [spare, ...twins] = world.nodes.slice(12) as [SimulatedNode, ...SimulatedNode[]];
  // A twin may pass on its original's signatures, but no others of that key.
  for (const twin of twins) twin.disk.has = (signature) => world.nodes[twin.key]?.disk.has(signature) === true;
  restart(world, twins);
  expectBlock(world);
  expectReason(twins, 'restore-waiting');
  world.give({ replaced: world.committee.nameOf(11), by: spare.name });
  turn(world, 400);
  expectBlock(world);
  expect(twins.map(({ epoch }) => epoch)).toEqual([1, 1, 1]);
  expectReason(twins, 'restore-waiting');
});
