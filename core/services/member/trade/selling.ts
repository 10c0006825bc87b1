/**
 * Implements an owner's actions in a version 2 network: import a table, record it on the chain, prove its readings, and offer it.
 * Every action is safe to repeat.
 */

import { basename, join } from 'node:path';
import { z } from 'zod';
import { proveSegments } from '../../../adapters/datasets/readings-ahead.ts';
import type { ImportChoices } from '../../../adapters/datasets/table-datasets.ts';
import type { InputFile, Inputs } from '../../../adapters/import/input-file.ts';
import { loadPoseidon } from '../../../adapters/proving/poseidon.ts';
import { proveStatement } from '../../../adapters/proving/prove-statement.ts';
import { ifWritable } from '../../../adapters/system/atomic-file.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { Commitment } from '../../../dataset/table/commitment.ts';
import { answerOf } from '../../../proofs/conditions/answer.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { encodeSlots, readPublishedRequirement } from '../../../proofs/conditions/encoding.ts';
import { tradeBinding, tradeOfferId } from '../../../proofs/conditions/identifiers.ts';
import { type ReadingsProofs, readingsProofs, requirementStatement } from '../../../proofs/conditions/statements.ts';
import { isMet, type TriedSlot, tryColumns } from '../../../proofs/conditions/trial.ts';
import type { Requirement } from '../../../proofs/conditions/words.ts';
import { datasetIdOf } from '../../../proofs/identifiers.ts';
import type { ProvedStatement } from '../../../proofs/proof.ts';
import { requireCurrentJudges } from '../../../sharing/authorities/split.ts';
import {
  DATASET_NAME_LENGTH_MAX,
  type DatasetWork,
  datasetDocument,
  datasetWorkSchema,
  type ReadyDataset,
} from '../../../sharing/dataset-record.ts';
import { datasetMachine } from '../../../sharing/dataset-workflow.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import { exclusiveConflict } from '../../../sharing/trade/exclusivity.ts';
import type { TradeRequest } from '../../../sharing/trade/market.ts';
import { jointUse } from '../../../sharing/trade/markets.ts';
import { type SaleWork, saleDocument, saleMachine, saleWorkSchema } from '../../../sharing/trade/offer-workflow.ts';
import { roundingOf } from '../../../sharing/trade/stated-rounding.ts';
import { describedOffer, statedIn } from '../../../sharing/trade/terms-of-use.ts';
import { endOf, type TradeTools } from '../../../sharing/trade/tools.ts';
import { supervision, transferOf, type Watch } from '../../../sharing/watch.ts';
import { advance } from '../../../sharing/workflow.ts';
import { leaveTerms, termsOfDataset } from '../catalogue/terms-of-use.ts';
import { datasetNamed } from '../datasets/datasets.ts';
import { sharedRowsFinder } from '../datasets/shared-rows.ts';
import type { Participant } from '../home/participant.ts';
import { provingKeyOf, tradeTools } from './tools.ts';

export interface TableChoice extends ImportChoices {
  readonly name?: string;
  readonly pseudonymIndex: number;
}

/** The maximum number of proofs of the `readings` circuit per transaction. Each proof costs about 250,000 gas. */
const PROOFS_PER_TRANSACTION = 16;

/** Imports one or more files into a single new dataset. Works offline. @throws AppError `DATASET_*` */
export async function importTable(participant: Participant, files: Inputs, choice: TableChoice, watch: Watch = {}): Promise<DatasetWork> {
  const { documents, random, clock } = participant;
  const [first] = [files].flat() as [string | InputFile];
  const {
    name = (typeof first === 'string' ? basename(first) : first.name).slice(0, DATASET_NAME_LENGTH_MAX).toWellFormed(),
    pseudonymIndex,
    ...choices
  } = choice;
  if (name.length > DATASET_NAME_LENGTH_MAX)
    throw new AppError('DATASET_NAME_TOO_LONG', {
      what: say`The name of the dataset has ${name.length} characters.`,
      consequence: 'Nothing was imported.',
      remedy: say`Choose a name of at most ${DATASET_NAME_LENGTH_MAX} characters.`,
    });
  const owner = participant.keysOf(pseudonymIndex).account.address;
  const salt = toHex(random.bytes(32));
  const datasetId = datasetIdOf(owner, salt);
  await (await participant.tables).importTable(files, datasetId, choices, transferOf(participant, watch));
  const work: DatasetWork = {
    version: 2,
    state: 'imported',
    datasetId,
    salt,
    name,
    pseudonymIndex,
    owner,
    seed: toHex(random.bytes(32)),
    keywords: [],
    createdAtMs: clock.nowMs(),
  };
  await documents.save(datasetDocument(datasetId), datasetWorkSchema, work);
  await (await participant.tables).finishImport(datasetId);
  return work;
}

