/**
 * The buyer's side of a single purchase: fetch the encrypted data, lock the price, decrypt and check the data, and confirm the payment.
 * This file connects the purchase's state machine to the home (the member's data folder) and the blockchain, and also verifies and exports
 * received data. In a published offer, `words` is the JSON description, and `answer` is the hash of the offered columns.
 * The caller supplies all checks beyond the plain trade as a policy (policy.ts).
 * Progress is stored as a `BoughtWork`, and every step is safe to repeat after a crash.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { say } from '../../base/sentence.ts';
import { archivedDocuments } from '../../platform/home/home-store.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { guarded, tradeTools } from '../../platform/member/home/trade-tools.ts';
import { sha256OfFile } from '../../platform/proving/artifact-files.ts';
import { isEarlierMarket } from '../../platform/rules/authorities/split.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { documentFamily, hasDocument } from '../../platform/rules/documents/documents.ts';
import { isServed } from '../../platform/rules/market/market.ts';
import { describedHash } from '../../platform/rules/market/messages.ts';
import { supervision, transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { advance } from '../../platform/rules/workflows/workflow.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import type { Exported, ExportTarget } from '../../platform/tables/export/export-table.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import type { Offered } from '../../proofs/conditions/as-requested.ts';
import { hasTests } from '../../proofs/conditions/requirement.ts';
import { requireAgreed } from '../datasets/terms-of-use.ts';
import { requireJudges, requireTestSupport } from '../market/judge-check.ts';
import { conditionsOf, requestOfPurchase, requirePublishedRequest } from '../market/requests/published-requests.ts';
import { datasetDocument } from '../rules/datasets/dataset-record.ts';
import { requireFreeElsewhere } from '../rules/exclusivity.ts';
import { requireStatedPrice } from '../rules/offer-description.ts';
import {
  type BoughtPorts,
  type BoughtWork,
  type BuyingRule,
  boughtDocument,
  boughtMachine,
  offerChanged,
  type PublishedSale,
  unknownHere,
} from '../rules/purchase-workflow.ts';
import { readSaleFacts, type SaleFacts } from '../rules/seals/sale-facts.ts';
import { sendComplaint } from './complaints.ts';
import { checkData, requireSameData } from './data-check.ts';
import { requireOfferedTests } from './described-offer.ts';
import { checkNameAtPayment, provedPositions } from './origin.ts';
import type { ChooseBuyerPolicy } from './policy.ts';

/** Starts the purchase of an offer, or returns the existing purchase. The offer must be for one of the user's own requests. */
async function startPurchase(openHome: ReadingHome, offerId: bigint): Promise<BoughtWork> {
  const { documents, trade, pseudonyms } = openHome;
  const known = await documents.load(boughtDocument(offerId.toString()));
  if (known !== undefined && (known.state !== 'ended' || known.outcome !== 'unsold')) return known;

  const offer = await trade.offer(offerId);
  if (offer === null) throw unknownHere('OFFER_UNKNOWN', say`offer`, offerId.toString());
  const pseudonym = pseudonyms.find(({ address }) => address === offer.buyer);
  if (pseudonym === undefined)
    throw new AppError('OFFER_NOT_YOURS', {
      what: "The offer was made for another buyer's request.",
      consequence: 'Nothing was fetched and nothing was paid.',
      remedy: 'Use the home that published the request.',
    });
  const { requestId, datasetId } = offer;
  const work: BoughtWork = { version: 2, state: 'found', offerId: String(offerId), requestId, datasetId, pseudonymIndex: pseudonym.index };
  await documents.save(boughtDocument(work.offerId), work);
  return work;
}

/** Reads a purchase's sale from the chain. @throws AppError `OFFER_WORDS_WRONG` */
async function readSale(openHome: ReadingHome, work: BoughtWork): Promise<PublishedSale> {
  const offerId = BigInt(work.offerId);
  const { request } = await requirePublishedRequest(openHome, work.requestId);
  const facts = await readSaleFacts(openHome, { ...work, offerId });
  // While the offer is open, the owner can still change the offer's description. So check the description on every attempt.
  // Once the offer is bought, a wrong description must not block delivery.
  if ((await conditionsOf(facts)).mapping === null && (await openHome.trade.offer(offerId))?.state === 'open')
    throw new AppError('OFFER_WORDS_WRONG', {
      what: 'The columns that the owner describes differ from those that were proved.',
      consequence: 'Nothing was paid.',
      remedy: 'Do not buy this offer.',
    });
  return { facts, market: request.market, price: String(request.price) };
}

