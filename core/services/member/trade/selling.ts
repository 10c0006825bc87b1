/**
 * Implements an owner's actions in a version 2 network: offer a dataset, and take the offer back.
 * Every action is safe to repeat.
 */

import { loadPoseidon } from '../../../adapters/proving/poseidon.ts';
import { proveStatement } from '../../../adapters/proving/prove-statement.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { Commitment } from '../../../dataset/table/commitment.ts';
import type { PreviewLevel } from '../../../dataset/table/preview-shape.ts';
import type { Column } from '../../../dataset/table/table.ts';
import { answerOf } from '../../../proofs/conditions/answer.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { encodeSlots } from '../../../proofs/conditions/encoding.ts';
import { tradeBinding, tradeOfferId } from '../../../proofs/conditions/identifiers.ts';
import { requirementStatement } from '../../../proofs/conditions/statements.ts';
import { isMet, type TriedSlot, tryColumns } from '../../../proofs/conditions/trial.ts';
import type { ProvedStatement } from '../../../proofs/proof.ts';
import { requireCurrentJudges } from '../../../sharing/authorities/split.ts';
import { exclusiveConflict } from '../../../sharing/trade/exclusivity.ts';
import { jointUse } from '../../../sharing/trade/markets.ts';
import { type SaleWork, saleDocument, saleMachine, saleWorkSchema } from '../../../sharing/trade/offer-workflow.ts';
import { roundingOf } from '../../../sharing/trade/stated-rounding.ts';
import { describedOffer, statedIn } from '../../../sharing/trade/terms-of-use.ts';
import { endOf } from '../../../sharing/trade/tools.ts';
import type { Watch } from '../../../sharing/watch.ts';
import { advance } from '../../../sharing/workflow.ts';
import { leaveTerms, termsOfDataset } from '../catalogue/terms-of-use.ts';
import { datasetNamed } from '../datasets/datasets.ts';
import { sharedRowsFinder } from '../datasets/shared-rows.ts';
import { proveReadings, readyTable } from '../datasets/tables.ts';
import type { Participant } from '../home/participant.ts';
import { claimOf, keepsDraft, leavePreview, requirePreviewNodes } from './previews.ts';
import { requestNamed } from './requests-seen.ts';
import { provingKeyOf, tradeTools } from './tools.ts';

/** The result of checking a dataset against a requirement. */
export interface Trial {
  readonly holds: boolean;
  readonly slots: readonly TriedSlot[];
  /** All columns of the dataset. */
  readonly columns: readonly Column[];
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
): Promise<Trial> {
  const { requirement } = await requestNamed(participant, requestId);
  const dataset = await datasetNamed(participant, datasetId);
  const tables = await participant.tables;
  const { columns } = await tables.document(datasetId);
  const facts = await tables.facts(dataset);
  const known = columns.map((column, position) => ({ ...column, facts: facts[position] ?? [] }));
  const slots = tryColumns(requirement, known, chosen ?? columnsAsked(requirement, columns));
  return { holds: isMet(slots), slots, columns };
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
    preview,
  }: {
    readonly columns?: readonly number[] | undefined;
    readonly acceptUnits?: boolean;
    readonly breaksExclusive?: boolean;
    readonly preview?: PreviewLevel | undefined;
  } = {},
): Promise<SaleWork> {
  const { documents } = participant;
  const dataset = await readyTable(participant, datasetId);
  const offerId = tradeOfferId(requestId, datasetId).toString();
  const known = await documents.load(saleDocument(offerId), saleWorkSchema);
  if (known !== undefined && (await keepsDraft(participant, known, preview))) return known;
  const { request, requirement } = await requestNamed(participant, requestId);
  requireCurrentJudges(participant.network, request.market);
  // If the chain is unreachable, skip two checks: whether the owner's enrolment is valid, and whether an exclusive offer conflicts.
  // When the owner submits the offer, the contract still checks the enrolment and the other offers of this dataset.
  const unlessOffline = (check: Promise<void>) =>
    check.catch((error: unknown) => {
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    });
  await unlessOffline(participant.membership.requireLive(dataset.pseudonymIndex, 'owner'));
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
  if (preview !== undefined) await requirePreviewNodes(participant, request.market);
  const work: SaleWork = {
    version: 2,
    state: 'drafted',
    offerId,
    requestId,
    datasetId,
    pseudonymIndex: dataset.pseudonymIndex,
    positions,
    ...(preview && { preview }),
  };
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
  for (const copy of copies)
    for (const offer of (await participant.index.offers({ datasetId: copy, states: ['open', 'sold'] })).items) {
      const own = participant.pseudonyms.find(({ address }) => address === offer.owner);
      if (own !== undefined) await endOf(tradeTools(participant, {}, offer.market), offer.offerId, participant.keysOf(own.index).account);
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
    leavePreview: (words) => leavePreview(participant, work, request, words),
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
    leavePreview: async () => undefined,
  };
  return advance(saleMachine(tradeTools(participant, {}, request.market), ports), work);
}

async function proveAnswer(
  participant: Participant,
  { requestId, datasetId, offerId, positions, preview }: SaleWork,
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
    ...(preview && { preview: await claimOf(participant, datasetId, preview) }),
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

/** Takes back an offer that nobody bought. `goOn` advances the offer's workflow. */
export async function takeBack(
  participant: Participant,
  offerId: string,
  goOn: () => Promise<unknown> = () => advanceSale(participant, offerId),
): Promise<void> {
  const work = await saleNamed(participant, offerId);
  const { account } = participant.keysOf(work.pseudonymIndex);
  const { request } = await requestNamed(participant, work.requestId);
  // After a crash, the offer may be on the chain although the home has not recorded that. Update the offer's stored state first.
  // Otherwise the final `goOn` below would publish the offer again.
  if (work.state === 'granted' && (await participant.trade.offer(BigInt(offerId)))?.state === 'open') await goOn();
  await tradeTools(participant, {}, request.market).outbox.performAgain(`take-back-${offerId}`, account, {
    contract: 'tradeMarket',
    method: 'takeBack',
    arguments: [offerId],
  });
  await goOn();
}

function unknownHere(id: string): never {
  throw new AppError(
    'OFFER_UNKNOWN',
    {
      what: say`There is no ${say`offer`} ${id}.`,
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    },
    { data: { id } },
  );
}