/** Returns the name of the document that links a version 1 dataset to its version 2 copy. */
export const renewedDocument = (datasetId: Hex): string => `renewed-${datasetId.slice(2)}`;
const renewedSchema = z.strictObject({ version: z.literal(1), datasetId: hexOfLength(32) });

/**
 * Returns a dataset in version 2 format.
 * For a version 1 dataset, the first call makes a version 2 copy by importing the stored original file again.
 * Earlier trades keep using the version 1 dataset.
 */
export async function tableOfDataset(participant: Participant, datasetId: Hex, watch: Watch = {}): Promise<DatasetWork> {
  const work = await datasetNamed(participant, datasetId);
  if (work.version === 2) return work;
  const { documents } = participant;
  const document = renewedDocument(datasetId);
  const renewed = await documents.load(document, renewedSchema);
  if (renewed !== undefined) return datasetNamed(participant, renewed.datasetId);
  const files = await participant.firstFiles;
  const description = await files.description({ kind: 'own', datasetId });
  if (description === undefined) return work;
  const units = new Map(description.schema.columns.map((column) => [column.name, column.type === 'number' ? column.unit : ''] as const));
  const { name, pseudonymIndex } = work;
  const source = join((await participant.tables).ownFolder(datasetId), 'original');
  const made = await importTable(participant, source, { name, pseudonymIndex, units, fileName: description.file.name }, watch);
  await documents.save(document, renewedSchema, { version: 1, datasetId: made.datasetId });
  return made;
}

/** Advances a dataset through its steps: commit, encrypt, upload, record, and fetch the identity key. */
export async function advanceTable(participant: Participant, datasetId: Hex, watch: Watch = {}): Promise<DatasetWork> {
  const { clock, random, tools } = participant;
  const files = await participant.tables;
  const machine = datasetMachine({ ...tools, clock, random, files, transfer: transferOf(participant, watch) });
  return advance(machine, await datasetNamed(participant, datasetId), supervision(watch));
}

/** Returns the dataset if it is ready to be offered. @throws AppError `DATASET_NOT_READY` */
export async function readyTable(participant: Participant, datasetId: Hex): Promise<ReadyDataset> {
  const work = await datasetNamed(participant, datasetId);
  if (work.state === 'ready' && work.version === 2) return work;
  throw new AppError('DATASET_NOT_READY', {
    what: say`The dataset "${work.name}" is not fully recorded yet.`,
    consequence: 'It cannot be offered yet.',
    remedy: 'Publish the dataset first. Publishing resumes where it stopped.',
  });
}

