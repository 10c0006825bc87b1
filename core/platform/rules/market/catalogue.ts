/**
 * The catalogue lets buyers browse descriptions of datasets. Owners sign its entries, and the storage nodes (proxies) keep them.
 * This file defines, signs and checks an entry, which holds the description of one dataset (docs/spec/catalogue.md).
 * Invariant: if a dataset has several entries, the one with the highest serial number replaces the others.
 * To remove a description, the owner signs a new, empty entry. Replaying the old entry therefore cannot bring the description back.
 */

import { TypedDataEncoder } from 'ethers/hash';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { firstRecords, type RecordAddresses } from '../chain/chain.ts';
import { isDigestSignedBy, signDigest } from '../chain/signatures.ts';
import { contractDomain } from '../membership/enrolment.ts';
import { datasetDescriptionSchema } from './dataset-description.ts';

export const ENTRY_CONTENT_BYTES_MAX = 8192;
/** The maximum number of entries that a proxy stores, including empty entries. A client reads no more than this from any one proxy. */
export const ENTRIES_MAX = 5000;
export const PAGE_ENTRIES = 50;

export const entryContentSchema = datasetDescriptionSchema((lengthMax) => z.string().max(lengthMax)).extend({
  terms: hexOfLength(32).nullable(),
});
export type EntryContent = z.infer<typeof entryContentSchema>;

/** The body of `PUT /v2/catalogue` on a proxy. */
export const entrySchema = z.strictObject({
  version: z.literal(2),
  datasetId: hexOfLength(32),
  owner: hexOfLength(20),
  serial: z.int().min(1),
  /** The {@link EntryContent} as JSON. An empty string withdraws the entry. */
  words: z.string().refine((json) => json === '' || entryContentIn(json) !== null),
  signature: hexOfLength(65),
});
export type Entry = z.infer<typeof entrySchema>;

/** A proxy's response to `GET /v2/catalogue-entries/:id`. */
export const storedEntrySchema = z.object({ version: z.literal(2), entry: entrySchema.nullable() });

/** A proxy's response to `GET /v2/catalogue/:from`. `next` is the id of the first dataset on the next page. */
export const pageSchema = z.object({
  version: z.literal(2),
  entries: z.array(entrySchema).max(PAGE_ENTRIES),
  next: hexOfLength(32).nullable(),
});
export type CataloguePage = z.infer<typeof pageSchema>;

/** The chain id and contract addresses of a network. An entry's signature is valid only for that network. */
export interface CatalogueDeployment extends RecordAddresses {
  readonly chainId: bigint;
}

/** Parses an entry's content from JSON. Returns null if it is invalid. */
export function entryContentIn(json: string): EntryContent | null {
  if (!json.isWellFormed() || utf8(json).length > ENTRY_CONTENT_BYTES_MAX) return null;
  return entryContentSchema.safeParse(tryParseJson(json)).data ?? null;
}

/** Serializes an entry's content as JSON. Omits columns from the end until the JSON fits into `ENTRY_CONTENT_BYTES_MAX`. */
export function serializeEntryContent(content: EntryContent): string {
  for (let count = content.columns.length; ; count--) {
    const json = JSON.stringify({ ...content, columns: content.columns.slice(0, count), moreColumns: content.columns.length - count });
    if (count <= 1 || utf8(json).length <= ENTRY_CONTENT_BYTES_MAX) return json;
  }
}

type SignedFields = Pick<Entry, 'datasetId' | 'serial' | 'words'>;

export function signEntry(account: ChainAccount, deployment: CatalogueDeployment, fields: SignedFields): Entry {
  const signature = signDigest(account, digestOf(deployment, fields));
  return { version: 2, ...fields, owner: account.address, signature };
}

export function isEntrySigned(entry: Entry, deployment: CatalogueDeployment): boolean {
  return isDigestSignedBy(entry.owner, entry.signature, digestOf(deployment, entry));
}

const entryTypes = {
  CatalogueEntry: [
    { name: 'datasetId', type: 'bytes32' },
    { name: 'serial', type: 'uint64' },
    { name: 'words', type: 'string' },
  ],
};

function digestOf(deployment: CatalogueDeployment, { datasetId, serial, words }: SignedFields): string {
  return TypedDataEncoder.hash(contractDomain(deployment.chainId, firstRecords(deployment), '2'), entryTypes, { datasetId, serial, words });
}

/** Returns the lookup key of an entry. The key includes the owner's address, so nobody can replace another owner's entry. */
export function entryName({ owner, datasetId }: Pick<Entry, 'owner' | 'datasetId'>): string {
  return `${owner} ${datasetId}`;
}

/** Returns the newest entry for each pair of owner and dataset. The map's keys come from {@link entryName}. */
export function newestEntries(entries: readonly Entry[]): ReadonlyMap<string, Entry> {
  const oldestFirst = entries.toSorted((left, right) => left.serial - right.serial || right.words.length - left.words.length);
  return new Map(oldestFirst.map((entry) => [entryName(entry), entry]));
}
