/** Tests how a validator limits the EVM time and the memory that one client or contract can use. Blocks take priority over calls. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fromHex, type Hex, toBigEndian, toHex } from '../../../../core/base/bytes.ts';
import { type FinalBlock, positionedLogs } from '../../../../core/ledger/final-blocks.ts';
import { handleRpc, type RpcHandler } from '../../../../core/ledger/json-rpc.ts';
import { Ledger } from '../../../../core/ledger/ledger.ts';
import type { LedgerStore } from '../../../../core/ledger/ledger-store.ts';
import {
  batchCallsAtOnceMax,
  blockHashesMax,
  cachedEntriesMax,
  callsWaitingMax,
  responseLengthMax,
} from '../../../../core/ledger/limits.ts';
import { type LogFilter, matchesLog } from '../../../../core/ledger/log-filter.ts';
import { emptyTrieRoot } from '../../../../core/ledger/merkle-patricia-trie.ts';
import { ledgerCommon, transactionDecoder } from '../../../../core/ledger/transaction.ts';
import { WorkQueue } from '../../../../core/ledger/work-queue.ts';
import { createEthereumjsEvm } from '../../../../core/platform/ledger/ethereumjs-evm.ts';
import { loadLedgerCrypto } from '../../../../core/platform/ledger/ledger-crypto.ts';
import { loadMclBn254 } from '../../../../core/platform/ledger/mcl-bn254.ts';
import { rememberingVerifier } from '../../../../core/platform/system/node-ed25519.ts';
import { memoryStore, testGenesis, testWallet } from '../../../kit/ledger/ledger-network.ts';

const chainId = 7331;
const certificate = { kind: 'local', votes: new Uint8Array(0) };
const zero: Hex = '0x0000000000000000000000000000000000000000';

/** Creates a store that counts reads. */
function countingStore(entries?: Map<string, Uint8Array>): LedgerStore & { reads: number } {
  const store = memoryStore(entries);
  const counting = {
    ...store,
    reads: 0,
    get: (key: Uint8Array) => {
      counting.reads++;
      return store.get(key);
    },
  };
  return counting;
}

async function openLedger(store: LedgerStore): Promise<Ledger> {
  const crypto = await loadLedgerCrypto();
  const bn254 = await loadMclBn254();
  const common = ledgerCommon(chainId, crypto);
  return Ledger.open({
    genesis: testGenesis(chainId),
    store,
    clock: { nowMs: () => 1_800_000_000_000 },
    keccak256: crypto.keccak256,
    decodeTransaction: transactionDecoder(common),
    verify: rememberingVerifier(),
    createEvm: (stateRoot) => createEthereumjsEvm({ common, store, stateRoot, bn254 }),
    onDropped: () => undefined,
  });
}

async function addBlock(ledger: Ledger, nonce: number, fields: object): Promise<void> {
  const signed = await testWallet(0).signTransaction({ type: 0, chainId, gasPrice: 0n, gasLimit: 21_000n, nonce, ...fields });
  const verdict = await ledger.submit(fromHex(signed));
  if (!verdict.ok) throw new Error(verdict.reason);
  await ledger.commit(await ledger.propose({ view: 0 }), certificate);
}

function run(ledger: Ledger, code: string, gasLimit = 1_000_000n) {
  return ledger.call({ from: zero, to: null, value: 0n, data: fromHex(`0x${code}`), gasLimit, accessList: [] });
}

describe('BLOCKHASH', () => {
  it('reads no block from the store, reaches back 256 blocks and no further, and survives a restart', async () => {
    const store = countingStore();
    const ledger = await openLedger(store);
    const hashes: Hex[] = [ledger.genesisHash];
    for (let height = 1; height <= blockHashesMax + 2; height++) {
      await addBlock(ledger, height - 1, { to: testWallet(1).address });
      hashes.push(ledger.head().hash);
    }
    for (const open of [ledger, await openLedger(store)]) {
      // PUSH2 height BLOCKHASH PUSH0 MSTORE PUSH1 32 PUSH0 RETURN
      const ask = (height: number) => run(open, `61${height.toString(16).padStart(4, '0')}405f5260205ff3`);
      const head = blockHashesMax + 2;
      for (const height of [head, head - 1, head - 100, head + 1 - blockHashesMax])
        expect(await ask(height)).toMatchObject({ kind: 'returned', data: fromHex(hashes[height] as Hex) });
      for (const height of [head + 1, head - blockHashesMax, 0])
        expect(await ask(height)).toMatchObject({ kind: 'returned', data: new Uint8Array(32) });
      store.reads = 0;
      // JUMPDEST PUSH2 height BLOCKHASH POP PUSH0 JUMP. This loop runs thousands of times, until the gas is used up.
      await run(open, `5b61${(head - 100).toString(16).padStart(4, '0')}40505f56`);
      expect(store.reads).toBeLessThan(10);
    }
  });
});

