/**
 * The owner's side of an offer on the current market (version 2). This file checks that a dataset meets a buyer's request, stores a draft,
 * proves the conditions, and sends or withdraws the offer. The owner's stored record of an offer is called a sale. Every action is safe to
 * repeat. The field `words` is the offer's published JSON description. The owner's policy (policy.ts) can refuse each step.
 */

import { AppError, fallBackTo } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { Commitment } from '../../dataset/table/commitment.ts';
import { isNoPart } from '../../dataset/table/cut-plan.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { provingKeyOf, tradeTools } from '../../platform/member/home/trade-tools.ts';
import { requireOwnName } from '../../platform/member/membership/names/demands.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import { proveStatement } from '../../platform/proving/prove-statement.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { supervision, transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { advance } from '../../platform/rules/workflows/workflow.ts';
import { boundsTimes } from '../../proofs/conditions/asked-period.ts';
import { columnsAsked } from '../../proofs/conditions/columns-asked.ts';
import { encodeSlots } from '../../proofs/conditions/encoding.ts';
import { tradeBinding, tradeOfferId } from '../../proofs/conditions/identifiers.ts';
import { SLOTS_MAX, testsAsked } from '../../proofs/conditions/requirement.ts';
import { requirementStatement } from '../../proofs/conditions/statements.ts';
import { isMet, type TriedSlot, tryColumns } from '../../proofs/conditions/trial.ts';
import type { ProvedStatement } from '../../proofs/proof.ts';
import { promisedTests, testsHash } from '../../proofs/quality/promise.ts';
import type { PassingPeriod } from '../../proofs/quality/trial.ts';
import { requireDataset, requireKnownZone } from '../datasets/datasets.ts';
import { lineageOf } from '../datasets/lineage.ts';
import { proveChains } from '../datasets/proof-chains.ts';
import { readingsChains, readKnownColumns, requireReadyDataset } from '../datasets/tables.ts';
import { uploadTerms } from '../datasets/terms-of-use.ts';
import { isDraftUsable, uploadPreview } from '../market/previews/previews.ts';
import { type KnownRequest, type RequestWithDescription, requirePublishedRequest } from '../market/requests/published-requests.ts';
import type { PartChoice, PassingPartView } from '../operations/parts.ts';
import type { DatasetWork, ReadyDataset } from '../rules/datasets/dataset-record.ts';
import { contextOfDataset } from '../rules/datasets/dataset-workflow.ts';
import { statedIn } from '../rules/offer-description.ts';
import { saleMachine } from '../rules/offer-workflow.ts';
import { contractStatement } from '../rules/request-workflow.ts';
import { commonSaleFields, notMetError, type SaleKind, type SaleWork, saleDocument } from '../rules/sale-record.ts';
import { innerKeyOf } from '../rules/seals/inner-key.ts';
import { recipientOf, requestHashOf, requireKey } from '../rules/seals/recipient.ts';
import { saleFactsOf, withSeal } from '../rules/seals/sale-facts.ts';
import { guardedOutbox, type OfferedReadings, requireNoExclusiveConflict } from './exclusive-offers.ts';
import { isOfferSent, requireCoins, requireOpenRequest, requireStillPossible } from './offer-checks.ts';
import type { OwnerPolicy, SalePolicy } from './policy.ts';
import { requireKnownTests, requirePromiseHolds, testChains, withEnoughReadings } from './quality-tests.ts';
import { needsTag, noteRecipient, requireSameRequest, requireSealable } from './recipients.ts';
import { askedCut, askedFacts, triedCut } from './requested-part.ts';

/** The result of checking a dataset against the conditions of a request. */
export interface Trial {
  readonly holds: boolean;
  readonly slots: readonly TriedSlot[];
  /** All columns of the dataset. */
  readonly columns: readonly Column[];
  /** The longest period without the faults that the quality tests have found. */
  readonly passing: PassingPeriod | null;
}

/**
 * Checks on this machine whether the owner's dataset meets a request.
 * `chosen` has the position of the dataset's column for each requested column. By default, columns are matched by their titles.
 * It checks the data that an offer with the choice `part` would hold.
 * @throws AppError `OFFER_TESTS_UNKNOWN`, `DATASET_ZONE_UNKNOWN`, `PART_INVALID`, `PART_EMPTY`
 */
export async function tryRequest(
  openHome: ReadingHome,
  { requirement }: KnownRequest,
  datasetId: Hex,
  chosen?: readonly (number | null)[],
  part: PartChoice = {},
  options: TransferOptions = {},
): Promise<Trial> {
  const dataset = await requireDataset(openHome, datasetId);
  requireKnownTests(openHome, requirement);
  if (boundsTimes(requirement)) await requireKnownZone(openHome, datasetId);
  const tables = await openHome.tables;
  const { columns } = await tables.document(datasetId);
  const positions = chosen ?? columnsAsked(requirement, columns);
  const cut = part.whole ? null : triedCut(requirement, columns, positions, part);
  const known = await (part.whole ? readKnownColumns(openHome, dataset, options) : askedFacts(openHome, datasetId, cut, options));
  const tests = testsAsked(requirement).length > 0 ? await tables.tryTests(datasetId, requirement, positions, cut, options) : undefined;
  const slots = tryColumns(requirement, known, positions, tests?.slots);
  return { holds: isMet(slots), slots, columns, passing: tests?.passing ?? null };
}

/**
 * Returns the part without the faults that `trial` has found in `part`.
 * Returns null unless that part meets the whole request, and has enough readings to be of use to the buyer.
 */
export async function passingPart(
  openHome: ReadingHome,
  published: KnownRequest,
  datasetId: Hex,
  { slots, columns, passing }: Trial,
  part: PartChoice | undefined,
  options: TransferOptions,
): Promise<PassingPartView | null> {
  if (passing === null) return null;
  const { rows, ...period } = passing;
  const shorter = { ...part, ...period, whole: false };
  const positions = slots.map(({ position }) => position);
  const wanted = { ...published, requirement: withEnoughReadings(published.requirement) };
  const trial = await tryRequest(openHome, wanted, datasetId, positions, shorter, options).catch(fallBackTo(undefined, isNoPart));
  if (trial === undefined || !isMet(trial.slots, true)) return null;
  return { cut: askedCut(published.requirement, columns, positions as number[], shorter), rows };
}

export interface OfferChoices {
  /** For each requested column, the position of the column to offer. The default is the column with the requested title. */
  readonly columns?: readonly number[] | undefined;
  /** Offers a column although its unit is in doubt. */
  readonly acceptUnits?: boolean | undefined;
  /** Offers the data even if it is unknown whether the same readings are in an exclusive trade, which promises them to one buyer only. */
  readonly acceptOverlap?: boolean | undefined;
  readonly preview?: PreviewLevel | undefined;
  /** The hash of the request that the caller has checked (`requestHashOf`). */
  readonly requestHash?: string | undefined;
}

/**
 * Checks that a dataset, or its part, can be offered, and returns the positions of the columns that answer the request.
 * @throws AppError `OFFER_NOT_MET`, `OFFER_EXCLUSIVE`, `OFFER_OVERLAP_UNKNOWN`, `OWNER_NOT_NAMED`, `REQUIREMENT_CLOSED`,
 * `REQUEST_WITHOUT_KEY`, `CHAIN_INSUFFICIENT_FUNDS`
 */
export async function requireOfferable(
  openHome: OpenHome,
  policy: SalePolicy,
  published: RequestWithDescription,
  { datasetId, owner, pseudonymIndex }: DatasetWork,
  choices: OfferChoices & { readonly part?: PartChoice | undefined },
  offered: OfferedReadings,
  options: TransferOptions = {},
): Promise<number[]> {
  const { columns, part, acceptUnits = false, acceptOverlap = false } = choices;
  const { request, requirement } = published;
  // After a restored backup, an offer can be on the market although this home has no record of it.
  const isSent = await whileOnline(() => isOfferSent(openHome, request.requestId, offered.datasetId), 'offline' as const);
  if (isSent !== true) await requireOpenRequest(openHome, request);
  if (isSent !== true) await requireSealable(openHome, request, offered.datasetId, choices.preview);
  if (requirement.named && policy.checksName) await requireOwnName(openHome, owner);

  // Offline, the checks of the enrolment, of exclusive trades and of the coins are skipped. The offer's job repeats them.
  await whileOnline(() => openHome.membership.requireLive(pseudonymIndex, 'owner'), undefined);
  const { slots } = await tryRequest(openHome, published, datasetId, columns, part, options);
  if (!isMet(slots, acceptUnits)) throw notMetError(slots.find(({ doubt }) => doubt !== null && !acceptUnits)?.doubt);
  if (policy.checksOverlaps) await whileOnline(() => requireNoExclusiveConflict(openHome, request, offered, acceptOverlap), undefined);
  if (isSent === false) await whileOnline(() => requireCoins(openHome, request, owner), undefined);
  return slots.map(({ position }) => position as number);
}

/** Loads the record of an offer. Returns undefined if there is none, or if the offer ended unsold and can be made again. */
export async function loadActiveSale({ documents }: LocalHome, offerId: string): Promise<SaleWork | undefined> {
  const existingOffer = await documents.load(saleDocument(offerId));
  return existingOffer?.state === 'ended' && existingOffer.outcome === 'unsold' ? undefined : existingOffer;
}

/**
 * Drafts the offer of exactly this dataset, and cuts nothing. If the dataset is not recorded yet, the offer's job records it.
 * @throws the errors of {@link requireOfferable}
 */
export async function draftSale(
  openHome: OpenHome,
  ownerPolicy: OwnerPolicy,
  requestId: Hex,
  datasetId: Hex,
  choices: OfferChoices & SaleKind = {},
  options: TransferOptions = {},
): Promise<SaleWork> {
  const { documents } = openHome;
  const dataset = await requireDataset(openHome, datasetId);
  const offerId = tradeOfferId(requestId, datasetId).toString();
  const { preview, listed, acceptOverlap } = choices;
  const existingOffer = await loadActiveSale(openHome, offerId);
  if (existingOffer !== undefined && (await isDraftUsable(openHome, existingOffer, preview))) {
    if (!acceptOverlap || existingOffer.state === 'offered' || existingOffer.state === 'ended') return existingOffer;
    const confirmed: SaleWork = { ...existingOffer, acceptsOverlap: true };
    await documents.save(saleDocument(offerId), confirmed);
    return confirmed;
  }

  const published = await requirePublishedRequest(openHome, requestId);
  const { request, requirement } = published;
  const policy = await ownerPolicy.ofSale({ listed });
  requireSameRequest(choices.requestHash, request);
  policy.requireMayOffer(dataset, request);
  const footprint = await lineageOf(openHome, datasetId);
  const uncut = { ...choices, part: { whole: true } };
  const positions = await requireOfferable(openHome, policy, published, dataset, uncut, { datasetId, footprint }, options);
  // A proof compares texts by their short hashes, so we refuse a dataset in which a different text has the same hash as a requested one.
  // The proof would be valid, but a judge who checks the data in a dispute would blame the owner.
  if (await (await openHome.tables).hasTextOfSameNumber(datasetId, requirement, positions, options))
    throw new AppError('OFFER_NOT_MET', {
      what: 'Your data contains a text with the same hash as a requested text. A proof cannot distinguish the two texts.',
      consequence: 'Nothing was offered. You would have lost your deposit.',
      remedy: 'Do not answer this request. Report it to the operator of the network.',
    });

  const work: SaleWork = {
    version: 2,
    state: 'drafted',
    offerId,
    requestId,
    datasetId,
    pseudonymIndex: dataset.pseudonymIndex,
    positions,
    recipient: { buyer: request.buyer, key: recipientOf(request), requestHash: requestHashOf(request) },
    ...(preview && { preview }),
    ...(listed && { listed }),
    ...(acceptOverlap && { acceptsOverlap: true }),
  };
  await documents.save(saleDocument(offerId), work);
  return work;
}

export function sales(openHome: LocalHome): Promise<SaleWork[]> {
  return openHome.records(saleDocument);
}

/** @throws AppError `OFFER_UNKNOWN` */
export async function requireSale({ documents }: LocalHome, offerId: string): Promise<SaleWork> {
  const sale = await documents.load(saleDocument(offerId));
  if (sale !== undefined) return sale;
  const what = say`There is no ${say`offer`} ${offerId}.`;
  const remedy = 'Look up the id in the list, and try again.';
  throw new AppError('OFFER_UNKNOWN', { what, consequence: 'Nothing was changed.', remedy }, { data: { id: offerId } });
}

/**
 * Advances an offer through its steps: prove the conditions, make the re-encryption key, collect the storage nodes' promises to deliver,
 * and submit. If the offer has expired, the function settles it, which ends the offer on the chain.
 */
export async function advanceSale(openHome: TradingHome, ownerPolicy: OwnerPolicy, offerId: string, watch: Watch = {}): Promise<SaleWork> {
  const work = await requireSale(openHome, offerId);
  const dataset = await requireReadyDataset(openHome, work.datasetId);
  const tables = await openHome.tables;
  const published = await requirePublishedRequest(openHome, work.requestId);
  const { request, requirement } = published;
  const policy = await ownerPolicy.ofSale(work);
  if (work.state !== 'offered' && work.state !== 'ended') requireSameRequest(work.recipient?.requestHash, request);
  const tools = policy.toolsFor(openHome, request, watch);
  const guarded = policy.checksOverlaps ? { ...tools, outbox: guardedOutbox(openHome, tools.outbox, request, work) } : tools;
  const requireMayProve = () => {
    policy.requireMayOffer(dataset, request);
    return requirePromiseHolds(openHome, requirement, work, transferOf(openHome, watch));
  };
  const machine = saleMachine(guarded, {
    dataset,
    request,
    ciphertextPath: tables.ciphertextPath(work.datasetId),
    prove: async () => {
      await requireMayProve();
      const commitment = await tables.commitment(dataset, transferOf(openHome, watch));
      const proved = await proveMapping(openHome, policy, work, published, commitment, watch);
      return needsTag(dataset) ? { ...proved, words: await sealOffer(openHome, work, dataset, request, proved) } : proved;
    },
    noteRecipient: () =>
      noteRecipient(openHome, policy.notedUnder ?? work.datasetId, { buyer: request.buyer, offerId, atMs: openHome.clock.nowMs() }),
    leaveTerms: (description) => uploadTerms(openHome, work.pseudonymIndex, statedIn(description).terms),
    leavePreview: (description) => uploadPreview(openHome, work, request, description, watch.signal),
    requireStillWanted: async () => {
      await policy.requireMaySend(openHome, work);
      watch.signal?.throwIfAborted();
    },
    proveColumns: async ({ positions }) => {
      await requireMayProve();
      const proved = positions.slice(0, SLOTS_MAX);
      const readings = request.everyReading ? await readingsChains(openHome, dataset, watch, proved, request.market) : [];
      const chains = [...readings, ...(await testChains(openHome, dataset, published, positions, watch))];
      if (chains.length > 0)
        await proveChains(openHome, dataset, chains, watch, (unsent) => requireStillPossible(openHome, policy, work, unsent));
    },
  });
  const current: SaleWork = (await lacksPromise(openHome, work, published)) ? { ...commonSaleFields(work), state: 'drafted' } : work;
  return advance(machine, current, supervision(watch));
}

/** Refuses a draft that cannot become an offer any more. Does nothing while offline. @throws the errors of {@link requireStillPossible} */
export async function requireDraftPossible(openHome: TradingHome, ownerPolicy: OwnerPolicy, sale: SaleWork): Promise<void> {
  if (sale.state === 'offered' || sale.state === 'ended') return;
  const check = async () => requireStillPossible(openHome, await ownerPolicy.ofSale(sale), sale);
  await whileOnline(() => openHome.index.reading(check), undefined);
}

/** Whether an unsent offer must be described again. A stored draft may lack the promise of the tests, and nobody would buy it. */
async function lacksPromise({ outbox }: TradingHome, work: SaleWork, { request, requirement }: RequestWithDescription): Promise<boolean> {
  if (work.state !== 'proved' && work.state !== 'granted') return false;
  if (promisedTests(work.words) === testsHash(requirement, request.words)) return false;
  return !(await outbox.pending()).includes(`offer-${work.offerId}`);
}

interface ProvedOffer {
  readonly statement: ProvedStatement;
  readonly words: string;
}

async function proveMapping(
  openHome: TradingHome,
  policy: SalePolicy,
  work: SaleWork,
  { request, requirement }: RequestWithDescription,
  commitment: Commitment,
  { signal, onProgress }: Watch,
): Promise<ProvedOffer> {
  onProgress?.({ step: 'prove', done: 0, total: 1 });
  const { datasetId, offerId, positions } = work;
  const key = provingKeyOf(tradeTools(openHome, {}, request.market), 'requirement');
  const { columns } = await (await openHome.tables).document(datasetId);
  const hash = await loadPoseidon();
  const statement = requirementStatement(commitment, encodeSlots(requirement), positions, tradeBinding(BigInt(offerId)), hash);

  const words = await policy.describe(openHome, { work, request, requirement, columns }, signal ? { signal } : {});
  if (words === null)
    throw new AppError('OFFER_WORDS_TOO_LONG', {
      what: 'The titles of the chosen columns are too long for the market.',
      consequence: 'Nothing was offered.',
      remedy: 'Import the file again with shorter titles.',
    });
  return { statement: await proveStatement(openHome.prover, 'requirement', statement, { signal, key }), words };
}

/** Adds the seal to a proved offer. The tag covers the home's own record of the dataset, never the chain's. */
function sealOffer(
  { network, keysOf, random }: TradingHome,
  { offerId, recipient }: SaleWork,
  dataset: ReadyDataset,
  request: RequestWithDescription['request'],
  { statement, words }: ProvedOffer,
): Promise<string> {
  const record = {
    ...dataset,
    holder: contextOfDataset(dataset).contract,
    datasetRoot: BigInt(dataset.datasetRoot),
    ciphertextSize: BigInt(dataset.ciphertextBytes),
  };
  const offer = { offerId: BigInt(offerId), answer: BigInt(contractStatement(statement).answer), words };
  const innerKey = innerKeyOf(keysOf(dataset.pseudonymIndex).account, dataset.datasetId);
  return withSeal(random, requireKey(recipient?.key), innerKey, saleFactsOf(network, record, request, offer));
}

/** Takes back an offer that nobody bought. `resume` advances the offer's workflow. */
export async function takeBack(openHome: TradingHome, offerId: string, resume: () => Promise<unknown>): Promise<void> {
  const work = await requireSale(openHome, offerId);
  const { account } = openHome.keysOf(work.pseudonymIndex);
  const { request } = await requirePublishedRequest(openHome, work.requestId);
  // After a crash, the offer may be on the chain although its local document does not say so. Update the offer's stored state first.
  // Otherwise the final `resume` below would publish the offer again.
  if (work.state === 'granted' && (await openHome.trade.offer(BigInt(offerId)))?.state === 'open') await resume();
  const call = { contract: 'tradeMarket', method: 'takeBack', arguments: [offerId] } as const;
  await tradeTools(openHome, {}, request.market).outbox.performAgain(`take-back-${offerId}`, account, call);
  await resume();
}
