/**
 * Checks known answers for key parts, deals and the founding of a network. A deal is a secret that is divided into encrypted shares. Both
 * pairing engines must reproduce the answers. As a second check, the test recomputes the answers with plain arithmetic on the exponents.
 */
import { describe, expect, test } from 'vitest';
import { toBigEndian, toHex, utf8 } from '../../core/base/bytes.ts';
import type { Random } from '../../core/base/ports.ts';
import { encodeContribution, encodePublishedShares, encodeSealingKey } from '../../core/crypto/authority-encodings.ts';
import { contribute } from '../../core/crypto/founding.ts';
import { combineKeyParts, makeKeyPart } from '../../core/crypto/key-parts.ts';
import { toScalar } from '../../core/crypto/scalar.ts';
import { encodeIdentityKey } from '../../core/crypto/scheme-encodings.ts';
import { identityScalar } from '../../core/crypto/scheme-hashes.ts';
import { openShare, sealingKeyOf } from '../../core/crypto/sealed-shares.ts';
import { engines } from '../kit/crypto/pairing-engines.ts';
import vectors from './authorities.json' with { type: 'json' };

const { identity, context, secrets, nonces, coefficient, sealingSecrets, blinds, partRandomness } = vectors.inputs;

/** Returns a fake source of randomness that yields the given scalars in order. */
function drawing(...scalars: number[]): Random {
  return { bytes: (length) => toBigEndian(BigInt(scalars.shift() as number), length) };
}

describe.each(engines)('$name', (engine) => {
  const secretOf = (position: number) => toScalar(BigInt(sealingSecrets[position] as number));
  const keys = sealingSecrets.map((_, position) => sealingKeyOf(engine, secretOf(position)));
  const { contribution, deal } = contribute(engine, keys, utf8(context), drawing(...secrets, ...nonces, coefficient, ...blinds));
  const { twins } = contribution;
  const random = drawing(...partRandomness);
  const parts = deal.slice(0, 2).map((sealed, position) => ({
    index: position + 1,
    part: makeKeyPart(engine, { twins, share: openShare(engine, sealed, secretOf(position)) }, identity, random),
  }));
  const key = combineKeyParts(engine, parts);

  test('reproduces the known encodings', () => {
    const outputs = {
      sealingKeys: keys.map((sealing) => toHex(encodeSealingKey(engine, sealing))),
      contribution: toHex(encodeContribution(engine, contribution)),
      publishedShares: toHex(encodePublishedShares(engine, { twins, deal })),
      parts: parts.map(({ part }) => toHex(encodeIdentityKey(engine, part))),
      key: toHex(encodeIdentityKey(engine, key)),
    };
    expect(outputs).toEqual(vectors.outputs);
  });

  test('gives the same results as plain arithmetic on the exponents', () => {
    const power = (exponent: bigint) => engine.encodeG2(engine.multiplyG2(engine.g2, toScalar(exponent)));
    // B_j = h^(c + coefficient * j + e_j * u_j)
    const bodies = [5n + 17n + 19n * 31n, 5n + 34n + 23n * 37n, 5n + 51n + 29n * 41n];
    expect(deal.map(({ body }) => engine.encodeG2(body))).toEqual(bodies.map(power));
    // The Lagrange coefficients of authorities 1 and 2 are 2 and -1.
    const s = 2n * 43n - 47n;
    expect([key.a1, key.a2].map((point) => engine.encodeG2(point))).toEqual([s, (2n + 3n * identityScalar(identity)) * s - 5n].map(power));
  });
});
