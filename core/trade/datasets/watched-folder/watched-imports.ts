/**
 * Imports a file from the watched folder (a folder that the program scans for new files) as a dataset, without asking the
 * owner. The import uses a *preset*, the settings that the owner has saved for files with the same columns. The dataset may be published
 * at once, so a doubtful file waits for the owner instead. That happens if no preset fits, the preset leaves a question open,
 * the file repeats rows of an earlier dataset, or it does not fit the preset's decisions.
 */

import { basename, parse } from 'node:path';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { say } from '../../../base/sentence.ts';
import { optionsOfPreset, presetFor } from '../../../dataset/import/preset.ts';
import { repeatsRows } from '../../../dataset/table/repeated-rows.ts';
import type { Table } from '../../../dataset/table/table.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { hashesOfFile } from '../../../platform/tables/import/file-hashes.ts';
import { withTable } from '../../../platform/tables/table-folder.ts';
import { DATASET_NAME_LENGTH_MAX } from '../../rules/datasets/dataset-record.ts';
import { removeDataset } from '../datasets.ts';
import { allDeletions } from '../deletion-records.ts';
import { extendPresets, importPresets } from '../import-presets.ts';
import { lineageOf, lineages } from '../lineage.ts';
import { type FileDataset, fileDatasets, overlapFinder, saveSharedRows } from '../overlaps.ts';
import { importWithReport } from '../tables.ts';
import { inheritTerms } from '../terms-of-use.ts';
import { otherVersionsOf } from '../versions.ts';

export const waitingCodes: readonly ErrorCode[] = ['PRESET_MISSING', 'IMPORT_NEEDS_OWNER', 'IMPORT_REPEATS_ROWS', 'IMPORT_WAS_DELETED'];

type Publish = (datasetId: Hex) => Promise<void>;

export interface FolderFile {
  readonly path: string;
  /** The names of this file and of all files that the folder is known to have had. */
  readonly names: ReadonlySet<string>;
}

/**
 * Imports a file with its preset, and calls `publish`. If a dataset already holds exactly this file, returns that dataset instead.
 * @throws AppError with one of {@link waitingCodes}, or `DATASET_*`
 */
export async function importWatched(
  openHome: TradingHome,
  file: FolderFile,
  publish: Publish,
  { signal, onProgress }: TransferOptions,
): Promise<Hex> {
  const { path } = file;
  const { sha256, contained } = await findContainedDatasets(file, await fileDatasets(openHome), signal);
  const same = contained.find((dataset) => dataset.file.sha256 === sha256 && dataset.file.name === basename(path));
  if (same !== undefined) return same.datasetId;
  if (contained[0] !== undefined) throw repeatedRowsError(contained[0]);
  await requireNoDeletedRows(openHome, file, await fileDatasets(openHome), signal);

  const header = await (await openHome.tables).header(path, {}, signal ? { signal } : {});
  const preset = presetFor(await importPresets(openHome.documents), header);
  if (preset === undefined)
    throw new AppError('PRESET_MISSING', {
      what: say`There is no preset (saved import settings) for files with the columns of ${basename(path)}.`,
      consequence: 'The file is not imported yet.',
      remedy: 'Import one such file by hand, and choose to keep the settings for files with the same columns.',
    });

  const choice = {
    name: parse(path).name.slice(0, DATASET_NAME_LENGTH_MAX).toWellFormed(),
    pseudonymIndex: 0,
    answers: optionsOfPreset(preset),
    needsZone: true,
    accepted: preset.accepted,
    units: new Map(Object.entries(preset.units)),
    ...(preset.columns === null ? {} : { columns: preset.columns }),
  };
  const watch = { ...(signal ? { signal } : {}), ...(onProgress ? { onTransfer: onProgress } : {}) };
  const { work, report } = await importWithReport(openHome, path, choice, watch);
  const { datasetId } = work;

  // An import reads its file several times. If the file grew meanwhile, the table may lack rows that the stored file has.
  if ((await (await openHome.tables).document(datasetId)).original?.sha256 !== sha256) {
    await removeDataset(openHome, datasetId);
    throw new AppError('DATASET_FILE_CHANGED', {
      what: 'The file changed while it was being imported.',
      consequence: 'Nothing was imported.',
      remedy: 'The import starts again when the file has stopped changing.',
    });
  }
  await checkAndPublish(openHome, file, datasetId, publish, signal);
  await extendPresets(openHome.documents, preset.answers, report);
  return datasetId;
}