describe('read-only contract calls', () => {
  it('have lower priority than blocks', async () => {
    const queue = new WorkQueue();
    const order: string[] = [];
    const work = (name: string) => async () => {
      order.push(name);
    };
    const first = queue.call(work('call 1'));
    const rest = [queue.call(work('call 2')), queue.call(work('call 3'))];
    expect(queue.waitingCalls).toBe(2);
    await Promise.all([first, ...rest, queue.block(work('block'))]);
    expect(order).toEqual(['call 1', 'block', 'call 2', 'call 3']);
    await expect(queue.call(() => Promise.reject(new Error('failed')))).rejects.toThrow('failed');
    await queue.block(work('after a failure'));
    expect(order.at(-1)).toBe('after a failure');
  });

  it('are refused when too many calls are already waiting', async () => {
    const ledger = await openLedger(memoryStore());
    const responses = await Promise.all(Array.from({ length: callsWaitingMax + 2 }, () => run(ledger, '00')));
    expect(responses.slice(0, -1).every(({ kind }) => kind === 'returned')).toBe(true);
    expect(responses.at(-1)).toMatchObject({ kind: 'failed', reason: expect.stringContaining('too many queued calls') });
    expect(await run(ledger, '00')).toMatchObject({ kind: 'returned' });
  });

  it('yield to the event loop between one call and the next', async () => {
    const ledger = await openLedger(memoryStore());
    let timerTicks = 0;
    const timer = setInterval(() => timerTicks++, 0);
    await Promise.all(Array.from({ length: 5 }, () => run(ledger, '5b5f56')));
    clearInterval(timer);
    expect(timerTicks).toBeGreaterThan(0);
  });

  it('are refused with a reason if the sender is a contract', async () => {
    const ledger = await openLedger(memoryStore());
    // Creates a contract whose bytecode is a single STOP.
    await addBlock(ledger, 0, { data: '0x6001600c60003960016000f300', gasLimit: 100_000n });
    const from = ledger.blocks.at(1)?.receipts[0]?.contractAddress as Hex;
    const request = { from, to: zero, value: 0n, data: new Uint8Array(0), gasLimit: 100_000n, accessList: [] };
    expect(await ledger.call(request)).toMatchObject({ kind: 'failed', reason: expect.stringContaining('EIP-3607') });
  });

  it('clear caches that have grown past their limits, even if no new block arrives', async () => {
    const crypto = await loadLedgerCrypto();
    let reads = 0;
    const store: LedgerStore = {
      ...memoryStore(),
      get: () => {
        reads++;
        return undefined;
      },
    };
    const common = ledgerCommon(chainId, crypto);
    const evm = await createEthereumjsEvm({ common, store, stateRoot: emptyTrieRoot, bn254: await loadMclBn254() });
    for (let slot = 0; slot <= cachedEntriesMax; slot++) evm.storage(zero, toBigEndian(BigInt(slot), 32));
    const readAgain = () => {
      reads = 0;
      evm.storage(zero, toBigEndian(0n, 32));
      return reads;
    };
    expect(readAgain()).toBe(0);
    const context = { height: 1, timestampSeconds: 1, blockHash: () => undefined };
    await evm.call({ from: zero, to: zero, value: 0n, data: new Uint8Array(0), gasLimit: 100_000n, accessList: [] }, context);
    expect(readAgain()).toBe(1);
  });
});

