/**
 * Sealed data is encrypted end to end between an owner and its partners. Inside that encryption, the owner signs which listing and which
 * period the readings belong to. This file creates and checks that signed statement, the origin (docs/spec/shares.md). The chain
 * cannot give the same guarantee, because the companies that run its validators can forge records and offers.
 */
import { hashMessage } from 'ethers/hash';
import { fromHex, type Hex, toBigEndian, toHex, utf8 } from '../../../../base/bytes.ts';
import { tryParseJson } from '../../../../base/json.ts';
import type { ChainAccount } from '../../../../crypto/key-derivation.ts';
import { isDigestSignedBy, signDigest } from '../../../../platform/rules/chain/signatures.ts';
import type { CheckedSeal, SignedData } from '../../../../platform/rules/market/sealed-payload.ts';
import { hexOfLength } from '../../../../platform/rules/membership/enrolment.ts';
import { type SealPurpose, sealPurposeSchema } from '../../../../trade/rules/datasets/dataset-record.ts';
import { derived, listingIdOf } from '../listing.ts';

const originSchema = sealPurposeSchema.extend({ signature: hexOfLength(65) });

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

/** Signs the origin, and returns it as JSON, which is then encrypted together with the data. */
export function signOrigin(owner: ChainAccount, purpose: SealPurpose, data: SignedData): string {
  const signature = signDigest(owner, digestOf(owner.address, purpose, data));
  return JSON.stringify({ ...sealPurposeSchema.parse(purpose), signature });
}

/**
 * Checks an origin, and returns what it states. Returns null unless `owner` has signed this data.
 * The returned listing id is derived from `owner`, so a caller who compares it with the expected id also detects a false owner.
 */
export function checkOrigin(text: string, owner: Hex, data: SignedData): CheckedSeal | null {
  const origin = originSchema.safeParse(tryParseJson(text)).data;
  if (origin === undefined) return null;
  const { signature, ...purpose } = origin;
  if (!isDigestSignedBy(owner, signature, digestOf(owner, purpose, data))) return null;
  return { ...purpose, listingId: listingIdOf(owner, purpose.listingSalt) };
}
