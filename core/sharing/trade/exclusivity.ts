/** The market's rule for a dataset: many buyers or one exclusive buyer, never both. */
import { isPast } from '../terms.ts';
import type { DatasetUse, RequestTerms } from './market.ts';

/** `reserved`: an exclusive offer or sale holds the dataset. `sold` and `offered` only block an exclusive request. */
export type ExclusiveConflict = 'reserved' | 'sold' | 'offered';

/** Why the market would refuse a new offer of the dataset, or null. */
export function exclusiveConflict(use: DatasetUse, request: Pick<RequestTerms, 'exclusiveUntil'>, now: bigint): ExclusiveConflict | null {
  if (!isPast(use.exclusiveUntil, now)) return 'reserved';
  if (request.exclusiveUntil === 0n) return null;
  if (use.sold) return 'sold';
  return use.running > 0 ? 'offered' : null;
}
