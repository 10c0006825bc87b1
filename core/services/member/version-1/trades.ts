/** Answers the operations on trades of version 1, as owner or buyer. */

import { replacing } from '../../../adapters/system/atomic-file.ts';
import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { fromHex, type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { decodeSourceContext } from '../../../crypto/context.ts';
import { decodeHeader } from '../../../crypto/scheme-encodings.ts';
import { headerHash } from '../../../crypto/scheme-hashes.ts';
import type { OfferView, PaymentView } from '../../../operations/offers.ts';
import type { ReceivedView } from '../../../operations/purchases.ts';
import type { ResponseOf } from '../../../operations/table.ts';
import type { TradeStep } from '../../../operations/trade-steps.ts';
import { outcomeOf as chainOutcomeOf } from '../../../sharing/chain-reader.ts';
import type { DatasetWork } from '../../../sharing/dataset-record.ts';
import { beginPurchase, purchases, saveReceivedFile } from '../../../version-1/buying.ts';
import { columnView } from '../../../version-1/column-view.ts';
import type { MarketOffer, MarketRequirement } from '../../../version-1/market.ts';
import { type OfferWork, offerDocument, offerWorkSchema } from '../../../version-1/offer-workflow.ts';
import { offers } from '../../../version-1/offers.ts';
import { type PurchaseWork, purchaseDocument, purchaseWorkSchema } from '../../../version-1/purchase-workflow.ts';
import { requirementOfDocument } from '../../../version-1/requirement-words.ts';
import { requirementSeen } from '../../../version-1/requirements-seen.ts';
import { possibleSteps, trade } from '../../../version-1/trade-steps.ts';
import type { CallContext } from '../../hosting/link.ts';
import { unknownOffer } from '../answers/offer-answers.ts';
import { timeNow } from '../answers/requests.ts';
import { datasets } from '../datasets/datasets.ts';
import { isOwn, type Member, obstacleOf, progressOf, secondsView, watchOf, whileOnline } from '../member.ts';

export async function offerContinue(member: Member, offerId: string, context: CallContext): Promise<OfferView> {
  await member.agenda.attend({ kind: 'offer', id: offerId }, watchOf(context));
  return offerGet(member, offerId);
}

/** Lists the profile's trades. Trades that wait for the user come first. */
export async function offerList(member: Member): Promise<OfferView[]> {
  const { participant, chain } = member;
  const ids = new Set([...(await offers(participant)), ...(await purchases(participant))].map(({ offerId }) => offerId));
  await whileOnline(async () => {
    for (const requestId of await ownRequestIds(member)) for (const offerId of await chain.offersOf(requestId)) ids.add(String(offerId));
  }, undefined);
  return (await viewsOf(member, ids)).sort((left, right) => rank(left) - rank(right));
}

function rank({ waitsFor }: OfferView): number {
  return waitsFor === 'me' ? 0 : waitsFor === 'nobody' ? 2 : 1;
}

async function ownRequestIds({ participant, chain }: Member): Promise<Hex[]> {
  const published: Hex[] = [];
  const prefix = 'requirement-';
  for (const name of await participant.documents.list(prefix)) {
    const requestId: Hex = `0x${name.slice(prefix.length)}`;
    if ((await chain.requirement(requestId)) !== null) published.push(requestId);
  }
  return published;
}

/** Lists the offers for a requirement. */
export async function requirementOffers(member: Member, requestId: Hex): Promise<OfferView[]> {
  const ids = await member.chain.offersOf(requestId);
  return viewsOf(member, ids.map(String));
}

/** @throws AppError `OFFER_UNKNOWN` */
export async function offerGet(member: Member, offerId: string): Promise<OfferView> {
  const [view] = await viewsOf(member, [offerId]);
  if (view !== undefined) return view;
  throw unknownOffer(offerId);
}

/** Runs a step outside the normal course of a trade, such as a refund or a revocation. */
export async function offerStep(member: Member, offerId: string, step: TradeStep): Promise<{ blockNumber: number }> {
  const { blockNumber } = await trade(member.participant, step, offerId);
  return { blockNumber };
}

/**
 * Continues a purchase. Accepting the offer and confirming the data each need the user's approval, which is passed in `decided`.
 * The purchase stops before a step that the user has not approved.
 */
export async function purchaseGoOn(
  member: Member,
  offerId: string,
  decided: { readonly accept?: boolean; readonly confirm?: boolean },
  context: CallContext,
): Promise<OfferView> {
  await beginPurchase(member.participant, BigInt(offerId));
  await member.agenda.attend({ kind: 'purchase', id: offerId }, watchOf(context), decided);
  member.changed('received');
  return offerGet(member, offerId);
}

/** Lists received data, newest first. */
export async function receivedList(member: Member): Promise<ReceivedView[]> {
  const found: ReceivedView[] = [];
  for (const work of await purchases(member.participant)) {
    const document = hasData(work) ? await member.description({ kind: 'received', offerId: work.offerId }) : undefined;
    if (document === undefined) continue;
    const { offerId, requestId, datasetId, state } = work;
    const { file, rows, schema } = document;
    found.push({
      offerId,
      requestId,
      datasetId,
      fileName: file.name,
      fileBytes: file.size,
      fileSha256: file.sha256,
      rows,
      columns: schema.columns.map(columnView),
      owner: await ownerOf(member, offerId, work),
      state,
    });
  }
  return found.reverse();
}

/**
 * Returns the owner of received data. Takes the owner from the purchase's saved encryption context.
 * If no context is saved, asks the chain.
 */
async function ownerOf({ participant }: Member, offerId: string, work: PurchaseWork): Promise<Hex> {
  if ('context' in work) return decodeSourceContext(fromHex(work.context)).owner;
  const offer = await participant.market.marketOffer(BigInt(offerId));
  return offer?.owner ?? `0x${'00'.repeat(20)}`;
}

/** Recomputes the hashes of received data, and compares each hash with the value on the chain. */
export async function receivedCheck(
  member: Member,
  offerId: string,
  { signal, onProgress }: CallContext,
): Promise<ResponseOf<'received.check'>> {
  const { participant } = member;
  const { engine, chain, market } = participant;
  const work = await participant.documents.load(purchaseDocument(offerId), purchaseWorkSchema);
  const record = work && (await chain.dataRecord(work.datasetId));
  if (work === undefined || !('context' in work) || record === null || record === undefined)
    throw new AppError('PURCHASE_NOT_RECEIVED', {
      what: 'The data of this offer has not been received here.',
      consequence: 'There is nothing to check.',
      remedy: 'Receive it first.',
    });
  const context = decodeSourceContext(fromHex(work.context));
  const facts = { offerId, datasetId: work.datasetId, owner: record.owner };
  const recomputed = await (await participant.firstFiles).recompute(facts, { signal, onProgress: progressOf('check', onProgress) });
  const offer = await market.marketOffer(BigInt(offerId));
  const lines: [what: string, local: string, chain: string][] = [
    ['dataset-root', String(recomputed.datasetRoot), String(record.datasetRoot)],
    ['offer-root', String(recomputed.datasetRoot), String(offer?.datasetRoot ?? '')],
    ['rows', String(recomputed.document.rows), String(offer?.provedRows ?? '')],
    ['header-hash', toHex(headerHash(engine, context, decodeHeader(engine, fromHex(work.header)))), record.headerHash],
    ['file-sha256', recomputed.fileSha256, recomputed.document.file.sha256],
    ['owner', context.owner, record.owner],
    ['context-root', context.datasetRoot, toHex(toBigEndian(record.datasetRoot, 32))],
  ];
  // The ciphertext's hash can be checked only if the ciphertext has not been deleted.
  if (recomputed.ciphertextSha256 !== null) lines.push(['ciphertext-hash', recomputed.ciphertextSha256, record.ciphertextHash]);
  return { checks: lines.map(([what, local, onChain]) => ({ what, local, chain: onChain, holds: local === onChain })) };
}

/** Copies a received file to `path`. An existing file at that path is replaced only when the copy is complete. */
export async function receivedSave(
  member: Member,
  offerId: string,
  path: string,
  { signal, onProgress }: CallContext,
): Promise<{ path: string }> {
  await replacing(path, (copy) =>
    saveReceivedFile(member.participant, offerId, copy, { signal, onTransfer: progressOf('copy', onProgress) }),
  );
  return { path };
}

/** Lists the paid trades. Asks the chain again about a trade whose view was built offline. @throws AppError `CHAIN_UNREACHABLE` */
export async function paymentList(member: Member): Promise<PaymentView[]> {
  const { participant, chain } = member;
  const payments: PaymentView[] = [];
  for (const offer of (await offerList(member)).filter(({ chainState }) => chainState === 'paid' || chainState === 'none')) {
    const held = await chain.offer(offer.offerId);
    if (held?.state !== 'paid') continue;
    // The payment is the last event whose name starts with `Offer`. Events with other names can follow, because the buyer's access can be
    // revoked later.
    const paid = (await chain.timelineOfOffer(held)).findLast(({ event }) => event.startsWith('Offer'));
    assert(paid !== undefined, 'a paid offer must have events');
    payments.push({ offer, atSeconds: await participant.blockClock.secondsOf(paid.blockNumber) });
  }
  return payments;
}

function hasData(work: PurchaseWork | undefined): boolean {
  return work?.state === 'received' || work?.state === 'ended';
}

/** Returns the views of the given trades. Skips trades in which this profile is neither the owner nor the buyer. */
async function viewsOf(member: Member, offerIds: Iterable<string>): Promise<OfferView[]> {
  const own = new Map((await datasets(member.participant)).map((work) => [work.datasetId, work]));
  const views = await Promise.all([...offerIds].map((offerId) => viewOf(member, offerId, own)));
  return views.filter((view) => view !== undefined);
}

/** Returns the view of one trade. Returns undefined if the trade is unknown, or if this profile is neither its owner nor its buyer. */
async function viewOf(member: Member, offerId: string, own: ReadonlyMap<Hex, DatasetWork>): Promise<OfferView | undefined> {
  const { participant, chain } = member;
  const { documents } = participant;
  const work = await documents.load(offerDocument(offerId), offerWorkSchema);
  const purchase = await documents.load(purchaseDocument(offerId), purchaseWorkSchema);
  const offer = await whileOnline(() => chain.offer(offerId), null);
  const side = work !== undefined || (offer !== null && purchase === undefined && isOwn(member, offer.owner)) ? 'owner' : 'consumer';
  const known = work ?? purchase ?? offer ?? undefined;
  if (known === undefined || (work === undefined && purchase === undefined && !isSide(member, offer))) return undefined;
  const { requestId, datasetId } = known;
  const requirement =
    (await whileOnline(() => chain.requirement(requestId), null)) ?? (await requirementSeen(documents, requestId)) ?? null;
  const grant = offer === null ? null : await whileOnline(() => chain.grant(offerId), null);
  const dataset = own.get(datasetId);
  const name = { kind: side === 'owner' ? 'offer' : 'purchase', id: offerId } as const;
  return {
    offerId,
    side,
    requestId,
    datasetId,
    datasetName: dataset?.name ?? null,
    workState: (side === 'owner' ? work : purchase)?.state ?? null,
    chainState: offer?.state ?? 'none',
    waitsFor: waitsFor(side, offer, purchase, work),
    dueAt: offer === null || chainOutcomeOf(offer.state) !== undefined ? null : secondsView(offer.dueAt),
    owner: offer?.owner ?? dataset?.owner ?? nobody,
    consumer: offer?.consumer ?? requirement?.publisher ?? nobody,
    ...amountsOf(offer, requirement, work),
    words: requirement?.document ? requirementOfDocument(requirement.document) : null,
    answer: null,
    outcome: outcomeOf(offer, work, purchase),
    possibleSteps: offer === null ? [] : possibleSteps(side, offer, grant, await timeNow(member)),
    obstacle: obstacleOf(member, name),
    received: hasData(purchase),
  };
}

const nobody: Hex = `0x${'00'.repeat(20)}`;

function isSide(member: Member, offer: MarketOffer | null): boolean {
  return offer !== null && (isOwn(member, offer.owner) || isOwn(member, offer.consumer));
}

function amountsOf(
  offer: MarketOffer | null,
  requirement: MarketRequirement | null,
  work: OfferWork | undefined,
): Pick<OfferView, 'price' | 'deposit'> {
  // Once an offer has ended, the chain shows no money for that offer. So the price and the deposit are taken from the requirement.
  return {
    price: String(requirement?.terms.price ?? offer?.price ?? 0n),
    deposit: work?.bond ?? String(requirement?.terms.bond ?? offer?.ownerBond ?? 0n),
  };
}

function outcomeOf(offer: MarketOffer | null, work: OfferWork | undefined, purchase: PurchaseWork | undefined): string | null {
  const onChain = offer === null ? undefined : chainOutcomeOf(offer.state);
  if (onChain !== undefined) return onChain;
  if (work?.state === 'ended') return work.outcome;
  return purchase !== undefined && 'outcome' in purchase ? purchase.outcome : null;
}

/** Returns the party that must act next. */
function waitsFor(
  side: 'owner' | 'consumer',
  offer: MarketOffer | null,
  purchase: PurchaseWork | undefined,
  work: OfferWork | undefined,
): OfferView['waitsFor'] {
  if (offer === null) return work?.state === 'ended' || purchase?.state === 'closed' ? 'nobody' : 'me';
  const party = {
    none: 'nobody',
    proving: 'owner',
    verified: 'consumer',
    accepted: 'owner',
    granted: purchase?.state === 'accepted' ? 'proxies' : 'consumer',
    delivered: 'consumer',
    disputed: 'nobody',
    paid: 'nobody',
    refunded: 'nobody',
    expired: 'nobody',
    revoked: 'nobody',
  }[offer.state] as OfferView['waitsFor'];
  return party === side ? 'me' : party;
}
