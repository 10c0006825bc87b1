/**
 * `npm run simulate -- --members --days 400 --seed N` plays the members' programs. It needs its own process, because it sets `Date`.
 * `--trace` prints the story, and `--events NAME,NAME` plays only those events. `--invited` plays only the invited fleet.
 * Each further `--events` adds a round, whose events get the same actors and random numbers as in a run of their own.
 * `--short` plays the year's events in a fraction of its days (short-year.ts), and fails if one of them does not happen.
 * `--alarms` plays a few hours of machines in trouble instead (alarms/run.ts). Its events are its machines.
 * `--save-network FOLDER` only founds the companies' network, for later runs to copy (command.ts).
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { confineProductPorts } from '../../kit/runner/ports.ts';
import { newRunFolder } from './folder.ts';
import { installStandIns } from './stand-ins/install.ts';
import { requireNone, Story, Violation } from './story.ts';
import { today, VirtualTime } from './time.ts';

confineProductPorts();
await installStandIns();
const { caseNames, playAlarms } = await import('./alarms/run.ts');
const { eventsOf } = await import('./events.ts');
const { SimulatedNetwork } = await import('./network.ts');
const { play } = await import('./run.ts');
const { SHORT_YEAR_DAYS } = await import('./short-year.ts');
const { createWorld } = await import('./world.ts');

/** A day that takes this much real time has a task that hangs. */
const HANG_MS = 10 * 60_000;
const DAYS_MAX = 2000;
const PROGRESS_DAYS = 20;

const { values } = parseArgs({
  options: {
    members: { type: 'boolean' },
    days: { type: 'string', default: '400' },
    seed: { type: 'string', default: '1' },
    events: { type: 'string', multiple: true },
    short: { type: 'boolean', default: false },
    invited: { type: 'boolean', default: false },
    alarms: { type: 'boolean', default: false },
    trace: { type: 'boolean', default: false },
    'save-network': { type: 'string' },
  },
});
const days = values.short ? SHORT_YEAR_DAYS : Number(values.days);
const seed = Number(values.seed);
const events = values.alarms ? caseNames : Object.keys(eventsOf(values.invited));
const rounds = values.events?.map((names) => names.split(',')) ?? [events];
const eventNames = rounds.flat();
const areNumbersValid = [days, seed].every(Number.isInteger) && days >= 1 && days <= DAYS_MAX;
const isPartial = values.events !== undefined || values.invited || values.alarms;
if (!areNumbersValid || eventNames.some((name) => !events.includes(name)) || (values.short && isPartial)) {
  process.stderr.write(
    `usage: npm run simulate -- --members [--days 1..${DAYS_MAX}] [--seed NUMBER] [--events NAME,NAME] [--invited] [--alarms] [--trace]\n`,
  );
  process.stderr.write('       npm run simulate -- --members --short [--seed NUMBER] [--trace]\n');
  process.stderr.write(`events: ${events.join(', ')}\n`);
  process.exit(2);
}

const print = (line: string) => process.stdout.write(`${line}\n`);
const folder = newRunFolder();
const story = new Story(values.trace ? print : undefined);
const aborted = Promise.withResolvers<never>();
const watchdog = setTimeout(() => aborted.reject(new Violation('the day does not end, because a task hangs')), HANG_MS).unref();
process.on('uncaughtException', aborted.reject);

try {
  await Promise.race([runChosen(), aborted.promise]);
} catch (error) {
  if (!values.trace) print(story.lines.join('\n'));
  print(`seed ${seed}, day ${today()}: ${error instanceof Violation ? error.message : inspect(error)}`);
  print(`  homes and tables: ${folder}`);
  // The programs may hang, so they are not stopped one by one. Their child processes end with this one.
  process.stdout.write(`  replay: npm run simulate -- ${process.argv.slice(2).join(' ')}\n`, () => process.exit(1));
}

function processorTime(): string {
  const { user, system } = process.cpuUsage();
  return `${Math.round((user + system) / 1e6)} s of processor time`;
}

function runChosen(): Promise<void> {
  if (values['save-network'] !== undefined) return saveNetwork(values['save-network']);
  return values.alarms ? runAlarms() : run();
}

async function saveNetwork(original: string): Promise<void> {
  const network = new SimulatedNetwork(folder, new VirtualTime(join(folder, 'clock')), story);
  await network.start();
  await network.saveTo(original);
  await requireNone('no program has a fault', story.faults);
  rmSync(folder, { recursive: true });
}

async function runAlarms(): Promise<void> {
  const played = await playAlarms(seed, folder, story, eventNames, () => watchdog.refresh());
  rmSync(folder, { recursive: true });
  print(`seed ${seed}: all checks hold; ${played}\n  ${processorTime()}`);
}

async function run(): Promise<void> {
  const world = await createWorld(seed, folder, story, { isFleetAlone: values.invited, isShortYear: values.short });
  let playedDays = 0;
  const result = await play(world, days, rounds, (day) => {
    watchdog.refresh();
    if (++playedDays % PROGRESS_DAYS === 0) process.stderr.write(`day ${day}, after ${processorTime()}\n`);
  });
  for (const computer of world.members) await computer.stop();
  await world.network.stop();
  rmSync(folder, { recursive: true });
  const played = `${result.days} days, deliveries: ${result.deliveries}, orders: ${result.orders}, trial trades: ${result.trials}`;
  const invited = `key trades: ${result.keys}, versions of invited periods: ${result.versions}`;
  const growth = result.growth.map(({ name, early, late }) => `${name} ${early} and ${late}`).join(', ');
  const measured = `${processorTime()}; ${growth === '' ? 'too short to check growth' : `first and last third: ${growth}`}`;
  print(`seed ${seed}: all checks hold; ${played}, ${invited}\n  ${measured}`);
}
