/** Two members trade on the command line while `vouchsafe run` holds their homes. The tests build on each other. */
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { changeNodes } from '../../../core/program/operator/changes/chain-node-change.ts';
import { type CliMember, draft, memberAt, sell } from '../../kit/commands/cli-member.ts';
import { begin, type Run, vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';

const patience = { timeout: 180_000, interval: 500 };
let net: TradeNetwork;
let run: Run;
let owner: CliMember;
let buyer: CliMember;
const running = new Map<CliMember, ReturnType<typeof begin>>();

async function start(member: CliMember) {
  const environment = { XDG_CACHE_HOME: join(net.folder, 'cache') };
  const service = begin(['run', '--home', member.home, '--json'], { ...run, environment });
  running.set(member, service);
  await service.says('"event":"ready"');
  return service;
}
const stop = (member: CliMember, signal: NodeJS.Signals = 'SIGTERM') => running.get(member)?.end(signal);
const jobsOf = ({ home }: CliMember) => readdirSync(home).filter((name) => name.startsWith('job-'));
const entryOf = async (member: CliMember, list: string, id: string) =>
  (await member.cli(list, 'list')).find((entry: Record<string, unknown>) => (entry.offerId ?? entry.datasetId) === id);

async function offered(datasetId: string): Promise<string> {
  const request = ['--title', 'Cooling', '--column', 'temperature', '--between', '0', '40', '--price', '1'];
  const { requestId } = await buyer.cli('request', 'publish', ...request);
  return (await owner.cli('offer', 'make', requestId, datasetId, '--columns', '2', '--whole')).offerId;
}

beforeAll(async () => {
  net = await startTradeNetwork();
  run = { passphrase: net.lock.passphrase };
  owner = memberAt(net.owner.home, run);
  buyer = memberAt(net.buyer.home, run);
  await Promise.all([net.owner.close(), net.buyer.close()]);
  await Promise.all([start(owner), start(buyer)]);
});
afterAll(async () => {
  for (const member of running.keys()) await stop(member, 'SIGKILL');
  await net.end();
});

test('a whole sale works through `run`, which then ends the offer and leaves no job', async () => {
  await sell(owner, buyer, await draft(owner));
  await running.get(owner)?.says('You were paid');
  await expect.poll(() => [...jobsOf(owner), ...jobsOf(buyer)], patience).toEqual([]);
  // On a busy computer, a service can be slow to answer. That warning says nothing about the sale.
  const lines = [...running.values()].flatMap((service) => service.transcript().split('\n'));
  expect(lines.filter((line) => line.includes('"event":"warning"') && !/has not answered for \d+ seconds/.test(line))).toEqual([]);
});

test('backups, presets and `identity restore` work too', async () => {
  await owner.cli('dataset', 'import', writeReadings(join(net.folder, 'preset.csv'), 5), '--save-preset', 'hall');
  await owner.cli('dataset', 'preset', 'remove', 'hall');
  expect(await owner.cli('dataset', 'preset', 'list')).toEqual([]);
  const args = ['backup', 'save', join(net.folder, 'backup'), '--home', owner.home, '--backup-passphrase-fd', '3'];
  expect(await vouchsafe(args, { passphrase: `${run.passphrase}\nanother passphrase` })).toMatchObject({ code: 0, errors: '' });
  expect((await buyer.cli('identity', 'restore')).missing).toEqual([]);
  expect(await buyer.cli('purchase', 'list')).toHaveLength(1);
});

test('`run` follows a newer network file', async () => {
  const { network } = await changeNodes(join(net.folder, 'network'), net.lock, {
    add: [`${net.network.chain.rpcUrls[0]}/?second`],
    remove: [],
  });
  await running.get(buyer)?.says('"event":"network-renewed"');
  expect(readFileSync(join(buyer.home, 'network.json'), 'utf8')).toContain(network.chain.rpcUrls[1]);
  expect(await buyer.cli('purchase', 'list')).toHaveLength(1);
});

test('Ctrl C cancels a call, and the next `run` finishes a call that kill -9 has cut off', async () => {
  const { datasetId } = await draft(owner);
  const publish = async () => {
    const command = begin(['dataset', 'publish', datasetId, '--home', owner.home], run);
    await expect.poll(() => jobsOf(owner), { ...patience, interval: 20 }).toHaveLength(1);
    return command;
  };
  await (await publish()).end('SIGINT');
  await expect.poll(() => jobsOf(owner), patience).toEqual([]);
  expect((await entryOf(owner, 'dataset', datasetId)).state).not.toBe('ready');

  const cutOff = await publish();
  await stop(owner, 'SIGKILL');
  await expect.poll(cutOff.exitCode, patience).toBe(1);
  expect(cutOff.transcript()).toContain('RUN_ENDED');
  await (await start(owner)).says(`"subject":"${datasetId}","state":"done"`);
  expect((await entryOf(owner, 'dataset', datasetId)).state).toBe('ready');
});

test('`run` publishes a watched file, buys only what the user decided, and ends an offer that has no job', async () => {
  const watched = join(net.folder, 'watched');
  mkdirSync(watched);
  await owner.cli('dataset', 'import', join(net.folder, 'preset.csv'), '--save-preset', 'hall');
  await owner.cli('dataset', 'watch', 'start', watched, '--wait', '5', '--upload');
  writeReadings(join(watched, 'hall.csv'), 10);
  await running.get(owner)?.says('"subject":"hall.csv","state":"done"');
  const [{ datasetId }] = (await owner.cli('dataset', 'watch', 'show')).files;
  await running.get(owner)?.says(`"subject":"${datasetId}","state":"done"`);
  const wanted = await offered(datasetId);
  const seen = await offered(datasetId);

  await Promise.all([stop(owner), stop(buyer)]);
  for (const proxy of net.services.proxies) await net.stop(proxy);
  for (const args of [
    ['accept', wanted],
    ['accept', seen],
    ['fetch', seen],
  ])
    expect(await vouchsafe(['purchase', ...args, '--home', buyer.home], run)).toMatchObject({
      code: 1,
      errors: expect.stringContaining('SERVICE_UNREACHABLE'),
    });
  for (const proxy of net.services.proxies) await net.start(proxy);
  await start(buyer);
  expect(await entryOf(owner, 'offer', wanted)).toMatchObject({ state: 'open' });
  await buyer.cli('purchase', 'accept', wanted);
  await expect.poll(async () => (await entryOf(buyer, 'purchase', wanted)).state, patience).toBe('received');
  await expect.poll(() => jobsOf(buyer), patience).toEqual([`job-purchase-${wanted}.sealed`]);
  expect(await entryOf(owner, 'offer', wanted)).toMatchObject({ state: 'sold' });
  expect(await entryOf(owner, 'offer', seen)).toMatchObject({ state: 'open' });

  // A command of an earlier release stores no job.
  for (const name of jobsOf(owner)) rmSync(join(owner.home, name));
  await start(owner);
  await net.wait(40 * 86_400);
  await expect.poll(async () => (await entryOf(owner, 'offer', seen)).state, patience).toBe('unsold');
});
