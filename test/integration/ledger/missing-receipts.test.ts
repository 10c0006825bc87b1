/** Pays through a chain node that has lost its receipts. A plain transfer has no contract that would refuse a second payment. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseEther } from 'ethers';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';

/** The node answers these methods with null. */
let lost: readonly string[] = [];
let nullResponses = 0;
let chainUrl: string;
let net: TradeNetwork;

const node = createServer(async (request, response) => {
  const body = await text(request);
  const { id, method } = JSON.parse(body);
  const headers = { 'content-type': 'application/json' };
  response.writeHead(200, headers);
  if (lost.includes(method)) {
    nullResponses++;
    response.end(JSON.stringify({ jsonrpc: '2.0', id, result: null }));
  } else response.end(await (await fetch(chainUrl, { method: 'POST', headers, body })).text());
});

beforeAll(async () => {
  await once(node.listen(0, '127.0.0.1'), 'listening');
  net = await startTradeNetwork(undefined, (url) => {
    chainUrl = url;
    return `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
  });
  await net.owner.close();
});
afterEach(() => {
  lost = [];
  nullResponses = 0;
});
afterAll(async () => {
  await net.end();
  node.close().closeAllConnections();
});

/** Creates a delegate with one coin, and returns its address. */
async function createDelegate(name: string): Promise<Hex> {
  const owner = memberAt(net.owner.home, { passphrase: `${net.lock.passphrase}\nthe passphrase of a delegate` });
  return (await owner.cli('delegate', 'create', join(net.folder, name), '--coins', '1')).address;
}

async function raiseToThreeCoins(name: string): Promise<unknown> {
  return JSON.parse((await vouchsafe(['delegate', 'change', name, '--coins', '3', '--home', net.owner.home, '--json'], net.lock)).output);
}

test('`delegate change --coins` pays once if the node finds no receipt by its hash', async () => {
  const address = await createDelegate('press');
  lost = ['eth_getTransactionReceipt'];
  expect(await raiseToThreeCoins('press')).toMatchObject({ balance: '3', toppedUp: '3' });
  expect(nullResponses).toBeGreaterThan(0);
  expect(await net.buyer.coins(address)).toBe(parseEther('3'));
});

test('it reports an unknown outcome if the block has no receipts either, and a repetition pays nothing more', async () => {
  const address = await createDelegate('oven');
  lost = ['eth_getTransactionReceipt', 'eth_getBlockReceipts'];
  expect(await raiseToThreeCoins('oven')).toMatchObject({ error: { code: 'CHAIN_OUTCOME_UNKNOWN' } });
  lost = [];
  expect(await raiseToThreeCoins('oven')).toMatchObject({ balance: '3', toppedUp: '3' });
  expect(await net.buyer.coins(address)).toBe(parseEther('3'));
});
