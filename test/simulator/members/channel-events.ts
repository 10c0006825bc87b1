/** What happens to the invited fleet's channels: to their messages, to days that were sent, and to the computers at both ends. */
import { awaitWholeTable, customers } from './invited-events.ts';
import { INVITED_FLEET } from './invited-fleet.ts';
import { killDuring } from './kill.ts';
import { restoreNodes } from './network-restore.ts';
import { readingTimes, SERIES } from './people.ts';
import type { Fate, SlotLink } from './slot-link.ts';
import { takeSnapshot } from './snapshot.ts';
import { type Context, command, type Event, event, noteFailure, parts, type Steps, waitFor } from './steps.ts';
import { startOfDay, today } from './time.ts';
import { POLL_TICK_MS, RETRY_TICK_MS, settle } from './world.ts';

const messages = { name: 'the messages' };
const fates: readonly Fate[] = ['arrives', 'lost', 'lost', 'delayed', 'repeated'];
const supply = INVITED_FLEET;
/** About as many files and uploads as a program needs for the deliveries of one day. */
const KILL_STEPS_MAX = 24;
const KILL_DAYS = 3;

export const channelEvents: Readonly<Record<string, Event>> = {
  /** This hits data, acknowledgements and status messages. The fleet's other events go on meanwhile. */
  'lost-messages': event(
    () => [messages],
    async function* (_, context) {
      const { world, random, note } = context;
      const { maker, customer, extraDays } = world.invitedFleet;
      const links = [maker.slots, customer.slots];
      note('are all lost');
      for (const link of links) link.fateOf = () => 'lost';
      extraDays.add(today() - 1);
      yield 1;
      note('are lost, delayed and repeated at random');
      for (const link of links) link.fateOf = () => random.pick(fates);
      for (let days = 2 + random.below(4); days > 0; days--) {
        extraDays.add(today() - 1);
        yield 1;
        await deliver(random.shuffled(links.flatMap(({ underWay }) => underWay.splice(0))), context);
      }
      note('arrive again');
      for (const link of links) link.fateOf = () => 'arrives';
      yield 1;
    },
  ),

  /** Three versions of a day arrive in the wrong order, and later once more. */
  'reordered-messages': {
    ...event(customers, async function* ({ slots }, context) {
      const { world, note } = context;
      note('has its messages delayed');
      slots.fateOf = ({ kind }) => (kind === 'data' ? 'delayed' : 'arrives');
      const day = yield* runMachines(context);
      for (let revision = 1; revision <= 2; revision++) {
        await sendLateReadings(day, context);
        yield 1;
      }
      const delayed = [...new Map(slots.underWay.splice(0).map((message) => [message.slot.name, message])).values()];
      note(`sees ${delayed.length} messages arrive, the newest first`);
      for (const message of delayed.toReversed()) {
        await deliver([message], context);
        await settle(world, POLL_TICK_MS, 1);
      }
      slots.fateOf = () => 'arrives';
      yield* awaitWholeTable(context);
      note('sees them arrive again');
      await deliver([...delayed, ...slots.underWay.splice(0)], context);
    }),
    occupies: () => [messages],
  },

  /** The first late readings are too hot, so the day's verdict changes. The customer holds back the second ones for a day. */
  'late-readings': event(customers, async function* (customer, context) {
    const { invitedFleet } = context.world;
    const day = yield* deliverDay(context);
    for (const machine of invitedFleet.machines) machine.hotTimes.add(machine.nextTime(day));
    await sendLateReadings(day, context);
    yield* awaitWholeTable(context);
    context.note('sends no late readings any more');
    yield* command(context, () => customer.call('supply.revise', { supply, isOn: false }));
    await invitedFleet.send((machine) => [machine.nextTime(day)]);
    yield 1;
    context.note('sends late readings again');
    invitedFleet.oweLateReadings(day);
    yield* command(context, () => customer.call('supply.revise', { supply, isOn: true }));
    yield* awaitWholeTable(context);
  }),

  'corrected-machine': event(customers, async function* (customer, context) {
    const { world, random, note } = context;
    const machine = random.pick(world.invitedFleet.machines);
    const first = yield* deliverDay(context);
    yield* rest(context);
    const s1 = random.pick(SERIES.slice(-3).filter((series) => !Object.values(machine.series).includes(series)));
    note(`corrects ${machine.name} from day ${first} on: the series ${s1} fills the column s1`);
    machine.series.s1 = s1;
    for (const day of machine.owed.keys()) if (day >= first) machine.revise(day, { series: { ...machine.newest(day).series, s1 } });
    const correction = { supply, machine: machine.name, columns: [machine.match('s1')], fromMs: startOfDay(first) };
    yield* command(context, () => customer.call('supply.correct', correction));
    world.invitedFleet.isResting = false;
    yield* deliverDay(context);
  }),

  'killed-customer': event(customers, (_, context) => killDaily('customer', context)),

  'killed-maker': event(customers, (_, context) => killDaily('maker', context)),

  /** The backup lacks a revision and a day. The restored home then gets a part of both days, and misses the acknowledgement. */
  'restored-customer': event(customers, async function* (customer, context) {
    const { world, random, note } = context;
    const { invitedFleet } = world;
    const revised = yield* deliverDay(context);
    note('saves a backup');
    await customer.saveBackup();
    await sendLateReadings(revised, context);
    yield 1;
    const forgotten = yield* deliverDay(context);
    yield* rest(context);
    note(`restores the backup, and gets a few readings of the days ${revised} and ${forgotten}`);
    customer.slots.fetchesNothing = true;
    await customer.restoreBackup();
    const times = readingTimes(forgotten).slice(2);
    await invitedFleet.send((machine) => [machine.nextTime(revised), ...times]);
    yield 1;
    const sinceBackup = random.chance(0.75);
    note(`confirms its maker, ${sinceBackup ? 'with' : 'without'} the days since the backup`);
    if (sinceBackup) for (const machine of invitedFleet.machines) machine.fragments.set(forgotten, { ...machine.newest(forgotten), times });
    yield* command(context, () => customer.call('supply.confirm', { supply, sinceBackup }));
    yield* command(context, () => customer.call('supply.status', { supply, isOn: true }));
    yield 2;
    customer.slots.fetchesNothing = false;
    invitedFleet.isResting = false;
    yield* deliverDay(context);
  }),

  /** Only the table has a revision and a day. Both days are then revised. */
  'restored-maker': event(customers, async function* (_, context) {
    const { invitedFleet, story } = context.world;
    const { maker } = invitedFleet;
    const revised = yield* deliverDay(context);
    story.add(`${maker.name} saves a backup`);
    await maker.saveBackup();
    await sendLateReadings(revised, context);
    const forgotten = yield* deliverDay(context);
    story.add(`${maker.name} restores the backup`);
    await maker.restoreBackup();
    for (const day of [revised, forgotten]) await sendLateReadings(day, context);
    yield* awaitWholeTable(context);
  }),

  /** A day waits for the customer's consent, and is sold. Back on the channel, it gets a revision. */
  'recorded-periods': event(customers, async function* (customer, context) {
    const { invitedFleet } = context.world;
    const change = (recordsPeriods: boolean) => invitedFleet.maker.call('fleet.into', { name: INVITED_FLEET, recordsPeriods });
    const machines = async () => (await customer.call('supply.list', {})).flatMap((view) => view.machines);
    yield* rest(context);
    yield* waitFor(context, 'all days are acknowledged', async () => (await machines()).every(({ unconfirmed }) => unconfirmed === 0));
    context.note('is asked to record each period');
    yield* command(context, () => change(true));
    yield* waitFor(context, 'the customer is asked', async () => (await machines()).every(({ asksForRecords }) => asksForRecords));
    invitedFleet.isResting = false;
    const day = yield* runMachines(context);
    context.note('agrees to that');
    invitedFleet.isResting = true;
    invitedFleet.recordedDays.add(day);
    yield* waitFor(context, 'the customer agrees', async () => {
      await customer.call('supply.allowRecords', { supply });
      return (await machines()).every(({ asksForRecords }) => !asksForRecords);
    });
    yield* awaitWholeTable(context);
    context.note('is asked for a channel again');
    yield* command(context, () => change(false));
    await sendLateReadings(day, context);
    yield* awaitWholeTable(context);
    invitedFleet.isResting = false;
  }),
};

