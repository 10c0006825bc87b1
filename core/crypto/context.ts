/**
 * Defines the *contexts* that the encryption scheme hashes into its keys, so that a key works for only one use. A source context ties an
 * encapsulated key to one dataset. A grant context ties a re-encryption key, which converts the dataset's key for a buyer (the receiver),
 * to one offer. Contexts are hashed, so each context must have exactly one encoding (docs/spec/formats.md).
 * Invariant: if a value appears both in a field of a context and inside one of its identities (identity.ts), the two copies are equal.
 * For example, the receiver's identity in a grant context contains the same chain id, contract and offer id as the context.
 */
import { assert } from '../base/assert.ts';
import { fromHex, type Hex, toHex } from '../base/bytes.ts';
import { DecodeError, Decoder, Encoder } from '../base/codec.ts';
import { identityLengthMax, parseIdentity } from './identity.ts';

/** Describes the encrypted dataset (`ctx` in docs/spec/encryption.md). Re-encryption leaves this context unchanged. */
export interface SourceContext {
  readonly chainId: bigint;
  /** The address of the contract DataRecords. */
  readonly contract: Hex;
  /** 32 bytes. */
  readonly datasetId: Hex;
  /** The owner's pseudonym, 20 bytes. */
  readonly owner: Hex;
  /** ID_u, the dataset's identity. */
  readonly ownerIdentity: string;
  /** The root of the dataset's commitment: a BN254 field element as 32 big-endian bytes. */
  readonly datasetRoot: Hex;
  /** The length of the file before encryption, in bytes. */
  readonly plaintextLength: bigint;
  /** The number of plaintext bytes per chunk. The last chunk may be shorter. */
  readonly chunkSize: number;
}

/** Describes the offer that a re-encryption key belongs to (`grantCtx` in docs/spec/encryption.md). */
export interface GrantContext {
  readonly chainId: bigint;
  /** Address of the market. */
  readonly contract: Hex;
  readonly offerId: bigint;
  /** ID_u, the dataset's identity. The re-encryption key is derived from the key of this identity. */
  readonly ownerIdentity: string;
  /** ID_d, the identity of this offer's receiver. */
  readonly receiverIdentity: string;
  /** The 32-byte hash of the dataset's header. */
  readonly headerHash: Hex;
}

const sourceTag = 'vouchsafe:source-context:1';
const grantTag = 'vouchsafe:grant-context:1';
const tagLengthMax = 32;

function sourceContextIsConsistent(context: SourceContext): boolean {
  const identity = parseIdentity(context.ownerIdentity);
  return (
    identity.kind === 'dataset' &&
    identity.chainId === context.chainId &&
    identity.contract === context.contract &&
    identity.pseudonym === context.owner &&
    identity.datasetId === context.datasetId
  );
}

function grantContextIsConsistent(context: GrantContext): boolean {
  const owner = parseIdentity(context.ownerIdentity);
  const receiver = parseIdentity(context.receiverIdentity);
  return (
    owner.kind === 'dataset' &&
    receiver.kind === 'receive' &&
    owner.chainId === context.chainId &&
    receiver.chainId === context.chainId &&
    receiver.contract === context.contract &&
    receiver.offerId === context.offerId
  );
}

export function encodeSourceContext(context: SourceContext): Uint8Array {
  assert(sourceContextIsConsistent(context), 'the identity in a source context must match its dataset');
  return new Encoder()
    .text(sourceTag)
    .uint(context.chainId, 8)
    .fixed(fromHex(context.contract), 20)
    .fixed(fromHex(context.datasetId), 32)
    .fixed(fromHex(context.owner), 20)
    .text(context.ownerIdentity)
    .fixed(fromHex(context.datasetRoot), 32)
    .uint(context.plaintextLength, 8)
    .uint(context.chunkSize, 4)
    .finish();
}

/** Decodes a source context. @throws DecodeError unless the encoding is canonical and its fields are consistent */
export function decodeSourceContext(bytes: Uint8Array): SourceContext {
  const decoder = new Decoder(bytes);
  if (decoder.text(tagLengthMax) !== sourceTag) throw new DecodeError('not a source context of version 1');
  const context: SourceContext = {
    chainId: decoder.uint(8),
    contract: toHex(decoder.fixed(20)),
    datasetId: toHex(decoder.fixed(32)),
    owner: toHex(decoder.fixed(20)),
    ownerIdentity: decoder.text(identityLengthMax),
    datasetRoot: toHex(decoder.fixed(32)),
    plaintextLength: decoder.uint(8),
    chunkSize: decoder.count(4),
  };
  decoder.finish();
  if (!sourceContextIsConsistent(context)) throw new DecodeError('the identity of the source context belongs to another dataset');
  return context;
}

export function encodeGrantContext(context: GrantContext): Uint8Array {
  assert(grantContextIsConsistent(context), 'the identities in a grant context must match its dataset and offer');
  return new Encoder()
    .text(grantTag)
    .uint(context.chainId, 8)
    .fixed(fromHex(context.contract), 20)
    .uint(context.offerId, 32)
    .text(context.ownerIdentity)
    .text(context.receiverIdentity)
    .fixed(fromHex(context.headerHash), 32)
    .finish();
}

/** Decodes a grant context. @throws DecodeError unless the encoding is canonical and its fields are consistent */
export function decodeGrantContext(bytes: Uint8Array): GrantContext {
  const decoder = new Decoder(bytes);
  if (decoder.text(tagLengthMax) !== grantTag) throw new DecodeError('not a grant context of version 1');
  const context: GrantContext = {
    chainId: decoder.uint(8),
    contract: toHex(decoder.fixed(20)),
    offerId: decoder.uint(32),
    ownerIdentity: decoder.text(identityLengthMax),
    receiverIdentity: decoder.text(identityLengthMax),
    headerHash: toHex(decoder.fixed(32)),
  };
  decoder.finish();
  if (!grantContextIsConsistent(context)) throw new DecodeError('the identities of the grant context belong to another dataset or offer');
  return context;
}
