/**
 * Tests whether an element of the field Fp12 is in GT, the target group of the BLS12-381 pairing, which has the prime order p.
 * Decoders must run this test.
 * Otherwise a proxy (storage node) could falsify its *fragment*, the piece of a re-encrypted key that it sends to a buyer, by multiplying
 * it by an element of small order. The proxy would need only a few tries to find a proof that the buyer accepts for the false fragment.
 */
import { bls12_381 } from '@noble/curves/bls12-381.js';
import { DecodeError } from '../base/codec.ts';
import { gtBytes } from './pairing-engine.ts';

const { Fp12 } = bls12_381.fields;

/** An element of the field Fp12, as the noble library builds it: Fp12 = Fp6[w], Fp6 = Fp2[v]. */
export type Fp12Element = typeof Fp12.ONE;

/** The absolute value of the curve parameter u = -0xd201000000010000. */
export const parameterMagnitude = bls12_381.params.ateLoopSize;

/**
 * Returns whether the order of `value` divides p. The test comes from M. Scott, "A note on group membership tests for G1, G2 and GT on
 * BLS pairing-friendly curves", 2021. It checks two conditions, in which q is the order of the base field:
 * 1. `value` is in the cyclotomic subgroup. The order of `value` then divides (q^4 - q^2 + 1).
 * 2. value^q (the Frobenius map) equals value^u. The order of `value` then divides (q - u).
 * The greatest common divisor of (q^4 - q^2 + 1) and (q - u) is p, as a unit test confirms.
 */
export function hasGroupOrder(value: Fp12Element): boolean {
  if (Fp12.is0(value)) return false;
  const isCyclotomic = Fp12.eql(Fp12.mul(Fp12.frobeniusMap(value, 4), value), Fp12.frobeniusMap(value, 2));
  // u is negative, so value^u is the inverse of value^|u|. In the cyclotomic subgroup, the inverse equals the conjugate.
  return isCyclotomic && Fp12.eql(Fp12.frobeniusMap(value, 1), Fp12.conjugate(Fp12._cyclotomicExp(value, parameterMagnitude)));
}

/** Decodes an element of GT. @throws DecodeError unless the element has order p */
export function decodeGroupElement(bytes: Uint8Array): Fp12Element {
  if (bytes.length !== gtBytes) throw new DecodeError(`an element of GT must have ${gtBytes} bytes`);
  let value: Fp12Element;
  try {
    value = Fp12.fromBytes(bytes);
  } catch (error) {
    throw new DecodeError('not an element of GT', { cause: error });
  }
  if (Fp12.eql(value, Fp12.ONE)) throw new DecodeError('the identity of GT is refused');
  if (!hasGroupOrder(value)) throw new DecodeError('the element is outside the subgroup GT');
  return value;
}