describe('log queries', () => {
  const topic = (value: number): Hex => toHex(toBigEndian(BigInt(value), 32));
  const byte = (value: number) => `60${value.toString(16).padStart(2, '0')}`;
  /** Code that logs these topics: PUSH1 for each topic, PUSH0 PUSH0 LOGn. */
  const logging = (...topics: number[]) => `${topics.toReversed().map(byte).join('')}5f5fa${topics.length}`;
  const HEAD = 60;

  const scanned = (ledger: Ledger, filter: LogFilter, from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, offset) => positionedLogs(ledger.blocks.at(from + offset) as FinalBlock))
      .flat()
      .filter(({ log }) => matchesLog(filter, log));

  function expectSameAsScan(ledger: Ledger): Promise<unknown> {
    const addresses = scanned(ledger, { addresses: [], topics: [] }, 0, HEAD).map(({ log }) => log.address);
    const topics = fc.option(fc.array(fc.integer({ min: 0, max: 6 }).map(topic), { maxLength: 3 }));
    const filters = fc.record({ addresses: fc.shuffledSubarray(addresses, { maxLength: 25 }), topics: fc.array(topics, { maxLength: 3 }) });
    const anyAddress = filters.map((filter) => ({ ...filter, addresses: [] }));
    return fc.assert(
      fc.property(fc.oneof(filters, anyAddress), fc.nat(30), fc.nat(30), async (filter, from, fewer) => {
        expect(await ledger.blocks.logs(filter, from, HEAD - fewer)).toEqual({
          ok: true,
          logs: scanned(ledger, filter, from, HEAD - fewer),
        });
      }),
      { numRuns: 40 },
    );
  }

  it('equal a plain scan and read only blocks with the rarest topic, also in a ledger that an older program wrote or continued', async () => {
    const entries = new Map<string, Uint8Array>();
    const store = countingStore(entries);
    const ledger = await openLedger(store);
    let halfway = new Map(entries);
    for (let nonce = 0; nonce < HEAD; nonce++) {
      const code = nonce % 7 === 0 ? '00' : logging(1, nonce, nonce % 3) + logging(nonce % 5) + logging() + logging(2, 1, nonce % 4, 5);
      await addBlock(ledger, nonce, { data: `0x${code}`, gasLimit: 200_000n });
      if (nonce === HEAD / 2) halfway = new Map(entries);
    }
    await expectSameAsScan(ledger);
    store.reads = 0;
    const rare = { addresses: [], topics: [[topic(1)], [topic(40)], [topic(1)]] };
    expect(await ledger.blocks.logs(rare, 0, HEAD)).toMatchObject({ logs: [{ height: 41 }] });
    expect(store.reads).toBe(3);

    const isTopicEntry = ([key]: [string, unknown]) => /^[46]f/.test(key);
    const released = [...entries].filter((entry) => !isTopicEntry(entry));
    for (const indexed of [[], [...halfway].filter(isTopicEntry)]) {
      const older = new Map([...released, ...indexed]);
      const reopened = await openLedger(memoryStore(older));
      expect(older).toEqual(entries);
      expect(await reopened.blocks.logs(rare, 0, HEAD)).toMatchObject({ logs: [{ height: 41 }] });
    }
  });
});

describe('JSON-RPC answers', () => {
  it('have a size limit for log queries', async () => {
    const ledger = await openLedger(memoryStore());
    // PUSH3 1 MiB PUSH0 LOG0: the constructor logs a mebibyte of zeros.
    for (let nonce = 0; nonce < 9; nonce++) await addBlock(ledger, nonce, { data: '0x621000005fa000', gasLimit: 12_000_000n });
    const all = { addresses: [], topics: [] };
    expect(await ledger.blocks.logs(all, 0, 8)).toMatchObject({ ok: true, logs: { length: 8 } });
    expect(await ledger.blocks.logs(all, 0, 9)).toMatchObject({ ok: false, reason: expect.stringContaining('bytes') });
  });

  it('share one size limit within a batch, and other requests are served between the calls of a batch', async () => {
    let running = 0;
    let most = 0;
    let pauses = 0;
    const handler: RpcHandler = {
      methods: new Map<string, () => Promise<string>>([
        [
          'long',
          async () => {
            most = Math.max(most, ++running);
            await Promise.resolve();
            running--;
            return 'x'.repeat(responseLengthMax / 4);
          },
        ],
        ['longer', async () => 'x'.repeat(responseLengthMax)],
      ]),
      pause: async () => {
        pauses++;
      },
      onFailure: (_method, error) => {
        throw error;
      },
    };
    const ask = async (method: string, count: number) => {
      const calls = Array.from({ length: count }, (_, id) => ({ jsonrpc: '2.0', id, method }));
      return JSON.parse(
        (await handleRpc(handler, JSON.stringify(count === 1 ? calls[0] : calls), { guest: null, session: null })) as string,
      );
    };
    const responses = (await ask('long', 3 * batchCallsAtOnceMax)) as { id: number; result?: string; error?: { code: number } }[];
    expect(responses.map(({ id }) => id)).toEqual(responses.map((_, index) => index));
    expect(responses.filter(({ result }) => result !== undefined)).toHaveLength(3);
    expect(responses.at(-1)?.error?.code).toBe(-32_005);
    expect([most, pauses]).toEqual([batchCallsAtOnceMax, 2]);
    expect(await ask('longer', 1)).toMatchObject({ error: { code: -32_005 } });
  });
});
