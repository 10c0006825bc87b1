/**
 * Reads and writes the *lineage* of an owner's datasets: the files, columns and time range from which each dataset comes
 * (core/trade/rules/datasets/dataset-record.ts). Lineages show which datasets hold the same readings, which matters when a buyer is
 * promised to be the only buyer of those readings. They also link each part (a dataset cut from another one) to its source.
 * An *offer part* is a part that the program has cut in order to offer or sell it. The owner never chose to make it, so it belongs to
 * the dataset from which it was cut: it counts towards that dataset's state and trades, and has that dataset's name in every view.
 */

import { existsSync } from 'node:fs';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
import { beyondSentences } from '../../dataset/import/beyond-table.ts';
import { memoized } from '../../platform/member/home/memo.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import { fileIn } from '../../platform/tables/keyed-folder.ts';
import { sentOriginal, type TableDocument } from '../../platform/tables/table-folder.ts';
import {
  datasetDocument,
  isPeriodDataset,
  type Lineage,
  lineageDocument,
  offerPartFinder,
  type Parts,
  underSources,
} from '../rules/datasets/dataset-record.ts';
import { copyRecordOf, sourceOfCopy } from './copy-records.ts';
import { datasets, READS_AT_ONCE, requireDataset } from './datasets.ts';
import { loadDeletion } from './deletion-records.ts';

/** Stores a lineage. Call this before saving the dataset's own document, so that a crash cannot leave a dataset without a lineage. */
export function saveLineage({ documents }: LocalHome, lineage: Lineage): Promise<void> {
  return documents.save(lineageDocument(lineage.datasetId), lineage);
}

/** Derives a lineage from a table alone. Restored datasets, and those of earlier releases, have no stored lineage. */
export function lineageOfTable(datasetId: Hex, table: Pick<TableDocument, 'columns' | 'original' | 'isOriginalPrivate'>): Lineage {
  const { columns, original } = table;
  return {
    version: 1,
    datasetId,
    root: datasetId,
    files: original === null ? [] : [original.sha256],
    reading: null,
    hasOriginal: sentOriginal(table) !== null,
    columns: columns.map(({ kind, title }) => (kind === 'time' ? null : title)),
    period: null,
    file: original && { name: original.name, size: original.size, sha256: original.sha256 },
    beyond: null,
    thinned: [],
    part: null,
  };
}

/**
 * Caches the lineages that were derived from tables, which never change.
 * The datasets of periods are left out, because there can be one for each hour, which is too many.
 */
const derived = new WeakMap<LocalHome, Map<Hex, Lineage>>();

/**
 * Returns a dataset's stored lineage, or derives one from its table.
 * @throws AppError if the dataset has neither a stored lineage nor a readable table
 */
export async function lineageOf(openHome: LocalHome, datasetId: Hex): Promise<Lineage> {
  const known = derived.getOrInsert(openHome, new Map());
  const stored = (await openHome.documents.load(lineageDocument(datasetId))) ?? known.get(datasetId);
  if (stored !== undefined) return stored;
  const lineage = lineageOfTable(datasetId, await (await openHome.tables).document(datasetId));
  const work = await openHome.documents.load(datasetDocument(datasetId));
  if (work === undefined || !isPeriodDataset(work)) known.set(datasetId, lineage);
  return lineage;
}

/** Removes the notice that an old version has imported a dataset. @throws AppError `DATASET_UNKNOWN` */
export async function confirmImport(openHome: LocalHome, datasetId: Hex): Promise<void> {
  await requireDataset(openHome, datasetId);
  const stored = await openHome.documents.load(lineageDocument(datasetId));
  if (stored?.isOldImport === undefined) return;
  const { isOldImport: _, ...lineage } = stored;
  await saveLineage(openHome, lineage);
}

/** Says what a dataset's original file holds beyond its table, or beyond a part that lacks the columns `omittedTitles`. */
export function describeBeyond({ beyond }: Pick<Lineage, 'beyond'>, omittedTitles: readonly string[] = []): Sentence[] {
  const known = beyond ?? { sheets: [], columns: [], lines: 0, isExcerpt: false };
  return [
    ...beyondSentences({ ...known, columns: [...omittedTitles, ...known.columns] }),
    ...(beyond === null ? [say`Any sheets, columns, rows and digits of the file that this dataset lacks.`] : []),
  ];
}

