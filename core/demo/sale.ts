/**
 * The sale of `vouchsafe demo`, in the eight steps that the app and the README show. The owner offers a *part*, a dataset with only the
 * requested columns and rows, and the buyer sees a preview before paying. The operator then fails to read the data, and a second
 * sale fails, because the first was exclusive.
 * Each step checks the existing state first, so the demo can resume after it is killed.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError, isAppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import { formatCoins } from '../base/coins.ts';
import { DAY_SECONDS } from '../base/durations.ts';
import type { ErrorCode } from '../base/error-codes/index.ts';
import { english } from '../base/sentence.ts';
import { readUnit } from '../dataset/units/spelling.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import type { TradeOffer } from '../platform/rules/market/market.ts';
import { bindingClaimIn } from '../platform/rules/market/preview-claim.ts';
import type { Watch } from '../platform/rules/workflows/watch.ts';
import { inspectTable } from '../platform/tables/import/inspect.ts';
import { advanceBuying } from '../program/policies/buyer.ts';
import { ownerPolicy } from '../program/policies/owner.ts';
import { type Requirement, testsAsked } from '../proofs/conditions/requirement.ts';
import { describeTest } from '../proofs/quality/sentences.ts';
import { saveBought } from '../trade/buyer/purchases.ts';
import { publishRequest, requests, saveRequestDraft } from '../trade/buyer/requests/publish-request.ts';
import { datasets } from '../trade/datasets/datasets.ts';
import { knownParts } from '../trade/datasets/lineage.ts';
import { makePart } from '../trade/datasets/parts.ts';
import { advanceTable, importTable, proveReadings } from '../trade/datasets/tables.ts';
import { fetchPreview } from '../trade/market/previews/previews.ts';
import { requirePublishedRequest } from '../trade/market/requests/published-requests.ts';
import { offeredData } from '../trade/owner/offered-data.ts';
import { draftSale as draftSaleUnder, sales, type Trial, tryRequest } from '../trade/owner/offers.ts';
import { datasetSteps, formatCount, narrator, offerSteps, purchaseSteps, requestSentence, requestSteps } from './narration.ts';
import { playOperator } from './operator-attempt.ts';
import { advanceSale, draftSale } from './owner-steps.ts';
import {
  abbreviateHex,
  demoImport,
  digestOf,
  digestOfSent,
  isInBlockOrder,
  type StoryListener,
  type StoryPlan,
  whenVisible,
} from './story-parts.ts';

/** Thrown if the data does not meet the buyer's requirement. The demo then stops before anything is offered. */
export class DataNotFitting extends Error {
  readonly trial: Trial;
  readonly requestId: Hex;
  readonly datasetId: Hex;
  /** The positions of the requested columns in the part `datasetId`. The positions in `trial` refer to the imported file instead. */
  readonly positions: readonly number[];
  override name = 'DataNotFitting';

  constructor(trial: Trial, requestId: Hex, datasetId: Hex, positions: readonly number[]) {
    super('the data does not meet the request');
    this.trial = trial;
    this.requestId = requestId;
    this.datasetId = datasetId;
    this.positions = positions;
  }
}

export const PRICE = 5n * 10n ** 18n;
/** The buyer's exclusive period ends this many days after the request's deadline. */
const EXCLUSIVE_DAYS = 30;

/** The request of the demo's first sale, and the part that was sold. */
export interface Sale {
  readonly requestId: Hex;
  readonly datasetId: Hex;
}

