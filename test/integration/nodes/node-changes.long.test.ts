/** Changes networks of nodes with the commands that operators type. The tests of one group build on each other. */
import { cpSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFailed, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { backupState } from '../../../core/network/company/backup-state.ts';
import { plansAt } from '../../../core/network/node/plans.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { askValidators } from '../../../core/platform/chain/validators/epoch-reader.ts';
import { companyNetwork, networkIn } from '../../../core/platform/network-file/renewal.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { surveyAuthorities } from '../../../core/program/operator/inspection/authorities.ts';
import { openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';

/** Up to 24 validators share this process, which may get only a part of a core. */
const patience = { timeout: 1_800_000, interval: 500 };
const folder = mkdtempSync(join(tmpdir(), 'node-changes-'));
const started: TestNode[] = [];
afterAll(() => rmSync(folder, { recursive: true }));

async function start(name: string, options?: Parameters<typeof startTestNode>[2]): Promise<TestNode> {
  const node = await startTestNode(mkdtempSync(join(folder, 'company-')), name, options);
  started.push(node);
  return node;
}

async function stopAll(): Promise<void> {
  await Promise.all(started.splice(0).map((node) => node.stop()));
}

function attempt({ home }: { home: string }, ...args: string[]) {
  return vouchsafe([...args, '--home', home, '--json'], { passphrase: nodePassphrase });
}

async function run(node: { home: string }, ...args: string[]): Promise<{ id: Hex; state: string; words: string; address: string }> {
  const { code, output, errors } = await attempt(node, ...args);
  expect(code, output + errors).toBe(0);
  return JSON.parse(output);
}

async function approve(id: Hex, ...nodes: TestNode[]): Promise<void> {
  for (const node of nodes) await vi.waitFor(() => run(node, 'authorities', 'approve', id), patience);
}

async function found(first: TestNode, ...others: TestNode[]): Promise<void> {
  const command = ['node', 'found', ...others.map(({ address }) => address)];
  await approve((await run(first, ...command, '--no-wait')).id, ...others);
  await run(first, ...command);
}

/** Waits for the end of a plan, and checks that no step has asked an operator. */
async function untilDone(id: Hex, ...nodes: TestNode[]): Promise<void> {
  onTestFailed(() => {
    for (const { name, events } of started)
      process.stderr.write(`${name} ${JSON.stringify(events.filter(({ data }) => data?.reason).slice(-8))}\n`);
  });
  for (const { home, lock, events } of nodes) {
    const authority = await openOwnAuthority(home, lock);
    await expect.poll(async () => (await plansAt(authority)).find((plan) => plan.id === id), patience).toMatchObject({ state: 'done' });
    expect((await authority.approvals()).filter(({ state, call }) => state !== 'done' || call?.value.startsWith('1'))).toEqual([]);
    expect(JSON.stringify(events.filter(({ event }) => event === 'plan-delayed'))).not.toContain('The chain is not the one');
  }
}

/** Shows each service as the first letter of its company. */
async function layoutAt({ home }: TestNode) {
  const { network } = await companyNetwork(home);
  const ownerOf = (key: string) =>
    network.nodes?.find((node) => [...node.validators, ...node.storage].includes(key as Hex))?.name[0] ?? '?';
  const letters = (keys: string[]) => keys.map(ownerOf).sort().join('');
  const provider = providerOf(network);
  const { validators, startHeight } = await askValidators(provider, network).finally(() => provider.destroy());
  expect(network.checkpoint?.height).toBe(startHeight);
  const { members } = await surveyAuthorities(home);
  return {
    shares: members.map(({ name, hasShare }) => (hasShare ? name[0] : '-')).join(''),
    storage: letters(network.proxies.map(({ signingKey }) => signingKey)),
    groups: validators
      .map((group) => letters(group.map(({ key }) => key)))
      .sort()
      .join(' '),
  };
}

describe('four companies', () => {
  let alder: TestNode;
  let birch: TestNode;
  let cedar: TestNode;
  let dogwood: TestNode;
  let elm: TestNode;
  beforeAll(async () => {
    alder = await start('Alder');
    birch = await start('Birch');
    cedar = await start('Cedar');
    dogwood = await start('Dogwood');
    elm = await start('Elm');
    await found(alder, birch, cedar, dogwood);
  });
  afterAll(stopAll);

  it('add a fifth, also for a company that does not approve', async () => {
    expect((await attempt(alder, 'node', 'remove', 'Birch')).output).toContain('needs a successor');
    expect((await attempt(alder, 'node', 'remove', 'Oak')).output).toContain('No company of this network');
    const { id } = await run(alder, 'node', 'add', elm.address, '--no-wait');
    expect(await run(birch, 'node', 'add', elm.address, '--no-wait')).toMatchObject({ id, state: 'approvals' });
    await approve(id, cedar, elm);
    await untilDone(id, alder, birch, cedar, dogwood, elm);
    expect(await layoutAt(elm)).toEqual({ shares: 'ABCDE', storage: 'ABCDE', groups: 'AAA BBB CCC DDD EEE' });
    expect(await run(alder, 'node', 'add', elm.address)).toMatchObject({ id: null, state: 'done' });
  });

  it('remove the founder, which proposes that and is then switched off', async () => {
    const { id } = await run(alder, 'node', 'remove', 'Alder', '--no-wait');
    await approve(id, birch);
    await alder.stop();
    await approve(id, cedar, elm);
    await untilDone(id, birch, cedar, dogwood, elm);
    expect(await layoutAt(birch)).toEqual({ shares: 'BCDE', storage: 'BCDE', groups: 'BBB CCC DDD EEE' });
    expect(await run(birch, 'node', 'remove', 'Alder')).toMatchObject({ state: 'done' });
  });

  it('move a node', async () => {
    const [port, validatorPort] = await freePorts(2);
    const command = ['node', 'move', '--host', 'localhost', '--port', `${port}`, '--validator-port', `${validatorPort}`];
    const { id, words } = await run(cedar, ...command, '--no-wait');
    expect(words).toContain(`Cedar moves from ${cedar.card.url} to https://localhost:${port}.`);
    await approve(id, birch, elm);
    await untilDone(id, cedar, birch, dogwood, elm);
    expect(await run(cedar, ...command)).toMatchObject({ state: 'done' });
    expect((await networkIn(join(birch.home, 'pkg'))).text).not.toContain(cedar.card.url);
    expect(await layoutAt(birch)).toEqual({ shares: 'BCDE', storage: 'BCDE', groups: 'BBB CCC DDD EEE' });
  });
});

describe('three companies', () => {
  let alder: TestNode;
  let birch: TestNode;
  let cedar: TestNode;
  const backup = join(folder, 'birch.backup');
  const snapshot = join(folder, 'birch-snapshot');
  const secret = join(folder, 'backup-passphrase');
  beforeAll(async () => {
    writeFileSync(secret, 'the passphrase of a backup', { mode: 0o600 });
    alder = await start('Alder');
    birch = await start('Birch');
    cedar = await start('Cedar');
    await found(alder, birch, cedar);
    await run(birch, 'backup', 'save', backup, '--backup-passphrase-file', secret);
    await birch.stop();
    cpSync(birch.home, snapshot, { recursive: true });
    await birch.start();
  });
  afterAll(stopAll);

  it('replace a lost node by a successor with the same name and ports', async () => {
    const stateOfBackup = async () => (await backupState(birch.home, Date.now())).state;
    expect(await stateOfBackup()).toBe('current');
    await cedar.stop();
    cedar = await start('Cedar', { port: Number(new URL(cedar.card.url).port), validatorPort: cedar.card.validators[0]?.port });
    const { id } = await run(alder, 'node', 'remove', 'Cedar', '--successor', cedar.address, '--no-wait');
    await approve(id, birch, cedar);
    await untilDone(id, alder, birch, cedar);
    expect(await layoutAt(cedar)).toEqual({ shares: 'ABC', storage: 'AABBC', groups: 'ABC ABC ABC ABC' });
    await expect.poll(stateOfBackup, { timeout: 60_000 }).toBe('outdated');
  });

  it('restore an old backup in place of a disk that was rolled back, with new validator keys and a new share', async () => {
    await birch.stop();
    const { home, card } = birch;
    rmSync(home, { recursive: true });
    renameSync(snapshot, home);
    const restore = ['backup', 'restore', backup, '--backup-passphrase-file', secret];
    // The restore never keeps the outdated vote logs.
    expect((await attempt({ home }, ...restore)).output).toContain('HOME_FOLDER_OCCUPIED');
    rmSync(home, { recursive: true });
    await run({ home }, ...restore);
    birch = await start('Birch', { home });
    const command = ['node', 'add', birch.address, '--no-wait'];
    // The restored node must first catch up with the others.
    const fileAt = async (node: TestNode) => (await networkIn(join(node.home, 'pkg'))).text;
    await expect.poll(() => fileAt(birch), patience).toBe(await fileAt(alder));
    await expect.poll(async () => (await attempt(birch, ...command)).output, patience).not.toContain('PLAN_DELAYED');
    const { id, words } = await run(birch, ...command);
    expect(words).toContain('Birch gets new validator keys. These authorities get new shares');
    await approve(id, alder, cedar);
    await untilDone(id, alder, birch, cedar);
    expect(await layoutAt(birch)).toEqual({ shares: 'ABC', storage: 'AABBC', groups: 'ABC ABC ABC ABC' });
    for (const { key } of card.validators) expect(JSON.stringify(birch.card)).not.toContain(key);
    expect(started.flatMap(({ events }) => events.filter(({ event }) => event === 'misbehaviour'))).toEqual([]);
  });

  it('restart a stopped chain from two backups with the same validators', async () => {
    const backupOf = ({ name }: TestNode) => [join(folder, `${name}-newest.backup`), '--backup-passphrase-file', secret];
    const restore = async (lost: TestNode) => {
      const home = join(folder, `${lost.name}-same`);
      const { errors } = await attempt({ home }, 'backup', 'restore', ...backupOf(lost), '--same-validators');
      expect(errors).toContain('The validators keep their keys');
      const restored = await start(lost.name, { home });
      expect(restored.address).toBe(lost.address);
      return restored;
    };
    for (const node of [birch, cedar]) await run(node, 'backup', 'save', ...backupOf(node));
    await Promise.all([alder, birch, cedar].map((node) => node.stop()));
    await alder.start();
    birch = await restore(birch);
    cedar = await restore(cedar);
    const payment = ['network', 'fund', alder.card.operatorAccount, '3'];
    await expect.poll(async () => (await attempt(alder, ...payment)).output, patience).toContain('AUTHORITIES_WAITING');
    await run(birch, ...payment);
  });

  it('get one group each when a fourth joins', async () => {
    const dogwood = await start('Dogwood');
    const { id } = await run(alder, 'node', 'add', dogwood.address, '--no-wait');
    await approve(id, birch, dogwood);
    await untilDone(id, alder, birch, cedar, dogwood);
    expect(await layoutAt(dogwood)).toEqual({ shares: 'ABCD', storage: 'ABCD', groups: 'AAA BBB CCC DDD' });
  });
});

describe('a network of one operator', () => {
  let alder: TestNode;
  let birch: TestNode;
  afterAll(stopAll);

  it('becomes a network of two nodes', async () => {
    const home = join(folder, 'first');
    await run({ home }, 'network', 'create', '--name', 'Forest', '--host', '127.0.0.1', '--open', '--first-port', '0');
    alder = await start('Alder', { home });
    birch = await start('Birch');
    const impossible = await attempt(alder, 'node', 'remove', 'Oak', '--successor', birch.address, '--hand-over');
    expect(impossible.output).toContain('No company of this network');
    expect((await attempt(alder, 'node', 'add', birch.address)).output).toContain('HAND_OVER_NEEDS_CONFIRMATION');
    const { id } = await run(alder, 'node', 'add', birch.address, '--hand-over', '--no-wait');
    expect(await run(alder, 'node', 'add', birch.address, '--no-wait')).toMatchObject({ id });
    await approve(id, birch);
    await untilDone(id, alder, birch);
    expect(await layoutAt(birch)).toEqual({ shares: 'AB', storage: 'AABB', groups: 'AAA AAA BBB BBB' });
  });

  it('then regroups its validators for a third company', async () => {
    const cedar = await start('Cedar');
    const { id } = await run(birch, 'node', 'add', cedar.address, '--no-wait');
    await approve(id, alder, cedar);
    await untilDone(id, alder, birch, cedar);
    expect(await layoutAt(cedar)).toEqual({ shares: 'ABC', storage: 'AABBC', groups: 'ABC ABC ABC ABC' });
  });
});

describe('a network of two authorities', () => {
  afterAll(stopAll);

  it('moves to nodes without new shares', async () => {
    const first = { home: join(folder, 'founder') };
    const second = { home: join(folder, 'invited') };
    const { address } = await run(second, 'authorities', 'init', '--name', 'Birch', '--host', '127.0.0.1', '--port', '0');
    const authority = await serve(['network', 'start', '--home', second.home], 1, { passphrase: nodePassphrase });
    const approveFounding = async () => {
      const [{ id }] = JSON.parse((await attempt(second, 'authorities', 'approve')).output);
      await run(second, 'authorities', 'approve', id);
    };
    const founding = run(
      first,
      'network',
      'create',
      '--company',
      'Alder',
      '--host',
      '127.0.0.1',
      '--first-port',
      '0',
      '--founders',
      address,
    );
    await Promise.all([founding, vi.waitFor(approveFounding, { ...patience, interval: 3000 })]).finally(() => authority.stop());
    const alder = await start('Alder', first);
    const birch = await start('Birch', second);
    const { id, words } = await run(birch, 'node', 'add', alder.address, '--no-wait');
    expect(words).not.toContain('new shares');
    await approve(id, alder);
    await untilDone(id, alder, birch);
    expect(await layoutAt(birch)).toEqual({ shares: 'AB', storage: 'AABB', groups: 'AAA AAA BBB BBB' });
  });
});
