/** Stores the settings of each import, and presets. A preset holds such settings for reuse on files with the same columns. */

import { writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { tryParseJson } from '../../base/json.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { topicsOf } from '../../dataset/import/doubts.ts';
import { type ImportOptions, importOptionsSchema, withOptions } from '../../dataset/import/options.ts';
import { optionsOfPreset, type Preset } from '../../dataset/import/preset.ts';
import { keyOf } from '../../dataset/import/topics.ts';
import { line } from '../../platform/operations/shapes.ts';
import { type Documents, documentFamily, singleDocument } from '../../platform/rules/documents/documents.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { notWritten } from '../../platform/tables/copy-to-new-file.ts';
import type { ImportChoices, ImportReport } from '../../platform/tables/home-tables.ts';
import { presetName, requirePreset } from '../operations/datasets.ts';
import type { Lineage } from '../rules/datasets/dataset-record.ts';

const presetSchema = z.strictObject({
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
  const reused = (answers: ImportOptions) => withOptions(optionsOfPreset({ answers }), {});
  const hasRead = ({ header, answers }: Preset) =>
    isDeepStrictEqual(header, report.header) && isDeepStrictEqual(reused(answers), reused(given));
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

// A preset of Vouchsafe 0.7.0 or earlier stored rules of detection instead of decisions.
// Its conversion is not among the migrations, because a preset file of that age can be loaded at any time.

/** The fields that the conversion reads. The caller checks the result with today's schema. */
export const oldPresetShape = z.looseObject({
  answers: z.looseObject({ badUnknowns: z.array(z.string()).optional(), codes: z.record(z.string(), z.string()).optional() }),
  accepted: z.array(z.string()).optional(),
});
type OldPreset = z.infer<typeof oldPresetShape>;

const oldOptions = ['legacyDetection', 'legacySeries', 'earlierRules', 'badUnknowns', 'largestTable', 'acceptsNewTimes', 'knownSentinels'];

/** Version 0.1.0 stored the text of a question or loss instead of its topic. The groups are the topic's subjects. */
const sentences: Readonly<Record<string, RegExp>> = {
  encoding: /^The file does not name its encoding\./,
  sheet: /^Which sheet holds the data\?$/,
  'side-by-side': /^The file seems to hold tables side by side/,
  header: /^Line (\d+) \("(.*)"\) looks different from the rows below it\./,
  'untimed-rows': /^The rows between the header and line (\d+) have no time\./,
  'missing-number': /^Does "(.*)" stand for a missing number\?$/,
  'missing-text': /^Does "(.*)" stand for a missing value in a column of texts\?$/,
  sentinel: /^Is (\S+) a reading\? It is far from all other values/,
  'mixed-column': /^The column "(.*)" holds numbers, but cannot be read as numbers alone\./,
  'mixed-columns': /^Many columns hold numbers, but/,
  'no-numbers': /^No column holds numbers, although/,
  'time-column': /^Which column says when the values of a row were measured\?$/,
  zone: /^In which time zone are the times\?$/,
  'chosen-zone': /^The time zone "(.*)" has more than one meaning\./,
  'stated-zone': /^The file gives its time zone as "(.*)"\. Which zone is meant\?$/,
  'partial-unit': /^Only some cells of "(.*)" have the unit (.*)\. Are the other numbers/,
  'too-large': /^The column "\{0\}" is stored as text, because .*\n(.*)$/,
  'rounded-to-places': /^The column "\{0\}" is rounded to \{1\} decimal places.*\n(.*)$/,
  'rounded-to-steps': /^The column "\{0\}" is rounded to steps.*\n(.*)$/,
  'rounded-times': /^The times in "\{0\}" are rounded to steps.*\n(.*)$/,
};

/** Returns the topic of a stored key. A sentence without a pattern above gives nothing, so its question is asked once more. */
function topicsIn(key: string): [string, ...string[]][] {
  const parts = z.tuple([z.string()], z.string()).safeParse(tryParseJson(key)).data;
  if (parts !== undefined && !parts[0].includes(' ')) return [parts];
  // A loss was stored as its template and the name of its column.
  const text = parts?.join('\n') ?? key;
  return Object.entries(sentences).flatMap(([kind, pattern]) => {
    const found = pattern.exec(text);
    return found === null ? [] : [[kind, ...found.slice(1)]];
  });
}

/**
 * Returns the preset in today's form. `known` holds the decisions that earlier datasets show. A preset that has decisions is unchanged.
 * Times without a zone stay UTC if the preset had accepted that. One without accepted topics was saved from a form that showed UTC.
 */
export function upgradePreset(preset: OldPreset, known: object = {}): OldPreset {
  if ('decided' in preset.answers) return preset;
  const topics = (preset.accepted ?? [keyOf(['zone'])]).flatMap(topicsIn);
  const has = (wanted: string) => topics.some(([kind]) => kind === wanted);
  const answers = Object.fromEntries(Object.entries(preset.answers).filter(([name]) => !oldOptions.includes(name)));

  const acceptedAsBad = topics.flatMap(([kind, code = '', verdict]) => (kind === 'quality-code' && verdict === 'bad' ? code : []));
  const badCodes = (preset.answers.badUnknowns ?? acceptedAsBad).map((code) => [code, 'bad']);
  if (badCodes.length > 0) answers.codes = { ...Object.fromEntries(badCodes), ...preset.answers.codes };
  if (has('zone') && answers.zone === undefined) answers.defaultsToUtc = true;
  const missing = topics.flatMap(([kind, value = '']) => (kind === 'sentinel' ? value : []));
  answers.decided = missing.length > 0 ? { ...known, missing } : known;

  // Before the key "checked", the suggestion among several tables was the largest one. No option says that, so the owner is asked again.
  const dropped = ['checked', 'detection', 'zone', ...(has('checked') ? [] : ['table'])];
  return { ...preset, answers, accepted: topics.filter(([kind]) => !dropped.includes(kind)).map(keyOf) };
}

const storedSchema = z.strictObject({
  version: z.literal(1),
  datasetId: hexOfLength(32),
  /** The SHA-256 of the files that this dataset was read from. A version's lineage also lists those of earlier versions. */
  files: z.array(hexOfLength(32)).readonly(),
  settings: presetSchema.omit({ name: true }),
});
/** The settings with which a dataset was imported, so the files of its next version are read in the same way. */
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
