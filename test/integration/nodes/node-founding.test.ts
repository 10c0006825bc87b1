/** Two companies found a network with `vouchsafe node found`. The tests build on each other. */

import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { plannedNetwork } from '../../../core/network/authority/founding/planned-network.ts';
import { readNode } from '../../../core/network/company/node-folder.ts';
import { matchesFounding } from '../../../core/network/rules/founding-file.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { askValidators } from '../../../core/platform/chain/validators/epoch-reader.ts';
import { probeCertificate } from '../../../core/platform/http/certificates/certificate-probe.ts';
import { readGenesisFile } from '../../../core/platform/ledger/genesis-file.ts';
import { companyNetwork, networkIn } from '../../../core/platform/network-file/renewal.ts';
import type { Network, TradeMarket } from '../../../core/platform/rules/network/network-file.ts';
import { jsonCli } from '../../kit/commands/cli-member.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { paperQualityKeys } from '../../kit/networks/network-file.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { callChain } from '../../kit/nodes/stranger.ts';
import { startWebhookServer } from '../../kit/services/webhook-server.ts';

const COIN = 10n ** 18n;
const folder = mkdtempSync(join(tmpdir(), 'node-founding-'));
const run = { passphrase: nodePassphrase };
const cli = ({ home }: TestNode, ...args: string[]) => jsonCli(run)(...args, '--home', home);
const propose = (...args: string[]) => vouchsafe(['node', 'found', ...args, '--no-wait', '--home', alder.home], run);
let alder: TestNode;
let birch: TestNode;

beforeAll(async () => {
  alder = await startTestNode(folder, 'Alder');
  birch = await startTestNode(folder, 'Birch');
});

afterAll(async () => {
  await Promise.all([alder.stop(), birch.stop()]);
  rmSync(folder, { recursive: true });
});

test('refuses a founding with one company, a founder that is listed twice, and a name with a line break', async () => {
  expect((await propose(alder.address)).errors).toContain('Specify 1 to 14 other founders');
  expect((await propose(birch.address, birch.address)).errors).toContain('Birch has the name, an address or a key of another founder');
  expect((await propose(birch.address, '--name', 'two\nlines')).errors).toContain('must be one line');
});

test('shows both companies the same code and the limits of a two-company network, and starts no chain after a refusal', async () => {
  const { id, code, words } = await cli(alder, 'node', 'found', birch.address, '--no-wait');
  expect(words).toContain(code);
  expect(words).toContain('With two companies, trading stops while either is offline.');
  expect(await cli(birch, 'authorities', 'approve', id, '--refuse')).toMatchObject({ words, proposer: 'Alder', needed: 2 });
  const repeated = async () => (await propose(birch.address)).output;
  await expect.poll(repeated, { timeout: 60_000, interval: 500 }).toContain('Birch refused the founding.');
  expect(await repeated()).toContain(id);
  for (const { home } of [alder, birch]) expect(existsSync(join(home, 'pkg', 'genesis.json'))).toBe(false);
});

test('founds the network by itself after one approval and a restart', async () => {
  await alder.stop();
  const [{ id }] = await cli(birch, 'authorities', 'approve');
  await cli(birch, 'authorities', 'approve', id);
  await alder.start();
  await expect.poll(() => existsSync(join(birch.home, 'network.json')), { timeout: 200_000 }).toBe(true);
  expect(await cli(alder, 'node', 'found', birch.address)).toMatchObject({ founded: true });
  expect((await networkIn(alder.home)).text).toBe((await networkIn(birch.home)).text);
  await expect.poll(() => cli(birch, 'authorities', 'approve'), { timeout: 60_000, interval: 500 }).toMatchObject([{ id, state: 'done' }]);
});

test('shows a stranger no block, from the first network file on', async () => {
  expect((await networkIn(alder.home)).network).toMatchObject({ serial: 1, closed: true });
  for (const { card } of [alder, birch]) await expect.poll(async () => (await callChain(card, 'vouchsafe_head')).status).toBe(401);
});

test('the companies share the validators and the treasury, and have coins for their accounts', async ({ onTestFinished }) => {
  const { network } = await companyNetwork(birch.home);
  const contract = network.pkg.enrolmentAddress;
  const provider = providerOf(network);
  onTestFinished(() => provider.destroy());
  const epoch = await askValidators(provider, network);
  expect(epoch).toMatchObject({ number: 1, authorities: contract });
  expect(epoch.validators.flat()).toEqual([...alder.card.validators, ...birch.card.validators]);
  expect(await provider.getBalance(contract)).toBe((10n ** 9n - 4n) * COIN);
  for (const { card } of [alder, birch])
    for (const account of [card.operatorAccount, card.authority.account]) expect(await provider.getBalance(account)).toBe(COIN);
});

