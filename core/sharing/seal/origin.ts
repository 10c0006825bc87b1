/**
 * The owner's signature inside a seal (docs/spec/sealed-shares.md). It binds the readings to one listing and period.
 * The chain cannot do that, because whoever runs its validators can forge records and offers.
 */
import { hashMessage } from 'ethers/hash';
import { fromHex, type Hex, toBigEndian, toHex, utf8 } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import { hexOfLength } from '../enrolment.ts';
import { derived, listingIdOf } from '../listings/listing.ts';
import { isDigestSignedBy, signDigest } from '../signatures.ts';
import { type CheckedSeal, type SealPurpose, sealPurposeSchema } from './purpose.ts';

const originSchema = sealPurposeSchema.extend({ signature: hexOfLength(65) });

export interface SignedData {
  readonly datasetId: Hex;
  readonly datasetRoot: bigint;
  /** The root covers neither the time zone nor the name of the original file. */
  readonly manifestHash: Hex;
}

function digestOf(
  owner: Hex,
  { listingSalt, period, outliers }: SealPurpose,
  { datasetId, datasetRoot, manifestHash }: SignedData,
): string {
  const counts = outliers && [outliers.count, outliers.columns.map(({ position, cells, exact }) => [position, cells, exact])];
  const stated = toHex(utf8(JSON.stringify([period, counts ?? null])));
  const root = toHex(toBigEndian(datasetRoot, 32));
  return hashMessage(derived(fromHex(listingIdOf(owner, listingSalt)), 'origin', datasetId, root, manifestHash, stated));
}

/** Returns the text that goes into the seal. */
export function signOrigin(owner: ChainAccount, purpose: SealPurpose, data: SignedData): string {
  const signature = signDigest(owner, digestOf(owner.address, purpose, data));
  return JSON.stringify({ ...sealPurposeSchema.parse(purpose), signature });
}

/** Returns null unless `owner` has signed this data. A false `owner` gives another listing, so a reader who knows the listing is safe. */
export function checkOrigin(text: string, owner: Hex, data: SignedData): CheckedSeal | null {
  const origin = originSchema.safeParse(tryParseJson(text)).data;
  if (origin === undefined) return null;
  const { signature, ...purpose } = origin;
  if (!isDigestSignedBy(owner, signature, digestOf(owner, purpose, data))) return null;
  return { ...purpose, listingId: listingIdOf(owner, purpose.listingSalt) };
}
