/**
 * The format of the field `delivery` in an offer's description. The chain's index reads the period from it, and an owner's home stores it.
 * core/features/listings/rules/delivery.ts creates the claim, and checks a table against it.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';

export const DELIVERY_VERSION = 1;
/** The largest unpacked size of a period. An owner's program sells no larger one, and the judges enforce the limit. */
export const DELIVERY_BYTES_MAX = 256 * 2 ** 20;
/** What an offer claims about the period of a feed that it sells (docs/spec/subscriptions.md#deliveries). */
export const deliverySchema = z.object({
  version: z.literal(DELIVERY_VERSION),
  listing: hexOfLength(32),
  period: z.int().min(0),
  /** Unix milliseconds. The period holds `from`, but not `to`. */
  from: z.int(),
  to: z.int(),
  columns: hexOfLength(32),
  /**
   * The unit of each listed column.
   * The hash in `columns` cannot be checked without them, because the table stores no unit for a column without readings.
   */
  units: z.array(z.string().max(100)).max(COLUMNS_MAX),
});
/** The field `delivery` of an offer's description. */
export type Delivery = z.infer<typeof deliverySchema>;
/** The part of that claim which a buyer stores. */
export const deliveredPeriod = deliverySchema.pick({ listing: true, period: true, from: true, to: true });

/** Reads the claim in an offer's description. Returns null if there is none that this program can check. */
export function deliveryIn(description: string): Delivery | null {
  return deliverySchema.safeParse(Object(tryParseJson(description)).delivery).data ?? null;
}
