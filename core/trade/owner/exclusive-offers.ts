/**
 * Protects exclusive sales, in which one buyer is the only buyer of the data. The market enforces this for a single dataset, but an owner
 * can have several datasets with readings in common (core/trade/rules/overlap.ts). This file applies the rule across all of them. It
 * checks before an offer is drafted, to save needless work. The decisive check comes just before sending, because drafts are not on the
 * chain.
 * A member's keys and data are in a folder, its home.
 * A member can also have a delegate, a second home that sells copies of its datasets unattended. Those copies count too.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { isPast } from '../../base/durations.ts';
import { listed, type Sentence, say } from '../../base/sentence.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { tradeTools } from '../../platform/member/home/trade-tools.ts';
import { delegatesIn } from '../../platform/member/membership/delegate-records.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import type { RequestTerms } from '../../platform/rules/market/market.ts';
import type { TradeTools } from '../../platform/rules/market/tools.ts';
import { copiedDatasets, copyRecordOf, saveCopied, sourceOfCopy } from '../datasets/copy-records.ts';
import { datasetNameOf, lineageOf, lineages } from '../datasets/lineage.ts';
import { type Overlapping, overlapFinder } from '../datasets/overlaps.ts';
import { requireNoBacklog } from '../datasets/restore-backlog.ts';
import type { ExclusiveSale } from '../operations/datasets.ts';
import { notForSaleError, onSaleRefusal } from '../operations/offers.ts';
import { type ExclusiveConflict, exclusiveConflict } from '../rules/exclusivity.ts';
import { endOf } from '../rules/offer-end.ts';
import type { Footprint } from '../rules/overlap.ts';
import { type SaleWork, saleDocument } from '../rules/sale-record.ts';

type Terms = Pick<RequestTerms, 'exclusiveUntil'>;

/** The trade that prevents an offer. `isSure` is false if it is unknown whether its dataset overlaps the offered one. */
interface Blocker {
  /** `listed` means that a copy is on sale by the member's delegate, the second home that sells while the app is locked. */
  readonly conflict: ExclusiveConflict | 'listed';
  readonly datasetId: Hex;
  readonly exclusiveUntil: bigint;
  readonly isSure: boolean;
}

/**
 * Finds all datasets that overlap the readings described by `footprint`, including the dataset that holds them.
 * Only exclusive trades can block a non-exclusive `request`, so the search then skips the chain's other offers.
 */
export async function overlapping(openHome: ReadingHome, footprint: Footprint, request?: Terms): Promise<Overlapping> {
  const owners = openHome.pseudonyms.map(({ address }) => address);
  const among = request?.exclusiveUntil === 0n ? ({ isExclusive: true, states: ['open', 'sold', 'paid'] } as const) : {};
  // The chain also knows the offers that this home does not: those from another computer, and those since a restored backup.
  const recorded = await whileOnline(async () => (await openHome.index.offers({ owners, ...among })).items, []);
  const delegated = request?.exclusiveUntil ? await whileOnline(() => offersOfDelegates(openHome), []) : [];
  const stored = await openHome.records(saleDocument);
  const offered = [...stored, ...recorded, ...delegated].map(({ datasetId }) => datasetId);
  return (await overlapFinder(openHome, [...(await lineages(openHome)).keys(), ...offered]))(footprint);
}

/**
 * Lists the delegates' offers, because a restored home may not know which copies they have sold.
 * Offers that deliver a machine's running readings are omitted.
 */
async function offersOfDelegates({ documents, index }: ReadingHome) {
  const owners = (await delegatesIn(documents)).map(({ address }) => address);
  return (await index.offers({ owners, isDelivery: false })).items;
}

/**
 * Whether a delegate may send the readings of an exclusive offer. A dataset without a known file may hold a machine's running readings,
 * and the member's home does not know which of those its delegates send.
 */