/** Returns the user's purchase of an offer, or undefined if there is none. */
export function loadPurchase({ documents }: LocalHome, offerId: string): Promise<BoughtWork | undefined> {
  return documents.load(boughtDocument(offerId));
}

/** Lists all purchases, including the archived ones. This can be slow, because a home that buys automatically has thousands of them. */
export async function loadAllPurchases(openHome: LocalHome): Promise<BoughtWork[]> {
  const { prefix } = boughtDocument;
  const names = new Set([...(await openHome.documents.list(prefix)), ...archivedDocuments(openHome.home, prefix)]);
  return openHome.records(boughtDocument, [...names].sort());
}

/** Lists all purchases, except the finished deliveries in the archive. */
export function unarchivedPurchases(openHome: LocalHome): Promise<BoughtWork[]> {
  return openHome.records(boughtDocument);
}

/** Whether a paid purchase still lacks its data, although storage nodes no longer serve its file and key. Its job is then useless. */
export async function isTooLateToReceive(openHome: ReadingHome, offerId: string): Promise<boolean> {
  const state = (await loadPurchase(openHome, offerId))?.state;
  if (state !== 'found' && state !== 'bought') return false;
  const offer = await openHome.trade.offer(BigInt(offerId));
  return offer?.state === 'paid' && !isServed(offer, await openHome.trade.blockSeconds());
}

/** Whether to buy an offer and to confirm it. An automatic purchase has a `rule` instead of `buy`. */
export interface BuyingDecision {
  readonly buy: boolean;
  readonly confirm: boolean;
  readonly rule?: BuyingRule | undefined;
}

/**
 * Advances a purchase through its steps: fetch, buy, decrypt, check and confirm.
 * Without `decided.buy` or a rule, a new purchase stops after the encrypted data is fetched.
 * @throws AppError `OFFER_WORDS_WRONG`, and the errors of the steps
 */
