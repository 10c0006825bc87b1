/** The nodes of Birch and Cedar run 0.6.0, and make blocks without Alder. Alder's node runs this program, and is restored with its keys. */
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { release } from '../../../core/base/release.ts';
import { begin, type Run } from '../../kit/commands/command-line.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { agree, type Company, cli, createCompany, expectWorking } from '../../kit/released/released-nodes.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';

const folder = mkdtempSync(join(tmpdir(), 'released-recovery-'));
const current: Run = { passphrase: nodePassphrase };
const released: Run = { ...current, checkout: await releasedCheckout('b475e34') };
const alder: Company = { home: join(folder, 'alder'), program: current };
const birch: Company = { home: join(folder, 'birch'), program: released };
const cedar: Company = { home: join(folder, 'cedar'), program: released };
const releasedNodes: ReturnType<typeof begin>[] = [];
let alderNode: TestNode | undefined;

async function startReleased({ home }: Company): Promise<void> {
  const node = begin(['node', 'up', '--home', home], released);
  releasedNodes.push(node);
  await node.says('The node is running');
}

const stopReleased = () => Promise.all(releasedNodes.splice(0).map((node) => node.end('SIGTERM')));

afterAll(async () => {
  await Promise.all([alderNode?.stop(), stopReleased()]);
  rmSync(folder, { recursive: true, force: true });
});

test('a restored node recovers its votes beside nodes on 0.6.0, although nobody trades', async () => {
  alderNode = await startTestNode(folder, 'Alder');
  const birchAddress = await createCompany(birch, 'Birch');
  await startReleased(birch);
  const cedarAddress = await createCompany(cedar, 'Cedar');
  await startReleased(cedar);
  await agree(['node', 'found', birchAddress, cedarAddress], alder, birch, cedar);
  const secret = join(folder, 'backup-passphrase');
  writeFileSync(secret, 'the passphrase of a backup', { mode: 0o600 });
  const backup = [join(folder, 'alder.backup'), '--backup-passphrase-file', secret];
  await cli(alder, 'backup', 'save', ...backup);
  await alderNode.stop();
  // As the manual says, the other companies restart their nodes.
  await stopReleased();
  for (const company of [birch, cedar]) await startReleased(company);

  const restored = { ...alder, home: join(folder, 'restored') };
  await cli(restored, 'backup', 'restore', ...backup, '--same-validators');
  // Three companies use four validators each.
  const recovering = () => globSync('validators/validator-[1-4]/vote-log-cut', { cwd: restored.home });
  expect(recovering()).toHaveLength(4);
  alderNode = await startTestNode(folder, 'Alder', { home: restored.home });
  await expect.poll(recovering, { timeout: 600_000, interval: 1000 }).toEqual([]);
  for (const observer of [restored, birch]) await expectWorking(observer, release, '0.6.0', '0.6.0');
});
