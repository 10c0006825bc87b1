/** The index of the chain against the real contracts, with bad luck on the disk and at the node. */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { getAddress, type JsonRpcPayload, type JsonRpcResult } from 'ethers';
import * as fc from 'fast-check';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { contractReader } from '../../../core/platform/chain/contracts/contract-calls.ts';
import { ChainIndex, indexFileName } from '../../../core/platform/chain/index/chain-index.ts';
import type { IndexTables } from '../../../core/platform/chain/index/index-tables.ts';
import { indexedChainReader } from '../../../core/platform/chain/index/indexed-chain-reader.ts';
import { indexedMarkets } from '../../../core/platform/chain/index/indexed-trade.ts';
import { accountBalances } from '../../../core/platform/chain/readers/account-balances.ts';
import { createEthersChainReader } from '../../../core/platform/chain/readers/ethers-chain-reader.ts';
import { onSlowService } from '../../../core/platform/http/connection/slow-services.ts';
import { noContract } from '../../../core/platform/rules/chain/chain.ts';
import type { ChainChanges } from '../../../core/platform/rules/chain/chain-index.ts';
import { saleStates } from '../../../core/platform/rules/market/market.ts';
import { DAY, type MarketChain, startMarketChain } from '../../kit/ledger/market-chain.ts';
import { codeOf } from '../../kit/services/services-scene.ts';

type Fault = (
  method: string,
  first: { fromBlock?: string; toBlock?: string; address?: Hex[] } & string,
) => object | Promise<object | undefined> | undefined;

/** Records each call, and lets a test answer in the node's place. */
class WatchedProvider extends ChainProvider {
  calls: string[] = [];
  fault: Fault = () => undefined;

  override async _send(payload: JsonRpcPayload): Promise<JsonRpcResult[]> {
    this.calls.push(payload.method);
    const response = await this.fault(payload.method, (payload.params as never[])[0] as never);
    return response === undefined ? super._send(payload) : [{ id: payload.id, ...response } as JsonRpcResult];
  }
}

const refusal = (message: string) => ({ error: { code: -32000, message } });
let chain: MarketChain;
let node: WatchedProvider;
let home: string;
let start: string;
let market: Hex;
let owner = noContract;
let buyer = noContract;
let stranger = noContract;
const opened: ChainIndex[] = [];

function open(held = { network: chain.network() }, folder = home): ChainIndex {
  const index = new ChainIndex(node, held, folder);
  opened.push(index);
  return index;
}

async function idsIn(index: ChainIndex) {
  const { items } = await index.requests({ markets: index.network.markets.map(({ address }) => address) });
  return items.map(({ requestId }) => requestId).reverse();
}
const mine = (blocks: number) => chain.provider.send('anvil_mine', [blocks]);
const snapshot = (): Promise<string> => chain.provider.send('evm_snapshot', []);
const revert = (id: string) => chain.provider.send('evm_revert', [id]);

async function callsOf(work: () => Promise<unknown>): Promise<string[]> {
  node.calls = [];
  await work();
  return node.calls;
}

async function sell(salt: number) {
  const datasetId = await chain.record(0, salt);
  const requestId = await chain.publish(1, salt);
  const offerId = await chain.offer(0, market, requestId, datasetId);
  await chain.buy(buyer, market, offerId);
  await chain.call(buyer, market, 'confirm', [offerId]);
  return { datasetId, requestId, offerId };
}

beforeAll(async () => {
  chain = await startMarketChain();
  for (const index of chain.members.keys()) await chain.enrol(index);
  [owner, buyer, stranger] = chain.members as [Hex, Hex, Hex];
  [market] = chain.markets as [Hex];
});
afterAll(() => chain.stop());
beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), 'chain-index-'));
  node = new WatchedProvider([chain.url], 31337);
  start = await snapshot();
});
afterEach(async () => {
  for (const index of opened.splice(0)) index.close();
  node.destroy();
  rmSync(home, { recursive: true });
  await revert(start);
});

