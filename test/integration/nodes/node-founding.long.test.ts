/** Foundings that go wrong: a founder disappears, or the first founder departs from the plan. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { genesisHash } from '../../../core/ledger/genesis.ts';
import { encodeMembershipOrder } from '../../../core/ledger/system-transactions.ts';
import { plannedNetwork } from '../../../core/network/authority/founding/planned-network.ts';
import { openAuthorityKeys } from '../../../core/network/authority/keys.ts';
import { transferValidatorControl } from '../../../core/network/founding/hand-over.ts';
import { changeResponseSchema } from '../../../core/network/rules/changes/document.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { deployAuthorities } from '../../../core/platform/chain/contracts/contract-deployment.ts';
import { sendOrder } from '../../../core/platform/chain/validators/membership-orders.ts';
import { authorityConnection } from '../../../core/platform/clients/authority.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { keySigner } from '../../../core/platform/http/request-signature.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { draft, jsonCli, memberAt, sell } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';

const run = { passphrase: nodePassphrase };
const patience = { timeout: 200_000, interval: 200 };
const cli = ({ home }: TestNode, ...args: string[]) => jsonCli(run)(...args, '--home', home);

async function startNodes<const Names extends string[]>(...names: Names) {
  const folder = mkdtempSync(join(tmpdir(), 'node-founding-'));
  const nodes: TestNode[] = [];
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    rmSync(folder, { recursive: true });
  });
  for (const name of names) nodes.push(await startTestNode(folder, name));
  return nodes as { [Position in keyof Names]: TestNode };
}

async function admit(name: string, companies: readonly [TestNode, TestNode]) {
  const member = memberAt(join(companies[0].home, '..', name), run);
  const { applicationId } = await member.cli('join', '--network', join(companies[0].home, 'network.json'), '--name', name);
  for (const { home } of companies) await jsonCli(run)('member', 'approve', applicationId, '--coins', '20', '--network-home', home);
  await member.cli('identity', 'enrol', '--count', '1');
  return member;
}

test('three companies start again without a lost fourth, and trade while the first founder is offline', async () => {
  const [alder, birch, cedar, dogwood] = await startNodes('Alder', 'Birch', 'Cedar', 'Dogwood');
  const ofFour = await cli(alder, 'node', 'found', birch.address, cedar.address, dogwood.address, '--no-wait');
  for (const node of [birch, cedar, dogwood]) await cli(node, 'authorities', 'approve', ofFour.id);
  // By then the founders have shares, and the chain has blocks.
  await expect.poll(() => alder.events.filter(({ event }) => event === 'founding-deployed').length, patience).toBeGreaterThan(1);
  await dogwood.stop();

  const ofThree = await cli(alder, 'node', 'found', birch.address, cedar.address, '--no-wait');
  expect(ofThree.words).toContain('With three companies');
  for (const node of [birch, cedar]) await cli(node, 'authorities', 'approve', ofThree.id);
  await cli(alder, 'node', 'found', birch.address, cedar.address);
  expect(await cli(birch, 'authorities', 'approve')).toContainEqual(expect.objectContaining({ id: ofFour.id, state: 'dropped' }));

  await dogwood.start();
  const refusal = async (from: TestNode, to: TestNode) => (await vouchsafe(['node', 'found', to.address, '--home', from.home], run)).errors;
  expect(await refusal(dogwood, birch)).toContain('Birch already belongs to a network');
  expect(await refusal(birch, dogwood)).toContain('vouchsafe node add');
  await dogwood.stop();

  const owner = await admit('owner', [birch, cedar]);
  const buyer = await admit('buyer', [cedar, birch]);
  await alder.stop();
  await sell(owner, buyer, await draft(owner));
});

test('a founder takes no step that the approved plan does not cover', async () => {
  const [alder, birch, cedar] = await startNodes('Alder', 'Birch', 'Cedar');
  const store = await HomeStore.openToRead(join(alder.home, 'pkg'), alder.lock);
  const { account, requestKey } = await openAuthorityKeys(homeDocuments(store), systemRandom).finally(() => store.close());
  const post = async ({ card }: TestNode, path: string, fields: object) => {
    const request = { method: 'POST', path, value: { version: 3, consents: [], ...fields }, signer: keySigner(requestKey), isSlow: true };
    return (await authorityConnection(card.authority).requestJson(request, changeResponseSchema)).piece;
  };
  const now = Math.floor(Date.now() / 1000);
  const settings = { name: 'Forest', cards: [alder.card, birch.card], circuits: {} };
  const plan = { settings, chainId: 77, timestampSeconds: now };
  const { id, proposal, proposer, genesis } = plannedNetwork(plan);
  const invite = (node: TestNode, change = {}, consents: unknown[] = []) =>
    post(node, '/v3/founders', { plan: { ...plan, ...change }, consents });
  const attempt = { proposal, proposer, nonce: toHex(systemRandom.bytes(16)), until: now + 900 };
  const beginRounds = () => post(birch, '/v3/changes', { attempt, pieces: [], needed: 2 });

  await expect(invite(cedar)).rejects.toThrow('lacks the current address of this node');
  await expect(invite(birch, { timestampSeconds: now + 86_400 })).rejects.toThrow('clock of the first founder is ahead');
  await expect(invite(birch, { settings: { ...settings, cards: [cedar.card, birch.card] } })).rejects.toThrow('Only the first founder');

  const consents = [];
  for (const node of [alder, birch]) {
    expect(await invite(node)).toBe('waiting');
    await cli(node, 'authorities', 'approve', id);
    consents.push(await invite(node));
  }
  expect(await invite(birch, { settings: { ...settings, name: 'Other' } }, consents)).toBe('waiting');
  await invite(birch, {}, [consents[1], consents[1]]);
  expect(existsSync(join(birch.home, 'pkg', 'genesis.json'))).toBe(false);
  await expect(beginRounds()).rejects.toThrow('Not all founders have approved');

  for (const node of [alder, birch]) await invite(node, {}, consents);
  await expect(invite(birch, { timestampSeconds: now - 1 })).rejects.toThrow('chain id before');
  const provider = providerOf(proposal.network);
  onTestFinished(() => provider.destroy());
  await expect.poll(() => provider.getBlockNumber(), patience).toBe(0);
  await deployAuthorities({ provider, deployerKey: account.privateKey }, [account.address, birch.card.authority.account]);
  await expect(beginRounds()).rejects.toThrow('has not handed over');

  const key = toHex(account.privateKey);
  const validators = genesis.validators.with(3, [...birch.card.validators.slice(3, 5), ...cedar.card.validators.slice(0, 1)]);
  await sendOrder(provider, key, encodeMembershipOrder({ genesisHash: genesisHash(genesis), epoch: 0, validators }));
  await transferValidatorControl(provider, key, proposal.network, proposal.contract);
  await expect(beginRounds()).rejects.toThrow('has not handed over');
});
