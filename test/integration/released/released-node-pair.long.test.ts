/**
 * Birch's node and the member Rita run 91ee2ac. Alder's node and the member Nina run this program.
 * Every trade and payment needs both nodes. The tests build on each other.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, test } from 'vitest';
import { release } from '../../../core/base/release.ts';
import { type CliMember, draft, sell } from '../../kit/commands/cli-member.ts';
import { begin, type Run } from '../../kit/commands/command-line.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { admitAtNodes, agree, type Company, createCompany, expectWorking, pay } from '../../kit/released/released-nodes.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';

const folder = mkdtempSync(join(tmpdir(), 'released-node-pair-'));
const current: Run = { passphrase: nodePassphrase };
const released: Run = { ...current, checkout: await releasedCheckout('91ee2ac') };
const alder: Company = { home: join(folder, 'alder'), program: current };
const birch: Company = { home: join(folder, 'birch'), program: released };
let alderNode: TestNode;
let birchNode: ReturnType<typeof begin>;
let rita: CliMember;
let nina: CliMember;

async function startBirch(program: Run): Promise<void> {
  birchNode = begin(['node', 'up', '--home', birch.home], program);
  await birchNode.says('The node is running');
}

afterAll(async () => {
  await Promise.all([alderNode?.stop(), birchNode?.end('SIGTERM')]);
  rmSync(folder, { recursive: true, force: true });
});

test('a current node and a node on 0.3.0 found a network, see each other working, and admit members', async () => {
  alderNode = await startTestNode(folder, 'Alder');
  const address = await createCompany(birch, 'Birch');
  await startBirch(released);
  await agree(['node', 'found', address], alder, birch);
  for (const observer of [alder, birch]) await expectWorking(observer, release, '0.3.0');
  rita = await admitAtNodes([alder, birch], 'Rita', released);
  nina = await admitAtNodes([birch, alder], 'Nina', current);
});

test('an owner on 0.3.0 sells to a buyer on the current version', async () => sell(rita, nina, await draft(rita)));

test('an owner on the current version sells to a buyer on 0.3.0', async () => sell(nina, rita, await draft(nina)));

test('the node on 0.3.0 proposes a payment, and the current node approves it', () => pay(rita, birch, alder, 1));

test('after its update, the node continues in the same folder', async () => {
  await birchNode.end('SIGTERM');
  await startBirch(current);
  await expectWorking(alder, release, release);
  await pay(rita, alder, { ...birch, program: current }, 2);
});