/** Runs and narrates a trade between two members. @throws {@link DataNotFitting}, and the AppErrors of the steps */
export async function playSale(plan: StoryPlan, owner: OpenHome, buyer: OpenHome, listener: StoryListener): Promise<Sale> {
  listener.stage(1, 'Request');
  const requirement = await requirementFor(plan);
  listener.done(requestSentence(requirement, PRICE));
  for (const { test, unit } of testsAsked(requirement)) listener.done(`He demands a quality test: ${english(describeTest(test, unit))}`);
  const requestId = await ensureRequestPublished(buyer, requirement, 'exclusive', { onState: narrator(listener, requestSteps) });
  const request = await whenVisible(() => owner.trade.request(requestId));
  listener.check(
    `the contract verified that some data can meet the request: R' = 1, h' = ${abbreviateHex(request?.requirementHash ?? 0n)}`,
    request !== null,
  );

  listener.stage(2, 'Encryption');
  const { sourceId, datasetId, positions, rows } = await importAndMakePart(plan, owner, requestId, listener);
  await recordPart(datasetId, owner, buyer, listener);

  listener.stage(4, 'Proof');
  listener.done('Ada proves that the statistics in her root follow from every reading. These proofs serve all later buyers too.');
  await proveReadings(owner, datasetId, { onProgress: showProofs(listener) });
  const trial = await tryOn(owner, requestId, sourceId);
  if (!trial.holds) throw new DataNotFitting(trial, requestId, datasetId, positions);
  listener.check("on Ada's computer, the data meets every condition", true);
  const [known] = (await sales(owner)).filter((sale) => sale.requestId === requestId);
  const { offerId } = known ?? (await draftSale(owner, requestId, datasetId, { preview: 'rows' }));
  const onProgress = plan.tests && showProofs(listener);
  await advanceSale(owner, offerId, { onState: narrator(listener, offerSteps), ...(onProgress && { onProgress }) });
  const offered = await whenVisible(() => buyer.trade.offer(BigInt(offerId)));
  listener.check(
    "the contract verified the proof: R = R', h = h'; every reading is proved, and three storage nodes promised to deliver",
    offered !== null,
  );

  listener.stage(6, 'Re-encryption');
  await showPreview(buyer, offered, listener);
  const watch: Watch = { onState: narrator(listener, purchaseSteps) };
  const received = await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true }, watch);
  listener.check('the data decrypts, and its root matches the root on the chain', received.state === 'ended' && received.received);
  const copy = join(plan.folder, 'received.csv');
  await rm(copy, { force: true });
  await saveBought(buyer, offerId, copy);
  listener.done(`Carl has received ${formatCount(rows)} rows, and confirms the purchase.`);
  const sent = await digestOfSent(plan, owner, datasetId);
  const arrived = await digestOf(copy);
  listener.check(`the received file equals the sent one: SHA-256 ${arrived}`, sent === arrived);

  listener.stage(8, 'Payment');
  const ended = await whenVisible(
    () => owner.trade.offer(BigInt(offerId)),
    ({ state }) => state === 'paid',
  );
  await advanceSale(owner, offerId);
  const { account } = owner.keysOf(0);
  const credit = await owner.credit(account.address);
  if (credit > 0n) {
    const { blockNumber } = await owner.withdraw(account, account.address);
    listener.done(`Ada withdraws the price and her deposit, ${formatCoins(credit)} coins, in block ${blockNumber}.`);
  }
  listener.check('the contract has paid Ada', ended?.state === 'paid');
  if (ended !== null) {
    const timeline = await owner.trade.timeline(ended);
    listener.check(`${timeline.length} events of this trade are final on chain, in order`, isInBlockOrder(timeline));
  }
  listener.done('Other members see the pseudonyms, the times and the price, but no reading.');
  await playOperator(plan, datasetId, owner, listener);
  await playSecondSale(requirement, datasetId, owner, buyer, listener);
  return { requestId, datasetId };
}

export async function tryOn(owner: OpenHome, requestId: Hex, datasetId: Hex): Promise<Trial> {
  return tryRequest(owner, await requirePublishedRequest(owner, requestId), datasetId);
}

/** Imports the file, and makes the part that holds only what the request asks for. */
async function importAndMakePart(plan: StoryPlan, owner: OpenHome, requestId: Hex, listener: StoryListener) {
  const parts = await knownParts(owner);
  const known = (await datasets(owner)).find(({ datasetId }) => !parts.has(datasetId));
  const source = known ?? (await importTable(owner, plan.data, demoImport));
  const { rows, columns } = await (await owner.tables).document(source.datasetId);
  listener.done(`Ada imports her file: ${formatCount(rows)} rows of ${columns.length} columns.`);
  const { planned, positions } = await offeredData(owner, requestId, source, {});
  const { work } = await makePart(owner, planned, { forOffer: true });
  const { columns: kept, firstRow, endRow } = planned.plan;
  const partRows = endRow - firstRow;
  listener.done(`She cuts out what Carl asks for: ${formatCount(partRows)} rows of ${kept.length} columns, without the original file.`);
  return { sourceId: source.datasetId, datasetId: work.datasetId, positions, rows: partRows };
}

async function showPreview(buyer: OpenHome, offer: TradeOffer | null, listener: StoryListener): Promise<void> {
  if (offer?.state !== 'open') return;
  const claim = bindingClaimIn((await buyer.trade.publishedOffer(offer.offerId)).words);
  if (claim === null) return;
  const fetch = () => fetchPreview(buyer, offer, 0, claim);
  // A storage node (proxy) serves the preview only once its own validator has the offer, so wait until then.
  await whenVisible(async () => (await codeOf(fetch())) !== 'PREVIEW_MISSING' || null);
  const { shown } = await fetch();
  const runs = Math.max(...shown.map((column) => column.runs.length));
  const rows = shown[0]?.sample.length;
  listener.done(`Before he pays, Carl sees the preview that Ada chose to show: a chart of ${runs} points and ${rows} sample rows.`);
}

/** Encrypts the dataset, and records it on the chain. */
async function recordPart(datasetId: Hex, owner: OpenHome, buyer: OpenHome, listener: StoryListener): Promise<void> {
  const work = await advanceTable(owner, datasetId, { onState: narrator(listener, datasetSteps) });
  const record = await whenVisible(() => buyer.chain.dataRecord(datasetId));
  listener.check(
    'the chain stores the root, the header hash and the ciphertext hash of the dataset',
    work.state === 'ready' &&
      record?.headerHash === work.headerHash &&
      record.datasetRoot.toString() === work.datasetRoot &&
      record.ciphertextHash === work.ciphertextHash,
  );
}

