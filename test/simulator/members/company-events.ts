/** What can happen to the companies' nodes. */

import type { RoleName } from '../../../core/network/company/node-folder.ts';
import { proposeMove, proposePlan } from '../../../core/network/node/plans.ts';
import { DISK_PROBE_MS } from '../../../core/platform/system/disk-probe.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { type Company, lock } from './company.ts';
import { fullDisks, readOnlyDisks } from './disks.ts';
import { restoreAll } from './network-restore.ts';
import { type Context, type Event, event, parts, type Steps, waitFor } from './steps.ts';
import { DAY_MS, HOUR_MS, happensSoon, MINUTE_MS } from './time.ts';
import { askAndSwitchOff, checkStatus, requireShownFault } from './trading.ts';
import { RETRY_TICK_MS, settle } from './world.ts';

/** The seed picks two companies. Members' events go on meanwhile, but the network has no other fault. */
function companyEvent(play: (company: Company, other: Company, context: Context) => Steps): Event {
  return {
    actors: () => [parts.companies],
    occupies: () => Object.values(parts),
    async *play(_, context) {
      const { network, story } = context.world;
      const [company, other] = context.random.shuffled(network.companies) as [Company, Company];
      await catchUp(context);
      yield* play(company, other, { ...context, note: (text) => story.add(`${company.name} ${text}`) });
    },
  };
}

export const companyEvents: Readonly<Record<string, Event>> = {
  'authority-outage': event(
    () => [parts.authorities],
    (_, context) => loseRole('authority', context),
  ),

  'storage-outage': event(
    () => [parts.storage],
    (_, context) => loseRole('storage', context),
  ),

  // biome-ignore lint/correctness/useYield: The event ends on its first day.
  'new-market': companyEvent(async function* (company, _, context) {
    const { network, story } = context.world;
    story.add('the companies open a market whose catalogue needs every storage node');
    await network.addMarket(1);
    await catchUp(context);
    await switchOffBriefly(company, context);
    story.add('the companies open a market with the usual threshold');
    await network.addMarket(2);
  }),

  'full-disk': companyEvent(async function* (company, other, context) {
    context.note('has a full disk');
    fullDisks.add(company.home);
    await switchOffBriefly(other, context);
    yield 1 + context.random.below(3);
    fullDisks.delete(company.home);
    context.note('has room again');
  }),

  'read-only-disk': companyEvent(async function* (company, other, context) {
    context.note('has a read-only disk');
    readOnlyDisks.add(company.home);
    await requireShownFault(context.world, company, /cannot write to its disk/);
    await switchOffBriefly(other, context);
    yield 1 + context.random.below(3);
    readOnlyDisks.delete(company.home);
    context.note('can write again');
    await awaitDiskProbes(company, context);
  }),

  'closed-port': companyEvent(async function* (company, other, context) {
    const { port } = await company.status();
    context.note('cannot be dialled');
    await company.stopRole('front');
    await requireShownFault(context.world, company, new RegExp(`cannot connect to 127.0.0.1, port ${port}`));
    await switchOffBriefly(other, context);
    yield 1 + context.random.below(3);
    await company.startRole('front');
    context.note('can be dialled again');
  }),

  'wrong-clock': companyEvent(async function* (company, other, context) {
    company.clockErrorMs = context.random.pick([HOUR_MS, HOUR_MS, -HOUR_MS, 3 * DAY_MS, 400 * DAY_MS]);
    context.note(`has a clock that is wrong by ${company.clockErrorMs / MINUTE_MS} minutes`);
    await switchOffBriefly(other, context);
    yield 1 + context.random.below(3);
    company.clockErrorMs = 0;
    context.note('has the right time again');
  }),

  'join-and-leave': companyEvent(async function* (leaving, { home }, context) {
    const { world, random, note } = context;
    const { network } = world;
    const joining = await network.addCompany();
    world.story.add(`${joining.name} joins`);
    await network.carryOut(async () => proposePlan({ home, lock, add: [await joining.address()] }));
    yield 1 + random.below(3);
    note('leaves');
    await network.carryOut(() => proposePlan({ home, lock, remove: [leaving.name] }));
    await catchUp(context);
    yield* waitFor(context, 'the node may go for good', async () => (await leaving.status()).switchOff.answer === 'for-good');
    await askAndSwitchOff(world, leaving);
    network.companies = network.running;
  }),

  move: companyEvent(async function* (company, _, { world, note }) {
    const [port, validatorPort] = await freePorts(2);
    note('moves to another address');
    company.origins.add(`http://127.0.0.1:${port}`);
    const closeChain = () => Promise.reject(new Error('a move to another port must not close the network'));
    await world.network.carryOut(() => proposeMove({ home: company.home, lock, port, validatorPort }, closeChain));
  }),

  /** The node is switched off for repairs, and comes back without its disk. */
  'restore-one': companyEvent(async function* (company, other, context) {
    const { world, random, note } = context;
    note('saves a backup');
    await company.saveBackup();
    yield 1 + random.below(3);
    await catchUp(context);
    await askAndSwitchOff(world, company);
    await company.loseComputer();
    await switchOffBriefly(other, context);
    yield 1;
    note('restores its backup, and proposes its new validators');
    await company.restoreBackup({ sameValidators: false });
    await world.network.carryOut(async () => proposePlan({ home: company.home, lock, add: [await company.address()] }));
  }),

  'restore-all': {
    actors: () => [parts.companies],
    occupies: ({ members }) => [...Object.values(parts), ...members],
    play: (_, context) => restoreAll(context),
  },
};

/** Without this, missing copies would make every answer a no, and hide a false yes. */
function catchUp({ world }: Context): Promise<void> {
  return settle(world, RETRY_TICK_MS, 1);
}

/** Validators probe their disks on real ticks, so a whole simulated day could pass before they notice a repair. */
async function awaitDiskProbes(company: Company, { world }: Context): Promise<void> {
  world.time.skip(DISK_PROBE_MS);
  const haveNoticed = async () => company.validators.every(({ cannotVote }) => cannotVote !== 'unwritable');
  if (!(await happensSoon(haveNoticed, MINUTE_MS))) throw new Error(`the validators of ${company.name} never notice the repaired disk`);
}

async function switchOffBriefly(company: Company, { world }: Context): Promise<void> {
  await askAndSwitchOff(world, company);
  await company.start();
  await world.network.awaitConnections();
  world.story.add(`${company.name} is on again`);
}

async function* loseRole(role: RoleName, { world, random, note }: Context): Steps {
  const { companies } = world.network;
  const failing = random.shuffled(companies).slice(random.below(companies.length));
  note(`fails at ${failing.map(({ name }) => name).join(', ')}`);
  for (const company of failing) await company.stopRole(role);
  await checkStatus(world);
  yield 1 + random.below(3);
  for (const company of failing) await company.startRole(role);
  note('is back');
}
