/** The vault's handlers for offers and purchases of version 2. */

import { existsSync } from 'node:fs';
import { loadPoseidon } from '../../core/adapters/proving/poseidon.ts';
import { replacing } from '../../core/adapters/system/atomic-file.ts';
import type { Hex } from '../../core/base/bytes.ts';
import { readPublishedAnswer } from '../../core/proofs/conditions/answer.ts';
import { columnsAsked } from '../../core/proofs/conditions/columns-asked.ts';
import { tryColumns } from '../../core/proofs/conditions/trial.ts';
import type { Requirement } from '../../core/proofs/conditions/words.ts';
import { datasets } from '../../core/services/member/datasets/datasets.ts';
import { boughtNamed, boughtOffers, checkBought, requests, saveBought } from '../../core/services/member/trade/buying.ts';
import { draftSale, requestNamed, sales, tableOfDataset, takeBack } from '../../core/services/member/trade/selling.ts';
import type { DatasetWork } from '../../core/sharing/dataset-record.ts';
import type { TimelineEntry } from '../../core/sharing/timeline.ts';
import { depositOf, marketOutcomes, type TradeOffer } from '../../core/sharing/trade/market.ts';
import { type SaleWork, saleDocument, saleWorkSchema } from '../../core/sharing/trade/offer-workflow.ts';
import type { BoughtWork } from '../../core/sharing/trade/purchase-workflow.ts';
import { type Turn, turnOf } from '../../core/sharing/trade/turn.ts';
import type { ResponseOf } from '../ipc-contract.ts';
import type { CallContext } from '../link.ts';
import type { DryRunView, OfferView, ReceivedView } from '../views.ts';
import { clipped, tableColumnView } from './data-columns.ts';
import { trialView } from './trial-view.ts';
import { isOwn, obstacleOf, progressOf, secondsView, type Vault, watchOf, whileOnline } from './vault-context.ts';
import { knownRequest, offersOf, timeNow } from './vault-requests.ts';

const nobody: Hex = `0x${'00'.repeat(20)}`;

/** Reads an offer from the chain. The result is cached until the next block. */
export function offerOnChain({ participant, chain }: Vault, offerId: string): Promise<TradeOffer | null> {
  return chain.once(`sale ${offerId}`, () => participant.trade.offer(BigInt(offerId)));
}

/** Returns the owner's description of the offered columns, or null if that description does not match the proof. */
function answerOnChain({ participant, chain }: Vault, offerId: string, requirement: Requirement): Promise<OfferView['answer']> {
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
  vault: Vault,
  requestId: Hex,
  datasetId: Hex,
  columns: readonly (number | null)[] | null,
  { signal, onProgress }: CallContext,
): Promise<DryRunView> {
  const { participant } = vault;
  const watch = { signal, onTransfer: progressOf('check', onProgress) };
  const { requirement } = await requestNamed(participant, requestId);
  const known = await vault.matcher.columnsOf(await tableOfDataset(participant, datasetId, watch));
  return trialView(tryColumns(requirement, known, columns ?? columnsAsked(requirement, known)), known);
}

/** Offers a dataset for a request. The agenda (the vault's queue of background work) runs the remaining steps of the sale. */
export async function saleMake(
  vault: Vault,
  {
    requestId,
    datasetId,
    columns,
    acceptUnits = false,
  }: { readonly requestId: Hex; readonly datasetId: Hex; readonly columns: readonly number[] | null; readonly acceptUnits?: boolean },
  context: CallContext,
): Promise<OfferView> {
  const { datasetId: table, state } = await tableOfDataset(vault.participant, datasetId, { signal: context.signal });
  if (state !== 'ready') await vault.agenda.attend({ kind: 'dataset', id: table }, watchOf(context));
  const { offerId } = await draftSale(vault.participant, requestId, table, { columns: columns ?? undefined, acceptUnits });
  vault.changed('offers', 'datasets');
  await vault.agenda.attend({ kind: 'offer', id: offerId }, watchOf(context));
  return (await saleGet(vault, offerId)) as OfferView;
}

/** Takes back an offer that nobody bought. */
export async function saleTakeBack(vault: Vault, offerId: string): Promise<{ blockNumber: number }> {
  await takeBack(vault.participant, offerId);
  return { blockNumber: (await vault.participant.blockClock.newest()).number };
}

/** Lists the profile's sales and purchases. */
export async function saleList(vault: Vault): Promise<OfferView[]> {
  const { participant } = vault;
  const ids = new Set([...(await sales(participant)), ...(await boughtOffers(participant))].map(({ offerId }) => offerId));
  await whileOnline(async () => {
    for (const { requestId, state } of await requests(participant))
      if (state === 'published') for (const offerId of await offersOf(vault, requestId)) ids.add(String(offerId));
  }, undefined);
  return viewsOf(vault, ids);
}

/** Lists the offers for a request. */
export async function requestOffers(vault: Vault, requestId: Hex): Promise<OfferView[]> {
  return viewsOf(vault, (await offersOf(vault, requestId)).map(String));
}