/**
 * Makes the missing proofs for the readings in the columns at `positions` (default: all columns), and submits the proofs to the market.
 * If the chain is unreachable, this function still makes and stores all proofs, and then throws. The next call submits the stored proofs.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function proveReadings(
  participant: Participant,
  datasetId: Hex,
  watch: Watch = {},
  positions?: readonly number[],
  market?: Hex,
): Promise<void> {
  const { keysOf, prover } = participant;
  const tools = tradeTools(participant, watch, market);
  const { trade } = tools;
  const key = provingKeyOf(tools, 'readings');
  const dataset = await readyTable(participant, datasetId);
  const tables = await participant.tables;
  const commitment = await tables.commitment(dataset, transferOf(participant, watch));
  const { account } = keysOf(dataset.pseudonymIndex);
  const hash = await loadPoseidon();
  let offline: AppError | undefined;
  const unlessOffline = async <T>(work: () => Promise<T>, otherwise: T): Promise<T> => {
    if (offline !== undefined) return otherwise;
    return work().catch((error: unknown) => {
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
      offline = error;
      return otherwise;
    });
  };
  const columns: { readonly position: number; readonly proofs: ReadingsProofs; readonly first: number }[] = [];
  for (const [position, column] of commitment.columns.entries()) {
    if (column.summary === null || positions?.includes(position) === false) continue;
    if (await unlessOffline(() => trade.isProved(column.content), false)) continue;
    const proofs = readingsProofs(column, await tables.cells(datasetId, position), hash);
    const state = await unlessOffline(() => trade.readingsOf(account.address, column.content), 0n);
    columns.push({ position, proofs, first: state === 0n ? 0 : proofs.states.indexOf(state) });
  }
  const total = columns.reduce((sum, { proofs, first }) => sum + proofs.states.length - 1 - first, 0);
  let done = 0;
  watch.onProgress?.({ step: 'prove', done, total });
  for (const { position, proofs, first } of columns) {
    for (let from = first; from < proofs.states.length - 1; from += PROOFS_PER_TRANSACTION) {
      const until = Math.min(from + PROOFS_PER_TRANSACTION, proofs.states.length - 1);
      const proved = await proveSegments({ tables, prover, key }, { datasetId, position, proofs, from, until }, watch.signal, () =>
        watch.onProgress?.({ step: 'prove', done: ++done, total }),
      );
      await unlessOffline(() => sendReadings(tools, dataset, position, from, proved), undefined);
    }
  }
  if (offline !== undefined) throw offline;
}

async function sendReadings(
  { outbox, keysOf, transfer, place }: TradeTools,
  dataset: ReadyDataset,
  position: number,
  from: number,
  proved: readonly ProvedStatement[],
): Promise<void> {
  const shown = proved.map(({ publicSignals: [summary, before, next], proof }) => ({ summary, before, next, proof }));
  await outbox.perform(
    `readings-${place.market.address.slice(-16)}-${dataset.datasetId.slice(-40)}-${position}-${from}`,
    keysOf(dataset.pseudonymIndex).account,
    { contract: 'tradeMarket', method: 'proveReadings', arguments: [shown] },
    transfer.signal,
  );
}

/** A request on the chain, with its decoded conditions. */
export interface KnownRequest {
  readonly request: TradeRequest;
  readonly requirement: Requirement;
}

const seenPrefix = 'seen-request-';
const seenSchema = z.strictObject({
  version: z.literal(1),
  market: hexOfLength(20),
  buyer: hexOfLength(20),
  price: z.string(),
  deadline: z.string(),
  exclusiveUntil: z.string(),
  everyReading: z.boolean(),
  requirementHash: z.string(),
  words: z.string(),
});

/**
 * Reads a request from the chain. If the chain is unreachable, returns the copy that is cached in the home.
 * The owner can then still check data against the request and make proofs.
 * @throws AppError `REQUIREMENT_UNKNOWN`, `REQUIREMENT_CONTRADICTS_CHAIN`
 */
export async function requestNamed(participant: Participant, requestId: Hex): Promise<KnownRequest> {
  const { trade, documents } = participant;
  try {
    const request = await trade.request(requestId);
    if (request === null) throw unknown('REQUIREMENT_UNKNOWN', say`request`, requestId);
    const words = await trade.requestWords(requestId);
    const known = await decodeRequest(request, words);
    const { market, buyer, price, deadline, exclusiveUntil, everyReading, requirementHash } = request;
    const seen = {
      version: 1 as const,
      market,
      buyer,
      price: String(price),
      deadline: String(deadline),
      exclusiveUntil: String(exclusiveUntil),
      everyReading,
      requirementHash: String(requirementHash),
      words,
    };
    const document = `${seenPrefix}${requestId.slice(2)}`;
    if ((await documents.list(document)).length === 0) await ifWritable(() => documents.save(document, seenSchema, seen));
    return known;
  } catch (error) {
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    const seen = await requestSeen(participant, requestId);
    if (seen === undefined) throw error;
    return seen;
  }
}

async function requestSeen({ documents }: Participant, requestId: Hex): Promise<KnownRequest | undefined> {
  const seen = await documents.load(`${seenPrefix}${requestId.slice(2)}`, seenSchema);
  if (seen === undefined) return undefined;
  const { market, buyer, everyReading } = seen;
  const [price, deadline, exclusiveUntil] = [BigInt(seen.price), BigInt(seen.deadline), BigInt(seen.exclusiveUntil)];
  const requirementHash = BigInt(seen.requirementHash);
  return decodeRequest({ market, requestId, buyer, everyReading, price, deadline, exclusiveUntil, requirementHash }, seen.words);
}

