/**
 * A listing is a dataset or a feed (a machine's readings, sold period by period) with a price. This file defines its format, and signs,
 * encrypts and opens it (docs/spec/catalogue.md). The owner signs each version, and the storage nodes keep them all. An unlisted listing is
 * encrypted, so that only those who have its link can read it.
 * Invariant: a listing's id is a hash of the owner's address and a salt, so nobody else can sign a listing with that id.
 */

import { TypedDataEncoder } from 'ethers/hash';
import { z } from 'zod';
import { fallBackTo } from '../../../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { Random } from '../../../base/ports.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { boxOverheadBytes, messageKeyFrom, openBox, sealBox } from '../../../crypto/message-box.ts';
import { conversionSchema } from '../../../dataset/readings/series-conversion.ts';
import { takes } from '../../../dataset/table/cut-choice.ts';
import { PREVIEW_VERSION, previewLevel } from '../../../dataset/table/preview-shape.ts';
import { workingHoursSchema } from '../../../dataset/working-hours.ts';
import { firstRecords } from '../../../platform/rules/chain/chain.ts';
import { isDigestSignedBy, signDigest } from '../../../platform/rules/chain/signatures.ts';
import type { CatalogueDeployment } from '../../../platform/rules/market/catalogue.ts';
import { datasetDescriptionSchema } from '../../../platform/rules/market/dataset-description.ts';
import { outliersField } from '../../../platform/rules/market/stated-outliers.ts';
import { contractDomain } from '../../../platform/rules/membership/enrolment.ts';
import { derived, listingIdOf } from '../../../platform/rules/seals/derived.ts';
import { hasTests, requirementSchemaFor } from '../../../proofs/conditions/requirement.ts';
import { cadenceSchema, RECORD_WITHIN_SECONDS_MAX, RECORDING_SECONDS } from '../../periods/rules/periods.ts';
import { columnsHash } from './delivery.ts';
import type { ListingName } from './link.ts';
import { hasValidTests, listedTestsSchema } from './listed-tests.ts';

export const PRICED_BYTES_MAX = 16_384;
export const DESCRIPTION_LENGTH_MAX = 2000;
export const VERSIONS_MAX = 1000;
export const SHARES_MAX = 100;
export const SKIPPED_MAX = 50;
export const PAGE_LISTINGS = 20;
/** The numbers of periods stay below this, so that their times fit into a `Date`. */
export const periodNumber = z.int().min(0).max(9_999_999);

const text = (lengthMax: number) => z.string().max(lengthMax);

