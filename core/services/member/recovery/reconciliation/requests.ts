/** Compares a buyer's requests, orders and subscriptions with the restored chain. */

import { hasReceived } from '../../../../adapters/datasets/received-files.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { tradeRequestId } from '../../../../proofs/conditions/identifiers.ts';
import { orderIn } from '../../../../sharing/listings/order.ts';
import { type RequestWork, requestDocument } from '../../../../sharing/trade/request-workflow.ts';
import { hasPassedCheck } from '../../buying/orders/automatic-purchase.ts';
import { type OrderRecord, orderDocument, requestsOf } from '../../buying/orders/record.ts';
import { unarchivedPurchases } from '../../buying/purchases/purchases.ts';
import { requests } from '../../buying/requests/publish-request.ts';
import { subscriptionDocument } from '../../buying/subscriptions/record.ts';
import type { LocalHome } from '../../home/ports.ts';
import { marketOfRequest } from '../../market/requests/published-requests.ts';
import type { Comparison } from './report.ts';

export async function compareRequests(comparison: Comparison): Promise<void> {
  const all = await requests(comparison.home);
  for (const work of all) compareRequest(comparison, work);
  await compareOrders(comparison, new Map(all.map((work) => [work.requestId, work])));
  await compareSubscriptions(comparison, all);
}

const isClosed = (work: RequestWork | undefined) => work?.state === 'published' && work.isClosed === true;

function factsOf({ version, requestId, salt, pseudonymIndex, buyer, words, terms }: RequestWork) {
  return { version, requestId, salt, pseudonymIndex, buyer, words, terms };
}

/** Returns a lost request as a draft, on the newest market if its own is lost. With the same salt, every copy of the home gets one id. */
function draftOf(home: LocalHome, work: RequestWork): RequestWork {
  const { chain, contracts } = home.network;
  const market = marketOfRequest(home, work) ?? (contracts.tradeMarket as Hex);
  return { ...factsOf(work), state: 'drafted', requestId: tradeRequestId(BigInt(chain.chainId), market, work.buyer, work.salt) };
}

/** A request that the chain has counts as published, because the outbox may have forgotten its step. */
function saveRequest({ home, chain, writes }: Comparison, work: RequestWork): void {
  const publishedInBlock = chain.request(work.requestId)?.blockNumber;
  const next: RequestWork = publishedInBlock === undefined ? work : { ...factsOf(work), state: 'published', publishedInBlock };
  writes.push(() => home.documents.save(requestDocument(work.requestId), next));
}

function compareRequest(comparison: Comparison, work: RequestWork): void {
  const { home, chain, nowSeconds, report, writes } = comparison;
  if (chain.request(work.requestId) !== undefined) {
    if (work.state !== 'published') saveRequest(comparison, work);
    return;
  }

  if (orderIn(work.words) !== null || isClosed(work) || work.terms.deadline <= nowSeconds) return;
  const draft = draftOf(home, work);
  saveRequest(comparison, draft);
  if (work.state === 'published') report.requests.push(draft.requestId);
  if (draft.requestId === work.requestId) return;
  // Received data may name the old request as its origin.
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

/** Stops a subscription whose request was closed, or that a lost one had replaced. The others publish their requests again themselves. */
async function compareSubscriptions({ home, chain, writes }: Comparison, works: readonly RequestWork[]): Promise<void> {
  const idsIn = (some: readonly { readonly words: string }[]) => new Set(some.map(({ words }) => orderIn(words)?.subscription?.id));
  const onChain = idsIn(chain.requests({ buyers: home.pseudonyms.map(({ address }) => address) }).items);
  const closed = idsIn(works.filter(isClosed));
  const all = await home.records(subscriptionDocument);
  for (const record of all.filter(({ isStopped }) => !isStopped)) {
    const { subscriptionId, listing, sinceMs } = record;
    const later = all.filter((other) => other.listing.listingId === listing.listingId && other.sinceMs > sinceMs);
    if (closed.has(subscriptionId) || later.some((other) => !onChain.has(other.subscriptionId)))
      writes.push(() => home.documents.save(subscriptionDocument(subscriptionId), { ...record, isStopped: true }));
  }
}
