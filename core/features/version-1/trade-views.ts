/**
 * Describes the trades of the legacy protocol (version 1), and the data that they delivered, for the app and the command line.
 * Each description (a *view*) combines the home's stored state with the state on the chain, and has the same shape as for current trades.
 */

import { existsSync } from 'node:fs';
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { fromHex, type Hex, toBigEndian, toHex } from '../../base/bytes.ts';
import { decodeSourceContext } from '../../crypto/context.ts';
import { decodeHeader } from '../../crypto/scheme-encodings.ts';
import { headerHash } from '../../crypto/scheme-hashes.ts';
import { secondsView } from '../../platform/operations/shapes.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { outcomeOf as chainOutcomeOf } from '../../platform/rules/chain/chain-reader.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { datasetPaths } from '../../platform/tables/home-folders.ts';
import type { OfferView, PaymentView } from '../../trade/operations/offers.ts';
import type { ReceivedView } from '../../trade/operations/purchases.ts';
import { datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { purchases, requirements } from './buying.ts';
import { fileView } from './column-view.ts';
import { type FirstHome, isOwn } from './home.ts';
import type { MarketOffer, MarketRequirement } from './market.ts';
import { type OfferWork, offerDocument } from './offer-workflow.ts';
import { offers } from './offers.ts';
import { type PurchaseWork, purchaseDocument } from './purchase-workflow.ts';
import { requirementOfDocument } from './requirement-words.ts';
import { knownRequirement } from './requirements-seen.ts';
import { possibleSteps } from './trade-steps.ts';

/** Lists the profile's trades. Trades that wait for the user come first. */
export async function offerList(home: FirstHome): Promise<OfferView[]> {
  const ids = new Set([...(await offers(home)), ...(await purchases(home))].map(({ offerId }) => offerId));
  await whileOnline(async () => {
    for (const { requestId } of await requirements(home))
      for (const offerId of await home.market.offerIds({ requestId })) ids.add(String(offerId));
  }, undefined);
  return (await describeTrades(home, ids)).sort((left, right) => rank(left) - rank(right));
}

function rank({ waitsFor }: OfferView): number {
  return waitsFor === 'me' ? 0 : waitsFor === 'nobody' ? 2 : 1;
}

/** Lists the offers for a requirement. */
export async function requirementOffers(home: FirstHome, requestId: Hex): Promise<OfferView[]> {
  const ids = await home.market.offerIds({ requestId });
  return describeTrades(home, ids.map(String));
}

/** Lists received data, newest first. */
export async function receivedList(home: FirstHome): Promise<ReceivedView[]> {
  const found: ReceivedView[] = [];
  for (const work of await purchases(home)) {
    const document = hasData(home, work) ? await home.description({ kind: 'received', offerId: work.offerId }) : undefined;
    if (document === undefined) continue;
    const { offerId, requestId, datasetId, state } = work;
    found.push({
      offerId,
      requestId,
      datasetId,
      ...fileView(document),
      owner: await ownerOf(home, offerId, work),
      state,
      words: (await tradeView(home, offerId))?.words ?? null,
    });
  }
  return found.reverse();
}

/**
 * Returns the owner of received data. Takes the owner from the purchase's saved encryption context.
 * If no context is saved, asks the chain.
 */
async function ownerOf({ market }: FirstHome, offerId: string, work: PurchaseWork): Promise<Hex> {
  if ('context' in work) return decodeSourceContext(fromHex(work.context)).owner;
  const offer = await market.marketOffer(BigInt(offerId));
  return offer?.owner ?? `0x${'00'.repeat(20)}`;
}

/** Recomputes the hashes of received data, and compares each hash with the value on the chain. */
export async function receivedCheck(home: FirstHome, offerId: string, transfer: TransferOptions): Promise<ResponseOf<'received.check'>> {
  const { engine, chain, market, documents } = home;
  const work = await documents.load(purchaseDocument(offerId));
  const record = work && (await chain.dataRecord(work.datasetId));
  if (work === undefined || !('context' in work) || record === null || record === undefined)
    throw new AppError('PURCHASE_NOT_RECEIVED', {
      what: 'The data of this offer has not been received here.',
      consequence: 'There is nothing to check.',
      remedy: 'Receive it first.',
    });
  const context = decodeSourceContext(fromHex(work.context));
  const facts = { offerId, datasetId: work.datasetId, owner: record.owner };
  const recomputed = await (await home.files()).recompute(facts, transfer);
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

/** Lists the paid trades. Asks the chain again about a trade whose view was built offline. @throws AppError `CHAIN_UNREACHABLE` */
export async function paymentList(home: FirstHome): Promise<PaymentView[]> {
  const { market, blockClock } = home;
  const payments: PaymentView[] = [];
  for (const offer of (await offerList(home)).filter(({ chainState }) => chainState === 'paid' || chainState === 'none')) {
    const held = await market.marketOffer(BigInt(offer.offerId));
    if (held?.state !== 'paid') continue;
    // The payment is the last event whose name starts with `Offer`. Events with other names can follow, because the buyer's access can be
    // revoked later.
    const paid = (await market.timeline(held)).findLast(({ event }) => event.startsWith('Offer'));
    assert(paid !== undefined, 'a paid offer must have events');
    payments.push({ offer, atSeconds: await blockClock.secondsOf(paid.blockNumber) });
  }
  return payments;
}

/** Returns whether the purchased data was received and is still on disk. The buyer may have deleted it. */
function hasData({ home }: FirstHome, work: PurchaseWork | undefined): boolean {
  return (work?.state === 'received' || work?.state === 'ended') && existsSync(datasetPaths.received(home, work.offerId));
}

/** Returns the views of the given trades. Skips trades in which this profile is neither the owner nor the buyer. */
async function describeTrades(home: FirstHome, offerIds: Iterable<string>): Promise<OfferView[]> {
  const views = await Promise.all([...offerIds].map((offerId) => tradeView(home, offerId)));
  return views.filter((view) => view !== undefined);
}

/** Returns the view of one trade. Returns undefined if the trade is unknown, or if this profile is neither its owner nor its buyer. */
export async function tradeView(home: FirstHome, offerId: string): Promise<OfferView | undefined> {
  const { documents, market, chain, clock } = home;
  const work = await documents.load(offerDocument(offerId));
  const purchase = await documents.load(purchaseDocument(offerId));
  const offer = await whileOnline(() => market.marketOffer(BigInt(offerId)), null);
  const side = work !== undefined || (offer !== null && purchase === undefined && isOwn(home, offer.owner)) ? 'owner' : 'consumer';
  const known = work ?? purchase ?? offer ?? undefined;
  if (known === undefined || (work === undefined && purchase === undefined && !isSide(home, offer))) return undefined;
  const { requestId, datasetId } = known;
  const requirement = (await knownRequirement(home, requestId)) ?? null;
  const grant = offer === null ? null : await whileOnline(() => chain.grant(BigInt(offerId)), null);
  const dataset = await documents.load(datasetDocument(datasetId));
  // An idle chain makes no blocks, so its time can be old.
  const now = BigInt(Math.max(Number(await whileOnline(() => market.timeSeconds(), 0n)), Math.floor(clock.nowMs() / 1000)));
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
    owner: offer?.owner ?? dataset?.owner ?? zeroAddress,
    consumer: offer?.consumer ?? requirement?.publisher ?? zeroAddress,
    ...amountsOf(offer, requirement, work),
    words: requirement?.document ? requirementOfDocument(requirement.document) : null,
    answer: null,
    outcome: outcomeOf(offer, work, purchase),
    possibleSteps: offer === null ? [] : possibleSteps(side, offer, grant, now),
    obstacle: null,
    received: hasData(home, purchase),
  };
}

const zeroAddress: Hex = `0x${'00'.repeat(20)}`;

function isSide(home: FirstHome, offer: MarketOffer | null): boolean {
  return offer !== null && (isOwn(home, offer.owner) || isOwn(home, offer.consumer));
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
