/** An owner's program builds larger periods than its feed lists. The subscriber takes none of them. */

import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import type { MadeTable } from '../../../core/dataset/readings/table-of-readings.ts';
import { ClosedPeriods } from '../../../core/features/feeds/selling/closed-periods.ts';
import { ProxyClient } from '../../../core/platform/clients/proxy.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { loadAllPurchases } from '../../../core/trade/buyer/purchases.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const fromMs = (Math.floor(Date.now() / HOUR_MS) - 3) * HOUR_MS;
const patiently = { timeout: 120_000, interval: 250 };

const download = vi.spyOn(ProxyClient.prototype, 'downloadCiphertext');
/** Storage nodes download too, when they copy a file from each other. */
const buyersDownloads = () => download.mock.calls.filter(([{ destination }]) => destination.startsWith(net.buyer.home));
const { addDataset } = ClosedPeriods.prototype;
let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let source: InfluxSource;

const ignore = () => undefined;
const open = (openHome: OpenHome) => openProgram(openHome, { notify: ignore, log: ignore, logHealth: ignore, translate: english });

/** Gives a table one row for each note, and a further column with the notes. */
function withNotes({ columns }: MadeTable, notes: string[]): MadeTable {
  const times = BigInt64Array.from(notes, (_, row) => BigInt(fromMs / 1000 + row));
  return {
    columns: [...columns, { kind: 'text', title: 'note', unit: '', decimals: 0, rounded: false }],
    rows: notes.length,
    cells: [times, times.map(() => 205n), notes],
  };
}

/** Subscribes to a new feed with a row for each minute, whose first period has these notes. Returns a reader of the subscription. */
async function deliver(name: string, notes: string[], price = 0n, admits: 'all' | 'link' = 'all') {
  vi.spyOn(ClosedPeriods.prototype, 'addDataset').mockImplementation(function (this: ClosedPeriods, feed, period, table) {
    return addDataset.call(this, feed, period, withNotes(table, notes));
  });
  download.mockClear();
  await sendLines(source, `${name} heat=20.5 ${fromMs / 1000}\n${name} heat=20.5 ${(fromMs + HOUR_MS) / 1000}`);
  const periods = { periodSeconds: 3600, every: { ms: 60_000, take: 'mean' }, fromMs, graceSeconds: 1, waitSeconds: 86_400 } as const;
  const terms = { price: String(price), admits, checkOnDelivery: true, pseudonymIndex: 0 } as const;
  const columns = [{ series: `${name}.heat` }];
  const { link } = await owner.call('feed.add', { name, source: 'plant', columns, between: [], ...periods, ...terms });
  const { subscriptionId } = await buyer.call('subscription.add', {
    listing: link,
    fromMs,
    untilMs: fromMs + 9 * HOUR_MS,
    ...(price > 0n && { budget: String(price) }),
    pseudonymIndex: 0,
  });
  return {
    shown: () => buyer.call('subscription.get', { subscriptionId }, commandOptions),
    stop: () => buyer.call('subscription.stop', { subscriptionId }),
  };
}

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await open(net.owner);
  buyer = await open(net.buyer);
  await Promise.all([owner.begin(), buyer.begin()]);
  const port = await freePortsInARow(1);
  source = { port, token: (await owner.call('source.add', { name: 'plant', url: `influx://127.0.0.1:${port}` })).token ?? '' };
});
afterAll(async () => {
  await Promise.all([owner.close(), buyer.close()]);
  await net.end();
});

test('a full period with a column of a later version arrives', async () => {
  const { shown } = await deliver('honest', Array(60).fill('running'));
  await expect.poll(shown, patiently).toMatchObject({ paid: 1 });
  expect(buyersDownloads()).not.toEqual([]);
});

test.each([
  ['rows', Array(61).fill('running')],
  ['bytes', Array.from({ length: 60 }, () => randomBytes(45_000).toString('base64'))],
])('a period with too many %s is neither downloaded nor bought', async (name, notes) => {
  const { shown, stop } = await deliver(name, notes);
  await expect.poll(async () => JSON.stringify(await shown()), patiently).toMatch(/are agreed|"paid":1/);
  expect(await shown()).toMatchObject({ paid: 0 });
  expect(buyersDownloads()).toEqual([]);
  await stop();
});

test('a small file that unpacks to too many bytes is refused', async () => {
  const { shown } = await deliver('packed', Array(60).fill('x'.repeat(60_000)));
  await expect.poll(async () => JSON.stringify(await shown()), patiently).toMatch(/"paused"|"paid":1/);
  expect(await loadAllPurchases(net.buyer)).toContainEqual(expect.objectContaining({ reason: 'the table is larger than agreed' }));
});

test('an owner who states too few rows is found at fault', async () => {
  vi.spyOn(await net.owner.tables, 'extent').mockResolvedValue({ rows: 60, period: null });
  await deliver('understated', Array(61).fill('running'), 10n ** 18n, 'link');
  const atFault = expect.objectContaining({ outcome: 'at-fault', hadComplaint: true });
  await expect.poll(() => loadAllPurchases(net.buyer), patiently).toContainEqual(atFault);
});
