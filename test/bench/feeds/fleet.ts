/** Compares the `run` of a buyer with 200 machines with that of buyers with one and ten. They run side by side, so they meet the same load. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { copyFolder, keep } from '../age/folders.ts';
import { Programs } from '../age/programs.ts';
import { startMember } from '../age/scene.ts';
import {
  type Buyer,
  buyers,
  fleets,
  MACHINES,
  offerHour,
  openOffers,
  type Run,
  sceneOf,
  startNetwork,
  startRun,
  subscribeAll,
  withHome,
  writeHour,
} from './fleet-scene.ts';

export interface FleetOptions {
  /** How many machines deliver at once. */
  readonly closing: number;
  /** Keeps the scene for further runs, as long as its requests last. */
  readonly folder?: string | undefined;
}

const FLEET = 'presses';
export const DELIVERIES = 5;
const PAGES = 20;
const REST_SECONDS = 80;
export const DELIVERED = ' delivery {';

export async function fleet({ closing, folder }: FleetOptions): Promise<void> {
  await enableQuickProofs();
  const root = resolve(folder ?? mkdtempSync(join(tmpdir(), 'vouchsafe-fleet-')));
  const runIn = (place: string, work: (programs: Programs) => Promise<void>) => {
    const programs = new Programs(place);
    return programs.within(180, () => work(programs)).finally(() => programs.stop());
  };
  const subscribed = join(root, 'subscribed');
  const offered = join(root, `offered-${closing}`);
  const measured = join(root, 'measured');
  await keep(subscribed, (partial) => runIn(partial, subscribeAll));
  await keep(offered, (partial) => {
    copyFolder(subscribed, partial);
    return runIn(partial, (programs) => offerHour(programs, closing));
  });
  copyFolder(offered, measured);
  await runIn(measured, async (programs) => {
    await startNetwork(programs);
    for (const buyer of buyers) await createFleet(programs, buyer);
    await buyAtOnce(programs);
    await compareBuyers(programs);
  });
  if (folder === undefined) rmSync(root, { recursive: true });
}

function createFleet(programs: Programs, buyer: Buyer): Promise<void> {
  const { links } = sceneOf(programs);
  return withHome(programs, buyer, async ({ call }) => {
    await call('fleet.create', { name: FLEET, like: links[0], path: programs.at(`${buyer}-table`) });
    for (const [machine, listing] of links.entries())
      if (fleets[buyer].includes(machine)) await call('fleet.add', { name: FLEET, machine: `SN-${machine}`, listing });
  });
}

/** Each buyer starts, and finds the offers of an hour. */
async function buyAtOnce(programs: Programs): Promise<void> {
  for (const buyer of buyers) {
    const offers = await withHome(programs, buyer, ({ member }) => openOffers(member));
    const run = await startMember(programs, buyer);
    let megabytes = 0;
    await run.until(() => {
      megabytes = Math.max(megabytes, run.usage().megabytes);
      return offers.every((offerId) => run.transcript().includes(`"offerId":"${offerId}"`));
    }, 1000);
    await run.rests();
    const cost = `${run.usage().seconds.toFixed(1)} s of processor time; at most ${megabytes} MB`;
    if (buyer === 'all') console.log(`A fleet of ${MACHINES} machines starts, and buys ${offers.length} offers: ${cost}. Goal: 600 MB`);
    await run.stop();
  }
}

async function compareBuyers(programs: Programs): Promise<void> {
  const one = await startRun(programs, 'one');
  const ten = await startRun(programs, 'ten');
  const all = await startRun(programs, 'all');
  await Promise.all([one.rests(), all.rests()]);
  const startOf = (run: Run) => `${run.usage().seconds.toFixed(1)} s`;
  console.log(`  processor time to start: ${startOf(all)}; one machine: ${startOf(one)}`);

  const owner = await startMember(programs, 'live');
  let delivered = 0;
  const deliver = async () => {
    delivered++;
    await writeHour(sceneOf(programs), 'live', fleets.one, 1 + delivered);
    await Promise.all([one, all].map((run) => run.says(DELIVERED, delivered).then(() => run.rests())));
  };
  const delivery = await compared(all, one, 'one machine', DELIVERIES, deliver);
  console.log(`  processor time for a delivery: ${delivery}. Goal: ratio 1.3`);
  await owner.stop();

  const meters = { all: await startMeter(all), one: await startMeter(one) };
  await delay(1000 * REST_SECONDS);
  const loadOf = ({ seconds, megabytes }: Used) => `${((100 * seconds) / REST_SECONDS).toFixed(1)} % of a core, ${megabytes} MB`;
  console.log(`  at rest: ${loadOf(await meters.all())}; one machine: ${loadOf(await meters.one())}`);

  const open = ({ call }: Run) => Promise.all([call('fleet.list', {}), call('fleet.get', { name: FLEET })]);
  const page = await compared(all, ten, 'ten machines', PAGES, () => Promise.all([all, ten].map(open)));
  console.log(`  processor time for the queries of the fleet's screen: ${page}. Goal: ratio 2`);
  assert((await all.call('fleet.get', { name: FLEET })).machines.every(({ notInTable }) => notInTable === 0));
  await Promise.all([one, ten, all].map((run) => run.stop()));
}

interface Used {
  readonly seconds: number;
  readonly calls: number;
  readonly megabytes: number;
}

/** Returns a function that tells what the program has used since. Buying starts no child process. */
async function startMeter(run: Run): Promise<() => Promise<Used>> {
  const before = await run.costSoFar();
  return async () => {
    const { seconds, calls } = await run.costSoFar();
    return { seconds: seconds - before.seconds, calls: calls - before.calls, megabytes: run.usage().megabytes };
  };
}

/** Compares the mean cost of a step, including the background work meanwhile. A first step loads the code, and does not count. */
export async function compared(large: Run, small: Run, smallName: string, times: number, step: () => Promise<unknown>) {
  await step();
  const meters = { large: await startMeter(large), small: await startMeter(small) };
  for (let done = 0; done < times; done++) await step();
  const used = { large: await meters.large(), small: await meters.small() };
  const msOf = ({ seconds }: Used) => Math.round((1000 * seconds) / times);
  const text = (each: Used) => `${msOf(each)} ms, ${Math.round(each.calls / times)} chain calls`;
  const details = `${text(used.large)}; ${smallName}: ${text(used.small)}; ratio ${(used.large.seconds / used.small.seconds).toFixed(2)}`;
  return details;
}
