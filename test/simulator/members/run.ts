/**
 * The simulated year: plays one seed, day by day, with the real programs of the members and the real nodes of four companies.
 * A seed picks who meets each event (events.ts and the files that it collects) and when. checks.ts says what must hold.
 * When all programs are idle, a virtual clock jumps ahead. Proofs are forged with a trapdoor in the verifying keys.
 *
 * A seed fixes the events, the readings and the members' keys. It fixes neither the services' keys nor the order of work on real sockets
 * and disks, so a race may not repeat. A failing seed prints its story, and keeps its homes.
 *
 * Not played: TLS on the members' port, kills outside the invited fleet (`npm run crash` does those), a chain that stays halted overnight,
 * the journals' retention, and the timeouts of single requests. The folder stand-ins has the other differences from the product.
 */
import { Seeded } from '../seeded.ts';
import { type Check, checks, type Observed } from './checks.ts';
import type { Computer } from './computer.ts';
import { noteDaysAtRisk } from './deadlines.ts';
import { eventsOf, fleetEvents } from './events.ts';
import { changedKinds, costSoFar, growthOf, type Sample, sampleOfDay } from './growth.ts';
import { awaitAnnouncements, outlastAnswers } from './health.ts';
import { missingKinds, wakingDay } from './short-year.ts';
import { type Trade, takeSnapshot } from './snapshot.ts';
import type { Actor, Event, Steps } from './steps.ts';
import { requireNone } from './story.ts';
import { HOUR_MS, startOfDay } from './time.ts';
import { checkStatus } from './trading.ts';
import { awaitVerdicts, idle, POLL_TICK_MS, RETRY_TICK_MS, settle, type World } from './world.ts';

/** Each machine runs on one day of five, so 400 days bring up to 400 deliveries. */
const MACHINE_DAYS = 5;
const DAYS_PER_EVENT = 6;

interface Planned {
  readonly isDated: boolean;
  readonly actors: readonly Actor[];
  readonly steps: Steps;
  nextDay: number;
  hasBegun: boolean;
}

/** Every kind happens at least once. Each event has its own random numbers, so the outcome of one cannot change another. */
function planEvents(world: World, days: number, names: readonly string[]): Planned[] {
  const random = new Seeded(world.seed);
  const kinds = names.map((name) => eventsOf(world.isFleetAlone)[name] as Event);
  const repeated = kinds.filter(({ day }) => day === undefined);
  const chosen = kinds.filter(({ day }) => day !== undefined && (day <= days || world.isShortYear));
  do chosen.push(...repeated);
  while (repeated.length > 0 && chosen.length < days / DAYS_PER_EVENT);
  if (world.isShortYear) chosen.push(...repeated.filter((event) => fleetEvents.includes(event)));
  const [fleetBuyer] = world.buyers;
  const unmet = new Set(fleetEvents);
  const planned = chosen.map((event, index) => {
    const picked = random.pick(event.actors(world));
    const isLastRepeat = index > chosen.indexOf(event) && index === chosen.lastIndexOf(event);
    const actor = isLastRepeat && unmet.has(event) ? fleetBuyer : picked;
    if (actor === fleetBuyer) unmet.delete(event);
    const steps = stepsOf(world, names[kinds.indexOf(event)] as string, actor, new Seeded(random.below(2 ** 32)));
    const actors = [actor, ...(event.occupies?.(world) ?? [])];
    return { isDated: event.day !== undefined, actors, steps, nextDay: event.day ?? 1 + random.below(days), hasBegun: false };
  });
  return planned.sort((left, right) => left.nextDay - right.nextDay);
}

async function* stepsOf(world: World, name: string, actor: Actor, random: Seeded): Steps {
  let isSkipped = false;
  const note = (text: string) => world.story.add(`${actor.name} ${text}`);
  const skip = () => {
    isSkipped = true;
  };
  yield* (eventsOf(world.isFleetAlone)[name] as Event).play(actor, { world, note, skip, random });
  if (!isSkipped) world.happened.add(name);
}

/** Takes the steps that are due, and removes the events that have ended. Returns whether there was a step. */
async function playEvents(world: World, plan: Set<Planned>, day: number): Promise<boolean> {
  let hasPlayed = false;
  for (const event of plan) {
    const isActorBusy = [...plan].some(
      (other) => other !== event && other.hasBegun && other.actors.some((actor) => event.actors.includes(actor)),
    );
    if (event.nextDay > day || isActorBusy) continue;
    event.hasBegun = true;
    hasPlayed = true;
    const step = await event.steps.next();
    if (step.done) plan.delete(event);
    else event.nextDay = day + step.value;
    await idle(world);
  }
  return hasPlayed;
}

/** Returns whether a machine has sent readings. */
async function runMachines(world: World, day: number): Promise<boolean> {
  const { owners } = world;
  for (const [index, owner] of owners.entries())
    if ((day - 1) % MACHINE_DAYS === 2 * index && !owner.isMachineDead) owner.backlog.push(day - 1);
  const receiving = owners.filter(({ isRunning, backlog }) => isRunning && backlog.length > 0);
  for (const owner of receiving) {
    noteDaysAtRisk(world, owner);
    await owner.sendBacklog();
  }
  return (await world.invitedFleet.work(day - 1)) || receiving.length > 0;
}