/** Whether the home has the dataset's original file. A lineage's `hasOriginal` says something else: whether buyers get that file. */
export function keepsOriginal({ folders }: LocalHome, datasetId: Hex): boolean {
  return existsSync(fileIn(folders.ownFiles(datasetId), 'original').path);
}

/** Stores the lineage of a dataset that has none yet. Call this function before the dataset's table is deleted. */
export async function saveDerivedLineage(openHome: LocalHome, datasetId: Hex): Promise<void> {
  const lineage = (await lineages(openHome)).get(datasetId);
  if (lineage !== undefined) await saveLineage(openHome, lineage);
}

const memoizedLineages = memoized<ReadonlyMap<Hex, Lineage>>();

/** Returns the lineage of all datasets, also of deleted ones. Returns the same map until a dataset changes. */
export async function lineages(openHome: LocalHome): Promise<ReadonlyMap<Hex, Lineage>> {
  const works = await datasets(openHome);
  const stored = await openHome.records(lineageDocument);
  return memoizedLineages(openHome, [works, stored], async () => {
    const found = new Map(stored.map((lineage) => [lineage.datasetId, lineage]));
    const lacking = works.filter(({ version, datasetId }) => version === 2 && !found.has(datasetId));
    await mapConcurrently(lacking, READS_AT_ONCE, async ({ datasetId }) => {
      // Skip a damaged dataset, so it stays unknown whether it has the same readings as another dataset.
      // The code that matches datasets to requests reports it as unreadable.
      const [read] = await Promise.allSettled([lineageOf(openHome, datasetId)]);
      if (read.status === 'fulfilled') found.set(datasetId, read.value);
    });
    return found;
  });
}

const partsCache = new WeakMap<readonly Lineage[], Parts>();

/** Maps the id of each part, also of a deleted one, to how it was made. Reads no table. */
export async function knownParts(openHome: LocalHome): Promise<Parts> {
  const stored = await openHome.records(lineageDocument);
  const entriesOf = ({ datasetId, part }: Lineage) => (part ? [[datasetId, part] as const] : []);
  return partsCache.getOrInsertComputed(stored, () => new Map(stored.flatMap(entriesOf)));
}

/** Lists the existing parts of a dataset, including parts of parts, even where the intermediate part has been deleted. */
export async function partsOf(openHome: LocalHome, datasetId: Hex): Promise<Hex[]> {
  const parts = await knownParts(openHome);
  const existing = new Set((await datasets(openHome)).map((work) => work.datasetId));
  const ids = [...parts.keys()].map((id) => ({ datasetId: id }));
  const descendants = underSources(ids, (id) => parts.get(id)?.sourceId, datasetId);
  return descendants.map(({ item }) => item.datasetId).filter((id) => existing.has(id));
}

const finders = new WeakMap<object, (datasetId: Hex) => Hex[]>();

/** Lists a dataset's offer parts, also the deleted ones. */
export async function offerPartsOf(openHome: LocalHome, datasetId: Hex): Promise<Hex[]> {
  const parts = await knownParts(openHome);
  const find = finders.getOrInsertComputed(parts, () => offerPartFinder(parts));
  return find(datasetId);
}

/** Lists the ids under which the chain may know a dataset: its own, those of its offer parts, and those of a delegate's copies. */
export async function tradedIdsOf(openHome: LocalHome, datasetId: Hex): Promise<Hex[]> {
  const ids: Hex[] = [];
  for (const ownId of [datasetId, ...(await offerPartsOf(openHome, datasetId))])
    ids.push(ownId, ...(await copyRecordOf(openHome, ownId)).copyIds);
  return ids;
}

/**
 * Returns the name under which the owner knows a dataset, an offer part or a delegate's copy, also after its deletion.
 * Returns undefined for another member's dataset.
 */
export async function datasetNameOf(openHome: LocalHome, datasetId: Hex): Promise<string | undefined> {
  const { documents } = openHome;
  const ownId = await sourceOfCopy(openHome, datasetId);
  const work = await documents.load(datasetDocument(ownId));
  const name = (work ?? (await loadDeletion(documents, ownId)))?.name;
  const part = name === undefined ? undefined : (await documents.load(lineageDocument(ownId)))?.part;
  if (!part?.forOffer) return name;
  // Version 0.7.0 could delete a dataset and keep its offer part. The list then shows that part under its own name.
  if (work !== undefined && !(await hasDocument(documents, datasetDocument(part.sourceId)))) return name;
  return (await datasetNameOf(openHome, part.sourceId)) ?? name;
}
