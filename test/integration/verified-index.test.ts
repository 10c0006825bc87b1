/** The index on a network's own chain, behind one node that may lie. Each opening lacks a sealed anchor, so the index is ahead of it. */

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { id, toBeHex, Wallet } from 'ethers';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { providerOf } from '../../core/adapters/chain/connect.ts';
import { ChainProvider } from '../../core/adapters/chain/ethers-provider.ts';
import { sendAndWait } from '../../core/adapters/chain/ethers-transaction-sender.ts';
import { BuildProgress } from '../../core/adapters/chain/index/build-progress.ts';
import { ChainIndex, indexFileName } from '../../core/adapters/chain/index/chain-index.ts';
import { packReceipts } from '../../core/adapters/chain/packed-receipts.ts';
import { systemClock } from '../../core/adapters/system/system-clock.ts';
import { fromHex, type Hex } from '../../core/base/bytes.ts';
import { ChainMemory } from '../../core/services/member/home/chain-memory.ts';
import { start } from '../../core/services/validator/validator.ts';
import type { TradeMarket } from '../../core/sharing/network-file.ts';
import { certified, certifiedGenesis, replaceValidator } from '../kit/certified-proposer.ts';
import { feedNetwork, feedOwner } from '../kit/feed-events.ts';
import { testWallet } from '../kit/ledger-network.ts';
import { type Batch, changingBlocks, changingReceipts, skippingBlock } from '../kit/lies.ts';
import { askerOf, changing, down, honest, type Lie, type LyingNode, startLyingNode, without } from '../kit/lying-node.ts';
import { MemoryDocuments } from '../kit/services-scene.ts';

const genesis = certifiedGenesis();
const root = mkdtempSync(join(tmpdir(), 'verified-index-'));
const startLedger = (name: string) =>
  start({ folder: join(root, name), genesis, port: 0, order: certified, onFailure: (error) => expect.fail(String(error)) });
let ledger: Awaited<ReturnType<typeof start>>;
let node: LyingNode;
let home: string;
/** One market in each of the blocks 1, 3 and 4. Block 2 ends an epoch, and the backup ends with block 3. */
const markets: { address: Hex; transactionHash: string; blockNumber: number }[] = [];

/** The market's constructor emits `Deployed` and `Withdrawn(feedOwner, 0, 0)`. */
async function addMarket(): Promise<void> {
  const push = (word: string) => `7f${toBeHex(word, 32).slice(2)}`;
  const data = `0x${push(id('Deployed()'))}5f5fa1${push(feedOwner)}${push(id('Withdrawn(address,address,uint256)'))}60405fa2`;
  const provider = new ChainProvider([ledger.rpcUrl], genesis.chainId);
  const wallet = new Wallet(testWallet(1).privateKey, provider);
  const receipt = await sendAndWait(provider, wallet, { data }, 0).finally(() => provider.destroy());
  markets.push({ address: receipt.contractAddress?.toLowerCase() as Hex, transactionHash: receipt.hash, blockNumber: receipt.blockNumber });
}

const placesOf = (count: number) => markets.slice(0, count).map(({ address: _, ...place }) => place);

function openIndex(count = markets.length, memory?: ChainMemory, hasHistory = false) {
  const chain = { ...feedNetwork.chain, genesisHash: ledger.genesisHash, rpcUrls: [node.url] };
  const network = {
    ...feedNetwork,
    chain,
    firstBlock: 0,
    markets: markets.slice(0, count).map(({ address }) => ({ address }) as TradeMarket),
  };
  return new ChainIndex(providerOf(network), { network, hasHistory: async () => hasHistory }, home, systemClock, memory);
}

async function indexedEvents(count = markets.length, memory?: ChainMemory) {
  const index = openIndex(count, memory);
  try {
    return (await index.events({ about: [feedOwner] })).items.reverse();
  } finally {
    index.close();
    index.provider.destroy();
  }
}

/** Serves one block at a time, and only the allowed ones. */
function onlyBlocks(...allowed: number[]): Lie {
  return ({ method, params }, ask) => {
    if (method !== 'vouchsafe_blocks') return ask({ method, params });
    return allowed.includes(Number(params[0])) ? ask({ method, params: [params[0], params[0]] }) : down;
  };
}

beforeAll(async () => {
  ledger = await startLedger('ledger');
  await addMarket();
  await replaceValidator(ledger.rpcUrl);
  await addMarket();
  await ledger.stop();
  cpSync(join(root, 'ledger'), join(root, 'backup'), { recursive: true });
  ledger = await startLedger('ledger');
  await addMarket();
  node = await startLyingNode(ledger.rpcUrl);
});
beforeEach(() => {
  home = mkdtempSync(join(root, 'home-'));
  node.lie = honest;
});
afterAll(async () => {
  await Promise.all([node.stop(), ledger.stop()]);
  rmSync(root, { recursive: true });
});

test.each([
  ['hides all logs', changing('eth_getLogs', () => [])],
  ['has only the released methods', without('vouchsafe_head', 'vouchsafe_blocks', 'vouchsafe_headers')],
])('finds the events of all epochs and of a new market at a node that %s', async (_, lie) => {
  node.lie = lie;
  expect(await indexedEvents(1)).toMatchObject(placesOf(1));
  expect(await indexedEvents()).toMatchObject(placesOf(3));
});

