/**
 * An identity stands for one dataset, or for the buyer of one offer. It never stands for a person in general.
 * A leaked identity key therefore decrypts only that dataset or offer. An identity is ASCII text and has exactly one spelling:
 * vouchsafe:1:dataset:<chainId>:<contract>:<pseudonym>:<datasetId>
 * vouchsafe:1:receive:<chainId>:<contract>:<pseudonym>:<offerId>
 */
import { assert } from '../base/assert.ts';
import type { Hex } from '../base/bytes.ts';
import { DecodeError, decodedOrNothing } from '../base/codec.ts';

interface IdentityOwner {
  /** The id of the chain on which `contract` is deployed. The id is below 2^64. */
  readonly chainId: bigint;
  /** The address of the contract that records the dataset (DataRecords) or the offer (the market). 20 bytes. */
  readonly contract: Hex;
  /**
   * The chain address (20 bytes) of the pseudonym, a member's account, that owns the identity.
   * The private key generator (PKG) gives the identity's decryption key to this pseudonym.
   * Buyers and judges can also get a dataset's key, under the rules in core/network/authority/key-rights.ts.
   */
  readonly pseudonym: Hex;
}

/** The identity under which one dataset is encrypted. */
interface DatasetIdentity extends IdentityOwner {
  readonly kind: 'dataset';
  /** 32 bytes. */
  readonly datasetId: Hex;
}

/** The identity with which a buyer receives one offer. */
interface ReceivingIdentity extends IdentityOwner {
  readonly kind: 'receive';
  /** Below 2^256. */
  readonly offerId: bigint;
}

export type Identity = DatasetIdentity | ReceivingIdentity;

export const identityLengthMax = 256;

const decimal = '(0|[1-9][0-9]*)';
const address = '(0x[0-9a-f]{40})';
const pattern = new RegExp(
  `^vouchsafe:1:(?:dataset:${decimal}:${address}:${address}:(0x[0-9a-f]{64})|receive:${decimal}:${address}:${address}:${decimal})$`,
);

/** Returns the canonical spelling. */
export function formatIdentity(identity: Identity): string {
  const id = identity.kind === 'dataset' ? identity.datasetId : identity.offerId;
  const text = `vouchsafe:1:${identity.kind}:${identity.chainId}:${identity.contract}:${identity.pseudonym}:${id}`;
  assert(isIdentity(text), 'the fields of an identity must have valid lengths');
  return text;
}

/** Parses an identity. @throws DecodeError if the text is not a canonical identity */
export function parseIdentity(text: string): Identity {
  const match = text.length > identityLengthMax ? null : pattern.exec(text);
  if (match === null) throw new DecodeError('not an identity');
  const [, datasetChain, datasetContract, datasetPseudonym, datasetId, receiveChain, receiveContract, receivePseudonym, offer] = match;
  const chainId = BigInt(datasetChain ?? receiveChain ?? '');
  const offerId = BigInt(offer ?? '0');
  if (chainId >= 1n << 64n || offerId >= 1n << 256n) throw new DecodeError('a number of the identity is too large');
  return datasetId === undefined
    ? { kind: 'receive', chainId, contract: receiveContract as Hex, pseudonym: receivePseudonym as Hex, offerId }
    : { kind: 'dataset', chainId, contract: datasetContract as Hex, pseudonym: datasetPseudonym as Hex, datasetId: datasetId as Hex };
}

function isIdentity(text: string): boolean {
  return decodedOrNothing(() => parseIdentity(text)) !== undefined;
}
