/**
 * A small file can unpack to a huge table, so the check of a sale has a bound (docs/spec/trade.md#the-check).
 * Invariant: the bound follows from the offer's description alone, which the seal's tag covers. So buyer and judge use the same bound,
 * and the operator cannot lower it to cause a complaint.
 */

import { ROWS_MAX } from '../../dataset/table/constants.ts';
import type { SizeBound } from '../../dataset/table/size-limit.ts';
import { DELIVERY_BYTES_MAX, deliveryIn } from '../../platform/rules/market/delivery-claim.ts';
import { statedIn } from './offer-description.ts';

/** Returns the size beyond which the owner of a sale with a price is at fault. */
export function offeredBound(offerText: string): SizeBound {
  const rows = statedIn(offerText).extent?.rows;
  if (deliveryIn(offerText) === null) return { rowsMax: rows ?? ROWS_MAX, bytesMax: Number.MAX_SAFE_INTEGER };
  // A period's buyer checks the stated rows before paying, so an owner must not gain by leaving them out.
  return { rowsMax: rows ?? 0, bytesMax: DELIVERY_BYTES_MAX };
}