describe('a long first build', () => {
  beforeEach(() => {
    const isLong = vi.spyOn(BuildProgress.prototype, 'isLong', 'get').mockReturnValue(true);
    return () => isLong.mockRestore();
  });

  function opened(hasHistory = false) {
    const index = openIndex(markets.length, undefined, hasHistory);
    onTestFinished(() => {
      index.close();
      index.provider.destroy();
    });
    const events = async () => (await index.events({ about: [feedOwner] })).items.reverse();
    return { index, events };
  }

  /** Applies a lie about whole blocks to the blocks that come without transactions. */
  function inReceipts(lie: Lie): Lie {
    return async (call, ask) => {
      if (call.method !== 'vouchsafe_receipts') return ask(call);
      const { blocks } = (await lie({ ...call, method: 'vouchsafe_blocks' }, ask)) as Batch;
      const stored = blocks.slice(0, -1).map(({ block, receipts }) => ({ block: fromHex(block), receipts: fromHex(receipts) }));
      return { ...((await ask(call)) as object), earlier: await packReceipts(stored) };
    };
  }

  test.each([
    ['sends receipts', inReceipts(honest)],
    ['sends only whole blocks', without('vouchsafe_receipts')],
  ])('finds all events with their transactions at a node that %s', async (_, lie) => {
    node.lie = lie;
    expect(await indexedEvents()).toMatchObject(placesOf(3));
  });

  test.each([false, true])('stores every transaction only if the home has a history: %s', async (hasHistory) => {
    const { index, events } = opened(hasHistory);
    await index.catchUp();
    node.lie = () => down;
    const [first] = await index.reading(events, { orOld: true });
    expect(first?.transactionHash).toBe(hasHistory ? markets[0]?.transactionHash : '0x');
  });

  test.each([
    ['omits an event', inReceipts(changingReceipts((receipt) => ({ ...receipt, logs: [] })))],
    ['changes a time', inReceipts(changingBlocks((block) => ({ ...block, header: { ...block.header, timestampSeconds: 1 } })))],
    ['omits a block', inReceipts(skippingBlock(3))],
    ['sends damaged bytes', changing('vouchsafe_receipts', (batch: object) => ({ ...batch, earlier: 'AAAA' }))],
  ])('refuses a node that %s', async (_, lie) => {
    node.lie = lie;
    const { index } = opened();
    await expect(index.catchUp()).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
    expect(index.provider.follower?.avoids(node.url)).toBe(true);
  });

  test('holds up a command, but no window', async () => {
    const gate = Promise.withResolvers<void>();
    node.lie = (call, ask) => (call.method === 'vouchsafe_receipts' ? gate.promise.then(() => ask(call)) : ask(call));
    const { index, events } = opened();
    const command = index.reading(events, { orOld: true });
    await expect(index.reading(events, { orOld: true, skipsBuild: true })).rejects.toThrow('still reading');
    gate.resolve();
    expect(await command).toMatchObject(placesOf(3));
  });
});

test('continues after the last stored batch', async () => {
  node.lie = onlyBlocks(1, 2);
  await expect(indexedEvents()).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
  node.lie = onlyBlocks(2, 3, 4);
  expect(await indexedEvents()).toMatchObject(placesOf(3));
});

test('reads no block from before the deployment of a new market', async () => {
  await indexedEvents(2);
  node.lie = onlyBlocks(4);
  expect(await indexedEvents()).toMatchObject(placesOf(3));
});

test('replaces the index of a released program, which may hold a lie', async () => {
  await indexedEvents();
  const database = new DatabaseSync(join(home, indexFileName));
  database.exec('DELETE FROM event; PRAGMA user_version = 3');
  database.close();
  expect(await indexedEvents()).toMatchObject(placesOf(3));
});

test('drops events only after the shorter chain has made a new block', async () => {
  await indexedEvents();
  const restored = await startLedger('backup');
  onTestFinished(() => restored.stop());
  node.lie = askerOf(restored.rpcUrl);
  expect(await indexedEvents()).toMatchObject(placesOf(2));
  expect(await askerOf(restored.rpcUrl)({ method: 'eth_blockNumber', params: [] })).toBe('0x4');
});

test('a home without its index finds a loss, but not through a node that only lags', async () => {
  const documents = new MemoryDocuments();
  const readAfterStart = async () => {
    const memory = new ChainMemory(documents, systemClock, () => true);
    await memory.load(undefined);
    rmSync(join(home, indexFileName), { force: true });
    return indexedEvents(markets.length, memory);
  };
  await readAfterStart();
  const restored = await startLedger('backup');
  onTestFinished(() => restored.stop());
  const ask = askerOf(restored.rpcUrl);
  node.lie = (call) => (call.method === 'eth_sendRawTransaction' ? down : ask(call));
  await expect(readAfterStart()).rejects.toThrow('have not confirmed a new block');
  node.lie = honest;
  expect(await readAfterStart()).toMatchObject(placesOf(3));
  node.lie = ask;
  await expect(readAfterStart()).rejects.toThrow('The network was restored');
  expect(documents.texts.get('chain-memory')).toContain('"isPrepared":false');
});
