/**
 * Rebuilds the local documents of a member's requests, offers and purchases from the chain, when its home (the folder with its keys and
 * data) is restored from the recovery phrase. It covers the current market (version 2).
 * It never publishes, buys or pays, and replaces no existing document. In the results, `known` means that the document already existed.
 */

import { say } from '../../../base/sentence.ts';
import { orderIn } from '../../../features/listings/rules/order.ts';
import type { ChainHistory, PublishedRequest } from '../../../platform/chain/readers/chain-history.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import { type Keyed, type Miss, notRestorable, type Restored } from '../../../platform/rules/documents/restored.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import { marketOutcomes } from '../../../platform/rules/market/market.ts';
import { bindingClaimIn } from '../../../platform/rules/market/preview-claim.ts';
import { readPublishedMapping } from '../../../proofs/conditions/column-mapping.ts';
import { tradeRequestId } from '../../../proofs/conditions/identifiers.ts';
import { promisedTests } from '../../../proofs/quality/promise.ts';
import { loadDeletion } from '../../../trade/datasets/deletion-records.ts';
import { savePreviewSent } from '../../../trade/market/previews/previews.ts';
import { requirePublishedRequest } from '../../../trade/market/requests/published-requests.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { statedIn } from '../../../trade/rules/offer-description.ts';
import { boughtDocument } from '../../../trade/rules/purchase-workflow.ts';
import { requestDocument } from '../../../trade/rules/request-workflow.ts';
import { saleDocument } from '../../../trade/rules/sale-record.ts';
import { advanceBuying } from '../../policies/buyer.ts';

export async function restoreRequest(openHome: OpenHome, history: ChainHistory, { keys, item }: Keyed<PublishedRequest>): Restored {
  const { documents, trade } = openHome;
  const { requestId, blockNumber, transactionHash } = item;
  const name = requestDocument(requestId);
  const known = await documents.load(name);
  if (known !== undefined) return { state: known.state, known: true };

  const { request } = await requirePublishedRequest(openHome, requestId);
  const { chainId, market } = tradeTools(openHome, {}, request.market).deployment;
  const buyer = keys.account.address;
  const salt = await history.saltIn(
    transactionHash,
    (candidate) => tradeRequestId(chainId, market.address, buyer, candidate) === requestId,
  );
  if (salt === null) throw notRestorable(say`The random value (salt) needed to restore this request was not found on the chain.`);

  const { price, deadline, exclusiveUntil, everyReading } = request;
  await documents.save(name, {
    version: 2,
    state: 'published',
    requestId,
    salt,
    pseudonymIndex: keys.index,
    buyer,
    words: await trade.requestDescription(requestId),
    terms: { price: String(price), deadline: Number(deadline), exclusiveUntil: Number(exclusiveUntil), everyReading },
    publishedInBlock: blockNumber,
  });
  return { state: 'published', known: false };
}

/**
 * Rebuilds the document of one of the owner's offers. On the chain, `words` is the offer's JSON description, and `answer` is the hash of
 * the offered columns. `miss` reports what cannot be restored.
 */
export async function restoreSale(openHome: OpenHome, { keys, item }: Keyed<bigint>, miss: Miss): Restored {
  const { documents, trade } = openHome;
  const offerId = String(item);
  const known = await documents.load(saleDocument(offerId));
  if (known !== undefined) return { state: known.state, known: true };

  const offer = await trade.offer(item);
  if (offer === null) throw notRestorable(say`The chain node lists this offer but returns no details for it. Use another chain node.`);
  const { requestId, datasetId, state } = offer;
  const { words, answer } = await trade.publishedOffer(item);
  const { requirement } = await requirePublishedRequest(openHome, requestId);
  const mapping = readPublishedMapping(words, requirement, answer, await loadPoseidon());
  const preview = bindingClaimIn(words)?.level;
  await savePreviewSent(openHome, datasetId, words);

  const listingId = orderIn(await trade.requestDescription(requestId))?.listing;
  const delivery = deliveryIn(words);
  const withTests = listingId !== undefined && promisedTests(words) !== null;
  const listed = listingId && { listingId, terms: statedIn(words).terms, ...(delivery && { delivery }), ...(withTests && { withTests }) };
  const optionalFields = { ...(preview && { preview }), ...(listed && { listed }) };
  const baseFields = { version: 2 as const, offerId, requestId, datasetId, pseudonymIndex: keys.index, ...optionalFields };
  const positions = mapping?.columns.map(({ position }) => position) ?? [];
  const outcome = marketOutcomes.find((ended) => ended === state);
  const work = {
    ...baseFields,
    positions,
    ...(outcome === undefined ? { state: 'offered' as const } : { state: 'ended' as const, outcome }),
  };
  await documents.save(saleDocument(offerId), work);

  const dataset = (await documents.load(datasetDocument(datasetId))) ?? (await loadDeletion(documents, datasetId));
  if (outcome === undefined && dataset === undefined)
    miss('offer', offerId, `The next steps of offer ${offerId}`, 'Its dataset could not be restored.');
  return { state: work.state, known: false };
}

export async function restoreBought(openHome: TradingHome, { keys, item }: Keyed<bigint>, signal: AbortSignal | undefined): Restored {
  const { documents, trade } = openHome;
  const offerId = String(item);
  const known = (await documents.load(boughtDocument(offerId))) !== undefined;
  if (!known) {
    const offer = await trade.offer(item);
    if (offer === null) throw notRestorable(say`The chain node lists this offer but returns no details for it. Use another chain node.`);
    const { requestId, datasetId } = offer;
    const baseFields = { version: 2 as const, offerId, requestId, datasetId, pseudonymIndex: keys.index };
    await documents.save(boughtDocument(offerId), { ...baseFields, state: 'found' });
  }
  // This fetches and decrypts data that is already bought. It pays nothing.
  const { state } = await advanceBuying(openHome, item, { buy: false, confirm: false }, signal ? { signal } : {});
  return { state, known };
}
