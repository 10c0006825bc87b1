/**
 * Opens what the release 61c4464 made: the nodes of Alder and Birch, Ada's feed "North meter", and Carl's subscription to it.
 * The archive has no proving keys, so Ada offered hour 13 while Carl was away. The nodes' keys have a cheap passphrase hash.
 * The tests build on each other.
 */
import { globSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { DeltaLog } from '../../../core/features/feeds/tables/delta-log.ts';
import { folderStore } from '../../../core/features/feeds/tables/folder-store.ts';
import { type Service, vouchsafe } from '../../kit/commands/command-line.ts';
import { startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { passphrase, type ReleasedHomes, type ShownCommand, startReleasedHomes } from '../../kit/released/released-homes.ts';
import { startBroker } from '../../kit/sources/broker.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

interface Contents {
  /** The start of the feed's hour 0. */
  readonly firstSeconds: number;
  readonly brokerPorts: { readonly ada: number };
  readonly subscriptionId: string;
  readonly commands: readonly ShownCommand[];
}

const lock = { passphrase };
const patiently = { timeout: 300_000, interval: 500 };
let homes: ReleasedHomes<Contents>;
let alder: TestNode;
let birch: TestNode;
let archivedLog: DeltaLog;

const textOf = (name: string) => readFileSync(homes.at(name), 'utf8');
const secondsAt = (hour: number) => homes.contents.firstSeconds + hour * 3600;
const timeAt = (hour: number) => new Date(secondsAt(hour) * 1000).toISOString();
const ledgersIn = (home: string) => globSync('validators/*/ledger*', { cwd: homes.at(home) });
const readLog = () => DeltaLog.read(folderStore(homes.at('table')));

async function startNodes(folder: string): Promise<Service> {
  [alder, birch] = await Promise.all([startTestNode(folder, 'Alder', { lock }), startTestNode(folder, 'Birch', { lock })]);
  return { stop: stopNodes };
}

async function stopNodes(): Promise<void> {
  await Promise.all([alder.stop(), birch.stop()]);
}

/** The released program exported the hours before 13. */
async function expectSameExport(home: string): Promise<void> {
  await homes.run(home, 'subscription', 'export', homes.contents.subscriptionId, homes.at(`${home}.csv`), '--until', timeAt(13));
  expect(textOf(`${home}.csv`)).toBe(textOf('export.csv'));
}

/** Returns the north meter's readings without hour 2, which missed its coverage. */
function rowsSold(): object[] {
  const messages = textOf('meters.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const sold = messages.filter(({ bay, taken }) => bay === 'north' && (taken < secondsAt(2) || taken >= secondsAt(3)));
  return sold.map(({ taken, flow }) => ({ time: new Date(taken * 1000), flow }));
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-61c4464.tar.zst', startNodes);
  archivedLog = await readLog();
});
afterAll(() => homes.end());

test('both nodes start, and the commands show the same data as in 0.2.0', async () => {
  const working = { state: 'working', validators: { running: 6 }, storage: { running: 2 } };
  await expect.poll(() => homes.json('alder', 'node', 'status'), patiently).toMatchObject({ companies: [working, working] });
  // Carl's home remembers where its table was made.
  await homes.run('carl', 'subscription', 'change', homes.contents.subscriptionId, '--into', homes.at('table'));
  await homes.expectSameResults(homes.contents.commands);
});

test('each node keeps one of its six ledgers', async () => {
  for (const home of ['alder', 'birch']) await expect.poll(() => ledgersIn(home), patiently).toHaveLength(1);
});

test("the members' backups restore the name, the feed and the deliveries", async () => {
  const [ada = '', carl = ''] = await Promise.all(['ada', 'carl'].map(homes.restore));
  expect(await homes.json(ada, 'identity', 'show')).toMatchObject({ names: [{ name: 'Müller Metering Ltd', state: 'confirmed' }] });
  expect(await homes.json(ada, 'feed', 'show', 'North meter')).toMatchObject({ version: 2, promise: { coverage: 90, maxGapSeconds: 300 } });
  await expectSameExport(carl);
});

test('the subscription buys its next period and continues the compacted table, and the export stays the same', async () => {
  await homes.keepRunning('carl');
  await expect.poll(() => rowsInTable(homes.at('table')), patiently).toEqual(rowsSold());
  const log = await readLog();
  expect(log.metaData).toEqual(archivedLog.metaData);
  expect([...log.files.keys()]).toEqual([...archivedLog.files.keys(), expect.any(String)]);
  const subscription = () => homes.json('carl', 'subscription', 'show', homes.contents.subscriptionId);
  await expect.poll(subscription, patiently).toMatchObject({ paid: 13, spent: '6.7', compact: true, notInTable: 0 });
  await expectSameExport('carl');
});

test("the export of the subscription in Bea's app stays the same", async () => {
  const { call, close } = await homes.openApp('delegate');
  onTestFinished(close);
  const subscriptionId = (await call('subscription.list', {}))[0]?.subscriptionId ?? '';
  await call('subscription.export', { subscriptionId, untilMs: secondsAt(13) * 1000, format: 'csv', path: homes.at('app.csv') });
  expect(textOf('app.csv')).toBe(textOf('app-export.csv'));
});

test('a message rule from 0.2.0 puts new messages into the existing series', async () => {
  const broker = await startBroker({ port: homes.contents.brokerPorts.ada });
  onTestFinished(broker.close);
  await Promise.all([broker.subscribed(), homes.keepRunning('ada')]);
  await broker.publish('hall/meters', JSON.stringify({ bay: 'north', taken: secondsAt(14), grade: 'C', flow: 9 }));
  await broker.publish('hall/meters', JSON.stringify({ bay: 'north', taken: secondsAt(15), grade: 'A', flow: 4.25 }));
  const north = expect.objectContaining({ name: 'hall/meters.flow north', readings: 820 + 1, last: '4.25' });
  await expect
    .poll(() => homes.json('ada', 'source', 'show', 'hall'), patiently)
    .toMatchObject({ seriesCount: 6, series: expect.arrayContaining([north]), lastAt: timeAt(15), setAside: [{ count: 40 + 1 }] });
});

test("the restored node takes Birch's place, and the two companies make a payment", async () => {
  const { address } = birch;
  // Alder must restart too (docs/operate/companies.md#a-computer-is-lost).
  await stopNodes();
  const restored = await homes.restore('birch');
  expect(ledgersIn(restored)).toHaveLength(1);
  await alder.start();
  birch = await startTestNode(homes.at(), 'Birch', { home: homes.at(restored), lock });
  expect(birch.address).toBe(address);
  const resumed = () => birch.events.filter(({ data }) => String(data?.line).includes('resumed signing'));
  await expect.poll(resumed, patiently).toHaveLength(6);

  const payee = async () => (await homes.json('ada', 'identity', 'show')).pseudonyms[1];
  const payment = ['network', 'fund', (await payee()).address, '3'];
  expect((await vouchsafe([...payment, '--home', alder.home], lock)).errors).toMatch(/AUTHORITIES_WAITING.*Do not send the coins again/s);
  await homes.run(restored, ...payment);
  await expect.poll(payee, patiently).toMatchObject({ coins: '3' });
});
