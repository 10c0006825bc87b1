/**
 * Plays a few hours of a fleet, tick by tick, with the real programs of a maker and its customers (`--alarms`).
 * cases.ts has the machines' troubles and what the host withholds, and checks.ts says what the maker must then see, and by when.
 *
 * A seed fixes the times of the troubles, the errors of the clocks, and the host's choices. Even seeds have periods of an hour, and odd
 * seeds of half an hour. Not played: a node's news, so all programs poll, and sources that hold their values.
 */
import { join } from 'node:path';
import { english } from '../../../../core/base/sentence.ts';
import { templateText } from '../../../../core/features/feeds/rules/template.ts';
import { entityRoles } from '../../../../core/platform/rules/chain/chain-reader.ts';
import { Seeded } from '../../seeded.ts';
import { Computer, type Environment } from '../computer.ts';
import { SimulatedNetwork } from '../network.ts';
import { requireNone, type Story, Violation } from '../story.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS, VirtualTime } from '../time.ts';
import { idle, type Running } from '../world.ts';
import { caseNames, type Stage, sites, TROUBLES_MS } from './cases.ts';
import { checks, DELIVERY_MS, isSelective, isWarned, PERIODS_WITHOUT_STATUS } from './checks.ts';
import { Customer, FLEET, fleetTemplate, timeOfDay } from './customer.ts';
import { type Behaviour, Machine } from './machine.ts';

export { caseNames };

const TICK_MS = 20_000;

interface Scene extends Environment, Running {
  readonly maker: Computer;
  readonly customers: readonly Customer[];
  readonly stage: Stage;
}

/** What the maker has seen of a machine so far. */
interface Seen {
  readonly state: string;
  readonly warnedMs: number;
}

/** Plays the named cases, and returns a summary. @throws Violation with the first violation of each check and machine */
export async function playAlarms(seed: number, folder: string, story: Story, names: readonly string[], onTick: () => void) {
  const scene = await createScene(seed, folder, story, names);
  const { maker, customers, stage, time, network, members } = scene;
  const { watchMs, periodMs, random } = stage;
  // Only the longest promise needs several periods.
  const periods = customers.every(({ site }) => site.sendsStatus && !isSelective(site)) ? 1 : PERIODS_WITHOUT_STATUS;
  const endMs = watchMs + TROUBLES_MS + periods * periodMs + DELIVERY_MS;
  const seen = new Map<string, Seen>();
  const violations = new Map<string, string>();
  let isWatching = false;
  // Machines and checks follow the ticks, and not the running clock, so a busy computer gives the same verdict.
  for (let nowMs = Math.ceil(Date.now() / TICK_MS) * TICK_MS; nowMs < endMs; nowMs += TICK_MS) {
    onTick();
    time.skip(TICK_MS, Math.max(0, nowMs - Date.now()));
    time.wakeServers();
    await idle(scene);
    for (const customer of customers) await customer.work(maker, nowMs);
    time.members.fireOverdue();
    await idle(scene);
    if (nowMs < watchMs) continue;
    if (!isWatching) for (const customer of customers) customer.beginWithholding(maker, random);
    isWatching = true;
    await observe(scene, nowMs, seen, violations);
  }
  if (violations.size > 0) throw new Violation([...violations.values()].join('\n  '));
  await requireNone('no program has a fault', story.faults);
  for (const computer of members) await computer.stop();
  await network.stop();
  return `machines: ${seen.size}, minutes: ${Math.round((endMs - watchMs) / MINUTE_MS)}`;
}

async function createScene(seed: number, folder: string, story: Story, names: readonly string[]): Promise<Scene> {
  const time = new VirtualTime(join(folder, 'clock'));
  const network = new SimulatedNetwork(folder, time, story);
  await network.start();
  const environment = { seed, folder, time, story, network };
  const maker = new Computer('maker', environment);
  const chosen = Object.entries(sites).filter(([site]) => names.some((name) => name.startsWith(`${site}/`)));
  const customers = chosen.map(([name, site]) => new Customer(name, site, environment));
  const members = [maker, ...customers.map(({ computer }) => computer)];
  for (const member of members) await member.join(member === maker ? entityRoles.consumer : entityRoles.owner);
  for (const { address } of members) await network.awaitCoins(address);

  const periodMs = seed % 2 === 0 ? HOUR_MS : HOUR_MS / 2;
  const startMs = Math.ceil(Date.now() / periodMs) * periodMs;
  const stage = { random: new Seeded(seed), startMs, periodMs, watchMs: startMs + periodMs + DELIVERY_MS };
  const scene = { ...environment, members, gateways: [], maker, customers, stage };
  await idle(scene);
  time.skip(startMs - Date.now());
  await maker.call('fleet.create', { name: FLEET, template: templateText(fleetTemplate(periodMs)), path: `${maker.home}.delta` });
  for (const customer of customers) {
    for (const [name, behaviourOf] of Object.entries(customer.site.machines)) {
      const caseName = `${customer.computer.name}/${name}`;
      if (!names.includes(caseName)) continue;
      // Each case has its own random numbers, so it is the same in a run of its own.
      const behaviour = behaviourOf({ ...stage, random: new Seeded(1000 * seed + caseNames.indexOf(caseName)) });
      story.add(`${caseName}: ${describeBehaviour(behaviour, startMs)}`);
      customer.machines.push(new Machine(name, behaviour, startMs));
    }
    await customer.begin(maker, stage);
  }
  return scene;
}

function describeBehaviour(behaviour: Behaviour, startMs: number): string {
  const isTime = (value: unknown): value is number => typeof value === 'number' && value >= startMs && value < startMs + DAY_MS;
  return JSON.stringify(behaviour, (_, value) => (isTime(value) ? timeOfDay(value) : value));
}

async function observe(scene: Scene, nowMs: number, seen: Map<string, Seen>, violations: Map<string, string>): Promise<void> {
  const { maker, customers, stage, story } = scene;
  const { machines: views } = await maker.call('fleet.get', { name: FLEET });
  for (const { computer, site, machines } of customers)
    for (const machine of machines) {
      const name = `${computer.name}/${machine.name}`;
      const view = views.find((each) => each.name === name);
      if (view === undefined) throw new Violation(`${name} has not joined the fleet`);
      const { state, why } = view.machineState;
      const { behaviour } = machine;
      const earlier = seen.get(name);
      if (earlier?.state !== state) story.add(`${timeOfDay(nowMs)} ${name} is ${state}: ${english(why)}`);
      const warnedMs = isWarned({ behaviour, view }) ? nowMs : (earlier?.warnedMs ?? 0);
      seen.set(name, { state, warnedMs });
      for (const [check, violationOf] of Object.entries(checks)) {
        const violation = violationOf({ site, behaviour, view, warnedMs, periodMs: stage.periodMs, nowMs });
        if (violation === undefined || violations.has(check + name)) continue;
        const text = `"${check}" is violated: at ${timeOfDay(nowMs)}, ${name} ${violation}`;
        violations.set(check + name, text);
        story.add(text);
      }
    }
}
