/** Two owners, three buyers and a plant on a network, and the way in which their time passes. */
import { join } from 'node:path';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { entityRoles } from '../../../core/sharing/chain-reader.ts';
import type { Computer, Environment } from './computer.ts';
import { startNetwork } from './network.ts';
import { Buyer, Owner } from './people.ts';
import { Plant } from './plant.ts';
import type { Story } from './story.ts';
import { HOUR_MS, VirtualTime } from './time.ts';

const TICKS_MAX = 200;

export interface World extends Environment {
  readonly owners: readonly [Owner, Owner];
  readonly buyers: readonly [Buyer, Buyer, Buyer];
  readonly plant: Plant;
  readonly members: readonly Computer[];
}

export async function createWorld(seed: number, folder: string, story: Story): Promise<World> {
  const time = new VirtualTime(join(folder, 'clock'));
  const network = await startNetwork(join(folder, 'network'), time, story);
  const environment = { seed, folder, time, story, network };
  const owners = [new Owner('owner-1', environment), new Owner('owner-2', environment)] as const;
  // A day's readings arrive two hours after its end, so this deadline allows a fault of one day.
  owners[1].recordWithinSeconds = 30 * 3600;
  const buyers = [new Buyer('buyer-1', environment), new Buyer('buyer-2', environment), new Buyer('buyer-3', environment)] as const;
  for (const buyer of buyers) await buyer.join(entityRoles.consumer);
  for (const owner of owners) {
    await owner.join(entityRoles.owner);
    await owner.beginSelling();
    await buyers[0].subscribe(owner, buyers[0].newTable(owner, 'delta'));
  }
  await buyers[1].subscribe(owners[0], buyers[1].newTable(owners[0], 'csv'));
  await buyers[2].subscribe(owners[1], buyers[2].newTable(owners[1], 'delta'));
  const plant = new Plant(environment);
  await plant.begin();
  return { ...environment, owners, buyers, plant, members: [...owners, ...buyers, plant.owner, plant.buyer] };
}

/** Lets time pass in ticks of `tickMs`, until `quietTicks` of them in a row bring no block. */
export async function settle(world: World, tickMs: number, quietTicks: number): Promise<void> {
  const { provider } = world.network.index;
  let height = await provider.getBlockNumber();
  let quiet = 0;
  for (let tick = 0; quiet < quietTicks; tick++) {
    if (tick === TICKS_MAX) throw new Error('the programs never stop sending transactions');
    await idle(world);
    world.time.skip(tickMs);
    await world.time.fireOverdue();
    await idle(world);
    const before = height;
    height = await provider.getBlockNumber();
    quiet = height === before ? quiet + 1 : 0;
  }
}

/** Resolves when no program has a task running. The clock jumps only then, so no signed request expires on its way. */
export async function idle({ members, network, time }: World): Promise<void> {
  for (let fired = -1; fired !== time.fired; ) {
    fired = time.fired;
    for (const computer of members) {
      // A newer network file replaces the program.
      for (let member: unknown; computer.isRunning && member !== (await computer.member()); ) {
        const current = await computer.member();
        await current.scheduler.idle();
        member = current;
      }
    }
    for (const { scheduler } of network.services) await scheduler.idle();
    await nextTurn();
  }
}

/** The judge works in a thread, in real time. Without this wait, its week could pass meanwhile. */
export async function awaitVerdicts({ network }: World): Promise<void> {
  if (network.services.some(({ isRunning }) => !isRunning)) return;
  const isOverdue = ({ dueAt }: { readonly dueAt: bigint }) => 1000 * Number(dueAt) + HOUR_MS < Date.now();
  while ((await network.index.offers({ states: ['sold'] })).items.some(isOverdue)) await delay(200);
}