test('a founder signs no first file with other storage nodes, proving keys or pins, without the checkpoint, or open to strangers', async () => {
  const { network } = await networkIn(birch.home);
  const { chainId, timestamp } = await readGenesisFile(join(birch.home, 'pkg', 'genesis.json'));
  const settings = { name: network.name, cards: [alder.card, birch.card], circuits: network.circuits };
  const { proposal } = plannedNetwork({ settings, chainId, timestampSeconds: timestamp });
  const matches = (change: Partial<Network>) => matchesFounding({ ...network, ...change }, proposal, network.pkg);
  const market = network.markets[0] as TradeMarket;
  expect(matches({})).toBe(true);
  for (const change of [{ threshold: 1 }, { proxies: market.proxies.slice(0, 3) }, { circuits: {} }])
    expect(matches({ markets: [{ ...market, ...change }] })).toBe(false);
  for (const change of [
    { nodes: undefined },
    { nodes: network.nodes?.slice(1) },
    { checkpoint: undefined },
    { closed: undefined },
    { quality: [paperQualityKeys('a1')] },
  ])
    expect(matches(change)).toBe(false);
});

test("one company adds the key for quality tests once the other approves, and the other's storage nodes copy it", async () => {
  expect(await cli(birch, 'network', 'quality-key')).toEqual({ state: 'missing' });
  expect((await vouchsafe(['network', 'quality-key', '--add', '--home', birch.home], run)).errors).toContain('AUTHORITIES_WAITING');
  const proposals: { id: string; words: string }[] = await cli(alder, 'authorities', 'approve');
  await cli(alder, 'authorities', 'approve', proposals.find(({ words }) => words.includes('key for quality tests'))?.id as string);
  await expect.poll(() => cli(alder, 'network', 'quality-key'), { timeout: 60_000, interval: 500 }).toEqual({ state: 'development' });
  expect(await cli(birch, 'network', 'quality-key', '--add')).toEqual({ state: 'development', changed: false, behind: [] });
  const key = (await networkIn(birch.home)).network.quality?.[0]?.circuit.provingKey.sha256 as string;
  await expect.poll(() => existsSync(join(alder.home, 'artifacts', key.slice(2)))).toBe(true);
});

// This comes before the moves, after which the roles restart at times of their own.
test('a node reports its health, and keeps a webhook that accepts its test', async () => {
  await expect
    .poll(() => cli(birch, 'network', 'health'), { timeout: 60_000, interval: 500 })
    .toMatchObject({ trading: 'possible', findings: [{ code: 'backup-missing' }, { code: 'development-keys' }] });
  const hook = await startWebhookServer();
  writeFileSync(join(folder, 'url'), hook.url);
  expect(await cli(birch, 'webhook', 'set', '--url-file', join(folder, 'url'))).toEqual({ host: hook.host, waiting: 0, failure: null });
  expect(hook.posts).toMatchObject([{ sender: expect.stringContaining('Birch') }]);
  hook.status = 404;
  expect((await vouchsafe(['webhook', 'test', '--home', birch.home], run)).errors).toContain('answered with the status 404');
  expect(await cli(birch, 'webhook', 'remove')).toMatchObject({ host: null });
});

test('a refused move does not touch the node', async () => {
  const savedAt = () => statSync(join(birch.home, 'node.json')).mtimeMs;
  const before = savedAt();
  const { errors } = await vouchsafe(['node', 'move', '--host', '127.0.0.2', '--home', birch.home], run);
  expect(errors).toContain('Other machines cannot reach');
  expect(savedAt()).toBe(before);
});

test('a move that is stopped at a taken port restores the address and the certificate', async () => {
  const { home, card, events } = birch;
  const before = await readNode(home);
  const seen = events.length;
  const taken = new URL(alder.card.url).host;
  const moving = begin(['node', 'move', '--host', '127.0.0.1', '--listen', taken, '--new-certificate', '--home', home], run);
  await expect.poll(() => events.slice(seen).map(({ event }) => event), { timeout: 60_000 }).toContain('service-failed');
  await moving.end('SIGTERM');
  expect(await readNode(home)).toEqual(before);
  await expect.poll(() => probeCertificate(card.authority), { timeout: 60_000, interval: 200 }).toBe('trusted');
});

test('`node status` shows both companies, also while the own node is stopped', async () => {
  const working = { state: 'working', validators: { running: 6, all: 6 }, storage: { running: 2, all: 2 } };
  await expect
    .poll(() => cli(birch, 'node', 'status'), { timeout: 60_000, interval: 500 })
    .toMatchObject({ membership: 'listed', authorityError: null, companies: [working, working], switchOff: { answer: 'no' } });
  await birch.stop();
  const { output } = await vouchsafe(['node', 'status', '--home', birch.home], run);
  expect(output).toContain('If your node is stopped, start it with:');
  expect(output).toMatch(/^Birch \(you\) +offline +- +- +0 of 6 +0 of 2 +-$/m);
  expect(output).toContain('Trading has stopped.');
  expect(output).toContain('Can we switch off now? No.');
});