export async function delegateMaySend({ documents }: LocalHome, request: Terms, { files }: Footprint): Promise<boolean> {
  return request.exclusiveUntil !== 0n && files.length === 0 && (await delegatesIn(documents)).length > 0;
}

/**
 * Says whether an exclusive offer or sale binds any readings of a dataset's versions, their parts or their copies.
 * A correction extends it to the whole dataset (docs/spec/datasets.md, "Overlap of versions").
 */
export async function exclusiveSaleOf(openHome: ReadingHome, datasetId: Hex): Promise<ExclusiveSale> {
  const sold = (await openHome.records(saleDocument)).map((sale) => sale.datasetId);
  const copyIds = (await copiedDatasets(openHome)).flatMap((copied) => copied.copyIds);
  const everything = { ...(await lineageOf(openHome, datasetId)), hasOriginal: true, period: null };
  const { yes } = (await overlapFinder(openHome, [...sold, ...copyIds]))(everything);
  if (yes.length === 0) return undefined;
  const readChain = async (): Promise<ExclusiveSale> =>
    (await blockerAmong(openHome, { exclusiveUntil: 0n }, { yes, unknown: [] })) === null ? undefined : 'running';
  return whileOnline(readChain, 'unknown' as const);
}

/** Returns the most serious blocker, or null. Changes nothing, so an expired offer counts as open. @throws AppError `CHAIN_UNREACHABLE` */
export async function blockerAmong(openHome: ReadingHome, request: Terms, { yes, unknown }: Overlapping): Promise<Blocker | null> {
  const { trade } = openHome;
  const now = await trade.timeSeconds();
  for (const datasetIds of [yes, unknown]) {
    const found: Blocker[] = [];
    for (const datasetId of datasetIds) {
      const use = await trade.usageOf(datasetId);
      const conflict = exclusiveConflict(use, request, now);
      if (conflict !== null) found.push({ conflict, datasetId, exclusiveUntil: use.exclusiveUntil, isSure: datasetIds === yes });
    }

    const [worst] = ['reserved', 'sold', 'offered'].flatMap((kind) => found.filter(({ conflict }) => conflict === kind));
    const ofCopy = await copyOnSale(openHome, request, datasetIds, datasetIds === yes);
    // If a listed copy and an open offer are both in the way, report the copy, because taking it off sale also withdraws its offers.
    const blocker = worst?.conflict === 'offered' ? (ofCopy ?? worst) : (worst ?? ofCopy);
    if (blocker !== null) return blocker;
  }
  return null;
}

async function copyOnSale(openHome: LocalHome, request: Terms, among: readonly Hex[], isSure: boolean): Promise<Blocker | null> {
  if (request.exclusiveUntil === 0n) return null;
  const copied = (await copiedDatasets(openHome)).find(({ datasetId, isOnSale }) => isOnSale && among.includes(datasetId));
  return copied ? { conflict: 'listed', datasetId: copied.datasetId, exclusiveUntil: 0n, isSure } : null;
}

/** The data of an offer. `datasetId` is null for a part that has not been made yet. */
export interface OfferedReadings {
  readonly datasetId: Hex | null;
  readonly footprint: Footprint;
}

/**
 * Checks that an offer does not conflict with an exclusive offer or sale.
 * @throws AppError `OFFER_EXCLUSIVE`, `OFFER_OVERLAP_UNKNOWN`, `CHAIN_UNREACHABLE`
 */
export async function requireNoExclusiveConflict(
  openHome: TradingHome,
  request: Terms,
  { datasetId, footprint }: OfferedReadings,
  acceptOverlap: boolean,
): Promise<void> {
  const { yes, unknown } = await overlapping(openHome, footprint, request);
  if (request.exclusiveUntil !== 0n && unknown.length > 0) await requireNoBacklog(openHome.documents);
  const sure = datasetId === null ? yes : [...new Set([datasetId, ...yes])];
  await requireNoBlocker(openHome, request, datasetId, { yes: sure, unknown: acceptOverlap ? [] : unknown });
  if (!acceptOverlap && (await delegateMaySend(openHome, request, footprint)))
    throw unknownOverlapError(doubtAboutDelegates, { datasetId });
}

