/** The rules of docs/spec/verified-reads.md for blocks and freshness. Two ledgers with the same test keys make a fork or a restore. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { keccak_256 } from '@noble/hashes/sha3.js';
import { type TransactionReceipt, Wallet } from 'ethers';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { type Block, blockHash, decodeBlock, encodeBlock, encodeHeader } from '../../../core/ledger/block.ts';
import type { BlockId } from '../../../core/ledger/chain-verifier.ts';
import { genesisBlock, genesisHash } from '../../../core/ledger/genesis.ts';
import { RpcError, rpcErrorCodes } from '../../../core/ledger/json-rpc.ts';
import { encodeReceipts } from '../../../core/ledger/receipt.ts';
import { start } from '../../../core/network/validator/validator.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { silenceMs } from '../../../core/platform/chain/connection/failovers.ts';
import { findLogs } from '../../../core/platform/chain/contracts/contract-events.ts';
import { type TrustRecord, type TrustStore, trustRecordSchema } from '../../../core/platform/chain/verified/trust-store.ts';
import { type VerifiedOptions, VerifiedProvider } from '../../../core/platform/chain/verified/verified-provider.ts';
import { poll } from '../../../core/platform/system/polling.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { certificateFor, certified, certifiedGenesis, replaceValidator } from '../../kit/ledger/certified-proposer.ts';
import { changing, down, endless, honest, type Lie, type RpcCall, startLyingNode } from '../../kit/ledger/lying-node.ts';

const genesis = certifiedGenesis();
const { chainId } = genesis;
const firstEpoch = { number: 0, validators: genesis.validators };
const unreachable = { code: 'CHAIN_UNREACHABLE' };
const forked = { code: 'CHAIN_FORKED' };
/** Creation code that emits one event. */
const EMIT = '0x602a60006000a1';

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-follower-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return join(folder, 'ledger');
}

async function startChain(blocks: number, folder = newFolder()) {
  const validator = await start({ folder, genesis, port: 0, order: certified });
  const plain = new ChainProvider([validator.rpcUrl], chainId);
  onTestFinished(async () => {
    plain.destroy();
    await validator.stop();
  });
  const addBlock = async (): Promise<TransactionReceipt> => {
    const raw = await new Wallet(toHex(systemRandom.bytes(32))).signTransaction({ chainId, data: EMIT, gasLimit: 100_000 });
    const hash = await plain.send('eth_sendRawTransaction', [raw]);
    return poll(async () => (await plain.getTransactionReceipt(hash)) ?? undefined, { everyMs: 2 });
  };
  for (let added = 0; added < blocks; added++) await addBlock();
  const backUp = async () => {
    const copy = newFolder();
    await validator.copyLedger(copy);
    return copy;
  };
  const head = async (): Promise<BlockId> => {
    const { number, hash } = await plain.send('eth_getBlockByNumber', ['latest', false]);
    return { height: Number(number), hash };
  };
  return { url: validator.rpcUrl, plain, addBlock, backUp, head };
}

async function relay(to: { url: string }, lie: Lie = honest) {
  const node = await startLyingNode(to.url);
  onTestFinished(() => node.stop());
  const calls: RpcCall[] = [];
  node.lie = (call, ask) => {
    calls.push(call);
    return lie(call, ask);
  };
  return Object.assign(node, { calls });
}

function connect(nodes: readonly { url: string }[], options: VerifiedOptions & { checkpoint?: BlockId } = {}): VerifiedProvider {
  const chain = { chainId, genesisHash: genesisHash(genesis), rpcUrls: nodes.map(({ url }) => url), confirmations: 0 };
  const provider = new VerifiedProvider({ chain, firstBlock: 0, checkpoint: options.checkpoint }, options);
  onTestFinished(() => provider.destroy());
  return provider;
}

/** Each call of `open` acts like a new process. */
function newHome() {
  const records: TrustRecord[] = [];
  const open = (): TrustStore => ({
    read: () => records.at(-1) ?? null,
    write: (record) => void records.push(trustRecordSchema.parse(JSON.parse(JSON.stringify(record)))),
  });
  return { records, open };
}

function newClock(aheadMs = 0) {
  const startMs = Date.now();
  const clock = { aheadMs, nowMs: () => startMs + clock.aheadMs };
  return clock;
}

const liarsOf = async ({ follower }: VerifiedProvider) => (await follower.status()).liars.map(({ url }) => url);

