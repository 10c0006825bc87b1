/**
 * What a year of an invited fleet costs its maker and its node. The machines send their hours through channels.
 *
 * The node, the maker and three machines are real. The other machines are generated, and 1 % of their hours are replaced.
 * Their subscriptions are stopped, so the figures omit their key trades, messages, alarms and latest values.
 * The maker's backup is projected from the days that its home holds. The table's merged files are links to one real file.
 */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync } from 'node:fs';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { HOUR_MS } from '../../kit/feeds/feed-scene.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { hourFrom } from '../channels/readings.ts';
import { startCustomer, startNode } from '../channels/scene.ts';
import { DELIVERED } from '../feeds/fleet.ts';
import { range, startRun } from '../feeds/fleet-scene.ts';
import { ageHome, copyMachine, YEAR_HOURS } from './fleet-home.ts';
import { ageTable, measureWriting } from './fleet-table.ts';
import { weigh } from './folders.ts';
import { lock, Programs } from './programs.ts';
import { type Note, Results } from './results.ts';
import { saveBackup } from './scene.ts';

const FLEET = 'channel';
const REAL_MACHINES = ['first', 'second', 'third'];
const SAMPLES = 3;
const KEY_TRADES_A_YEAR = 365 / 25;

export interface FleetSize {
  readonly machines: number;
  /** For how many days the home gets the data of each delivery. */
  readonly days: number;
}

export async function measureFleet(folder: string, size: FleetSize): Promise<void> {
  console.log(`Real: one company's node, a maker, and a customer with ${REAL_MACHINES.length} machines. An hour has 60 rows of 2 columns.`);
  console.log(
    `Generated: ${size.machines} more machines with stopped subscriptions, and a year of their hours, of which 1 % are replaced.`,
  );
  console.log(`The home has the data of the last ${size.days} days. The table's merged files are links to one real file.`);
  console.log('Projected figures say so. Times are processor times.');
  await enableQuickProofs();
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const programs = new Programs(folder);
  const results = new Results([0, 1]);
  const noteAt =
    (years: number): Note =>
    (what, value, unit) => {
      console.error(`  ${what}: ${value.toFixed(2)} ${unit}`);
      results.note(years, what, value, unit);
    };
  await programs.within(15 + size.days / 5, () => measure(programs, size, noteAt(0), noteAt(1))).finally(() => programs.stop());
  console.log('A new fleet / after a year');
  for (const what of results.names) console.log(`${what}: ${results.describe(what)}`);
}

async function measure(programs: Programs, { machines, days }: FleetSize, fresh: Note, aged: Note): Promise<void> {
  const end = Math.floor(Date.now() / HOUR_MS) - 24;
  const { sendHour, nodeMegabytes } = await startFleet(programs, end, machines, aged);
  const copies = await withMakerHome(programs, (openHome) => copyMachine(openHome, machines));
  const before = await measureMaker(programs, sendHour, fresh);
  await withMakerHome(programs, (openHome) => ageHome(openHome, copies, end, 24 * days));
  await ageTable(programs.at(`${FLEET}-table`), copies, end, aged);
  const after = await measureMaker(programs, sendHour, aged);
  aged("Growth of the node's backup during eight deliveries", (await saveBackup(programs, 'node')).megabytes - nodeMegabytes, 'MB');
  await programs.stop();

  const projected = (field: keyof typeof after) => before[field] + ((after[field] - before[field]) * YEAR_HOURS) / (24 * days);
  aged("The maker's backup with all data, projected", projected('seconds'), 's');
  aged("The maker's backup with all data, projected", projected('megabytes'), 'MB');
  await measureWriting(copies, end, aged);
}

/** Lets the real machines deliver, and measures the node. `sendHour` closes the next hour of the first machine. */
async function startFleet(programs: Programs, firstHour: number, machines: number, note: Note) {
  await startNode(programs, ['maker']);
  await makeOpeningCheap(programs.at('maker'), lock.passphrase);
  const maker = await startRun(programs, 'maker');
  const customer = await startCustomer(programs, maker, FLEET);
  const weighNode = async () => ({
    backup: (await saveBackup(programs, 'node')).megabytes,
    ledger: weigh(programs.at('node'), /^validators\/.*ledger/).bytes / 1e6,
  });
  const sizes = [];
  for (const [index, machine] of REAL_MACHINES.entries()) {
    // Only a later reading closes an hour.
    await customer.write(machine, [...hourFrom(firstHour * HOUR_MS), ...hourFrom((firstHour + 1) * HOUR_MS)]);
    await customer.supply(machine);
    await maker.says(DELIVERED, index + 1);
    if (index === 0 || index === REAL_MACHINES.length - 1) sizes.push(await weighNode());
  }
  const [first, last] = sizes;
  assert(first && last);
  const scale = (machines * KEY_TRADES_A_YEAR) / (REAL_MACHINES.length - 1);
  note("Growth of the node's backup, projected from two key trades", (last.backup - first.backup) * scale, 'MB');
  note("Growth of the node's ledger, projected from two key trades", (last.ledger - first.ledger) * scale, 'MB');
  await maker.stop();

  let next = firstHour + 2;
  const sendHour = () => customer.write(REAL_MACHINES[0] as string, hourFrom(next++ * HOUR_MS));
  return { sendHour, nodeMegabytes: last.backup };
}

async function measureMaker(programs: Programs, sendHour: () => Promise<void>, note: Note) {
  note('`fleet show` without a running program', (await programs.start('maker', ['fleet', 'show', FLEET]).cost()).seconds, 's');
  const maker = await startRun(programs, 'maker');
  await maker.rests();
  note('Starting the maker', maker.usage().seconds, 's');
  note('Starting the maker', maker.usage().megabytes, 'MB of memory');
  const measureEach = async (what: string, step: (count: number) => Promise<unknown>) => {
    await step(1);
    const before = maker.usage().seconds;
    for (const count of range(2, 2 + SAMPLES)) await step(count);
    note(what, (1000 * (maker.usage().seconds - before)) / SAMPLES, 'ms');
  };
  await measureEach("A real machine's hour, for the maker", (count) => sendHour().then(() => maker.says(DELIVERED, count)));
  await measureEach("The fleet's screen", async () => {
    const { machines } = await maker.call('fleet.get', { name: FLEET });
    assert(
      machines.every(({ notInTable }) => notInTable === 0),
      'the table must have all periods',
    );
  });
  await maker.stop();
  return saveBackup(programs, 'maker');
}

async function withMakerHome<Result>(programs: Programs, work: (openHome: OpenHome) => Promise<Result>): Promise<Result> {
  const openHome = await unlockMemberHome({ home: programs.at('maker'), lock });
  return work(openHome).finally(() => openHome.close());
}