/** Lists the requests that are cached in this home. */
export async function requestsSeen(participant: Participant): Promise<KnownRequest[]> {
  const names = await participant.documents.list(seenPrefix);
  const seen = await Promise.all(names.map((name) => requestSeen(participant, `0x${name.slice(seenPrefix.length)}`)));
  return seen.filter((known) => known !== undefined);
}

async function decodeRequest(request: TradeRequest, words: string): Promise<KnownRequest> {
  const requirement = readPublishedRequirement(words, request.requirementHash, await loadPoseidon());
  if (requirement !== null) return { request, requirement };
  throw new AppError(
    'REQUIREMENT_CONTRADICTS_CHAIN',
    {
      what: 'The text of this request does not match its recorded conditions.',
      consequence: 'Nothing was proved, offered or sent for it.',
      remedy: 'Ignore this request, or fetch it through another node.',
    },
    { data: { requestId: request.requestId } },
  );
}

/** The result of checking a dataset against a requirement. */
export interface Trial {
  readonly holds: boolean;
  readonly slots: readonly TriedSlot[];
}

/**
 * Checks on this machine whether the owner's dataset meets a request.
 * `chosen` has one entry for each column that the request asks for. The entry is the position of the dataset's column to use.
 * Without `chosen`, the function matches the columns by their titles.
 */
export async function tryRequest(
  participant: Participant,
  requestId: Hex,
  datasetId: Hex,
  chosen?: readonly (number | null)[],
  watch: Watch = {},
): Promise<Trial> {
  const { requirement } = await requestNamed(participant, requestId);
  const dataset = await datasetNamed(participant, datasetId);
  const tables = await participant.tables;
  const { columns } = await tables.document(datasetId);
  const committed = (await tables.commitment(dataset, transferOf(participant, watch))).columns;
  const known = columns.map((column, position) => ({ ...column, facts: committed[position]?.facts ?? [] }));
  const slots = tryColumns(requirement, known, chosen ?? columnsAsked(requirement, columns));
  return { holds: isMet(slots), slots };
}

/**
 * Drafts the offer of a dataset for a request. An offer that has ended unsold can be made again.
 * A column with a doubtful unit is offered only if `acceptUnits` is set.
 * @throws AppError `OFFER_NOT_MET`, `DATASET_NOT_READY`
 */
export async function draftSale(
  participant: Participant,
  requestId: Hex,
  datasetId: Hex,
  {
    columns: chosen,
    acceptUnits = false,
    breaksExclusive = false,
  }: { readonly columns?: readonly number[] | undefined; readonly acceptUnits?: boolean; readonly breaksExclusive?: boolean } = {},
): Promise<SaleWork> {
  const { documents } = participant;
  const dataset = await readyTable(participant, datasetId);
  const offerId = tradeOfferId(requestId, datasetId).toString();
  const known = await documents.load(saleDocument(offerId), saleWorkSchema);
  if (known !== undefined && (known.state !== 'ended' || known.outcome !== 'unsold')) return known;
  const { request, requirement } = await requestNamed(participant, requestId);
  requireCurrentJudges(participant.network, request.market);
  // If the chain is unreachable, skip two checks: whether the owner's enrolment is valid, and whether an exclusive offer conflicts.
  // When the owner submits the offer, the contract still checks the enrolment and the other offers of this dataset.
  const unlessOffline = (check: Promise<void>) =>
    check.catch((error: unknown) => {
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    });
  await unlessOffline(participant.requireLive(dataset.pseudonymIndex, 'owner'));
  const { slots } = await tryRequest(participant, requestId, datasetId, chosen);
  if (!isMet(slots, acceptUnits))
    throw new AppError('OFFER_NOT_MET', {
      what: slots.find(({ doubt }) => doubt !== null && !acceptUnits)?.doubt ?? say`The data does not meet the request.`,
      consequence: 'Nothing was proved, offered or sent.',
      remedy: 'Check which condition fails. Choose other columns, other data or another request.',
    });
  if (!breaksExclusive) await unlessOffline(requireFree(participant, requestId, datasetId));
  const positions = slots.map(({ position }) => position as number);
  // A proof compares texts by their short hashes, and two different texts can have the same hash.
  // Suppose that a text in the data differs from a requested text, but has the same hash.
  // The proof would then be valid, but the judge would find the owner at fault.
  if (await (await participant.tables).hasTextOfSameNumber(datasetId, requirement, positions))
    throw new AppError('OFFER_NOT_MET', {
      what: 'Your data contains a text with the same hash as a requested text. A proof cannot distinguish the two texts.',
      consequence: 'Nothing was offered. You would have lost your deposit.',
      remedy: 'Do not answer this request. Report it to the operator of the network.',
    });
  const work: SaleWork = { version: 2, state: 'drafted', offerId, requestId, datasetId, pseudonymIndex: dataset.pseudonymIndex, positions };
  await documents.save(saleDocument(offerId), saleWorkSchema, work);
  return work;
}