/** Unknown fields are ignored, so later programs can add some. */
export const listingSchema = z
  .object({
    ...datasetDescriptionSchema(text).shape,
    listingId: hexOfLength(32),
    version: z.int().min(1).max(VERSIONS_MAX),
    /** The chain's time at which this version replaced the one before. */
    sinceSeconds: z.int().min(0),
    ended: z.boolean(),
    description: text(DESCRIPTION_LENGTH_MAX),
    terms: hexOfLength(32).nullable(),
    /** In wei, for the dataset or for one period. 0 means free. A request names `chainPrice(price)`. */
    price: z.string().regex(/^(0|[1-9][0-9]{0,35})$/),
    admits: z.enum(['all', 'approved', 'link']),
    /** Set if an unlisted listing also requires the owner to approve each buyer. */
    needsApproval: z.literal(true).exactOptional(),
    /**
     * Set if the listing is only for partners whom the owner has invited and confirmed.
     * Each such invitation is a share (docs/spec/shares.md).
     */
    partnersOnly: z.literal(true).exactOptional(),
    endedShares: z.array(hexOfLength(8)).max(SHARES_MAX).exactOptional(),
    /**
     * The `partnerTag` of each running share's confirmed partner. A tag only shows the partner that it is confirmed, and grants no access.
     */
    partners: z.array(hexOfLength(8)).max(SHARES_MAX).exactOptional(),
    /**
     * Set if the data is sealed, so that only the owner and its partners can read it (docs/spec/shares.md#sealed-shares).
     * This never changes between versions.
     */
    sealedData: z.literal(true).exactOptional(),
    /** The tags of a sealed share's partners who were confirmed only by name, including those whose share has ended. See `isSealedShare`. */
    vouched: z.array(hexOfLength(8)).max(SHARES_MAX).exactOptional(),
    everyReading: z.boolean(),
    conditions: requirementSchemaFor(text).refine((conditions) => !hasTests(conditions)),
    ...listedTestsSchema.shape,
    /**
     * Set if a feed promises a coverage, the percentage of expected readings.
     * It shows how the counts in `conditions` were derived, and has the sampling interval of each series (one sensor's readings).
     */
    sampling: z
      .object({ coverage: z.number().min(1).max(100), intervalsMs: z.array(z.number().min(1e-6).nullable()), minRows: z.int().min(1) })
      .exactOptional(),
    /** The titles of a feed's columns that have no series. They keep their position, and are empty. */
    absent: z.array(text(300)).exactOptional(),
    /** The columns that a feed converts from the unit of their series. */
    converted: z.array(z.object({ title: text(300), ...conversionSchema.shape })).exactOptional(),
    /** How often the owner has corrected a feed's series or units. It shows a restored home that its backup lacks a correction. */
    corrections: z.int().min(1).max(VERSIONS_MAX).exactOptional(),
    /**
     * The latest pauses whose periods are never sent, each as its first and last period.
     * Pauses that only earlier versions list still apply.
     */
    skipped: z
      .array(z.tuple([periodNumber, periodNumber]))
      .max(SKIPPED_MAX)
      .exactOptional(),
    /**
     * Identifies the preview that buyers see before paying. A dataset's offers name the same preview.
     * A feed's preview shows a past period, and its offers carry no preview.
     */
    preview: z.object({ version: z.literal(PREVIEW_VERSION), level: previewLevel, hash: hexOfLength(32) }).nullable(),
    datasetId: hexOfLength(32).nullable(),
    outliers: outliersField,
    /** `columns` is the `columnsHash` of the listing's columns, which a feed names in full. */
    feed: z
      .object({
        cadence: cadenceSchema,
        firstPeriod: periodNumber,
        columns: hexOfLength(32),
        recordWithinSeconds: z.int().min(RECORDING_SECONDS).max(RECORD_WITHIN_SECONDS_MAX).exactOptional(),
        /**
         * For each series, how the readings of an interval are reduced to one value.
         * Set only if some series differs from `cadence`, whose strict schema allows no new field.
         */
        takes: z.array(z.enum(takes)).exactOptional(),
        /** The machine's working hours. Null if an earlier version had working hours and this one has none. */
        hours: workingHoursSchema.nullable().exactOptional(),
      })
      .nullable(),
  })
  .refine(({ datasetId, feed, moreColumns }) => (feed === null ? datasetId !== null : datasetId === null && moreColumns === 0))
  .refine(({ sealedData, partnersOnly, admits, price }) => !sealedData || (partnersOnly && admits === 'link' && price === '0'))
  .refine((listing) => hasValidTests(listing) && !(listing.partnersOnly && listing.tests))
  // A buyer sees `columns`, but deliveries are checked against the hash. The hash leaves out time columns, so only the first may be one.
  .refine(
    ({ feed, columns }) =>
      feed === null || (feed.columns === columnsHash(columns) && columns.slice(1).every(({ kind }) => kind !== 'time')),
  );
export type Listing = z.infer<typeof listingSchema>;
export type ListedFeed = NonNullable<Listing['feed']>;

export function needsApproval(listing: Listing): boolean {
  return listing.admits === 'approved' || listing.needsApproval === true;
}

/** Whether the period lies in a pause whose readings the owner has chosen never to send. */
export function isSkipped(versions: readonly Pick<Listing, 'skipped'>[], period: number): boolean {
  return versions.some(({ skipped = [] }) => skipped.some(([first, last]) => period >= first && period <= last));
}

/** Returns the field `skipped` with the latest of these pauses, or no field if there are none. */
export function skippedField(...lists: readonly Listing['skipped'][]): Pick<Listing, 'skipped'> {
  const pauses = new Map(lists.flatMap((list = []) => list).map((pause) => [pause.join(), pause]));
  const skipped = [...pauses.values()].sort((left, right) => left[1] - right[1]).slice(-SKIPPED_MAX);
  return skipped.length === 0 ? {} : { skipped };
}

/**
 * Returns the field `skipped` for a new listing that inherits these pauses.
 * It has no earlier versions that could hold the pauses beyond the limit, so the oldest pauses are merged into one.
 */
export function inheritedSkipped(...lists: readonly Listing['skipped'][]): Pick<Listing, 'skipped'> {
  const { skipped: [oldest, ...later] = [] } = skippedField(...lists);
  if (oldest === undefined) return {};
  const dropped = lists.flatMap((list = []) => list).filter(([, last]) => last <= oldest[1]);
  return { skipped: [[dropped.reduce((least, [first]) => Math.min(least, first), oldest[0]), oldest[1]], ...later] };
}

