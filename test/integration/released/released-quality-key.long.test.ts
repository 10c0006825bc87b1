/**
 * A network that 0.5.0 has founded gets the key for quality tests. Rita and the company Birch stay on 0.5.0, and Nina runs this program.
 * The tests build on each other.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { type CliMember, draft, sell } from '../../kit/commands/cli-member.ts';
import { begin, type Run, vouchsafe } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { nodePassphrase } from '../../kit/nodes/nodes.ts';
import { admitAtNodes, agree, type Company, cli, createCompany } from '../../kit/released/released-nodes.ts';
import { releasedCheckout } from '../../kit/released/released-program.ts';

const patiently = { timeout: 300_000, interval: 1000 };
const folder = mkdtempSync(join(tmpdir(), 'released-quality-key-'));
const current: Run = { passphrase: nodePassphrase };
const released: Run = { ...current, checkout: await releasedCheckout('f609027') };
const maker: Company = { home: join(folder, 'maker'), program: current };
const birch: Company = { home: join(folder, 'birch'), program: released };
const nodes = new Map<Company, ReturnType<typeof begin>>();
let rita: CliMember;
let nina: CliMember;

const keysIn = async ({ home }: { readonly home: string }) => (await networkIn(home)).network.quality;

async function start(company: Company, program: Run, ...options: string[]): Promise<void> {
  await nodes.get(company)?.end('SIGTERM');
  const node = begin(['node', 'up', ...options, '--home', company.home], program);
  nodes.set(company, node);
  await node.says('The node is running');
}

async function untilTrading(company: Company): Promise<void> {
  await expect.poll(() => cli(company, 'node', 'status'), patiently).toMatchObject({ trading: 'possible' });
}

afterAll(async () => {
  await Promise.all([...nodes.values()].map((node) => node.end('SIGTERM')));
  rmSync(folder, { recursive: true, force: true });
});

test('0.5.0 founds a network, and admits members of both versions', async () => {
  const port = await freePortsInARow(2);
  await start(maker, released, '--found', '--name', 'Maker', '--host', '127.0.0.1', '--port', `${port}`, '--validator-port', `${port + 1}`);
  const outdated = { ...maker, program: released };
  await untilTrading(outdated);
  rita = await admitAtNodes([outdated], 'Rita', released);
  nina = await admitAtNodes([outdated], 'Nina', current);
});

test('the step names the company that must update, and adds the key after that update', async () => {
  const { errors } = await vouchsafe(['network', 'quality-key', '--add', '--home', maker.home], current);
  expect(errors).toMatch(/QUALITY_KEY_REFUSED.*need an update for quality tests: Maker/s);
  await start(maker, current);
  await untilTrading(maker);
  expect(await cli(maker, 'network', 'quality-key', '--add')).toMatchObject({ changed: true, state: 'development', behind: [] });
});

test('an owner on 0.5.0 takes the new network file, and sells to a buyer on the current version', async () => {
  await sell(rita, nina, await draft(rita));
  expect(await keysIn(rita)).toHaveLength(1);
});

test('an owner on the current version sells to a buyer on 0.5.0', async () => sell(nina, rita, await draft(nina)));

test('a company on 0.5.0 joins the network, which keeps its key', async () => {
  const before = await keysIn(maker);
  const address = await createCompany(birch, 'Birch');
  await start(birch, released);
  await agree(['node', 'add', address], maker, birch);
  expect([await keysIn(maker), await keysIn(birch)]).toEqual([before, before]);
});

test('that company cannot propose a network file, because it would drop the key', async () => {
  const rate = ['network', 'rate', '--set', '2', '--currency', 'EUR', '--from', '2026-01-01'];
  expect((await vouchsafe([...rate, '--home', birch.home], released)).errors).toMatch(/CALL_REFUSED.*may only set or remove one rate/s);
});

test('no ceremony begins until that company has updated, because it would refuse the new key for quality tests', async () => {
  for (const command of ['ceremony begin', 'node ceremony --no-wait']) {
    const { errors } = await vouchsafe([...command.split(' '), '--home', maker.home], current);
    expect(errors).toMatch(/CEREMONY_NODES_TOO_OLD.*key for quality tests.*Birch/s);
  }
});
