/** Follows an owner's feed from its plan to its retention: commands, closing, late readings, a new version and a restored backup. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { feedDocument } from '../../../core/features/feeds/selling/records.ts';
import { confirmClock } from '../../../core/platform/hosting/clock-jumps.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { datasetDocument } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { jumpDate } from '../../kit/runner/shifted-clock.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

vi.setConfig({ testTimeout: 600_000, hookTimeout: 600_000 });
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
const firstMs = (Math.floor(Date.now() / HOUR_MS) - 12) * HOUR_MS;
const at = (hour: number) => new Date(firstMs + hour * HOUR_MS).toISOString();
const patiently = { timeout: 150_000, interval: 300 };
const name = 'press';

let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let port = 0;
let token = '';
let link = '';
const faults: string[] = [];

const host = { notify: () => undefined, log: (line: string) => void faults.push(line), logHealth: () => undefined, translate: english };

async function start(openHome: OpenHome): Promise<MemberProgram> {
  const program = await openProgram(openHome, host);
  await program.begin();
  return program;
}

/** Writes three rows into each of these hours. */
async function write(fields: string, ...hours: number[]): Promise<void> {
  const body = hours.flatMap((hour) => [0, 600, 1200].map((second) => `m ${fields} ${Date.parse(at(hour)) / 1000 + second}`)).join('\n');
  const sent = { method: 'POST', headers: { authorization: `Token ${token}` }, body };
  expect((await fetch(`http://127.0.0.1:${port}/api/v2/write?precision=s`, sent)).status).toBe(204);
}

const run = (...args: string[]) => vouchsafe([...args, '--home', join(net.folder, 'owner')], { passphrase: net.lock.passphrase });
async function cli(...args: string[]) {
  const { code, output, errors } = await run(...args, '--json');
  expect(code, errors).toBe(0);
  return JSON.parse(output);
}

const periods = async () => (await owner.call('feed.periods', { name })).items.toReversed();
const states = async (count: number) => (await periods()).slice(0, count).map(({ state }) => state);
const reach = (...expected: string[]) => vi.waitFor(async () => expect(await states(expected.length)).toEqual(expected), patiently);
const periodDatasets = async () => (await owner.member.openHome.records(datasetDocument)).filter(({ ofFeed }) => ofFeed);

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await start(net.owner);
  buyer = await openProgram(net.buyer, host);
  port = await freePortsInARow(1);
  token = (await owner.call('source.add', { name: 'plant', url: `influx://127.0.0.1:${port}` })).token ?? '';
  await write('heat=20.5,load=3i', 0, 4);
  await write('heat=140,load=3i', 1);
  await write('heat=21', 2);
  await owner.close();
});

afterAll(async () => {
  await Promise.all([owner.close(), buyer.close()]);
  await net.end();
});

test('the commands plan, add and show a feed, and import a time range', async () => {
  const add = [
    'feed',
    'add',
    name,
    '--source',
    'plant',
    '--columns',
    'm.heat=heat',
    'm.load=m.load',
    '--unit',
    'heat=°C',
    '--price',
    '0.1',
  ];
  const rules = ['--between', 'heat=-5..100', '--check-on-delivery', '--grace', '0s', '--wait', '1d', '--keep-days', '2'];
  const plan = await cli(...add, '--period', '1h', ...rules, '--dry-run');
  expect(plan.periods.map(({ state }: { state: string }) => state)).toEqual(['waiting', 'outside', 'waiting', 'no-data', 'waiting']);
  expect((await run(...add, '--period', '15min', '--keep-days', '100', '--dry-run')).code).toBe(0);
  expect((await run(...add, '--period', '1h', '--description', 'x'.repeat(3000))).errors).toContain('description of 2000');
  expect(await cli('feed', 'list')).toEqual([]);
  ({ link } = await cli(...add, '--period', '1h', ...rules, '--licence', 'CC-BY-4.0'));
  expect((await buyer.call('listing.get', { listing: link })).priced).toMatchObject({ version: 1, preview: null });
  const shown = await run('feed', 'show', name);
  expect(shown.output).toContain(`${at(3)}  no-data`);
  expect(shown.errors).toContain('vouchsafe run');
  expect(await cli('source', 'import', 'plant', '--from', at(0), '--to', at(2))).toMatchObject({ rows: 6 });
  expect(await cli('feed', 'pause', name)).toMatchObject({ state: 'paused' });
});

