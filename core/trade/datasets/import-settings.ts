/** Stores the settings with which each dataset was imported, so the files of its next version are read in the same way. */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { topicsOf } from '../../dataset/import/doubts.ts';
import type { Preset } from '../../dataset/import/preset.ts';
import { keyOf } from '../../dataset/import/topics.ts';
import { type Documents, documentFamily } from '../../platform/rules/documents/documents.ts';
import type { ImportChoices, ImportReport } from '../../platform/tables/home-tables.ts';
import type { Lineage } from '../rules/datasets/lineage.ts';
import { presetSchema } from './import-presets.ts';

const storedSchema = z.strictObject({
  version: z.literal(1),
  datasetId: hexOfLength(32),
  /** The SHA-256 of the files that this dataset was read from. A version's lineage also lists those of earlier versions. */
  files: z.array(hexOfLength(32)).readonly(),
  settings: presetSchema.omit({ name: true }),
});
export const importSettingsDocument = documentFamily('import-settings-', storedSchema);

/** Returns the units that an import was given, by column name, in the form that a preset keeps. */
export function unitsForLater({ units, answers = {} }: ImportChoices): Preset['units'] {
  return Object.fromEntries([...units, ...Object.entries(answers.units ?? {}).map(([column, { unit }]) => [column, unit])]);
}

export function settingsOf(choices: ImportChoices, report: ImportReport): z.input<typeof storedSchema>['settings'] {
  // A new version may have other columns. The update compares them with the stored table.
  const { columns: _, ...decided } = report.answers.decided ?? {};
  return {
    header: [...report.header],
    answers: { ...report.answers, decided },
    units: unitsForLater(choices),
    columns: report.chosen && [...report.chosen],
    accepted: topicsOf(report, choices.accepted),
  };
}

/** Whether overlapping files became separate sensors, because the owner chose that or accepted the suggestion. */
export async function hasFileForEachSensor(documents: Documents, datasetId: Hex): Promise<boolean> {
  const { answers, accepted = [] } = (await documents.load(importSettingsDocument(datasetId)))?.settings ?? {};
  return answers?.overlap === 'sensors' || accepted.includes(keyOf(['overlap', 'sensors']));
}

/** Adds what the settings of an import show about its original file: corrected readings, and the earlier names of columns. */
export function withHiddenChanges(lineage: Lineage, { answers, accepted = [] }: Pick<Preset, 'answers' | 'accepted'>): Lineage {
  if (lineage.beyond === null) return lineage;
  const beyond = { ...lineage.beyond };
  // A replacement inherits the option, but a correction needs several files, which are kept in a ZIP archive.
  const corrects = answers.overlap === 'correction' || accepted.includes(keyOf(['overlap', 'correction']));
  if (corrects && /\.zip$/i.test(lineage.file?.name ?? '')) beyond.isCorrected = true;
  if (Object.keys({ ...answers.names, ...answers.matches }).length > 0) beyond.isRenamed = true;
  return { ...lineage, beyond };
}
