/** Compares the fast pairing engine with the reference engine. Every operation must return the same bytes on random inputs. */

import * as fc from 'fast-check';
import curveOfProofs from 'mcl-wasm';
import { describe, expect, test } from 'vitest';
import { toBigEndian, toHex } from '../../core/base/bytes.ts';
import { setUp } from '../../core/crypto/identity-encryption.ts';
import type { PairingEngine } from '../../core/crypto/pairing-engine.ts';
import { generateReEncryptionKey, shareReEncryptionKey } from '../../core/crypto/re-encryption.ts';
import { groupOrder, type Scalar } from '../../core/crypto/scalar.ts';
import { encodeFragment, encodeGrant, encodeHeader, encodeIdentityKey, encodeProxyShare } from '../../core/crypto/scheme-encodings.ts';
import { grantHash } from '../../core/crypto/scheme-hashes.ts';
import { engines } from '../kit/crypto/pairing-engines.ts';
import { fragmentsOf, grantContextOf, network, proxyKeys, receivingIdentityOf } from '../kit/crypto/sharing-scene.ts';
import { generateIdentityKey } from '../kit/released/first-identity-key.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

const scalar = fc.bigInt({ min: 1n, max: groupOrder - 1n }).map((value) => value as Scalar);
const edge = fc.constantFrom(0n, 1n, 2n, groupOrder - 1n).map((value) => value as Scalar);
const exponent = fc.oneof({ weight: 4, arbitrary: scalar }, { weight: 1, arbitrary: edge });

/** Expects the same result from both engines. */
const agree = (compute: (engine: PairingEngine) => Uint8Array[]) => {
  const [first, second] = engines.map((engine) => compute(engine).map(toHex));
  expect(second).toEqual(first);
};
const distinct = fc.tuple(scalar, scalar, exponent).filter(([left, right]) => left !== right && left + right !== groupOrder);

describe('both engines agree on', () => {
  test('G1', async () => {
    await fc.assert(
      fc.property(distinct, ([left, right, factor]) =>
        agree((engine) => {
          const first = engine.multiplyG1(engine.g1, left);
          const second = engine.multiplyG1(engine.g1, right);
          const points = [
            first,
            engine.addG1(first, second),
            engine.negateG1(first),
            engine.addG1(first, engine.multiplyG1(second, factor)),
          ];
          return [...points, ...points.map((point) => engine.decodeG1(engine.encodeG1(point)))].map((point) => engine.encodeG1(point));
        }),
      ),
      { numRuns: 30 },
    );
  });

  test('G2', async () => {
    await fc.assert(
      fc.property(distinct, ([left, right, factor]) =>
        agree((engine) => {
          const first = engine.multiplyG2(engine.g2, left);
          const second = engine.multiplyG2(engine.g2, right);
          const points = [
            first,
            engine.addG2(first, second),
            engine.subtractG2(first, second),
            engine.addG2(first, engine.multiplyG2(second, factor)),
          ];
          return [...points, ...points.map((point) => engine.decodeG2(engine.encodeG2(point)))].map((point) => engine.encodeG2(point));
        }),
      ),
      { numRuns: 30 },
    );
  });

  test('GT and products of pairings', async () => {
    await fc.assert(
      fc.property(distinct, ([left, right, factor]) =>
        agree((engine) => {
          const p = engine.multiplyG1(engine.g1, left);
          const s = engine.multiplyG2(engine.g2, right);
          const single = engine.pairingProduct([p, s]);
          const product = engine.pairingProduct([p, s], [engine.negateG1(engine.g1), s], [p, engine.g2]);
          const elements = [
            engine.gt,
            single,
            product,
            engine.powerGt(single, factor),
            engine.divideGt(product, single),
            engine.multiplyGt(product, single),
          ];
          expect(engine.equalGt(single, engine.powerGt(engine.powerGt(engine.gt, left), right))).toBe(true);
          expect(engine.equalGt(single, product)).toBe(false);
          return [...elements, engine.decodeGt(engine.encodeGt(single))].map((element) => engine.encodeGt(element));
        }),
      ),
      { numRuns: 30 },
    );
  });

  test('hashing to G2, even with long messages and long tags', async () => {
    await fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 3_000 }),
        fc.string({ unit: 'grapheme-ascii', minLength: 1, maxLength: 255 }),
        (message, tag) => agree((engine) => [engine.encodeG2(engine.hashToG2(message, tag))]),
      ),
      { numRuns: 30 },
    );
  });
});

test('the whole scheme gives the same bytes on both engines', async () => {
  await fc.assert(
    fc.property(fc.string(), (seed) =>
      agree((engine) => {
        const net = network(engine, seed);
        const dataset = net.dataset(1);
        const ownerKey = net.keyOf(dataset.sourceContext.ownerIdentity);
        const grantContext = grantContextOf(dataset.sourceContext, dataset.headerHash, 1n);
        const reEncryptionKey = generateReEncryptionKey(engine, net.publicParameters, ownerKey, grantContext, net.random);
        const { grant, shares } = shareReEncryptionKey(engine, reEncryptionKey, 2, proxyKeys(3), net.random);
        const fragments = fragmentsOf(net, grantContext, grant, shares, dataset.header);
        return [
          dataset.key,
          dataset.headerHash,
          encodeHeader(engine, dataset.header),
          encodeIdentityKey(engine, ownerKey),
          encodeGrant(engine, grant),
          grantHash(engine, grantContext, grant),
          ...shares.map((share) => encodeProxyShare(engine, share)),
          ...fragments.map((fragment) => encodeFragment(engine, fragment)),
        ];
      }),
    ),
    { numRuns: 4 },
  );
});

test('KeyGen picks a new random exponent t if the key’s point A1 would be the point at infinity', () => {
  for (const engine of engines) {
    const { masterSecret } = setUp(engine, seededRandom('redraw'));
    const drawn = [groupOrder - masterSecret.c, 0n, 5n];
    const scripted = { bytes: (length: number) => toBigEndian(drawn.shift() ?? 0n, length) };
    const key = generateIdentityKey(engine, masterSecret, receivingIdentityOf(1n), scripted);
    expect(drawn).toEqual([]);
    expect(engine.encodeG2(key.a2)).toEqual(engine.encodeG2(engine.multiplyG2(engine.g2, 5n as Scalar)));
  }
});

test('elements of one engine are refused by the other', () => {
  const [plain, fast] = engines as [PairingEngine, PairingEngine];
  expect(() => fast.encodeG1(plain.g1)).toThrow('must come from the mcl engine');
  expect(() => plain.encodeG1(fast.g1)).toThrow();
});

test('the mcl engine stays correct when the ledger uses the mcl library with another curve in the same process', async () => {
  const [plain, fast] = engines as [PairingEngine, PairingEngine];
  await curveOfProofs.init(curveOfProofs.BN_SNARK1);
  const point = fast.multiplyG1(fast.g1, 2n as Scalar);
  expect(curveOfProofs.hashAndMapToG1('BN254').isValid()).toBe(true);
  expect(toHex(fast.encodeG1(point))).toBe(toHex(plain.encodeG1(plain.multiplyG1(plain.g1, 2n as Scalar))));
  expect(toHex(fast.encodeGt(fast.pairingProduct([point, fast.g2])))).toBe(toHex(plain.encodeGt(plain.powerGt(plain.gt, 2n as Scalar))));
});
