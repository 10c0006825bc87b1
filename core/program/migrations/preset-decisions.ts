/**
 * Up to 0.7.0, presets and import settings named the rules of detection by which they read a file. This step converts them.
 * A preset does not hold its file, so it gets the columns and the notation of the newest dataset that it has probably made.
 * A later file that today's rules read in another way then does not fit, and waits for the owner.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { hexIdsIn } from '../../platform/rules/documents/documents.ts';
import { HomeFolders } from '../../platform/tables/home-folders.ts';
import { type KeyedFolder, readNote } from '../../platform/tables/keyed-folder.ts';
import { importSettingsDocument, oldPresetShape, presetsDocument, upgradePreset } from '../../trade/datasets/import-presets.ts';
import { datasetDocument, lineageDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { loadUnlessDamaged, type MigrationContext, readTableUnlessDamaged } from './step.ts';

const withHeader = oldPresetShape.extend({ header: z.array(z.string()) });
type Stored = z.infer<typeof withHeader>;
const oldPresets = { ...presetsDocument, schema: z.looseObject({ presets: z.array(withHeader) }) };
const oldSettings = (id: Hex) => ({ ...importSettingsDocument(id), schema: z.looseObject({ settings: withHeader }) });
const notationShape = z.object({
  header: z.array(z.string()),
  order: z.string().optional(),
  decimals: z.object({ mark: z.string(), exceptIn: z.array(z.string()) }).optional(),
});

export async function migrate(context: MigrationContext): Promise<void> {
  const { documents, store } = context;
  const folders = new HomeFolders(store.folder, (name) => store.folderKey(name));
  // The presets come first, because they are compared with the settings in their old form.
  const stored = await loadUnlessDamaged(context, oldPresets);
  if (stored !== undefined) {
    const ids = await importedDatasets(context);
    const presets = [];
    for (const preset of stored.presets) presets.push(upgradePreset(preset, await knownAbout(context, folders, preset, ids)));
    await documents.save(oldPresets, { ...stored, presets: presets as Stored[] });
  }
  for (const id of await hexIdsIn(documents, importSettingsDocument)) {
    const old = await loadUnlessDamaged(context, oldSettings(id));
    if (old === undefined || 'decided' in old.settings.answers) continue;
    const settings = upgradePreset(old.settings, notationIn(folders.ownFiles(id)).decided) as Stored;
    if (settings.answers.zone === undefined) settings.answers.defaultsToUtc = true;
    await documents.save(oldSettings(id), { ...old, settings });
  }
}

/** Lists the datasets that are neither parts nor periods of a feed, newest first. */
async function importedDatasets(context: MigrationContext): Promise<Hex[]> {
  const found = [];
  for (const id of await hexIdsIn(context.documents, datasetDocument)) {
    const work = await loadUnlessDamaged(context, datasetDocument(id));
    if (work !== undefined && !work.ofFeed && !(await loadUnlessDamaged(context, lineageDocument(id)))?.part) found.push(work);
  }
  return found.sort((left, right) => right.createdAtMs - left.createdAtMs).map(({ datasetId }) => datasetId);
}

function notationIn(folder: KeyedFolder) {
  const { header, order, decimals } = notationShape.safeParse(tryParseJson(readNote(folder, 'notation.json'))).data ?? {};
  return {
    header,
    decided: { ...(order && { dateOrder: order }), ...(decimals && { decimalMark: decimals.mark, otherMarkIn: decimals.exceptIn }) },
  };
}

/** Takes each decision from the newest dataset that shows it. */
async function knownAbout(context: MigrationContext, folders: HomeFolders, preset: Stored, ids: readonly Hex[]): Promise<object> {
  const choicesOf = (stored: Stored) => {
    const { decided: _decided, defaultsToUtc: _utc, readings = [], missing = [], ...chosen } = upgradePreset(stored).answers;
    return [chosen, readings, missing, stored.columns, stored.units];
  };
  let known = {};
  for (const id of ids) {
    const folder = folders.ownFiles(id);
    const settings = (await loadUnlessDamaged(context, oldSettings(id)))?.settings;
    const { header = settings?.header, decided } = notationIn(folder);
    if (header !== undefined && !isDeepStrictEqual(header, preset.header)) continue;
    const table = await readTableUnlessDamaged(context, folder);
    const columns = (table?.columns ?? [])
      .filter(({ kind, unit }) => kind !== 'time' && unit !== 's{since1970}')
      // A table does not tell a column of texts from an empty one.
      .map(({ kind, title, unit }) => (kind === 'number' ? { title, unit, kind } : { title, unit }));
    // The oldest datasets have no stored header.
    if (columns.length === 0 || (header === undefined && !columns.every(({ title }) => preset.header.includes(title)))) continue;
    const hasSameChoices = settings === undefined || isDeepStrictEqual(choicesOf(settings), choicesOf(preset));
    known = { ...decided, ...(hasSameChoices && { columns }), ...known };
  }
  return known;
}
