/** Stores import presets. A preset holds the user's import settings, for reuse on files with the same columns. */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { importOptionsSchema } from '../../dataset/import/options.ts';
import { type Preset, withAcceptedCodes, withSeriesRules } from '../../dataset/import/preset.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';

const presetName = z.string().min(1).max(200);

export const presetSchema = z.strictObject({
  name: presetName,
  header: z.array(z.string()),
  answers: importOptionsSchema,
  units: z.record(z.string(), z.string()),
  columns: z.array(z.string()).nullable(),
  accepted: z.array(z.string()).exactOptional(),
}) satisfies z.ZodType<Preset>;
const presetsDocument = singleDocument('import-presets', z.strictObject({ version: z.literal(1), presets: z.array(presetSchema) }));

export function isPresetName(text: string): boolean {
  return presetName.safeParse(text).success;
}

/** Lists all presets, oldest first. */
export async function importPresets(documents: Documents): Promise<readonly Preset[]> {
  return (await storedPresets(documents)).map((preset) => withSeriesRules(withAcceptedCodes(preset), true));
}

async function storedPresets(documents: Documents): Promise<readonly Preset[]> {
  return (await documents.load(presetsDocument))?.presets ?? [];
}

/** @throws AppError `PRESET_UNKNOWN` */
export function requirePreset(presets: readonly Preset[], name: string): Preset {
  const found = presets.find((preset) => preset.name === name);
  if (found !== undefined) return found;
  const what = say`There is no preset "${name}" in this home.`;
  const remedy = 'Look at the list of presets, and check the name.';
  throw new AppError('PRESET_UNKNOWN', { what, consequence: 'Nothing was done.', remedy }, { data: { name } });
}

/** Saves a preset, replacing any preset with the same name. */
export function savePreset(documents: Documents, preset: Preset): Promise<void> {
  return replacePreset(documents, preset.name, [withSeriesRules(preset, false)]);
}

/** @throws AppError `PRESET_UNKNOWN` */
export async function removePreset(documents: Documents, name: string): Promise<void> {
  requirePreset(await importPresets(documents), name);
  await replacePreset(documents, name, []);
}

async function replacePreset(documents: Documents, name: string, added: readonly Preset[]): Promise<void> {
  const others = (await storedPresets(documents)).filter((preset) => preset.name !== name);
  await documents.save(presetsDocument, { version: 1, presets: [...others, ...added] as z.infer<typeof presetSchema>[] });
}