/** Returns the view of one of this profile's version 2 trades. Returns undefined for any other trade. */
export async function saleGet(vault: Vault, offerId: string): Promise<OfferView | undefined> {
  return (await viewsOf(vault, [offerId]))[0];
}

/**
 * Continues a purchase. Accepting the offer and confirming the data each need the user's approval, which is passed in `decided`.
 * The purchase stops before a step that the user has not approved.
 */
export async function boughtGoOn(
  vault: Vault,
  offerId: string,
  decided: { readonly accept?: boolean; readonly confirm?: boolean },
  context: CallContext,
): Promise<OfferView> {
  await vault.agenda.attend({ kind: 'purchase', id: offerId }, watchOf(context), decided);
  vault.changed('received');
  return (await saleGet(vault, offerId)) as OfferView;
}

async function viewsOf(vault: Vault, offerIds: Iterable<string>): Promise<OfferView[]> {
  const own = new Map((await datasets(vault.participant)).map((work) => [work.datasetId, work]));
  const views = await Promise.all([...offerIds].map((offerId) => viewOf(vault, offerId, own)));
  return views.filter((view) => view !== undefined);
}

async function viewOf(vault: Vault, offerId: string, own: ReadonlyMap<Hex, DatasetWork>): Promise<OfferView | undefined> {
  const { participant } = vault;
  const sale = await participant.documents.load(saleDocument(offerId), saleWorkSchema);
  const bought = sale === undefined ? await boughtNamed(participant, offerId) : undefined;
  const offer = await whileOnline(() => offerOnChain(vault, offerId), null);
  const subject = sale ?? bought ?? offer;
  if (subject === null || subject === undefined) return undefined;
  const side = sale !== undefined || (offer !== null && bought === undefined && isOwn(vault, offer.owner)) ? 'owner' : 'consumer';
  if (sale === undefined && bought === undefined && (offer === null || !(isOwn(vault, offer.owner) || isOwn(vault, offer.buyer))))
    return undefined;
  const { requestId, datasetId } = subject;
  const known = await whileOnline(() => knownRequest(vault, requestId), undefined);
  const now = await timeNow(vault);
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
    answer: offer === null || known === undefined ? null : await whileOnline(() => answerOnChain(vault, offerId, known.requirement), null),
    outcome: outcomeOf(offer, sale, bought),
    possibleSteps: turn?.actions.includes('take-back') ? ['revoke'] : [],
    obstacle: obstacleOf(vault, { kind: side === 'owner' ? 'offer' : 'purchase', id: offerId }),
    received: isReceived(vault, offerId),
  };
}

/**
 * Whether the data has been received. It is enough to check that the data's folder exists,
 * because the folder has a temporary name until the data is complete and checked.
 */
function isReceived({ participant }: Vault, offerId: string): boolean {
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

// Received data

/** Lists received data, newest first. */
export async function boughtReceived(vault: Vault): Promise<ReceivedView[]> {
  const { participant } = vault;
  const found: ReceivedView[] = [];
  for (const { offerId, requestId, datasetId, state } of await boughtOffers(participant)) {
    if (!isReceived(vault, offerId)) continue;
    const { original, rows, columns } = await (await participant.tables).received(offerId);
    found.push({
      offerId,
      requestId,
      datasetId,
      fileName: clipped(original?.name ?? '', 255),
      fileBytes: original?.size ?? 0,
      fileSha256: original?.sha256 ?? `0x${'00'.repeat(32)}`,
      rows,
      columns: columns.map(tableColumnView),
      owner: (await whileOnline(() => offerOnChain(vault, offerId), null))?.owner ?? nobody,
      state,
    });
  }
  return found.reverse();
}

/** Recomputes the hashes of received data, and compares each hash with the value on the chain. */
export async function boughtCheck(
  vault: Vault,
  offerId: string,
  { signal, onProgress }: CallContext,
): Promise<ResponseOf<'received.check'>> {
  const lines = await checkBought(vault.participant, offerId, { signal, onTransfer: progressOf('check', onProgress) });
  return { checks: lines.map(({ what, local, chain }) => ({ what, local, chain, holds: local === chain })) };
}

/** Saves received data to `path`. An existing file at that path is replaced only when the copy is complete. */
export async function boughtSave(
  vault: Vault,
  offerId: string,
  path: string,
  { signal, onProgress }: CallContext,
): Promise<{ path: string }> {
  await replacing(path, (copy) => saveBought(vault.participant, offerId, copy, { signal, onTransfer: progressOf('copy', onProgress) }));
  return { path };
}

// History

/** Returns the events of this profile's trades of version 2. */
export async function saleTimeline(vault: Vault, ofDataset?: Hex): Promise<TimelineEntry[]> {
  const { participant, chain } = vault;
  const entries: TimelineEntry[] = [];
  for (const { offerId, requestId, datasetId } of await saleList(vault))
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
