/**
 * Signed entries of the catalogue (docs/catalogue-and-terms.md).
 * Invariant: a dataset's entry with the highest serial wins. A removal is also an entry, so an older listing cannot be replayed.
 */
import { SigningKey } from 'ethers/crypto';
import { TypedDataEncoder } from 'ethers/hash';
import { z } from 'zod';
import { type Hex, toHex, utf8 } from '../../base/bytes.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import { contractDomain, hexOfLength } from '../enrolment.ts';
import { listingWords } from './listing.ts';
import { isDigestSignedBy } from './messages.ts';

export const LISTING_BYTES_MAX = 8192;
/** Maximum number of entries that a proxy stores or a reader accepts from it, including removals. */
export const ENTRIES_MAX = 5000;
export const PAGE_ENTRIES = 50;

export const listingSchema = listingWords((lengthMax) => z.string().max(lengthMax)).extend({ terms: hexOfLength(32).nullable() });
export type Listing = z.infer<typeof listingSchema>;

/** Proxy `PUT /v2/catalogue`. */
export const entrySchema = z.strictObject({
  version: z.literal(2),
  datasetId: hexOfLength(32),
  owner: hexOfLength(20),
  serial: z.int().min(1),
  /** A listing as JSON. An empty string removes the listing. */
  words: z.string().refine((words) => words === '' || listingIn(words) !== null),
  signature: hexOfLength(65),
});
export type Entry = z.infer<typeof entrySchema>;

/** Proxy `GET /v2/catalogue/:from`. `next` is the dataset with which the next page begins. */
export const pageSchema = z.object({
  version: z.literal(2),
  entries: z.array(entrySchema).max(PAGE_ENTRIES),
  next: hexOfLength(32).nullable(),
});
export type CataloguePage = z.infer<typeof pageSchema>;

/** The network for which entries are signed. */
export interface CataloguePlace {
  readonly chainId: bigint;
  readonly dataRecords: Hex;
}

/** Returns null if `words` is not a valid listing. */
export function listingIn(words: string): Listing | null {
  if (!words.isWellFormed() || utf8(words).length > LISTING_BYTES_MAX) return null;
  try {
    return listingSchema.safeParse(JSON.parse(words)).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** A listing as JSON, with as many of its columns as fit. */
export function wordsOfListing(listing: Listing): string {
  for (let count = listing.columns.length; ; count--) {
    const words = JSON.stringify({ ...listing, columns: listing.columns.slice(0, count), moreColumns: listing.columns.length - count });
    if (count <= 1 || utf8(words).length <= LISTING_BYTES_MAX) return words;
  }
}

type Content = Pick<Entry, 'datasetId' | 'serial' | 'words'>;

export function signEntry({ address, privateKey }: ChainAccount, place: CataloguePlace, content: Content): Entry {
  const signature = new SigningKey(toHex(privateKey)).sign(digestOf(place, content)).serialized as Hex;
  return { version: 2, ...content, owner: address, signature };
}

export function isEntrySigned(entry: Entry, place: CataloguePlace): boolean {
  return isDigestSignedBy(entry.owner, entry.signature, digestOf(place, entry));
}

const entryTypes = {
  CatalogueEntry: [
    { name: 'datasetId', type: 'bytes32' },
    { name: 'serial', type: 'uint64' },
    { name: 'words', type: 'string' },
  ],
};

function digestOf({ chainId, dataRecords }: CataloguePlace, { datasetId, serial, words }: Content): string {
  return TypedDataEncoder.hash(contractDomain(chainId, dataRecords, '2'), entryTypes, { datasetId, serial, words });
}

/** The signer is part of the name, so nobody can replace an entry of somebody else. */
export function entryName({ owner, datasetId }: Pick<Entry, 'owner' | 'datasetId'>): string {
  return `${owner} ${datasetId}`;
}

/** The newest entry for each name. */
export function newestEntries(entries: readonly Entry[]): ReadonlyMap<string, Entry> {
  const oldestFirst = entries.toSorted((left, right) => left.serial - right.serial || right.words.length - left.words.length);
  return new Map(oldestFirst.map((entry) => [entryName(entry), entry]));
}
