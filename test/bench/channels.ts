/**
 * Compares the two ways in which an invited machine delivers an hour of 60 rows and 2 columns: as a sale, and through a channel.
 * The real programs run with real keys on one company's node. Each of two customers uses one way, and is a bystander of the other.
 * `--smoke` only shows that the benchmark works: it takes few samples, and uses proving keys without constraints. Needs Linux and nftables.
 *
 * One customer sells 3 hours, and the other sends 12 through channels. Mosquitto gets the same rows as JSON with QoS 1, and can read them.
 * A key trade includes adding its machine and sending the first hour, so it overstates a renewal. The first delivery uses development keys.
 * The late reading meets a feed whose grace is one second instead of a minute.
 * The month as sales adds up rest, own sales and the blocks of other sales. It leaves out hourly reads and reconnections.
 * The year counts ledgers, files and the rows of databases, without compression, unused space in pages, or deletions.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { HOUR_MS } from '../kit/feeds/feed-scene.ts';
import { enableQuickProofs } from '../kit/runner/quick-proofs.ts';
import { Programs } from './age/programs.ts';
import { createMeter, type Meter, netCosts } from './channels/meter.ts';
import { mosquittoBytes } from './channels/mosquitto.ts';
import { hourFrom, MINUTE_MS, type Row, rowAt } from './channels/readings.ts';
import { OWN_MACHINES, type Results, report } from './channels/report.ts';
import { type Customer, type Scene, startScene } from './channels/scene.ts';
import { Sites } from './channels/sites.ts';
import { range, withHome } from './feeds/fleet-scene.ts';

const { smoke } = parseArgs({ options: { smoke: { type: 'boolean' } } }).values;
const machines = range(0, smoke ? 2 : OWN_MACHINES).map((index) => `m${index}`);
/** How many hours of each machine are measured, after one that warms the programs up. */
const HOURS = smoke ? 1 : 3;
/** A resting program repeats its request at this interval, so the time at rest is a multiple of it. */
const WAITING_MS = 25_000;
/** A resting member hears of a block within this time. The last sale's blocks would otherwise count as costs of the channel. */
const HEAD_DELAY_MS = 12_000;
/** A padded hour is larger than this, so this much traffic shows that a delivery has begun. */
const PADDED_BYTES = 8000;
const firstMs = (Math.floor(Date.now() / HOUR_MS) - HOURS - 2) * HOUR_MS;

const rowsOf = (hour: number) => hourFrom(firstMs + hour * HOUR_MS);
const note = (text: string) => console.error(`${process.uptime().toFixed(0).padStart(4)} s  ${text}`);

/** Waits until the maker's table has this many of the customer's hours. */
function untilInTable({ maker }: Scene, { name }: Customer, hours: number): Promise<void> {
  const event = new RegExp(` delivery \\{.*"fleet":"${name}"`, 'g');
  return maker.until(() => (maker.transcript().match(event)?.length ?? 0) >= hours);
}

/** Adds a machine, and waits until the maker has its first hour. */
async function addMachine({ maker }: Scene, customer: Customer, machine: string): Promise<void> {
  await customer.write(machine, rowsOf(0));
  await customer.supply(machine);
  await customer.write(machine, rowsOf(1));
  await maker.until(async () => {
    const fleet = await maker.call('fleet.get', { name: customer.name });
    return fleet.machines.filter(({ paid }) => paid > 0).length > machines.indexOf(machine);
  }, 1000);
  await customer.run.rests();
}

/** Writes rows that close the machine's previous hour. It then asks no program for the result, because that would add to its costs. */
async function deliver({ maker }: Scene, { run, site, write }: Customer, machine: string, rows: readonly Row[]): Promise<void> {
  const before = site.bytes();
  await write(machine, rows);
  await run.until(() => site.bytes() > before + PADDED_BYTES);
  await Promise.all([run.rests(), maker.rests()]);
}

/** Delivers the hours one at a time. A reading of the previous minute closes the last one. */
async function measureDeliveries(scene: Scene, meter: Meter, customer: Customer, own: readonly string[]) {
  note(`Delivering ${own.length * HOURS} hours of the customer "${customer.name}".`);
  await untilInTable(scene, customer, own.length);
  return meter(async () => {
    for (const hour of range(1, HOURS + 1))
      for (const machine of own) await deliver(scene, customer, machine, hour < HOURS ? rowsOf(hour + 1) : [rowAt(Date.now() - MINUTE_MS)]);
    await untilInTable(scene, customer, own.length * (HOURS + 1));
  });
}

/** Turns the status messages off first, because they are no cost of resting. */
async function measureRest({ maker, channel }: Scene, meter: Meter) {
  note('Resting.');
  await channel.run.call('supply.status', { supply: channel.name, isOn: false });
  // Turning them off sends a last message.
  const hasNoStatus = async () => (await maker.call('fleet.get', { name: channel.name })).machines.every(({ status }) => status === null);
  await maker.until(hasNoStatus, 1000);
  await Promise.all([channel.run.rests(), maker.rests()]);
  return meter(() => delay((smoke ? 1 : 3) * WAITING_MS));
}

async function measureRevision({ maker, channel }: Scene): Promise<number> {
  note('Waiting until a late reading has replaced its hour.');
  const begunMs = performance.now();
  await channel.write('m0', [{ ...rowAt(firstMs + 1000), temperature: 100 }]);
  await maker.says(' revision {');
  return (performance.now() - begunMs) / 1000;
}

async function measure(scene: Scene, meter: Meter): Promise<Results> {
  const { programs, sales, channel } = scene;
  const mosquitto = await mosquittoBytes(programs.folder);
  note('Adding the first machines.');
  await addMachine(scene, channel, 'm0');
  const firstBytes = channel.site.bytes();
  assert.match(channel.run.transcript(), / download \{/);
  await addMachine(scene, sales, 'm0');
  note('Trading the keys of further machines.');
  const keyTrades = await meter(async () => {
    for (const machine of machines.slice(1)) await addMachine(scene, channel, machine);
  });
  const sold = await measureDeliveries(scene, meter, sales, ['m0']);
  await delay(HEAD_DELAY_MS);
  const sent = await measureDeliveries(scene, meter, channel, machines);
  const rest = await measureRest(scene, meter);
  return {
    sale: netCosts(sold, rest, HOURS),
    message: netCosts(sent, rest, machines.length * HOURS),
    keyTrade: netCosts(keyTrades, rest, machines.length - 1),
    revisionSeconds: await measureRevision(scene),
    rest,
    firstBytes,
    mosquitto,
  };
}

async function run(programs: Programs): Promise<void> {
  note(`Starting the node and its members in ${programs.folder}.`);
  const scene = await startScene(programs, new Sites());
  report(await withHome(programs, 'observer', async ({ member }) => measure(scene, await createMeter(scene, member.openHome))));
  await Promise.all([scene.maker, scene.sales.run, scene.channel.run].map(({ stop }) => stop()));
  note('Done.');
}

if (smoke) await enableQuickProofs();
const programs = new Programs(mkdtempSync(join(tmpdir(), 'vouchsafe-channels-')));
await programs.within(15, () => run(programs)).finally(() => programs.stop());
rmSync(programs.folder, { recursive: true });