test('periods close, history fills a gap, and nothing is recorded without a subscriber', async () => {
  owner = await start(await net.reopen('owner'));
  await reach('open', 'open', 'open', 'no-data', 'open');
  await expect(owner.call('source.remove', { name: 'plant' })).rejects.toThrow('feed');
  await owner.call('feed.resume', { name, skipsPaused: false });
  await reach('waiting', 'outside', 'waiting', 'no-data', 'open');
  await write('heat=22', 3);
  await reach('waiting', 'outside', 'waiting', 'waiting', 'open');
  await owner.close();
  await saveBackup(await openForBackup(join(net.folder, 'owner'), net.lock), join(net.folder, 'backup'), net.lock.passphrase, {
    cost: cheapCost,
    readings: false,
  });
  owner = await start(await net.reopen('owner'));
  expect((await periodDatasets()).map(({ state }) => state)).toEqual(Array(4).fill('imported'));
  expect((await owner.call('dataset.list', {})).total).toBe(1);
});

const sendRow = (fields: string, hour: number, second: number) =>
  sendLines({ port, token }, `m ${fields} ${Date.parse(at(hour)) / 1000 + second}`);

test.each([
  ['period-', 1, 4],
  ['dataset-', 1, 5],
  ['period-', 2, 6],
  ['deleting-', 1, 4],
])('a period takes a late reading although the program dies at the write of %s number %i', async (prefix, count, rows) => {
  const { documents } = owner.member.openHome;
  const save = documents.save.bind(documents);
  const logged = faults.length;
  let left = count;
  vi.spyOn(documents, 'save').mockImplementation((document, ...rest) => {
    if (document.name.startsWith(prefix)) left--;
    return left > 0 ? save(document, ...rest) : Promise.reject(new Error('killed'));
  });
  // The last case needs a dataset that the name of its period's document hides.
  const hour = prefix === 'deleting-' ? 0 : 1;
  await sendRow('heat=22', hour, rows);
  await expect.poll(() => left, patiently).toBeLessThan(1);
  await owner.close();
  faults.length = logged;
  owner = await start(await net.reopen('owner'));
  await expect.poll(async () => (await periods())[hour], patiently).toMatchObject({ rows, late: 0 });
  await expect.poll(periodDatasets, patiently).toHaveLength(4);
});

test('a period takes corrected readings, which the backup lacks', async () => {
  const ids = async () => (await periodDatasets()).map(({ datasetId }) => datasetId);
  const before = await ids();
  await write('heat=22', 2);
  await expect.poll(ids, patiently).not.toEqual(expect.arrayContaining(before));
  await reach('waiting', 'outside', 'waiting', 'waiting', 'open');
});

test('a subscriber gets a series that has no readings, and keeps its price after a new listing version', async () => {
  const path = join(net.folder, 'table.csv');
  const times = { fromMs: firstMs + HOUR_MS, untilMs: firstMs + 5 * HOUR_MS + DAY_MS };
  const terms = (await owner.call('feed.get', { name })).terms?.hash;
  await buyer.call('subscription.add', { listing: link, terms, budget: String(10n ** 18n), ...times, path, pseudonymIndex: 0 });
  const subscribers = async () => (await owner.call('feed.get', { name })).subscribers;
  await vi.waitFor(async () => expect(await subscribers()).toMatchObject([{ openOffers: 1 }]), patiently);
  // The offered period is uploaded and not sold. It takes no reading, before or after a restart.
  await sendRow('heat=99', 2, 5);
  await expect.poll(async () => (await periods())[2], patiently).toMatchObject({ state: 'waiting', rows: 3, late: 1 });
  await owner.close();
  owner = await start(await net.reopen('owner'));
  const changed = await owner.call('feed.change', {
    name,
    price: String(10n ** 18n),
    addColumns: [{ series: 'm.flow', title: 'm.flow', unit: 'L/s' }],
  });
  expect(changed.version).toBe(2);
  await write('heat=23,flow=1.5', 5);
  // The subscriber is away and gets no second offer, but the period is recorded.
  const recorded = async () => (await periodDatasets()).filter(({ state }) => state === 'ready');
  await vi.waitFor(async () => expect(await recorded()).toHaveLength(2), patiently);
  await buyer.begin();
  await reach('waiting', 'outside', 'sold', 'sold', 'sold', 'open');
  expect((await owner.call('feed.get', { name })).earned).toBe(String(3n * 10n ** 17n));
  await vi.waitFor(() => expect(readFileSync(path, 'utf8').trim().split('\n')).toHaveLength(10), patiently);
});

