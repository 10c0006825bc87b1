/**
 * Counts the IP bytes of invited customers for a real hour, and times alarms. The hour includes all that a program repeats.
 * The maker and each customer are behind a NAT that forgets a connection after 20 seconds. They use one company's node.
 * `--minutes 20` measures only a part of the hour, and waits until that part includes the deliveries.
 * Needs Linux, nftables and curl.
 *
 * At rest, a customer sends neither hours nor status messages. No packet is lost, and no name is looked up.
 * The month is 720 times an hour, which contains its deliveries and the blocks of one key trade.
 * With `--minutes`, the rest of the hour counts as the mean of the minutes without either.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { HOUR_MS } from '../kit/feeds/feed-scene.ts';
import { switchAddress } from '../kit/nodes/network-namespaces.ts';
import { enableQuickProofs } from '../kit/runner/quick-proofs.ts';
import { Programs } from './age/programs.ts';
import { MINUTE_MS, rowAt } from './channels/readings.ts';
import { figure, MONTH_HOURS, print, size } from './channels/report.ts';
import { type Customer, startMeteredCustomer, startNode } from './channels/scene.ts';
import { FORGET_SECONDS, type Site, Sites } from './channels/sites.ts';
import { type Run, range, startRun } from './feeds/fleet-scene.ts';

const minutes = Number(parseArgs({ options: { minutes: { type: 'string', default: '60' } } }).values.minutes);
assert(Number.isInteger(minutes) && minutes >= 20 && minutes <= 60, '--minutes is a whole number from 20 to 60');
/** How many machines each customer has. Only `alarming` has excursions, and `resting` sends nothing after its first hour. */
const machineCounts = { resting: 1, four: 4, twelve: 12, alarming: 1 };
/** An excursion lasts one minute. High and low ones alternate, because two on one side within 15 minutes would be one alarm. */
const EXCURSION_PAUSE_MINUTES = 9;
/** A key trade, and the deliveries of an hour, each end within this time. */
const BUSY_MINUTES = 5;

const note = (text: string) => console.error(`${process.uptime().toFixed(0).padStart(4)} s  ${text}`);
const machinesOf = ({ name }: Customer) => range(0, machineCounts[name as keyof typeof machineCounts]).map((index) => `m${index}`);
const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0);
const thisMinuteMs = () => Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS;
const minutesLeftInHour = () => 60 - (thisMinuteMs() % HOUR_MS) / MINUTE_MS;
const untilNextMinute = () => delay(thisMinuteMs() + MINUTE_MS + 1000 - Date.now());

/** Shows that the NAT works as described: a byte that follows a longer silence is dropped. */
async function requireForgetting(site: Site): Promise<void> {
  // The NAT also drops the connection's end, so its socket would keep this program running.
  const server = createServer((socket) => socket.unref().on('error', () => socket.destroy()));
  await once(server.listen(0, switchAddress).unref(), 'listening');
  const script = `exec 3>/dev/tcp/${switchAddress}/${(server.address() as AddressInfo).port}; sleep ${FORGET_SECONDS + 2}; echo >&3`;
  const [launcher = '', ...args] = site.launcher;
  await promisify(execFile)(launcher, [...args, 'bash', '-c', script]);
  assert(site.forgottenPackets() > 0, 'the NAT has not forgotten a silent connection');
}

/** Adds a machine with its readings since the start of the previous hour. */
async function addMachine(customer: Customer, machine: string): Promise<void> {
  const fromMs = (Math.floor(Date.now() / HOUR_MS) - 1) * HOUR_MS;
  const rows = range(0, (thisMinuteMs() - fromMs) / MINUTE_MS + 1).map((minute) => rowAt(fromMs + minute * MINUTE_MS));
  await customer.write(machine, rows);
  await customer.supply(machine);
}

async function addMachines(maker: Run, customer: Customer): Promise<void> {
  const machines = machinesOf(customer);
  for (const machine of machines) await addMachine(customer, machine);
  const hasDelivered = async () => (await maker.call('fleet.get', { name: customer.name })).machines.filter(({ paid }) => paid > 0);
  await maker.until(async () => (await hasDelivered()).length === machines.length, 3000);
  note(`The machines of "${customer.name}" have delivered.`);
}

/** Writes a row for each machine in each minute, until `signal` aborts. */
async function keepWriting(customer: Customer, signal: AbortSignal, excursionsMs: readonly number[] = []): Promise<void> {
  while (!signal.aborted) {
    const atMs = thisMinuteMs();
    const excursion = excursionsMs.indexOf(atMs);
    const row = { ...rowAt(atMs), ...(excursion >= 0 && { temperature: excursion % 2 === 0 ? 150 : -40 }) };
    for (const machine of machinesOf(customer)) await customer.write(machine, [row]);
    await untilNextMinute();
  }
}

