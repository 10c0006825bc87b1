/** Two owners, three buyers, a plant and an invited fleet on the companies' network, and the way in which their time passes. */

import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { complaintDeadline } from '../../../core/platform/rules/authorities/judges.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import type { Computer, Environment } from './computer.ts';
import { FleetBuyer } from './fleet-buyer.ts';
import { InvitedFleet } from './invited-fleet.ts';
import { LastingShare } from './lasting-share.ts';
import { SimulatedNetwork } from './network.ts';
import { Buyer, Owner } from './people.ts';
import { Plant } from './plant.ts';
import type { Story } from './story.ts';
import { HOUR_MS, happensSoon, MINUTE_MS, VirtualTime } from './time.ts';

const TICKS_MAX = 200;
/** A little longer than a quiet program's pause between two polls of the chain. */
export const POLL_TICK_MS = 11_000;
/** A little longer than the longest pause before a retry. */
export const RETRY_TICK_MS = 11 * MINUTE_MS;

export interface World extends Environment {
  /** Whether only the invited fleet has joined the network. Its days are then much cheaper. */
  readonly isFleetAlone: boolean;
  /** See short-year.ts. */
  readonly isShortYear: boolean;
  readonly owners: readonly [Owner, Owner];
  readonly buyers: readonly [FleetBuyer, Buyer, Buyer];
  readonly plant: Plant;
  readonly lastingShare: LastingShare;
  readonly invitedFleet: InvitedFleet;
  readonly members: Computer[];
  /** The computers on which a delegate runs, or has run. */
  readonly gateways: Computer[];
  /** The sets of faults under which a trial trade has succeeded. */
  readonly tradedDespite: Set<string>;
  /** The names of the events that were played to their end. */
  readonly happened: Set<string>;
}

/** Everything that has background tasks. */
export type Running = Pick<World, 'members' | 'gateways' | 'network' | 'time'>;

export async function createWorld(
  seed: number,
  folder: string,
  story: Story,
  mode: Pick<World, 'isFleetAlone' | 'isShortYear'>,
): Promise<World> {
  const { isFleetAlone, isShortYear } = mode;
  const time = new VirtualTime(join(folder, 'clock'));
  const network = new SimulatedNetwork(folder, time, story);
  await network.start();
  const environment = { seed, folder, time, story, network };
  const owners = [new Owner('owner-1', environment), new Owner('owner-2', environment)] as const;
  // A day's readings arrive two hours after its end, so this deadline allows a fault of one day.
  owners[1].recordWithinSeconds = 30 * 3600;
  const buyers = [new FleetBuyer('buyer-1', environment), new Buyer('buyer-2', environment), new Buyer('buyer-3', environment)] as const;
  const plant = new Plant(environment, isShortYear);
  const invitedFleet = new InvitedFleet(environment);
  const { maker, customer } = invitedFleet;
  const lastingShare = new LastingShare(owners[0], buyers[2], story);
  const members = isFleetAlone ? [maker, customer] : [...owners, ...buyers, plant.owner, plant.buyer, maker, customer];
  const takesPart = (computer: Computer) => members.includes(computer);
  for (const buyer of [...buyers, plant.buyer, maker].filter(takesPart)) await buyer.join(entityRoles.consumer);
  for (const owner of [...owners, plant.owner, customer].filter(takesPart)) await owner.join(entityRoles.owner);
  for (const { address } of members) await network.awaitCoins(address);
  const people = { owners, buyers, plant, lastingShare, invitedFleet, members, gateways: [] };
  const world: World = { ...environment, ...people, ...mode, tradedDespite: new Set(), happened: new Set() };
  if (!isFleetAlone) await beginTrading(world);
  await invitedFleet.begin();
  return world;
}

async function beginTrading({ owners, buyers, plant, lastingShare }: World): Promise<void> {
  for (const owner of owners) await owner.beginSelling();
  await buyers[0].createFleet(owners[0]);
  for (const owner of owners) await buyers[0].subscribe(owner, buyers[0].newTable());
  await buyers[1].subscribe(owners[0], buyers[1].newTable(owners[0], 'csv'));
  await buyers[2].subscribe(owners[1], buyers[2].newTable(owners[1], 'delta'));
  await plant.begin();
  await lastingShare.begin();
}

/** Lets time pass in ticks of `tickMs`, until `quietTicks` of them in a row bring no block. */
export async function settle(world: World, tickMs: number, quietTicks: number): Promise<void> {
  let height = await world.network.height();
  let quiet = 0;
  for (let tick = 0; quiet < quietTicks; tick++) {
    if (tick === TICKS_MAX) throw new Error('the programs never stop sending transactions');
    await idle(world);
    world.time.skip(tickMs);
    world.time.wakeServers();
    await idle(world);
    world.time.members.fireOverdue();
    await idle(world);
    const before = height;
    height = await world.network.height();
    quiet = height === before ? quiet + 1 : 0;
  }
}

/** Resolves when no program has a task running. The clock jumps only then, so no signed request expires on its way. */
export async function idle({ members, gateways, network, time }: Running): Promise<void> {
  for (let fired = -1; fired !== time.fired;) {
    fired = time.fired;
    for (const computer of [...members, ...gateways]) {
      // A newer network file replaces the program.
      for (let member: unknown; computer.isRunning && member !== (await computer.member());) {
        const current = await computer.member();
        await current.scheduler.idle();
        member = current;
      }
    }
    await network.idle();
    await nextTurn();
  }
}

/** The clock jumps from day to day, but the judges pay a silent sale only after they have asked each other twice, an hour apart. */
export async function awaitVerdicts(world: World): Promise<void> {
  const { network, time } = world;
  const { items } = await network.index.offers({ states: ['sold'] });
  const overdue = new Set(items.filter((offer) => 1000 * Number(complaintDeadline(offer)) < Date.now()).map(({ offerId }) => offerId));
  if (overdue.size === 0) return;
  for (const ms of [RETRY_TICK_MS, HOUR_MS + MINUTE_MS]) {
    await idle(world);
    time.advanceServers(ms);
  }
  await idle(world);
  const isOpen = ({ offerId, dueAt }: (typeof items)[number]) => overdue.has(offerId) && 1000 * Number(dueAt) > Date.now();
  const areDecided = async () => !(await network.index.offers({ states: ['sold'] })).items.some(isOpen);
  // With a fault, the judges may lack a majority, so the wait is short and may fail.
  const hasFaults = network.faults.length > 0;
  const isDecided = await network.flowDuring(() => happensSoon(areDecided, hasFaults ? 10_000 : undefined));
  if (!isDecided && !hasFaults) throw new Error('the judges never decide a sale');
}