describe('after any history', () => {
  const moves = ['publish', 'record', 'offer', 'buy', 'confirm', 'fault', 'takeBack', 'close', 'wait', 'settle', 'withdraw'] as const;
  const step = fc.record({
    move: fc.oneof(
      { weight: 5, arbitrary: fc.constantFrom('offer', 'offer', 'buy') },
      { weight: 11, arbitrary: fc.constantFrom(...moves) },
      { weight: 2, arbitrary: fc.constantFrom('enrol', 'revoke', 'mark', 'fork', 'restart') },
    ),
    one: fc.nat(99),
    other: fc.nat(99),
    isRead: fc.boolean(),
  });
  interface Made {
    requests: { requestId: Hex; market: Hex; buyer: Hex }[];
    datasets: { datasetId: Hex; member: number }[];
    offers: { offerId: bigint; market: Hex; buyer: Hex; owner: Hex }[];
  }

  async function play(made: Made, move: string, one: number, other: number): Promise<unknown> {
    const member = one % 4;
    const market = chain.markets[other % 2] as Hex;
    const account = chain.members[member] as Hex;
    const request = made.requests.at(-1 - (one % Math.min(3, made.requests.length)));
    const dataset = made.datasets.at(-1 - (one % made.datasets.length));
    const offer = made.offers.at(-1 - (one % Math.min(3, made.offers.length)));
    if (move === 'record' || dataset === undefined) return made.datasets.push({ datasetId: await chain.record(member, other), member });
    if (move === 'publish' || request === undefined) {
      const requestId = await chain.publish(member, other, { market, days: 1 + (other % 40), isExclusive: one % 3 === 0 });
      return made.requests.push({ requestId, market, buyer: account });
    }
    if (move === 'enrol') return chain.enrol(member, 250 + other);
    if (move === 'revoke') return chain.revoke(3);
    if (move === 'wait') return chain.provider.send('evm_increaseTime', [(other % 9) * DAY]);
    if (move === 'withdraw') return chain.call(account, market, 'withdraw', [account]);
    if (move === 'close') return chain.call(request.buyer, request.market, 'close', [request.requestId]);
    if (move === 'offer' || offer === undefined) {
      const offerId = await chain.offer(dataset.member, request.market, request.requestId, dataset.datasetId, `words ${one}`);
      return made.offers.push({ ...request, offerId, owner: chain.members[dataset.member] as Hex });
    }
    // Most endings need a sale, which chance alone would rarely provide.
    if (move === 'buy' || (move !== 'takeBack' && other % 4 > 0)) await chain.buy(offer.buyer, offer.market, offer.offerId);
    if (move === 'buy') return undefined;
    if (move === 'settle') await chain.provider.send('evm_increaseTime', [8 * DAY]);
    if (move === 'fault') return chain.call(chain.judge, offer.market, 'decide', [offer.offerId, other % 5 > 0]);
    return chain.call(move === 'takeBack' ? offer.owner : offer.buyer, offer.market, move, [offer.offerId]);
  }

  async function compare(index: ChainIndex, made: Made, seen: Set<string>): Promise<void> {
    const trade = indexedMarkets(index);
    const indexed = indexedChainReader(index);
    const direct = createEthersChainReader(chain.provider, index.network.contracts, 0);
    const contract = (address: Hex) => contractReader(chain.provider, 'tradeMarket', address);
    const now = BigInt(await chain.now());
    const open = new Set<Hex>();
    const sold = new Set<bigint>();
    for (const { requestId, market } of made.requests) {
      const held = await contract(market)('requestOf', [requestId]);
      expect(await trade.request(requestId)).toEqual(held.buyer === noContract ? null : { market, requestId, ...held });
      if (held.deadline >= now) open.add(requestId);
    }
    for (const { offerId, market, buyer } of made.offers) {
      const { described: _, ...held } = await contract(market)('offerOf', [offerId]);
      const state = saleStates[Number(held.state)] as string;
      expect(await trade.offer(offerId)).toEqual(state === 'none' ? null : { ...held, market, offerId, buyer, state });
      if (state === 'sold') sold.add(offerId);
      seen.add(state);
    }
    for (const { datasetId } of made.datasets) {
      expect(await indexed.dataRecord(datasetId)).toEqual(await direct.dataRecord(datasetId));
      for (const market of chain.markets) {
        const use = await contract(market)('useOf', [datasetId]);
        expect(await trade.at(market).usageOf(datasetId)).toEqual({ ...use, running: Number(use.running) });
      }
    }
    const balances = await accountBalances(node, index.network, chain.members);
    for (const [position, account] of chain.members.entries()) {
      expect(await indexed.entity(account)).toEqual(await direct.entity(account));
      let credit = 0n;
      for (const market of chain.markets) credit += await contract(market)('balanceOf', [account]);
      expect([await trade.balanceOf(account), balances[position]]).toEqual([
        credit,
        { credit, coins: await chain.provider.getBalance(account) },
      ]);
    }
    expect(new Set((await index.requests({ openAt: now })).items.map(({ requestId }) => requestId))).toEqual(open);
    expect(new Set((await trade.soldOffers()).map(({ offerId }) => offerId))).toEqual(sold);
    const counts = await index.offerCounts({});
    expect((await index.payments({})).total).toBe((counts.paid ?? 0) + (counts['at-fault'] ?? 0));
    for (const account of chain.members) await index.read((tables) => compareSummaries(tables, account));
  }

  function compareSummaries(tables: IndexTables, account: Hex): void {
    const offers = tables.offers({ owners: [account] }).items;
    const ended = offers.filter(({ state }) => !['open', 'sold', 'unsold'].includes(state));
    const grouped = [...tables.endedSales(account)].flatMap(({ request, state, periods }) => periods.map(() => request.requestId + state));
    expect(grouped.sort()).toEqual(ended.map(({ requestId, state }) => requestId + state).sort());
    const exclusive = offers.filter(({ requestId }) => tables.request(requestId)?.exclusiveUntil !== 0n);
    expect(tables.offers({ owners: [account], isExclusive: true }).items).toEqual(exclusive);
    for (const side of ['to', 'from'] as const) {
      const { items, total } = tables.payments({ [side]: [account], kind: 'price' });
      expect(tables.prices(side, account)).toEqual({ count: total, wei: items.reduce((sum, { wei }) => sum + wei, 0n) });
      expect(tables.prices(side, account, [0, 2 ** 40])).toEqual(tables.prices(side, account));
    }
    const records = tables.named('DataRecorded', account);
    const first = records[0]?.block.number ?? 0;
    expect(tables.named('DataRecorded', account, first)).toEqual(records.filter(({ block }) => block.number > first));
  }

  test('the index agrees with the contracts', async () => {
    const seen = new Set<string>();
    const everyEnding = (['takeBack', 'confirm', 'fault', 'settle', 'buy', 'offer'] as const).flatMap((ending, round) =>
      (['record', 'publish', 'offer', ending] as const).map((move) => ({ move, one: 0, other: 1 + 20 * round, isRead: true })),
    );
    const history = fc.property(fc.array(step, { minLength: 60, maxLength: 80 }), async (steps) => {
      const made: Made = { requests: [], datasets: [], offers: [] };
      const before = await snapshot();
      let index = open();
      let mark = await snapshot();
      for (const { move, one, other, isRead } of steps) {
        if (move === 'restart') {
          index.close();
          index = open();
        } else if (move === 'fork') {
          await index.reading(() => compare(index, made, seen));
          const height = await chain.provider.getBlockNumber();
          await revert(mark);
          await chain.provider.send('evm_increaseTime', [1000]);
          await mine(height + (one % 3) - (await chain.provider.getBlockNumber()));
        } else if (move !== 'mark') await play(made, move, one, other);
        if (move === 'mark' || move === 'fork') mark = await snapshot();
        if (isRead) await index.reading(() => indexedMarkets(index).balanceOf(chain.members[one % 4] as Hex));
      }
      await index.reading(() => compare(index, made, seen));
      index.close();
      await revert(before);
      await mine(100); // the next history starts with this index, on a chain that has gone another way
    });
    await fc.assert(history, { numRuns: 5, plugins: [fc.unbiased()], endOnFailure: true, examples: [[everyEnding]] });
    expect([...seen].sort()).toEqual([...saleStates].sort());
  }, 240_000);
});