/** Finishes an import that began at `sinceMs` and was interrupted. Does nothing unless the import produced a dataset. */
export async function resumeWatched(
  openHome: TradingHome,
  file: FolderFile,
  sinceMs: number,
  publish: Publish,
  signal: AbortSignal,
): Promise<Hex | undefined> {
  const made = newestWithSameName(file, await fileDatasets(openHome));
  if (made === undefined || made.createdAtMs < sinceMs) return undefined;
  if (made.state === 'imported') await checkAndPublish(openHome, file, made.datasetId, publish, signal);
  return made.datasetId;
}

/**
 * Treats a dataset that the owner imported by hand as if the watcher had imported it.
 * Returns the name of the dataset whose rows it repeats, if any.
 */
export function adoptWatched(openHome: TradingHome, file: FolderFile, datasetId: Hex, signal: AbortSignal): Promise<string | undefined> {
  return removingIfCancelled(openHome, datasetId, signal, adopt(openHome, file, datasetId, signal));
}

/** Removes a new dataset if its check for repeated rows is cancelled. Unchecked, it could be sold despite an exclusive sale of its rows. */
async function removingIfCancelled<Result>(
  openHome: TradingHome,
  datasetId: Hex,
  signal: AbortSignal | undefined,
  check: Promise<Result>,
): Promise<Result> {
  try {
    return await check;
  } catch (error) {
    if (signal?.aborted) await removeDataset(openHome, datasetId);
    throw error;
  }
}

async function adopt(openHome: LocalHome, file: FolderFile, datasetId: Hex, signal: AbortSignal): Promise<string | undefined> {
  const { made, others } = await findDatasetAndOthers(openHome, datasetId);
  // A new version has the terms of the version before.
  if ((await otherVersionsOf(openHome, datasetId)).length === 0)
    await inheritTerms(openHome, datasetId, predecessorsOf(made, file, others));
  const earlier =
    (await findContainedDatasets(file, others, signal)).contained[0] ??
    (await repeatedBy(openHome, made, newestWithSameName(file, others), signal));
  if (earlier === undefined) return undefined;
  const related = (await overlapFinder(openHome))(await lineageOf(openHome, earlier.datasetId)).yes;
  const shared = [earlier];
  for (const other of others)
    if (other !== earlier && related.includes(other.datasetId) && (await repeatedBy(openHome, made, other, signal))) shared.push(other);
  await saveSharedRows(openHome, made, shared);
  return earlier.name;
}

async function checkAndPublish(openHome: TradingHome, file: FolderFile, datasetId: Hex, publish: Publish, signal: AbortSignal | undefined) {
  const { made, others } = await findDatasetAndOthers(openHome, datasetId);
  const checking = repeatedBy(openHome, made, newestWithSameName(file, others), signal);
  const earlier = await removingIfCancelled(openHome, datasetId, signal, checking);
  if (earlier !== undefined) {
    await removeDataset(openHome, datasetId);
    throw repeatedRowsError(earlier);
  }
  await inheritTerms(openHome, datasetId, predecessorsOf(made, file, others));
  await publish(datasetId);
}

async function findDatasetAndOthers(openHome: LocalHome, datasetId: Hex): Promise<{ made: FileDataset; others: FileDataset[] }> {
  const all = await fileDatasets(openHome);
  const made = all.find((dataset) => dataset.datasetId === datasetId) as FileDataset;
  return { made, others: all.filter((dataset) => dataset !== made) };
}

