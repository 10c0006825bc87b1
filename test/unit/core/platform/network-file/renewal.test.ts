/** Tests which network file may replace another. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { renewNetworkFile } from '../../../../../core/platform/network-file/renewal.ts';
import {
  type Network,
  readNetworkFile,
  type SignedNetwork,
  signNetworkFile,
} from '../../../../../core/platform/rules/network/network-file.ts';
import { keepsContracts, mayReplace, signSplit } from '../../../../../core/platform/rules/network/network-succession.ts';
import { operatorKey, paperNetwork, repeated } from '../../../../kit/networks/network-file.ts';
import { asService } from '../../../../kit/services/protocol.ts';

const text = signNetworkFile(paperNetwork, operatorKey);
const { signer } = readNetworkFile(text);
const known: SignedNetwork = { network: { ...paperNetwork, firstBlock: 0, serial: 4, markets: [] }, signer };
const next = (change: Partial<Network>, by: Hex = signer): SignedNetwork => ({
  network: { ...known.network, serial: 5, ...change },
  signer: by,
});
const { chain, contracts, pkg } = known.network;
const other = repeated('ee', 20);

describe('a network file', () => {
  test('is replaced by a newer file, even if that file lists different services', () => {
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
    ['another address for the market of version 1', next({ contracts: { ...contracts, sharingMarket: other } })],
    ['other public parameters', next({ pkg: { ...pkg, parameters: '0x01' } })],
    ['another enrolment account', next({ pkg: { ...pkg, enrolmentAddress: other } })],
    ['a different development flag', next({ development: false })],
  ])('is not replaced by a file with %s', (_, file) => {
    expect(mayReplace(known, file)).toBe(false);
  });
});

describe('the network file after the PKG was split among authorities', () => {
  const earlier = {
    entityRegistry: contracts.entityRegistry,
    dataRecords: contracts.dataRecords,
    enrolmentAddress: pkg.enrolmentAddress,
    markets: 0,
  };
  const unsigned = next({
    earlier,
    authorities: { contract: repeated('a1', 20), members: [] },
    pkg: { ...pkg, enrolmentAddress: repeated('a1', 20) },
    contracts: { ...contracts, entityRegistry: repeated('a2', 20), dataRecords: repeated('a3', 20) },
  }).network;
  const signed = (change: Partial<typeof earlier> = {}, key: Uint8Array = operatorKey): Network => {
    const network = { ...unsigned, earlier: { ...earlier, ...change } };
    return { ...network, earlier: { ...network.earlier, signature: signSplit(network, key) } };
  };

  test('replaces the file from before the split if the operator signed the new contract addresses', () => {
    expect(keepsContracts(known, signed())).toBe(true);
  });

  test.each<[string, Network]>([
    ['no signature', unsigned],
    ["a stranger's signature", signed({}, new Uint8Array(32).fill(99))],
    ['a wrong address for the old registry', signed({ entityRegistry: other })],
    ['a wrong address for the old data records', signed({ dataRecords: other })],
    ['a wrong address for the old enrolment account', signed({ enrolmentAddress: other })],
    ['an authorities contract that the operator did not sign', { ...signed(), authorities: { contract: other, members: [] } }],
    ['a registry that the operator did not sign', { ...signed(), contracts: { ...unsigned.contracts, entityRegistry: other } }],
  ])('is refused with %s', (_, file) => {
    expect(keepsContracts(known, file)).toBe(false);
  });

  test.each([undefined, { contract: other, members: [] }])('is never replaced by a file whose authorities are %j', (authorities) => {
    expect(keepsContracts({ network: signed(), signer }, { ...signed(), authorities })).toBe(false);
  });
});

const server = createServer(
  asService((_, response) => {
    response.end(JSON.stringify({ version: 2, file: '{"network":{"format":"vouchsafe-network","version":99}}' }));
  }),
);
afterEach(() => server.close());

test('the search for a newer network file skips a service that returns an unsigned file', async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const asked = { ...known, text, network: { ...known.network, pkg: { ...pkg, url }, proxies: [] } };
  expect(await renewNetworkFile('/nowhere', asked)).toBeUndefined();
});
