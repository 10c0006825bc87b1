/** Tests R12 and R15 of docs/spec/verified-reads.md. */

import { setTimeout as delay } from 'node:timers/promises';
import { keccak_256 } from '@noble/hashes/sha3.js';
import { toBeHex } from 'ethers';
import { expect, test } from 'vitest';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { decodeHeader, encodeHeader } from '../../../core/ledger/block.ts';
import { genesisBlock } from '../../../core/ledger/genesis.ts';
import { emptyTrieRoot } from '../../../core/ledger/merkle-patricia-trie.ts';
import { collectProof } from '../../../core/ledger/state-proof.ts';
import type { VerifiedProvider } from '../../../core/platform/chain/verified/verified-provider.ts';
import { memoryStore, testGenesis, testWallet } from '../../kit/ledger/ledger-network.ts';
import { changing, honest, together, without } from '../../kit/ledger/lying-node.ts';
import { stateScene } from '../../kit/ledger/state-scene.ts';

type Proof = { header: Hex; nodes: Hex[]; codes: Hex[] };

const METHOD = 'vouchsafe_provenCall';
const stranger = `0x${'77'.repeat(20)}`;
const unreachable = { code: 'CHAIN_UNREACHABLE' };
const word = (value: number) => toBeHex(value, 32);
const liarsOf = async ({ follower }: VerifiedProvider) => (await follower.status()).liars.map(({ url }) => url);

test('reads accounts, storage and reverts from proofs alone', async (context) => {
  const { first, second, truth, connect, deploy } = await stateScene(context);
  for (const node of [first, second]) node.lie = without('eth_call', 'eth_getBalance', 'eth_getCode', 'eth_getTransactionCount');
  const provider = connect();
  const { address } = testWallet(0);
  expect(await provider.getBalance(address)).toBe(10n ** 22n);
  const to = await deploy('returnsSlot');
  expect(await provider.getTransactionCount(address, 'pending')).toBe(1);
  expect(await provider.getCode(to)).toBe(await truth.getCode(to));
  expect([await provider.getBalance(stranger), await provider.getCode(stranger), await provider.getCode(address)]).toEqual([
    0n,
    '0x',
    '0x',
  ]);
  const slots = Array.from({ length: 20 }, (_, slot) => slot);
  expect(await Promise.all(slots.map((slot) => provider.call({ to, data: word(slot) })))).toEqual(
    slots.map((slot) => word(slot < 2 ? 1 : 0)),
  );
  await expect(provider.call({ to: await deploy('reverts') })).rejects.toMatchObject({ code: 'CALL_EXCEPTION', data: '0x' });
  await expect(provider.getBalance(address, 0)).rejects.toThrow('only the newest state');
  expect(await liarsOf(provider)).toEqual([]);
});

test('refuses a proof that lacks any node, or has other code, another root or a wrong shape', async (context) => {
  const { first, second, truth, connect, deploy } = await stateScene(context);
  const call = { to: await deploy('returnsSlot') };
  const proof: Proof = await truth.send(METHOD, [call, [], '0x0']);
  const header = toHex(encodeHeader({ ...decodeHeader(fromHex(proof.header)), stateRoot: toHex(emptyTrieRoot) }));
  const gaps = proof.nodes.map((_, index) => ({ nodes: proof.nodes.toSpliced(index, 1) }));
  expect(gaps.length).toBeGreaterThanOrEqual(4);
  const malformed = [{ header: '0x00' }, { nodes: 7 }, { nodes: ['0xzz'] }, { nodes: [...proof.nodes, `0x${'00'.repeat(4 << 20)}`] }];
  for (const change of [...gaps, { codes: ['0x60205ff3'] }, { header }, ...malformed]) {
    first.lie = changing(METHOD, () => ({ ...proof, ...change }));
    second.lie = honest;
    const provider = connect();
    expect(await provider.call(call)).toBe(word(1));
    expect(await liarsOf(provider)).toEqual([first.url]);
    second.lie = first.lie;
    await expect(provider.call(call)).rejects.toMatchObject(unreachable);
  }
});

test('switches away from a node that reports its height at once, but delays its proofs', async (context) => {
  const { first, second, connect } = await stateScene(context);
  first.lie = changing(METHOD, (proof) => delay(4_500, proof, { ref: false }));
  const provider = connect();
  expect(await provider.getBalance(stranger)).toBe(0n);
  expect(provider.links()[0]?.url).toBe(second.url);
});

test('refuses a true proof of a block before the anchor', async (context) => {
  const { first, truth, connect, send } = await stateScene(context);
  await send({ to: stranger, value: 1 });
  const old = await truth.send(METHOD, [null, [stranger], '0x0']);
  await send({ to: stranger, value: 1 });
  first.lie = changing(METHOD, () => old);
  expect(await connect().getBalance(stranger)).toBe(2n);
});

test("runs a call at the client's time, but never before the block", async (context) => {
  const { truth, connect, deploy } = await stateScene(context);
  const to = await deploy('returnsTime');
  const seconds = (await truth.getBlock('latest'))?.timestamp as number;
  const shifted = (by: number) => connect({ clock: { nowMs: () => 1000 * (seconds + by) } });
  expect(await shifted(604_800).call({ to })).toBe(word(seconds + 604_800));
  expect(await shifted(604_800).call({ to, blockTag: 'finalized' })).toBe(word(seconds));
  expect(await shifted(-604_800).call({ to })).toBe(word(seconds));
});

test('proofs stay consistent while new blocks arrive', async (context) => {
  const { connect, deploy, send } = await stateScene(context);
  const to = await deploy('returnsSlot');
  const provider = connect();
  const paying = Promise.all([1, 2, 3, 4, 5, 6].map((wallet) => send({ to, value: 1 }, testWallet(wallet).privateKey)));
  while ((await provider.getBalance(to)) < 6n) expect(await provider.call({ to })).toBe(word(1));
  await paying;
  expect(await liarsOf(provider)).toEqual([]);
});

test.for([true, false])('never believes a node that gives no proof (checkpoint: %s)', async (hasCheckpoint, context) => {
  const { first, second, connect } = await stateScene(context);
  first.lie = together(
    without(METHOD),
    changing('eth_getBalance', () => '0x5'),
  );
  expect(await connect({ hasCheckpoint }).getBalance(stranger)).toBe(0n);
  second.lie = first.lie;
  await expect(connect({ hasCheckpoint }).getBalance(stranger)).rejects.toMatchObject(unreachable);
});

test('a validator gives no proof above 4 MB', async () => {
  const ledger = { store: { ...memoryStore(), get: () => new Uint8Array(1 << 20) }, keccak256: keccak_256 };
  const proofOf = (contracts: number) =>
    collectProof(ledger, genesisBlock(testGenesis()).header, async (state) => {
      for (let index = 0; index < contracts; index++) state.code(fromHex(word(index)));
    });
  expect((await proofOf(4))?.codes).toHaveLength(4);
  expect(await proofOf(5)).toBeNull();
});