/** The network's backups lack a renewal of the keys. A message under the lost keys is lost too. Other members would lose their payments. */
export const lostKey: Event = {
  ...event(customers, async function* (_, context) {
    const { world } = context;
    const { network, story, invitedFleet } = world;
    const countKeys = async () => (await takeSnapshot(world)).trades.filter(({ day, state }) => day === null && state === 'paid').length;
    yield* deliverDay(context);
    story.add('the companies save their backups');
    for (const company of network.companies) await company.saveBackup();
    const saved = await countKeys();
    yield* waitFor(context, 'the keys are renewed', async () => (await countKeys()) >= saved + invitedFleet.machines.length);
    const delivered = yield* deliverDay(context);
    invitedFleet.maker.slots.fetchesNothing = true;
    yield* runMachines(context);
    story.add('the companies lose all computers, and restore the backups');
    await restoreNodes(world);
    invitedFleet.maker.slots.fetchesNothing = false;
    await settle(world, RETRY_TICK_MS, 2);
    await sendLateReadings(delivered, context);
    yield* deliverDay(context);
  }),
  occupies: () => Object.values(parts),
  day: 20,
};

/** Has the machines send yesterday's readings, and returns that day. */
async function* runMachines({ world }: Context): AsyncGenerator<number, number> {
  const day = today() - 1;
  world.invitedFleet.extraDays.add(day);
  yield 1;
  return day;
}

async function* deliverDay(context: Context): AsyncGenerator<number, number> {
  const day = yield* runMachines(context);
  yield* awaitWholeTable(context);
  return day;
}

async function* rest(context: Context): Steps {
  context.world.invitedFleet.isResting = true;
  yield* awaitWholeTable(context);
}

async function sendLateReadings(day: number, { world: { invitedFleet }, note }: Context): Promise<void> {
  note(`gets late readings of day ${day}`);
  await invitedFleet.send((machine) => [machine.nextTime(day)]);
  invitedFleet.oweLateReadings(day);
}

async function deliver(underWay: SlotLink['underWay'], context: Context): Promise<void> {
  for (const { arrive } of underWay) await arrive().catch((error: unknown) => noteFailure(context, error));
}

/** Each kill comes while a new day and a revision are on their way. */
async function* killDaily(party: 'customer' | 'maker', context: Context): Steps {
  const { world, random } = context;
  const { invitedFleet, story } = world;
  yield* runMachines(context);
  for (let kills = 0; kills < KILL_DAYS; kills++) {
    await sendLateReadings(today() - 2, context);
    invitedFleet.extraDays.add(today() - 1);
    await invitedFleet.work(today() - 1);
    const step = await killDuring(invitedFleet[party], 1 + random.below(KILL_STEPS_MAX), () => settle(world, POLL_TICK_MS, 3));
    story.add(`${invitedFleet[party].name} is killed after ${step}`);
    yield 1;
  }
  yield* awaitWholeTable(context);
}
