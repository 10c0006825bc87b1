/** The table of what can happen in a run. */

import { existsSync, rmSync, truncateSync } from 'node:fs';
import type { Hex } from '../../../core/base/bytes.ts';
import {
  droppedEvents,
  failedReceipts,
  hiddenReceipts,
  hugeHeight,
  lowGasEstimates,
  missingTrieNode,
  otherCode,
  withoutProofs,
} from '../../kit/ledger/lies.ts';
import { honest } from '../../kit/ledger/lying-node.ts';
import { channelEvents, lostKey } from './channel-events.ts';
import type { Company } from './company.ts';
import { companyEvents } from './company-events.ts';
import type { Computer } from './computer.ts';
import { invitedEvents } from './invited-events.ts';
import { COIN } from './network.ts';
import { AMPLE_BUDGET, type Buyer, Owner, type Subscription } from './people.ts';
import { shareEvents } from './share-events.ts';
import { ATTEMPTS_MAX, addDelegate, type Context, command, type Event, event, noteFailure, parts, type Steps, waitFor } from './steps.ts';
import { dataFilesOf } from './tables.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS, today } from './time.ts';
import type { World } from './world.ts';

const members = (world: World): readonly Computer[] => [...world.owners, ...world.buyers];
const owners = (world: World): readonly Owner[] => world.owners;
const buyers = (world: World): readonly Buyer[] => world.buyers;
/** The fleet's table compacts from the start. */
const buyersOfDelta = (world: World): readonly Buyer[] => [world.buyers[2]];

const lies = Object.entries({
  'drops all events': droppedEvents,
  'hides receipts': hiddenReceipts,
  'marks receipts as failed': failedReceipts,
  'estimates too little gas': lowGasEstimates,
  'leaves a trie node out of its proofs': missingTrieNode(-1),
  'serves other code': otherCode,
  'claims a huge height': hugeHeight,
  'gives no proofs': withoutProofs,
});

