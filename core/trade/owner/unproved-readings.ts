/**
 * A buyer can demand a zero-knowledge proof of every reading, which takes long, but is needed only once for each column. This file
 * estimates that time for an offer that the owner considers. It also lists the datasets whose readings the background jobs are proving.
 */

import { availableParallelism } from 'node:os';
import type { Hex } from '../../base/bytes.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { tradeTools } from '../../platform/member/home/trade-tools.ts';
import type { Agenda } from '../../platform/member/work/agenda/agenda.ts';
import { whileOnline } from '../../platform/member/work/member-context.ts';
import type { TradeRequest } from '../../platform/rules/market/market.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { provingSeconds } from '../../proofs/conditions/proving-time.ts';
import { datasets, requireDataset } from '../datasets/datasets.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import { isPlainDataset, type ReadyDataset } from '../rules/datasets/dataset-record.ts';
import { sales } from './offers.ts';

/** The table of an offer. `datasetId` is null for a part that is not made yet. `positions` are the columns that answer the request. */
interface Offered {
  readonly datasetId: Hex | null;
  readonly rows: number;
  readonly columns: readonly Pick<Column, 'kind'>[];
  readonly positions: readonly number[];
}

/**
 * Estimates how many seconds this computer needs to prove an offer's readings.
 * While the chain is unreachable, no column counts as already proved.
 */
export async function provingSecondsFor(
  openHome: TradingHome,
  request: TradeRequest,
  offered: Offered,
  options: TransferOptions,
): Promise<number> {
  if (!request.everyReading) return 0;
  const { datasetId, rows, columns, positions } = offered;
  const dataset = datasetId === null ? undefined : await requireDataset(openHome, datasetId);
  const commitment = dataset?.state === 'ready' ? await (await openHome.tables).commitment(dataset, options) : undefined;
  const { trade } = tradeTools(openHome, {}, request.market);
  let unproved = 0;
  for (const position of new Set(positions)) {
    const content = commitment?.columns[position]?.content;
    const isProved = content !== undefined && (await whileOnline(() => trade.isProved(content), false));
    if (columns[position]?.kind !== 'text' && !isProved) unproved++;
  }
  return provingSeconds(rows, unproved, availableParallelism());
}

/** Lists the datasets whose readings a job is proving or will prove. An entry without `positions` covers all columns. */
export async function readingsBeingProved(
  openHome: ReadingHome,
  agenda: Agenda,
): Promise<{ readonly dataset: ReadyDataset; readonly positions?: readonly number[] }[]> {
  const jobs = agenda.views().flatMap(({ entry, state }) => (entry.paused || state === 'failed' ? [] : entry));
  const wanted: { datasetId: string; positions?: readonly number[] }[] = jobs.flatMap(({ kind, id, decided }) =>
    kind === 'dataset' && decided.prove ? { datasetId: id } : [],
  );
  const offerIds = new Set(jobs.flatMap(({ kind, id }) => (kind === 'offer' ? id : [])));
  for (const { offerId, state, requestId, datasetId, positions } of await sales(openHome)) {
    if (!offerIds.has(offerId) || state === 'offered' || state === 'ended') continue;
    if ((await requirePublishedRequest(openHome, requestId)).request.everyReading) wanted.push({ datasetId, positions });
  }
  const all = await datasets(openHome);
  return wanted.flatMap(({ datasetId, ...columns }) => {
    const dataset = all.find((work) => work.datasetId === datasetId);
    // Omit datasets with an inner encryption.
    // Only the offer's own job may prove them, because it first asks the owner's policy.
    return dataset?.state === 'ready' && dataset.version === 2 && isPlainDataset(dataset) ? { dataset, ...columns } : [];
  });
}