/** Like {@link requireNoExclusiveConflict}, but sends nothing. It ignores a conflict that ends when expired offers are settled. */
export async function requireNoLastingConflict(openHome: ReadingHome, request: Terms, { datasetId, footprint }: OfferedReadings) {
  const { yes, unknown } = await overlapping(openHome, footprint, request);
  const blocker = await blockerAmong(openHome, request, { yes: datasetId === null ? yes : [datasetId, ...yes], unknown });
  if (!blocker?.isSure && (await delegateMaySend(openHome, request, footprint)))
    throw unknownOverlapError(doubtAboutDelegates, { datasetId });
  if (blocker === null) return;
  const { items: running } = await openHome.index.offers({ datasetId: blocker.datasetId, states: ['open', 'sold'] });
  const now = await openHome.trade.timeSeconds();
  const hasExpired = running.length > 0 && running.every(({ dueAt }) => isPast(dueAt, now));
  if (hasExpired && (blocker.conflict === 'reserved' || blocker.conflict === 'offered')) return;
  throw await conflictError(openHome, datasetId, blocker);
}

const mutexOf = createKeyedQueue<TradingHome>();

/**
 * Wraps the outbox, which sends transactions, so it sends an offer only if no trade of another dataset conflicts.
 * The market checks the offered dataset itself.
 */
export function guardedOutbox(openHome: TradingHome, outbox: TradeTools['outbox'], request: Terms, work: SaleWork): TradeTools['outbox'] {
  const { datasetId, acceptsOverlap } = work;
  return {
    ...outbox,
    performAgain: async (name, account, call, ...rest) => {
      const send = () => outbox.performAgain(name, account, call, ...rest);
      if (call.method !== 'offer') return send();
      const found = await overlapping(openHome, await lineageOf(openHome, datasetId), request);
      const yes = found.yes.filter((other) => other !== datasetId);
      if (yes.length + found.unknown.length === 0 && request.exclusiveUntil === 0n) return send();
      // Offers of overlapping datasets go one at a time, so each check sees the offers before it.
      return mutexOf(openHome, async () => {
        await finishOffers(openHome, name);
        await requireNoBlocker(openHome, request, datasetId, { yes, unknown: acceptsOverlap ? [] : found.unknown });
        return send();
      });
    },
  };
}

/** Sends the offers that are signed but not on the chain yet. Otherwise they would arrive after a check that has not seen them. */
async function finishOffers({ outbox }: TradingHome, except?: string): Promise<void> {
  if ((await outbox.pending()).some((step) => step !== except && step.startsWith('offer-'))) await outbox.finish();
}

/**
 * Marks a dataset as on sale by the delegate, which blocks exclusive offers here.
 * The mark is needed because the delegate cannot ask this home before each offer.
 * A dataset that is already marked is checked again, because a mark from a backup can be older than an exclusive sale.
 * @throws AppError `CHAIN_UNREACHABLE`, or that of {@link notForSaleError}
 */
export function reserveForCopy(openHome: TradingHome, datasetId: Hex): Promise<void> {
  return mutexOf(openHome, async () => {
    const copied = await copyRecordOf(openHome, datasetId);
    await finishOffers(openHome);
    const request = { exclusiveUntil: 0n };
    const { yes, unknown } = await overlapping(openHome, await lineageOf(openHome, datasetId), request);
    const blocker = await settledBlocker(openHome, request, { yes: [datasetId, ...yes], unknown });
    if (blocker === null) return saveCopied(openHome, { ...copied, isOnSale: true });
    const name = await datasetName(openHome, blocker.datasetId);
    throw notForSaleError(
      blocker.isSure ? say`You have offered or sold readings of this data exclusively, in the dataset "${name}".` : doubtAbout(name),
    );
  });
}

