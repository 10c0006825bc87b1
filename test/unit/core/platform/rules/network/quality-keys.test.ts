/** Which key for quality tests a network file offers to new requests, and to requests that name a record. */
import { expect, test } from 'vitest';
import { type QualityKeys, readNetworkFile, signNetworkFile } from '../../../../../../core/platform/rules/network/network-file.ts';
import { qualityKeyState, qualityKeysAt, qualityKeysForRequests } from '../../../../../../core/platform/rules/network/quality-keys.ts';
import { afterCeremony, operatorKey, paperCeremony, paperQualityKeys, tradeNetwork } from '../../../../../kit/networks/network-file.ts';

const development = paperQualityKeys('a1');
const joint = { ...paperQualityKeys('a2'), ceremony: paperCeremony };
const secured = afterCeremony(tradeNetwork);

function read(content: typeof tradeNetwork, quality: QualityKeys[]) {
  return readNetworkFile(signNetworkFile({ ...content, ...(quality.length > 0 && { quality }) }, operatorKey)).network;
}

test.each([
  ['no key', read(tradeNetwork, []), undefined, 'missing'],
  ['a development key and no ceremony', read(tradeNetwork, [development]), development, 'development'],
  ['a ceremony and no key', read(secured, []), undefined, 'needs-ceremony'],
  ['a ceremony and a development key', read(secured, [development]), undefined, 'needs-ceremony'],
  ['a ceremony for the key too', read(secured, [development, joint]), joint, 'ceremony'],
])('chooses the key for new requests in a network with %s', (_, network, keys, state) => {
  expect([qualityKeysForRequests(network), qualityKeyState(network)]).toEqual([keys, state]);
});

test('finds an earlier key by the address of its record, and no key by another address', () => {
  const network = read(secured, [development, joint]);
  expect(qualityKeysAt(network, development.address)).toEqual(development);
  expect(qualityKeysAt(network, development.verifier)).toBeUndefined();
});
