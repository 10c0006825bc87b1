/** Finds the pseudonyms whose paid sales are too many for memory, so the index sums and pages them. Feeds can sell a million a year. */
import type { IndexTables } from '../../../../adapters/chain/index/index-tables.ts';
import type { Hex } from '../../../../base/bytes.ts';
import type { LocalHome } from '../../home/ports.ts';

const SALES_IN_MEMORY_MAX = 1000;

/** Leaves out a pseudonym with offers of version 1, because the index counts their payments and cannot list them. */
export function largeSellers({ pseudonyms }: LocalHome, tables: IndexTables): Hex[] {
  const isLarge = (address: Hex) =>
    tables.prices('to', address).count > SALES_IN_MEMORY_MAX && tables.named('OfferMade', address).length === 0;
  return pseudonyms.map(({ address }) => address).filter(isLarge);
}