const events: Readonly<Record<string, Event>> = {
  order: event(buyers, async function* (buyer, context) {
    const owner = context.random.pick(context.world.owners);
    context.note(`orders the dataset of ${owner.name}`);
    const order = { listing: owner.dataset.link, price: owner.dataset.price, pseudonymIndex: 0, waitSeconds: 0 };
    yield* command(context, () => buyer.call('order.place', order));
  }),

  ...shareEvents,

  restart: event(members, (computer, context) => switchOff(computer, context.random.pick([0, 0, 2, 6]), context)),

  'chain-outage': event(
    () => [parts.chain],
    async function* (_, { world, random, note }) {
      note('is unreachable for all members');
      for (const { link } of world.members) link.isDown = true;
      yield 1 + random.below(3);
      for (const { link } of world.members) link.isDown = false;
      note('is back');
    },
  ),

  /** After a restart, nothing has ever answered the program. */
  firewall: event(members, async function* (computer, context) {
    context.note('is behind a firewall that drops all its packets');
    computer.link.isFirewalled = true;
    if (context.random.chance(0.5)) yield* switchOff(computer, 0, context);
    yield 1 + context.random.below(3);
    computer.link.isFirewalled = false;
    context.note('reaches the network again');
  }),

  /** Programs leave a node that lies, so the nodes take turns. The short year has each lie once. */
  'lying-node': event(
    () => [parts.chainNode],
    async function* (_, { world, random, note }) {
      const { companies } = world.network;
      const told = world.isShortYear ? random.shuffled(lies) : [random.pick(lies), random.pick(lies)];
      for (const [turn, [words, lie]] of told.entries()) {
        const node = companies[turn % companies.length] as Company;
        note(words);
        node.lie = lie;
        yield world.isShortYear ? 2 : 3;
        node.lie = honest;
      }
      note('is honest again');
    },
  ),

  'lost-response': event(members, async function* (computer, context) {
    const { random, note } = context;
    computer.link.transactionsLeft = 1 + random.below(2);
    note(`will lose the chain while it sends transaction ${computer.link.transactionsLeft} from now`);
    // After three days, the judges pay for a purchase that the buyer has not confirmed.
    yield random.pick([5, 5, 14]);
    if (random.chance(0.5)) yield* switchOff(computer, 0, context);
    computer.link.transactionsLeft = Infinity;
    note('has the chain again');
  }),

  'null-receipts': event(members, async function* (computer, context) {
    const { random, note } = context;
    const delegate = computer.delegate ?? (yield* addDelegate(computer, context));
    computer.link.nullMethods = ['eth_getTransactionReceipt', 'eth_getTransactionByHash'].slice(0, 1 + random.below(2));
    note(`gets null for ${computer.link.nullMethods.join(' and ')}, and pays a coin to its delegate`);
    delegate.wei += COIN;
    const pay = () => computer.call('delegate.change', { number: delegate.number, workingBalance: String(delegate.wei) });
    await pay().catch((error: unknown) => noteFailure(context, error));
    yield 1 + random.below(3);
    computer.link.nullMethods = [];
    note('gets receipts again, and repeats the command');
    yield* command(context, pay);
  }),

  'clock-jump': event(members, async function* (computer, { random, note }) {
    computer.clockErrorMs = random.pick([-1, 1]) * random.pick([2 * MINUTE_MS, HOUR_MS, 3 * DAY_MS, 400 * DAY_MS]);
    note(`has a clock that is wrong by ${computer.clockErrorMs / MINUTE_MS} minutes`);
    yield 1 + random.below(5);
    computer.clockErrorMs = 0;
    note('has the right time again');
  }),

  backup: event(members, async function* (computer, context) {
    const { random, note } = context;
    note('saves a backup');
    await computer.saveBackup();
    yield 3 + random.below(5);
    note('restores the backup');
    await computer.restoreBackup();
    if (computer instanceof Owner) yield* command(context, () => computer.confirmListing());
  }),

  phrase: event(buyers, async function* (buyer, context) {
    // The phrase restores no decision to buy, so the offer for a waiting order would stay open.
    const orders = async () => (await buyer.call('order.list', {})).items;
    yield* waitFor(context, 'no order waits', async () => (await orders()).every(({ state }) => state !== 'waiting' && state !== 'buying'));
    context.note('loses its home, and restores it from the recovery phrase');
    yield* command(context, () => buyer.restoreFromPhrase());
    for (const [owner, { table }] of buyer.subscriptions) yield* subscribeAgain(buyer, owner, table, context);
  }),

  'subscribe-again': event(buyers, async function* (buyer, context) {
    for (const [owner, { table }] of buyer.subscriptions) {
      context.note(`stops its subscription to ${owner.name}`);
      yield* command(context, () => buyer.unsubscribe(owner));
      yield* subscribeAgain(buyer, owner, table, context);
    }
  }),

  budget: event(buyers, async function* (buyer, context) {
    const [owner, { subscriptionId }] = context.random.pick([...buyer.subscriptions]);
    const change = (wei: bigint) => buyer.call('subscription.change', { subscriptionId, budget: String(wei) });
    context.note(`cuts its budget for ${owner.name} to one more period`);
    yield* command(context, async () => {
      const { spent, price } = await buyer.call('subscription.get', { subscriptionId });
      const budget = BigInt(spent) + BigInt(price);
      await change(budget);
      buyer.budgets.set(subscriptionId, budget);
    });
    yield 10;
    context.note('raises the budget again');
    buyer.budgets.set(subscriptionId, AMPLE_BUDGET);
    yield* command(context, () => change(AMPLE_BUDGET));
  }),

  'dead-machine': event(owners, async function* (owner, { note }) {
    note('has a dead machine');
    owner.isMachineDead = true;
    yield 8;
    owner.isMachineDead = false;
    note('has repaired its machine');
  }),

  'missed-deadline': event(
    (world) => world.owners.filter(({ recordWithinSeconds }) => recordWithinSeconds !== undefined),
    (owner, context) => switchOff(owner, 7, context),
  ),

  'new-column': event(owners, async function* (owner, context) {
    context.note('adds a column to its feed');
    yield* command(context, () => owner.addColumn());
  }),

  'new-price': event(owners, async function* (owner, context) {
    context.note('raises the price of its feed');
    owner.feed.price += COIN / 100n;
    yield* command(context, () => owner.call('feed.change', { name: owner.feed.name, price: String(owner.feed.price) }));
  }),

  'corrected-feed': event(buyers, async function* (buyer, context) {
    const [owner, { subscriptionId }] = context.random.pick([...buyer.subscriptions]);
    const between = [{ title: 's1', low: '0', high: String(10_000_000 + today()) }];
    context.note(`sees ${owner.name} correct the range of its feed`);
    yield* command(context, () => owner.call('feed.change', { name: owner.feed.name, between }));
    yield 1 + context.random.below(5);
    context.note('accepts the newest version');
    yield* command(context, async () => {
      const { version, price } = await owner.call('feed.get', { name: owner.feed.name });
      await buyer.call('subscription.accept', { subscriptionId, version, price });
    });
  }),

  'damaged-table': event(buyers, async function* (buyer, { random, note, skip }) {
    const { table } = random.pick([...buyer.subscriptions.values()]);
    const files = async () => (await dataFilesOf(table)).filter(existsSync);
    for (let days = 0; days < ATTEMPTS_MAX && (await files()).length === 0; days++) yield 1;
    const [file] = random.shuffled(await files());
    if (file === undefined) return skip();
    const damage = random.pick(['the end of a file', 'a file', 'all'] as const);
    note(`loses ${damage} of its table`);
    if (damage === 'the end of a file') truncateSync(file, 20);
    else rmSync(damage === 'all' ? table : file, { recursive: true });
  }),

  compaction: event(buyersOfDelta, async function* (buyer, context) {
    for (const [owner, { table }] of buyer.subscriptions) {
      // An earlier event may have chosen a CSV file, which cannot be compacted.
      if (table.endsWith('.csv')) {
        context.note(`subscribes to ${owner.name} again, into a new delta table`);
        yield* command(context, () => buyer.unsubscribe(owner));
        yield* command(context, () => buyer.subscribe(owner, buyer.newTable(owner, 'delta')));
      }
      const { subscriptionId } = buyer.subscriptions.get(owner) as Subscription;
      context.note(`has its table for ${owner.name} compacted from now on`);
      yield* command(context, () => buyer.call('subscription.into', { subscriptionId, compact: true }));
    }
  }),

  /** The background work publishes the name. */
  name: event(members, async function* (computer, context) {
    const name = `${computer.name} Ltd`;
    context.note('asks for a confirmed name');
    yield* command(context, () => computer.call('naming.request', { name, pseudonyms: [0], delegates: [] }));
    const { applicationId } = await computer.call('identity.stored', {});
    yield* waitFor(context, 'all authorities work', async () => context.world.network.faults.length === 0);
    yield* command(context, () => context.world.network.confirmName(applicationId as Hex, name));
    computer.confirmedName = name;
    for (let days = 0; days < ATTEMPTS_MAX && (await computer.call('naming.list', {}))[0]?.state !== 'confirmed'; days++) yield 1;
  }),

  ...companyEvents,

  ...invitedEvents,

  ...channelEvents,

  /** The buyer misses all days on which its program would renew the enrolment. */
  'membership-expires': {
    ...event(
      (world) => world.buyers.slice(1),
      async function* (buyer, context) {
        const { world, note, skip } = context;
        note('stops');
        await buyer.stop();
        yield 374 - today();
        const { chain } = (await world.plant.buyer.member()).openHome;
        const entity = yield* command(context, () => chain.entity(buyer.address));
        if (entity === null || entity.expiry >= Date.now() / 1000) skip();
        note('starts');
        await buyer.start();
      },
    ),
    day: 280,
  },
};

