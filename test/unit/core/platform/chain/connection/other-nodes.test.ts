/** Tests how the chain client handles the limits and errors of third-party nodes, such as Besu, Nethermind and hosted providers. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { ZeroAddress, ZeroHash } from 'ethers';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { ChainProvider } from '../../../../../../core/platform/chain/connection/ethers-provider.ts';
import { loadContractArtifact } from '../../../../../../core/platform/chain/contracts/contract-artifacts.ts';
import { logsUpTo, withChainErrors } from '../../../../../../core/platform/chain/contracts/contract-events.ts';
import { createAuthoritiesReader } from '../../../../../../core/platform/chain/readers/ethers-authorities.ts';
import { finalBlock, finalStateTag } from '../../../../../../core/platform/chain/readers/finality.ts';
import { EthersTransactionSender } from '../../../../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { finalReceipt } from '../../../../../../core/platform/chain/transactions/transaction-delivery.ts';
import { systemTimers } from '../../../../../../core/platform/system/system-clock.ts';

vi.mock('node:timers/promises', () => ({ setTimeout: vi.fn(async () => undefined) }));
const { after } = systemTimers;
const pauses = vi.spyOn(systemTimers, 'after').mockImplementation((_, callback) => after(0, callback));

interface Call {
  readonly id: number;
  readonly method: string;
  readonly params: [{ fromBlock: string; toBlock: string }, blockTag?: string];
}

interface Reply {
  readonly status?: number;
  readonly headers?: Record<string, string>;
  readonly result?: unknown;
  readonly refusal?: string;
  readonly hangsUp?: boolean;
}

async function nodeThat(handler: (call: Call, path?: string) => Reply | Promise<Reply>): Promise<ChainProvider> {
  const server = createServer(async (request, response) => {
    const call = (await json(request)) as Call;
    const { status = 200, headers = { 'retry-after': '3' }, result, refusal, hangsUp } = await handler(call, request.url);
    if (hangsUp) return void request.socket.destroy();
    const error = refusal && { code: -32010, message: refusal };
    response.writeHead(status, headers).end(JSON.stringify({ jsonrpc: '2.0', id: call.id, result, error }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const provider = new ChainProvider([`http://127.0.0.1:${(server.address() as AddressInfo).port}`], 5, { firstBlock: 70_000 });
  onTestFinished(() => {
    provider.destroy();
    server.close();
  });
  return provider;
}

test.each([
  [200, 'Requested range exceeds maximum RPC range limit'],
  [200, 'query returned more than 10000 results'],
  [400, 'Log response size exceeded.'],
])('reads each block since the deployment exactly once, in smaller ranges, if the node answers %i "%s"', async (status, refusal) => {
  const read: string[] = [];
  const provider = await nodeThat(({ params: [range] }) => {
    const from = Number(range.fromBlock);
    const to = Number(range.toBlock);
    if (to - from >= 3_000) return { status, refusal };
    read.push(`${from}-${to}`);
    return { result: [] };
  });
  await logsUpTo(provider, {}, 80_000);
  expect(read).toEqual(['70000-72499', '72500-74999', '75000-77499', '77500-79999', '80000-80000']);
});

test('gives up if the node refuses even a range of one block', async () => {
  await expect(logsUpTo(await nodeThat(() => ({ refusal: 'bad range' })), {}, 80_000)).rejects.toThrow('bad range');
});

test('repeats a call whose connection the node has closed, but not for ever', async () => {
  let calls = 0;
  const provider = await nodeThat(() => (calls++ === 1 ? { result: '0x7' } : { hangsUp: true }));
  expect(await provider.getBlockNumber()).toBe(7);
  await expect(provider.getBlockNumber()).rejects.toMatchObject({ code: 'NETWORK_ERROR' });
  expect(calls).toBe(5);
});

test('reads Retry-After as seconds', async () => {
  let calls = 0;
  const provider = await nodeThat(() => (calls++ === 0 ? { status: 429 } : { result: '0x7' }));
  expect(await provider.getBlockNumber()).toBe(7);
  expect(delay).toHaveBeenCalledWith(3_000, undefined, expect.anything());
});

test.each<Reply>([
  { status: 429, headers: {} },
  { status: 503 },
  { status: 403, refusal: 'daily request count exceeded, request rate limited' },
  { refusal: 'Your app has exceeded its compute units per second capacity.' },
  { refusal: '100/second request limit reached' },
  { refusal: 'limit exceeded' },
  { refusal: 'this node has too many queued calls: try again later' },
])('answers all of 40 calls, at most 4 at a time, although the node often says %j', async (busy) => {
  let calls = 0;
  let inFlight = 0;
  let mostInFlight = 0;
  const provider = await nodeThat(async () => {
    mostInFlight = Math.max(mostInFlight, ++inFlight);
    await new Promise(setImmediate);
    inFlight--;
    return calls++ % 3 === 0 ? busy : { result: '0x07' };
  });
  expect(await Promise.all(Array.from({ length: 40 }, () => provider.call({ to: ZeroAddress })))).toEqual(Array(40).fill('0x07'));
  expect(mostInFlight).toBeLessThanOrEqual(4);
});

test('reports a node that stays busy as busy, fails the queued calls with it, and recovers', async () => {
  let calls = 0;
  let isBusy = true;
  const provider = await nodeThat(() => (++calls && isBusy ? { status: 429 } : { result: '0x7' }));
  const height = withChainErrors(() => provider.getBlockNumber());
  for (const outcome of await Promise.allSettled(Array.from({ length: 200 }, height)))
    expect(outcome).toMatchObject({ reason: { code: 'CHAIN_UNREACHABLE', data: { busy: true }, message: expect.stringMatching(/busy/) } });
  expect(calls).toBeLessThan(100);
  isBusy = false;
  expect(await height()).toBe(7);
});

test('asks another node at once if the first one asks for a long pause', async () => {
  let calls = 0;
  const first = await nodeThat(() => ({ status: 429, headers: { 'retry-after': String(3600 + calls++) } }));
  const provider = await nodeThat(() => ({ result: 7 }));
  const urls = [first, provider].map((node) => node._getConnection().url);
  first.setNodes(urls);
  expect([await first.getBlockNumber(), calls]).toEqual([7, 1]);
});

test('does not retry a reverted call whose reason looks like a rate-limit error', async () => {
  let calls = 0;
  const provider = await nodeThat(() => ({ refusal: `execution reverted: rate limit ${++calls}` }));
  await expect(provider.call({ to: ZeroAddress })).rejects.toMatchObject({ code: 'CALL_EXCEPTION' });
  expect(calls).toBe(1);
});

test('follows a redirect within the node, but not to another server', async () => {
  let strayCalls = 0;
  const other = (await nodeThat(() => ({ result: ++strayCalls })))._getConnection().url;
  const provider = await nodeThat(({ method }, path) =>
    path === '/rpc' ? { result: 7 } : { status: 307, headers: { location: method === 'eth_blockNumber' ? '/rpc' : other } },
  );
  expect(await provider.getBlockNumber()).toBe(7);
  await expect(provider.getBalance(ZeroAddress)).rejects.toMatchObject({ code: 'SERVER_ERROR' });
  expect(strayCalls).toBe(0);
});

test.each<[string, number | 'finalized', Reply, number, number | string]>([
  ['no confirmations', 0, { result: { number: 936 } }, 1000, 'latest'],
  ['few confirmations', 3, { result: { number: 936 } }, 997, 997],
  ['a finalized block', 200, { result: { number: 936 } }, 936, 936],
  ['only the tag', 'finalized', { result: { number: 5 } }, 5, 900],
  ['instant finality', 200, { result: { number: 1000 } }, 1000, 'latest'],
  ['no finalized block yet', 200, { result: null }, 800, 900],
  ['a node that does not know the tag', 200, { refusal: 'invalid block tag' }, 800, 900],
  ['a node that refuses the tag', 200, { status: 400 }, 800, 900],
])('finds the final block and a block with state, given %s', async (_, confirmations, finalized, block, stateTag) => {
  const provider = await nodeThat(({ method }) => (method === 'eth_blockNumber' ? { result: 1000 } : finalized));
  expect([await finalBlock(provider, confirmations), await finalStateTag(provider, confirmations)]).toEqual([block, stateTag]);
});

test('takes no block as final if the network relies on the tag, and the node lacks it', async () => {
  const provider = await nodeThat(({ method }) => (method === 'eth_blockNumber' ? { result: 1000 } : { refusal: 'invalid block tag' }));
  for (const find of [finalBlock, finalStateTag])
    await expect(find(provider, 'finalized')).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
});

test.each([3, 200])('after the first look, finds the final block with one call, given %i confirmations', async (confirmations) => {
  let calls = 0;
  let finalized: Reply = { result: { number: 936 } };
  const provider = await nodeThat(({ method }) => {
    calls++;
    return method === 'eth_blockNumber' ? { result: 1000 } : finalized;
  });
  const first = await finalBlock(provider, confirmations);
  expect([await finalBlock(provider, confirmations), calls]).toEqual([first, 3]);
  finalized = { refusal: 'invalid block tag' };
  expect(await finalBlock(provider, confirmations)).toBe(1000 - confirmations);
});

test.each(['AlreadyKnown', 'already known'])('keeps waiting for a transaction if the node answers "%s"', async (refusal) => {
  const enough = new AbortController();
  let sent = 0;
  const provider = await nodeThat(({ method }) => {
    if (method !== 'eth_sendRawTransaction') return { result: method === 'eth_getTransactionCount' ? '0x0' : null };
    if (++sent === 2) enough.abort();
    return { refusal };
  });
  const from: Hex = `0x${'11'.repeat(20)}`;
  const sender = new EthersTransactionSender(
    provider,
    { entityRegistry: from, dataRecords: from, groth16Verifier: from, sharingMarket: from },
    0,
  );
  await expect(sender.deliver({ raw: '0x', hash: `0x${'22'.repeat(32)}`, from, nonce: 0 }, enough.signal)).rejects.toThrow();
  expect(sent).toBe(2);
});

const waiting = { raw: '0x', hash: ZeroHash as Hex, from: ZeroAddress as Hex, nonce: 0 } as const;

test('makes fewer than 40 calls in the first minute that a transaction waits', async () => {
  const enough = new AbortController();
  let calls = 0;
  pauses.mockClear();
  const provider = await nodeThat(() => {
    calls++;
    if (pauses.mock.calls.reduce((sum, [ms = 0]) => sum + ms, 0) > 60_000) enough.abort(new Error('enough'));
    return { result: '0x0' };
  });
  await expect(finalReceipt(provider, waiting, { confirmations: 0, signal: enough.signal })).rejects.toThrow('enough');
  expect(calls).toBeLessThan(40);
});

test("reports another program's pending transaction with the same nonce as such", async () => {
  const provider = await nodeThat(({ method }) =>
    method === 'eth_sendRawTransaction' ? { refusal: 'replacement transaction underpriced' } : { result: '0x0' },
  );
  await expect(finalReceipt(provider, waiting, { confirmations: 0 })).rejects.toMatchObject({ code: 'CHAIN_ACCOUNT_IN_USE' });
});

test.each([
  ['waits for a lagging node', 9, 9n],
  ['stops waiting if the first node reported a false height', 1e9, 50n],
])('after a failover, the provider %s', async (_, claimed, readAt) => {
  let height = 0;
  const first = await nodeThat(({ method }) => (method === 'eth_blockNumber' ? { result: claimed } : { status: 500 }));
  const lagging = await nodeThat(({ method }) => ({ result: method === 'eth_blockNumber' ? ++height : height }));
  const provider = new ChainProvider([first._getConnection().url, lagging._getConnection().url], 5);
  onTestFinished(() => provider.destroy());
  await provider.getBlockNumber();
  // The lagging node reports its height as the balance.
  const balance = await provider.getBalance(`0x${'11'.repeat(20)}`);
  // On a busy computer, each of the two attempts may also probe for a node that responds.
  expect(balance).toBeOneOf([readAt, readAt + 1n, readAt + 2n]);
});

test('keeps using its current node while that node is in the list of nodes, and switches when the node is removed', async () => {
  const provider = await nodeThat(() => ({ result: 1 }));
  const first = provider._getConnection().url;
  const second = (await nodeThat(() => ({ result: 2 })))._getConnection().url;
  provider.setNodes([second, first]);
  expect(await provider.getBlockNumber()).toBe(1);
  provider.setNodes([second]);
  expect(await provider.getBlockNumber()).toBe(2);
});

test.each([
  ['with the time of its block if the node has that block', '0x9', 5000],
  ['with time 0 if the node lags behind after a failover', '0x3', 0],
])("reports the authorities' state %s", async (_, head, blockSeconds) => {
  const block = {
    number: 9,
    timestamp: 5000,
    parentHash: ZeroHash,
    difficulty: 0,
    gasLimit: 0,
    gasUsed: 0,
    extraData: '0x',
    transactions: [],
  };
  const state = loadContractArtifact('authorities').abi.encodeFunctionResult('state', [1, [], 1, '0x', ZeroHash]);
  const provider = await nodeThat(({ method, params: [, tag] }) => {
    if (method !== 'eth_call') return { result: block };
    return tag === 'latest' || tag === head ? { result: state } : { refusal: 'unknown block' };
  });
  expect(await createAuthoritiesReader(provider, ZeroAddress as Hex, 0).state()).toMatchObject({ changes: 1, blockSeconds });
});

const never = () => new Promise<Reply>(() => undefined);

/** Returns the URLs of twelve nodes that accept a request and never answer, and counts their calls by method. */
async function silentHost() {
  const calls: string[] = [];
  const node = await nodeThat(({ method }) => {
    calls.push(method);
    return never();
  });
  return { calls, urls: Array.from({ length: 12 }, (_, position) => `${node._getConnection().url}/${position}`) };
}