describe('catching up', () => {
  test('makes one call if there is no new block, two for one block, and no extra calls for many readers', async () => {
    const index = open();
    await sell(1);
    await index.catchUp();
    expect(await callsOf(() => Promise.all([idsIn(index), idsIn(index), index.payments({})]))).toHaveLength(1);
    await chain.publish(2, 2);
    expect(await callsOf(() => index.catchUp())).toHaveLength(2);
    const list = async () => [await idsIn(index), await index.events({ about: [owner] }), await index.timeSeconds()];
    expect(await callsOf(() => index.reading(list))).toHaveLength(1);
    expect(await callsOf(() => index.reading(list, { freshMs: 60_000 }))).toHaveLength(0);
    index.close();
    expect(await callsOf(() => idsIn(open()))).toHaveLength(1);
  });

  test('reports what the new blocks affect', async () => {
    const index = open();
    const notified = [] as ChainChanges[];
    index.onChange((changes) => notified.push(changes));
    const datasetId = await chain.record(0, 1);
    const requestId = await chain.publish(1, 1);
    const offerId = await chain.offer(0, market, requestId, datasetId);
    await index.catchUp();
    await chain.call(buyer, market, 'close', [requestId]);
    await index.catchUp();
    await index.catchUp();
    await chain.publish(2, 2);
    await index.catchUp();
    expect(notified).toMatchObject([
      { everything: true },
      { everything: false, offers: new Set([offerId]), accounts: new Set([owner, buyer]), events: [{ event: 'Closed' }] },
      { everything: false, offers: new Set(), accounts: new Set([stranger]) },
    ]);
  });

  test("lets a read see the member's own transaction, and refuses a node that lacks it", async () => {
    const index = open();
    await index.reading(async () => {
      expect(await idsIn(index)).toEqual([]);
      const requestId = await chain.publish(1, 1);
      expect(await idsIn(index)).toEqual([]);
      index.expect(await chain.provider.getBlockNumber());
      expect(await idsIn(index)).toEqual([requestId]);
    });
    index.expect((await chain.provider.getBlockNumber()) + 1);
    expect(await codeOf(idsIn(index))).toBe('CHAIN_UNREACHABLE');
  });

  test('reads the earlier events of a market that a renewed network file adds, also within a reading', async () => {
    const held = { network: chain.network(1) };
    const index = open(held);
    const requestId = await chain.publish(1, 1, { market: chain.markets[1] as Hex });
    await index.reading(async () => {
      expect(await idsIn(index)).toEqual([]);
      held.network = chain.network(2);
      expect(await idsIn(index)).toEqual([requestId]);
    });
    held.network = chain.network(1);
    expect((await index.requests({})).total).toBe(0);
  });

  test('fetches only the events of a new market, resumes, and keeps the order of the chain', async () => {
    const added = { market: chain.markets[1] as Hex };
    const ids = [await chain.publish(1, 1, added), await chain.publish(1, 2)];
    await mine(300);
    ids.push(await chain.publish(1, 3, added), await chain.publish(1, 4));
    const old = open({ network: chain.network(1) });
    await old.catchUp();
    old.close();
    node.fault = (_, first) => (Number(first?.fromBlock) > 200 ? refusal('gone') : undefined);
    const interrupted = open();
    expect(await codeOf(idsIn(interrupted))).toBe('CHAIN_UNREACHABLE');
    interrupted.close();
    node.fault = (_, first) => (Number(first?.fromBlock) < 200 || first?.address?.includes(market) ? refusal('asked twice') : undefined);
    expect(await idsIn(open())).toEqual(ids);
  });

  test('reports its progress while it takes long', async () => {
    await mine(300);
    const notices: unknown[] = [];
    const index = new ChainIndex(node, { network: chain.network() }, null, { nowMs: () => 5000 * node.calls.length });
    onSlowService((notice) => notices.push([english(notice), index.status().reading?.done]));
    await index.catchUp();
    expect(notices).toEqual([[expect.stringMatching(/history: 8\d %/), 255]]);
    expect(index.status().reading).toBeNull();
  });
});