const networkFaults = ['chain-outage', 'lying-node', 'authority-outage', 'storage-outage', 'move'];

export function eventsOf(isFleetAlone: boolean): Readonly<Record<string, Event>> {
  if (!isFleetAlone) return events;
  const ofNetwork = Object.fromEntries(Object.entries(events).filter(([name]) => networkFaults.includes(name)));
  return { ...ofNetwork, ...invitedEvents, ...channelEvents, 'lost-key': lostKey };
}

/** A run that repeats one of these gives it to the fleet's buyer at least once. */
export const fleetEvents = ['restart', 'backup', 'phrase', 'subscribe-again', 'corrected-feed', 'damaged-table'].map(
  (name) => events[name],
);

async function* switchOff(actor: Computer, days: number, { note }: Context): Steps {
  note('stops');
  await actor.stop();
  if (days > 0) yield days;
  note('starts');
  await actor.start();
}

async function* subscribeAgain(buyer: Buyer, owner: Owner, oldTable: string, context: Context): Steps {
  const format = context.random.pick(buyer.tableChoices);
  context.note(`subscribes to ${owner.name} again, into ${format === 'old' ? 'the old' : `a new ${format}`} table`);
  yield* command(context, () => buyer.subscribe(owner, format === 'old' ? oldTable : buyer.newTable(owner, format)));
}
