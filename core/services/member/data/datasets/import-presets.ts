/** Stores import presets. A preset holds the user's import settings, for reuse on files with the same columns. */

import { z } from 'zod';
import { AppError } from '../../../../base/app-error.ts';
import { say } from '../../../../base/sentence.ts';
import { importOptionsSchema } from '../../../../dataset/import/options.ts';
import type { Preset } from '../../../../dataset/import/preset.ts';
import { type Documents, singleDocument } from '../../../../sharing/documents.ts';

const presetName = z.string().min(1).max(200);

const presetShape = z.strictObject({
  name: presetName,
  header: z.array(z.string()),
  answers: importOptionsSchema,
  units: z.record(z.string(), z.string()),
  columns: z.array(z.string()).nullable(),
  accepted: z.array(z.string()).exactOptional(),
}) satisfies z.ZodType<Preset>;
const documentShape = z.strictObject({ version: z.literal(1), presets: z.array(presetShape) });
const presetsDocument = singleDocument('import-presets', documentShape);

export function isPresetName(text: string): boolean {
  return presetName.safeParse(text).success;
}

/** Lists all presets, oldest first. */
export async function importPresets(documents: Documents): Promise<readonly Preset[]> {
  return (await documents.load(presetsDocument))?.presets ?? [];
}

/** @throws AppError `PRESET_UNKNOWN` */
export function presetNamed(presets: readonly Preset[], name: string): Preset {
  const found = presets.find((preset) => preset.name === name);
  if (found !== undefined) return found;
  throw new AppError(
    'PRESET_UNKNOWN',
    {
      what: say`There is no preset "${name}" in this home.`,
      consequence: 'Nothing was done.',
      remedy: 'Look at the list of presets, and check the name.',
    },
    { data: { name } },
  );
}

/** Saves a preset, replacing any preset with the same name. */
export async function savePreset(documents: Documents, preset: Preset): Promise<void> {
  await save(documents, [...(await others(documents, preset.name)), preset]);
}

/** @throws AppError `PRESET_UNKNOWN` */
export async function removePreset(documents: Documents, name: string): Promise<void> {
  presetNamed(await importPresets(documents), name);
  await save(documents, await others(documents, name));
}

async function others(documents: Documents, name: string): Promise<readonly Preset[]> {
  return (await importPresets(documents)).filter((preset) => preset.name !== name);
}

function save(documents: Documents, presets: readonly Preset[]): Promise<void> {
  return documents.save(presetsDocument, { version: 1, presets: [...presets] as z.infer<typeof presetShape>[] });
}
