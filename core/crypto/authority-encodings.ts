/**
 * Binary encodings of the values that authorities publish when they create or redistribute a network's secret.
 * An authority is one company's key service, and holds one share of that secret. sealed-shares.ts and founding.ts define the values, and
 * docs/spec/formats.md, "Version 3", has the formats.
 * Invariant: decoders throw DecodeError for a wrong length, the identity element, or an element outside the group of order p.
 */
import { concatBytes } from '../base/bytes.ts';
import { DecodeError, type Decoder, decodeAll } from '../base/codec.ts';
import { authoritiesMax } from '../base/limits.ts';
import type { Contribution } from './founding.ts';
import type { Twins } from './key-parts.ts';
import { type G1Element, g1Bytes, g2Bytes, gtBytes, type PairingEngine } from './pairing-engine.ts';
import { decodeScalar, encodeScalar, scalarBytes } from './scalar.ts';
import { decodePublicParameters, encodePublicParameters } from './scheme-encodings.ts';
import { type Deal, isTwin, type PublishedShares, type SealedShare, type SealingKey } from './sealed-shares.ts';

const parametersBytes = 1 + 2 * g1Bytes + gtBytes;

/**
 * Encodes the *twins*, the two points in G2 that have the same exponents as the public parameters Pa and Pb. The encoding has 192 bytes.
 */
export function encodeTwins(engine: PairingEngine, { ha, hb }: Twins): Uint8Array {
  return concatBytes(engine.encodeG2(ha), engine.encodeG2(hb));
}

export function decodeTwins(engine: PairingEngine, bytes: Uint8Array): Twins {
  return { ha: engine.decodeG2(bytes.subarray(0, g2Bytes)), hb: engine.decodeG2(bytes.subarray(g2Bytes)) };
}

/** The encoding has 144 bytes. */
export function encodeSealingKey(engine: PairingEngine, { point, twin }: SealingKey): Uint8Array {
  return concatBytes(engine.encodeG1(point), engine.encodeG2(twin));
}

/**
 * Decodes a sealing key, which is the public key that encrypts an authority's share.
 * Also checks that the key's two points, g^e and h^e, have the same exponent e.
 */
export function decodeSealingKey(engine: PairingEngine, bytes: Uint8Array): SealingKey {
  const point = engine.decodeG1(bytes.subarray(0, g1Bytes));
  const twin = engine.decodeG2(bytes.subarray(g1Bytes));
  if (!isTwin(engine, point, twin)) throw new DecodeError('the points of a sealing key must belong to the same secret');
  return { point, twin };
}

/**
 * Encodes a deal, which has one encrypted share for each authority. The encoding has 192 bytes per authority.
 * The encoding omits the recipients' sealing keys. The decoder uses its own list of these keys, so a deal's sender cannot replace them.
 */
export function encodeDeal(engine: PairingEngine, deal: Deal): Uint8Array {
  return concatBytes(...deal.flatMap(({ hint, body }) => [engine.encodeG2(hint), engine.encodeG2(body)]));
}

export function decodeDeal(engine: PairingEngine, bytes: Uint8Array, keys: readonly SealingKey[]): Deal {
  return decodeAll(bytes, (decoder) => keys.map(({ point }) => takeShare(decoder, engine, point)));
}

function takeShare(decoder: Decoder, engine: PairingEngine, recipient: G1Element): SealedShare {
  return { recipient, hint: engine.decodeG2(decoder.fixed(g2Bytes)), body: engine.decodeG2(decoder.fixed(g2Bytes)) };
}

/** The encoding has 192 + (240 * n) bytes for n authorities. */
export function encodePublishedShares(engine: PairingEngine, { twins, deal }: PublishedShares): Uint8Array {
  return concatBytes(
    encodeTwins(engine, twins),
    ...deal.flatMap((sealed) => [engine.encodeG1(sealed.recipient), encodeDeal(engine, [sealed])]),
  );
}

export function decodePublishedShares(engine: PairingEngine, bytes: Uint8Array, count: number): PublishedShares {
  if (count < 1 || count > authoritiesMax) throw new DecodeError(`a network must have 1 to ${authoritiesMax} authorities`);
  return decodeAll(bytes, (decoder) => ({
    twins: decodeTwins(engine, decoder.fixed(2 * g2Bytes)),
    deal: Array.from({ length: count }, () => takeShare(decoder, engine, engine.decodeG1(decoder.fixed(g1Bytes)))),
  }));
}

/** The encoding has 993 bytes. */
export function encodeContribution(engine: PairingEngine, { parameters, twins, challenge, responses }: Contribution): Uint8Array {
  const scalars = [challenge, responses.a, responses.b, responses.c].map(encodeScalar);
  return concatBytes(encodePublicParameters(engine, parameters), encodeTwins(engine, twins), ...scalars);
}

export function decodeContribution(engine: PairingEngine, bytes: Uint8Array): Contribution {
  return decodeAll(bytes, (decoder) => {
    const scalar = () => decodeScalar(decoder.fixed(scalarBytes));
    return {
      parameters: decodePublicParameters(engine, decoder.fixed(parametersBytes)),
      twins: decodeTwins(engine, decoder.fixed(2 * g2Bytes)),
      challenge: scalar(),
      responses: { a: scalar(), b: scalar(), c: scalar() },
    };
  });
}
