/** Four companies update to the next protocol number, one after another. Their chain pauses, but does not fork. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toQuantity, Wallet, ZeroAddress } from 'ethers';
import { expect, onTestFinished, test } from 'vitest';
import { protocol } from '../../../core/base/release.ts';
import type { Finding } from '../../../core/network/operations/network-health.ts';
import { begin, type Run } from '../../kit/commands/command-line.ts';
import { bundleWithProtocol } from '../../kit/commands/other-protocol.ts';
import { chainTokenOf, nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { callChain } from '../../kit/nodes/stranger.ts';
import { agree, type Company, cli } from '../../kit/released/released-nodes.ts';

type Node = TestNode & { program: Run };
const patiently = { timeout: 600_000, interval: 2000 };

async function chainCall(node: Node, method: string, params: unknown[] = []) {
  return JSON.parse((await callChain(node.card, method, params, await chainTokenOf(node))).text).result;
}

const heightAt = async (node: Node) => Number(await chainCall(node, 'eth_blockNumber'));

/** Returns the companies that `node status` names for their protocol number, each with its age. */
async function namedBy(observer: Company): Promise<string[]> {
  const findings: Finding[] = (await cli(observer, 'node', 'status')).findings;
  const named = findings.filter(({ code }) => code === 'other-protocol');
  return named.map(({ company, what }) => `${company} ${/older|newer/.exec(String(what))}`).sort();
}

/** Hands the node a transaction that needs no coins, and returns its hash. */
async function submit(node: Node): Promise<string> {
  const chainId = await chainCall(node, 'eth_chainId');
  const raw = await Wallet.createRandom().signTransaction({ chainId, to: ZeroAddress, gasLimit: 21_000 });
  const hash = await chainCall(node, 'eth_sendRawTransaction', [raw]);
  expect(hash).toMatch(/^0x/);
  return hash;
}

const receiptAt = (node: Node, hash: string) => chainCall(node, 'eth_getTransactionReceipt', [hash]);

async function expectRecorded(hash: string, ...nodes: Node[]): Promise<void> {
  for (const node of nodes) await expect.poll(() => receiptAt(node, hash), patiently).toMatchObject({ status: '0x1' });
}

test('four companies update one after another, and keep one chain', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'protocol-update-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const newer: Run = { passphrase: nodePassphrase, bundle: await bundleWithProtocol(protocol + 1) };
  const nodes: Node[] = [];
  for (const name of ['Alder', 'Birch', 'Cedar', 'Dogwood']) {
    const node = await startTestNode(folder, name);
    onTestFinished(node.stop);
    nodes.push({ ...node, program: { passphrase: nodePassphrase } });
  }
  const [alder, birch, cedar, dogwood] = nodes as [Node, Node, Node, Node];
  await agree(['node', 'found', birch.address, cedar.address, dogwood.address], alder, birch, cedar, dogwood);

  async function update(node: Node): Promise<void> {
    await node.stop();
    node.program = newer;
    const running = begin(['node', 'up', '--home', node.home, '--json'], newer);
    onTestFinished(() => running.end('SIGTERM'));
    await running.says('node-ready');
  }

  await update(alder);
  const ofThree = await submit(birch);
  await expectRecorded(ofThree, birch, cedar, dogwood);
  await expect.poll(() => namedBy(dogwood), patiently).toEqual(['Alder newer']);
  expect(await receiptAt(alder, ofThree)).toBeNull();

  // Each pair now has a transaction of its own to record, but no quorum.
  await update(birch);
  const waiting = [await submit(birch), await submit(dogwood)] as const;
  await expect.poll(() => namedBy(alder), patiently).toEqual(['Cedar older', 'Dogwood older']);
  await expect.poll(() => namedBy(dogwood), patiently).toEqual(['Alder newer', 'Birch newer']);
  expect(await cli(alder, 'node', 'status')).toMatchObject({ trading: 'stopped' });
  await expectRecorded(ofThree, alder);
  expect([await receiptAt(birch, waiting[0]), await receiptAt(dogwood, waiting[1])]).toEqual([null, null]);

  await update(cedar);
  await expectRecorded(waiting[0], alder, birch, cedar);
  await expect.poll(() => namedBy(alder), patiently).toEqual(['Dogwood older']);

  await update(dogwood);
  await expectRecorded(await submit(dogwood), ...nodes);
  await expect.poll(() => cli(dogwood, 'node', 'status'), patiently).toMatchObject({ trading: 'possible' });
  expect(await namedBy(dogwood)).toEqual([]);
  // A block's hash covers all earlier blocks.
  const height = toQuantity(Math.min(...(await Promise.all(nodes.map(heightAt)))));
  const blocks = await Promise.all(nodes.map((node) => chainCall(node, 'eth_getBlockByNumber', [height, false])));
  expect(new Set(blocks.map(({ hash }) => hash)).size).toBe(1);
  await expectRecorded(ofThree, ...nodes);
});
