/** Chooses what a restore fetches before the home is usable (docs/spec/restore.md). All lists are oldest first. */
import { createChainHistory, type RecordedDataset } from '../../../adapters/chain/chain-history.ts';
import { subjectOf } from '../../../adapters/chain/index/row-codec.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { IndexedOffer } from '../../../sharing/chain-index.ts';
import { KEPT_SECONDS, marketOutcomes } from '../../../sharing/trade/market.ts';
import type { TradingHome } from '../home/ports.ts';
import { keptListings, newestOf } from '../listings/own.ts';
import { lackingAmong } from './backlog.ts';

/** A pseudonym with at most this many datasets and trades is restored whole. */
export const shortHistory = 100;
/** The newest datasets may have this size on average. */
const DATASET_BYTES = 1_000_000;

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

/** Background work can need these datasets at any moment. The index does not know which offers of version 1 have ended. */
async function datasetsInUse(home: TradingHome, owner: Hex): Promise<Set<unknown>> {
  const { index } = home;
  const listings = (await keptListings(home)).map(newestOf).filter(({ ended }) => !ended);
  const { items } = await index.offers({ owners: [owner], states: ['open', 'sold'] });
  const olderIds = await createChainHistory(index).offersMade(owner);
  const older = await index.read((tables) => olderIds.flatMap((offerId) => tables.item('firstOffer', subjectOf(offerId)) ?? []));
  return new Set([...listings, ...items, ...older].map(({ datasetId }) => datasetId));
}

export async function firstSales({ index }: TradingHome, owner: Hex, newest: number): Promise<bigint[]> {
  const running = await index.offers({ owners: [owner], states: ['open', 'sold'] });
  const ended = await index.offers({ owners: [owner], states: marketOutcomes }, pageOf(newest));
  return idsOf([...running.items, ...ended.items]);
}

/** Includes every purchase that the storage nodes still serve, because its data would otherwise be lost. */
export async function firstPurchases({ index, trade }: TradingHome, buyer: Hex, newest: number): Promise<bigint[]> {
  const since = Number((await trade.timeSeconds()) - KEPT_SECONDS);
  const running = await index.offers({ buyers: [buyer], states: ['sold'] });
  const served = await index.read((tables) => tables.newestPaid('from', buyer, Infinity, [since, Number.MAX_SAFE_INTEGER]));
  const ended = await index.offers({ buyers: [buyer], states: ['paid', 'at-fault', 'no-verdict'] }, pageOf(newest));
  return idsOf([...running.items, ...served, ...ended.items]);
}

function pageOf(limit: number) {
  return Number.isFinite(limit) ? { limit } : {};
}

function idsOf(offers: readonly IndexedOffer[]): bigint[] {
  return [...new Set(offers.toSorted((left, right) => left.blockNumber - right.blockNumber).map(({ offerId }) => offerId))];
}
