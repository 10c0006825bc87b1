/** Every view of a machine shows the same state, on the customer's side and on the maker's. The tests build on each other. */
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { type MachineStateView, machineStateLabels } from '../../../core/platform/operations/machine-state.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import type { Person } from '../../kit/feeds/share-scene.ts';

type State = MachineStateView['state'];

const HOUR_MS = 3_600_000;
const patiently = { timeout: 100_000, interval: 2000 };
let fleet: ChannelFleet;

const hourStart = (hour: number) => new Date((fleet.firstHour + hour) * HOUR_MS);
const supplied = (...args: string[]) => fleet.customer.cli('fleet', 'supplied', ...args);
const received = async () => (await fleet.maker.cli('fleet', 'show', 'presses')).machines[0];

function writeReadings(name: string, heat: number, times: readonly Date[]): void {
  const rows = times.map((time) => `${time.toISOString()},${heat}\n`);
  writeFileSync(fleet.scene.at('exports', name), `time,heat\n${rows.join('')}`);
}

/** Waits until each command has the state in its JSON, and then checks the word that it prints. */
async function expectViews(person: Person, commands: readonly [string, ...string[]], state: State): Promise<void> {
  const stateIn = async (command: string) =>
    /"machineState":\{"state":"(.*?)"/.exec(JSON.stringify(await person.cli(...command.split(' '))))?.[1];
  await expect.poll(() => stateIn(commands[0]), patiently).toBe(state);
  for (const command of commands) {
    expect.soft(await stateIn(command), command).toBe(state);
    // A share prints an error that blocks it instead of the word.
    if (command === 'share list') continue;
    const { output } = await person.run(...command.split(' '));
    const lead = command === 'status' ? 'machine ".*": ' : '  ';
    expect.soft(output, command).toMatch(new RegExp(lead + english(machineStateLabels[state]).toLowerCase()));
  }
}

const expectCustomer = (state: State) => expectViews(fleet.customer, ['fleet supplied list', 'status', 'feed list', 'share list'], state);

async function expectMaker(state: State, counts: { working: number; troubled: number }): Promise<void> {
  await expectViews(fleet.maker, ['fleet show presses', 'status', 'subscription list', 'fleet customers presses', 'share list'], state);
  expect(await fleet.maker.cli('fleet', 'list')).toMatchObject([{ stateCounts: { all: 1, ...counts } }]);
}

beforeAll(async () => {
  fleet = await startChannelFleet();
  mkdirSync(fleet.scene.at('exports'));
  writeReadings('log1.csv', 20.5, [hourStart(0), hourStart(1)]);
  writeReadings('log2.csv', 20.5, [new Date(Date.now() - 6000), new Date(Date.now() - 5000)]);
  await fleet.customer.cli('source', 'add', 'files', fleet.scene.at('exports'));
});
afterAll(() => fleet.scene.end());

test('a machine is joining until its maker has added it', async () => {
  await expect.poll(() => fleet.customer.cli('source', 'list'), patiently).toContainEqual(expect.objectContaining({ readings: 4 }));
  await fleet.maker.stop();
  const choice = ['--source', 'files', '--machine', 'press1', '--columns', 'heat=heat', '--unit', 'heat=°C'];
  const { machines } = await fleet.customer.cli('fleet', 'supply', 'presses', ...choice, '--past', '--yes');
  await fleet.customer.cli('feed', 'change', machines[0].feed, '--grace', '1s');
  await expectCustomer('joining');
  expect(await fleet.machine()).toMatchObject({ lastDelivery: null, nextDelivery: null });
});

test('a machine that has sent all its hours works, although it had no readings for most of the shared past', async () => {
  await fleet.maker.start();
  await fleet.maker.cli('fleet', 'customers', 'presses');
  await expect.poll(async () => (await fleet.machine()).delivered, patiently).toBeGreaterThanOrEqual(2);
  await expectCustomer('working');
  await expectMaker('working', { working: 1, troubled: 0 });
  const { lastDelivery, nextDelivery } = await fleet.machine();
  expect(await received()).toMatchObject({ deliveredPercent: 100, lastDelivery });
  expect(Date.parse(nextDelivery) % HOUR_MS).toBe(1000);
  expect((await fleet.customer.run('fleet', 'supplied', 'list')).output).toMatch(/press1 .*up to \d.*next delivery: \d/);
});

test('a value out of range shows only to the maker, whose limit it is', async () => {
  writeReadings('log3.csv', 150.5, [new Date(Date.now() - 2000), new Date(Date.now() - 1000)]);
  await expectMaker('out-of-range', { working: 0, troubled: 1 });
  await expectCustomer('working');
});

test('both sides see that the source folder is gone', async () => {
  renameSync(fleet.scene.at('exports'), fleet.scene.at('moved'));
  await expectCustomer('source-broken');
  await expectMaker('source-broken', { working: 0, troubled: 1 });
  expect(await fleet.machine()).toMatchObject({ nextDelivery: null });
  renameSync(fleet.scene.at('moved'), fleet.scene.at('exports'));
});

test('a machine needs consent to recorded periods, and the history tells its key from its hours', async () => {
  await fleet.maker.cli('fleet', 'change', 'presses', '--record-periods');
  await expectCustomer('needs-consent');
  await supplied('allow-records', 'presses', '--yes');
  writeReadings('log4.csv', 21.5, [hourStart(2), hourStart(3)]);
  const history = () => fleet.customer.cli('history', 'list', '--search', 'Ended.paid');
  const paid = (fields: object) => expect.objectContaining({ machine: 'press1', ...fields });
  const periodFrom = expect.stringContaining(hourStart(2).toISOString().slice(0, 16));
  await expect.poll(history, patiently).toContainEqual(paid({ periodFrom }));
  expect((await history()).at(-1)).toEqual(paid({ isKeyTrade: true }));
});

test('both sides see a pause, also without status messages', async () => {
  await supplied('pause', 'presses', 'press1');
  await fleet.maker.cli('fleet', 'customers', 'presses');
  await expectCustomer('paused');
  await expectMaker('paused', { working: 0, troubled: 0 });
  expect(await received()).toMatchObject({ status: null, health: { state: 'stopped', cause: 'paused' } });
  await supplied('resume', 'presses', 'press1', '--skip-paused');
});

test('a restored machine needs consent until it is confirmed', async () => {
  await fleet.customer.stop();
  // A backup lacks this file, by which a home notices that it was restored.
  rmSync(join(fleet.customer.home, 'share-epoch'));
  await fleet.customer.start();
  await expectCustomer('needs-consent');
  expect(await fleet.customer.cli('feed', 'list')).toMatchObject([{ health: { state: 'stopped', needsAttention: true } }]);
  await supplied('confirm', 'presses');
  await expectCustomer('working');
});
