/** Compares the `run` of a buyer with 200 machines with that of buyers with one and ten. They run side by side, so they meet the same load. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { projectRoot } from '../../tidy/project.ts';
import { copyFolder, keep } from '../age/folders.ts';
import { Programs } from '../age/programs.ts';
import { startMember } from '../age/scene.ts';
import { report } from '../figures.ts';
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
  /** Another checkout, which is set up. Its buyers have plain subscriptions, with a table for each. */
  readonly against?: string | undefined;
}

const FLEET = 'presses';
const DELIVERIES = 5;
const PAGES = 20;
const REST_SECONDS = 80;
const DELIVERED = ' delivery {';

export async function fleet({ closing, folder, against }: FleetOptions): Promise<void> {
  await enableQuickProofs();
  const root = resolve(folder ?? mkdtempSync(join(tmpdir(), 'vouchsafe-fleet-')));
  const isFleet = against === undefined;
  const runIn = (place: string, work: (programs: Programs) => Promise<void>) => {
    const programs = new Programs(resolve(against ?? projectRoot), place);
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
    for (const buyer of buyers) await (isFleet ? createFleet : createTables)(programs, buyer);
    await buyAtOnce(programs, isFleet);
    await compareBuyers(programs, isFleet);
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

function createTables(programs: Programs, buyer: Buyer): Promise<void> {
  return withHome(programs, buyer, async ({ call }) => {
    for (const { subscriptionId } of await call('subscription.list', {}))
      await call('subscription.into', { subscriptionId, path: programs.at(`table-${subscriptionId}`) });
  });
}

/** Each buyer starts, and finds the offers of an hour. */
async function buyAtOnce(programs: Programs, isFleet: boolean): Promise<void> {
  for (const buyer of buyers) {
    const offers = await withHome(programs, buyer, ({ member }) => openOffers(member));
    const run = await startMember(programs, buyer);
    let megabytes = 0;
    await run.until(() => {
      megabytes = Math.max(megabytes, run.usage().megabytes);
      return offers.every((offerId) => run.transcript().includes(`"offerId":"${offerId}"`));
    }, 1000);
    await run.rests();
    if (buyer === 'all')
      report(
        `${isFleet ? `A fleet of ${MACHINES} machines` : `${MACHINES} plain subscriptions`}: \`run\` starts, and buys the waiting offers (${offers.length})`,
        `${run.usage().seconds.toFixed(1)} s of processor time; at most ${megabytes} MB`,
      );
    await run.stop();
  }
}

async function compareBuyers(programs: Programs, isFleet: boolean): Promise<void> {
  const one = await startRun(programs, 'one');
  const ten = await startRun(programs, 'ten');
  const all = await startRun(programs, 'all');
  await Promise.all([one.rests(), all.rests()]);
  const startOf = (run: Run) => `${run.usage().seconds.toFixed(1)} s`;
  report('The same: processor time to start `run`', `${startOf(all)}; one machine: ${startOf(one)}`);

  const owner = await startMember(programs, 'live');
  let delivered = 0;
  const deliver = async () => {
    delivered++;
    await writeHour(sceneOf(programs), 'live', fleets.one, 1 + delivered);
    await Promise.all([one, all].map((run) => run.says(DELIVERED, delivered).then(() => run.rests())));
  };
  report("The same: the buyer's processor time for a delivery", await compared(all, one, 'one machine', DELIVERIES, deliver));
  await owner.stop();

  const meters = { all: await startMeter(all), one: await startMeter(one) };
  await delay(1000 * REST_SECONDS);
  const loadOf = ({ seconds, megabytes }: Used) => `${((100 * seconds) / REST_SECONDS).toFixed(1)} % of a core, ${megabytes} MB`;
  report('The same: `run` at rest', `${loadOf(await meters.all())}; one machine: ${loadOf(await meters.one())}`);

  const open = ({ call }: Run) =>
    isFleet ? Promise.all([call('fleet.list', {}), call('fleet.get', { name: FLEET })]) : call('subscription.list', {});
  const openBoth = () => Promise.all([all, ten].map(open));
  report(
    "The same: processor time of `run` for the page's queries",
    await compared(all, ten, 'ten machines', isFleet ? PAGES : 3, openBoth),
  );
  if (isFleet) assert((await all.call('fleet.get', { name: FLEET })).machines.every(({ notInTable }) => notInTable === 0));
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
async function compared(large: Run, small: Run, smallName: string, times: number, step: () => Promise<unknown>): Promise<string> {
  await step();
  const meters = { large: await startMeter(large), small: await startMeter(small) };
  for (let done = 0; done < times; done++) await step();
  const used = { large: await meters.large(), small: await meters.small() };
  const text = ({ seconds, calls }: Used) => `${Math.round((1000 * seconds) / times)} ms, ${Math.round(calls / times)} chain calls`;
  return `${text(used.large)}; ${smallName}: ${text(used.small)}; ratio ${(used.large.seconds / used.small.seconds).toFixed(2)}`;
}
