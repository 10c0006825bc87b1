/** Tests which network file may replace another. A stolen operator key must not be able to redirect money. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { Hex } from '../../../../core/base/bytes.ts';
import { mayReplace, renewNetworkFile } from '../../../../core/services/network-renewal.ts';
import type { Network, SignedNetwork } from '../../../../core/sharing/network-file.ts';
import { paperNetwork, repeated } from '../../../kit/network-file.ts';

const signer = repeated('0a', 32);
const known: SignedNetwork = { network: { ...paperNetwork, firstBlock: 0, serial: 4, markets: [] }, signer };
const next = (change: Partial<Network>, by: Hex = signer): SignedNetwork => ({
  network: { ...known.network, serial: 5, ...change },
  signer: by,
});
const { chain, contracts, pkg } = known.network;
const other = repeated('ee', 20);

describe('a network file', () => {
  test('is replaced by a newer file that lists other services', () => {
    expect(mayReplace(known, next({ name: 'Another name', pkg: { ...pkg, url: 'https://other.example' }, proxies: [] }))).toBe(true);
  });

  test.each<[string, SignedNetwork]>([
    ['the same serial', next({ serial: 4 })],
    ['a lower serial', next({ serial: 3 })],
    ['another signer', next({}, repeated('0b', 32))],
    ['another chain', next({ chain: { ...chain, chainId: 5 } })],
    ['another genesis block', next({ chain: { ...chain, genesisHash: repeated('ee', 32) } })],
    ['another registry', next({ contracts: { ...contracts, entityRegistry: other } })],
    ['other data records', next({ contracts: { ...contracts, dataRecords: other } })],
    ['another market of version 1', next({ contracts: { ...contracts, sharingMarket: other } })],
    ['other public parameters', next({ pkg: { ...pkg, parameters: '0x01' } })],
    ['another enrolment account', next({ pkg: { ...pkg, enrolmentAddress: other } })],
    ['a different development flag', next({ development: false })],
  ])('is not replaced by a file with %s', (_, file) => {
    expect(mayReplace(known, file)).toBe(false);
  });
});

const server = createServer((_, response) => {
  response.end(JSON.stringify({ version: 2, file: '{"network":{"format":"vouchsafe-network","version":99}}' }));
});
afterEach(() => server.close());

test('a service that returns an unsigned file is skipped', async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const asked = { ...known, network: { ...known.network, pkg: { ...pkg, url }, proxies: [] } };
  expect(await renewNetworkFile('/nowhere', asked)).toBeUndefined();
});
