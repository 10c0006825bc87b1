/**
 * The buyer's side of a single purchase: fetch the encrypted data, lock the price, decrypt and check the data, and confirm the payment.
 * This file connects the purchase's state machine to the home (the member's data folder) and the blockchain, and also verifies and exports
 * received data. In a published offer, `words` is the JSON description, and `answer` is the hash of the offered columns.
 * The caller supplies all checks beyond the plain trade as a policy (policy.ts).
 * Progress is stored as a `BoughtWork`, and every step is safe to repeat after a crash.
 */

import { existsSync } from 'node:fs';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { FALSE_PREVIEW } from '../../dataset/table/preview-shape.ts';
import { archivedDocuments } from '../../platform/home/home-store.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { guarded, tradeTools } from '../../platform/member/home/trade-tools.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import { describedHash } from '../../platform/rules/market/messages.ts';
import { supervision, transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { advance } from '../../platform/rules/workflows/workflow.ts';
import type { Exported, ExportTarget } from '../../platform/tables/export/export-table.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import type { Offered } from '../../proofs/conditions/as-requested.ts';
import { readPublishedMapping } from '../../proofs/conditions/column-mapping.ts';
import { hasTests } from '../../proofs/conditions/requirement.ts';
import { requireAgreed } from '../datasets/terms-of-use.ts';
import { requireJudgesProtocol } from '../market/judge-check.ts';
import { isAsPreviewed } from '../market/previews/previews.ts';
import { requestOfPurchase, requirePublishedRequest } from '../market/requests/published-requests.ts';
import { requireFreeElsewhere } from '../rules/exclusivity.ts';
import { statedIn } from '../rules/offer-description.ts';
import {
  type BoughtPorts,
  type BoughtWork,
  type BuyingRule,
  boughtDocument,
  boughtMachine,
  unknownHere,
} from '../rules/purchase-workflow.ts';
import { openInnerKey } from '../rules/seals/inner-key.ts';
import { hasTag } from '../rules/seals/sale-facts.ts';
import { requireStatedPrice } from '../rules/stated-price.ts';
import { dropCiphertexts, isFinished } from './bought-ciphertexts.ts';
import { checkDeliveredTests, requireOfferedTests } from './offered-tests.ts';
import { requireOfferAsRead } from './offers-read.ts';
import { discardPositions, loadOrigin, provedPositions, saveOrigin } from './origin.ts';
import { checkNameAtPayment } from './owner-names.ts';
import type { ChooseBuyerPolicy } from './policy.ts';
import { requireTestSupport } from './test-support.ts';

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

/** Starts or loads a purchase, and reads its request and its offer's description. @throws AppError `OFFER_WORDS_WRONG` */
async function readPurchase(openHome: ReadingHome, offerId: bigint) {
  const work = await startPurchase(openHome, offerId);
  const { request, requirement } = await requirePublishedRequest(openHome, work.requestId);
  const { words, answer: proved } = await openHome.trade.publishedOffer(offerId);
  const mapping = readPublishedMapping(words, requirement, proved, await loadPoseidon());
  // While the offer is open, the owner can still change the offer's description. So check the description on every attempt.
  // Once the offer is bought, a wrong description must not block delivery.
  if (mapping === null && (await openHome.trade.offer(offerId))?.state === 'open')
    throw new AppError('OFFER_WORDS_WRONG', {
      what: 'The columns that the owner describes differ from those that were proved.',
      consequence: 'Nothing was paid.',
      remedy: 'Do not buy this offer.',
    });
  return { work, request, requirement, words, proved, mapping };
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
  const { work, request, requirement, words, proved, mapping } = await openHome.index.reading(() => readPurchase(openHome, offerId));
  const lookUp: BoughtPorts['lookUp'] = (read, isShared) => openHome.index.reading(read, { freshMs: isShared ? Infinity : 0 });
  const requestedColumns = mapping === null ? null : { requirement, positions: mapping.columns.map(({ position }) => position) };
  const described = describedHash(proved, words);
  const policy = await choosePolicy(openHome, { work, requestDescription: request.words, offerDescription: words, isChosen: decided.buy });
  const machine = boughtMachine(guarded(tradeTools(openHome, watch, request.market), 'buy', rule && (() => rule(described))), {
    decided: { ...decided, buy: decided.buy || rule !== undefined },
    onFaultyProxy: watch.onFaultyProxy,
    lookUp,
    requireAgreed: async ({ owner }) => {
      await lookUp(() => requireStatedPrice(openHome.trade, { offerId, requestId: work.requestId }), true);
      await policy.requirePayable();
      const unpaid = say`Nothing was paid.`;
      if (hasTests(requirement)) await requireTestSupport(openHome, requirement, request.market, unpaid, watch);
      else await requireJudgesProtocol(openHome.pkg.listed(), request.market, unpaid);
      await requireOfferedTests(openHome, { request, requirement }, offerId, { words, answer: proved });
      await requireSameData(openHome, work.offerId, watch);
      await checkNameAtPayment(openHome, work.offerId, owner, requirement.named);
      await requireFreeElsewhere(openHome.trade, request, work.datasetId);
      // An automatic purchase skips the checks below, because its rule compares the description with the terms that the user has accepted.
      if (rule !== undefined) return described;
      await requireAgreed(openHome, work.offerId, words);
      await requireOfferAsRead(openHome, work.offerId, described);
      return described;
    },
    requireAgreedSize: ({ ciphertextSize }) => policy.requireAgreedSize(ciphertextSize),
    ciphertextPath: tables.ciphertextPath(work.datasetId),
    hasCiphertext: () => existsSync(tables.ciphertextPath(work.datasetId)),
    unpack: async ({ offerId: id, requestId, datasetId }, key, label, { owner: recorder, datasetRoot, ciphertextHash }) => {
      // If the data is already stored, keep the owner's address that was used to check it.
      // A forged chain must not be able to replace that owner.
      const owner = (hasReceived(openHome, id) ? (await loadOrigin(openHome, id))?.owner : undefined) ?? recorder;
      const sold = await openHome.trade.publishedOffer(offerId);
      const soldDescription = sold.words;
      const opening = await policy.open(soldDescription, owner);
      if ('reason' in opening) return opening.reason;
      const origin = { ...opening.origin, owner, requestId, datasetId, stated: statedIn(soldDescription) };
      const checkClaims = async () => {
        const reason = await policy.checkAfterDelivery(soldDescription, origin);
        if (reason !== null) return reason;
        const delivered = await checkDeliveredTests(openHome, { request, requirement }, id, sold, transferOf(openHome, watch));
        if (delivered.findings.falseColumn !== undefined) await discardPositions(openHome, id);
        const hasFalsePreview = !(await isAsPreviewed(openHome, id, soldDescription, watch.signal));
        const findings = { ...delivered.findings, ...(hasFalsePreview && { hasFalsePreview }) };
        if (Object.keys(findings).length > 0) await saveOrigin(openHome, id, { ...origin, ...findings });
        return delivered.reason ?? (hasFalsePreview ? FALSE_PREVIEW : null);
      };
      // `tables.receive` creates the purchase's folder only after it has unpacked and checked the data.
      // So if the folder exists, only the offer's claims are left to check.
      if (hasReceived(openHome, id)) return checkClaims();

      await saveOrigin(openHome, id, origin);
      await provedPositions(openHome, id, requirement);
      const { messageKey } = openHome.keysOf(work.pseudonymIndex);
      const innerKey = (hasTag(soldDescription) && (await openInnerKey(messageKey, offerId, soldDescription))) || undefined;
      const expected = {
        origin: { owner, sealedFor: null },
        ...opening.expected,
        datasetId,
        datasetRoot,
        ciphertextHash,
        asked: requestedColumns,
      };
      const verdict = await tables.receive(id, datasetId, { innerKey, ...opening.key, key, label }, expected, transferOf(openHome, watch));
      return verdict.ok ? checkClaims() : verdict.reason;
    },
  });

  const save = async (next: BoughtWork) => {
    // Delete the ciphertext before saving, because no job resumes an ended purchase after a crash.
    if (isFinished(next) && hasReceived(openHome, next.offerId)) await dropCiphertexts(openHome, [next]);
    await machine.save(next);
  };
  return advance({ ...machine, save }, work, supervision(watch));
}

/**
 * Throws if data was already received under this offer id, and the chain now records other data for it.
 * This can happen after the network is restored from a backup, and the old data would then be mistaken for the new.
 */
async function requireSameData(openHome: ReadingHome, offerId: string, watch: Watch): Promise<void> {
  if (!hasReceived(openHome, offerId)) return;
  if ((await checkReceived(openHome, offerId, watch)).every(({ local, chain }) => local === chain)) return;
  throw new AppError('OFFER_OTHER_DATA', {
    what: 'The network was restored from a backup, and this offer now has different data from what you received for it earlier.',
    consequence: 'Nothing was paid.',
    remedy: 'Do not buy this offer.',
  });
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