/**
 * Checks that the offer does not conflict with an exclusive offer or sale.
 * The market contract checks this too, but failing here saves the work of making the proof.
 * @throws AppError `OFFER_EXCLUSIVE`
 */
async function requireFree(participant: Participant, requestId: Hex, datasetId: Hex): Promise<void> {
  const { trade } = participant;
  const [request, now] = [await trade.request(requestId), await trade.timeSeconds()];
  // Also check the datasets with the same rows, because the market cannot detect that the owner has recorded rows twice.
  const copies = (await sharedRowsFinder(participant))(datasetId);
  // First settle the expired offers, which ends them on the chain. The market treats an expired offer as open until it is settled.
  for (const { state, datasetId: offered, offerId, pseudonymIndex } of await sales(participant)) {
    const offer = state === 'offered' && copies.includes(offered) ? await trade.offer(BigInt(offerId)) : null;
    if (offer !== null) await endOf(tradeTools(participant, {}, offer.market), offer.offerId, participant.keysOf(pseudonymIndex).account);
  }
  const uses = await Promise.all(copies.map((copy) => trade.usageOf(copy)));
  const use = jointUse(uses);
  const refuse = (what: Sentence, remedy: Sentence) => {
    throw new AppError('OFFER_EXCLUSIVE', { what, consequence: 'Nothing was proved, offered or sent.', remedy }, { data: { datasetId } });
  };
  const offerOther = say`Offer another dataset, or answer another request.`;
  const conflict = exclusiveConflict(use, request ?? { exclusiveUntil: 0n }, now);
  if (conflict === 'reserved') {
    const until = use.exclusiveUntil < BigInt(Number.MAX_SAFE_INTEGER) ? new Date(Number(use.exclusiveUntil) * 1000) : null;
    if (until === null)
      refuse(say`You have offered this dataset exclusively to one buyer.`, say`Take that offer back, or wait until it has ended.`);
    else refuse(say`You have sold this dataset exclusively to one buyer, until ${until}.`, offerOther);
  }
  if (conflict === 'sold') refuse(say`This request is exclusive, but the dataset has already been sold.`, offerOther);
  if (conflict === 'offered')
    refuse(
      say`This request is exclusive, but the dataset has other open offers.`,
      say`Take those offers back first, or offer another dataset.`,
    );
}

/** Lists the user's offers. */
export function sales(participant: Participant): Promise<SaleWork[]> {
  return participant.records(saleDocument(''), saleWorkSchema);
}

/** Loads one of the user's offers. @throws AppError `OFFER_UNKNOWN` */
export async function saleNamed({ documents }: Participant, offerId: string): Promise<SaleWork> {
  return (await documents.load(saleDocument(offerId), saleWorkSchema)) ?? unknownHere(offerId);
}

/**
 * Advances an offer through its steps: prove, make the grant, collect the proxies' receipts, and submit.
 * If the offer has expired, the function settles it, which ends the offer on the chain.
 */