function signedByFirstValidators(block: Block) {
  const { kind, votes } = certificateFor(genesisHash(genesis), firstEpoch, block.header);
  return { block: toHex(encodeBlock(block)), certificate: { kind, votes: toHex(votes) } };
}

/** Takes the batches from another chain. */
const batchesOf =
  (other: { plain: ChainProvider }): Lie =>
  (call, ask) =>
    call.method === 'vouchsafe_blocks' ? other.plain.send(call.method, [...call.params]) : ask(call);

describe('blocks and events', () => {
  it('gives the answers of an honest validator, across epochs', async () => {
    const chain = await startChain(1);
    const { hash } = await chain.addBlock();
    await replaceValidator(chain.url);
    await replaceValidator(chain.url);
    await chain.addBlock();
    await chain.addBlock();
    const provider = connect([await relay(chain, honest)]);
    const calls: [string, ...unknown[]][] = [
      ['eth_blockNumber'],
      ['eth_getTransactionReceipt', hash],
      ['eth_getTransactionByHash', hash],
      ['eth_getBlockByNumber', '0x0', true],
      ['eth_getBlockByNumber', 'latest', true],
      ['eth_getBlockByNumber', '0x7', false],
      ['eth_getBlockReceipts', '0x1'],
      ['eth_getLogs', { fromBlock: '0x0' }],
      ['vouchsafe_validators'],
    ];
    for (const [method, ...params] of calls)
      expect(await provider.send(method, params), method).toEqual(await chain.plain.send(method, params));
    expect(await liarsOf(provider)).toEqual([]);
    await expect(provider.send('eth_getBlockByHash', [hash, false])).rejects.toMatchObject({ code: 'UNSUPPORTED_OPERATION' });
  });

  it('refuses another genesis document', async () => {
    const liar = await relay(
      await startChain(0),
      changing('vouchsafe_genesis', () => ({ ...genesis, timestamp: 1 })),
    );
    await expect(connect([liar]).getBlockNumber()).rejects.toThrow('belongs to another network');
  });

  it('stores the anchor at each epoch, and otherwise once a minute', async () => {
    const chain = await startChain(1);
    const home = newHome();
    const clock = newClock();
    const storedAfterRead = async () => {
      await connect([chain], { trust: home.open(), clock }).getBlockNumber();
      return home.records.at(-1)?.chain?.anchor.height;
    };
    expect(await storedAfterRead()).toBe(1);
    await chain.addBlock();
    expect(await storedAfterRead()).toBe(1);
    clock.aheadMs = 60_000;
    expect(await storedAfterRead()).toBe(2);
    await replaceValidator(chain.url);
    expect(await storedAfterRead()).toBe(3);
  });

  it('refuses a batch without a valid certificate', async () => {
    const lie = changing('vouchsafe_blocks', (batch: object) => ({ ...batch, certificate: { kind: 'local', votes: '0x' } }));
    await expect(connect([await relay(await startChain(3), lie)]).follower.blocks(1, 2)).rejects.toMatchObject(unreachable);
  });

  it('refuses an old block that former validators sign, names its node, and avoids that node for ten minutes', async () => {
    const chain = await startChain(2);
    await replaceValidator(chain.url);
    const liar = await relay(chain, batchesOf(await startChain(2)));
    const home = newHome();
    const clock = newClock();
    const log = vi.fn();
    expect((await connect([liar, chain], { trust: home.open(), clock, log }).getBlock(1))?.hash).toBe(
      (await chain.plain.getBlock(1))?.hash,
    );
    expect(log).toHaveBeenCalledExactlyOnceWith({
      event: 'chain-node-lied',
      data: { url: liar.url, reason: expect.stringContaining('block 1') },
    });

    liar.calls.length = 0;
    const later = connect([liar, chain], { trust: home.open(), clock });
    await later.getBlock(2);
    expect(liar.calls).toEqual([]);
    clock.aheadMs = 600_000;
    await later.getBlockNumber();
    await expect.poll(() => liar.calls).not.toEqual([]);
    expect(await liarsOf(later)).toEqual([liar.url]);
  });

  it('refuses a forged last block of an epoch, even if it names the correct next validators', async () => {
    const chain = await startChain(1);
    await replaceValidator(chain.url);
    await chain.addBlock();
    await chain.addBlock();
    const lie = changing('vouchsafe_certifiedBlock', (result: { block: Hex }, { params }) => {
      const { header, transactions } = decodeBlock(fromHex(result.block));
      return params[0] === 2 ? signedByFirstValidators({ header: { ...header, timestampSeconds: 1 }, transactions }) : result;
    });
    await expect(connect([await relay(chain, lie)]).getBlockNumber()).rejects.toThrow('block 3 does not follow');
  });

  it('reaches the head of a long chain without its blocks, and links an ended epoch only once', async () => {
    const chain = await startChain(0);
    await replaceValidator(chain.url);
    const order = decodeBlock(fromHex((await chain.plain.send('vouchsafe_certifiedBlock', [1])).block));
    const empty = genesisBlock(genesis);
    const blocks = [empty];
    for (let height = 1; height <= 2100; height++) {
      const { header, transactions } = height === 2100 ? order : empty;
      blocks.push({ header: { ...header, height, parentHash: blockHash((blocks.at(-1) as Block).header, keccak_256) }, transactions });
    }
    const head = signedByFirstValidators(blocks.at(-1) as Block);
    const node = await relay(chain, (call, ask) => {
      const range = blocks.slice(Number(call.params[0]), Number(call.params[1]) + 1);
      if (call.method === 'vouchsafe_head') return head;
      if (call.method === 'vouchsafe_headers') return range.map(({ header }) => toHex(encodeHeader(header)));
      if (call.method !== 'vouchsafe_blocks') return ask(call);
      const stored = range.map((block) => ({ block: toHex(encodeBlock(block)), receipts: toHex(encodeReceipts([])) }));
      return { blocks: stored, certificate: head.certificate };
    });
    const headerCalls = () => node.calls.filter(({ method }) => method === 'vouchsafe_headers').length;
    const home = newHome();
    const { follower } = connect([node], { trust: home.open() });
    expect((await follower.head()).height).toBe(2100);
    expect(headerCalls()).toBe(0);
    expect(await follower.blocks(991, 2100)).toHaveLength(10);
    expect(await connect([node], { trust: home.open() }).follower.blocks(991, 2100)).toHaveLength(10);
    expect(headerCalls()).toBe(2);
  });

  it('takes only the block number from a receipt, and finds a hidden receipt at another node', async () => {
    const chain = await startChain(1);
    const { hash } = await chain.addBlock();
    const liar = await relay(
      chain,
      changing('eth_getTransactionReceipt', (receipt: object) => ({ ...receipt, status: '0x0' })),
    );
    expect((await connect([liar]).getTransactionReceipt(hash))?.status).toBe(1);
    for (const blockNumber of ['0x1', '0xffffff', null]) {
      liar.lie = changing('eth_getTransactionReceipt', () => ({ blockNumber }));
      await expect(connect([liar]).getTransactionReceipt(hash)).rejects.toMatchObject(unreachable);
    }
    liar.lie = changing('eth_getTransactionReceipt', () => null);
    const provider = connect([liar, chain]);
    await provider.follower.locate(hash as Hex);
    expect((await provider.getTransactionReceipt(hash))?.blockNumber).toBe(2);
  });

  it('finds an event that one node hides and another moves', async () => {
    const chain = await startChain(1);
    const address = (await chain.addBlock()).contractAddress as string;
    const hiding = await relay(
      chain,
      changing('eth_getLogs', () => []),
    );
    const moving = await relay(
      chain,
      changing('eth_getLogs', ([log]: object[]) => [{ ...log, blockNumber: '0x1' }]),
    );
    const provider = connect([moving, hiding, chain]);
    expect(await findLogs(provider, { address }, (logs) => logs.length > 0)).toMatchObject([{ blockNumber: 2 }]);
    expect(await liarsOf(provider)).toEqual([moving.url]);
  });
});

