/**
 * One step of the reconciliation, which runs after the network was restored from a backup and the chain has lost its newest blocks
 * (docs/spec/recovery.md). It compares a buyer's requests, orders and subscriptions with the restored chain. A lost request that is
 * still wanted becomes a draft, so it can be published again. The corrections are collected in `writes`, and applied later.
 * An order buys one listed dataset, and a subscription keeps buying new readings.
 * Both publish requests, whose JSON description (`words`) names the listing. A home is the folder with a member's keys and data.
 */

import type { Hex } from '../../../base/bytes.ts';
import { hasPassedCheck } from '../../../features/listings/orders/automatic-purchase.ts';
import { type OrderRecord, orderDocument, requestsOf } from '../../../features/listings/orders/record.ts';
import { orderIn } from '../../../features/listings/rules/order.ts';
import { subscriptionDocument } from '../../../features/subscriptions/record.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { qualityKeysAt } from '../../../platform/rules/network/quality-keys.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import { tradeRequestId } from '../../../proofs/conditions/identifiers.ts';
import { parsePublished } from '../../../proofs/conditions/requirement.ts';
import { unarchivedPurchases } from '../../../trade/buyer/purchases.ts';
import { requests } from '../../../trade/buyer/requests/publish-request.ts';
import { marketOfRequest } from '../../../trade/market/requests/published-requests.ts';
import { type RequestWork, requestDocument } from '../../../trade/rules/request-workflow.ts';
import type { Comparison } from './report.ts';

export async function compareRequests(comparison: Comparison): Promise<void> {
  const all = await requests(comparison.home);
  for (const work of all) compareRequest(comparison, work);
  await compareOrders(comparison, new Map(all.map((work) => [work.requestId, work])));
  await compareSubscriptions(comparison, all);
}

const isClosed = (work: RequestWork | undefined) => work?.state === 'published' && work.isClosed === true;

function baseFieldsOf({ version, requestId, salt, pseudonymIndex, buyer, words, terms }: RequestWork) {
  return { version, requestId, salt, pseudonymIndex, buyer, words, terms };
}

/**
 * Turns a lost request into a draft. If its market was lost too, the draft is for the newest market.
 * The salt is kept, so every copy of the home computes the same request id.
 */
function draftOf(home: LocalHome, work: RequestWork): RequestWork {
  const { chain, contracts } = home.network;
  const market = marketOfRequest(home, work) ?? (contracts.tradeMarket as Hex);
  return { ...baseFieldsOf(work), state: 'drafted', requestId: tradeRequestId(BigInt(chain.chainId), market, work.buyer, work.salt) };
}

/**
 * Queues the write of a request.
 * If the chain has the request, it is saved as published, because the home may no longer remember having sent the transaction.
 */
function saveRequest({ home, chain, writes }: Comparison, work: RequestWork): void {
  const publishedInBlock = chain.request(work.requestId)?.blockNumber;
  const next: RequestWork = publishedInBlock === undefined ? work : { ...baseFieldsOf(work), state: 'published', publishedInBlock };
  writes.push(() => home.documents.save(requestDocument(work.requestId), next));
}

function compareRequest(comparison: Comparison, work: RequestWork): void {
  const { home, chain, nowSeconds, report, writes } = comparison;
  if (chain.request(work.requestId) !== undefined) {
    if (work.state !== 'published') saveRequest(comparison, work);
    return;
  }

  if (orderIn(work.words) !== null || isClosed(work) || work.terms.deadline <= nowSeconds) return;
  // The proofs that this request demands cannot be recorded. Without them, the buyer would get less than it has asked for.
  const testRecords = parsePublished(work.words)?.testRecords;
  if (testRecords !== undefined && qualityKeysAt(home.network, testRecords as Hex) === undefined) {
    if (work.state === 'published') saveRequest(comparison, { ...work, isClosed: true });
    return;
  }

  const draft = draftOf(home, work);
  saveRequest(comparison, draft);
  if (work.state === 'published') report.requests.push(draft.requestId);
  if (draft.requestId === work.requestId) return;
  // Keep a published request under its old id as closed, because received data may name it as its origin.
  if (work.state === 'published') saveRequest(comparison, { ...work, isClosed: true });
  else writes.push(() => home.documents.remove(requestDocument(work.requestId)));
}

async function compareOrders(comparison: Comparison, works: ReadonlyMap<Hex, RequestWork>): Promise<void> {
  const { home, chain, writes } = comparison;
  const orders = await home.records(orderDocument);
  const deleted = (await unarchivedPurchases(home)).filter((work) => hasPassedCheck(work) && !hasReceived(home, work.offerId));
  const save = (order: OrderRecord) => writes.push(() => home.documents.save(orderDocument(order.requestId), order));
  for (const order of orders.filter(({ isCancelled }) => !isCancelled)) {
    const ids = requestsOf(order);
    if (ids.some((requestId) => chain.offers({ requestId, states: ['sold', 'paid'] }).total > 0)) continue;
    const isReplaced = orders.some(({ listing, deadline }) => listing.listingId === order.listing.listingId && deadline > order.deadline);
    if (isReplaced || ids.some((id) => isClosed(works.get(id))) || deleted.some(({ requestId }) => ids.includes(requestId))) {
      save({ ...order, isCancelled: true });
      continue;
    }

    const newest = works.get(ids.at(-1) as Hex);
    if (newest === undefined || chain.request(newest.requestId) !== undefined) continue;
    const draft = draftOf(home, newest);
    saveRequest(comparison, draft);
    if (draft.requestId !== newest.requestId) save({ ...order, successors: [...(order.successors ?? []), draft.requestId] });
  }
}

/**
 * Stops each subscription whose request was closed, or that was replaced by a later subscription that the chain has lost.
 * The remaining subscriptions publish their requests again by themselves.
 */
async function compareSubscriptions({ home, chain, writes }: Comparison, works: readonly RequestWork[]): Promise<void> {
  const subscriptionIdsIn = (some: readonly { readonly words: string }[]) =>
    new Set(some.map(({ words }) => orderIn(words)?.subscription?.id));
  const onChain = subscriptionIdsIn(chain.requests({ buyers: home.pseudonyms.map(({ address }) => address) }).items);
  const closed = subscriptionIdsIn(works.filter(isClosed));
  const all = await home.records(subscriptionDocument);
  for (const record of all.filter(({ isStopped }) => !isStopped)) {
    const { subscriptionId, listing, sinceMs } = record;
    const later = all.filter((other) => other.listing.listingId === listing.listingId && other.sinceMs > sinceMs);
    if (closed.has(subscriptionId) || later.some((other) => !onChain.has(other.subscriptionId)))
      writes.push(() => home.documents.save(subscriptionDocument(subscriptionId), { ...record, isStopped: true }));
  }
}
