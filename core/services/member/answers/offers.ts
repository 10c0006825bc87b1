/** Answers the operations on offers and purchases of version 2. */

import { existsSync } from 'node:fs';
import { loadPoseidon } from '../../../adapters/proving/poseidon.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { OfferView } from '../../../operations/offers.ts';
import type { DryRunView } from '../../../operations/requests.ts';
import { readPublishedAnswer } from '../../../proofs/conditions/answer.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { tryColumns } from '../../../proofs/conditions/trial.ts';
import type { Requirement } from '../../../proofs/conditions/words.ts';
import type { DatasetWork } from '../../../sharing/dataset-record.ts';
import type { TimelineEntry } from '../../../sharing/timeline.ts';
import type { TradeOffer } from '../../../sharing/trade/market.ts';
import { depositOf, marketOutcomes } from '../../../sharing/trade/market.ts';
import type { SaleWork } from '../../../sharing/trade/offer-workflow.ts';
import { saleDocument, saleWorkSchema } from '../../../sharing/trade/offer-workflow.ts';
import type { BoughtWork } from '../../../sharing/trade/purchase-workflow.ts';
import type { Turn } from '../../../sharing/trade/turn.ts';
import { turnOf } from '../../../sharing/trade/turn.ts';
import type { CallContext } from '../../hosting/link.ts';
import { datasets } from '../datasets/datasets.ts';
import { tableOfDataset } from '../datasets/tables.ts';
import type { Member } from '../member.ts';
import { isOwn, obstacleOf, progressOf, secondsView, watchOf, whileOnline } from '../member.ts';
import { boughtNamed, boughtOffers, requests } from '../trade/buying.ts';
import { requestNamed } from '../trade/requests-seen.ts';
import { draftSale, sales, takeBack } from '../trade/selling.ts';
import { knownRequest, offersOf, timeNow } from './requests.ts';
import { trialView } from './trial-view.ts';

export const nobody: Hex = `0x${'00'.repeat(20)}`;

/** Reads an offer from the chain. The result is cached until the next block. */
export function offerOnChain({ participant, chain }: Member, offerId: string): Promise<TradeOffer | null> {
  return chain.once(`sale ${offerId}`, () => participant.trade.offer(BigInt(offerId)));
}

/** Returns the owner's description of the offered columns, or null if that description does not match the proof. */
function answerOnChain({ participant, chain }: Member, offerId: string, requirement: Requirement): Promise<OfferView['answer']> {
  return chain.once(`answer ${offerId}`, async () => {
    const { words, answer } = await participant.trade.offerWords(BigInt(offerId));
    const read = readPublishedAnswer(words, requirement, answer, await loadPoseidon());
    return read?.columns.map(({ position: _, ...column }) => column) ?? null;
  });
}

/**
 * Checks on this machine whether a dataset meets a request.
 * If `columns` is null, the dataset's columns are matched to the requested columns by title.
 */
export async function saleDryRun(
  member: Member,
  requestId: Hex,
  datasetId: Hex,
  columns: readonly (number | null)[] | null,
  { signal, onProgress }: CallContext,
): Promise<DryRunView> {
  const { participant } = member;
  const watch = { signal, onTransfer: progressOf('check', onProgress) };
  const { requirement } = await requestNamed(participant, requestId);
  const known = await member.matcher.columnsOf(await tableOfDataset(participant, datasetId, watch));
  return trialView(tryColumns(requirement, known, columns ?? columnsAsked(requirement, known)), known);
}

/** Offers a dataset for a request. The agenda runs the remaining steps of the sale. */
export async function saleMake(
  member: Member,
  {
    requestId,
    datasetId,
    columns,
    acceptUnits = false,
  }: { readonly requestId: Hex; readonly datasetId: Hex; readonly columns: readonly number[] | null; readonly acceptUnits?: boolean },
  context: CallContext,
): Promise<OfferView> {
  const { datasetId: table, state } = await tableOfDataset(member.participant, datasetId, { signal: context.signal });
  if (state !== 'ready') await member.agenda.attend({ kind: 'dataset', id: table }, watchOf(context));
  const { offerId } = await draftSale(member.participant, requestId, table, { columns: columns ?? undefined, acceptUnits });
  member.changed('offers', 'datasets');
  await member.agenda.attend({ kind: 'offer', id: offerId }, watchOf(context));
  return (await saleGet(member, offerId)) as OfferView;
}

/** Takes back an offer that nobody bought. */
export async function saleTakeBack(member: Member, offerId: string): Promise<{ blockNumber: number }> {
  await takeBack(member.participant, offerId);
  return { blockNumber: (await member.participant.blockClock.newest()).number };
}

/** Lists the profile's sales and purchases. */
export async function saleList(member: Member): Promise<OfferView[]> {
  const { participant } = member;
  const ids = new Set([...(await sales(participant)), ...(await boughtOffers(participant))].map(({ offerId }) => offerId));
  await whileOnline(async () => {
    for (const { requestId, state } of await requests(participant))
      if (state === 'published') for (const offerId of await offersOf(member, requestId)) ids.add(String(offerId));
  }, undefined);
  return viewsOf(member, ids);
}

/** Lists the offers for a request. */
export async function requestOffers(member: Member, requestId: Hex): Promise<OfferView[]> {
  return viewsOf(member, (await offersOf(member, requestId)).map(String));
}

