/** Two companies close a network that began open. A third company then joins, and restores its node. The tests build on each other. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { release } from '../../../core/base/release.ts';
import { pseudonymKeys, seedOfPhrase } from '../../../core/crypto/key-derivation.ts';
import { ownNodeCard } from '../../../core/network/company/node-folder.ts';
import { pseudonymSigner } from '../../../core/platform/http/request-signature.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import type { CliMember } from '../../kit/commands/cli-member.ts';
import { type Run, vouchsafe } from '../../kit/commands/command-line.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { askNode, callChain, observe } from '../../kit/nodes/stranger.ts';
import { admitAtNodes, agree, approve, type Company, cli, expectWorking, pay } from '../../kit/released/released-nodes.ts';

const patiently = { timeout: 300_000, interval: 1000 };
const folder = mkdtempSync(join(tmpdir(), 'closing-'));
const program: Run = { passphrase: nodePassphrase };
const started: TestNode[] = [];
let alder: TestNode & Company;
let birch: TestNode & Company;
let cedar: TestNode & Company;
let nina: CliMember;

async function start(name: string, options = {}): Promise<TestNode & Company> {
  const node = await startTestNode(folder, name, options);
  started.push(node);
  return { ...node, program };
}

const close = () => vouchsafe(['node', 'close-chain', '--home', alder.home], program);
const statusOfHead = async ({ card }: TestNode, token?: string) => (await callChain(card, 'vouchsafe_head', [], token)).status;
const observed = async ({ card }: TestNode) => observe(card, (await networkIn(alder.home)).network.chain.genesisHash as Hex);

async function ninasToken({ card }: TestNode): Promise<string> {
  const signer = pseudonymSigner(pseudonymKeys(await seedOfPhrase((await nina.cli('identity', 'phrase')).phrase), 0));
  return JSON.parse((await askNode(card, 'POST', '/authority/v3/chain-tokens', { signer })).text).token;
}

afterAll(async () => {
  await Promise.all(started.map((node) => node.stop()));
  rmSync(folder, { recursive: true, force: true });
});

test('a network of single services stays open when it moves to nodes', async () => {
  const home = join(folder, 'alder');
  await cli({ home, program }, 'network', 'create', '--host', '127.0.0.1', '--open', '--first-port', '0');
  alder = await start('Alder', { home });
  birch = await start('Birch');
  await agree(['node', 'add', birch.address, '--hand-over'], alder, birch);
  await expectWorking(birch, release, release);
  nina = await admitAtNodes([alder, birch], 'Nina', program);
  expect(await cli(alder, 'node', 'status')).toMatchObject({ chain: 'open' });
  expect(await statusOfHead(alder)).toBe(200);
  expect(await observed(alder)).toContain('blocks');
});

test('both nodes close once both companies have approved, and each takes only its own tokens', async () => {
  expect((await close()).errors).toContain('AUTHORITIES_WAITING');
  const proposals: { id: string; words: string }[] = await cli(birch, 'authorities', 'approve');
  const proposal = proposals.find(({ words }) => words.includes('Close the chain'));
  expect(await statusOfHead(birch)).toBe(200);
  await approve(proposal?.id ?? '', birch);

  for (const node of [alder, birch]) await expect.poll(() => statusOfHead(node), patiently).toBe(401);
  expect(await observed(birch)).toEqual(['poll']);
  expect((await close()).output).toContain('closed already');
  const token = await ninasToken(alder);
  expect([await statusOfHead(alder, token), await statusOfHead(birch, token)]).toEqual([200, 401]);
  await pay(nina, alder, birch, 1);
});

test('a third company joins the closed network, and its node is closed too', async () => {
  cedar = await start('Cedar');
  await agree(['node', 'add', cedar.address], alder, birch, cedar);
  await expectWorking(cedar, release, release, release);
  expect([await statusOfHead(cedar), await statusOfHead(cedar, await ninasToken(cedar))]).toEqual([401, 200]);
  expect(await observed(cedar)).toEqual(['poll']);
});

test("a restored node's new validators catch up before the network lists them", async () => {
  const backup = [join(folder, 'cedar.backup'), '--backup-passphrase-file', join(folder, 'secret')];
  writeFileSync(join(folder, 'secret'), 'the passphrase of a backup', { mode: 0o600 });
  await cli(cedar, 'backup', 'save', ...backup);
  await pay(nina, alder, birch, 2);
  await cedar.stop();
  expect(await nina.cli('request', 'browse')).toEqual([]);
  const heightAt = async ({ card }: TestNode) => Number(JSON.parse((await callChain(card, 'eth_blockNumber')).text || '{}').result);
  const height = await heightAt(alder);

  const home = join(folder, 'restored');
  await cli({ home, program }, 'backup', 'restore', ...backup);
  const restored = await start('Cedar', { home });
  expect(restored.card.validators[0]?.transportKey).not.toBe(cedar.card.validators[0]?.transportKey);
  await expect.poll(() => heightAt(restored), patiently).toBeGreaterThanOrEqual(height);
});

test('a local network gets a public host only with `--open`, or by a move that closes it first', async () => {
  const home = join(folder, 'dogwood');
  const company = { home, program };
  await cli(company, 'network', 'create', '--first-port', '0', '--storage-nodes', '1', '--threshold', '1');
  const up = (...args: string[]) => vouchsafe(['node', 'up', '--no-start', '--name', 'Dogwood', '--home', home, ...args], program);
  const host = ['--host', 'dogwood.invalid', '--port', '0', '--validator-port', '0'];
  const expectRefusal = async () => {
    for (const args of [host, ['--found', ...host]]) expect((await up(...args)).errors).toContain('add `--open`');
  };
  await expectRefusal();
  expect(await up('--found')).toMatchObject({ code: 0 });
  await expectRefusal();

  const copy = join(folder, 'open-copy');
  cpSync(home, copy, { recursive: true });
  await cli({ home: copy, program }, 'node', 'up', '--no-start', ...host, '--open');
  expect((await cli({ home: copy, program }, 'node', 'up', '--no-start', '--host', 'other.invalid')).address).toContain('other.invalid');

  const dogwood = await start('Dogwood', { host: undefined });
  await cli(dogwood, 'node', 'add', dogwood.address, '--hand-over');
  expect(await statusOfHead(dogwood)).toBe(200);
  const [port] = await freePorts(1);
  await cli(dogwood, 'node', 'move', '--host', 'localhost', '--port', `${port}`);
  expect(await cli(dogwood, 'node', 'status')).toMatchObject({ chain: 'closed', membership: 'listed', trading: 'possible' });
  expect(await statusOfHead({ ...dogwood, card: await ownNodeCard(home) })).toBe(401);
});
