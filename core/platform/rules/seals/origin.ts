/**
 * Inside the seal, the owner signs that the data is its own and, for a free share, which listing and period it belongs to. This file
 * creates and checks that signed statement, the origin (docs/spec/trade.md#the-seal). The chain cannot give the same guarantee, because
 * the companies that run its validators can forge records and offers.
 */
import { hashMessage } from 'ethers/hash';
import { z } from 'zod';
import { fromHex, type Hex, toBigEndian, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { isDigestSignedBy, signDigest } from '../chain/signatures.ts';
import {
  type CheckedSeal,
  type ExpectedOrigin,
  isSealedFor,
  type SealPurpose,
  type SignedData,
  sealPurposeSchema,
} from '../market/sealed-payload.ts';
import { derived, listingIdOf } from './derived.ts';

const signedSchema = z.object({ signature: hexOfLength(65) });

function digestOf(owner: Hex, purpose: SealPurpose | undefined, { datasetId, datasetRoot, manifestHash }: SignedData): string {
  const data = [datasetId, toHex(toBigEndian(datasetRoot, 32)), manifestHash];
  if (purpose === undefined) return hashMessage(derived(fromHex(owner), 'sale-origin', ...data));
  const { listingSalt, period, outliers } = purpose;
  const counts = outliers && [outliers.count, outliers.columns.map(({ position, cells, exact }) => [position, cells, exact])];
  const stated = toHex(utf8(JSON.stringify([period, counts ?? null])));
  return hashMessage(derived(fromHex(listingIdOf(owner, listingSalt)), 'origin', ...data, stated));
}

/** Signs the origin, and returns it as JSON, which is then encrypted together with the data. Only a free share has a `purpose`. */
export function signOrigin(owner: ChainAccount, purpose: SealPurpose | undefined, data: SignedData): string {
  const signature = signDigest(owner, digestOf(owner.address, purpose, data));
  return JSON.stringify({ ...sealPurposeSchema.optional().parse(purpose), signature });
}

/**
 * Returns null unless the expected owner has signed this data for the expected purpose. `seal` is set if the origin names a listing.
 * Its id is derived from the owner, so a caller who compares it with the expected id also detects a false owner.
 */
export function checkOrigin(text: string, { owner, sealedFor }: ExpectedOrigin, data: SignedData): { readonly seal?: CheckedSeal } | null {
  const origin = tryParseJson(text);
  const signed = signedSchema.safeParse(origin).data;
  const purpose = sealPurposeSchema.safeParse(origin).data;
  if (signed === undefined || !isDigestSignedBy(owner, signed.signature, digestOf(owner, purpose, data))) return null;
  const seal = purpose && { ...purpose, listingId: listingIdOf(owner, purpose.listingSalt) };
  return sealedFor === null || isSealedFor(seal, sealedFor) ? { ...(seal && { seal }) } : null;
}