/**
 * One version of a listing as a storage node keeps it. `words` is the listing's JSON. For an unlisted listing, it is encrypted and in
 * hexadecimal. `sealed` marks that encryption, and is not the same as `sealedData`, which concerns the sold data.
 */
export const signedListingSchema = z.strictObject({
  listingId: hexOfLength(32),
  owner: hexOfLength(20),
  salt: hexOfLength(32),
  version: z.int().min(1).max(VERSIONS_MAX),
  sealed: z.boolean(),
  ended: z.boolean(),
  words: z.string().refine((words) => words.isWellFormed() && utf8(words).length <= 2 * (PRICED_BYTES_MAX + boxOverheadBytes + 1)),
  signature: hexOfLength(65),
});
export type SignedListing = z.infer<typeof signedListingSchema>;

/** The body of `PUT /v2/listings`, and the answer to `GET /v2/listings/:id/:version`. */
export const listingMessageSchema = z.object({ version: z.literal(2), listing: signedListingSchema });
/** The answer to `GET /v2/listing-pages/:whose/:from`. `next` is the first id of the next page. */
export const listingPageSchema = z.object({
  version: z.literal(2),
  listings: z.array(signedListingSchema).max(PAGE_LISTINGS),
  next: hexOfLength(32).nullable(),
});
export type ListingPage = z.infer<typeof listingPageSchema>;

/** The most listings in one request. This keeps the request within a service's usual limit for a body. */
export const VERSIONS_ASKED_MAX = 500;

/** The body of `POST /v2/listing-versions`. */
export const versionsRequestSchema = z.object({ version: z.literal(2), listingIds: z.array(hexOfLength(32)).max(VERSIONS_ASKED_MAX) });
/** The response. `newest` has the version numbers in the order of the request, with 0 for an unknown listing. */
export const versionNumbersSchema = z.object({ version: z.literal(2), newest: z.array(z.int().min(0)).max(VERSIONS_ASKED_MAX) });

/**
 * Returns the secret in the link of an unlisted listing. It is derived from the owner's key, so an owner who restores its keys gets the
 * same link. A listing for partners has its own derivation. Existing links depend on both derivations, so neither may change.
 */
export function secretOf({ privateKey }: ChainAccount, listingId: Hex, partnersOnly = false): Hex {
  return toHex(derived(privateKey, partnersOnly ? 'partner-secret' : 'secret', listingId));
}

/** The purpose label of an encrypted box. A listing with sealed data has its own label. */
type Sealed = 'listing' | 'sealed-listing' | 'listing-preview';
const purposeOf = ({ sealedData }: Listing) => (sealedData ? 'sealed-listing' : 'listing');

/** Derives the encryption key from the link's secret. Without a secret it uses the listing's id, so every member can derive the key. */
const keyOf = ({ listingId, secret }: ListingName) => messageKeyFrom(derived(fromHex(secret ?? listingId), 'key'));

export function sealForLink(random: Random, name: ListingName, purpose: Sealed, content: string): Promise<Uint8Array> {
  return sealBox(random, keyOf(name).publicKey, { purpose, context: fromHex(name.listingId) }, utf8(content));
}

/** Returns null if the box was not made for this link. */
export async function openWithLink(name: ListingName, purpose: Sealed, box: Uint8Array): Promise<string | null> {
  // A listing of this format never comes in a newer box format, so treat such a box as invalid.
  const bytes = await openBox(keyOf(name), { purpose, context: fromHex(name.listingId) }, box).catch(fallBackTo(null, 'BOX_NEWER_VERSION'));
  return bytes && new TextDecoder().decode(bytes);
}

export async function signListing(
  random: Random,
  account: ChainAccount,
  deployment: CatalogueDeployment,
  salt: Hex,
  listing: Listing,
): Promise<SignedListing> {
  const { listingId, version, ended } = listing;
  const sealed = listing.admits === 'link';
  const json = JSON.stringify(listing);
  const secret = secretOf(account, listingId, listing.partnersOnly);
  const words = sealed ? toHex(await sealForLink(random, { listingId, secret }, purposeOf(listing), json)) : json;
  const content = { listingId, version, sealed, ended, words };
  const signature = signDigest(account, digestOf(deployment, content));
  return { ...content, owner: account.address, salt, signature };
}

export function isListingSigned(signed: SignedListing, deployment: CatalogueDeployment): boolean {
  const { listingId, owner, salt, signature } = signed;
  return listingId === listingIdOf(owner, salt) && isDigestSignedBy(owner, signature, digestOf(deployment, signed));
}

