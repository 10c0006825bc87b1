/** A network without a checkpoint gets its first and its next one. It then forks, and is restored to a block before the checkpoint. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { ruleOnCheckpoint } from '../../../core/network/authority/checkpoint-rule.ts';
import { start as startValidator } from '../../../core/network/validator/validator.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { type Running, startService } from '../../../core/program/launch/service-home.ts';
import { publishCheckpoint } from '../../../core/program/operator/changes/checkpoint-change.ts';
import { distributeNetworkFile } from '../../../core/program/operator/changes/publishing.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { createCertifiedNetwork } from '../../kit/ledger/certified-network.ts';
import { replaceValidator } from '../../kit/ledger/certified-proposer.ts';
import { askerOf, changing, honest } from '../../kit/ledger/lying-node.ts';
import { operatorKey, repeated } from '../../kit/networks/network-file.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

const folder = mkdtempSync(join(tmpdir(), 'checkpoints-'));
const home = join(folder, 'network');
const run = { passphrase: 'a passphrase of a test' };
const lock = { ...run, cost: cheapCost };
const operator = memberAt(home, run);
const member = memberAt(join(folder, 'member'), run);
const failures: unknown[] = [];

let net: Awaited<ReturnType<typeof createCertifiedNetwork>>;
let pkg: Running;

const startPkg = () => startService(net.folders.pkg, lock, () => undefined);

beforeAll(async () => {
  net = await createCertifiedNetwork({ home, lock, name: 'Network', proxies: 1, threshold: 1 }, (error) => failures.push(error));
  await distributeNetworkFile(home, net.fileWith(undefined));
  pkg = await startPkg();
  const { openHome } = await createMemberHome({ home: member.home, lock, networkFile: net.fileWith(undefined) });
  await openHome.close();
  await net.validator.copyLedger(join(folder, 'backup'));
});
beforeEach(() => {
  for (const node of net.nodes) node.lie = honest;
});
afterAll(async () => {
  for (const service of [pkg, ...net.nodes, net.validator]) await service.stop();
  rmSync(folder, { recursive: true });
  expect(failures).toEqual([]);
});

/** Returns an authority's decision on the present file with `change`, or the reason for its refusal. */
async function rulingOn(change: object): Promise<string> {
  const followed = await networkIn(home);
  const content = { ...JSON.parse(followed.text).network, serial: followed.network.serial + 1, ...change };
  const provider = providerOf(followed.network);
  onTestFinished(() => provider.destroy());
  const ruling = await ruleOnCheckpoint({ followed, provider }, signNetworkFile(content, operatorKey));
  return ruling.kind === 'refuse' ? english(ruling.reason) : ruling.kind;
}

/** Restarts the authority too, which would otherwise take seconds to see the new file. */
async function publish(): Promise<void> {
  expect(await publishCheckpoint(home, lock)).toEqual({ isNew: true });
  await pkg.stop();
  pkg = await startPkg();
}

async function startCopy(name: string): Promise<string> {
  const copy = await startValidator({ ...net.config, folder: join(folder, name) });
  onTestFinished(() => copy.stop());
  return copy.rpcUrl;
}

async function makeBlockAt(rpcUrl: string): Promise<void> {
  const provider = providerOf(net.network, { rpcUrl });
  await provider.follower?.freshFromNow().finally(() => provider.destroy());
}

test('a network without a checkpoint is verified from its genesis block, and its authority signs the first one', async () => {
  expect(await member.cli('status')).toMatchObject({ verification: 'verified', liars: [] });
  expect(await operator.cli('network', 'checkpoint')).toMatchObject({ state: 'missing', mayPublish: true });
  const { checkpoint } = net.network;
  expect(await rulingOn({ checkpoint })).toBe('sign');
  expect(await rulingOn({ checkpoint: { height: 1, hash: repeated('01', 32) } })).toContain('did not begin at');
});

test('after the first checkpoint, `status` says that answers are verified, and reports a lying node', async () => {
  await publish();
  expect(await publishCheckpoint(home, lock)).toEqual({ isNew: false });
  net.nodes[0].lie = changing('vouchsafe_provenCall', (proof: object) => ({ ...proof, nodes: [] }));
  const { output } = await vouchsafe(['status', '--home', member.home], run);
  expect(output).toContain(`answers are verified. The node at ${net.nodes[0].url} gave a false answer`);
  expect(await pkg.verification?.()).toMatchObject({ state: 'verified' });
});

test('an authority signs the next checkpoint only if its own chain has it, and nothing else changes', async () => {
  const { startHeight: height } = await replaceValidator(net.validator.rpcUrl, net.treasury);
  const block = await askerOf(net.validator.rpcUrl)({ method: 'eth_getBlockByNumber', params: ['latest', false] });
  const checkpoint = { height, hash: (block as { hash: string }).hash };
  expect(await operator.cli('network', 'checkpoint')).toMatchObject({ state: 'outdated', mayPublish: true });
  expect(await rulingOn({ checkpoint })).toBe('sign');
  expect(await rulingOn({ checkpoint: { height, hash: repeated('01', 32) } })).toContain('did not begin at');
  expect(await rulingOn({ checkpoint, name: 'Another' })).toContain('may only change');
  expect(await rulingOn({ checkpoint: undefined })).toContain('lacks the checkpoint');
  await publish();
  expect(await operator.cli('network', 'checkpoint')).toMatchObject({ state: 'current', checkpoint });
  expect(await member.cli('status')).toMatchObject({ chain: 'current' });
});

test('a fork stops a member until its anchor is reset', async () => {
  // The member must forget that the first node has lied, because liars are no witnesses.
  await member.cli('network', 'anchor', '--reset');
  await net.validator.copyLedger(join(folder, 'branch'));
  const branch = await startCopy('branch');
  for (const url of [branch, net.validator.rpcUrl]) await makeBlockAt(url);
  net.nodes[0].lie = askerOf(branch);
  await expect.poll(() => member.cli('status'), { timeout: 20_000 }).toMatchObject({ verification: 'forked' });
  net.nodes[0].lie = honest;
  expect(await member.cli('network', 'anchor')).toMatchObject([{ verification: 'forked', conflict: [{}, {}] }]);
  await member.cli('network', 'anchor', '--reset');
  expect(await member.cli('status')).toMatchObject({ chain: 'current', verification: 'verified' });
});

test('a member follows a network that has lost its checkpoint only with --drop-checkpoint', async () => {
  const restored = askerOf(await startCopy('backup'));
  for (const node of net.nodes) node.lie = restored;
  await member.cli('network', 'anchor', '--reset');
  expect(await member.cli('status')).toMatchObject({ chain: 'offline', verification: 'ahead' });
  await member.cli('network', 'anchor', '--reset', '--drop-checkpoint');
  expect(await member.cli('status')).toMatchObject({ chain: 'current', verification: 'verified' });
});

test("the anchors in a network's folder are reset only while its services are stopped", async () => {
  expect((await vouchsafe(['network', 'anchor', '--reset', '--home', home], run)).code).toBe(1);
  await pkg.stop();
  const anchors = await operator.cli('network', 'anchor', '--reset');
  pkg = await startPkg();
  expect(anchors).toMatchObject(['operator', 'pkg', 'proxy-1'].map((name) => ({ home: join(home, name), anchor: null })));
});
