/**
 * Besides what it proves, an offer's JSON description has fields that the owner merely states: the hash of the terms of use, the number of
 * rows and the time range, the rounding, the removed outliers and the price. This file writes, parses and checks them (docs/spec/catalogue.md).
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { type Hex, utf8 } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { tryParseJson } from '../../base/json.ts';
import { COLUMNS_MAX } from '../../dataset/table/constants.ts';
import { extentShape } from '../../dataset/table/extent.ts';
import { type Column, decimalsOf } from '../../dataset/table/table.ts';
import type { Delivery } from '../../platform/rules/market/delivery-claim.ts';
import type { RequestTerms, TradeOffer, TradeReader } from '../../platform/rules/market/market.ts';
import type { PreviewClaim } from '../../platform/rules/market/preview-claim.ts';
import { outliersField } from '../../platform/rules/market/stated-outliers.ts';
import type { Withheld } from '../../platform/rules/market/withheld.ts';
import type { ColumnMapping } from '../../proofs/conditions/column-mapping.ts';
import { PUBLISHED_JSON_BYTES_MAX, serializeForPublishing } from '../../proofs/conditions/requirement.ts';

/** The room for the field `seal`, which is added after the proof (seals/sale-facts.ts). */
export const SEAL_BYTES = 269;

/** An owner's import can round columns, and an offer discloses this. The offer is public, so the field has no titles and no units. */
const roundingShape = z.object({
  /** The number of rounded columns. */
  count: z.int().min(0).max(COLUMNS_MAX),
  /** The position and the decimal places of the time column, or null if no time is rounded. */
  time: z.object({ position: z.int().min(0), decimals: z.int().min(0).max(decimalsOf.time[1]) }).nullable(),
  /** One character for each column, up to the last rounded one. The text ends earlier if the offer has no room for it. */
  columns: z
    .string()
    .max(COLUMNS_MAX)
    .regex(/^[-a-k0-9A-R]*$/),
});
export type StatedRounding = z.infer<typeof roundingShape>;

export const statedShape = z.object({
  terms: hexOfLength(32).nullable().catch(null),
  extent: extentShape.nullable().catch(null),
  rounding: roundingShape.nullable().catch(null),
  outliers: outliersField,
});
/** The fields of an offer that the owner states without proof. */
export type Stated = z.infer<typeof statedShape>;

interface Description extends Stated, Partial<StatedPrice> {
  readonly rounding: StatedRounding;
  /** The hash of the quality tests that the offer promises. */
  readonly tests?: Hex;
  readonly preview?: PreviewClaim;
  readonly delivery?: Delivery;
  readonly withheld?: Withheld;
}

/**
 * Writes an offer's JSON description. To make it fit, `withheld` is dropped first, and then the lists of columns are cut.
 * Returns null if the rest is too long for the market. The price is never dropped, because the offer could then be replayed at any price.
 */
export function describedOffer(mapping: ColumnMapping, { rounding, ...stated }: Description, reservedBytes = SEAL_BYTES): string | null {
  const withColumns = (length: number) =>
    serializeForPublishing({ ...mapping, ...stated, rounding: { ...rounding, columns: rounding.columns.slice(0, length) } }, reservedBytes);
  if (stated.withheld !== undefined && withColumns(rounding.columns.length) === null) {
    const { withheld: _, ...rest } = stated;
    return describedOffer(mapping, { ...rest, rounding }, reservedBytes);
  }
  const shortest = withColumns(0);
  if (shortest === null && stated.outliers?.columns.length) {
    const outliers = { ...stated.outliers, columns: stated.outliers.columns.slice(0, -1) };
    return describedOffer(mapping, { ...stated, rounding, outliers }, reservedBytes);
  }
  if (shortest === null && stated.extent?.coveredPercent !== undefined) {
    // Data that is already on sale may leave no room for the covered share, and must still be sellable.
    const { coveredPercent: _, ...extent } = stated.extent;
    return describedOffer(mapping, { ...stated, extent, rounding }, reservedBytes);
  }
  return shortest && withColumns(PUBLISHED_JSON_BYTES_MAX - reservedBytes - utf8(shortest).length);
}