function runPlant(world: World, day: number): Promise<void> {
  return world.plant.work(day, {
    async skipTo(ms) {
      await idle(world);
      world.time.skip(ms - Date.now());
    },
    settle: () => settle(world, POLL_TICK_MS, 2),
  });
}

async function check(when: Check['when'], observed: Observed): Promise<void> {
  const chosen = checks.filter(({ coversFleetAlone }) => coversFleetAlone || !observed.isFleetAlone);
  for (const { name, violations } of chosen.filter((each) => each.when === when)) await requireNone(name, violations(observed));
}

function notePayment({ members, gateways, story }: World, { buyer, owner, day, shareId }: Trade): void {
  const nameOf = (account: string) => [...members, ...gateways].findLast(({ address }) => address === account)?.name;
  const subject = `${day === null ? 'its dataset' : `day ${day}`}${shareId === undefined ? '' : ' of a share'}`;
  story.add(`${nameOf(buyer)} has paid ${nameOf(owner)} for ${subject}`);
}

/**
 * Plays each round of events after the previous round has ended and passed the checks of a calm day. A round's events begin within `days`.
 * The run goes on until all events have ended, and both machines have run once more.
 */
export async function play(world: World, days: number, rounds: readonly (readonly string[])[], onDay: (day: number) => void) {
  const [firstRound = [], ...laterRounds] = rounds;
  const plan = new Set(planEvents(world, days, firstRound));
  const samples: Sample[] = [];
  const paid = new Set<bigint>();
  let lastEventDay = 0;
  for (let day = 1; ; day++) {
    onDay(day);
    if (!world.isFleetAlone) await runPlant(world, day - 1);
    await idle(world);
    world.time.skip(startOfDay(day) + 2 * HOUR_MS - Date.now());
    const hasPlayed = await playEvents(world, plan, day);
    if (hasPlayed || [...plan].some(({ hasBegun }) => hasBegun)) lastEventDay = day;
    if (!world.isFleetAlone) await world.lastingShare.tend();
    const before = costSoFar(world);
    const hasReadings = await runMachines(world, day);
    await settle(world, POLL_TICK_MS, hasPlayed || hasReadings ? 2 : 1);
    await awaitVerdicts(world);
    const after = costSoFar(world);
    const isLast = day >= days && plan.size === 0 && laterRounds.length === 0 && day >= lastEventDay + MACHINE_DAYS;
    const isCalm = isLast || day === lastEventDay + 1;
    if (isCalm) await settle(world, RETRY_TICK_MS, 3);
    await checkStatus(world);
    await outlastAnswers(world);
    await awaitAnnouncements(world);

    const observed = { ...world, ...(await takeSnapshot(world)), samples };
    const payments = observed.trades.filter(({ state }) => state === 'paid');
    const fresh = payments.filter(({ offerId }) => !paid.has(offerId)).reverse();
    for (const trade of fresh) {
      paid.add(trade.offerId);
      notePayment(world, trade);
    }
    const daily = fresh.filter(({ owner }) => world.owners.some(({ address }) => address === owner));
    if (!hasPlayed) samples.push(...sampleOfDay(world, before, after, daily));
    await check('daily', observed);
    if (isCalm) await check('calm', observed);
    const nextRound = plan.size === 0 && day > lastEventDay ? laterRounds.shift() : undefined;
    if (nextRound !== undefined)
      for (const event of planEvents(world, days, nextRound)) plan.add({ ...event, nextDay: day + event.nextDay });
    const isWaiting = plan.size > 0 && [...plan].every(({ isDated, hasBegun }) => isDated && (hasBegun || day > lastEventDay));
    if (world.isShortYear && isWaiting) {
      // Nobody falls asleep in the middle of a trade.
      await settle(world, RETRY_TICK_MS, 1);
      day = wakingDay(world, day, Math.min(...[...plan].map(({ nextDay }) => nextDay))) - 1;
    }
    if (!isLast) continue;
    if (growthOf(samples).length > 0) {
      world.story.add(`the owners' files have changed: ${changedKinds(samples, 'fileKinds').join(', ')}`);
      for (const [deliveries, alike] of Map.groupBy(samples, (sample) => sample.deliveries))
        world.story.add(`the chain calls of ${deliveries} deliveries have changed: ${changedKinds(alike, 'callKinds').join(', ')}`);
    }
    await check('end', observed);
    const datasets = payments.filter((trade) => trade.day === null);
    const soldBy = ({ address }: Computer) => datasets.filter(({ owner }) => owner === address).length;
    const trials = soldBy(world.plant.owner);
    const keys = soldBy(world.invitedFleet.customer);
    const counts = {
      deliveries: payments.length - datasets.length,
      orders: datasets.length - trials - keys,
      trials,
      keys,
      versions: world.invitedFleet.machines.flatMap(({ owed }) => [...owed.values()].flat()).length,
    };
    if (world.isShortYear) await requireNone('every kind happens', missingKinds(world, firstRound, counts));
    return { days: day, ...counts, growth: growthOf(samples) };
  }
}