/** Returns the seconds from the end of each excursion's row until the maker has its alarm. */
async function timeAlarms(maker: Run, { name }: Customer, excursionsMs: readonly number[]): Promise<number[]> {
  const seconds: number[] = [];
  for (const atMs of excursionsMs) {
    await delay(atMs + MINUTE_MS - Date.now());
    await maker.until(async () => (await maker.call('alarm.list', { fleet: name })).some(({ worst }) => worst?.atMs === atMs), 500);
    seconds.push((Date.now() - atMs - MINUTE_MS) / 1000);
    note(`An alarm has arrived after ${seconds.at(-1)} s.`);
  }
  return seconds;
}

/** Returns a customer's bytes in an hour. A minute that is not measured counts as the mean of those without deliveries and key trade. */
async function countHour({ name, site }: Customer): Promise<number> {
  const all: number[] = [];
  const usual: number[] = [];
  const before = site.bytes();
  for (const minute of range(0, minutes)) {
    const isUsual = minute >= BUSY_MINUTES && thisMinuteMs() % HOUR_MS >= BUSY_MINUTES * MINUTE_MS;
    await untilNextMinute();
    const bytes = site.bytes() - before - sum(all);
    all.push(bytes);
    if (isUsual) usual.push(bytes);
  }
  console.log(`Bytes of "${name}" in each minute: ${all.join(' ')}`);
  return sum(all) + ((60 - minutes) * sum(usual)) / usual.length;
}

async function run(programs: Programs): Promise<void> {
  note(`Starting the node and its members in ${programs.folder}.`);
  const sites = new Sites();
  await Promise.all([startNode(programs, ['maker'], switchAddress), requireForgetting(sites.add('control'))]);
  const makerSite = sites.add('maker');
  programs.customize('maker', {}, makerSite.launcher);
  const maker = await startRun(programs, 'maker');
  // The commands that invite also open the node's home, so they run on its computer.
  programs.customize('maker', {}, []);
  const start = (name: keyof typeof machineCounts) => startMeteredCustomer(programs, maker, name, sites.add(name));
  const customers = await Promise.all([start('resting'), start('four'), start('twelve'), start('alarming')]);
  const [resting, four, twelve, alarming] = customers;

  const end = new AbortController();
  const excursionsMs: number[] = [];
  const writers = [four, twelve].map((customer) => keepWriting(customer, end.signal));
  writers.push(keepWriting(alarming, end.signal, excursionsMs));
  await Promise.all(customers.map((customer) => addMachines(maker, customer)));
  await resting.run.call('supply.status', { supply: resting.name, isOn: false });
  await delay(30_000);
  note("Waiting for a minute from which the measurement includes an hour's deliveries.");
  do await untilNextMinute();
  while (minutes < 60 && minutesLeftInHour() + BUSY_MINUTES > minutes);

  note(`Measuring for ${minutes} minutes.`);
  for (let minute = 1; minute < minutes - 2; minute += EXCURSION_PAUSE_MINUTES) excursionsMs.push(thisMinuteMs() + minute * MINUTE_MS);
  // Each member downloads the blocks of all key trades. A fleet of 200 machines has one every three hours.
  const keyTrade = addMachine(alarming, 'further');
  const hours = Promise.all([resting, four, twelve].map(countHour));
  const [bytes, seconds] = await Promise.all([hours, timeAlarms(maker, alarming, excursionsMs), keyTrade]);
  const forgotten = sum([makerSite, ...customers.map(({ site }) => site)].map((site) => site.forgottenPackets()));
  end.abort();

  const [atRest = '', ...withMachines] = bytes.map((each) => size(each * MONTH_HOURS));
  figure('A month of traffic at rest', atRest, '', '170 MB');
  figure('A month of traffic with 4 / 12 machines', withMachines.join(' / '), '', '230 MB with four');
  const slowest = `${Math.max(...seconds).toFixed(1)} s, the slowest of ${seconds.length}`;
  print('From the end of a row outside its range until the alarm, behind two NATs', slowest, '', '120 s');
  console.log(`Packets that a NAT has dropped: ${forgotten}`);
  await Promise.all(writers);
  await Promise.all([maker, ...customers.map((customer) => customer.run)].map(({ stop }) => stop()));
}

await enableQuickProofs();
const programs = new Programs(mkdtempSync(join(tmpdir(), 'vouchsafe-traffic-')));
await programs.within(90, () => run(programs)).finally(() => programs.stop());
rmSync(programs.folder, { recursive: true });
