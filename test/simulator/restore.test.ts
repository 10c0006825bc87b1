/** Two companies lose their vote logs in the middle of a block, and come back before the others have restarted. */
import { expect, test } from 'vitest';
import { quickKeys } from './keys.ts';
import { World } from './world.ts';

const seeds = 8;
const patienceTicks = 8_000;

function turn(world: World, ticks: number, isDone = () => false): void {
  for (let tick = 0; tick < ticks && !isDone(); tick++) world.turn();
}

/** Returns a network whose members hold each other's VIEW-CHANGEs. */
function afterViewChange(seed: number): World {
  const nobody = { byzantine: [], twins: [], idleLeaders: [], selfishLeaders: [] };
  const world = new World({ seed, groups: 4, members: 3, ...nobody, spares: 0, keys: quickKeys });
  const primary = world.nodes.slice(0, 3);
  for (const node of primary) world.crash(node);
  world.submit(0, world.nodes[3]);
  turn(world, 200);
  for (const node of primary) world.restart(node);
  turn(world, patienceTicks, () => world.isSettled());
  return world;
}

test.each([
  ['four', (id: number) => id >= 6],
  ['three', (id: number) => id % 3 > 0],
])('a chain of %s companies continues, and nobody votes twice', { timeout: 600_000 }, (_, isLost) => {
  for (let seed = 1; seed <= seeds; seed++) {
    const world = afterViewChange(seed);
    const lost = world.nodes.filter(({ id }) => isLost(id));
    world.submit(0, world.nodes[0]);
    turn(world, world.random.below(40));
    for (const node of lost) world.forget(node, 0);
    turn(world, world.random.below(200));
    for (const node of lost) world.restart(node);
    turn(world, 200);
    world.submit(0, world.nodes[0]);
    turn(world, patienceTicks, () => world.isSettled());
    expect(world.isSettled(), `seed ${seed}: ${world.describe()}`).toBe(true);
    expect(world.coverage.votesLost).toBeGreaterThan(0);
    expect(lost.filter(({ runtime }) => runtime.isMute).map(({ id }) => id)).toEqual([]);
  }
});