export async function advanceBoughtWork(
  openHome: TradingHome,
  choosePolicy: ChooseBuyerPolicy,
  offerId: bigint,
  { rule, ...decided }: BuyingDecision,
  watch: Watch = {},
): Promise<BoughtWork> {
  const tables = await openHome.tables;
  const lookUp: BoughtPorts['lookUp'] = (read, isShared) => openHome.index.reading(read, { freshMs: isShared ? Infinity : 0 });
  const policyFor = (work: BoughtWork, { requestText, offerText }: SaleFacts) =>
    choosePolicy(openHome, { work, requestDescription: requestText, offerDescription: offerText, isChosen: decided.buy });
  let published: Promise<PublishedSale> | undefined;
  const publishedSale = (work: BoughtWork) => {
    published ??= openHome.index.reading(() => readSale(openHome, work));
    return published;
  };
  const { work, market } = await openHome.index.reading(async () => {
    const work = await startPurchase(openHome, offerId);
    // The check of the data must not wait for the chain. All other steps need its newest state.
    if (work.sale !== undefined && work.state !== 'opened') await whileOnline(() => openHome.trade.offer(offerId), null);
    return { work, market: (work.sale ?? (await publishedSale(work))).market };
  });

  const guard = async (buyingRule: BuyingRule) => {
    const { facts } = await publishedSale(work);
    return buyingRule(describedHash(BigInt(facts.answer), facts.offerText));
  };
  const ciphertextPath = tables.ciphertextPath(work.datasetId);
  const machine = boughtMachine(guarded(tradeTools(openHome, watch, market), 'buy', rule && (() => guard(rule))), {
    decided: { ...decided, buy: decided.buy || rule !== undefined },
    onFaultyProxy: watch.onFaultyProxy,
    parametersHash: openHome.network.pkg.parametersHash,
    lookUp,
    readSale: () => publishedSale(work),
    requireAgreed: async ({ owner }, { facts }) => {
      const [words, answer] = [facts.offerText, BigInt(facts.answer)];
      const known = await lookUp(async () => {
        await requireStatedPrice(openHome.trade, { offerId, requestId: work.requestId });
        return requirePublishedRequest(openHome, work.requestId);
      }, true);
      const { request, requirement } = known;
      await (await policyFor(work, facts)).requirePayable();
      const unpaid = say`Nothing was paid.`;
      if (hasTests(requirement)) await requireTestSupport(openHome, requirement, market, unpaid, watch);
      else await requireJudges(await lookUp(() => openHome.pkg.current(), true), market, unpaid);
      // A market from before the key service was split has one judge, but its keys need a majority of the authorities.
      const { tradeMarket = market } = openHome.network.contracts;
      if (isEarlierMarket(openHome.network, market)) await requireJudges(await openHome.pkg.current(), tradeMarket, unpaid);
      await requireOfferedTests(openHome, known, offerId, { words, answer });
      await requireSameData(openHome, facts, watch);
      await checkNameAtPayment(openHome, work.offerId, owner, requirement.named);
      await requireFreeElsewhere(openHome.trade, request, work.datasetId);
      // An automatic purchase skips the checks below, because its rule compares the description with the terms that the user has accepted.
      if (rule !== undefined) return;
      await requireAgreed(openHome, work.offerId, words);
      await requireOfferAsRead(openHome, work.offerId, describedHash(answer, words));
    },
    requireAgreedSize: async (facts) => (await policyFor(work, facts)).requireAgreedSize(BigInt(facts.ciphertextSize)),
    ciphertextPath,
    hasCiphertext: async (sha256) =>
      existsSync(ciphertextPath) && (sha256 === undefined || (await sha256OfFile(ciphertextPath, watch.signal)) === sha256),
    unpack: async (sale, key, label) => checkData(openHome, await policyFor(work, sale.facts), work.requestId, sale, { key, label }, watch),
    complain: (complaint) => sendComplaint(openHome, market, offerId, complaint, watch.signal),
  });

  const save = async (next: BoughtWork) => {
    // Delete the ciphertext before saving, because no job resumes an ended purchase after a crash.
    if (isFinished(next) && hasReceived(openHome, next.offerId)) await dropCiphertexts(openHome, [next]);
    await machine.save(next);
  };
  return advance({ ...machine, save }, work, supervision(watch));
}

/**
 * Recomputes the hashes of received data. Returns each hash next to its expected value, for the caller to compare.
 * @throws AppError `PURCHASE_NOT_RECEIVED`
 */
export async function checkReceived(openHome: ReadingHome, offerId: string, watch: Watch = {}) {
  const work = await loadPurchase(openHome, offerId);
  const tables = await openHome.tables;
  const record = work && (await openHome.chain.dataRecord(work.datasetId));
  if (record === undefined || !hasReceived(openHome, offerId)) throw notReceived(offerId);
  if (record === null)
    throw new AppError('PURCHASE_NOT_RECEIVED', {
      what: 'The network has lost the record of this data, so there is nothing to compare it with.',
      consequence: 'Your data is kept. It passed its check when it arrived.',
      remedy: "Check it again after the owner's program has recorded it again.",
    });
  const { root, fileSha256 } = await tables.recompute(offerId, record.datasetId, transferOf(openHome, watch));
  const { original } = await tables.received(offerId);
  return [
    { what: 'dataset-root', local: String(root), chain: String(record.datasetRoot) },
    ...(original === null || fileSha256 === null ? [] : [{ what: 'file-sha256', local: fileSha256, chain: original.sha256 }]),
  ];
}

/** Writes the owner's original file, or otherwise the table as CSV, to a new file. @throws AppError `PURCHASE_NOT_RECEIVED`, `FILE_*` */
export async function saveBought(openHome: LocalHome, offerId: string, path: string, watch: Watch = {}) {
  const tables = await openHome.tables;
  if (hasReceived(openHome, offerId)) return tables.save(offerId, path, transferOf(openHome, watch));
  throw notReceived(offerId);
}

