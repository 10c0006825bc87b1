/**
 * Birch's node and the member Rita run a released program. Alder's node and the member Nina run this program.
 * Every trade and payment needs both nodes. The tests of each release build on each other.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { release } from '../../../core/base/release.ts';
import { type CliMember, draft, sell } from '../../kit/commands/cli-member.ts';
import { begin, type Run } from '../../kit/commands/command-line.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { admitAtNodes, agree, type Company, createCompany, expectWorking, pay } from '../../kit/released/released-nodes.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';

const current: Run = { passphrase: nodePassphrase };

describe.each([
  ['0.3.0', '91ee2ac'],
  ['0.6.0', 'b475e34'],
] as const)('beside %s', (version, commit) => {
  const folder = mkdtempSync(join(tmpdir(), 'released-node-pair-'));
  const alder: Company = { home: join(folder, 'alder'), program: current };
  let released: Run;
  let birch: Company;
  let alderNode: TestNode;
  let birchNode: ReturnType<typeof begin>;
  let rita: CliMember;
  let nina: CliMember;

  async function startBirch(program: Run): Promise<void> {
    birchNode = begin(['node', 'up', '--home', birch.home], program);
    await birchNode.says('The node is running');
  }

  beforeAll(async () => {
    released = { ...current, checkout: await releasedCheckout(commit) };
    birch = { home: join(folder, 'birch'), program: released };
  });
  afterAll(async () => {
    await Promise.all([alderNode?.stop(), birchNode?.end('SIGTERM')]);
    rmSync(folder, { recursive: true, force: true });
  });

  test('a current node and a released node found a network, see each other working, and admit members', async () => {
    alderNode = await startTestNode(folder, 'Alder');
    const address = await createCompany(birch, 'Birch');
    await startBirch(released);
    await agree(['node', 'found', address], alder, birch);
    for (const observer of [alder, birch]) await expectWorking(observer, release, version);
    rita = await admitAtNodes([alder, birch], 'Rita', released);
    nina = await admitAtNodes([birch, alder], 'Nina', current);
  });

  test('a released owner sells to a buyer on the current version', async () => sell(rita, nina, await draft(rita)));

  test('an owner on the current version sells to a released buyer', async () => sell(nina, rita, await draft(nina)));

  if (version !== '0.3.0')
    test('both sell for a request with a quality test', async () => {
      const asking = ['--max-flat', '30', '--check-on-delivery'];
      await sell(rita, nina, await draft(rita), { asking });
      await sell(nina, rita, await draft(nina), { asking });
    });

  test('the released node proposes a payment, and the current node approves it', () => pay(rita, birch, alder, 1));

  test('after its update, the node continues in the same folder', async () => {
    await birchNode.end('SIGTERM');
    await startBirch(current);
    await expectWorking(alder, release, release);
    await pay(rita, alder, { ...birch, program: current }, 2);
  });
});