describe('lookups', () => {
  test('page the history of an account, with the request and record of its trades', async () => {
    const index = open();
    const first = await sell(1);
    const second = await sell(2);
    await chain.publish(2, 3);
    const events = await index.events({ about: [owner], except: ['Enrolled'] }, { offset: 4, limit: 3 });
    expect(events).toMatchObject({ total: 10, items: [{ event: 'DataRecorded' }, { event: 'Ended' }, { event: 'Bought' }] });
    expect((await index.events({ about: [owner, buyer], except: ['Enrolled'] }, { limit: 1 })).total).toBe(10);
    expect(await index.offers({ parties: [buyer], states: ['paid'] }, { limit: 1 })).toMatchObject({ total: 2, items: [second] });
    expect((await index.payments({ to: [owner] }, { offset: 1 })).items).toMatchObject([{ ...first, from: buyer, wei: 1006n }]);
    expect((await index.requests({ buyers: [] })).total).toBe(0);
  });

  test.each([
    ['valid UTF-8', '65666768', 'efgh'],
    ['invalid UTF-8', 'ff666768', ''],
  ])('show a request whose description is %s', async (_, wordsHex, command) => {
    const trade = indexedMarkets(open());
    const requestId = await chain.publish(1, 0, { wordsHex });
    const terms = JSON.stringify(['1005', String((await trade.request(requestId))?.deadline), '0', false]);
    expect(await trade.requestDescription(requestId)).toBe(command);
    const [entry] = await trade.timeline({ offerId: 1n, requestId, datasetId: requestId });
    expect(entry?.fields).toEqual({ requestId, buyer: getAddress(buyer), requirementHash: '5', terms, words: command });
  });

  test('write nothing to the index file, so the file does not reveal which member uses it', async () => {
    await sell(1);
    const index = open();
    await index.catchUp();
    const content = () => readdirSync(home).map((name) => readFileSync(join(home, name)));
    const before = content();
    await index.reading(async () => [await indexedMarkets(index).balanceOf(owner), await index.events({ about: [owner] })]);
    await index.offers({ parties: [`0x${'12'.repeat(20)}`], requestId: `0x${'34'.repeat(32)}` });
    expect(content().map((bytes, position) => bytes.equals(before[position] as Buffer))).toEqual([true, true]);
  });
});

