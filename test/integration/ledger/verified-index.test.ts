/** The index on a network's own chain, behind one node that may lie. Each opening lacks a sealed anchor, so the index is ahead of it. */

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { getCreateAddress, id, toBeHex, Wallet, ZeroAddress } from 'ethers';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { encodeReceipts, type Log } from '../../../core/ledger/receipt.ts';
import { start } from '../../../core/network/validator/validator.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { abiOf } from '../../../core/platform/chain/contracts/contract-artifacts.ts';
import { BuildProgress } from '../../../core/platform/chain/index/build-progress.ts';
import { ChainIndex, indexFileName } from '../../../core/platform/chain/index/chain-index.ts';
import { sendAndWait } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { packReceipts } from '../../../core/platform/chain/validators/packed-receipts.ts';
import { ChainMemory } from '../../../core/platform/member/home/chain-memory.ts';
import type { TradeMarket } from '../../../core/platform/rules/network/network-file.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { feedNetwork, feedOwner } from '../../kit/feeds/feed-events.ts';
import { certified, certifiedGenesis, replaceValidator } from '../../kit/ledger/certified-proposer.ts';
import { testWallet } from '../../kit/ledger/ledger-network.ts';
import { type Batch, changingBlocks, changingReceipts, skippingBlock } from '../../kit/ledger/lies.ts';
import { askerOf, changing, down, honest, type Lie, type LyingNode, startLyingNode } from '../../kit/ledger/lying-node.ts';
import { MemoryDocuments } from '../../kit/services/services-scene.ts';

const genesis = certifiedGenesis();
const root = mkdtempSync(join(tmpdir(), 'verified-index-'));
const startLedger = (name: string) =>
  start({ folder: join(root, name), genesis, port: 0, order: certified, onFailure: (error) => expect.fail(String(error)) });
let ledger: Awaited<ReturnType<typeof start>>;
let node: LyingNode;
let home: string;
/** One market in each of the blocks 1, 3 and 4. Block 2 ends an epoch, and the backup ends with block 3. */
const markets: { address: Hex; transactionHash: string; blockNumber: number }[] = [];

/** Deploys a contract whose constructor emits these events of a market. */
async function emit(events: Record<string, unknown[]>, { rpcUrl } = ledger) {
  const push = (word: string | number) => `7f${toBeHex(word, 32).slice(2)}`;
  const code = Object.entries(events).flatMap(([name, values]) => {
    const { topics, data } = abiOf('tradeMarket').encodeEventLog(name, values);
    const stores = (data.slice(2).match(/.{64}/g) ?? []).map((word, index) => `7f${word}${push(32 * index)}52`);
    return [...stores, ...topics.toReversed().map(push), push(32 * stores.length), `5fa${topics.length}`];
  });
  const provider = new ChainProvider([rpcUrl], genesis.chainId);
  const wallet = new Wallet(testWallet(1).privateKey, provider);
  const receipt = await sendAndWait(provider, wallet, { data: `0x${code.join('')}` }, 0).finally(() => provider.destroy());
  return { address: receipt.contractAddress?.toLowerCase() as Hex, transactionHash: receipt.hash, blockNumber: receipt.blockNumber };
}

async function addMarket(): Promise<void> {
  markets.push(await emit({ Deployed: [], Withdrawn: [feedOwner, ZeroAddress, 0] }));
}

const placesOf = (count: number) => markets.slice(0, count).map(({ address: _, ...place }) => place);

function openIndex(listed: readonly { address: string }[], memory?: ChainMemory, hasHistory = false) {
  const chain = { ...feedNetwork.chain, genesisHash: ledger.genesisHash, rpcUrls: [node.url] };
  const network = {
    ...feedNetwork,
    chain,
    firstBlock: 0,
    markets: listed.map(({ address }) => ({ address }) as TradeMarket),
  };
  return new ChainIndex(providerOf(network), { network, hasHistory: async () => hasHistory }, home, systemClock, memory);
}

