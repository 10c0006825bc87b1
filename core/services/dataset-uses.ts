/**
 * Finds conflicts between a new offer and the user's earlier offers. Two offers of one dataset conflict if either offer is exclusive.
 * Datasets that were imported from the same file count as one dataset.
 */
import type { Hex } from '../base/bytes.ts';
import { tradeOfferId } from '../proofs/conditions/identifiers.ts';
import { type ExclusiveConflict, exclusiveConflict } from '../sharing/trade/exclusivity.ts';
import type { DatasetUse, TradeRequest } from '../sharing/trade/market.ts';
import { jointUse } from '../sharing/trade/markets.ts';
import { datasets } from './datasets.ts';
import type { Participant } from './participant.ts';
import { sales } from './selling.ts';

/** Returns the conflict that prevents offering the dataset at time `now`, or null. An offer does not conflict with itself. */
export type ConflictFinder = (request: TradeRequest, datasetId: Hex, now: bigint) => ExclusiveConflict | null;

/**
 * Creates a {@link ConflictFinder}. Queries the market in advance, once for each dataset that the user has offered.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function conflictFinder(participant: Participant): Promise<ConflictFinder> {
  const all = await sales(participant);
  const offered = new Set(all.map(({ datasetId }) => datasetId));
  const made = new Set(all.filter((sale) => sale.state !== 'ended' || sale.outcome !== 'unsold').map(({ offerId }) => offerId));
  const uses = new Map<Hex, DatasetUse>();
  for (const copies of offered.size === 0 ? [] : await datasetsByFile(participant)) {
    const use = jointUse(await Promise.all(copies.filter((copy) => offered.has(copy)).map((copy) => participant.trade.usageOf(copy))));
    for (const copy of copies) uses.set(copy, use);
  }
  return (request, datasetId, now) => {
    const use = uses.get(datasetId);
    const conflict = use === undefined ? null : exclusiveConflict(use, request, now);
    return conflict === null || made.has(String(tradeOfferId(request.requestId, datasetId))) ? null : conflict;
  };
}

async function datasetsByFile(participant: Participant): Promise<Hex[][]> {
  const tables = await participant.tables;
  const ids = (await datasets(participant)).filter(({ version }) => version === 2).map(({ datasetId }) => datasetId);
  // Datasets are grouped by their source file. A damaged dataset forms its own group, because its source file is unknown.
  // The matcher (matcher.ts) reports such a dataset as unreadable.
  const documents = await Promise.allSettled(ids.map((datasetId) => tables.document(datasetId)));
  const files = documents.map((document) => (document.status === 'fulfilled' ? document.value.original?.sha256 : undefined));
  return [...Map.groupBy(ids, (datasetId, place) => files[place] ?? datasetId).values()];
}
