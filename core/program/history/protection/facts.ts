/**
 * Collects the facts for the report that shows a member how one of its trades was protected. They come from the documents in the home (the
 * member's data folder), from the contract events in the local chain index, and from the trade's transactions, which hold the proof and the
 * storage nodes' promises to deliver. view.ts turns these facts into text, and check.ts verifies them.
 */

import { decodeCall } from '../../../platform/chain/contracts/contract-calls.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { decodeOfferCall } from '../../../platform/chain/contracts/trade-calls.ts';
import type { StoredEvent } from '../../../platform/chain/index/final-events.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { offerSignals, receiptSigners } from '../../../platform/rules/market/offer-call.ts';
import { claimIn } from '../../../platform/rules/market/preview-claim.ts';
import type { Network, TradeMarket } from '../../../platform/rules/network/network-file.ts';
import type { ContractProof } from '../../../proofs/proof.ts';
import { loadPurchase } from '../../../trade/buyer/purchases.ts';
import { datasets } from '../../../trade/datasets/datasets.ts';
import { readableDatasetFinder } from '../../../trade/datasets/unsealed-uploads.ts';
import type { OfferView } from '../../../trade/operations/offers.ts';
import { type DatasetWork, datasetDocument, isReadableByOperator } from '../../../trade/rules/datasets/dataset-record.ts';
import type { BoughtWork, KeyDelivery } from '../../../trade/rules/purchase-workflow.ts';
import { saleDocument } from '../../../trade/rules/sale-record.ts';
import { hasTag } from '../../../trade/rules/seals/inner-key.ts';
import { withSeal } from '../trades/offer-views.ts';
import { eventsOfSteps, readTimeline, type TradeEvents } from './events.ts';
import { readTradeTests, type TradeTests, withTestRecords } from './tests.ts';

export interface TradeFacts {
  readonly offer: OfferView;
  readonly network: Network;
  readonly isOffline: boolean;
  readonly events: TradeEvents;
  /** Undefined if the request is not in the index. */
  readonly market: TradeMarket | undefined;
  /**
   * Which source says that the data is sealed (end-to-end encrypted), or null if none does.
   * Only the home's own records can be trusted, because the operator can forge the chain.
   */
  readonly sealedBy: 'home' | 'chain' | null;
  /** Whether the owner's home knows an upload of these readings without a seal, which may be another file. */
  readonly isMarkedReadable: boolean;
  /** Whether a complaint has given the judges the keys. An owner sees that only through a verdict against the owner. */
  readonly hasComplaint: boolean;
  readonly hasPreview: boolean;
  /** The public inputs with which the market verified the offer's proof. */
  readonly signals: readonly bigint[] | null;
  /** `proof`, `promisedBy` and `paidBy` are null if the transaction that holds them was not read. */
  readonly proof: ContractProof | null;
  readonly promisedBy: readonly number[] | null;
  readonly paidBy: 'buyer' | 'judge' | null;
  readonly keyDelivery: KeyDelivery | undefined;
  readonly tests: TradeTests | null;
}

/**
 * Collects a trade's facts, and omits those that need the network while offline.
 * Call this inside `index.reading` with `orOld`, so that an outdated index is accepted.
 */
export async function collectFacts(member: MemberContext, offer: OfferView): Promise<TradeFacts> {
  const { openHome } = member;
  const { index, network } = openHome;
  const events = eventsOfSteps(await whileOnline(() => readTimeline(member, offer), []));
  const market = network.markets.find(({ address }) => address === events.published?.address);
  const paid = offer.outcome === 'paid' ? events.ended : undefined;

  const readCalls = () => Promise.all([callDataOf(member, events.verified), callDataOf(member, paid)]);
  const calls = index.status().isCurrent ? await whileOnline(readCalls, null) : null;
  const [offerData, paymentData] = calls ?? [];
  const call = offerData === undefined ? null : decodeOfferCall(offerData);
  const signers = call && market && receiptSigners(call, network.chain.chainId, market);
  const purchase = offer.side === 'consumer' ? await loadPurchase(openHome, offer.offerId) : undefined;
  const dataset = offer.side === 'owner' ? await openHome.record(datasetDocument(offer.datasetId)) : undefined;
  const tests = await readTradeTests(events, network);
  return {
    offer,
    network,
    isOffline: calls === null,
    events,
    market,
    sealedBy: await sealedBy(member, offer, { dataset, purchase }, events.verified?.args.words ?? ''),
    isMarkedReadable:
      dataset !== undefined &&
      (await readableDatasetFinder(openHome.documents, await datasets(openHome)).then((isReadable) => isReadable(dataset))),
    hasComplaint:
      offer.outcome === 'at-fault' ||
      offer.record?.complaint !== undefined ||
      (purchase?.state === 'ended' && purchase.hadComplaint === true),
    hasPreview: events.verified !== undefined && claimIn(events.verified.args.words) !== null,
    signals: publicSignals(events),
    proof: call?.statement.proof ?? null,
    promisedBy: signers?.map((proxy) => proxy.index) ?? null,
    paidBy: paymentData === undefined ? null : payerOf(paymentData),
    keyDelivery: purchase?.keyDelivery,
    tests: tests && (await withTestRecords(member, tests, events)),
  };
}

function publicSignals({ published, recorded, verified }: TradeEvents): bigint[] | null {
  if (published === undefined || verified === undefined || recorded === undefined) return null;
  const { requestId, datasetId, answer, summaries } = verified.args;
  const offer = { requestId, datasetId, statement: { answer, summaries } };
  return offerSignals(offer, published.args.requirementHash, recorded.args.datasetRoot);
}

/** Fetches the call data of an event's transaction. A node of an external chain may have dropped it. @throws AppError `CHAIN_UNREACHABLE` */
async function callDataOf({ openHome: { index } }: MemberContext, event: StoredEvent | undefined): Promise<string | undefined> {
  const [completed] = await index.withTransactions(event === undefined ? [] : [event]);
  if (completed === undefined) return undefined;
  const transaction = await withChainErrors(() => index.provider.getTransaction(completed.transactionHash))();
  return transaction?.data;
}

/**
 * Returns who released the payment.
 * The market pays only on the buyer's confirmation or a judge's verdict, so any call other than `confirm` was a judge's.
 */
function payerOf(data: string): TradeFacts['paidBy'] {
  return decodeCall('tradeMarket', 'confirm', data) === null ? 'judge' : 'buyer';
}

async function sealedBy(
  member: MemberContext,
  { sealed, ...offer }: OfferView,
  { dataset, purchase }: { readonly dataset: DatasetWork | undefined; readonly purchase: BoughtWork | undefined },
  offerText: string,
): Promise<TradeFacts['sealedBy']> {
  if (sealed) {
    const sale = await member.openHome.documents.load(saleDocument(offer.offerId));
    return sale?.listed?.seal || (await withSeal(member, offer)).sealed ? 'home' : 'chain';
  }
  if (dataset !== undefined) return isReadableByOperator(dataset) ? null : 'home';
  if (purchase?.sale?.innerKey || (purchase?.state === 'ended' && purchase.hadSeal)) return 'home';
  return hasTag(offerText) ? 'chain' : null;
}
