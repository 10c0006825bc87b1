/**
 * Scalars of BLS12-381: integers from 0 to (p - 1). They have a branded type, so they cannot be mixed up with the BN254 scalars of proofs.
 * Arithmetic with JavaScript's bigint does not run in constant time, and a bigint cannot be erased from memory (SECURITY.md).
 */
import { bls12_381_Fr as Fr } from '@noble/curves/bls12-381.js';
import { assert } from '../base/assert.ts';
import { fromBigEndian, toBigEndian } from '../base/bytes.ts';
import { DecodeError } from '../base/codec.ts';
import type { Random } from '../base/ports.ts';

declare const curve: unique symbol;

/** An integer modulo the group order of BLS12-381. */
export type Scalar = bigint & { readonly [curve]: 'bls12-381' };

/** The order p of G1, G2 and GT. */
export const groupOrder = Fr.ORDER;

/** Length of an encoded scalar, big-endian. */
export const scalarBytes = 32;

/** Reduces an integer modulo p. */
export function toScalar(value: bigint): Scalar {
  return Fr.create(value) as Scalar;
}

export function addScalars(left: Scalar, right: Scalar): Scalar {
  return Fr.add(left, right) as Scalar;
}

export function multiplyScalars(left: Scalar, right: Scalar): Scalar {
  return Fr.mul(left, right) as Scalar;
}

/** Returns `dividend / divisor` modulo p. The divisor must not be zero. */
export function divideScalars(dividend: Scalar, divisor: Scalar): Scalar {
  assert(divisor !== 0n, 'the divisor must not be zero');
  return Fr.div(dividend, divisor) as Scalar;
}

/** Returns a random nonzero scalar. It reduces 48 random bytes modulo p, which is enough to keep the modulo bias below 2^-128. */
export function randomScalar(random: Random): Scalar {
  for (;;) {
    const scalar = toScalar(fromBigEndian(random.bytes(48)));
    if (scalar !== 0n) return scalar;
  }
}

export function encodeScalar(scalar: Scalar): Uint8Array {
  return toBigEndian(scalar, scalarBytes);
}

/** Decodes a scalar. @throws DecodeError unless the value is from 1 to p - 1 */
export function decodeScalar(bytes: Uint8Array): Scalar {
  const value = fromBigEndian(bytes);
  if (bytes.length !== scalarBytes || value === 0n || value >= groupOrder) throw new DecodeError('not a scalar of BLS12-381');
  return value as Scalar;
}

/** Evaluates a polynomial at `x`. The first coefficient is the constant term. */
export function evaluatePolynomial(coefficients: readonly Scalar[], x: number): Scalar {
  return coefficients.reduceRight(
    (value, coefficient) => addScalars(multiplyScalars(value, toScalar(BigInt(x))), coefficient),
    toScalar(0n),
  );
}

/** Returns the Lagrange coefficient of `index` for interpolation at `x`. `indices` must be distinct and include `index`. */
export function lagrangeCoefficient(index: number, indices: readonly number[], x: number): Scalar {
  assert(
    new Set(indices).size === indices.length && indices.includes(index),
    'interpolation points must be distinct and include the index',
  );
  let numerator = toScalar(1n);
  let denominator = toScalar(1n);
  for (const other of indices) {
    if (other === index) continue;
    numerator = multiplyScalars(numerator, toScalar(BigInt(x - other)));
    denominator = multiplyScalars(denominator, toScalar(BigInt(index - other)));
  }
  return divideScalars(numerator, denominator);
}
