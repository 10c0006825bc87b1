/**
 * A *sealed* payload has an inner layer of encryption, and the owner's signature (docs/spec/trade.md#the-seal).
 * This file has its shapes. The cryptography is in ../seals.
 */
import { z } from 'zod';
import { concatBytes, equalBytes, type Hex, toBigEndian, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { outliersField } from './stated-outliers.ts';

/**
 * The first bytes of a sealed payload.
 * They imitate the header of an ordinary payload with the version 3, so a release without sealing reports an unknown version.
 */
export const SEALED_MARK = concatBytes(utf8('VOUCHSAFEPAYLOAD'), toBigEndian(3n, 2));

/** Whether the first piece of a decrypted file begins a sealed payload. */
export function beginsSealed(first: Uint8Array): boolean {
  return equalBytes(first.subarray(0, SEALED_MARK.length), SEALED_MARK);
}

/** The reason that is given if the owner has not signed the data for the expected purpose. Stored purchases contain this exact text. */
export const NOT_SEALED = 'the owner has not sealed this data for this share and period';

/** What a reader knows of a seal after it has checked the owner's signature. A received table's description stores it. */
export const checkedSealSchema = z.object({
  listingSalt: hexOfLength(32),
  /** Null if the listing is for a single dataset, and not for a feed. */
  period: z.int().min(0).nullable(),
  outliers: outliersField,
  listingId: hexOfLength(32),
});
export type CheckedSeal = z.infer<typeof checkedSealSchema>;

/** What the owner of a free share signs inside a seal. The listing's id follows from the owner's address and `listingSalt`. */
export const sealPurposeSchema = checkedSealSchema.omit({ listingId: true });
export type SealPurpose = z.infer<typeof sealPurposeSchema>;

/** The listing and, for a feed, the period for which a dataset is sealed. It is never offered for anything else. */
export const sealedForSchema = checkedSealSchema.pick({ listingId: true, period: true });
export type SealedFor = z.infer<typeof sealedForSchema>;

/** Returns what the data of a listing must be sealed for, or null if the listing is not sealed. */
export function sealedForOf(
  listing: Pick<SealedFor, 'listingId'> & { readonly sealedData?: true },
  period: number | null,
): SealedFor | null {
  return listing.sealedData ? { listingId: listing.listingId, period } : null;
}

export function isSealedFor(seal: SealedFor | undefined, { listingId, period }: SealedFor): boolean {
  return seal?.listingId === listingId && seal.period === period;
}

/** `owner` is the account that must have signed a sealed payload. With `sealedFor`, it must be sealed for that listing and period. */
export interface ExpectedOrigin {
  readonly owner: Hex;
  readonly sealedFor: SealedFor | null;
}

export interface SignedData {
  readonly datasetId: Hex;
  readonly datasetRoot: bigint;
  /** The manifest is signed too, because the dataset's root hash covers neither the time zone nor the name of the original file. */
  readonly manifestHash: Hex;
}

/** A payload as a stream. The stream may overwrite a piece when the next one is requested. */
export interface PayloadStream {
  readonly bytes: number;
  readonly pieces: AsyncIterable<Uint8Array>;
}

export interface Sealing {
  readonly innerKey: Uint8Array;
  /** Must be new for each attempt to seal. */
  readonly salt: Uint8Array;
  /** The owner's signed statement. `owner` is the address that has signed it. */
  readonly origin: string;
  readonly owner: Hex;
}
