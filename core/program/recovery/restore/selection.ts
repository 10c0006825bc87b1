/**
 * Chooses which datasets and sales are fetched first when a home is restored from its recovery phrase (docs/spec/recovery.md).
 * A long history takes a long time to download, so the home becomes usable once it has the newest items and those that are in use.
 * The rest follows later. All lists are oldest first.
 */

import type { Hex } from '../../../base/bytes.ts';
import { newestListing, storedListings } from '../../../features/listings/listing-records.ts';
import { createChainHistory, type RecordedDataset } from '../../../platform/chain/readers/chain-history.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { hexIdsIn } from '../../../platform/rules/documents/documents.ts';
import { marketOutcomes } from '../../../platform/rules/market/market.ts';
import { deletionDocuments } from '../../../trade/datasets/deletion-records.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';

/** How many of a pseudonym's newest datasets are fetched first, by default. */
export const shortHistory = 100;
/** The average size that is allowed for the newest datasets. If they are larger, fewer of them are fetched first. */
const DATASET_BYTES = 1_000_000;

/** Splits an owner's recorded datasets into those to restore now and those that can wait. */
export async function firstDatasets(home: TradingHome, owner: Hex, newest: number): Promise<Record<'now' | 'later', RecordedDataset[]>> {
  const all = await createChainHistory(home.index).records(owner);
  const needed = await datasetsInUse(home, owner);
  let bytes = 0;
  for (const { datasetId } of all.toReversed().slice(0, newest)) {
    bytes += Number((await home.chain.dataRecord(datasetId))?.ciphertextSize ?? 0);
    if (bytes <= newest * DATASET_BYTES) needed.add(datasetId);
  }
  const later = new Set((await lackingAmong(home, all)).filter(({ datasetId }) => !needed.has(datasetId)));
  return { now: all.filter((record) => !later.has(record)), later: [...later] };
}

/** Returns the datasets that the home neither has nor has deleted. Reads no document. */
export async function lackingAmong({ documents }: TradingHome, records: readonly RecordedDataset[]): Promise<RecordedDataset[]> {
  const known = new Set<Hex>();
  for (const family of [datasetDocument, ...Object.values(deletionDocuments)])
    for (const datasetId of await hexIdsIn(documents, family)) known.add(datasetId);
  return records.filter(({ datasetId }) => !known.has(datasetId));
}

/**
 * Returns the datasets of listings, running offers and exclusive sales, because background work and new offers may need them immediately.
 */
async function datasetsInUse(home: TradingHome, owner: Hex): Promise<Set<unknown>> {
  const { index } = home;
  const listings = (await storedListings(home)).map(newestListing).filter(({ ended }) => !ended);
  const { items } = await index.offers({ owners: [owner], states: ['open', 'sold'] });
  const exclusive = await index.offers({ owners: [owner], isExclusive: true, states: ['paid'] });
  return new Set([...listings, ...items, ...exclusive.items].map(({ datasetId }) => datasetId));
}

/**
 * Returns the offers to restore first: all except the ended deliveries of feeds.
 * Ended sales of ordinary datasets are included, because they decide what may be offered again.
 */
export function firstSales({ index }: TradingHome, owner: Hex): Promise<bigint[]> {
  return index.read((tables) => [
    ...tables.offerIds({ owners: [owner], isDelivery: false }),
    ...tables.offerIds({ owners: [owner], isDelivery: true, states: ['open', 'sold'] }),
  ]);
}

/**
 * Returns the ended offers for the deliveries of feeds.
 * A running program keeps no documents for them, so only the restore command fetches them.
 */
export function endedDeliveries({ index }: TradingHome, owner: Hex): Promise<bigint[]> {
  return index.read((tables) => tables.offerIds({ owners: [owner], isDelivery: true, states: marketOutcomes }));
}
