/**
 * Birch's node and the member Rita run 61c4464. The nodes of Alder and Cedar, and the member Nina, run this program.
 * Every trade and payment needs Birch, because at most one other node runs then. The tests build on each other.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { release } from '../../core/base/release.ts';
import { networkIn } from '../../core/services/network/renewal.ts';
import { begin, type Run, vouchsafe } from '../kit/command-line.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../kit/nodes.ts';
import { disableQuickProofs } from '../kit/quick-proofs.ts';
import { admitAtNodes, type Company } from '../kit/released-nodes.ts';
import { releasedCheckout } from '../kit/released-program.ts';
import { freePortsInARow } from '../kit/story-network.ts';
import { draft, type Member, sell, typist } from '../kit/typing-member.ts';

disableQuickProofs();

const patiently = { timeout: 600_000, interval: 2000 };
const folder = mkdtempSync(join(tmpdir(), 'released-mixed-nodes-'));
const current: Run = { passphrase: nodePassphrase };
const released: Run = { ...current, checkout: await releasedCheckout('61c4464') };
const alder: Company = { home: join(folder, 'alder'), program: current };
const birch: Company = { home: join(folder, 'birch'), program: released };
const cedar: Company = { home: join(folder, 'cedar'), program: current };
const types = ({ home, program }: Company, ...words: string[]) => typist(program)(...words, '--home', home);
let alderNode: TestNode;
let birchNode: ReturnType<typeof begin>;
let cedarNode: TestNode;
let rita: Member;
let nina: Member;

async function startBirch(program: Run): Promise<void> {
  birchNode = begin(['node', 'up', '--home', birch.home], program);
  await birchNode.says('The node is running');
}

/** Proposes a plan, lets the others approve it, and waits for its end. */
async function agree(command: string[], proposer: Company, ...others: Company[]): Promise<void> {
  const { id } = await types(proposer, ...command, '--no-wait');
  for (const company of others) {
    await expect.poll(() => types(company, 'authorities', 'approve'), patiently).toContainEqual(expect.objectContaining({ id }));
    await types(company, 'authorities', 'approve', id);
  }
  await types(proposer, ...command);
}

async function expectWorking(observer: Company, ...releases: string[]): Promise<void> {
  const companies = releases.map((each) => ({ state: 'working', release: each, missingCopies: 0 }));
  await expect.poll(() => types(observer, 'node', 'status'), patiently).toMatchObject({ companies });
}

async function payRita(proposer: Company, approver: Company, coins: number): Promise<void> {
  const payee = async () => (await rita.types('identity', 'show')).pseudonyms[0];
  const before = await payee();
  const payment = ['network', 'fund', before.address, `${coins}`];
  expect((await vouchsafe([...payment, '--home', proposer.home], proposer.program)).errors).toContain('AUTHORITIES_WAITING');
  await types(approver, ...payment);
  await expect.poll(async () => Number((await payee()).coins), patiently).toBeCloseTo(Number(before.coins) + coins);
}

afterAll(async () => {
  await Promise.all([alderNode?.stop(), birchNode?.end('SIGTERM'), cedarNode?.stop()]);
  rmSync(folder, { recursive: true, force: true });
});

test('a new node and one of 61c4464 found a network, and admit members', async () => {
  alderNode = await startTestNode(folder, 'Alder');
  const port = await freePortsInARow(2);
  const place = ['--host', '127.0.0.1', '--port', `${port}`, '--validator-port', `${port + 1}`];
  const { address } = await types(birch, 'node', 'up', '--no-start', '--name', 'Birch', ...place);
  await startBirch(released);
  await agree(['node', 'found', address], alder, birch);
  for (const observer of [alder, birch]) await expectWorking(observer, release, '0.2.0');
  rita = await admitAtNodes([alder, birch], 'Rita', released);
  nina = await admitAtNodes([alder, birch], 'Nina', current);
});

test('an owner of 61c4464 sells to a new buyer', async () => sell(rita, nina, await draft(rita)));

test('a new owner sells to a buyer of 61c4464', async () => sell(nina, rita, await draft(nina)));

test('the node of 61c4464 adds a new node, and both make a payment without the founder', async () => {
  cedarNode = await startTestNode(folder, 'Cedar');
  await agree(['node', 'add', cedarNode.address], birch, alder, cedar);
  for (const observer of [birch, cedar]) await expectWorking(observer, release, '0.2.0', release);
  // Rita learns of Cedar from the new network file.
  const knownAuthorities = async () => {
    await rita.types('status');
    return (await networkIn(rita.home)).network.authorities?.members;
  };
  await expect.poll(knownAuthorities, patiently).toHaveLength(3);
  await alderNode.stop();
  await payRita(birch, cedar, 1);
});

test('after its update, the node continues in the same folder', async () => {
  await birchNode.end('SIGTERM');
  await startBirch(current);
  await alderNode.start();
  await expectWorking(alder, release, release, release);
  await cedarNode.stop();
  await payRita(alder, { ...birch, program: current }, 2);
});