async function indexedEvents(count = markets.length, memory?: ChainMemory) {
  const index = openIndex(markets.slice(0, count), memory);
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

test('finds the events of all epochs and of a new market at a node that hides all logs', async () => {
  node.lie = changing('eth_getLogs', () => []);
  expect(await indexedEvents(1)).toMatchObject(placesOf(1));
  expect(await indexedEvents()).toMatchObject(placesOf(3));
});

describe('a long first build', () => {
  beforeEach(() => {
    const isLong = vi.spyOn(BuildProgress.prototype, 'isLong', 'get').mockReturnValue(true);
    return () => isLong.mockRestore();
  });

  function opened(hasHistory = false, listed: readonly { address: string }[] = markets) {
    const index = openIndex(listed, undefined, hasHistory);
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

  function inBatch(change: (blocks: Batch['blocks']) => Batch['blocks']): Lie {
    return inReceipts(changing<Batch>('vouchsafe_blocks', (batch) => ({ ...batch, blocks: change(batch.blocks) })));
  }

  const withOtherData = (log: Log): Log => ({ ...log, data: log.data.map(() => 1) });

  test('finds all events with their transactions', async () => {
    node.lie = inReceipts(honest);
    expect(await indexedEvents()).toMatchObject(placesOf(3));
  });

  test('stores every transaction for a home with a history', async () => {
    const { index, events } = opened(true);
    await index.catchUp();
    node.lie = () => down;
    expect(await index.reading(events, { orOld: true })).toMatchObject(placesOf(3));
  });

  test.each<[string, Lie]>([
    ['is down', () => down],
    ['alters it', changingBlocks((block) => ({ ...block, transactions: block.transactions.map((raw) => raw.with(20, 77)) }))],
  ])('fails instead of showing an event whose transaction was not fetched, if the node %s', async (_, lie) => {
    const { index, events } = opened();
    await index.catchUp();
    node.lie = lie;
    await expect(index.reading(events, { orOld: true })).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
  });

  test('has the whole history of a later offer for an early request, also offline after a restart', async () => {
    const other = await startLedger('trades');
    onTestFinished(() => other.stop());
    node.lie = askerOf(other.rpcUrl);
    const listed = [0, 2].map((nonce) => ({ address: getCreateAddress({ from: testWallet(1).address, nonce }).toLowerCase() }));
    const published = await emit({ Published: [id('request'), ZeroAddress, 1, [1, 1, 0, false], '{}'] }, other);
    await emit({ Deployed: [] }, other);
    const first = opened(false, listed).index;
    await first.catchUp();
    const summaries = new Array(8).fill(0);
    const offered = await emit({ Offered: [1, id('request'), feedOwner, id('dataset'), id('grant'), 1, summaries, '{}'] }, other);
    await first.catchUp();
    first.close();
    node.lie = () => down;
    const { index, events } = opened(true, listed);
    expect(await index.reading(events, { orOld: true })).toMatchObject([published, offered].map(({ address: _, ...place }) => place));
  });

  test('resumes an interrupted build without downloading transactions', async () => {
    node.lie = (call, ask) => (call.method === 'vouchsafe_receipts' && call.params[0] !== 1 ? down : ask(call));
    await expect(indexedEvents()).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
    node.lie = (call, ask) => (call.method === 'vouchsafe_blocks' && call.params[1] === 4 ? down : ask(call));
    expect(await opened().index.catchUp()).toMatchObject({ number: 4 });
  });

  test.each([
    ['omits an event', inReceipts(changingReceipts((receipt) => ({ ...receipt, logs: [] })))],
    ['reorders events', inReceipts(changingReceipts((receipt) => ({ ...receipt, logs: receipt.logs.toReversed() })))],
    ['alters an event', inReceipts(changingReceipts((receipt) => ({ ...receipt, logs: receipt.logs.map(withOtherData) })))],
    ['alters the type of a receipt', inReceipts(changingReceipts((receipt) => ({ ...receipt, type: 1 })))],
    ['omits the receipts', inBatch((blocks) => blocks.map((stored) => ({ ...stored, receipts: toHex(encodeReceipts([])) })))],
    ['swaps receipts', inBatch((blocks) => blocks.map(({ block }, index) => ({ block, receipts: blocks.at(index - 1)?.receipts as Hex })))],
    ['reorders blocks', inBatch((blocks) => blocks.toReversed())],
    ['changes a time', inReceipts(changingBlocks((block) => ({ ...block, header: { ...block.header, timestampSeconds: 1 } })))],
    ['omits a block', inReceipts(skippingBlock(3))],
    ['sends damaged bytes', changing('vouchsafe_receipts', (batch: object) => ({ ...batch, earlier: 'AAAA' }))],
  ])('refuses a node that %s', async (_, lie) => {
    node.lie = lie;
    const { index } = opened();
    await expect(index.catchUp()).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
    expect(index.provider.follower?.avoids(node.url)).toBe(true);
  });

  test('makes a command wait for the build, but tells a window at once that it is still reading', async () => {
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

test('rebuilds the index of an older release, because it may hold unverified data', async () => {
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

test('a home without its index detects lost blocks, but does not mistake a lagging node for a loss', async () => {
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
