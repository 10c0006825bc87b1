/**
 * The hash functions of the proxy re-encryption scheme (H1 to H4 in paper section 6.2), and the hashes that the chain records.
 * A *header* is a dataset's encrypted key, and a *grant* is the public part of a re-encryption key.
 * Each function has its own domain-separation tag. In a concatenation, each input of variable length is prefixed with its length.
 * docs/spec/formats.md lists the tags, inputs and test vectors. None of these may ever change.
 */
import { hash_to_field } from '@noble/curves/abstract/hash-to-curve.js';
import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { assert } from '../base/assert.ts';
import { fromHex, utf8 } from '../base/bytes.ts';
import { Encoder } from '../base/codec.ts';
import { encodeGrantContext, encodeSourceContext, type GrantContext, type SourceContext } from './context.ts';
import { type G2Element, type GtElement, gtBytes, type PairingEngine } from './pairing-engine.ts';
import { groupOrder, type Scalar } from './scalar.ts';
import type { Fragment, Header, PublicParameters } from './scheme-algebra.ts';
import { encodeGrant, encodeHeader, encodePublicParameters, type Grant } from './scheme-encodings.ts';

/** The domain-separation tags. */
export const hashTags = {
  identity: 'VOUCHSAFE-V01-IDENTITY-BLS12381FR_XMD:SHA-256',
  mask: 'VOUCHSAFE-V01-MASK-BLS12381G2_XMD:SHA-256_SSWU_RO_',
  key: 'VOUCHSAFE-V01-KEY-HKDF-SHA-256',
  randomness: 'VOUCHSAFE-V01-RANDOMNESS-BLS12381FR_XMD:SHA-256',
  challenge: 'VOUCHSAFE-V01-CHALLENGE-BLS12381FR_XMD:SHA-256',
  header: 'VOUCHSAFE-V01-HEADER-SHA-256',
  grant: 'VOUCHSAFE-V01-GRANT-SHA-256',
  publicParameters: 'VOUCHSAFE-V01-PUBLIC-PARAMETERS-SHA-256',
} as const;

/** Length of the key that a header encapsulates. */
const keyBytes = 32;

/** Hashes a message to one BLS12-381 scalar. Uses hash_to_field of RFC 9380, with expand_message_xmd and SHA-256. */
export function hashToScalar(message: Uint8Array, tag: string): Scalar {
  const [[scalar] = []] = hash_to_field(message, 1, { DST: tag, expand: 'xmd', hash: sha256, p: groupOrder, m: 1, k: 128 });
  assert(scalar !== undefined && scalar !== 0n, 'a hash to a scalar must not be zero');
  return scalar as Scalar;
}

/** Hashes an identity to the nonzero scalar I(ID). */
export function identityScalar(identity: string): Scalar {
  return hashToScalar(new Encoder().text(identity).finish(), hashTags.identity);
}

/** H2: derives the mask that hides the dataset's identity key in K2. The inputs are the random element X and the encoded grant context. */
export function maskOf(engine: PairingEngine, x: GtElement, context: Uint8Array): G2Element {
  return engine.hashToG2(new Encoder().fixed(engine.encodeGt(x), gtBytes).bytes(context).finish(), hashTags.mask);
}

/** H3: derives the data-encryption key from m and the encoded context. */
export function keyOf(engine: PairingEngine, m: GtElement, context: Uint8Array): Uint8Array {
  return hkdf(sha256, engine.encodeGt(m), utf8(hashTags.key), context, keyBytes);
}

/** H4: derives the randomness r of an encapsulation from m and the encoded context. */
export function randomnessOf(engine: PairingEngine, m: GtElement, context: Uint8Array): Scalar {
  return hashToScalar(new Encoder().fixed(engine.encodeGt(m), gtBytes).bytes(context).finish(), hashTags.randomness);
}

/** Computes the Fiat-Shamir challenge `ch` for a storage node's proof that its fragment of the re-encrypted key is correct. */
export function challengeOf(
  engine: PairingEngine,
  parameters: PublicParameters,
  context: GrantContext,
  commitment: GtElement,
  fragment: Omit<Fragment, 's'>,
): Scalar {
  const encoder = new Encoder()
    .bytes(encodePublicParameters(engine, parameters))
    .bytes(encodeGrantContext(context))
    .fixed(fromHex(context.headerHash), 32)
    .uint(fragment.index, 1);
  for (const element of [commitment, fragment.f, fragment.t1, fragment.t2]) encoder.fixed(engine.encodeGt(element), gtBytes);
  return hashToScalar(encoder.finish(), hashTags.challenge);
}

/** Returns the bytes whose SHA-256 is {@link headerHash}. */
function headerPreimage(engine: PairingEngine, context: SourceContext, header: Header): Uint8Array {
  return new Encoder().text(hashTags.header).bytes(encodeSourceContext(context)).bytes(encodeHeader(engine, header)).finish();
}

/** Returns the header's hash, which is recorded on the chain. */
export function headerHash(engine: PairingEngine, context: SourceContext, header: Header): Uint8Array {
  return sha256(headerPreimage(engine, context, header));
}

/** Returns the bytes whose SHA-256 is {@link grantHash}. */
function grantPreimage(engine: PairingEngine, context: GrantContext, grant: Grant): Uint8Array {
  return new Encoder().text(hashTags.grant).bytes(encodeGrantContext(context)).bytes(encodeGrant(engine, grant)).finish();
}

/** Returns the grant's hash, which is recorded on the chain. The hashed values are grantCtx, t, n, the proxies, K1, W_1..W_n and R. */
export function grantHash(engine: PairingEngine, context: GrantContext, grant: Grant): Uint8Array {
  return sha256(grantPreimage(engine, context, grant));
}

/** Returns the hash of the public parameters. The chain and the network file both contain this hash. */
export function publicParametersHash(engine: PairingEngine, parameters: PublicParameters): Uint8Array {
  return encodedParametersHash(encodePublicParameters(engine, parameters));
}

/**
 * Computes {@link publicParametersHash} from the encoded parameters.
 * Decoding is unnecessary, because the parameters have only one valid encoding.
 */
export function encodedParametersHash(encoded: Uint8Array): Uint8Array {
  return sha256(new Encoder().text(hashTags.publicParameters).bytes(encoded).finish());
}
