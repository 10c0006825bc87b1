/** Measures how long the chain stalls after the leader of the proposing group crashes. Time is virtual, so results are reproducible. */
import { expect, test } from 'vitest';
import { tickMs } from '../../core/consensus/limits.ts';
import { quickKeys } from './keys.ts';
import type { SimulatedNode } from './node.ts';
import { World } from './world.ts';

const kills = 12;
const goalMs = 2_000;

test.each([
  ['half a second', 20],
  ['two seconds', 80],
  ['five seconds', 200],
])('finalizes a block within two seconds of a leader crash, with %s between crashes', { timeout: 600_000 }, (_, ticksBetween) => {
  const slow: string[] = [];
  for (let seed = 1; seed <= 20; seed++) {
    const world = network(seed);
    for (let kill = 1; kill <= kills; kill++) {
      const leader = proposingLeader(world);
      world.crash(leader);
      const takenMs = untilNextFinal(world) * tickMs;
      if (takenMs >= goalMs) slow.push(`seed ${seed}, kill ${kill}: ${takenMs} ms`);
      world.restart(leader);
      for (let tick = 0; tick < ticksBetween || !world.isSettled(); tick++) world.turn();
    }
  }
  expect(slow).toEqual([]);
});

/** Creates a network of twelve honest members with minimal network delay. */
function network(seed: number): World {
  const nobody = { byzantine: [], twins: [], idleLeaders: [], selfishLeaders: [] };
  const world = new World({ seed, groups: 4, members: 3, ...nobody, spares: 0, keys: quickKeys });
  world.delayTicks = 1;
  world.submit(0, world.nodes[0]);
  while (!world.isSettled()) world.turn();
  return world;
}

function proposingLeader(world: World): SimulatedNode {
  for (;;) {
    const places = world.nodes.map((node) => ({ node, status: node.runtime.machine?.status }));
    const view = Math.max(...places.map(({ status }) => (status?.isEntered ? status.view : 0)));
    const group = world.committee.members(world.committee.primaryOf(view));
    const leader = places.find(
      ({ node: { member }, status }) => member !== undefined && group.includes(member) && status?.leader === member,
    );
    if (leader !== undefined) return leader.node;
    world.turn();
  }
}

/** Submits a transaction, and returns the number of ticks until the transaction is final on the running node with the highest ID. */
function untilNextFinal(world: World): number {
  const running = world.nodes.filter(({ isUp }) => isUp);
  world.submit(0, running[0]);
  const transaction = world.submitted.at(-1)?.transaction;
  const begun = world.now;
  while (transaction !== undefined && !running.at(-1)?.ledger.isSettled(transaction)) world.turn();
  return world.now - begun;
}