const listingTypes = {
  Listing: [
    { name: 'listingId', type: 'bytes32' },
    { name: 'version', type: 'uint64' },
    { name: 'sealed', type: 'bool' },
    { name: 'ended', type: 'bool' },
    { name: 'words', type: 'string' },
  ],
};

function digestOf(deployment: CatalogueDeployment, content: Omit<SignedListing, 'owner' | 'salt' | 'signature'>): string {
  return TypedDataEncoder.hash(contractDomain(deployment.chainId, firstRecords(deployment), '2'), listingTypes, content);
}

/** Returns what a signed listing says. Returns null if it is invalid, or if `secret` does not open it. Does not check the signature. */
export async function openListing(signed: SignedListing, secret: Hex | null): Promise<Listing | null> {
  const { listingId, version, sealed, ended, words } = signed;
  const listing = sealed ? await listingInBox({ listingId, secret }, words) : listingIn(words);
  const isSame = listing?.listingId === listingId && listing.version === version && listing.ended === ended;
  return isSame && (listing.admits === 'link') === sealed ? listing : null;
}

async function listingInBox(name: ListingName, box: string): Promise<Listing | null> {
  if (name.secret === null || !/^0x([0-9a-f]{2})+$/.test(box)) return null;
  for (const purpose of ['sealed-listing', 'listing'] as const) {
    const json = await openWithLink(name, purpose, fromHex(box as Hex));
    const listing = json === null ? null : listingIn(json);
    if (listing !== null && purposeOf(listing) === purpose) return listing;
  }
  return null;
}

/** Completes a version that was stored without its tests. All other fields stay as they were stored. */
export function withPublishedTests(stored: Listing, { moreSlots, tests, hasUnknownTests }: Listing): Listing {
  if (hasUnknownTests) return { ...stored, hasUnknownTests };
  if (stored.tests !== undefined || tests === undefined) return stored;
  return listingIn(JSON.stringify({ ...stored, moreSlots, tests })) ?? stored;
}

/** Parses a listing's JSON. Returns null if it is invalid or too long. Unreadable tests only set `hasUnknownTests`. */
export function listingIn(json: string): Listing | null {
  if (utf8(json).length > PRICED_BYTES_MAX) return null;
  const { hasUnknownTests: _, ...published } = Object(tryParseJson(json));
  const { tests: __, moreSlots: ___, ...plain } = published;
  return listingSchema.safeParse(published).data ?? listingSchema.safeParse({ ...plain, hasUnknownTests: true }).data ?? null;
}

/** Whether any member who asks gets an offer. */
export const answersEveryMember = ({ admits, ended }: Pick<Listing, 'admits' | 'ended'>): boolean => admits === 'all' && !ended;

/**
 * Whether `next` directly follows `before`, and adds only a feed's chart and its number of rows.
 * Comparing the JSON is safe, because parsed listings always have the same order of fields.
 */
export function onlyAddsChart(before: Listing, next: Listing): boolean {
  const { version, sinceSeconds, preview, rows } = next;
  if (before.feed === null || before.preview !== null || preview === null || version !== before.version + 1) return false;
  return JSON.stringify({ ...before, version, sinceSeconds, preview, rows }) === JSON.stringify(next);
}

const withoutAdmission = ({ needsApproval: _, endedShares: __, partners: ___, vouched: ____, ...listing }: Listing) => listing;
const admissionOf = ({ needsApproval, endedShares, partners, vouched }: Listing) =>
  JSON.stringify([needsApproval, endedShares?.length, partners, vouched]);

/** Whether a request for the version `before` stays valid after `next` (rule O6). Minor changes must not interrupt a buyer. */
export function keepsVersion(before: Listing, next: Listing): boolean {
  const { version, sinceSeconds } = next;
  const isSame = JSON.stringify(withoutAdmission({ ...before, version, sinceSeconds })) === JSON.stringify(withoutAdmission(next));
  const admitsOthers = admissionOf(before) !== admissionOf(next);
  return (isSame && admitsOthers) || onlyAddsChart(before, next);
}

/**
 * Whether a feed's version `next` differs from `before` only in its chart, in who may buy, in its working hours, in its pauses, and in
 * its number of corrections. A subscriber need not accept such changes.
 */
export function needsNoAcceptance(before: Listing, next: Listing): boolean {
  const { version, sinceSeconds, preview, rows } = next;
  const textOf = (listing: Listing) =>
    JSON.stringify({
      ...withoutAdmission(listing),
      feed: { ...listing.feed, hours: undefined },
      skipped: undefined,
      corrections: undefined,
    });
  return before.feed !== null && textOf({ ...before, version, sinceSeconds, preview, rows }) === textOf(next);
}