/** Parses the unproved fields from an offer's JSON description. A missing or malformed field becomes null. */
export function statedIn(description: string): Stated {
  const nothing = { terms: null, extent: null, rounding: null };
  return statedShape.catch(nothing).parse(tryParseJson(description));
}

/**
 * The price for which the owner made an offer. The market binds an offer only to the request's id. After a restore of the network, a buyer
 * could therefore publish that id again with a lower price, and replay the offer (L11 in docs/spec/recovery.md#after-a-restore-of-the-network).
 */
export interface StatedPrice {
  readonly price: string;
  readonly exclusiveUntil?: string;
}

export function statedPrice({ price, exclusiveUntil }: Pick<RequestTerms, 'price' | 'exclusiveUntil'>): StatedPrice {
  return { price: String(price), ...(exclusiveUntil > 0n && { exclusiveUntil: String(exclusiveUntil) }) };
}

/**
 * Whether the price and the exclusive period in an offer's description equal the request's.
 * An offer that states no price always passes.
 */
export function matchesStatedPrice(offerDescription: string, terms: RequestTerms): boolean {
  const stated: Record<string, unknown> = Object(tryParseJson(offerDescription));
  const { price, exclusiveUntil } = statedPrice(terms);
  return stated.price === undefined || (stated.price === price && stated.exclusiveUntil === exclusiveUntil);
}

/** Reads an offer and its request from the chain, and throws unless their prices match. @throws AppError `OFFER_OTHER_PRICE` */
export async function requireStatedPrice(
  trade: Pick<TradeReader, 'request' | 'publishedOffer'>,
  { offerId, requestId }: Pick<TradeOffer, 'offerId' | 'requestId'>,
): Promise<void> {
  const { words } = await trade.publishedOffer(offerId);
  const request = await trade.request(requestId);
  assert(request !== null, 'an offer must answer a request');
  if (matchesStatedPrice(words, request)) return;
  throw new AppError('OFFER_OTHER_PRICE', {
    what: 'The offer does not match the request: the owner made it for another price, or for another period of exclusive use.',
    consequence:
      'Nobody gets the key to the offered data. If the offer was already bought, the locked price goes back to the buyer after 7 days.',
    remedy: 'Do not buy or confirm this offer. Tell the operator of the network.',
  });
}

/** One character for each possible number of decimal places, from -11 to 27. */
const marks = 'kjihgfedcba0123456789ABCDEFGHIJKLMNOPQR';
const EXACT = '-';

export function roundingOf(columns: readonly Column[]): StatedRounding {
  const position = columns.findIndex(({ kind, rounded }) => kind === 'time' && rounded);
  const time = columns[position];
  return {
    count: columns.filter(({ rounded }) => rounded).length,
    time: time === undefined ? null : { position, decimals: time.decimals },
    columns: columns
      .slice(0, columns.findLastIndex(({ rounded }) => rounded) + 1)
      .map(({ rounded, decimals }) => (rounded ? marks[decimals - decimalsOf.number[0]] : EXACT))
      .join(''),
  };
}

/** Maps the position of each rounded column that the offer lists to its decimal places. */
export function listedIn({ columns, time }: StatedRounding): Map<number, number> {
  const listed = [...columns].flatMap((mark, position) =>
    mark === EXACT ? [] : [[position, marks.indexOf(mark) + decimalsOf.number[0]] as const],
  );
  return new Map(time === null ? listed : [...listed, [time.position, time.decimals]]);
}

/**
 * Returns the delivered columns that are rounded although the offer did not say so, or more coarsely than it said.
 * `proved` has the positions of the requested columns, whose rounding is part of the proof.
 */
export function concealedIn(stated: StatedRounding | null, proved: readonly number[], columns: readonly Column[]): Column[] {
  const listed = stated === null ? new Map<number, number>() : listedIn(stated);
  // If the offer had no room to list all columns, we accept rounding in the unlisted ones as long as the stated count is high enough.
  const isCounted = stated !== null && stated.count >= roundingOf(columns).count;
  return columns.filter(({ kind, rounded, decimals }, position) => {
    if (!rounded || proved.includes(position)) return false;
    if (kind === 'time') return (stated?.time?.decimals ?? Number.POSITIVE_INFINITY) > decimals;
    const announced = listed.get(position);
    return announced === undefined ? !(isCounted && position >= stated.columns.length) : announced > decimals;
  });
}