export async function advanceSale(participant: Participant, offerId: string, watch: Watch = {}): Promise<SaleWork> {
  const work = await saleNamed(participant, offerId);
  const dataset = await readyTable(participant, work.datasetId);
  const tables = await participant.tables;
  const { request } = await requestNamed(participant, work.requestId);
  const machine = saleMachine(tradeTools(participant, watch, request.market), {
    dataset,
    request,
    ciphertextPath: tables.ciphertextPath(work.datasetId),
    prove: async () => proveAnswer(participant, work, await tables.commitment(dataset), watch),
    leaveTerms: (words) => leaveTerms(participant, work.pseudonymIndex, statedIn(words).terms),
    proveReadings: async ({ positions }) => {
      if (request.everyReading) await proveReadings(participant, work.datasetId, watch, positions, request.market);
    },
  });
  return advance(machine, work, { ...(watch.signal ? { signal: watch.signal } : {}), onState: ({ state }) => watch.onState?.(state) });
}

/** Submits an offer without checking the given proof. The demo uses this to show that the contract refuses an invalid proof. */
export async function sendSale(
  participant: Participant,
  requestId: Hex,
  datasetId: Hex,
  positions: readonly number[],
  statement: ProvedStatement,
): Promise<SaleWork> {
  const dataset = await readyTable(participant, datasetId);
  const { request } = await requestNamed(participant, requestId);
  const tables = await participant.tables;
  const { columns } = await tables.document(datasetId);
  const words = JSON.stringify(answerOf(columns, positions));
  const { pseudonymIndex } = dataset;
  const offerId = tradeOfferId(requestId, datasetId).toString();
  const work: SaleWork = { version: 2, state: 'drafted', offerId, requestId, datasetId, pseudonymIndex, positions: [...positions] };
  const ports = {
    dataset,
    request,
    ciphertextPath: tables.ciphertextPath(datasetId),
    prove: async () => ({ statement, words }),
    proveReadings: async () => undefined,
    leaveTerms: async () => undefined,
  };
  return advance(saleMachine(tradeTools(participant, {}, request.market), ports), work);
}

async function proveAnswer(
  participant: Participant,
  { requestId, datasetId, offerId, positions }: SaleWork,
  commitment: Commitment,
  { signal, onProgress }: Watch,
): Promise<{ readonly statement: ProvedStatement; readonly words: string }> {
  onProgress?.({ step: 'prove', done: 0, total: 1 });
  const { request, requirement } = await requestNamed(participant, requestId);
  const key = provingKeyOf(tradeTools(participant, {}, request.market), 'requirement');
  const { columns } = await (await participant.tables).document(datasetId);
  const hash = await loadPoseidon();
  const statement = requirementStatement(commitment, encodeSlots(requirement), positions, tradeBinding(BigInt(offerId)), hash);
  const stated = {
    terms: await termsOfDataset(participant, datasetId),
    extent: await (await participant.tables).extent(datasetId),
    rounding: roundingOf(columns),
  };
  const words = describedOffer(answerOf(columns, positions), stated);
  if (words === null)
    throw new AppError('OFFER_WORDS_TOO_LONG', {
      what: 'The titles of the chosen columns are too long for the market.',
      consequence: 'Nothing was offered.',
      remedy: 'Import the file again with shorter titles.',
    });
  return { statement: await proveStatement(participant.prover, 'requirement', statement, { signal, key }), words };
}

/** Takes back an offer that nobody bought. */
export async function takeBack(participant: Participant, offerId: string): Promise<void> {
  const work = await saleNamed(participant, offerId);
  const { account } = participant.keysOf(work.pseudonymIndex);
  const { request } = await requestNamed(participant, work.requestId);
  // After a crash, the offer may be on the chain although the home has not recorded that. Update the offer's stored state first.
  // Otherwise the final `advanceSale` below would publish the offer again.
  if (work.state === 'granted' && (await participant.trade.offer(BigInt(offerId)))?.state === 'open')
    await advanceSale(participant, offerId);
  await tradeTools(participant, {}, request.market).outbox.performAgain(`take-back-${offerId}`, account, {
    contract: 'tradeMarket',
    method: 'takeBack',
    arguments: [offerId],
  });
  await advanceSale(participant, offerId);
}

function unknownHere(offerId: string): never {
  throw unknown('OFFER_UNKNOWN', say`offer`, offerId);
}

function unknown(code: string, kind: Sentence, id: string): AppError {
  return new AppError(
    code,
    {
      what: say`There is no ${kind} ${id}.`,
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    },
    { data: { id } },
  );
}