function providerAt(urls: readonly string[]): ChainProvider {
  const provider = new ChainProvider(urls, 5);
  onTestFinished(() => provider.destroy());
  return provider;
}

test("does not try a silent host's nodes in turn, and the next connection begins at the node that answered", async () => {
  const silent = await silentHost();
  const urls = [...silent.urls, (await nodeThat(() => ({ result: 7 })))._getConnection().url];
  const unused = providerAt(urls);
  expect(await providerAt(urls).getBalance(ZeroAddress)).toBe(7n);
  expect(await unused.getBalance(ZeroAddress)).toBe(7n);
  expect(silent.calls.filter((method) => method === 'eth_getBalance')).toHaveLength(1);
});

test('stays with a node whose call is slow, if the node answers other calls', async () => {
  const probed = Promise.withResolvers<Reply>();
  const slow = await nodeThat(({ method }) => {
    if (method !== 'eth_blockNumber') return probed.promise;
    setTimeout(() => probed.resolve({ result: 1 }), 600);
    return { result: 9 };
  });
  const urls = [slow, await nodeThat(() => ({ result: 2 }))].map((node) => node._getConnection().url);
  expect(await providerAt(urls).getBalance(ZeroAddress)).toBe(1n);
});

test('does not fail over to a node that is far behind', async () => {
  const nodes = [await nodeThat(never), await nodeThat(() => ({ result: 1 })), await nodeThat(() => ({ result: 7 }))];
  expect(await providerAt(nodes.map((node) => node._getConnection().url)).getBalance(ZeroAddress)).toBe(7n);
});

test('gets the answer to a call that blocks each node for a while', async () => {
  const blocked = () => {
    let free: Promise<unknown> | undefined;
    return nodeThat(async ({ method }) => {
      if (method === 'eth_getBalance') free = new Promise((resolve) => setTimeout(resolve, 1_300));
      await free;
      return { result: 7 };
    });
  };
  const nodes = [await blocked(), await blocked(), await blocked()];
  expect(await providerAt(nodes.map((node) => node._getConnection().url)).getBalance(ZeroAddress)).toBe(7n);
});

test('begins at the first node again once that node answers', async () => {
  let isSilent = true;
  const nodes = [await nodeThat(() => (isSilent ? never() : { result: 1 })), await nodeThat(() => ({ result: 2 }))];
  const balance = () => providerAt(nodes.map((node) => node._getConnection().url)).getBalance(ZeroAddress);
  expect(await balance()).toBe(2n);
  isSilent = false;
  await expect.poll(balance, { timeout: 60_000 }).toBe(1n);
});
