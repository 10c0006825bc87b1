/**
 * One step of the reconciliation, which runs after the network was restored from a backup and the chain has lost its newest blocks
 * (docs/spec/recovery.md). It compares a buyer's purchases with the restored chain, and finds those whose payment was lost.
 * The corrections are collected in `writes`, and applied later. Received data is never removed.
 * A home is the folder with a member's keys and data. The field `words` is the published JSON description of a request or an offer.
 */

import { hasPassedCheck } from '../../../features/listings/orders/automatic-purchase.ts';
import { orderDocument } from '../../../features/listings/orders/record.ts';
import { type LostPayment, saveLostPayment } from '../../../features/listings/purchases/lost-payments.ts';
import { FREE_WEI, orderIn } from '../../../features/listings/rules/order.ts';
import { subscriptionDocument } from '../../../features/subscriptions/record.ts';
import { archiveOf } from '../../../platform/home/archive.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { jobDocument, loadJobs, saveJob } from '../../../platform/member/work/agenda/stored-jobs.ts';
import { hasDocument, removeRecord } from '../../../platform/rules/documents/documents.ts';
import { marketOutcomes } from '../../../platform/rules/market/market.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import { loadOrigin } from '../../../trade/buyer/origin.ts';
import { loadAllPurchases } from '../../../trade/buyer/purchases.ts';
import { type BoughtWork, boughtDocument } from '../../../trade/rules/purchase-workflow.ts';
import { requestDocument, requirementOf } from '../../../trade/rules/request-workflow.ts';
import type { Comparison } from './report.ts';

export async function comparePurchases(comparison: Comparison): Promise<void> {
  const { home, chain, writes } = comparison;
  const { documents } = home;
  // Remove the jobs of offers that are not bought on this chain, because a stored decision to buy could now apply to another offer with the
  // same id (rule L5). Unreadable jobs are ignored here, since the job queue reports them when it opens.
  for (const job of await loadJobs(documents, () => undefined))
    if (job.kind === 'purchase' && !['sold', 'paid'].includes(chain.offer(BigInt(job.id))?.state ?? 'none'))
      writes.push(() => documents.remove(jobDocument(job)));

  // Reopen the archived purchases whose payment is missing or has another time on the chain.
  // A repeated payment has a new time, even if the purchase's record is unchanged.
  const archive = archiveOf(home.home);
  const outdated = archive.newest({}).filter(({ offerId, seconds }) => {
    const offer = chain.offer(BigInt(offerId));
    return offer?.state !== 'paid' || Number(offer.dueAt) !== seconds;
  });
  writes.push(async () => void archive.reopen(outdated.map(({ offerId }) => offerId)));
  for (const work of await loadAllPurchases(home)) await comparePurchase(comparison, work);
}

async function comparePurchase({ home, chain, loss, report, writes }: Comparison, work: BoughtWork): Promise<void> {
  const { documents } = home;
  const { version, offerId, requestId, datasetId, pseudonymIndex, keyDelivery } = work;
  const baseFields = { version, offerId, requestId, datasetId, pseudonymIndex };
  const save = (next: BoughtWork) => writes.push(() => documents.save(boughtDocument(offerId), next));
  const state = chain.offer(BigInt(offerId))?.state ?? 'none';
  const storedOutcome = work.state === 'ended' ? work.outcome : undefined;
  const isBought = state === 'sold' || state === 'paid';
  if (state === storedOutcome || (isBought && (work.state === 'received' || work.state === 'refused'))) return;

  const hasData = hasReceived(home, offerId);
  const isOwed =
    storedOutcome === 'paid' ? hasPassedCheck(work) : hasData && !isBought && (work.state === 'opened' || work.state === 'received');
  if (isOwed) {
    const payment = await lostPaymentOf(home, chain, work, hasData);
    report.purchases.push(offerId);
    // A lost key trade is replaced by the trade of another dataset, so its entry would never be cleared.
    const request = (await home.record(requestDocument(requestId))) ?? chain.request(requestId);
    const isKeyTrade = payment.delivery === null && orderIn(request?.words ?? '')?.channel !== undefined;
    if (!isKeyTrade) writes.push(() => saveLostPayment(home, payment));
  }

  // The price is still locked on the chain, so only the buyer's confirmation was lost. A later step sends it again.
  if (state === 'sold' && isOwed) return;
  if (state === 'sold' || (state === 'paid' && !hasPassedCheck(work))) {
    // The purchase starts again, because the stored header (the dataset's encrypted key) may belong to a different record with the same
    // dataset id.
    const decided = { accept: false, confirm: false };
    const job = { kind: 'purchase', id: offerId, paused: false, decided, sinceMs: Math.floor(loss.foundAtMs) } as const;
    if (!(await hasDocument(documents, jobDocument(job)))) writes.push(() => saveJob(documents, job));
    save({ ...baseFields, state: 'found' });
    return;
  }

  // An offer that has ended unsold can be bought again.
  const outcome = marketOutcomes.find((each) => each === state) ?? 'unsold';
  const received = hasPassedCheck(work) || isOwed;
  if (received || hasData || outcome !== 'unsold')
    save({ ...baseFields, state: 'ended', outcome, received, ...(keyDelivery && { keyDelivery }) });
  else writes.push(() => removeRecord(documents, boughtDocument(offerId)));
}

/** Describes a payment that the chain has lost, so the buyer can see what it still owes. */
async function lostPaymentOf(home: LocalHome, chain: Comparison['chain'], work: BoughtWork, hasData: boolean): Promise<LostPayment> {
  const { offerId, requestId, datasetId, pseudonymIndex } = work;
  const origin = await loadOrigin(home, offerId);
  const request = await home.record(requestDocument(requestId));
  const listingId = origin?.delivery?.listing ?? orderIn(request?.words ?? '')?.listing ?? null;
  const accepted = [...(await home.records(subscriptionDocument)), ...(await home.records(orderDocument))];
  const requirement = request && requirementOf(request);
  const listed = accepted.find(({ listing }) => listing.listingId === listingId);
  // The home lacks the request if another computer made it, so we try the chain next.
  // A sealed (end-to-end encrypted) listing is always free.
  const price = request?.terms.price ?? chain.request(requestId)?.price ?? (listed?.listing.sealedData && FREE_WEI);
  return {
    version: 1,
    offerId,
    datasetId,
    pseudonymIndex,
    listingId,
    title: listed?.listing.title ?? requirement?.title ?? requirement?.slots.map(({ asks }) => asks).join(', ') ?? '',
    owner: origin?.owner ?? null,
    price: price === undefined ? null : String(price),
    delivery: origin?.delivery ?? null,
    isDeleted: !hasData,
  };
}
