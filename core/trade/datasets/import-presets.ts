/** Stores presets, and exchanges them as files. A preset holds the user's import settings, for reuse on files with the same columns. */

import { writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { tryParseJson } from '../../base/json.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { type ImportOptions, importOptionsSchema, withOptions } from '../../dataset/import/options.ts';
import type { Preset } from '../../dataset/import/preset.ts';
import { line } from '../../platform/operations/shapes.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { notWritten } from '../../platform/tables/copy-to-new-file.ts';
import type { ImportReport } from '../../platform/tables/home-tables.ts';
import { presetName, requirePreset } from '../operations/datasets.ts';
import { oldPresetShape, upgradePreset } from './old-presets.ts';

export const presetSchema = z.strictObject({
  name: presetName,
  header: z.array(z.string()),
  answers: importOptionsSchema,
  units: z.record(z.string(), z.string()),
  columns: z.array(z.string()).nullable(),
  accepted: z.array(z.string()).exactOptional(),
}) satisfies z.ZodType<Preset>;
export const presetsDocument = singleDocument('import-presets', z.strictObject({ version: z.literal(1), presets: z.array(presetSchema) }));
const fileHead = { format: 'vouchsafe-preset', version: 1 } as const;
const presetFile = presetSchema.extend({ format: z.literal(fileHead.format), version: z.literal(1), name: line(200).trim().min(1) });

/** Lists all presets, oldest first. */
export async function importPresets(documents: Documents): Promise<readonly Preset[]> {
  return (await documents.load(presetsDocument))?.presets ?? [];
}

/** Saves a preset, replacing any preset with the same name. */
export async function savePreset(documents: Documents, preset: Preset): Promise<void> {
  await saveAll(documents, [...(await importPresets(documents)).filter(({ name }) => name !== preset.name), preset]);
}

/**
 * Adds what a file has newly shown, such as its order of dates, to the presets that have read it with the options `given`.
 * A file that did not fit, or that needed further options, changes no preset.
 */
export async function extendPresets(documents: Documents, given: ImportOptions, report: ImportReport): Promise<void> {
  const { decided } = report.answers;
  if (decided === undefined || report.questions.some(({ topic }) => topic[0] === 'misfit')) return;
  const hasRead = ({ header, answers }: Preset) =>
    isDeepStrictEqual(header, report.header) && isDeepStrictEqual(withOptions(answers, {}), withOptions(given, {}));
  const stored = await importPresets(documents);
  const extended = stored.map((preset) => (hasRead(preset) ? { ...preset, answers: { ...preset.answers, decided } } : preset));
  if (!isDeepStrictEqual(extended, stored)) await saveAll(documents, extended);
}

/** @throws AppError `PRESET_UNKNOWN` */
export async function removePreset(documents: Documents, name: string): Promise<void> {
  const presets = await importPresets(documents);
  await saveAll(documents, presets.toSpliced(presets.indexOf(requirePreset(presets, name)), 1));
}

/** @throws AppError `PRESET_UNKNOWN`, `FILE_EXISTS`, `FILE_NOT_WRITABLE` */
export async function savePresetFile(documents: Documents, name: string, path: string, keepsExisting = false): Promise<void> {
  const text = JSON.stringify({ ...fileHead, ...requirePreset(await importPresets(documents), name) }, null, 2);
  await writeFile(path, `${text}\n`, { flag: keepsExisting ? 'wx' : 'w' }).catch((cause) => Promise.reject(notWritten(path, cause)));
}

/** Returns the name. No preset is replaced, because a source may use it. @throws AppError `FILE_*`, `PRESET_FILE_REFUSED` */
export async function loadPresetFile(documents: Documents, path: string): Promise<string> {
  const old = oldPresetShape.safeParse(tryParseJson(await textFile(path, say`the preset`))).data;
  const read = presetFile.safeParse(old && upgradePreset(old));
  const refusal = (what: Sentence, remedy: Sentence) =>
    new AppError('PRESET_FILE_REFUSED', { what, consequence: 'Nothing was done.', remedy });
  if (!read.success)
    throw refusal(say`The file is not a valid preset.`, say`Ask for the file again. If a newer Vouchsafe has saved it, update Vouchsafe.`);
  const { format: _, version: __, ...preset } = read.data;
  if ((await importPresets(documents)).some(({ name }) => name === preset.name))
    throw refusal(say`You already have a preset "${preset.name}".`, say`Remove that preset first, or change the name in the file.`);
  await savePreset(documents, preset);
  return preset.name;
}

function saveAll(documents: Documents, presets: readonly Preset[]): Promise<void> {
  return documents.save(presetsDocument, { version: 1, presets: presets as z.infer<typeof presetSchema>[] });
}
