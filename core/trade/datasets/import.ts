/**
 * Imports the files that an owner has chosen, in the app or with a command, as a new dataset or as a new version of one. The result
 * includes a report of how the files were read and what was lost. On request, the import's settings are saved as a preset, for later files
 * with the same columns.
 */

import type { Hex } from '../../base/bytes.ts';
import { topicsOf } from '../../dataset/import/doubts.ts';
import { withoutEnding } from '../../dataset/import/formats/file-names.ts';
import { presetFor } from '../../dataset/import/preset.ts';
import { unambiguousSpelling } from '../../dataset/units/spelling.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { describeDoubts } from '../../platform/operations/import-doubts.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import type { FileIdentity, ImportChoices, ImportedTable } from '../../platform/tables/home-tables.ts';
import type { Inputs } from '../../platform/tables/import/input-file.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import { type ImportRequest, type SimilarDataset, similarDataset } from '../operations/datasets.ts';
import type { DatasetWork, Lineage } from '../rules/datasets/dataset-record.ts';
import { isNewest, proposedMode } from '../rules/datasets/versions.ts';
import { extendPresets, importPresets, importSettingsDocument, savePreset, unitsForLater } from './import-presets.ts';
import { lineages } from './lineage.ts';
import { type FileDataset, fileDatasets } from './overlaps.ts';
import { importWithReport } from './tables.ts';
import { continuesHistory, updateDataset, updateRefusal, withNextVersion } from './updates.ts';
import { histories, type PendingVersion } from './versions.ts';

type ImportResponse = Pick<ResponseOf<'dataset.import'>, 'report' | 'changes' | 'similar'>;

/**
 * Imports the files, and works offline.
 * If the import is for a buyer's request, columns without a unit get the unit that `requirement` asks for under their title.
 * @throws AppError `DATASET_*`
 */
export async function importDataset(
  openHome: LocalHome,
  request: ImportRequest,
  watch: Watch,
  requirement?: Requirement,
  beforeNewVersion?: (pending: PendingVersion) => Promise<void>,
): Promise<ImportResponse & { readonly work: DatasetWork }> {
  const { name, pseudonymIndex, update } = request;
  const files = filesOf(request);
  const choices = choicesOf(request, requirement);
  const updated = update && (await updateDataset(openHome, { files, choices, update }, watch, beforeNewVersion));
  const imported = updated ?? (await importWithReport(openHome, files, { ...choices, ...(name && { name }), pseudonymIndex }, watch));
  const { work, report } = imported;

  await extendPresets(openHome.documents, request.answers ?? {}, report);
  if (request.savePreset !== undefined) {
    const { name } = request.savePreset;
    const earlier = (await importPresets(openHome.documents)).find((preset) => preset.name === name);
    await savePreset(openHome.documents, {
      name,
      header: await (await openHome.tables).header(files, request.answers ?? {}, {}),
      answers: report.answers,
      units: unitsForLater(choices),
      columns: report.chosen,
      accepted: topicsOf(report, [...(earlier?.accepted ?? []), ...(choices.accepted ?? [])]),
    });
  }

  if (updated !== undefined) return { work, report: describeImport(imported), changes: updated.changes };
  const identity = { name: report.source.file.name, hashes: report.source.files, header: report.header };
  return { work, report: describeImport(imported), similar: (await similarFinder(openHome, work.datasetId))(identity) };
}

/** Works out what a new version would add and change, and stores nothing. @throws AppError `DATASET_*` */
export async function previewImport(
  openHome: LocalHome,
  request: RequestOf<'dataset.previewUpdate'>,
  watch: Watch,
): Promise<Omit<ResponseOf<'dataset.previewUpdate'>, 'exclusiveSale'> & { readonly isCorrection: boolean }> {
  const choices = choicesOf({ ...request, acceptsAssumed: true, original: false });
  const next = { files: filesOf(request), choices, update: request.update };
  return withNextVersion(openHome, next, watch, async (imported, earlier) => {
    const isCorrection = !continuesHistory((await histories(openHome))(earlier.datasetId), imported);
    return { changes: imported.changes, report: describeImport(imported), doubts: describeDoubts(imported.report), isCorrection };
  });
}

