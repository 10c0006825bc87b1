/**
 * Decides whether the app should show coins to a member. A member who only shares data for free never needs them.
 * So coins are shown only if the member has a listing, request or trade with a price, or if the chain charges fees.
 * Merely having a balance does not count (docs/spec/shares.md#a-member-without-prices).
 */

import type { Hex } from '../../../base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../base/coins.ts';
import { storedListings } from '../../../features/listings/listing-records.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { ReadingHome } from '../../../platform/member/home/ports.ts';
import { ownAddresses } from '../../../platform/member/membership/delegate-records.ts';
import { whileOnline } from '../../../platform/rules/chain/while-online.ts';

/**
 * How many of the newest requests and offers are searched for a price.
 * This is only for running and unpaid trades, because the index's totals cover all paid ones.
 */
const NEWEST = { limit: 100 };

export async function usesCoins(openHome: ReadingHome): Promise<boolean> {
  const { network, index } = openHome;
  // An external chain takes fees for every step.
  if (network.chain.genesisHash === null) return true;
  const versions = (await storedListings(openHome)).flatMap((record) => record.versions);
  if (versions.some(({ listing }) => listing.price !== '0')) return true;
  const own = await ownAddresses(openHome);
  if (own.length === 0) return false;
  return whileOnline(() => index.reading(() => index.read((tables) => hasPricedTrade(tables, own)), { orOld: true }), false);
}

/** Whether these accounts have a trade above the market's minimum price, which stands for "free". */
function hasPricedTrade(tables: IndexTables, own: readonly Hex[]): boolean {
  const totals = own.flatMap((address) => [tables.prices('to', address), tables.prices('from', address)]);
  if (totals.some(({ count, wei }) => wei > BigInt(count) * PRICE_MIN_WEI)) return true;
  const started = [...tables.requests({ buyers: own }, NEWEST).items, ...tables.offers({ owners: own }, NEWEST).items];
  return started.some(({ price }) => price > PRICE_MIN_WEI);
}
