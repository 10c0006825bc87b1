/**
 * One step of the reconciliation, which runs after the network was restored from a backup and the chain has lost its newest blocks
 * (docs/spec/recovery.md). It compares an owner's datasets, offers, listings and deletions with the restored chain.
 * The owner's records are in its home, the folder with its keys and data.
 * Nothing is written here: the corrections are collected in `writes`, and the lost or unwanted items in `report`.
 */

import { feedDocument } from '../../../features/feeds/selling/records.ts';
import { markListingsUnsent } from '../../../features/listings/selling/own-listings.ts';
import { marketOutcomes } from '../../../platform/rules/market/market.ts';
import { allDeletions, saveDeletion } from '../../../trade/datasets/deletion-records.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { type DatasetWork, datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { commonSaleFields, isDraft, type SaleWork, saleDocument } from '../../../trade/rules/sale-record.ts';
import type { Comparison } from './report.ts';

export async function compareOwned(comparison: Comparison): Promise<void> {
  const { home, chain, loss, report, writes } = comparison;
  await compareDatasets(comparison);
  for (const sale of await sales(home)) await compareSale(comparison, sale);

  // The member has sent no transaction since the blocks were lost. An offer that appeared after the loss must therefore come from an old
  // transaction that somebody has replayed, perhaps for a request with another price.
  const open = chain.offers({ owners: home.pseudonyms.map(({ address }) => address), states: ['open'] }).items;
  for (const { offerId, atSeconds } of open) if (atSeconds > loss.blockSeconds) report.unwanted.push(String(offerId));

  for (const deletion of await allDeletions(home))
    writes.push(() => saveDeletion(home.documents, { ...deletion, state: 'deleting', isUnlisted: deletion.ofFeed === true, nodes: [] }));
  writes.push(() => markListingsUnsent(home));
}

async function compareDatasets({ home, chain, report, writes }: Comparison): Promise<void> {
  const { documents } = home;
  let lastSurvivingBlock = 0;
  for (const work of await home.records(datasetDocument)) {
    if (work.version === 1 || !('header' in work) || work.state === 'encrypted') continue;
    const { recordedInBlock, identityKey: _, ...encrypted } = { recordedInBlock: null, identityKey: null, ...work };
    if (chain.recordedSeconds(work.datasetId) !== null) {
      lastSurvivingBlock = Math.max(lastSurvivingBlock, recordedInBlock ?? 0);
      continue;
    }
    const earlier: DatasetWork = { ...encrypted, state: 'encrypted' };
    report.datasets.push(work.datasetId);
    writes.push(() => documents.save(datasetDocument(work.datasetId), earlier));
  }

  // A feed (a series of datasets from one machine) remembers up to which block it has searched for its records.
  // The restored chain reuses the numbers of the lost blocks, so the feed must search those blocks again (rule O8).
  const checkedBlock = Math.min(lastSurvivingBlock, report.block);
  for (const feed of await home.records(feedDocument))
    if (feed.checkedBlock > checkedBlock) writes.push(() => documents.save(feedDocument(feed.listingId), { ...feed, checkedBlock }));
}

async function compareSale({ home, chain, report, writes }: Comparison, sale: SaleWork): Promise<void> {
  const { offerId, requestId, datasetId } = sale;
  const state = chain.offer(BigInt(offerId))?.state;
  const storedOutcome = sale.state === 'ended' ? sale.outcome : undefined;
  if (state !== undefined && state === storedOutcome) return;
  if (state === undefined || state === 'unsold') {
    // A lost request may be published again with the same id but other terms, so even a draft of an offer is removed (rule L5).
    writes.push(() => home.documents.remove(saleDocument(offerId)));
    if (sale.listed !== undefined || storedOutcome === 'unsold') return;
    const dataset = await home.record(datasetDocument(datasetId));
    if (dataset !== undefined) report.offers.push({ requestId, datasetId, name: dataset.name });
    return;
  }

  // If the chain has the offer while the home has only an early draft, that draft was meant to replace an offer that the user had
  // withdrawn.
  const wasWithdrawn = storedOutcome === 'unsold' || (isDraft(sale) && sale.state !== 'granted');
  if (state === 'open' && wasWithdrawn) report.unwanted.push(offerId);
  if (sale.state === 'offered') return;
  const outcome = marketOutcomes.find((each) => each === state);
  const next: SaleWork =
    outcome === undefined ? { ...commonSaleFields(sale), state: 'offered' } : { ...commonSaleFields(sale), state: 'ended', outcome };
  writes.push(() => home.documents.save(saleDocument(offerId), next));
}
