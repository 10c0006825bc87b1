/** Drafts the listing of a dataset. */

import { AppError } from '../../../../base/app-error.ts';
import { type Hex, toHex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { visibleText } from '../../../../base/visible-text.ts';
import { SEGMENT_CELLS } from '../../../../dataset/table/constants.ts';
import type { Column } from '../../../../dataset/table/table.ts';
import type { RequestOf, ResponseOf } from '../../../../operations/table.ts';
import { columnsAsked } from '../../../../proofs/conditions/columns-asked.ts';
import { isMet, type KnownColumn, tryColumns } from '../../../../proofs/conditions/trial.ts';
import { TITLE_LENGTH_MAX } from '../../../../proofs/conditions/words.ts';
import { meetsConditions, suggestedConditions } from '../../../../sharing/listings/suggestion.ts';
import { type Listing as Entry, wordsOfListing } from '../../../../sharing/trade/catalogue.ts';
import { LISTING_RULE } from '../../../../sharing/trade/rules.ts';
import { outlierNotes, statedOutliers } from '../../../../sharing/trade/stated-outliers.ts';
import { datasetNamed } from '../../data/datasets/datasets.ts';
import { lineageOf } from '../../data/datasets/lineage.ts';
import { makePart, planPart } from '../../data/datasets/parts.ts';
import { requireTable, termsView } from '../../data/terms-of-use.ts';
import { type KeptListing, newestOf } from '../../home/listing-records.ts';
import type { LocalHome } from '../../home/ports.ts';
import { catalogueSources } from '../../home/storage-nodes.ts';
import { describeDataset, proposedListing } from '../../market/catalogue/entries.ts';
import { requirementProblem } from '../../market/requests/requirement-check.ts';
import { nodesKnowing } from '../../market/rule-support.ts';
import type { Member } from '../../work/member.ts';
import { type Caller, watchFor } from '../../work/progress.ts';
import { originalOf } from '../offers/contents.ts';
import { type ListingDraft, listingsOf, saltOf } from './own-listings.ts';

async function knownColumns(participant: LocalHome, datasetId: Hex): Promise<KnownColumn[]> {
  await requireTable(participant, datasetId);
  const tables = await participant.tables;
  const { columns } = await tables.document(datasetId);
  const facts = await tables.facts(await datasetNamed(participant, datasetId));
  return facts.map((each, position) => ({ ...(columns[position] as Column), facts: each }));
}

export async function suggestFor(participant: LocalHome, datasetId: Hex): Promise<ResponseOf<'listing.suggest'>> {
  const columns = await knownColumns(participant, datasetId);
  const conditions = suggestedConditions(columns);
  const source = await datasetNamed(participant, datasetId);
  const entry: Entry = JSON.parse(wordsOfListing(await describeDataset(participant, source)));
  const listed = await runningListing(participant, datasetId);
  const sellsFile = listed !== undefined && newestOf(listed).datasetId === datasetId;
  const outliers = statedOutliers((await lineageOf(participant, datasetId)).outliers, columnsAsked(conditions, columns) as number[]);
  return {
    conditions,
    proofs: Math.ceil(entry.rows / SEGMENT_CELLS) * conditions.slots.filter(({ kind }) => kind !== 'text').length,
    original: await originalOf(participant, await planPart(participant, source, {}, sellsFile)),
    entry: { ...entry, terms: termsView(entry.terms) },
    outliers: outlierNotes(outliers, (position) => entry.columns[position]?.title),
  };
}

/** Returns the listing by which a dataset is on sale. Shares have listings of their own. */
export async function runningListing(participant: LocalHome, datasetId: Hex): Promise<KeptListing | undefined> {
  return (await listingsOf(participant, datasetId)).find((kept) => !newestOf(kept).ended && !newestOf(kept).partnersOnly);
}

/**
 * Returns the dataset that buyers get. A dataset's ciphertext holds its original file, so a sale without the file needs a copy.
 * @throws AppError `LISTING_INVALID` if a running listing would have to sell another dataset
 */
async function soldDataset(participant: LocalHome, asked: RequestOf<'listing.add'>, caller: Caller): Promise<Hex> {
  const source = await datasetNamed(participant, asked.datasetId as Hex);
  const running = await runningListing(participant, source.datasetId);
  const listedId = running && (newestOf(running).datasetId as Hex);
  if (asked.original === undefined) return listedId ?? source.datasetId;
  const planned = await planPart(participant, source, {}, asked.original);
  if (listedId !== undefined && planned.isWhole !== (listedId === source.datasetId))
    throw new AppError('LISTING_INVALID', {
      what: 'The original file cannot be added to a running listing, or removed from it.',
      consequence: 'Nothing was changed.',
      remedy: 'End the sale, and set a price again.',
    });
  if (listedId !== undefined || planned.isWhole) return listedId ?? source.datasetId;
  return (await makePart(participant, planned, { name: source.name, forOffer: true }, watchFor(caller, 'cut'))).work.datasetId;
}

/** Checks the owner's choice, and records the dataset if needed. @throws AppError `LISTING_NOT_MET`, `LISTING_NEEDS_UPDATE` */
export async function draftOfDataset(
  { participant, agenda, changed }: Member,
  asked: RequestOf<'listing.add'>,
  caller: Caller,
  { partnersOnly = false } = {},
): Promise<ListingDraft> {
  const sourceId = asked.datasetId as Hex;
  const columns = await knownColumns(participant, sourceId);
  const conditions = asked.conditions ?? suggestedConditions(columns);
  const positions = columnsAsked(conditions, columns) as number[];
  if (!meetsConditions(conditions, columns) || (await (await participant.tables).hasTextOfSameNumber(sourceId, conditions, positions))) {
    const missed = tryColumns(conditions, columns, positions).find((tried) => !isMet([tried], true));
    throw new AppError('LISTING_NOT_MET', {
      what: missed
        ? say`The dataset does not meet the conditions that the listing would promise for "${missed.slot.asks}".`
        : say`The dataset does not meet the conditions that the listing would promise.`,
      consequence: 'Nothing was published.',
      remedy: 'Correct the conditions, or use the suggested ones.',
    });
  }
  // A buyer could not publish a request with these conditions.
  const problem = await requirementProblem(participant, conditions);
  if (problem !== null) throw problem;
  const { pseudonymIndex, name } = await datasetNamed(participant, sourceId);
  const { knowing, silent, outdated } = await nodesKnowing(participant, [LISTING_RULE]);
  if (knowing.length + silent.length < catalogueSources(participant, pseudonymIndex).quorum)
    throw new AppError('LISTING_NEEDS_UPDATE', {
      what: say`These storage nodes need an update before they can keep listings: ${outdated.join(', ')}.`,
      consequence: 'Nothing was published.',
      remedy: 'Ask the operator of the network to update the storage nodes.',
    });
  const datasetId = partnersOnly ? sourceId : await soldDataset(participant, asked, caller);
  if (datasetId !== sourceId) changed('datasets');
  if ((await datasetNamed(participant, datasetId)).state !== 'ready') await agenda.attend({ kind: 'dataset', id: datasetId }, caller);
  // An entry leaves out the columns that do not fit.
  const entry: Entry = JSON.parse(wordsOfListing(await proposedListing(participant, datasetId)));
  const earlier = partnersOnly ? undefined : await runningListing(participant, datasetId);
  const { outliers } = await lineageOf(participant, datasetId);
  const { price, admits, preview: level } = asked;
  return {
    ...entry,
    pseudonymIndex,
    datasetId,
    price,
    admits,
    needsApproval: asked.needsApproval,
    ...(partnersOnly && { partnersOnly }),
    conditions,
    feed: null,
    // After a restore from the recovery phrase, only the listing knows the outliers.
    outliers: statedOutliers(outliers, positions) ?? (earlier && newestOf(earlier).outliers),
    everyReading: !asked.checkOnDelivery,
    salt: earlier === undefined ? toHex(participant.random.bytes(32)) : saltOf(earlier),
    sourceId: datasetId === sourceId ? undefined : sourceId,
    title: visibleText(asked.title ?? name.slice(0, TITLE_LENGTH_MAX).toWellFormed()),
    description: visibleText(asked.description ?? '').trim(),
    keywords: asked.keywords.map(visibleText),
    preview: level === undefined ? null : { datasetId, level },
  };
}