describe('freshness', () => {
  it('leaves a frozen node before the first read, and later within 30 seconds', async () => {
    const chain = await startChain(1);
    const frozen = await startChain(0, await chain.backUp());
    const clock = newClock();
    const running = connect([frozen, chain], { clock });
    expect(await running.getBlockNumber()).toBe(1);
    await chain.addBlock();
    expect(await connect([frozen, chain]).getBlockNumber()).toBe(2);
    expect(await connect([frozen, chain], { rpcUrl: frozen.url }).getBlockNumber()).toBe(1);
    clock.aheadMs = 30_000;
    expect(await running.getBlockNumber()).toBe(2);
    expect(await liarsOf(running)).toEqual([]);
  });

  it('moves all waiting requests away from a busy node', async () => {
    const chain = await startChain(1);
    const busy = await relay(chain, (call, ask) => {
      if (call.method === 'vouchsafe_provenCall') throw new RpcError(rpcErrorCodes.limit, 'too many requests');
      return ask(call);
    });
    const provider = connect([busy, chain]);
    const accounts = Array.from({ length: 8 }, () => toHex(systemRandom.bytes(20)));
    expect(await Promise.all(accounts.map((account) => provider.getBalance(account)))).toEqual(accounts.map(() => 0n));
    // Four requests that wait to the end are sent about 90 times.
    expect(busy.calls.filter(({ method }) => method === 'vouchsafe_provenCall').length).toBeLessThan(50);
  });

  it('does not wait for a slow node, and uses its answer afterwards', async () => {
    const chain = await startChain(1);
    const frozen = await startChain(0, await chain.backUp());
    await chain.addBlock();
    const released = Promise.withResolvers<void>();
    const provider = connect([frozen, await relay(chain, (call, ask) => released.promise.then(() => ask(call)))]);
    expect(await provider.getBlockNumber()).toBe(1);
    released.resolve();
    await expect.poll(() => provider.getBlockNumber()).toBe(2);
  });

  it('sends no request to a node that has lied while an honest node is merely slow', async () => {
    const chain = await startChain(1);
    const [liar, slow] = [await relay(chain, () => endless), await relay(chain)];
    const provider = connect([liar, slow], { clock: newClock() });
    await expect.poll(() => provider.getBlockNumber().then(() => liarsOf(provider))).toEqual([liar.url]);
    await provider.getBlockNumber();
    slow.lie = (call, ask) => delay(4 * silenceMs).then(() => ask(call));
    const asked = vi.fn(() => endless);
    liar.lie = asked;
    expect(await provider.getBlockNumber()).toBe(1);
    expect(asked).not.toHaveBeenCalled();
  });

  it('falls back to a node that has lied if no other node responds', async () => {
    const chain = await startChain(1);
    const liar = await relay(chain, () => endless);
    const others = [await relay(chain), await relay(chain), await relay(chain)];
    const provider = connect([liar, ...others], { clock: newClock() });
    await expect.poll(() => provider.getBlockNumber().then(() => liarsOf(provider))).toEqual([liar.url]);
    liar.lie = honest;
    for (const node of others) node.lie = () => new Promise(() => undefined);
    expect(await provider.getBlockNumber()).toBe(1);
  });

  it.each([
    ['right', 0, 1],
    ['a week ahead', 604_800_000, 2],
    ['an hour behind', -3_600_000, 2],
  ])('makes at most one block for many callers if the clock is %s', async (_, aheadMs, height) => {
    const chain = await startChain(1);
    const { follower } = connect([chain], { clock: newClock(aheadMs) });
    await Promise.all([follower.fresh(), follower.fresh(), follower.fresh()]);
    expect((await follower.fresh()).height).toBe(height);
  });

  it('a freshness check does not reuse a transfer that was signed before the check began', async () => {
    const sent = Promise.withResolvers<void>();
    const node = await relay(
      await startChain(0),
      changing('eth_sendRawTransaction', (hash) => {
        sent.resolve();
        return hash;
      }),
    );
    const { follower } = connect([node]);
    const first = follower.freshFromNow();
    await sent.promise;
    const anchors = await Promise.all([first, follower.freshFromNow(), follower.freshFromNow()]);
    expect(anchors.map(({ height }) => height)).toEqual([1, 2, 2]);
  });

  it('refuses a receipt that places the new transfer in an old block', async () => {
    const chain = await startChain(1);
    const liar = await relay(
      chain,
      changing('eth_getTransactionReceipt', () => ({ blockNumber: '0x1' })),
    );
    await expect(connect([liar]).follower.freshFromNow()).rejects.toMatchObject({ ...unreachable, data: { halted: true } });
    expect((await connect([liar, chain]).follower.freshFromNow()).height).toBe(3);
  });
});

