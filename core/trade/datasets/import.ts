/**
 * Imports the files that an owner has chosen, in the app or with a command, as one new dataset. The result includes a report of how the
 * files were read and what was lost. On request, the import's settings are saved as a preset, for later files with the same columns.
 */

import { beyondSentences, withoutOriginal } from '../../dataset/import/beyond-table.ts';
import { acceptedBy, topicsOf } from '../../dataset/import/doubts.ts';
import { unambiguousSpelling } from '../../dataset/units/spelling.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import type { ImportRequest } from '../operations/datasets.ts';
import type { DatasetWork } from '../rules/datasets/dataset-record.ts';
import { importPresets, savePreset } from './import-presets.ts';
import { importWithReport } from './tables.ts';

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
): Promise<{ readonly work: DatasetWork; readonly report: ResponseOf<'dataset.import'>['report'] }> {
  const { path, morePaths = [], name, columns, answers = {}, original = true, pseudonymIndex } = request;
  const files = [path, ...morePaths];
  const units = expectedUnits(request, requirement);
  const choice = { ...(name === undefined ? {} : { name }), pseudonymIndex, answers, units, original, ...chosenColumns(columns) };
  const { work, report } = await importWithReport(openHome, files, choice, watch);

  const tables = await openHome.tables;
  if (request.savePreset !== undefined) {
    const { name, accepted } = request.savePreset;
    const earlier = (await importPresets(openHome.documents)).find((preset) => preset.name === name);
    await savePreset(openHome.documents, {
      name,
      header: await tables.header(files, answers, {}),
      answers: report.answers,
      units: Object.fromEntries([...units, ...Object.entries(answers.units ?? {}).map(([column, { unit }]) => [column, unit])]),
      columns: report.chosen,
      accepted: accepted ?? [...new Set([...acceptedBy(earlier ?? {}), ...topicsOf(report)])],
    });
  }

  const questions = report.questions.map(({ topic: _, ...question }) => question);
  const losses = report.losses.map(({ topic: _, ...loss }) => loss);
  const decisions = original ? report.decisions : report.decisions.map(withoutOriginal);
  const tableColumns = (await tables.document(work.datasetId)).columns.map(({ zone: _, ...column }) => column);
  const beyond = original ? beyondSentences(report.source.beyond) : [];
  return { work, report: { decisions, questions, losses, beyond, columns: tableColumns } };
}

function expectedUnits({ units = {} }: ImportRequest, requirement?: Requirement): ReadonlyMap<string, string> {
  const expected = new Map(Object.entries(units));
  for (const slot of requirement?.slots ?? []) if (slot.kind === 'number') expected.set(slot.asks, unambiguousSpelling(slot.unit));
  return expected;
}

function chosenColumns(columns: ImportRequest['columns']): { picked?: readonly number[]; columns?: readonly string[] } {
  if (columns === null) return {};
  return columns.every((column) => typeof column === 'string') ? { columns } : { picked: columns as readonly number[] };
}
