/**
 * Opens what the release c9ea441 made. Ada sells the feed "Pump 3" to Carl and to Bea's app, and that app sells the feed "Oven" to Carl.
 * The archive has no proving keys, so each subscription has one offer that was made while its buyer was away.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { commitPath } from '../../../core/features/feeds/tables/delta-log.ts';
import { passphrase, type ReleasedHomes, type ShownCommand, startReleasedHomes } from '../../kit/released/released-homes.ts';
import { changeLock, cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

interface Contents {
  /** The start of both feeds. */
  readonly firstSeconds: number;
  readonly sources: Readonly<Record<'pump' | 'oven', InfluxSource>>;
  /** Carl's running subscriptions. */
  readonly subscriptions: Readonly<Record<'pump' | 'oven', string>>;
  readonly partOffer: string;
  readonly commands: readonly ShownCommand[];
}

const patiently = { timeout: 300_000, interval: 500 };
let homes: ReleasedHomes<Contents>;

const textOf = (name: string) => readFileSync(homes.at(name), 'utf8');
const withoutTimes = (name: string) => textOf(name).match(/(?<=,).+/g);
const secondsAt = (hour: number) => homes.contents.firstSeconds + hour * 3600;
const writeInto = (feed: 'pump' | 'oven', name: string, home = 'carl') =>
  homes.json(home, 'subscription', 'change', homes.contents.subscriptions[feed], '--into', homes.at(name));

/** Returns the pressures that the pump sent in these hours. */
function pressuresSent(...hours: number[]): number[] {
  const all = (textOf('pump.lines').match(/(?<=pressure=)[\d.]+/g) ?? []).map(Number);
  return hours.flatMap((hour) => all.slice(60 * hour, 60 * (hour + 1)));
}

/** Reads the files that the log of the Delta table names. */
async function pressuresInTable(): Promise<number[]> {
  const pressures: number[] = [];
  const commits = readdirSync(homes.at('table', '_delta_log')).filter((name) => name.endsWith('.json'));
  for (const version of commits.keys()) {
    const name = /period-\d+\.parquet/.exec(readFileSync(commitPath(homes.at('table'), version), 'utf8'))?.[0] ?? '';
    const rows = await parquetReadObjects({ file: await asyncBufferFromFile(homes.at('table', name)) });
    pressures.push(...rows.map(({ pressure }) => pressure));
  }
  return pressures;
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-c9ea441.tar.zst');
  await changeLock(homes.at('gateway'), { passphrase: 'delegate-passphrase-of-fixture' }, { passphrase, cost: cheapCost });
});
afterAll(() => homes.end());

test('the commands show the same data as in 0.1.0', () => homes.expectSameResults(homes.contents.commands));

test('the backups restore the feed, the subscription, the part and the delegate', async () => {
  const [ada = '', carl = '', gateway = ''] = await Promise.all(['ada', 'carl', 'gateway', 'pkg'].map(homes.restore));
  expect(await homes.json(ada, 'feed', 'list')).toMatchObject([{ name: 'Pump 3', state: 'running' }]);
  await writeInto('pump', 'restored.csv', carl);
  expect(textOf('restored.csv')).toBe(textOf('table.csv'));
  await homes.run(carl, 'purchase', 'export', homes.contents.partOffer, homes.at(carl, 'part.csv'));
  expect(textOf(`${carl}/part.csv`)).toBe(textOf('part.csv'));
  expect(await homes.json(gateway, 'identity', 'show')).toMatchObject({ state: 'delegate' });
});

test('a table gets the period that an earlier subscription paid for before a column was added', async () => {
  expect(withoutTimes('oven.csv')).toEqual(['heat,fan', '201,11']);
  expect(await writeInto('oven', 'oven.csv')).toMatchObject({ notInTable: 0 });
  expect(withoutTimes('oven.csv')).toEqual(['heat,fan', '201,11', '200,']);
});

test('the subscriptions buy their next periods, and continue the Delta table and the CSV files', async () => {
  await writeInto('pump', 'table');
  await homes.keepRunning('carl');
  await expect.poll(pressuresInTable, patiently).toEqual(pressuresSent(1, 2, 4, 5));
  await expect.poll(() => withoutTimes('oven.csv'), patiently).toEqual(['heat,fan', '201,11', '200,', '202,12']);
  expect(await writeInto('pump', 'table.csv')).toMatchObject({ state: 'running', paid: 4, spent: '2', warnings: [] });
  // The subscription also tries to replace its request, which names no key. That needs the proving key, which this archive lacks.
  const obstacle = async () => (await homes.json('carl', 'subscription', 'show', homes.contents.subscriptions.pump)).obstacle;
  await expect.poll(obstacle, patiently).toMatchObject({ code: 'NOT_FOUND' });
  expect(withoutTimes('table.csv')?.slice(1).map(Number.parseFloat)).toEqual(pressuresSent(1, 2, 4, 5));
});

test('the buyer is told of a paid period that a new table cannot get', async () => {
  const { oven } = homes.contents.subscriptions;
  const { periods } = await writeInto('oven', 'oven.csv');
  await homes.run('carl', 'purchase', 'delete', periods[0].offerId);
  const reason = 'The data of this purchase is deleted from this computer.';
  expect((await writeInto('oven', 'new.csv')).warnings).toContain(`Your table lacks 1 of the delivered periods. ${reason}`);
  expect(await homes.run('carl', 'subscription', 'show', oven)).toContain(`delivered, not in the table  1 row  ${reason}`);
});

test("the app's subscription buys its next period, and its feed closes a new one", async () => {
  const { call, close } = await homes.openApp('delegate');
  onTestFinished(close);
  await expect.poll(() => call('subscription.list', {}), patiently).toMatchObject([{ title: 'Pump 3', state: 'running', paid: 2 }]);
  await sendLines(homes.contents.sources.oven, `oven heat=203,fan=13 ${secondsAt(3)}`);
  const states = async () => (await call('feed.get', { name: 'Oven' })).recent.slice(0, 4).map(({ state }) => state);
  await expect.poll(states, patiently).toEqual(['sold', 'sold', 'sold', 'waiting']);
});

test('the source takes its old token, the journal keeps its readings, and the feed closes a new period', async () => {
  await homes.keepRunning('ada');
  const lines = Array.from({ length: 60 }, (_, minute) => `pump pressure=3 ${secondsAt(6) + 60 * minute}`);
  await sendLines(homes.contents.sources.pump, lines.join('\n'));
  expect(await homes.run('ada', 'feed', 'show', 'Pump 3')).toContain('earlier version uploaded, which the operator can read');
  const periods = async () => (await homes.json('ada', 'feed', 'show', 'Pump 3')).periods.slice(5, 7);
  await expect.poll(periods, patiently).toMatchObject([
    { state: 'sold', sales: 2 },
    { state: 'waiting', rows: 60 },
  ]);
  expect(await homes.json('ada', 'source', 'show', 'pump')).toMatchObject({ readings: 1080 + 60 });
});
