/**
 * Tests that any majority of the authorities can make an identity key, even after the list of authorities changes. Also tests that
 * modified shares, key parts and contributions are refused.
 */
import { describe, expect, test } from 'vitest';
import { concatBytes, utf8 } from '../../core/base/bytes.ts';
import { DecodeError } from '../../core/base/codec.ts';
import { majorityOf } from '../../core/base/quorums.ts';
import {
  decodeContribution,
  decodePublishedShares,
  decodeSealingKey,
  encodeContribution,
  encodePublishedShares,
  encodeSealingKey,
} from '../../core/crypto/authority-encodings.ts';
import { addContributions, checkContribution, contribute } from '../../core/crypto/founding.ts';
import { checkIdentityKey, decapsulateElement, encapsulateElement, randomElement, setUp } from '../../core/crypto/identity-encryption.ts';
import { checkKeyPart, combineKeyParts, makeKeyPart, type Twins, wholeShareOf } from '../../core/crypto/key-parts.ts';
import type { G2Element } from '../../core/crypto/pairing-engine.ts';
import { randomScalar, type Scalar } from '../../core/crypto/scalar.ts';
import {
  addDeals,
  checkDeal,
  checkPublishedShares,
  combineDeals,
  type Deal,
  makeDeal,
  openShare,
  sealingKeyOf,
} from '../../core/crypto/sealed-shares.ts';
import { mcl as engine } from '../kit/crypto/pairing-engines.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

const random = seededRandom('authorities');
const identity = 'a dataset';
const context = utf8('a network');

function recipients(count: number) {
  const secrets = Array.from({ length: count }, () => randomScalar(random));
  return {
    keys: secrets.map((secret) => sealingKeyOf(engine, secret)),
    open: (deal: Deal) =>
      deal.map((sealed, position) => ({ index: position + 1, share: openShare(engine, sealed, secrets[position] as Scalar) })),
  };
}

function keyFrom(twins: Twins, shares: readonly { index: number; share: G2Element }[]) {
  return combineKeyParts(
    engine,
    shares.map(({ index, share }) => ({ index, part: makeKeyPart(engine, { twins, share }, identity, random) })),
  );
}

test('data encrypted under a single PKG can still be decrypted after each change of the authorities', () => {
  const { masterSecret, publicParameters: parameters } = setUp(engine, random);
  const message = randomElement(engine, random);
  const header = encapsulateElement(engine, parameters, identity, message, context);
  const { twins, share: whole } = wholeShareOf(engine, masterSecret);
  let majority = [{ index: 1, share: whole }];
  for (const count of [3, 2, 15, 4, 1]) {
    const { keys, open } = recipients(count);
    const deal = combineDeals(
      engine,
      majority.map(({ index, share }) => ({ index, deal: makeDeal(engine, share, keys, random) })),
    );
    const bytes = encodePublishedShares(engine, { twins, deal });
    expect(bytes).toHaveLength(192 + 240 * count);
    expect(checkPublishedShares(engine, parameters, decodePublishedShares(engine, bytes, count))).toHaveLength(count);
    majority = open(deal).slice(-majorityOf(count));
    const opened = decapsulateElement(engine, parameters, identity, keyFrom(twins, majority), header, context);
    expect(opened && engine.equalGt(opened, message)).toBe(true);
  }
});

describe('five authorities that create a master secret together', () => {
  const { keys, open } = recipients(5);
  const pieces = keys.map(() => contribute(engine, keys, context, random));
  const { parameters, twins } = addContributions(
    engine,
    pieces.map(({ contribution }) => contribution),
  );
  const deal = addDeals(
    engine,
    pieces.map((piece) => piece.deal),
  );
  const shares = open(deal);

  test('any three or more can make a key, and fewer cannot', () => {
    for (let mask = 1; mask < 32; mask++) {
      const group = shares.filter((_, position) => mask & (1 << position));
      expect(checkIdentityKey(engine, parameters, identity, keyFrom(twins, group))).toBe(group.length >= 3);
    }
  });

  test('a key part is valid only for the authority that made it, and only for the requested identity', () => {
    const part = keyFrom(twins, shares.slice(1, 2));
    const matches = (name: string) =>
      checkDeal(engine, deal, parameters.zc)?.map((commitment) => checkKeyPart(engine, parameters, commitment, name, part));
    expect(matches(identity)).toEqual([false, true, false, false, false]);
    expect(matches('another dataset')).toEqual([false, false, false, false, false]);
  });

  test('two key parts for the same identity differ', () => {
    const part = () => engine.encodeG2(keyFrom(twins, shares.slice(0, 1)).a1);
    expect(part()).not.toEqual(part());
  });

  test('published shares are refused if any point is replaced', () => {
    for (const [position, sealed] of deal.entries())
      for (const change of [{ hint: engine.g2 }, { body: engine.g2 }, { recipient: engine.g1 }])
        expect(checkDeal(engine, deal.with(position, { ...sealed, ...change }), parameters.zc)).toBeNull();
    for (const name of ['ha', 'hb'])
      expect(checkPublishedShares(engine, parameters, { twins: { ...twins, [name]: engine.g2 }, deal })).toBeNull();
  });

  test('a deal is refused if it divides the wrong secret, or if a majority of its shares is too few to recover the secret', () => {
    expect(checkDeal(engine, deal, engine.gt)).toBeNull();
    expect(checkDeal(engine, deal.slice(0, 3), parameters.zc)).toBeNull();
  });

  test('an authority’s contribution to the master secret is refused if its context or any field changes', () => {
    const good = decodeContribution(engine, encodeContribution(engine, contribute(engine, keys, context, random).contribution));
    expect(checkContribution(engine, good, context)).toBe(true);
    expect(checkContribution(engine, good, utf8('another network'))).toBe(false);
    const other = contribute(engine, keys, context, random).contribution;
    for (const group of ['parameters', 'twins', 'responses'] as const)
      for (const [name, value] of Object.entries(other[group]))
        expect(checkContribution(engine, { ...good, [group]: { ...good[group], [name]: value } }, context), name).toBe(false);
  });

  test('decoders refuse wrong lengths, the point at infinity and mismatched sealing keys', () => {
    const bytes = encodePublishedShares(engine, { twins, deal });
    for (const count of [0, 4, 6, 16]) expect(() => decodePublishedShares(engine, bytes, count)).toThrow(DecodeError);
    const withInfinity = concatBytes(bytes.subarray(0, -96), Uint8Array.of(0xc0), new Uint8Array(95));
    expect(() => decodePublishedShares(engine, withInfinity, 5)).toThrow(DecodeError);
    expect(() => decodeSealingKey(engine, encodeSealingKey(engine, { point: engine.g1, twin: twins.ha }))).toThrow(DecodeError);
    const matching = encodeSealingKey(engine, { point: engine.g1, twin: engine.g2 });
    expect(encodeSealingKey(engine, decodeSealingKey(engine, matching))).toEqual(matching);
  });
});
