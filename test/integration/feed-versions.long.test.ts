/** An owner promises completeness, corrects the feed and is restored. The subscriber and the network are c9ea441, with real proofs. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Service, serve } from '../kit/command-line.ts';
import { HOUR_MS } from '../kit/feed-scene.ts';
import { type InfluxSource, sendLines } from '../kit/line-protocol.ts';
import { releasedCheckout } from '../kit/released-program.ts';
import { freePortsInARow, storyServices } from '../kit/story-network.ts';
import { admit, type Member, memberAt, typist } from '../kit/typing-member.ts';

const current = { passphrase: 'a passphrase of a test' };
const released = { ...current, checkout: await releasedCheckout('c9ea441') };
const patiently = { timeout: 600_000, interval: 2000 };
const firstMs = (Math.floor(Date.now() / HOUR_MS) - 10) * HOUR_MS;
const at = (hour: number, minute = 0) => new Date(firstMs + hour * HOUR_MS + minute * 60_000).toISOString();
const folder = mkdtempSync(join(tmpdir(), 'feed-versions-'));
const network = join(folder, 'network');
const backup = join(folder, 'backup');
const table = join(folder, 'press.csv');

const running = new Map<string, Service>();
let owner: Member;
let buyer: Member;
let source: InfluxSource;

const startNetwork = async () => running.set('network', await serve(['network', 'start', '--home', network], storyServices, released));
const startOwner = async () => running.set('owner', await serve(['run', '--home', owner.home], 1, current));
async function stop(name: string): Promise<void> {
  await running.get(name)?.stop();
  running.delete(name);
}

function send(hour: number, heat: number, minutes = 60) {
  const lines = Array.from({ length: minutes }, (_, minute) => `press heat=${heat} ${Date.parse(at(hour, minute)) / 1000}`);
  return sendLines(source, lines.join('\n'));
}
const periods = async (name: string) => (await owner.types('feed', 'show', name, '--coverage')).periods.slice(0, 3);

beforeAll(async () => {
  await typist(released)('network', 'create', '--home', network, '--first-port', '0');
  await startNetwork();
  owner = await admit(network, released, 'Ada', current);
  buyer = await admit(network, released, 'Carl', released);
});
afterAll(async () => {
  for (const name of ['owner', 'buyer', 'network']) await stop(name);
  rmSync(folder, { recursive: true, force: true });
});

test('a released subscriber gets only the periods that meet its own version', async () => {
  await startOwner();
  const port = await freePortsInARow(1);
  source = { port, token: (await owner.types('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  await send(0, 60, 40);
  await send(1, 120);
  const columns = ['--source', 'press', '--columns', 'press.heat=heat', '--period', '1h', '--grace', '1s', '--price', '0.5'];
  const promise = ['--between', 'heat=0..100', '--coverage', '95', '--max-gap', '5m'];
  const { link } = await owner.types('feed', 'add', 'Pres', ...columns, ...promise);
  await expect
    .poll(() => periods('Pres'), patiently)
    .toMatchObject([
      { state: 'outside', coverage: 66.6, reason: expect.stringContaining(at(0, 39)) },
      { state: 'outside', columns: [{ gapProof: 'proved' }, { values: 60, coverageProof: 'proved' }] },
      { state: 'no-data' },
    ]);
  running.set('buyer', await serve(['run', '--home', buyer.home], 1, released));
  await buyer.types('subscription', 'add', link, '--budget', '5', '--from', at(0), '--until', at(100), '--into', table);
  await expect.poll(() => owner.types('feed', 'show', 'Pres'), patiently).toMatchObject({ subscribers: [{ version: 1 }] });
  await stop('owner');
  cpSync(owner.home, backup, { recursive: true });

  expect(await owner.types('feed', 'change', 'Pres', '--keep-days', '30')).toMatchObject({ version: 1, keepDays: 30 });
  const correction = ['--name', 'Press', '--between', 'heat=50..150', '--coverage', '60', '--no-max-gap'];
  expect(await owner.types('feed', 'change', 'Pres', ...correction)).toMatchObject({ name: 'Press', version: 2, keepDays: 30 });
  await startOwner();
  await send(2, 20);
  await expect.poll(() => [...new Set(readFileSync(table, 'utf8').match(/(?<=,).+/g))], patiently).toEqual(['heat', '20']);
  await expect
    .poll(() => periods('Press'), patiently)
    .toMatchObject([{ state: 'waiting' }, { state: 'waiting' }, { state: 'sold', reason: expect.stringContaining('falls to 20') }]);
  expect(await owner.types('feed', 'show', 'Press')).toMatchObject({ earned: '0.5', obstacle: null, subscribers: [{ openOffers: 0 }] });
});

test('a restored owner adopts the newer version, also after it has changed the price offline', async () => {
  for (const name of ['owner', 'buyer', 'network']) await stop(name);
  owner = memberAt(backup, current);
  await owner.types('feed', 'change', 'Pres', '--price', '2');
  await startNetwork();
  await startOwner();
  const promise = { between: [{ low: '50', high: '150' }], coverage: 60, maxGapSeconds: null };
  await expect.poll(() => owner.types('feed', 'list'), patiently).toMatchObject([{ name: 'Press', version: 3, price: '2', promise }]);
  expect((await periods('Press'))[0]).toMatchObject({ state: 'waiting' });
});
