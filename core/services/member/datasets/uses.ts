/**
 * Finds conflicts between a new offer and the user's earlier offers. Two offers of one dataset conflict if either offer is exclusive.
 * Datasets that have rows in common count as one dataset.
 */
import type { Hex } from '../../../base/bytes.ts';
import { tradeOfferId } from '../../../proofs/conditions/identifiers.ts';
import { type ExclusiveConflict, exclusiveConflict } from '../../../sharing/trade/exclusivity.ts';
import type { DatasetUse, TradeRequest } from '../../../sharing/trade/market.ts';
import { jointUse } from '../../../sharing/trade/markets.ts';
import type { Participant } from '../home/participant.ts';
import type { DatasetMatch } from '../trade/matcher.ts';
import { sales } from '../trade/selling.ts';
import { fileDatasets, sharedRowsFinder } from './shared-rows.ts';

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
  if (offered.size === 0) return () => null;
  const uses = new Map<Hex, DatasetUse>(
    await Promise.all([...offered].map(async (id) => [id, await participant.trade.usageOf(id)] as const)),
  );
  const sharingRows = await sharedRowsFinder(participant);
  return (request, datasetId, now) => {
    const conflict = exclusiveConflict(jointUse(sharingRows(datasetId).flatMap((each) => uses.get(each) ?? [])), request, now);
    return made.has(String(tradeOfferId(request.requestId, datasetId))) ? null : conflict;
  };
}

/**
 * Returns a function that says whether a match needs no further offer. That is so if the dataset is offered or sold for the request.
 * It is also so if the dataset lacks a unit, and its copy is offered or sold instead. Works offline.
 */
export async function answerFinder(participant: Participant): Promise<(requestId: Hex, match: DatasetMatch) => boolean> {
  const made = (await sales(participant)).filter((sale) => (sale.state === 'ended' ? sale.outcome !== 'unsold' : sale.state === 'offered'));
  const files = new Map((made.length === 0 ? [] : await fileDatasets(participant)).map(({ datasetId, file }) => [datasetId, file.sha256]));
  return (requestId, { datasetId, verdict }) => {
    const file = verdict === 'no-unit' ? files.get(datasetId) : undefined;
    const isSame = (offered: Hex) => offered === datasetId || (file !== undefined && files.get(offered) === file);
    return made.some((sale) => sale.requestId === requestId && isSame(sale.datasetId));
  };
}