function newestWithSameName({ path }: FolderFile, datasets: readonly FileDataset[]): FileDataset | undefined {
  return datasets.find(({ file }) => file.name === basename(path));
}

/** Finds the folder's datasets whose whole file is the beginning of this file. Such a file has grown, or was renamed or copied. */
async function findContainedDatasets({ path, names }: FolderFile, datasets: readonly FileDataset[], signal?: AbortSignal) {
  const ofFolder = datasets.filter(({ file }) => names.has(file.name));
  const sizes = ofFolder.map(({ file }) => file.size);
  const { sha256, beginnings } = await hashesOfFile(path, sizes, signal);
  return { sha256, contained: ofFolder.filter(({ file }) => beginnings.has(file.sha256)) };
}

/** Returns `earlier` if `made` repeats its rows. This also detects a workbook that has grown, and an export of the last few days. */
async function repeatedBy(
  openHome: LocalHome,
  made: FileDataset,
  earlier: FileDataset | undefined,
  signal: AbortSignal | undefined,
): Promise<FileDataset | undefined> {
  if (earlier === undefined) return undefined;
  const tables = await openHome.tables;
  const repeatsEarlier = (table: Table) => withTable(tables.ownFiles(earlier.datasetId), (other) => repeatsRows(table, other), signal);
  return (await withTable(tables.ownFiles(made.datasetId), repeatsEarlier, signal)) ? earlier : undefined;
}

/**
 * Lists the datasets from which a new one can inherit its terms of use, best match first.
 * All have a column in common with it: first those of the same file name, then those of the folder, then any with exactly the same columns.
 */
function predecessorsOf({ titles }: FileDataset, { path, names }: FolderFile, others: readonly FileDataset[]): Hex[] {
  const related = others.filter((other) => other.titles.some((title) => titles.includes(title)));
  return [
    ...related.filter(({ file }) => file.name === basename(path)),
    ...related.filter(({ file }) => names.has(file.name)),
    ...related.filter((other) => other.titles.join('\n') === titles.join('\n')),
  ].map(({ datasetId }) => datasetId);
}

function repeatedRowsError({ name }: FileDataset): AppError {
  return new AppError('IMPORT_REPEATS_ROWS', {
    what: say`This file has rows that the dataset "${name}" has too.`,
    consequence: 'Its new rows, if any, are not imported yet.',
    remedy:
      'When the file is complete, import it by hand. The two datasets then have rows in common, so an exclusive sale of one also applies to the other.',
  });
}

/**
 * Refuses a file that starts with the content of a deleted dataset's file, because that file may have grown, or been copied or renamed.
 * The deleted rows themselves cannot be compared, so any file with the same name is refused too, until the owner imports such a file by
 * hand. `names` are the names of the folder's files.
 * @throws AppError `IMPORT_WAS_DELETED`
 */
async function requireNoDeletedRows(
  openHome: LocalHome,
  { path, names }: { readonly path: string; readonly names: ReadonlySet<string> },
  datasets: readonly FileDataset[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const known = await lineages(openHome);
  const deleted = (await allDeletions(openHome)).flatMap((deletion) => {
    const { file, part } = known.get(deletion.datasetId) ?? {};
    return file && part === null && names.has(file.name) ? { ...deletion, file } : [];
  });
  if (deleted.length === 0) return;

  const name = basename(path);
  const importedAtMs = datasets.find(({ file }) => file.name === name)?.createdAtMs ?? 0;
  const sizes = deleted.map(({ file }) => file.size);
  const { beginnings } = await hashesOfFile(path, sizes, signal);
  const found = deleted.find(({ file, askedAtMs }) => beginnings.has(file.sha256) || (file.name === name && askedAtMs > importedAtMs));
  if (found === undefined) return;
  throw new AppError('IMPORT_WAS_DELETED', {
    what: say`This file may have rows of the dataset "${found.name}", which you have deleted.`,
    consequence: 'The file is not imported yet.',
    remedy: 'If you want its rows, import it by hand.',
  });
}
