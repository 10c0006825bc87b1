/** Shows a member's trades on the first market like those of any other market, so that they stay in the lists and the statements. */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../base/hex-shapes.ts';
import { decodeSourceContext } from '../../crypto/context.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { offerIdText, type RoleName, secondsView } from '../../platform/operations/shapes.ts';
import { noContract } from '../../platform/rules/chain/chain.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { SaleState } from '../../platform/rules/market/market.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import type { OfferView, PaymentView } from '../../trade/operations/offers.ts';
import { datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { type FirstOffer, firstOffer, firstOffers, hasFirstMarket } from './chain-state.ts';

/** The record of a purchase, which is never written. It lets the lists show received data while the chain is unreachable. */
export const firstPurchaseDocument = documentFamily(
  'purchase-',
  z.object({
    offerId: offerIdText,
    requestId: hexOfLength(32),
    datasetId: hexOfLength(32),
    pseudonymIndex: z.int().min(0),
    state: z.string(),
    outcome: z.string().optional(),
    /** The context of the data's encryption, which names the owner. */
    context: hexUpTo(2048).optional(),
  }),
);
type FirstPurchase = z.infer<typeof firstPurchaseDocument.schema>;

const wasReceived = (purchase: FirstPurchase | undefined) => purchase?.state === 'received' || purchase?.state === 'ended';

function readOwnOffers({ index, pseudonyms }: OpenHome): Promise<FirstOffer[]> {
  const accounts = pseudonyms.map(({ address }) => address);
  return index.read((tables) => firstOffers(tables, accounts));
}

function sidesIn({ pseudonyms }: OpenHome, { owner, buyer }: FirstOffer): RoleName[] {
  const parties = { owner, consumer: buyer };
  return (['owner', 'consumer'] as const).filter((side) => pseudonyms.some(({ address }) => address === parties[side]));
}

function saleStateOf({ state, wasAccepted }: FirstOffer): SaleState {
  if (state === 'open' || state === 'paid') return state;
  if (state !== 'ended') return 'sold';
  return wasAccepted ? 'no-verdict' : 'unsold';
}

/** The fields that are the same for all these trades. Nobody has to act, because the wind-up ends them. */
const fixedFields = { datasetName: null, waitsFor: 'nobody', dueAt: null, words: null, answer: null, obstacle: null } as const;

async function describeOffer(openHome: OpenHome, offer: FirstOffer, side: RoleName): Promise<OfferView> {
  const { requestId, datasetId, owner, buyer, dueAt } = offer;
  const offerId = String(offer.offerId);
  const state = saleStateOf(offer);
  const outcome = state === 'open' || state === 'sold' ? null : state;
  const received = side === 'consumer' && hasReceived(openHome, offerId);
  const purchase = side === 'consumer' ? await openHome.record(firstPurchaseDocument(offerId)) : undefined;
  return {
    ...fixedFields,
    offerId,
    side,
    requestId,
    datasetId,
    datasetName: (await openHome.record(datasetDocument(datasetId)))?.name ?? null,
    workState: outcome !== null ? 'ended' : received ? 'received' : null,
    chainState: state,
    owner,
    consumer: buyer,
    price: String(offer.price),
    deposit: String(offer.deposit),
    outcome,
    possibleSteps: [],
    received,
    isOnFirstMarket: true,
    sale: { state, sides: sidesIn(openHome, offer), atSeconds: secondsView(dueAt), hasTimedOut: false, isEarlierMarket: false },
    record: { outcome, reason: null, received: received || wasReceived(purchase) },
  };
}

/** Describes a purchase without the chain. */
function describePurchase(openHome: OpenHome, purchase: FirstPurchase): OfferView {
  const { offerId, requestId, datasetId, context } = purchase;
  const outcome = purchase.outcome === undefined ? null : purchase.outcome === 'paid' ? 'paid' : 'no-verdict';
  return {
    ...fixedFields,
    offerId,
    side: 'consumer',
    requestId,
    datasetId,
    workState: outcome === null ? 'received' : 'ended',
    chainState: 'none',
    owner: context === undefined ? noContract : decodeSourceContext(fromHex(context)).owner,
    consumer: openHome.keysOf(purchase.pseudonymIndex).account.address,
    price: '0',
    deposit: '0',
    outcome,
    possibleSteps: [],
    received: hasReceived(openHome, offerId),
    isOnFirstMarket: true,
    record: { outcome, reason: null, received: true },
  };
}

async function describeOffers(openHome: OpenHome, offers: readonly FirstOffer[]): Promise<OfferView[]> {
  const views: OfferView[] = [];
  for (const offer of offers) for (const side of sidesIn(openHome, offer)) views.push(await describeOffer(openHome, offer, side));
  return views;
}

/** Returns all trades of the member. While the chain is unreachable, these are only the purchases whose data has arrived. */
export async function firstTrades(openHome: OpenHome): Promise<OfferView[]> {
  if (!hasFirstMarket(openHome)) return [];
  const views = await describeOffers(openHome, await whileOnline(() => readOwnOffers(openHome), []));
  const isMissing = (purchase: FirstPurchase) =>
    (wasReceived(purchase) || hasReceived(openHome, purchase.offerId)) && views.every(({ offerId }) => offerId !== purchase.offerId);
  const stored = (await openHome.records(firstPurchaseDocument)).filter(isMissing);
  return [...views, ...stored.map((purchase) => describePurchase(openHome, purchase))];
}

/** Returns the trades that belong in a list: those that were bought and have ended, and those whose data is here. */
export async function listedFirstTrades(openHome: OpenHome): Promise<OfferView[]> {
  return (await firstTrades(openHome)).filter(({ outcome, received }) => received || (outcome !== null && outcome !== 'unsold'));
}

/** Finds one of the member's trades. With `everybody`, it also finds a trade between other members. */
export async function findFirstTrade(
  openHome: OpenHome,
  offerId: string,
  { side, everybody }: { readonly side?: RoleName | undefined; readonly everybody?: boolean | undefined } = {},
): Promise<OfferView | undefined> {
  const own = (await firstTrades(openHome)).filter((view) => view.offerId === offerId);
  if (own.length > 0 || !everybody || !hasFirstMarket(openHome)) return own.find((view) => view.side === side) ?? own[0];
  const offer = await whileOnline(() => openHome.index.read((tables) => firstOffer(tables, BigInt(offerId))), undefined);
  return offer && describeOffer(openHome, offer, 'consumer');
}

/** Returns the sales of a dataset in which the buyer may have got the data. */
export async function firstSalesOf(openHome: OpenHome, datasetId: Hex): Promise<OfferView[]> {
  if ((await openHome.record(datasetDocument(datasetId)))?.version !== 1) return [];
  const sales = (await firstTrades(openHome)).filter((view) => view.side === 'owner' && view.datasetId === datasetId);
  return sales.filter(({ chainState }) => chainState !== 'open' && chainState !== 'unsold');
}

/** @throws AppError `CHAIN_UNREACHABLE` */
export async function firstPayments(openHome: OpenHome): Promise<PaymentView[]> {
  if (!hasFirstMarket(openHome)) return [];
  const paid = (await readOwnOffers(openHome)).filter(({ state }) => state === 'paid');
  return (await describeOffers(openHome, paid)).flatMap((offer) => (offer.sale ? { offer, atSeconds: offer.sale.atSeconds } : []));
}

/** Refuses an operation that needs the proofs or the states of a later market. @throws AppError `OFFER_ON_FIRST_MARKET` */
export async function refuseFirstTrade(openHome: OpenHome, offerId: string): Promise<void> {
  if ((await findFirstTrade(openHome, offerId)) === undefined) return;
  throw new AppError('OFFER_ON_FIRST_MARKET', {
    what: "This trade was made on the network's first market, so Vouchsafe cannot continue it, check it again or save evidence of it.",
    consequence: 'Nothing was changed. Vouchsafe ends such a trade by itself, and collects your coins.',
    remedy: 'You can still save or export data that you have received. Your account statement shows the payment.',
  });
}