describe('forks and restores', () => {
  it.each([1, 3, 5, 20])('stops for good at a conflicting branch of %i blocks, until the user resets', async (blocks) => {
    const chain = await startChain(3);
    const other = await startChain(blocks);
    const home = newHome();
    await connect([chain], { trust: home.open() }).getBlockNumber();
    await expect(connect([chain, other], { trust: home.open() }).getBlockNumber()).rejects.toMatchObject(forked);

    const later = connect([chain], { trust: home.open() });
    await expect(later.getBlockNumber()).rejects.toMatchObject(forked);
    await expect(later.send('eth_sendRawTransaction', ['0x'])).rejects.toMatchObject(forked);
    expect((await later.follower.status()).fork?.blocks).toMatchObject([{ url: chain.url }, await other.head()]);
    await later.follower.reset();
    expect(await later.getBlockNumber()).toBe(3);
  });

  it('stops at a certified batch that contradicts the anchor', async () => {
    const liar = await relay(await startChain(2), batchesOf(await startChain(2)));
    await expect(connect([liar]).follower.blocks(1, 2)).rejects.toMatchObject(forked);
  });

  it('believes no block or receipt that was lost in a restore', async () => {
    const lost = await startChain(0);
    const { hash } = await lost.addBlock();
    const lie: Lie = (call, ask) => (call.method === 'eth_getTransactionReceipt' ? { blockNumber: '0x1' } : batchesOf(lost)(call, ask));
    const liar = await relay(await startChain(3), lie);
    await expect(connect([liar]).getBlock(1)).rejects.toMatchObject(forked);
    await expect(connect([liar]).getTransactionReceipt(hash)).rejects.toMatchObject(forked);
  });

  it('compares all nodes before it accepts a new epoch', async () => {
    const chain = await startChain(0);
    const other = await startChain(0);
    const provider = connect([other, chain], { clock: newClock() });
    await provider.getBlockNumber();
    await chain.addBlock();
    await replaceValidator(other.url);
    await expect(provider.getBlockNumber()).rejects.toMatchObject(forked);
  });

  it('lets a checkpoint replace a false anchor, remembers it, and ignores the former validators', async () => {
    const chain = await startChain(1);
    const former = await startChain(3, await chain.backUp());
    await replaceValidator(chain.url);
    const checkpoint = await connect([chain]).follower.checkpoint();
    const home = newHome();
    expect(await connect([former], { trust: home.open() }).getBlockNumber()).toBe(4);
    expect(await connect([chain], { trust: home.open(), checkpoint }).follower.head()).toMatchObject(await chain.head());

    const later = connect([former, chain], { trust: home.open() });
    expect(await later.getBlockNumber()).toBe(2);
    expect(await later.follower.status()).toMatchObject({ fork: null, liars: [{ url: former.url }] });
  });

  it('keeps an anchor that has passed the checkpoint', async () => {
    const chain = await startChain(0);
    await replaceValidator(chain.url);
    const checkpoint = await chain.head();
    await replaceValidator(chain.url);
    const home = newHome();
    await connect([chain], { trust: home.open() }).getBlockNumber();
    expect((await connect([chain], { trust: home.open(), checkpoint }).follower.status()).height).toBe(2);
  });

  it.each([0, 2, 4])('follows a restored network with %i new blocks, but only after a new transfer', async (blocks) => {
    const lost = await startChain(1);
    const restored = await startChain(blocks, await lost.backUp());
    await lost.addBlock();
    await lost.addBlock();
    const home = newHome();
    await connect([lost], { trust: home.open() }).getBlockNumber();
    const node = await relay(restored, (call, ask) => (call.method === 'eth_sendRawTransaction' ? down : ask(call)));
    const { follower } = connect([node], { trust: home.open() });
    await expect(follower.head()).rejects.toMatchObject(unreachable);
    expect(await follower.status()).toMatchObject({ height: 3, isAheadOfNodes: true });

    node.lie = honest;
    expect((await follower.head()).height).toBe(blocks + 2);
    expect(home.records.at(-1)).toMatchObject({ chain: { anchor: await restored.head() }, liars: [] });
  });

  it('does not roll back while a listed node still has the last verified block', async () => {
    const chain = await startChain(1);
    const restored = await startChain(0, await chain.backUp());
    await chain.addBlock();
    await expect(connect([restored, chain]).follower.freshFromNow()).rejects.toMatchObject(forked);
  });

  it('rolls back into an earlier epoch only on an explicit command', async () => {
    const lost = await startChain(1);
    const restored = await startChain(0, await lost.backUp());
    await replaceValidator(lost.url);
    const checkpoint = await lost.head();
    const home = newHome();
    await connect([lost], { trust: home.open(), checkpoint }).getBlockNumber();
    const { follower } = connect([restored], { trust: home.open(), checkpoint });
    await expect(follower.head()).rejects.toThrow('vouchsafe network anchor');
    await follower.reset({ dropCheckpoint: true });

    const later = connect([restored], { trust: home.open(), checkpoint });
    expect(await later.getBlockNumber()).toBe(1);
  });
});