/** Compares the files alone with the dataset, and proposes how to update it. Stores nothing. @throws AppError `DATASET_*` */
export function proposeUpdate(
  openHome: LocalHome,
  request: RequestOf<'dataset.proposeUpdate'>,
  watch: Watch,
): Promise<ResponseOf<'dataset.proposeUpdate'>> {
  const update = { datasetId: request.datasetId, mode: 'replace' } as const;
  const next = { files: filesOf(request), choices: choicesOf({ ...request, acceptsAssumed: true, original: false }), update };
  return withNextVersion(openHome, next, watch, async (imported, earlier) => {
    const mode = proposedMode(imported);
    const isPossible = (await updateRefusal(openHome, earlier, mode)) === null;
    return { mode: isPossible ? mode : 'replace', common: imported.common };
  });
}

type FileChoices = Omit<ImportRequest, 'pseudonymIndex'>;

function filesOf({ path, morePaths = [] }: FileChoices): Inputs {
  return [path, ...morePaths];
}

function choicesOf(request: FileChoices, requirement?: Requirement): ImportChoices {
  const { columns, original, update, accepted, acceptsAssumed, needsZone } = request;
  const answers = { ...request.answers, ...(update?.mode === 'correct' && ({ overlap: 'correction' } as const)) };
  const units = expectedUnits(request, requirement);
  return { answers, units, accepted, acceptsAssumed, needsZone, ...(original !== undefined && { original }), ...chosenColumns(columns) };
}

function describeImport({ report, columns }: ImportedTable): ImportResponse['report'] {
  return {
    decisions: report.decisions,
    questions: report.questions.map(({ topic: _, ...question }) => question),
    losses: report.losses.map(({ topic: _, needsAnswer: __, ...loss }) => loss),
    columns: columns.map(({ zone: _, ...column }) => column),
  };
}

function expectedUnits({ units = {} }: FileChoices, requirement?: Requirement): ReadonlyMap<string, string> {
  const expected = new Map(Object.entries(units));
  for (const slot of requirement?.slots ?? []) if (slot.kind === 'number') expected.set(slot.asks, unambiguousSpelling(slot.unit));
  return expected;
}

function chosenColumns(columns: ImportRequest['columns']): { picked?: readonly number[]; columns?: readonly string[] } {
  if (columns === null) return {};
  return columns.every((column) => typeof column === 'string') ? { columns } : { picked: columns as readonly number[] };
}

const SIMILAR_MAX = 5;

/**
 * Returns a function that lists the datasets that a file repeats, continues or corrects, so the owner imports no second one by mistake.
 * It lists at most one version of each dataset, and never `except`.
 */
export async function similarFinder(openHome: LocalHome, except?: Hex): Promise<(file: FileIdentity) => SimilarDataset[]> {
  const candidates = (await fileDatasets(openHome)).filter(({ datasetId }) => datasetId !== except);
  const known = await lineages(openHome);
  const historyOf = await histories(openHome);
  const stored = new Map((await openHome.records(importSettingsDocument)).map((each) => [each.datasetId, each]));

  function reasonOf(dataset: FileDataset, { name, hashes, header }: FileIdentity): SimilarDataset['reason'] | undefined {
    const { datasetId, titles } = dataset;
    const lineage = known.get(datasetId) as Lineage;
    const { files, settings } = stored.get(datasetId) ?? { files: lineage.files };
    if (hashes.some((hash) => files.includes(hash))) return 'file';
    if (dataset.archived || !isNewest(historyOf, datasetId)) return undefined;
    if ([dataset.name, dataset.file.name].some((each) => withoutEnding(each) === withoutEnding(name))) return 'name';
    // A dataset of an earlier release has no stored header, so its titles are compared.
    if (settings === undefined)
      return header.length === lineage.columns.length && titles.every((title) => header.includes(title)) ? 'columns' : undefined;
    return presetFor([{ name, ...settings }], header) && 'columns';
  }

  return (file) => {
    const byReason = Map.groupBy(candidates, (dataset) => reasonOf(dataset, file));
    const found = new Map<Hex, SimilarDataset>();
    for (const reason of similarDataset.shape.reason.options)
      for (const { datasetId, name } of byReason.get(reason) ?? []) {
        const { firstId } = historyOf(datasetId);
        if (!found.has(firstId)) found.set(firstId, { datasetId, name, reason });
      }
    return [...found.values()].slice(0, SIMILAR_MAX);
  };
}
