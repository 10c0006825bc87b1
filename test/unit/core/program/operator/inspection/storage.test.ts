/** Tests the operator's list of storage nodes after nodes were added and retired. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { Link } from '../../../../../../core/platform/hosting/link.ts';
import { storageViews } from '../../../../../../core/program/operator/inspection/storage.ts';
import { paperNetwork, repeated } from '../../../../../kit/networks/network-file.ts';

const address = repeated('a1', 20);
const keys = (name: number) => ({ signingKey: repeated(`1${name}`, 32), messageKey: repeated(`2${name}`, 32) });

test('lists added and retired nodes, and shows an added node as reachable only if its key matches the network file', async () => {
  const info = { version: 1, chainId: '1', sharingMarket: address, ...keys(3), ciphertextBytesMax: 1, uploadChunkBytesMax: 1 };
  const server = createServer((_, response) => response.setHeader('content-type', 'application/json').end(JSON.stringify(info)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const market = (names: number[]) => {
    const proxies = names.map((name, position) => ({ ...keys(name), url, account: address, index: position + 1 }));
    return { version: 2 as const, address, verifier: address, circuits: {}, threshold: 1, proxies };
  };
  const first = market([1, 2]);
  const newest = market([2, 3, 4]);
  const network = { ...paperNetwork, serial: 2, firstBlock: 0, markets: [first, newest], proxies: newest.proxies };
  const peer = async (name: string) => {
    if (name !== 'proxy-2') throw new Error('stopped');
    return { call: async () => ({ storage: {} }) } as unknown as Link;
  };
  expect(await storageViews(import.meta.dirname, peer, network)).toMatchObject([
    { index: 2, retired: false, reachable: true },
    { index: null, retired: false, reachable: true, url },
    { index: null, retired: false, reachable: false },
    { index: 1, retired: true, reachable: false },
  ]);
});
