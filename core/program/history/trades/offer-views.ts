/**
 * Builds what the app and the command line show about one trade, from its offer on the chain, its record (`work`) in the home, which is the
 * member's data folder, and its job in the agenda (the queue of background jobs). There are three levels of detail.
 * `briefView` needs no lookups, so lists can filter and sort many of them.
 * `listedView` adds names and conditions for the shown page, and `findTrade` also adds the offer's description.
 */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { isReceivedFor } from '../../../features/listings/purchases/sealed-purchase.ts';
import { orderIn } from '../../../features/listings/rules/order.ts';
import { sealedListingOf } from '../../../features/subscriptions/purchases/agreed.ts';
import { findMessage } from '../../../features/subscriptions/purchases/stored-messages.ts';
import { delegatesIn } from '../../../platform/member/membership/delegate-records.ts';
import { blockingErrorOf, isQueued, type MemberContext, secondsView, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { RoleName } from '../../../platform/operations/shapes.ts';
import { isEarlierMarket } from '../../../platform/rules/authorities/split.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import { depositOf, marketOutcomes } from '../../../platform/rules/market/market.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import { hasTests } from '../../../proofs/conditions/requirement.ts';
import { type DescribedOffer, readDescribedOffer, readOfferedTests } from '../../../trade/buyer/described-offer.ts';
import { loadOrigin } from '../../../trade/buyer/origin.ts';
import { loadPurchase } from '../../../trade/buyer/purchases.ts';
import { sourceOfCopy } from '../../../trade/datasets/copy-records.ts';
import { datasetNameOf } from '../../../trade/datasets/lineage.ts';
import { loadPublishedRequest, type RequestWithDescription } from '../../../trade/market/requests/published-requests.ts';
import type { OfferView } from '../../../trade/operations/offers.ts';
import { onlySigned } from '../../../trade/operations/purchases.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { saleDocument } from '../../../trade/rules/sale-record.ts';
import { nextTurn, type Turn } from '../../../trade/rules/turn.ts';
import { findFirstTrade } from '../../first-market/views.ts';
import { type OwnTrade, pricedOffer, sidesIn } from './own-trades.ts';

const zeroAddress: Hex = `0x${'00'.repeat(20)}`;
const bothSides = ['owner', 'consumer'] as const;

/**
 * The view without the texts of the request, the dataset and the offer. `now` is the chain's time. `words` (the request's description),
 * `answer` (the offered columns) and `obstacle` (a blocking error) are null until a more detailed view fills them in.
 */
export function briefView(member: MemberContext, trade: OwnTrade, now: bigint, received: boolean): OfferView {
  const { openHome, agenda } = member;
  const { offerId, side, requestId, datasetId, offer, work } = trade;
  const turn = offer && nextTurn(side === 'owner' ? 'owner' : 'buyer', offer, now);
  const price = offer?.price ?? 0n;
  const outcome = work?.state === 'ended' ? work.outcome : null;
  return {
    offerId,
    side,
    requestId,
    datasetId,
    datasetName: null,
    workState: work?.state ?? null,
    chainState: offer?.state ?? 'none',
    waitsFor: waitsFor(trade, turn),
    ...(isInProgress(agenda, trade) && { isInProgress: true }),
    ...(hasQueuedStep(member, trade) && { isQueued: true }),
    ...(work && 'listed' in work && work.listed?.seal && { sealed: true }),
    dueAt: offer === null || turn?.silence == null ? null : secondsView(offer.dueAt),
    owner: offer?.owner ?? zeroAddress,
    consumer: offer?.buyer ?? zeroAddress,
    price: String(price),
    deposit: String(depositOf({ price })),
    words: null,
    answer: null,
    outcome: marketOutcomes.find((state) => state === offer?.state) ?? outcome,
    possibleSteps: turn?.actions.includes('take-back') ? ['revoke'] : [],
    obstacle: null,
    received,
    ...(offer && {
      sale: {
        state: offer.state,
        sides: sidesIn(openHome, offer),
        atSeconds: secondsView(offer.dueAt),
        hasTimedOut: turn?.actions.includes('settle') === true,
        isEarlierMarket: isEarlierMarket(openHome.network, offer.market),
      },
    }),
    ...(work && {
      record: {
        outcome,
        reason: work.state === 'refused' ? work.reason : null,
        ...(work.state === 'refused' && work.complaint && { complaint: work.complaint }),
        received: work.state === 'received' || ('received' in work && work.received),
      },
    }),
  };
}

/**
 * Whether a job is making the offer or the purchase right now.
 * A job that only polls the chain does not count, because no event would tell the app that the poll has ended.
 */
function isInProgress(agenda: MemberContext['agenda'], { side, offerId, offer, work }: OwnTrade): boolean {
  if (work?.state === 'ended') return false;
  const job = agenda.view({ kind: side === 'owner' ? 'offer' : 'purchase', id: offerId });
  if (job === undefined || !(job.attended || job.state === 'running')) return false;
  if (side === 'owner') return offer === null && work?.state !== 'offered';
  return job.attended && (offer?.state === 'open' || offer?.state === 'sold');
}

/**
 * Whether the trade has a step that waits to be sent.
 * A job that only watches its trade also waits for the network, but has nothing to send.
 */
function hasQueuedStep(member: MemberContext, { side, offerId, work }: OwnTrade): boolean {
  const name = { kind: side === 'owner' ? 'offer' : 'purchase', id: offerId } as const;
  if (work?.state === 'ended' || !isQueued(member, name)) return false;
  if (side === 'owner') return work?.state !== 'offered';
  const decided = member.agenda.view(name)?.entry.decided;
  const state = work?.state ?? 'found';
  if (state === 'found' || state === 'fetched') return decided?.accept === true;
  return state === 'received' && decided?.confirm === true;
}

function waitsFor({ side, work }: OwnTrade, turn: Turn | null): OfferView['waitsFor'] {
  if (turn === null) return work?.state === 'ended' ? 'nobody' : 'me';
  if (work?.state === 'refused' && turn.waitsFor !== 'nobody') return 'pkg';
  const party = ({ owner: 'owner', buyer: 'consumer', judge: 'pkg', nobody: 'nobody' } as const)[turn.waitsFor];
  return party === side ? 'me' : party;
}

/**
 * Marks a purchase as sealed (end-to-end encrypted) if the home's own request asks for that, and any received data is signed accordingly.
 * A sale needs no such check, because the owner's record says whether it is sealed.
 */
export async function withSeal({ openHome }: MemberContext, view: OfferView): Promise<OfferView> {
  const listingId = view.side === 'consumer' ? await sealedListingOf(openHome, view.requestId as Hex, '') : null;
  if (listingId === null) return view;
  const period = (await loadOrigin(openHome, view.offerId))?.delivery?.period ?? null;
  return !view.received || (await isReceivedFor(openHome, view.offerId, { listingId, period })) ? { ...view, sealed: true } : view;
}

/** Adds the dataset's name and the request's conditions to a brief view. */
export async function listedView(member: MemberContext, view: OfferView): Promise<OfferView> {
  if (view.isOnFirstMarket) return view;
  const { offerId, side, requestId, datasetId } = view;
  const ownId = await sourceOfCopy(member.openHome, datasetId as Hex);
  const dataset = await member.openHome.documents.load(datasetDocument(ownId));
  const known = await whileOnline(() => loadPublishedRequest(member, requestId as Hex), undefined);
  const price = known?.request.price ?? BigInt(view.price);
  // For received data, show the stored owner whose address was used to check that data.
  // The stored owner is also used if the chain lacks the offer, as for a draft, or a purchase lost in a restore of the network.
  const origin = view.received || view.owner === zeroAddress ? await loadOrigin(member.openHome, offerId) : undefined;
  const owned = view.owner === zeroAddress ? (dataset ?? origin) : (origin ?? view);
  const { sale } = view;
  // The market does not record why an offer ended unsold.
  // Up to the request's deadline, only the owner can end it, so it must have been taken back.
  const isTakenBack = sale?.state === 'unsold' && known !== undefined && BigInt(sale.atSeconds) <= known.request.deadline;
  const lacksTests = known && (await whileOnline(() => lackOfTests(member, view, known), undefined));
  return {
    ...(await withSeal(member, view)),
    ...(isTakenBack && { sale: { ...sale, isTakenBack } }),
    ...(origin?.failedTest !== undefined && { failedTest: origin.failedTest }),
    ...(origin?.falseColumn !== undefined && { falseColumn: origin.falseColumn }),
    ...(lacksTests && { lacksTests }),
    datasetName: (await datasetNameOf(member.openHome, ownId)) ?? null,
    owner: owned?.owner ?? zeroAddress,
    consumer: known?.request.buyer ?? view.consumer,
    price: String(price),
    deposit: String(depositOf({ price })),
    words: known?.requirement ?? null,
    ...(known && (await isKeyTrade(member, offerId, known.request.words)) && { isKeyTrade: true }),
    ...(known && { checkOnDelivery: !known.request.everyReading }),
    obstacle: blockingErrorOf(member, { kind: side === 'owner' ? 'offer' : 'purchase', id: offerId }),
  };
}

async function lackOfTests({ openHome }: MemberContext, view: OfferView, known: RequestWithDescription): Promise<OfferView['lacksTests']> {
  if (view.side !== 'consumer' || view.chainState !== 'open' || !hasTests(known.requirement)) return undefined;
  const offerId = BigInt(view.offerId);
  const tests = await readOfferedTests(openHome, known, offerId, await openHome.trade.publishedOffer(offerId));
  return tests?.state === 'not-promised' || tests?.state === 'not-proved' ? tests.state : undefined;
}

/** The chain can also hold offers of periods for a request that asks for a key, so the offer decides too. */
async function isKeyTrade({ openHome }: MemberContext, offerId: string, requestWords: string): Promise<boolean> {
  if (orderIn(requestWords)?.channel === undefined) return false;
  const offer = await whileOnline(() => openHome.index.read((tables) => tables.offer(BigInt(offerId))), undefined);
  if (offer !== undefined) return deliveryIn(offer.words) === null;
  return (await openHome.documents.load(saleDocument(offerId)))?.listed?.isKeyTrade === true;
}

interface Lookup {
  /** The side to show. By default it is the owner's side, if the member has both. */
  readonly side?: RoleName | undefined;
  /** Also finds a trade between other members. */
  readonly everybody?: boolean | undefined;
}

/**
 * Returns the complete view of one trade, and the offer's description.
 * If the chain is unreachable, a command fails, while the app gets what the home has stored.
 */
export async function findTrade(
  member: MemberContext,
  offerId: string,
  { side: preferred, everybody = false }: Lookup,
  { throwsEveryError = false }: Pick<Caller, 'throwsEveryError'>,
): Promise<{ readonly view: OfferView; readonly seen: DescribedOffer | null } | undefined> {
  const { openHome } = member;
  const first = await findFirstTrade(openHome, offerId, { side: preferred, everybody });
  if (first !== undefined) return { view: first, seen: null };
  const read = async () => {
    const offer = await pricedOffer(openHome, BigInt(offerId));
    if (offer === null) return null;
    const known = await loadPublishedRequest(member, offer.requestId);
    const seen = known === undefined ? null : await readDescribedOffer(openHome, offer, known);
    return { offer, seen, now: await openHome.trade.timeSeconds() };
  };
  const { offer = null, seen = null, now = 0n } = (await (throwsEveryError ? read() : whileOnline(read, null))) ?? {};

  const works = { owner: await openHome.documents.load(saleDocument(offerId)), consumer: await loadPurchase(openHome, offerId) };
  const sides = [...bothSides.filter((side) => works[side]), ...(offer ? sidesIn(openHome, offer) : [])];
  const delegates = sides.length > 0 ? [] : (await delegatesIn(openHome.documents)).map(({ address }) => address);
  const delegated = bothSides.filter((side) => offer && delegates.includes(side === 'owner' ? offer.owner : offer.buyer));
  sides.push(...delegated);
  const side = sides.find((each) => each === preferred) ?? sides[0] ?? (everybody ? 'consumer' : undefined);
  const subject = side && (works[side] ?? offer);
  if (!side || !subject) return undefined;

  const trade = { offerId, side, requestId: subject.requestId, datasetId: subject.datasetId, offer, work: works[side] };
  const view = await listedView(member, briefView(member, trade, now, hasReceived(openHome, offerId)));
  // A member sees the trades of its delegates (its homes on unattended computers), but only the delegate can take steps in them.
  const readOnlyOverrides = delegated.length > 0 && { possibleSteps: [], waitsFor: view.waitsFor === 'me' ? side : view.waitsFor };
  return {
    view: { ...view, ...readOnlyOverrides, ...(seen?.isSealed && !view.received && { sealed: true }), answer: columnsView(seen) },
    seen,
  };
}

export function columnsView(seen: DescribedOffer | null): OfferView['answer'] {
  return seen?.answer?.columns.map(({ position: _, ...column }) => column) ?? null;
}

/** Returns the complete view of one trade. @throws AppError `OFFER_UNKNOWN` */
export async function requireOfferView(
  member: MemberContext,
  offerId: string,
  lookup: Lookup,
  caller: Pick<Caller, 'throwsEveryError'>,
): Promise<OfferView> {
  const found = await findTrade(member, offerId, lookup, caller);
  if (found !== undefined) return found.view;
  if (findMessage(member.openHome, offerId) === undefined) throw unknownOffer(offerId);
  throw new AppError('OFFER_UNKNOWN', {
    what: onlySigned,
    consequence: 'Nothing was changed.',
    remedy: 'You can check, export or delete its data with this id, and see how it was protected.',
  });
}

export function unknownOffer(offerId: string): AppError {
  const remedy =
    'If you followed a link, check that this profile is in the network that the link belongs to, and that the network is reachable.';
  const sentences = { what: 'This offer is not known here.', consequence: 'Nothing was changed.', remedy };
  return new AppError('OFFER_UNKNOWN', sentences, { data: { offerId } });
}