/** Returns the view of one of this profile's version 2 trades. Returns undefined for any other trade. */
export async function saleGet(member: Member, offerId: string): Promise<OfferView | undefined> {
  return (await viewsOf(member, [offerId]))[0];
}

/**
 * Continues a purchase. Accepting the offer and confirming the data each need the user's approval, which is passed in `decided`.
 * The purchase stops before a step that the user has not approved.
 */
export async function boughtGoOn(
  member: Member,
  offerId: string,
  decided: { readonly accept?: boolean; readonly confirm?: boolean },
  context: CallContext,
): Promise<OfferView> {
  await member.agenda.attend({ kind: 'purchase', id: offerId }, watchOf(context), decided);
  member.changed('received');
  return (await saleGet(member, offerId)) as OfferView;
}

async function viewsOf(member: Member, offerIds: Iterable<string>): Promise<OfferView[]> {
  const own = new Map((await datasets(member.participant)).map((work) => [work.datasetId, work]));
  const views = await Promise.all([...offerIds].map((offerId) => viewOf(member, offerId, own)));
  return views.filter((view) => view !== undefined);
}

async function viewOf(member: Member, offerId: string, own: ReadonlyMap<Hex, DatasetWork>): Promise<OfferView | undefined> {
  const { participant } = member;
  const sale = await participant.documents.load(saleDocument(offerId), saleWorkSchema);
  const bought = sale === undefined ? await boughtNamed(participant, offerId) : undefined;
  const offer = await whileOnline(() => offerOnChain(member, offerId), null);
  const subject = sale ?? bought ?? offer;
  if (subject === null || subject === undefined) return undefined;
  const side = sale !== undefined || (offer !== null && bought === undefined && isOwn(member, offer.owner)) ? 'owner' : 'consumer';
  if (sale === undefined && bought === undefined && (offer === null || !(isOwn(member, offer.owner) || isOwn(member, offer.buyer))))
    return undefined;
  const { requestId, datasetId } = subject;
  const known = await whileOnline(() => knownRequest(member, requestId), undefined);
  const now = await timeNow(member);
  const dataset = own.get(datasetId);
  const price = known?.request.price ?? 0n;
  const turn = offer === null ? null : turnOf(side === 'owner' ? 'owner' : 'buyer', offer, now);
  return {
    offerId,
    side,
    requestId,
    datasetId,
    datasetName: dataset?.name ?? null,
    workState: (sale ?? bought)?.state ?? null,
    chainState: offer?.state ?? 'none',
    waitsFor: waitsFor(side, turn, bought),
    dueAt: offer === null || turn?.silence == null ? null : secondsView(offer.dueAt),
    owner: offer?.owner ?? dataset?.owner ?? nobody,
    consumer: offer?.buyer ?? known?.request.buyer ?? nobody,
    price: String(price),
    deposit: String(depositOf({ price })),
    words: known?.requirement ?? null,
    answer: offer === null || known === undefined ? null : await whileOnline(() => answerOnChain(member, offerId, known.requirement), null),
    outcome: outcomeOf(offer, sale, bought),
    possibleSteps: turn?.actions.includes('take-back') ? ['revoke'] : [],
    obstacle: obstacleOf(member, { kind: side === 'owner' ? 'offer' : 'purchase', id: offerId }),
    received: isReceived(member, offerId),
  };
}

/**
 * Whether the data has been received. It is enough to check that the data's folder exists,
 * because the folder has a temporary name until the data is complete and checked.
 */
export function isReceived({ participant }: Member, offerId: string): boolean {
  return existsSync(participant.receivedFolder(offerId));
}

function outcomeOf(offer: TradeOffer | null, sale: SaleWork | undefined, bought: BoughtWork | undefined): string | null {
  const onChain = marketOutcomes.find((outcome) => outcome === offer?.state);
  if (onChain !== undefined) return onChain;
  const work = sale ?? bought;
  return work?.state === 'ended' ? work.outcome : null;
}

function waitsFor(side: OfferView['side'], turn: Turn | null, bought: BoughtWork | undefined): OfferView['waitsFor'] {
  if (turn === null) return 'me';
  if (bought?.state === 'refused' && turn.waitsFor !== 'nobody') return 'pkg';
  const party = ({ owner: 'owner', buyer: 'consumer', judge: 'pkg', nobody: 'nobody' } as const)[turn.waitsFor];
  return party === side ? 'me' : party;
}

// History

/** Returns the events of this profile's trades of version 2. */
export async function saleTimeline(member: Member, ofDataset?: Hex): Promise<TimelineEntry[]> {
  const { participant, chain } = member;
  const entries: TimelineEntry[] = [];
  for (const { offerId, requestId, datasetId } of await saleList(member))
    if (ofDataset === undefined || datasetId === ofDataset)
      entries.push(
        ...(await chain.once(`sale timeline ${offerId}`, () =>
          participant.trade.timeline({ offerId: BigInt(offerId), requestId: requestId as Hex, datasetId: datasetId as Hex }),
        )),
      );
  // Also add each request's own events, because the timelines of the offers miss two things. They miss requests that have no offers, and
  // they never show that a request was closed.
  for (const { requestId, state } of ofDataset === undefined ? await requests(participant) : []) {
    const subject = { offerId: BigInt(requestId), requestId, datasetId: `0x${'00'.repeat(32)}` } as const;
    if (state === 'published')
      entries.push(...(await chain.once(`request timeline ${requestId}`, () => participant.trade.timeline(subject))));
  }
  return entries;
}
