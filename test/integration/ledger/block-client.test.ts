/** Fetches and verifies blocks over JSON-RPC. Blocks 3 and 5 end an epoch, and the blocks 7 to 11 each log a megabyte. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JsonRpcPayload } from 'ethers';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { type BlockHeader, encodeBlock } from '../../../core/ledger/block.ts';
import { type CertifiedBytes, VerificationError } from '../../../core/ledger/chain-verifier.ts';
import { start } from '../../../core/network/validator/validator.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { type BlockBatch, BlockClient } from '../../../core/platform/chain/validators/block-client.ts';
import { loadVerifier } from '../../../core/platform/chain/validators/load-verifier.ts';
import { verifyBlock } from '../../../core/platform/network-file/block-verification.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { inspectNetwork } from '../../../core/program/operator/inspection/inspection.ts';
import { certificateFor, certified, certifiedGenesis, replaceValidator } from '../../kit/ledger/certified-proposer.ts';
import { testWallet } from '../../kit/ledger/ledger-network.ts';
import { changingReceipts } from '../../kit/ledger/lies.ts';
import { startLyingNode } from '../../kit/ledger/lying-node.ts';

const folder = mkdtempSync(join(tmpdir(), 'block-client-'));
const genesis = certifiedGenesis();
const validator = await start({ folder, genesis, port: 0, order: certified });
const provider = new ChainProvider([validator.rpcUrl], genesis.chainId);
const verifier = await loadVerifier({ chainId: genesis.chainId, genesisHash: validator.genesisHash });
afterAll(async () => {
  provider.destroy();
  await validator.stop();
  rmSync(folder, { recursive: true });
});

/** Returns a client of the validator. `replace` may supply the reply to a call. */
function clientWith(replace: (method: string, first: unknown) => object | false): BlockClient {
  const reply = async (call: JsonRpcPayload) => replace(call.method, (call.params as unknown[])[0]) || (await provider._send(call))[0];
  return new BlockClient(async (call) => [await reply(call)]);
}
const honest = clientWith(() => false);

/** Makes a block whose transaction logs `bytes` zeros. */
async function log(bytes: number): Promise<void> {
  const data = `0x600762${bytes.toString(16).padStart(6, '0')}5fa1`;
  const { hash } = await testWallet(1).connect(provider).sendTransaction({ data, gasLimit: 16_000_000 });
  await vi.waitUntil(() => provider.getTransactionReceipt(hash), { interval: 5, timeout: 30_000 });
}

const firstHead = await honest.head();
await log(1);
await log(2);
await replaceValidator(validator.rpcUrl);
await log(4);
await replaceValidator(validator.rpcUrl);
await log(6);
for (let count = 0; count < 5; count++) await log(1_000_000);

const certifiedAt = async (height: number) => (await honest.certifiedBlock(height)) as CertifiedBytes;
const blockAt = async (height: number) => verifier.block((await certifiedAt(height)).block);

test('a new chain has no certified head', () => {
  expect(firstHead).toBe('genesis');
});

test('the head block is sent unless the client already has it', async () => {
  expect(await honest.head(validator.genesisHash)).toEqual(await certifiedAt(11));
  expect(await honest.head((await blockAt(11)).hash)).toBe('known');
});

test('a batch ends with its epoch or its range, and has the certificate of its last block', async () => {
  const { blocks, certificate } = (await honest.blocks(1, 99)) as BlockBatch;
  expect(verifier.linked(1, blocks).map(({ receipts }) => receipts[0]?.logs[0]?.data.length)).toEqual([1, 2, undefined]);
  expect(certificate).toEqual((await certifiedAt(3)).certificate);
  expect((await honest.blocks(1, 2))?.blocks).toHaveLength(2);
});

test('nothing is sent beyond the head', async () => {
  expect(verifier.linkedHeaders(10, await honest.headers(10, 99))).toHaveLength(2);
  expect(await honest.headers(12, 99)).toEqual([]);
  expect(await honest.blocks(12, 99)).toBeNull();
});

