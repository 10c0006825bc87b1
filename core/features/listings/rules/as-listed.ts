/**
 * A listing advertises a dataset or a feed with its price, its columns, and the conditions that the data meets.
 * When the owner answers an order with an offer, these functions check that the offer and its preview describe the table that was
 * advertised, and so whether it may be bought (docs/spec/subscriptions.md).
 */

import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { isSameExtent, periodOf } from '../../../dataset/table/extent.ts';
import { cutText } from '../../../dataset/table/preview.ts';
import type { Preview } from '../../../dataset/table/preview-shape.ts';
import { claimIn } from '../../../platform/rules/market/preview-claim.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { statedIn } from '../../../trade/rules/offer-description.ts';
import { type ListedPromise, testedConditions } from './listed-tests.ts';
import type { Listing } from './listing.ts';

const provedShape = z.array(z.object({ position: z.int().min(0), title: z.string(), unit: z.string() }));
/**
 * The columns on which an offer says that it has proved the conditions, one for each requested column (slot).
 * A purchase begins only if the offer's proof really covers these columns.
 */
export type Proved = Readonly<z.infer<typeof provedShape>>;
export type Promised = ListedPromise & Pick<Listing, 'columns' | 'moreColumns' | 'admits' | 'sealedData'>;

/** Reads the proved columns from an offer's JSON description. Returns an empty list if the description is malformed. */
export function provedIn(description: string): Proved {
  return provedShape.safeParse(Object(tryParseJson(description)).columns).data ?? [];
}

/**
 * Whether the conditions were proved on the columns that they name in the listing.
 * The proof alone does not show this, because the request's hash does not cover column titles.
 * An offer has one column for each slot of its order, so only an offer for an order with tests has the further slots.
 */
export function isProvedAsListed(proved: Proved, listing: Promised): boolean {
  const { columns, moreColumns } = listing;
  const conditions = proved.length > listing.conditions.slots.length ? testedConditions(listing) : listing.conditions;
  const positions = columnsAsked(conditions, columns);
  return conditions.slots.every((slot, index) => {
    const offered = proved[index];
    const position = positions[index] ?? null;
    if (offered === undefined) return false;
    if (position === null) {
      const isLeftOut = offered.position >= columns.length && offered.position < columns.length + moreColumns;
      return isLeftOut && columnsAsked({ ...conditions, slots: [slot] }, [{ ...offered, kind: slot.kind }])[0] === 0;
    }
    const listed = columns[position];
    return offered.position === position && offered.title === listed?.title && (slot.kind !== 'number' || offered.unit === listed.unit);
  });
}

/**
 * Whether a preview has the listing's rows, time range and columns.
 * In a dispute, the judges compare the table with the preview, so a matching preview also binds the owner to the listing.
 */
export function isPreviewAsListed(
  { rows, width, time, columns }: Pick<Preview, 'rows' | 'width' | 'time' | 'columns'>,
  listing: Pick<Listing, 'rows' | 'period' | 'columns' | 'moreColumns'>,
): boolean {
  const cell = (text: string | null) => (text === null ? undefined : BigInt(text));
  const period = time && periodOf(cell(time.first), cell(time.last), time.decimals);
  if (!isSameExtent({ rows, period }, listing) || width !== listing.columns.length + listing.moreColumns) return false;
  // A preview has room for more columns than a listing, so it must describe each listed one.
  return listing.columns.every(({ kind, title, unit }, position) => {
    const shown = columns[position];
    return shown?.kind === kind && shown.title === cutText(title) && (kind !== 'number' || shown.unit === cutText(unit));
  });
}

export const unless = (holds: boolean, refusal: Sentence) => (holds ? null : refusal);
export const otherOwner = say`The offer is not from the owner of the listing.`;
export const otherTerms = say`The offer has other terms of use than those that you accepted.`;
export const otherColumns = say`The offer proves the conditions on other columns than the listing names.`;
export const offerReplaced = say`The owner has changed the offer.`;

/** Returns why an offer for an ordered dataset must not be bought, or null. `words` is the offer's published JSON description. */
export function refusalOfOrdered(
  offer: { readonly owner: Hex; readonly datasetId: Hex; readonly words: string },
  {
    owner,
    listing,
  }: { readonly owner: Hex; readonly listing: Promised & Pick<Listing, 'datasetId' | 'terms' | 'preview' | 'rows' | 'period'> },
): Sentence | null {
  const claim = claimIn(offer.words);
  const listed = listing.preview;
  const { terms, extent } = statedIn(offer.words);
  // An offer of sealed (end-to-end encrypted) data does not state its rows and time range.
  // Instead, the encrypted data carries the owner's signature on the listing.
  const isAsListed = listing.sealedData || (extent !== null && isSameExtent(extent, listing));
  const isAsPreviewed = claim !== 'unknown' && claim?.hash === listed?.hash && claim?.level === listed?.level;
  return (
    unless(offer.owner === owner, otherOwner) ??
    unless(offer.datasetId === listing.datasetId, say`The offer is for another dataset than the listing.`) ??
    unless(terms === listing.terms, otherTerms) ??
    unless(isAsPreviewed, say`The offer has another preview than the listing.`) ??
    unless(isAsListed, say`The offer states other rows or another time range than the listing.`) ??
    unless(isProvedAsListed(provedIn(offer.words), listing), otherColumns)
  );
}

/**
 * Whether an earlier paid order can serve a repeated order of the same dataset.
 * It can if the data is still in the home, or was never fetched and is still available.
 */
export function canReusePaidOrder(paid: { readonly hasData: boolean; readonly wasReceived: boolean; readonly isServed: boolean }): boolean {
  return paid.hasData || (!paid.wasReceived && paid.isServed);
}
