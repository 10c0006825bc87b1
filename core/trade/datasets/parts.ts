/**
 * Plans and creates parts, with which an owner sells only some of a dataset. A part is a new dataset with its own id and seed, cut from the
 * stored table of its source. It has chosen columns and rows, and may be *thinned* to one row for each interval. A part is named after
 * its source, so its name is just as private, and no public title may default to it.
 */

import { existsSync } from 'node:fs';
import { sha256 } from '@noble/hashes/sha2.js';
import { type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import { withoutEnding } from '../../dataset/import/formats/file-names.ts';
import type { CutChoice } from '../../dataset/table/cut-choice.ts';
import { type CutPlan, keepsAll } from '../../dataset/table/cut-plan.ts';
import { nameByColumns, uniqueNames, zoneOf } from '../../dataset/table/exported.ts';
import { intervalEnd, intervalText } from '../../dataset/table/intervals.ts';
import { type ColumnOutliers, outliersInPart, outliersInRows } from '../../dataset/table/outliers.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { sentOriginal } from '../../platform/tables/table-folder.ts';
import type { OfferContentsView } from '../operations/parts.ts';
import { type DatasetWork, isPlainDataset, type Lineage } from '../rules/datasets/dataset-record.ts';
import type { Footprint } from '../rules/overlap.ts';
import { datasetOverview, datasets } from './datasets.ts';
import { requireUndeleted } from './deletion-records.ts';
import { describeBeyond, knownParts, lineageOf, saveLineage } from './lineage.ts';
import { addDataset, newDataset } from './tables.ts';

/** A part that may not have been made yet. */
export interface PlannedPart {
  readonly source: DatasetWork;
  readonly cut: CutChoice;
  readonly plan: CutPlan;
  /** Whether the source can be used instead of the part, because it sends exactly the same data and has no inner encryption. */
  readonly isWhole: boolean;
  readonly footprint: Footprint;
  readonly thinned: Lineage['thinned'];
  readonly outliers: ColumnOutliers[];
  /** Identifies the cut. */
  readonly hash: Hex;
}

/**
 * Works out what a part would contain, without creating it. `withOriginal` includes the source's original file, if it has one.
 * @throws AppError `PART_INVALID`, `PART_EMPTY`
 */
export async function planPart(
  openHome: LocalHome,
  source: DatasetWork,
  cut: CutChoice,
  withOriginal = false,
  options: TransferOptions = {},
): Promise<PlannedPart> {
  const tables = await openHome.tables;
  const table = await tables.document(source.datasetId);
  const plan = await tables.cutPlan(source.datasetId, cut, options);
  const { root, files, reading, ...from } = await lineageOf(openHome, source.datasetId);
  const hasOriginal = withOriginal && table.original !== null;

  // A row of a thinned table stands for the readings of its whole interval.
  const zone = zoneOf(table.columns);
  const period = plan.period && {
    firstMs: Math.max(plan.period.firstMs, from.period?.firstMs ?? -Infinity),
    lastMs: Math.min(
      from.thinned.reduceRight((lastMs, everyMs) => intervalEnd(lastMs, everyMs, zone), plan.period.lastMs),
      from.period?.lastMs ?? Infinity,
    ),
  };

  const columns = plan.columns.map(({ source: position }) => from.columns[position] ?? null);
  const described = plan.columns.map(({ source: position, column }) => [position, column.title, column.decimals]);
  return {
    source,
    cut,
    plan,
    isWhole: isPlainDataset(source) && keepsAll(plan, table) && hasOriginal === (sentOriginal(table) !== null),
    footprint: { root, files, reading, hasOriginal, columns, period: hasOriginal ? from.period : period },
    thinned: plan.every === null ? from.thinned : [...from.thinned, plan.every.ms],
    outliers: outliersInPart(from.outliers ?? [], plan),
    hash: toHex(sha256(utf8(JSON.stringify([described, plan.firstRow, plan.endRow, plan.every?.ms, plan.every?.take, hasOriginal])))),
  };
}

/** Returns the plain part that the same cut of the same dataset has made, if it still exists. */
export async function existingPart(openHome: LocalHome, planned: PlannedPart): Promise<DatasetWork | undefined> {
  return (await sameParts(openHome, planned)).find(isPlainDataset);
}

/** Returns all parts that the same cut of the same dataset has made, including those with an inner encryption. */
export async function sameParts(openHome: LocalHome, { source, hash }: PlannedPart): Promise<DatasetWork[]> {
  const parts = await knownParts(openHome);
  const tables = await openHome.tables;
  return (await datasetOverview(openHome)).newestFirst.filter(({ datasetId }) => {
    const part = parts.get(datasetId);
    return part?.sourceId === source.datasetId && part.cut === hash && existsSync(tables.ownFolder(datasetId));
  });
}

/** Runs `work` while no part is being cut. A deletion uses this, so that it cannot miss a new part. */
export const betweenCuts = createKeyedQueue<LocalHome>();

/**
 * Makes the part, unless it exists. If the owner makes the same cut as the program did for an offer, that part becomes the owner's own,
 * and `adoptedAs` is the name that a new part would have had. Works offline. @throws AppError `PART_INVALID`, `DATASET_NAME_TOO_LONG`, `DATASET_DELETED`
 */
export function makePart(
  openHome: LocalHome,
  planned: PlannedPart,
  { name, forOffer = false }: { readonly name?: string | undefined; readonly forOffer?: boolean },
  watch: Watch = {},
): Promise<{ readonly work: DatasetWork; readonly isNew: boolean; readonly adoptedAs?: string }> {
  return betweenCuts(openHome, async () => {
    await requireUndeleted(openHome.documents, planned.source.datasetId);
    const existing = await existingPart(openHome, planned);
    const partName = name ?? (await defaultPartName(openHome, planned, existing?.datasetId));
    const work = newDataset(openHome, planned.source.pseudonymIndex, partName);
    if (existing === undefined) {
      await addPart(openHome, planned, work, { forOffer, outliers: await countOutliers(openHome, planned, watch) }, watch);
      return { work, isNew: true };
    }
    const lineage = await lineageOf(openHome, existing.datasetId);
    if (forOffer || !lineage.part?.forOffer) return { work: existing, isNew: false };
    await saveLineage(openHome, { ...lineage, part: { ...lineage.part, forOffer: false } });
    return { work: existing, isNew: false, adoptedAs: work.name };
  });
}

/** Cuts the part's table, and stores it as the dataset `work`. Call it only inside {@link betweenCuts}. */
export async function addPart(
  openHome: LocalHome,
  { source, cut, footprint, thinned, hash }: PlannedPart,
  work: DatasetWork,
  { forOffer, outliers }: { readonly forOffer: boolean; readonly outliers: ColumnOutliers[] },
  watch: Watch,
): Promise<void> {
  const { datasetId } = work;
  await (await openHome.tables).cut(source.datasetId, datasetId, cut, footprint.hasOriginal, transferOf(openHome, watch));
  const part = { sourceId: source.datasetId, cut: hash, forOffer };
  const lineage: Lineage = { version: 1, datasetId, ...footprint, file: null, beyond: null, thinned, part };
  if ((await lineageOf(openHome, source.datasetId)).isOldImport) lineage.isOldImport = true;
  await addDataset(openHome, work, outliers.length === 0 ? lineage : { ...lineage, outliers });
}

/**
 * Counts the part's outliers, the values that the import treated as missing.
 * The plan has only an estimate, because counting them reads the table.
 */
export async function countOutliers(
  openHome: LocalHome,
  { source, cut, plan, outliers }: PlannedPart,
  { signal }: Watch,
): Promise<ColumnOutliers[]> {
  const options = signal ? { signal } : {};
  const { datasetId } = source;
  const lineage = await lineageOf(openHome, datasetId);
  if (lineage.thinned.length > 0 || outliers.every(({ isExact }) => isExact)) return outliers;
  const tables = await openHome.tables;
  // The plan of a thinned part leaves out blank rows at its ends, and those may be outliers.
  const { every: _, ...unthinned } = cut;
  const rows = plan.every === null ? plan : await tables.cutPlan(datasetId, { ...unthinned, round: [] }, options);
  const inColumns = (lineage.outliers ?? []).filter(({ position }) => plan.columns.some((column) => column.source === position));
  const counted = await outliersInRows(inColumns, rows, (position, { firstRow, endRow }) =>
    tables.emptyCells(datasetId, position, firstRow, endRow, options),
  );
  return outliersInPart(counted, plan);
}

/** Names a part as in `plant, 1h mean (2026-08-05 – 2026-08-14)`. Adds a number if a dataset other than `ownId` has that name. */
export async function defaultPartName(openHome: LocalHome, { source, plan }: PlannedPart, ownId?: Hex): Promise<string> {
  const withoutDays = withoutEnding(source.name).replace(/ \((\d{4}-\d\d-\d\d( – )?)+\)( \d+)?$/, '');
  const few = plan.columns.length <= 2 ? nameByColumns(plan.columns.map(({ column }) => column)) : '';
  const details = [withoutDays, !withoutDays.includes(few) && few, plan.every && `${intervalText(plan.every.ms)} ${plan.every.take}`];
  const name = `${details.filter(Boolean).join(', ').slice(0, 160).toWellFormed()}${plan.period ? ` (${daysOf(plan)})` : ''}`;
  const taken = new Set((await datasets(openHome)).filter(({ datasetId }) => datasetId !== ownId).map((other) => other.name));
  return uniqueNames([...taken, name], ' ').at(-1) as string;
}

/** Names the first and the last day of a part, in the zone of its times. Returns null if it has no times. */
export function daysOf({ columns, period }: Pick<CutPlan, 'columns' | 'period'>): string | null {
  const zone = zoneOf(columns.map(({ column }) => column));
  const dayOf = (ms: number) => new Date(ms + 1000 * (zone?.offsetAt(Math.floor(ms / 1000)) ?? 0)).toJSON().slice(0, 10);
  return period && [...new Set([dayOf(period.firstMs), dayOf(period.lastMs)])].join(' – ');
}

/** Describes the file from which the source dataset was imported. `beyond` lists what that file holds in addition to the offered part. */
export async function originalOf(openHome: LocalHome, { source, plan, footprint }: PlannedPart): Promise<OfferContentsView['original']> {
  const { original, columns, rows } = await (await openHome.tables).document(source.datasetId);
  if (original === null) return null;
  const { beyond } = await lineageOf(openHome, source.datasetId);
  const omittedTitles = columns
    .filter((_, position) => plan.columns.every((column) => column.source !== position))
    .map(({ title }) => title);
  const otherRows = rows - (plan.endRow - plan.firstRow);
  const isRenamed = plan.columns.some(({ source: at, column }) => column.title !== columns[at]?.title);
  const isCoarser = plan.every !== null || plan.columns.some(({ source: at, column }) => column.decimals !== columns[at]?.decimals);
  return {
    name: original.name,
    bytes: original.size,
    isIncluded: footprint.hasOriginal,
    beyond: [
      ...describeBeyond({ beyond: beyond && isRenamed ? { ...beyond, isRenamed } : beyond }, omittedTitles),
      ...(otherRows > 0 ? [say`Rows outside the time range: ${otherRows}.`] : []),
      ...(isCoarser ? [say`The readings before they were rounded or thinned out.`] : []),
    ],
  };
}
