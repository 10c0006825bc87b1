/**
 * Finds the member's pseudonyms that have too many paid sales to hold in memory. Feeds sell each period separately, which can add up to a
 * million sales a year. For these *large sellers*, lists of trades and payments let the chain index compute totals and pages.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';

const SALES_IN_MEMORY_MAX = 1000;

/**
 * Returns the addresses of the large sellers. A pseudonym with offers on the first market is never included, because
 * the index counts those payments but cannot list them.
 */
export function largeSellers({ pseudonyms }: LocalHome, tables: IndexTables): Hex[] {
  const isLarge = (address: Hex) =>
    tables.prices('to', address).count > SALES_IN_MEMORY_MAX && tables.named('OfferMade', address).length === 0;
  return pseudonyms.map(({ address }) => address).filter(isLarge);
}