test('a block of each epoch is verified, with and without a checkpoint', async () => {
  for (const checkpoint of [undefined, { height: 3, hash: (await blockAt(3)).hash }]) {
    const verified = await Promise.all([1, 3, 4, 6, 12].map((height) => verifyBlock(genesis, honest, height, checkpoint)));
    expect(verified.map((each) => each?.committee.epoch)).toEqual([0, 0, 1, 2, undefined]);
  }
});

test('a batch ends at 4 MB', async () => {
  expect((await honest.blocks(7, 99))?.blocks.length).toBe(3);
});

test.each([
  ['gzip, br', 'gzip'],
  ['gzip;q=0', null],
  ['identity', null],
])('a client that accepts "%s" gets the encoding %s', async (accepted, encoding) => {
  const body = JSON.stringify({ id: 1, method: 'vouchsafe_blocks', params: [1] });
  const response = await fetch(validator.rpcUrl, { method: 'POST', body, headers: { 'accept-encoding': accepted } });
  expect(response.headers.get('content-encoding')).toBe(encoding);
  expect(await response.json()).toMatchObject({ result: { blocks: { length: 3 } } });
});

test('a malformed result counts as a false answer, but a refusal does not', async () => {
  const batch = await provider.send('vouchsafe_blocks', [1]);
  for (const result of ['text', batch, { ...batch, blocks: [] }, { ...batch, blocks: [{ block: '0xzz', receipts: '0x' }] }]) {
    const client = clientWith(() => ({ result }));
    await expect(client.blocks(1, 2)).rejects.toThrow(VerificationError);
    await expect(client.head()).rejects.toThrow(VerificationError);
    await expect(client.genesis()).rejects.toThrow(VerificationError);
  }
  await expect(clientWith(() => ({ error: { code: -32_603 } })).blocks(1, 2)).rejects.toMatchObject({ code: 'UNKNOWN_ERROR' });
});

describe('a block that the first validators have invented', () => {
  /** Returns a node that serves the invented block. If `isHead`, the node also hides the later epochs. */
  async function forger(height: number, isHead: boolean): Promise<BlockClient> {
    const { block } = await blockAt(height);
    const header: BlockHeader = { ...block.header, epoch: 0, stateRoot: validator.genesisHash };
    const { kind, votes } = certificateFor(validator.genesisHash, verifier.genesis(genesis).epoch, header);
    const result = { block: toHex(encodeBlock({ ...block, header })), certificate: { kind, votes: toHex(votes) } };
    const { blocks } = await provider.send('vouchsafe_blocks', [height, height]);
    return clientWith((method, first) => {
      if (method === 'vouchsafe_blocks')
        return { result: { blocks: [{ ...blocks[0], block: result.block }], certificate: result.certificate } };
      return ((method === 'vouchsafe_certifiedBlock' && first === height) || (method === 'vouchsafe_head' && isHead)) && { result };
    });
  }
  const checkpointAt = async (height: number) => ({ height, hash: (await blockAt(height)).hash });
  const refusal = { code: 'BLOCK_NOT_VERIFIED' };

  test.each([2, 3, 4, 6])('is refused at height %i', async (height) => {
    const node = await forger(height, false);
    await expect(verifyBlock(genesis, node, height)).rejects.toMatchObject(refusal);
    await expect(verifyBlock(genesis, node, height, await checkpointAt(5))).rejects.toMatchObject(refusal);
  });

  test.each([2, 6])('is refused at height %i by the checkpoint, if the node hides the later epochs', async (height) => {
    await expect(verifyBlock(genesis, await forger(height, true), height, await checkpointAt(5))).rejects.toMatchObject(refusal);
  });
});

test("the operator sees a block's true receipts, although the first node lies", async () => {
  const liar = await startLyingNode(validator.rpcUrl);
  onTestFinished(liar.stop);
  liar.lie = changingReceipts((receipt) => ({ ...receipt, succeeded: false }));
  const blockFrom = (...rpcUrls: string[]) => inspectNetwork({ chain: { rpcUrls } } as Network, genesis).block(2);
  await expect(blockFrom(liar.url)).rejects.toMatchObject({ code: 'BLOCK_NOT_VERIFIED' });
  expect((await blockFrom(liar.url, validator.rpcUrl)).transactions).toMatchObject([{ succeeded: true, logs: 1 }]);
});