async function settledBlocker(openHome: TradingHome, request: Terms, among: Overlapping): Promise<Blocker | null> {
  if ((await blockerAmong(openHome, request, among)) === null) return null;
  // The market treats an expired offer as open until it is settled, so we settle our expired offers and check again.
  for (const other of [...among.yes, ...among.unknown])
    for (const offer of (await openHome.index.offers({ datasetId: other, states: ['open', 'sold'] })).items) {
      const own = openHome.pseudonyms.find(({ address }) => address === offer.owner);
      if (own !== undefined) await endOf(tradeTools(openHome, {}, offer.market), offer.offerId, openHome.keysOf(own.index).account);
    }
  return blockerAmong(openHome, request, among);
}

async function datasetName(openHome: LocalHome, datasetId: Hex): Promise<string> {
  return (await datasetNameOf(openHome, datasetId)) ?? sourceOfCopy(openHome, datasetId);
}

function doubtAbout(name: string): Sentence {
  return say`Vouchsafe cannot tell whether this data has readings in common with the dataset "${name}". One of the two trades is exclusive.`;
}

const doubtAboutDelegates = say`This request is exclusive, and Vouchsafe cannot tell whether you already send the same readings from your machine.`;
const consequence = say`Nothing was offered and no deposit was locked.`;

function unknownOverlapError(what: Sentence, data: { datasetId: Hex | null; overlaps?: Hex }): AppError {
  const remedy = 'If they have no readings in common, confirm that and offer again. On the command line, add --accept-overlap.';
  return new AppError('OFFER_OVERLAP_UNKNOWN', { what, consequence, remedy }, { data });
}

async function requireNoBlocker(openHome: TradingHome, request: Terms, datasetId: Hex | null, among: Overlapping): Promise<void> {
  // The market checks the offered dataset itself, but not its copy.
  const ofOwnCopy = datasetId === null ? null : await copyOnSale(openHome, request, [datasetId], true);
  const found = await settledBlocker(openHome, request, among);
  const blocker = found?.isSure ? found : (ofOwnCopy ?? found);
  if (blocker !== null) throw await conflictError(openHome, datasetId, blocker);
}

async function conflictError(openHome: LocalHome, datasetId: Hex | null, blocker: Blocker): Promise<AppError> {
  const other = blocker.datasetId;
  const name = await datasetName(openHome, other);
  const data = { datasetId, overlaps: other };
  if (!blocker.isSure) return unknownOverlapError(doubtAbout(name), data);

  const { what, remedy } = describeBlocker(blocker);
  const isOwnCopy = (await sourceOfCopy(openHome, other)) === datasetId;
  const cause = isOwnCopy ? [] : [say`The restriction comes from the dataset "${name}", which has some of the same readings.`];
  return new AppError('OFFER_EXCLUSIVE', { what: listed([what, ...cause], ' '), consequence, remedy }, { data });
}

function describeBlocker({ conflict, exclusiveUntil }: Blocker): { readonly what: Sentence; readonly remedy: Sentence } {
  const remedy = say`Offer another dataset, or answer another request.`;
  if (conflict === 'sold') return { what: say`This request is exclusive, but the dataset has already been sold.`, remedy };
  if (conflict === 'listed') return onSaleRefusal;
  if (conflict === 'offered')
    return {
      what: say`This request is exclusive, but the dataset has other open offers.`,
      remedy: say`Take those offers back first, or offer another dataset.`,
    };
  if (exclusiveUntil < BigInt(Number.MAX_SAFE_INTEGER))
    return { what: say`You have sold this dataset exclusively to one buyer, until ${new Date(Number(exclusiveUntil) * 1000)}.`, remedy };
  return {
    what: say`You have offered this dataset exclusively to one buyer.`,
    remedy: say`Take that offer back, or wait until it has ended.`,
  };
}