/** Shows that the market refuses a second offer of the dataset while the first buyer has exclusive use of it. */
async function playSecondSale(
  requirement: Requirement,
  datasetId: Hex,
  owner: OpenHome,
  buyer: OpenHome,
  listener: StoryListener,
): Promise<void> {
  listener.stage(0, 'Try to sell the data again');
  listener.done('Ada now answers a second request with the same data, although she has sold it exclusively.');
  const requestId = await ensureRequestPublished(buyer, requirement, 'open to all');
  await whenVisible(() => owner.trade.request(requestId));
  // `draftSale` checks exclusivity only for a new draft.
  // So skip the check below if an earlier run of the demo has already drafted the second offer.
  if (!(await sales(owner)).some((sale) => sale.requestId === requestId)) {
    const warned = await codeOf(draftSale(owner, requestId, datasetId));
    listener.check("Ada's program warns her that the data was sold exclusively", warned === 'OFFER_EXCLUSIVE');
  }
  const { offerId } = await draftDespiteExclusive(owner, requestId, datasetId);
  const refusal = await refusalOf(advanceSale(owner, offerId));
  listener.check(`the contract refuses the offer: ${refusal.slice(0, refusal.indexOf('('))}`, refusal.startsWith('ExclusivelyTaken'));
}

/** Drafts an offer without the check for exclusive trades, to show that the later guards refuse the offer too. */
export function draftDespiteExclusive(owner: OpenHome, requestId: Hex, datasetId: Hex) {
  const ofSale: typeof ownerPolicy.ofSale = async (sale) => ({ ...(await ownerPolicy.ofSale(sale)), checksOverlaps: false });
  return draftSaleUnder(owner, { ...ownerPolicy, ofSale }, requestId, datasetId);
}

/** Awaits `work`, and returns the code of its AppError, or 'none' if it succeeds. Rethrows other errors. */
export function codeOf(work: Promise<unknown>): Promise<ErrorCode | 'none'> {
  return work.then(
    () => 'none',
    (error: unknown) => (isAppError(error) ? error.code : Promise.reject(error)),
  );
}

/** Awaits `sending`, and returns the reason for which a contract refuses it, or 'accepted'. Rethrows other errors. */
export function refusalOf(sending: Promise<unknown>): Promise<string> {
  return sending.then(
    () => 'accepted',
    (error: unknown) => (isAppError(error, 'CHAIN_TRANSACTION_REJECTED') ? String(error.data.reason) : Promise.reject(error)),
  );
}

function showProofs(listener: StoryListener): NonNullable<Watch['onProgress']> {
  return ({ done, total }) => total > 0 && listener.progress(`proof ${done} of ${total}`);
}

/**
 * Publishes a request of the given `kind` and returns its id. If an earlier run of the demo created such a request, reuses that request.
 */
async function ensureRequestPublished(
  buyer: OpenHome,
  requirement: Requirement,
  kind: 'exclusive' | 'open to all',
  watch: Watch = {},
): Promise<Hex> {
  const now = Number(await buyer.trade.timeSeconds());
  const deadline = now + 7 * DAY_SECONDS;
  const exclusiveUntil = kind === 'exclusive' ? deadline + EXCLUSIVE_DAYS * DAY_SECONDS : 0;
  const terms = { price: PRICE.toString(), deadline, exclusiveUntil, everyReading: true };
  const earlier = (await requests(buyer)).find((each) => each.terms.exclusiveUntil > 0 === (kind === 'exclusive'));
  const { requestId } = earlier ?? (await saveRequestDraft(buyer, requirement, terms, 0));
  await publishRequest(buyer, requestId, watch);
  return requestId;
}

/** Builds the buyer's conditions from the demo's options and the columns of the data file. */
export async function requirementFor({ data, column, between, keywords, latest, tests }: StoryPlan): Promise<Requirement> {
  const { columns, time } = await inspectTable(data);
  const numbers = columns.filter(({ kind }) => kind === 'number');
  const found = column === undefined ? numbers[0] : numbers.find(({ name }) => name === column);
  if (found === undefined)
    throw new AppError('ARGUMENT_INVALID', {
      what: column === undefined ? 'The file has no column of numbers.' : `The file has no number column "${column}".`,
      consequence: 'Nothing was done.',
      remedy: 'Correct the argument; --help shows the form of every command.',
    });
  const unit = found.unit === null ? '' : readUnit(found.unit, found.name).recorded;
  const [low, high] = between;
  const period = latest === undefined ? { fact: 'span', atLeast: '0' } : { fact: 'latest', atMost: latest };
  return {
    version: 2,
    slots: [
      {
        asks: found.name,
        kind: 'number',
        unit,
        claims: [
          { fact: 'least', atLeast: low },
          { fact: 'greatest', atMost: high },
        ],
        ...(tests && { tests: [...tests] }),
      },
      ...(time === null ? [] : [{ asks: 'time', kind: 'time' as const, claims: [period] }]),
    ],
    keywords: [...keywords],
  };
}