describe('the index is built again', () => {
  const overwrite = (path: string, change: (bytes: Buffer) => unknown) => {
    const bytes = readFileSync(path);
    change(bytes);
    writeFileSync(path, bytes);
  };
  const unnoticed = (change: (bytes: Buffer) => unknown) => (path: string) => {
    const { mtime } = statSync(path);
    overwrite(path, change);
    utimesSync(path, mtime, mtime);
  };
  const changeBuyer = (bytes: Buffer) => {
    const stored = Buffer.from(buyer.slice(2), 'hex');
    expect(bytes.includes(stored)).toBe(true);
    for (let at = bytes.indexOf(stored); at >= 0; at = bytes.indexOf(stored, at)) bytes.write('xx', at);
  };
  const execute = (sql: string) => (path: string) => {
    const database = new DatabaseSync(path);
    database.exec(sql);
    database.close();
  };

  test.each<[string, (path: string) => unknown]>([
    ['is deleted', rmSync],
    ['is cut off', (path) => truncateSync(path, 10_000)],
    ['is no database', (path) => writeFileSync(path, 'something else entirely, '.repeat(100))],
    ['has empty pages', (path) => overwrite(path, (bytes) => bytes.fill(0, 20_000, 40_000))],
    ['loses pages without a new date', unnoticed((bytes) => bytes.fill(0, 16_384, 32_768))],
    ['changes a value without a new date', unnoticed(changeBuyer)],
    ['has a changed row', execute('UPDATE request SET body = unhex(substr(hex(body), 1, 20))')],
    ['has a changed description', execute("UPDATE text SET bytes = x'ff' WHERE hex = 0")],
    ['has a newer format', execute('PRAGMA user_version = 99')],
    ['lacks a table', execute('DROP TABLE request')],
    ['lacks the earlier events of a trade', execute('DELETE FROM request')],
    ['cannot be opened', (path) => [rmSync(path), mkdirSync(path)]],
  ])('if its file %s', async (_, damage) => {
    const requestId = await chain.publish(1, 1);
    const first = open();
    await first.catchUp();
    first.close();
    damage(join(home, indexFileName));
    await chain.offer(0, market, requestId, await chain.record(0, 1));
    expect((await open().requests({})).items).toMatchObject([{ requestId, buyer, words: 'abcd' }]);
  });

  test('from where a crash left it, and is not shown half built', async () => {
    const ids = [await chain.publish(1, 1), await mine(300).then(() => chain.publish(1, 2))];
    const copy = join(home, 'copy');
    mkdirSync(copy);
    node.fault = (method, first) => (method === 'eth_getLogs' && Number(first.fromBlock) > 0 ? refusal('gone') : undefined);
    const index = open();
    expect(await codeOf(index.reading(() => idsIn(index), { orOld: true }))).toBe('CHAIN_UNREACHABLE');
    for (const name of [indexFileName, `${indexFileName}-wal`]) cpSync(join(home, name), join(copy, name));
    node.fault = (method, first) => (method === 'eth_getLogs' && Number(first.fromBlock) === 0 ? refusal('asked twice') : undefined);
    expect(await idsIn(open(undefined, copy))).toEqual(ids);
  });
});