/**
 * Exports received data as a table for other programs.
 * `asRequested` gives the requested columns the names and units of the request.
 * @throws AppError `PURCHASE_NOT_RECEIVED`, `EXPORT_NOT_POSSIBLE`, `FILE_*`
 */
export async function exportReceived(
  openHome: ReadingHome,
  offerId: string,
  { asRequested = false, ...target }: Omit<ExportTarget, 'asked'> & { readonly asRequested?: boolean },
  watch: Watch = {},
): Promise<Exported> {
  const tables = await openHome.tables;
  if (!hasReceived(openHome, offerId)) throw notReceived(offerId);
  const requested = asRequested ? { forPeople: true, asked: await readOfferedColumns(openHome, offerId) } : {};
  return tables.export(offerId, { ...target, ...requested }, transferOf(openHome, watch));
}

async function readOfferedColumns(openHome: ReadingHome, offerId: string): Promise<Offered> {
  const work = await loadPurchase(openHome, offerId);
  const requirement = work && (await requestOfPurchase(openHome, work.requestId)).requirement;
  const positions = requirement && (await provedPositions(openHome, offerId, requirement));
  if (requirement && positions) return { requirement, positions };
  throw new AppError('EXPORT_NOT_POSSIBLE', {
    what: 'This offer does not say which of its columns correspond to the columns in your request.',
    consequence: 'No file was written. The received data is kept.',
    remedy: "Save the table with the owner's column names and units instead of those in your request.",
  });
}

function notReceived(offerId: string): AppError {
  return new AppError('PURCHASE_NOT_RECEIVED', {
    what: say`The data of offer ${offerId} has not been received here.`,
    consequence: 'Nothing was copied or changed.',
    remedy: 'Receive the data first. You can then copy it as often as you like.',
  });
}

/** The offer that the buyer has read. It is stored, because an owner can replace an open offer, and a purchase may resume much later. */
const readDocument = documentFamily('read-offer-', z.strictObject({ version: z.literal(1), described: hexOfLength(32) }));

/** Records that the user has seen an offer. `described` is the hash of the offer's description (see `describedHash`). */
export function noteOfferRead({ documents }: LocalHome, offerId: string, described: Hex): Promise<void> {
  return documents.save(readDocument(offerId), { version: 1, described });
}

/**
 * Checks that an offer has not changed since the user saw it.
 * If the offer was never shown to the user, the check succeeds, because a script may buy an offer by its id alone.
 * @throws AppError `OFFER_CHANGED`
 */
export async function requireOfferAsRead({ documents }: LocalHome, offerId: string, described: Hex): Promise<void> {
  const read = await documents.load(readDocument(offerId));
  if (read !== undefined && read.described !== described) throw offerChanged();
}

/** Whether a purchase is paid, and its data was checked and stored. */
export function isFinished(work: BoughtWork | undefined): boolean {
  return work?.state === 'ended' && work.outcome === 'paid' && work.received;
}

/**
 * Deletes the encrypted files (ciphertexts) of these purchases, which are needless once the data is decrypted and stored.
 * A ciphertext is kept if another running purchase needs it, or if the member owns that dataset.
 */
export async function dropCiphertexts(
  openHome: LocalHome,
  ended: readonly Pick<BoughtWork, 'offerId' | 'datasetId'>[],
  signal?: AbortSignal,
): Promise<void> {
  const offerIds = new Set(ended.map(({ offerId }) => offerId));
  const works = await openHome.records(boughtDocument);
  const running = works.filter(({ offerId, state }) => state !== 'ended' && !offerIds.has(offerId));
  const needed = new Set(running.map(({ datasetId }) => datasetId));
  for (const { datasetId } of ended) {
    signal?.throwIfAborted();
    if (needed.has(datasetId) || (await hasDocument(openHome.documents, datasetDocument(datasetId)))) continue;
    const path = openHome.folders.ciphertextPath(datasetId);
    await writing(path, () => rm(path, { force: true }));
  }
}
