/** Implements the market's rule for exclusive sales: a dataset has either many buyers or one exclusive buyer. */
import { isPast } from '../terms.ts';
import type { DatasetUse, RequestTerms } from './market.ts';

/**
 * The reasons for refusing an offer. `reserved` means that the dataset has an exclusive offer or sale. This blocks all new offers.
 * `sold` means that the dataset has been sold before, and `offered` means that it has an offer that has not ended.
 * These two block only exclusive offers.
 */
export type ExclusiveConflict = 'reserved' | 'sold' | 'offered';

/** Returns why the market would refuse a new offer of the dataset, or null if there is no conflict. */
export function exclusiveConflict(use: DatasetUse, request: Pick<RequestTerms, 'exclusiveUntil'>, now: bigint): ExclusiveConflict | null {
  if (!isPast(use.exclusiveUntil, now)) return 'reserved';
  if (request.exclusiveUntil === 0n) return null;
  if (use.sold) return 'sold';
  return use.running > 0 ? 'offered' : null;
}
