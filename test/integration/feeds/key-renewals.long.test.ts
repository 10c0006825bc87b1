/** An invited machine keeps sending through restores of each party, and through the renewal of its key. The tests build on each other. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DAY_MS } from '../../../core/base/durations.ts';
import { templateText } from '../../../core/features/feeds/rules/template.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { deliveryIn } from '../../../core/platform/rules/market/delivery-claim.ts';
import { presses } from '../../kit/feeds/channel-fleet.ts';
import { agreeToRecords } from '../../kit/feeds/recorded-periods.ts';
import { type RestorableNetwork, type RunningMember, startRestorableNetwork } from '../../kit/networks/restorable-network.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

const HOUR_MS = 3_600_000;
const patiently = { timeout: 120_000, interval: 500 };
const firstHour = Math.floor(Date.now() / HOUR_MS) - 10;
let network: RestorableNetwork;
let maker: RunningMember;
let customer: RunningMember;
let source: InfluxSource;
let table: string;

const send = (hour: number) => sendLines(source, `press1 t=20 ${(firstHour + hour) * 3600}`);
const hours = async () => (existsSync(table) ? await rowsInTable(table) : []).map(({ time }) => Number(time) / HOUR_MS - firstHour);
const trades = async () => (await network.offers()).map(({ words, state }) => `${deliveryIn(words) ? 'hour' : 'key'} ${state}`).sort();

async function whileStopped(member: RunningMember, work: () => unknown): Promise<void> {
  await member.stop();
  await work();
  await member.start();
}

beforeAll(async () => {
  network = await startRestorableNetwork();
  maker = await network.join('maker', entityRoles.consumer);
  customer = await network.join('customer', entityRoles.owner);
  await Promise.all([maker.start(), customer.start()]);
  table = join(network.folder, 'table');
  await maker.call('fleet.create', { name: 'presses', template: templateText(presses), path: table, recordsPeriods: true });
  const { code } = await maker.call('customer.invite', { name: 'presses', customer: 'Acme' });
  const { path } = await maker.call('customer.save', { name: 'presses', customer: 'Acme', path: join(network.folder, 'invitation') });
  await customer.call('supply.accept', { invitation: readFileSync(path, 'utf8'), code });
  const port = await freePortsInARow(1);
  const { token } = await customer.call('source.add', { name: 'hall', url: `influx://127.0.0.1:${port}` });
  source = { port, token: token ?? '' };
  await send(0);
  const columns = [{ title: 'heat', series: 'press1.t', unit: '°C' }];
  const { machines } = await customer.call('supply.add', { supply: 'presses', machine: 'press1', source: 'hall', columns, fromMs: 0 });
  for (const { feed } of machines) await customer.call('feed.change', { name: feed, graceSeconds: 1 });
});
afterAll(() => network.end());

test('a key trade that a restored network has lost is repeated, and no hour is sold meanwhile', async () => {
  await agreeToRecords(customer, 'presses', 'press1');
  await expect.poll(hours, patiently).toEqual([0]);
  await expect.poll(trades, patiently).toEqual(['hour paid']);
  await network.backUp();
  await whileStopped(customer, async () => {
    customer.backUp();
    await maker.call('fleet.into', { name: 'presses', recordsPeriods: false });
    await whileStopped(maker, maker.backUp);
  });
  await expect.poll(trades, patiently).toEqual(['hour paid', 'key paid']);
  await send(1);
  await expect.poll(hours, patiently).toEqual([0, 1]);

  await whileStopped(customer, () => whileStopped(maker, network.restore));
  await expect.poll(trades, patiently).toEqual(['hour paid', 'key paid']);
  await send(2);
  await expect.poll(hours, patiently).toEqual([0, 1, 2]);
  expect(await trades()).toEqual(['hour paid', 'key paid']);
});

test('homes from before the key trade use its key, without a further trade', async () => {
  await whileStopped(maker, maker.restore);
  await whileStopped(customer, () => {
    customer.restore();
    // No backup holds this file.
    rmSync(join(customer.home, 'share-epoch'));
  });
  await expect.poll(() => customer.call('supply.confirm', { supply: 'presses', sinceBackup: true }), patiently).toBeDefined();
  await send(3);
  await expect.poll(hours, patiently).toEqual([0, 1, 2, 3]);
  expect(await trades()).toEqual(['hour paid', 'key paid']);
});

test('the next request gets a new key, which carries the hours after the old one has lapsed', async () => {
  network.skip(26 * DAY_MS);
  await expect.poll(trades, patiently).toEqual(['hour paid', 'key paid', 'key paid']);
  network.skip(3 * DAY_MS);
  await send(29 * 24);
  await expect.poll(hours, patiently).toEqual([0, 1, 2, 3, 29 * 24]);
  expect(network.faults).toEqual([]);
});
