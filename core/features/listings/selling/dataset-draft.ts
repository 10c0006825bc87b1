/**
 * Prepares the listing with which an owner puts a dataset on sale at a fixed price. It suggests conditions to promise, checks that the
 * dataset meets the chosen ones, and uploads and records the dataset if needed. The result is a draft, which listings.ts publishes.
 */

import { AppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { visibleText } from '../../../base/visible-text.ts';
import { SEGMENT_CELLS } from '../../../dataset/table/constants.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { type Caller, watchFor } from '../../../platform/member/work/progress.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { type EntryContent as Entry, serializeEntryContent } from '../../../platform/rules/market/catalogue.ts';
import { outlierNotes, statedOutliers } from '../../../platform/rules/market/stated-outliers.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { inNewestEdition, mapTests, type Requirement, SLOTS_MAX, testsAsked } from '../../../proofs/conditions/requirement.ts';
import { isMet, type KnownColumn, tryColumns } from '../../../proofs/conditions/trial.ts';
import { describeTest } from '../../../proofs/quality/sentences.ts';
import { firstFailed } from '../../../proofs/quality/table-tests.ts';
import { requirementProblem } from '../../../trade/buyer/requests/request-check.ts';
import { requireDataset, requireKnownZone } from '../../../trade/datasets/datasets.ts';
import { lineageOf } from '../../../trade/datasets/lineage.ts';
import { makePart, originalOf, planPart } from '../../../trade/datasets/parts.ts';
import { readKnownColumns } from '../../../trade/datasets/tables.ts';
import { requireVersion2Dataset, termsView } from '../../../trade/datasets/terms-of-use.ts';
import { describeDataset, proposedEntryContent } from '../../../trade/market/catalogue/entries.ts';
import { ownPreview } from '../../../trade/market/previews/previews.ts';
import { type DatasetWork, isReadableByOperator, requirePlainDataset } from '../../../trade/rules/datasets/dataset-record.ts';
import { newestListing, type StoredListing } from '../listing-records.ts';
import { checkedOrder } from '../orders/accepted-listing.ts';
import { exceedsProvingBudget, isAdjustedHealthy, type ListedPromise, splitTests, testedConditions } from '../rules/listed-tests.ts';
import { fitsInOrders } from '../rules/order.ts';
import { meetsConditions, suggestedConditions } from '../rules/suggestion.ts';
import { invalidListing, type ListingDraft, listingsOf, saltOf } from './own-listings.ts';

export async function knownColumns(openHome: LocalHome, datasetId: Hex, options: TransferOptions) {
  await requireVersion2Dataset(openHome, datasetId);
  return readKnownColumns(openHome, await requireDataset(openHome, datasetId), options);
}

const notPublished = (code: ErrorCode, what: Sentence, remedy: Sentence) =>
  new AppError(code, { what, consequence: 'Nothing was published.', remedy });

export async function suggestListing(
  openHome: LocalHome,
  datasetId: Hex,
  options: TransferOptions,
): Promise<ResponseOf<'listing.suggest'>> {
  const columns = await knownColumns(openHome, datasetId, options);
  const conditions = suggestedConditions(columns);
  const running = await runningListing(openHome, datasetId);
  const source = await requireDataset(openHome, running?.sourceId ?? datasetId);
  const entry: Entry = JSON.parse(serializeEntryContent(await describeDataset(openHome, source, options)));
  const sellsFile = running !== undefined && (await lineageOf(openHome, newestListing(running).datasetId as Hex)).hasOriginal;
  const outliers = statedOutliers((await lineageOf(openHome, datasetId)).outliers, columnsAsked(conditions, columns) as number[]);
  return {
    conditions,
    proofs: Math.ceil(entry.rows / SEGMENT_CELLS) * conditions.slots.filter(({ kind }) => kind !== 'text').length,
    original: await originalOf(openHome, await planPart(openHome, source, {}, sellsFile, options)),
    entry: { ...entry, terms: termsView(entry.terms) },
    outliers: outlierNotes(outliers, (position) => entry.columns[position]?.title),
  };
}

/** Returns the active listing that sells a dataset, if any. Listings that only serve shares with invited partners are ignored. */
export async function runningListing(openHome: LocalHome, datasetId: Hex): Promise<StoredListing | undefined> {
  return (await listingsOf(openHome, datasetId)).find((stored) => !newestListing(stored).ended && !newestListing(stored).partnersOnly);
}

/**
 * Returns the dataset that buyers get. That is `source` if its upload holds exactly what is sold, and otherwise a copy with or without the
 * original file.
 */
async function soldDataset(openHome: LocalHome, source: DatasetWork, withOriginal: boolean, caller: Caller): Promise<Hex> {
  const planned = await planPart(openHome, source, {}, withOriginal, { signal: caller.signal });
  if (planned.isWhole) return source.datasetId;
  return (await makePart(openHome, planned, { name: source.name, forOffer: true }, watchFor(caller, 'cut'))).work.datasetId;
}

/** Gives `healthy` its newest edition, except in the columns for which the dataset's running listing already promises it. */
async function withEditions(openHome: LocalHome, datasetId: Hex, conditions: Requirement): Promise<Requirement> {
  const running = await runningListing(openHome, datasetId);
  const promised = running ? testedConditions(newestListing(running)).slots : [];
  return mapTests(inNewestEdition(conditions), (test, slot) => {
    if (test.test !== 'healthy' || isAdjustedHealthy(test)) return test;
    return promised.find(({ asks }) => asks === conditions.slots[slot]?.asks)?.tests?.find((each) => each.test === 'healthy') ?? test;
  });
}

/** Divides the owner's conditions into the fields of a listing. @throws AppError `LISTING_INVALID` */
function listablePromise(conditions: Requirement): ListedPromise {
  const promise = splitTests(conditions);
  if (promise === null)
    throw invalidListing(say`A listing can have conditions for only ${SLOTS_MAX} columns. Further columns can have only quality tests.`);
  if (promise.tests?.some(({ test }) => isAdjustedHealthy(test)))
    throw invalidListing(say`A listing can promise a healthy sensor only without thresholds or exceptions, so buyers can rely on it.`);
  if (!fitsInOrders(promise))
    throw invalidListing(say`The conditions are too long for a request.`, say`Promise conditions or tests for fewer columns.`);
  return promise;
}

/**
 * Returns the positions of the conditions' columns. Proofs compare texts by their short hashes, so a dataset is also refused if one of its
 * texts collides with a promised text (`hasTextOfSameNumber`). @throws AppError `LISTING_NOT_MET`
 */
async function requireMet(
  openHome: LocalHome,
  datasetId: Hex,
  conditions: Requirement,
  columns: readonly KnownColumn[],
  options: TransferOptions,
): Promise<number[]> {
  const tables = await openHome.tables;
  const positions = columnsAsked(conditions, columns) as number[];
  if (!meetsConditions(conditions, columns) || (await tables.hasTextOfSameNumber(datasetId, conditions, positions, options))) {
    const missed = tryColumns(conditions, columns, positions).find((tried) => !isMet([tried], true));
    const what = missed
      ? say`The dataset does not meet the conditions that the listing would promise for "${missed.slot.asks}".`
      : say`The dataset does not meet the conditions that the listing would promise.`;
    throw notPublished('LISTING_NOT_MET', what, say`Correct the conditions, or use the suggested ones.`);
  }

  const asked = testsAsked(conditions);
  const results = asked.length === 0 ? [] : await tables.evaluateTests(datasetId, conditions, positions, null, options);
  const failed = asked[firstFailed(results) ?? -1];
  if (failed === undefined) return positions;
  const title = conditions.slots[failed.slot]?.asks ?? '';
  const what = say`The column "${title}" fails this quality test: ${describeTest(failed.test, failed.unit, conditions.slots)}.`;
  throw notPublished('LISTING_NOT_MET', what, say`Remove the test, or sell a part of the dataset that passes it.`);
}

/**
 * Returns what a listing promises, and the positions of its columns. Works offline.
 * @throws AppError `LISTING_NOT_MET`, `LISTING_INVALID`
 */
export async function checkedConditions(openHome: MemberContext['openHome'], request: RequestOf<'listing.add'>, options: TransferOptions) {
  const sourceId = request.datasetId as Hex;
  await requireKnownZone(openHome, sourceId);
  const columns = await knownColumns(openHome, sourceId, options);
  const promise = listablePromise(await withEditions(openHome, sourceId, request.conditions ?? suggestedConditions(columns)));
  // An order may have only the plain conditions, without the tests, so the dataset must meet both forms.
  const positions = await requireMet(openHome, sourceId, promise.conditions, columns, options);
  // Refuse conditions with which no buyer could publish a request.
  const problem = await requirementProblem(openHome, promise.conditions);
  if (problem !== null) throw problem;
  if (promise.tests === undefined) return { promise, positions };
  return { promise, positions: await requireMet(openHome, sourceId, testedConditions(promise), columns, options) };
}

/**
 * Checks the owner's settings, records the dataset if needed, and returns the draft of its listing.
 * @throws AppError `LISTING_NOT_MET`, `SERVICE_UNREACHABLE`
 */
export async function draftOfDataset(
  member: MemberContext,
  request: RequestOf<'listing.add'>,
  caller: Caller,
  { partnersOnly = false } = {},
): Promise<ListingDraft> {
  const { openHome, agenda, changed } = member;
  const running = partnersOnly ? undefined : await runningListing(openHome, request.datasetId as Hex);
  const earlier = running && newestListing(running);
  const conditions = request.conditions ?? (earlier && testedConditions(earlier));
  const { promise, positions } = await checkedConditions(openHome, { ...request, conditions }, { signal: caller.signal });
  const source = await requireDataset(openHome, running?.sourceId ?? (request.datasetId as Hex));
  const { datasetId: sourceId, pseudonymIndex } = source;
  const { rows } = await (await openHome.tables).document(sourceId);
  const everyReading = !(request.checkOnDelivery ?? (earlier ? !earlier.everyReading : exceedsProvingBudget(promise, rows)));
  await checkedOrder(openHome, { ...promise, everyReading });

  const { price, original, uncorrected } = request;
  const keptId = partnersOnly ? sourceId : original === undefined ? earlier?.datasetId : undefined;
  const datasetId = keptId ?? (await soldDataset(openHome, source, original ?? false, caller));
  if (datasetId !== sourceId) changed('datasets');
  const sold = await requireDataset(openHome, datasetId);
  if (!partnersOnly) requirePlainDataset(sold);
  const seal = partnersOnly ? source.sealed : undefined;
  const level = request.preview === undefined ? (earlier?.preview?.level ?? null) : request.preview;
  const upload = { kind: 'dataset', id: datasetId } as const;
  if (sold.state !== 'ready') await agenda.attend(upload, caller);
  // In the app, the upload job waits during an outage instead of throwing.
  // We throw its error here, because a listing needs a recorded dataset.
  const outage = agenda.view(upload)?.error;
  if (outage && (await requireDataset(openHome, datasetId)).state !== 'ready') throw outage;
  // Storing the draft cannot be cancelled, so compute the preview now. It is then cached.
  if (level !== null) await ownPreview(openHome, datasetId, level, caller.signal);
  caller.signal.throwIfAborted();

  // Serialise and parse the catalogue entry, which drops the columns that do not fit into it.
  const entry: Entry = JSON.parse(serializeEntryContent(await proposedEntryContent(openHome, datasetId, { signal: caller.signal })));
  const { outliers } = await lineageOf(openHome, datasetId);
  return {
    ...entry,
    pseudonymIndex,
    datasetId,
    price,
    admits: request.admits ?? earlier?.admits ?? 'all',
    needsApproval: request.needsApproval,
    ...(partnersOnly && { partnersOnly }),
    ...(seal && { sealedData: true }),
    ...(partnersOnly && !seal && !isReadableByOperator(sold) && { vouched: [] }),
    ...promise,
    feed: null,
    // The outliers are noted locally at the import.
    // A restore from the recovery phrase loses those notes, so we fall back on the earlier listing.
    outliers: statedOutliers(outliers, positions) ?? earlier?.outliers,
    everyReading,
    salt: seal?.listingSalt ?? (running === undefined ? toHex(openHome.random.bytes(32)) : saltOf(running)),
    sourceId: datasetId === sourceId ? undefined : sourceId,
    decided: { original, uncorrected },
    title: visibleText(request.title ?? earlier?.title ?? entry.title),
    description: visibleText(request.description ?? earlier?.description ?? '').trim(),
    keywords: (request.keywords ?? earlier?.keywords ?? []).map(visibleText),
    preview: level === null ? null : { datasetId, level },
  };
}
