/** Compares an owner's datasets, offers, listings and deletions with the restored chain. */

import { type DatasetWork, datasetDocument } from '../../../../sharing/dataset-record.ts';
import { marketOutcomes } from '../../../../sharing/trade/market.ts';
import { type SaleWork, saleDocument, saleFacts } from '../../../../sharing/trade/offer-workflow.ts';
import { allDeletions, saveDeletion } from '../../data/datasets/deletion-records.ts';
import { feedDocument } from '../../selling/feeds/records.ts';
import { markListingsUnsent } from '../../selling/listings/own-listings.ts';
import { sales } from '../../selling/offers/offers.ts';
import { isDraft } from '../../selling/offers/withdrawal.ts';
import type { Comparison } from './comparison.ts';

export async function compareOwned(comparison: Comparison): Promise<void> {
  const { home, chain, loss, report, writes } = comparison;
  await compareDatasets(comparison);
  for (const sale of await sales(home)) await compareSale(comparison, sale);
  // The home has sent nothing since the loss. A later offer is a replay, perhaps for a request with another price.
  const open = chain.offers({ owners: home.pseudonyms.map(({ address }) => address), states: ['open'] }).items;
  for (const { offerId, atSeconds } of open) if (atSeconds > loss.blockSeconds) report.unwanted.push(String(offerId));
  for (const deletion of await allDeletions(home))
    writes.push(() => saveDeletion(home.documents, { ...deletion, state: 'deleting', isUnlisted: deletion.ofFeed === true, nodes: [] }));
  writes.push(() => markListingsUnsent(home));
}

async function compareDatasets({ home, chain, report, writes }: Comparison): Promise<void> {
  const { documents } = home;
  let lastKept = 0;
  for (const work of await home.records(datasetDocument)) {
    if (work.version === 1 || !('header' in work) || work.state === 'encrypted') continue;
    const { recordedInBlock, identityKey: _, ...encrypted } = { recordedInBlock: null, identityKey: null, ...work };
    if (chain.recordedSeconds(work.datasetId) !== null) {
      lastKept = Math.max(lastKept, recordedInBlock ?? 0);
      continue;
    }
    const earlier: DatasetWork = { ...encrypted, state: 'encrypted' };
    report.datasets.push(work.datasetId);
    writes.push(() => documents.save(datasetDocument(work.datasetId), earlier));
  }
  // The numbers of the lost blocks are used again, and a feed must adopt their records (O8).
  const checkedBlock = Math.min(lastKept, report.block);
  for (const feed of await home.records(feedDocument))
    if (feed.checkedBlock > checkedBlock) writes.push(() => documents.save(feedDocument(feed.listingId), { ...feed, checkedBlock }));
}

async function compareSale({ home, chain, report, writes }: Comparison, sale: SaleWork): Promise<void> {
  const { offerId, requestId, datasetId } = sale;
  const state = chain.offer(BigInt(offerId))?.state;
  const known = sale.state === 'ended' ? sale.outcome : undefined;
  if (state !== undefined && state === known) return;
  if (state === undefined || state === 'unsold') {
    // L5: a request with this id may return with other terms, so not even a draft goes on.
    writes.push(() => home.documents.remove(saleDocument(offerId)));
    if (sale.listed !== undefined || known === 'unsold') return;
    const dataset = await home.record(datasetDocument(datasetId));
    if (dataset !== undefined) report.offers.push({ requestId, datasetId, name: dataset.name });
    return;
  }
  // A draft without a grant was meant to replace an offer that the user had taken back.
  const wasTakenBack = known === 'unsold' || (isDraft(sale) && sale.state !== 'granted');
  if (state === 'open' && wasTakenBack) report.unwanted.push(offerId);
  if (sale.state === 'offered') return;
  const outcome = marketOutcomes.find((each) => each === state);
  const next: SaleWork = outcome === undefined ? { ...saleFacts(sale), state: 'offered' } : { ...saleFacts(sale), state: 'ended', outcome };
  writes.push(() => home.documents.save(saleDocument(offerId), next));
}