test('a restored backup adopts the records of the lost home, and closes no period again', async () => {
  const recorded = async () =>
    (await periodDatasets()).flatMap((work) => (work.state === 'ready' ? `${work.name} ${work.datasetId} ${work.headerHash}` : []));
  const before = await recorded();
  expect(before).toHaveLength(3);
  await owner.close();
  await restoreBackup(join(net.folder, 'backup'), net.lock.passphrase, join(net.folder, 'restored'), net.lock);
  owner = await start(await net.reopen('restored'));
  await vi.waitFor(async () => expect(await recorded()).toEqual(before), patiently);
  const [feed] = await owner.member.openHome.records(feedDocument);
  expect(feed?.keepAllUntilMs).toBeGreaterThan(firstMs + 7 * DAY_MS);
  await write('heat=50', 4, 6);
  await vi.waitFor(async () => expect((await periods())[4]).toMatchObject({ state: 'sold', late: 3, rows: 3, reason: null }), patiently);
  // The new journal lacks the other readings of this period.
  for (const second of [1, 2, 3, 4]) await sendRow('heat=50,load=1i', 0, second);
  await expect.poll(async () => (await periods())[0], patiently).toMatchObject({ state: 'waiting', rows: 3, late: 8 });
  expect(await periodDatasets()).toHaveLength(5);
  await vi.waitFor(async () => expect((await owner.call('feed.get', { name })).obstacle?.code).toBe('FEED_COLUMN_LOST'), patiently);
  const repaired = await owner.call('feed.change', { name, addColumns: [{ series: 'm.flow', title: 'm.flow', unit: 'L/s' }] });
  expect(repaired).toMatchObject({ version: 2, price: String(10n ** 18n), obstacle: null });
  expect(faults.filter((line) => !line.startsWith('The owner has changed this feed.'))).toEqual([]);
});

test("after a clock jump, retention waits for the owner's confirmation, and then deletes a period completely", async () => {
  await buyer.close();
  buyer = await openProgram(await net.reopen('buyer'), host);
  await owner.call('feed.pause', { name });
  jumpDate(60 * DAY_MS);
  await net.wait(60 * 86_400);
  await owner.member.openHome.index.catchUp();
  await owner.call('feed.pause', { name });
  await owner.call('feed.end', { name });
  expect(await states(2)).toEqual(['waiting', 'outside']);
  const { output } = await vouchsafe(['clock', 'confirm', '--home', join(net.folder, 'restored'), '--json']);
  expect(JSON.parse(output)).toMatchObject({ jumpedDays: 60 });
  for (const home of net.services.proxies) await confirmClock(home);
  const files = (folder: string) => readdirSync(join(net.folder, 'restored', folder));
  const left = () => files('.').filter((file) => /^(period|delet|dataset|lineage|sale|preview)\w*-/.test(file));
  await vi.waitFor(() => expect(left().map((file) => file.split('-')[0])).toEqual(['dataset', 'lineage']), patiently);
  expect([files('datasets').length, files('ciphertexts')]).toEqual([1, ['download.lock']]);
  expect(await owner.call('source.remove', { name: 'plant' })).toEqual({});
  await expect(owner.call('feed.resume', { name, skipsPaused: false })).rejects.toMatchObject({ code: 'FEED_ENDED' });
});
