/** Tests the re-encryption scheme at the limits of its inputs. test/property has the tests with ordinary and with random inputs. */
import { expect, test } from 'vitest';
import { AssertionError } from '../../../../core/base/assert.ts';
import { toBigEndian } from '../../../../core/base/bytes.ts';
import { DecodeError } from '../../../../core/base/codec.ts';
import { proxiesMax } from '../../../../core/base/limits.ts';
import { encodeGrantContext } from '../../../../core/crypto/context.ts';
import { createMclEngine } from '../../../../core/crypto/mcl-engine.ts';
import { checkProxyShare, commitmentsAgree, open, shareReEncryptionKey } from '../../../../core/crypto/re-encryption.ts';
import { requestKeyFrom } from '../../../../core/crypto/request-key.ts';
import { decodeScalar, divideScalars, groupOrder, lagrangeCoefficient, toScalar } from '../../../../core/crypto/scalar.ts';
import { identityKeyOf } from '../../../../core/crypto/scheme-algebra.ts';
import {
  decodeGrant,
  decodeProxyShare,
  encodeGrant,
  encodeProxyShare,
  isThresholdGroup,
} from '../../../../core/crypto/scheme-encodings.ts';
import { addDeals, checkDeal } from '../../../../core/crypto/sealed-shares.ts';
import { deliveryOf, fragmentsOf, grantOf, network, proxyKeys } from '../../../kit/crypto/sharing-scene.ts';

const engine = await createMclEngine();
const net = network(engine, 'limits');
const dataset = net.dataset(1);
const { grantContext, grant, reEncryptionKey } = grantOf(net, dataset, 1n, 1, 1);

test.each([
  [1, 1, true],
  [proxiesMax, proxiesMax, true],
  [0, 3, false],
  [1.5, 3, false],
  [4, 3, false],
  [1, proxiesMax + 1, false],
])('checks a threshold of %d among %i proxies: %s', (threshold, count, isValid) => {
  expect(isThresholdGroup(threshold, proxyKeys(count))).toBe(isValid);
});

test('refuses proxies with a short key or with the same key', () => {
  expect(isThresholdGroup(1, [new Uint8Array(31)])).toBe(false);
  expect(isThresholdGroup(1, [...proxyKeys(1), ...proxyKeys(1)])).toBe(false);
});

test('decodes the share of the last possible proxy, and of no proxy outside the range', () => {
  const decode = (index: number) => decodeProxyShare(engine, encodeProxyShare(engine, { index, share: engine.g2 }));
  expect(decode(proxiesMax).index).toBe(proxiesMax);
  for (const index of [0, proxiesMax + 1]) expect(() => decode(index)).toThrow(DecodeError);
});

test('encodes only a complete grant', () => {
  for (const change of [{ commitments: [] }, { threshold: 2 }])
    expect(() => encodeGrant(engine, { ...grant, ...change })).toThrow(AssertionError);
});

test('decodes a grant with the most proxies, and no grant with an invalid threshold', () => {
  const largest = { ...grant, proxies: proxyKeys(proxiesMax), commitments: Array(proxiesMax).fill(grant.commitments[0]) };
  expect(decodeGrant(engine, encodeGrant(engine, largest)).proxies).toHaveLength(proxiesMax);
  for (const threshold of [0, 2]) expect(() => decodeGrant(engine, encodeGrant(engine, grant).with(1, threshold))).toThrow(DecodeError);
});

test('says that an element of GT has the wrong length', () => {
  expect(() => engine.decodeGt(engine.encodeGt(engine.gt).subarray(1))).toThrow('must have 576 bytes');
});

test('refuses the order of the group as a scalar', () => {
  expect(() => decodeScalar(toBigEndian(groupOrder, 32))).toThrow(DecodeError);
});

test('refuses a grant context whose receiver is on another chain', () => {
  const receiverIdentity = grantContext.receiverIdentity.replace(`:${grantContext.chainId}:`, ':1:');
  expect(() => encodeGrantContext({ ...grantContext, receiverIdentity })).toThrow(AssertionError);
});

test('blames the proxies with false fragments in ascending order, including the last proxy', () => {
  const pair = grantOf(net, dataset, 1n, 1, 2);
  const fragments = fragmentsOf(net, grantContext, pair.grant, pair.shares.toReversed(), net.dataset(2).header);
  const delivery = deliveryOf(net, dataset, grantContext, pair.grant, fragments);
  expect(open(engine, net.publicParameters, net.keyOf(grantContext.receiverIdentity), delivery).faultyProxies).toEqual([1, 2]);
});

test('refuses a share that is not part of the grant', () => {
  const share = { index: 2, share: engine.g2 };
  expect(checkProxyShare(engine, grant, share)).toBe(false);
  expect(() => fragmentsOf(net, grantContext, grant, [share], dataset.header)).toThrow('must belong to the grant');
});

test.each<[string, () => unknown]>([
  ['a threshold above the number of proxies', () => shareReEncryptionKey(engine, reEncryptionKey, 2, proxyKeys(1), net.random)],
  ['a grant without commitments', () => commitmentsAgree(engine, { ...grant, commitments: [] })],
  ['a deal without recipients', () => checkDeal(engine, [], engine.gt)],
  ['a sum of deals with different recipients', () => addDeals(engine, [[], [{ recipient: engine.g1, hint: engine.g2, body: engine.g2 }]])],
  ['a short request key', () => requestKeyFrom(new Uint8Array(31))],
  ['a division by zero', () => divideScalars(toScalar(1n), toScalar(0n))],
  ['a repeated interpolation point', () => lagrangeCoefficient(1, [1, 2, 2], 0)],
  ['a missing interpolation point', () => lagrangeCoefficient(1, [2, 3], 0)],
])('treats %s as a bug', (_, act) => {
  expect(act).toThrow(AssertionError);
});

test('makes no identity key with the exponent 0, because that key would not be random', () => {
  const one = toScalar(1n);
  expect(identityKeyOf(engine, { a: one, b: one, c: one }, one, toScalar(0n))).toBeNull();
});
