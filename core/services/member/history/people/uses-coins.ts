/** Decides whether a member needs to see coins (docs/spec/shares.md#a-member-without-prices). Its balance does not count. */
import type { IndexTables } from '../../../../adapters/chain/index/index-tables.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../../base/coins.ts';
import { whileOnline } from '../../../../sharing/while-online.ts';
import { storedListings } from '../../home/listing-records.ts';
import type { ReadingHome } from '../../home/ports.ts';
import { ownAddresses } from '../../membership/delegates/records.ts';

/** The index's totals cover all paid trades. Running and unpaid trades are searched among this many of the newest. */
const NEWEST = { limit: 100 };

export async function usesCoins(participant: ReadingHome): Promise<boolean> {
  const { network, index } = participant;
  // An external chain takes fees for every step.
  if (network.chain.genesisHash === null) return true;
  const versions = (await storedListings(participant)).flatMap((record) => record.versions);
  if (versions.some(({ listing }) => listing.price !== '0')) return true;
  const own = await ownAddresses(participant);
  if (own.length === 0) return false;
  return whileOnline(() => index.reading(() => index.read((tables) => hasPricedTrade(tables, own)), { orOld: true }), false);
}

function hasPricedTrade(tables: IndexTables, own: readonly Hex[]): boolean {
  const totals = own.flatMap((address) => [tables.prices('to', address), tables.prices('from', address)]);
  if (totals.some(({ count, wei }) => wei > BigInt(count) * PRICE_MIN_WEI)) return true;
  const started = [...tables.requests({ buyers: own }, NEWEST).items, ...tables.offers({ owners: own }, NEWEST).items];
  return started.some(({ price }) => price > PRICE_MIN_WEI);
}
