/**
 * Besides what it proves, an offer's JSON description has fields that the owner merely states: the hash of the terms of use, the number of
 * rows and the time range, the rounding, and the removed outliers. This file writes and parses those fields (docs/spec/catalogue.md).
 */

import { z } from 'zod';
import { type Hex, utf8 } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { tryParseJson } from '../../base/json.ts';
import { extentShape } from '../../dataset/table/extent.ts';
import type { Delivery } from '../../platform/rules/market/delivery-claim.ts';
import type { PreviewClaim } from '../../platform/rules/market/preview-claim.ts';
import { outliersField } from '../../platform/rules/market/stated-outliers.ts';
import type { Withheld } from '../../platform/rules/market/withheld.ts';
import type { ColumnMapping } from '../../proofs/conditions/column-mapping.ts';
import { PUBLISHED_JSON_BYTES_MAX, serializeForPublishing } from '../../proofs/conditions/requirement.ts';
import type { StatedPrice } from './stated-price.ts';
import { roundingShape, type StatedRounding } from './stated-rounding.ts';

/** The room for the field `seal`, which is added after the proof (seals/sale-facts.ts). */
export const SEAL_BYTES = 269;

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
 * Returns null if the rest is too long for the market.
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
  if (shortest === null && stated.price !== undefined) {
    // Drop the price and the covered share last. Data that is already on sale may leave no room for them, and must still be sellable.
    const { price: _, exclusiveUntil: __, ...rest } = stated;
    const extent = rest.extent && { rows: rest.extent.rows, period: rest.extent.period };
    return describedOffer(mapping, { ...rest, extent, rounding }, reservedBytes);
  }
  return shortest && withColumns(PUBLISHED_JSON_BYTES_MAX - reservedBytes - utf8(shortest).length);
}

/** Parses the unproved fields from an offer's JSON description. A missing or malformed field becomes null. */
export function statedIn(description: string): Stated {
  const nothing = { terms: null, extent: null, rounding: null };
  return statedShape.catch(nothing).parse(tryParseJson(description));
}
