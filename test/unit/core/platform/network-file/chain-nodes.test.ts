/** Tests changes to the list of chain nodes, and how a member finds the new nodes. */

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { nextAgreement, nextNodes, requireServingNodes } from '../../../../../core/platform/network-file/chain-nodes.ts';
import { renewNetworkFile } from '../../../../../core/platform/network-file/renewal.ts';
import { describeChainNodeChange } from '../../../../../core/platform/rules/authorities/call-text.ts';
import { readNetworkFile, signNetworkFile } from '../../../../../core/platform/rules/network/network-file.ts';
import { operatorKey, paperNetwork, repeated } from '../../../../kit/networks/network-file.ts';
import { asService } from '../../../../kit/services/protocol.ts';

const a = 'https://a.example';
const b = 'https://b.example';
const c = 'https://c.example';
const listing = { chain: { ...paperNetwork.chain, rpcUrls: [a, b] }, pkg: { ...paperNetwork.pkg, url: a } };

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(asService(listener));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function fileWith(serial: number, node: string, services: string[], key: Uint8Array = operatorKey) {
  const address = repeated('0a', 20);
  const messageKey = repeated('0b', 32);
  const members = services.map((url) => ({ name: 'Company', url, account: address, requestKey: messageKey, messageKey }));
  const proxies = [{ index: 1, url: services[0] as string, account: address, signingKey: messageKey, messageKey }];
  const markets = [{ version: 2 as const, address, verifier: address, circuits: {}, threshold: 1, proxies }];
  const parts = { chain: { ...paperNetwork.chain, rpcUrls: [node] }, contracts: { ...paperNetwork.contracts, markets } };
  const text = signNetworkFile({ ...paperNetwork, ...parts, version: 2, serial, authorities: { contract: address, members } }, key);
  return { ...readNetworkFile(text), text };
}

test('appends each new node once, and ignores a trailing slash', () => {
  expect(nextNodes(listing, { add: [c, `${c}/`, b], remove: [`${a}/`] })).toEqual([b, c]);
  expect(nextNodes(listing, { add: [a], remove: [c] })).toEqual([a, b]);
});

test.each([
  ['an empty list', [], [a, b], '1 to 64'],
  ['65 nodes', Array.from({ length: 63 }, (_, path) => `${c}/${path}`), [], '1 to 64'],
  ['plain HTTP', ['http://c.example'], [], 'must begin with'],
  ['a line break', [`${c}/\n`], [], 'must begin with'],
  ['a name without a scheme', [], ['a.example'], 'must begin with'],
  ['a local node in a public network', ['http://127.0.0.1:1'], [], 'cannot reach'],
  ['a change that adds and removes the same node', [a], [a], 'both added and removed'],
])('refuses %s', (_, add, remove, reason) => {
  expect(() => nextNodes(listing, { add, remove })).toThrow(reason);
});

test('describes removed and added nodes', () => {
  const { network } = fileWith(1, a, [a]);
  expect(english(describeChainNodeChange([a, b], { ...network, chain: { ...network.chain, rpcUrls: [b, c] }, agreement: 2 }))).toBe(
    `Remove the chain node at ${a}/. Add the chain node at ${c}/. Members trust an answer if 2 of the 2 chain nodes give it. A payment counts at once, although the chain may still drop its block.`,
  );
});

test('keeps the agreement a majority, and lowers it to 1 only on request', () => {
  const network = { ...fileWith(1, a, [a]).network, agreement: 2 };
  expect(nextAgreement(network, [a, b, c])).toBe(2);
  expect(nextAgreement(network, [a, b, c, `${c}/4`])).toBe(3);
  expect(() => nextAgreement(network, [a])).toThrow('Choose a majority, or 1');
  expect(nextAgreement(network, [a], 1)).toBeUndefined();
});

test('refuses a node of another chain, both as an added node and as the last remaining node', async () => {
  const url = await serve(async (request, response) => {
    const { id } = (await json(request)) as { id: number };
    response.end(JSON.stringify({ jsonrpc: '2.0', id, result: '0x5' }));
  });
  for (const listed of [a, url])
    await expect(requireServingNodes(fileWith(1, listed, [a]).network, [url])).rejects.toThrow('another chain id');
});

test.each([
  ['contacts a new node that two of three authorities list', [true, true, false], operatorKey, true],
  ['ignores a new node that only two of four authorities list', [true, true, false, false], operatorKey, false],
  ['contacts a new node from a file that the sole operator signed', [true], operatorKey, true],
  ['ignores a new node from a file that a stranger signed', [true], new Uint8Array(32).fill(99), false],
])('if no known node is working, a member %s', async (_, serving, key, expected) => {
  let isAsked = false;
  const lost = await serve((request) => request.socket.destroy());
  const added = await serve((request) => {
    isAsked = true;
    request.socket.destroy();
  });
  const responseOf = (isNew: boolean) => JSON.stringify({ version: 2, file: isNew ? fileWith(2, added, services, key).text : null });
  const services: string[] = await Promise.all(serving.map((isNew) => serve((_, response) => response.end(responseOf(isNew)))));
  expect(await renewNetworkFile('/nowhere', fileWith(1, lost, services))).toBeUndefined();
  expect(isAsked).toBe(expected);
});
