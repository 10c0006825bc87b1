/**
 * Finds out what the user's earlier offers mean for a new one. Two offers of one dataset conflict if either offer is exclusive.
 * Datasets that have rows in common count as one dataset.
 */
import type { Hex } from '../../../base/bytes.ts';
import { type MatchView, matchingVerdicts } from '../../../operations/requests.ts';
import { exclusiveConflict } from '../../../sharing/trade/exclusivity.ts';
import type { DatasetUse, TradeRequest } from '../../../sharing/trade/market.ts';
import { jointUse } from '../../../sharing/trade/markets.ts';
import type { SaleWork } from '../../../sharing/trade/offer-workflow.ts';
import type { Participant } from '../home/participant.ts';
import { whileOnline } from '../member.ts';
import { remembered, revisionsOf } from '../remembered.ts';
import type { DatasetMatch } from '../trade/matcher.ts';
import { sales } from '../trade/selling.ts';
import { datasets } from './datasets.ts';
import { fileDatasets, sharedRowsFinder } from './shared-rows.ts';

export interface Uses {
  /** Returns whether the user has an offer for the request, of any dataset or of this one. An offer that ended unsold does not count. */
  hasOffer(requestId: Hex, datasetId?: Hex): boolean;
  /**
   * Returns the matcher's verdict, unless an earlier offer stands in the way at the time `now`.
   * The verdict is `answered` if the dataset is offered or sold for the request, or if it lacks a unit and its copy is.
   */
  verdictOf(request: TradeRequest, datasetId: Hex, match: DatasetMatch, now: bigint): MatchView['verdict'];
}

const uses = remembered<Uses>();

/** Returns the same object until the user's offers or datasets change. Works offline. */
export async function usesOf(participant: Participant): Promise<Uses> {
  const all = await sales(participant);
  return uses(participant, [all, await datasets(participant), revisionsOf(participant).own], () => readUses(participant, all));
}

async function readUses(participant: Participant, all: readonly SaleWork[]): Promise<Uses> {
  const made = Map.groupBy(
    all.filter((sale) => sale.state !== 'ended' || sale.outcome !== 'unsold'),
    ({ requestId }) => requestId,
  );
  const files = new Map((made.size === 0 ? [] : await fileDatasets(participant)).map(({ datasetId, file }) => [datasetId, file.sha256]));
  const jointUseOf = await jointUseFinder(participant, new Set(all.map(({ datasetId }) => datasetId)));
  return {
    hasOffer: (requestId, datasetId) =>
      made.get(requestId)?.some((sale) => datasetId === undefined || sale.datasetId === datasetId) ?? false,
    verdictOf: (request, datasetId, { verdict }, now) => {
      const offers = made.get(request.requestId) ?? [];
      const file = verdict === 'no-unit' ? files.get(datasetId) : undefined;
      const isSame = (offered: Hex) => offered === datasetId || (file !== undefined && files.get(offered) === file);
      if (offers.some((sale) => (sale.state === 'offered' || sale.state === 'ended') && isSame(sale.datasetId))) return 'answered';
      // An offer that is being prepared does not conflict with itself.
      if (!matchingVerdicts.includes(verdict) || offers.some((sale) => sale.datasetId === datasetId)) return verdict;
      return exclusiveConflict(jointUseOf(datasetId), request, now) ?? verdict;
    },
  };
}

/** Returns a function that sums up the offers of a dataset and of all datasets that have rows in common with it. */
async function jointUseFinder(participant: Participant, offered: ReadonlySet<Hex>): Promise<(datasetId: Hex) => DatasetUse> {
  const single = new Map<Hex, DatasetUse>();
  await whileOnline(async () => {
    for (const datasetId of offered) single.set(datasetId, await participant.trade.usageOf(datasetId));
  }, undefined);
  const sharingRows = single.size === 0 ? () => [] : await sharedRowsFinder(participant);
  const joint = new Map<Hex, DatasetUse>();
  return (datasetId) => {
    const use = joint.get(datasetId) ?? jointUse(sharingRows(datasetId).flatMap((each) => single.get(each) ?? []));
    joint.set(datasetId, use);
    return use;
  };
}
