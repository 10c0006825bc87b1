/** What happens to the invited fleet. */
import type { Computer } from './computer.ts';
import { wrongPeriods } from './invited-checks.ts';
import { INVITED_FLEET } from './invited-fleet.ts';
import { KEEP_DAYS, SERIES } from './people.ts';
import { type Context, command, type Event, event, type Steps, waitFor } from './steps.ts';
import { requireNone } from './story.ts';
import { HOUR_MS, startOfDay, today } from './time.ts';
import type { World } from './world.ts';

export const customers = (world: World): readonly Computer[] => [world.invitedFleet.customer];

/** Waits at most until the customer deletes the missing days. */
export async function* awaitWholeTable({ world }: Context): Steps {
  const violations = () => wrongPeriods(world.invitedFleet, 'newest');
  for (let days = 0; days < KEEP_DAYS && !(await violations().next()).done; days++) yield 1;
  await requireNone('the newest version of each invited period arrives', violations());
}

export const invitedEvents: Readonly<Record<string, Event>> = {
  'overheated-machine': event(customers, async function* (_, { world: { invitedFleet }, random, note }) {
    const machine = random.pick(invitedFleet.machines);
    note(`sees ${machine.name} overheat`);
    machine.hotTimes.add(startOfDay(today()) + 12 * HOUR_MS);
    invitedFleet.extraDays.add(today());
    yield 2;
  }),

  /** The machines run during the pause, and on the day after it. */
  'paused-machine': event(customers, async function* (customer, context) {
    const { world, random, note } = context;
    const { machines, extraDays } = world.invitedFleet;
    const machine = random.pick(machines);
    const chosen = { supply: INVITED_FLEET, machines: [machine.name] };
    note(`pauses ${machine.name}`);
    await customer.call('supply.pause', chosen);
    machine.isPaused = true;
    extraDays.add(today());
    yield 1 + random.below(2);
    note(`restarts, and resumes ${machine.name} without the paused days`);
    await customer.stop();
    await customer.start();
    yield* command(context, () => customer.call('supply.resume', { ...chosen, withPaused: false }));
    machine.isPaused = false;
    machine.skippedDays.add(today());
    extraDays.add(today() + 1);
    yield 2;
  }),

  /** One machine supplies the column, and the other declines it. */
  'fleet-column': event(customers, async function* (customer, context) {
    const { invitedFleet } = context.world;
    const { maker, machines } = invitedFleet;
    const title = SERIES[invitedFleet.columns++];
    if (title === undefined) return context.skip();
    // A period that closes during the change could have the column or lack it.
    invitedFleet.isResting = true;
    yield* awaitWholeTable(context);
    context.note(`is asked for the column ${title}`);
    yield* command(context, () => maker.call('fleet.into', { name: INVITED_FLEET, addColumn: { title, unit: '°C', kind: 'number' } }));
    machines[0].series[title] = title;
    for (const machine of machines) {
      const answer = { supply: INVITED_FLEET, machine: machine.name, columns: [machine.match(title)], fromMs: 0 };
      yield* waitFor(context, 'the customer answers', () => customer.call('supply.answer', answer));
    }
    invitedFleet.isResting = false;
    invitedFleet.extraDays.add(today());
    yield 2;
  }),
};