describe('a node', () => {
  test('that is offline makes the index serve stored data to readers that accept old data', async () => {
    const requestId = await chain.publish(1, 1);
    const first = open();
    await first.catchUp();
    const { checkedAtMs } = first.status();
    first.close();
    node.fault = () => refusal('away');
    const index = open();
    expect(await index.reading(() => idsIn(index), { orOld: true })).toEqual([requestId]);
    expect(index.status()).toMatchObject({ isCurrent: false, trouble: 'offline', checkedAtMs });
    expect(await codeOf(index.reading(() => idsIn(index)))).toBe('CHAIN_UNREACHABLE');
    expect(await codeOf(idsIn(index))).toBe('CHAIN_UNREACHABLE');
    node.fault = () => undefined;
    await index.catchUp();
    expect(index.status()).toMatchObject({ isCurrent: true, trouble: null });
  });

  test('that refuses wide ranges is asked for narrow ones', async () => {
    const ids = [await chain.publish(1, 1), await mine(60).then(() => chain.publish(1, 2))];
    node.fault = (method, first) =>
      method === 'eth_getLogs' && Number(first.toBlock) - Number(first.fromBlock) >= 10 ? refusal('block range is too wide') : undefined;
    expect(await idsIn(open())).toEqual(ids);
  });

  test('that lags for a moment makes the index lose nothing', async () => {
    const index = open();
    const old = await chain.provider.send('eth_getBlockByNumber', ['latest', false]);
    const ids = [await chain.publish(1, 1)];
    await index.catchUp();
    ids.push(await chain.publish(1, 2), await chain.publish(1, 3));
    const responses = { eth_getBlockByNumber: [{ result: old }], eth_getLogs: [{ result: [] }, refusal('unknown block'), { result: [] }] };
    node.fault = (method) => responses[method as keyof typeof responses]?.shift();
    index.onChange(({ everything }) => expect(everything).toBe(false));
    expect(await idsIn(index)).toEqual(ids);
  });

  test('whose chain stays shorter is followed, without fetching the kept events again', async () => {
    const index = open();
    const kept = await chain.publish(1, 1);
    const before = await snapshot();
    await sell(2);
    await index.catchUp();
    await revert(before);
    expect(await callsOf(() => index.catchUp())).not.toContain('eth_getLogs');
    expect([await idsIn(index), (await index.payments({})).total]).toEqual([[kept], 0]);
  });
});
