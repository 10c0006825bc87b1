/**
 * Decides how to read a data file in a watched folder, where no user is present to answer the importer's questions.
 * It uses saved import settings (a preset), the owner's earlier answers, and what earlier files have shown (`marks` and `claims`).
 * The main decision is which columns identify a machine or sensor. Candidates are called labels, and the chosen ones keys.
 * The keys *split* the rows into series, each with one sensor's readings. Remaining doubts become questions for the owner.
 */

import { AppError } from '../../../../base/app-error.ts';
import { type LocalizedText, say, sentenceOf } from '../../../../base/sentence.ts';
import { CLASSIC_BAD } from '../../../../dataset/fields/quality.ts';
import { choosableOf, doubtsAbout, isAmong } from '../../../../dataset/import/columns/renaming.ts';
import { optionName } from '../../../../dataset/import/decisions.ts';
import { requireSettled } from '../../../../dataset/import/doubts.ts';
import { subjectOf } from '../../../../dataset/import/formats/file-names.ts';
import { type ImportOptions, withExpectedUnits, withOptions } from '../../../../dataset/import/options.ts';
import type { Plan, Question } from '../../../../dataset/import/plan.ts';
import { fitsWider, optionsOfPreset, type Preset, presetFor } from '../../../../dataset/import/preset.ts';
import type { Reading, Recipe } from '../../../../dataset/import/recipe.ts';
import { isAccepted } from '../../../../dataset/import/topics.ts';
import type { About, SetAside } from '../../../../dataset/readings/readings.ts';
import type { InputFile } from '../../../../platform/tables/import/input-file.ts';
import { inspectTable, readHeader } from '../../../../platform/tables/import/inspect.ts';
import type { SeriesRegister } from '../../journal/series-register.ts';
import type { SourceContext } from '../source-kind.ts';
import type { Claims } from './claims.ts';
import { type Column, columnsOf } from './columns.ts';
import { type FileLabels, faintIn, labelsIn, stepsIn } from './labels.ts';
import type { Marks } from './marks.ts';

type Doubts = ReturnType<typeof doubtsAbout>;

/** A question for the owner. Its field `series` names the file or column concerned. */
export interface FileQuestion extends About {
  readonly code: SetAside;
}

/** The questions about a whole file. The answer `split` gives each file name its own series. */
export const fileNameQuestions = ['same-stretch', 'other-name'] as const;

export interface Inspection {
  readonly reading: Reading;
  readonly preset: Preset | undefined;
  readonly columns: readonly Column[];
  /** The names of the file's series before any split. An answer of the owner applies to all files that share one of these names. */
  readonly names: readonly string[];
  readonly labels: FileLabels;
  /** Whether the file's name identifies the sensor. */
  readonly isByFile: boolean;
  /** Whether the preset says which columns tell machines apart. */
  readonly isChosen: boolean;
  /** What the importer has assumed without an answer, such as a mark that is a gap. */
  readonly assumptions: readonly LocalizedText[];
  readonly questions: readonly FileQuestion[];
  readonly settled: readonly FileQuestion[];
}

/**
 * Works out the file's series and open questions. A doubt that needs an answer (doubts.ts) holds the whole file back.
 * @throws AppError `IMPORT_NEEDS_OWNER`, `DATASET_*`, `SOURCE_*`
 */
export async function inspect(context: SourceContext, file: InputFile, claims: Claims, marks: Marks): Promise<Inspection> {
  const { presets, preset: chosen } = context.settings();
  const preset = chosen === undefined ? await presetOf(file, presets, marks) : presets.find(({ name }) => name === chosen);
  const register = context.journal.series;
  // Ignore the preset's renamed columns (`names`).
  // A series is sold by its name, so a rename in a later import would stop the deliveries to its buyers.
  const options = withExpectedUnits({ ...optionsOfPreset(preset), names: {}, defaultsToUtc: false }, Object.entries(preset?.units ?? {}));
  const read = (more: ImportOptions) => inspectTable(file, {}, withOptions(options, more));
  const first = await inspectTable(file, {}, options);
  const codes = knownCodes(first, options, marks, subjectOf(file.name));
  const found = codes === undefined ? first : await read({ codes });
  if (found.time === null)
    throw new AppError('SOURCE_FILE_WITHOUT_TIME', {
      what: 'No column holds the times of the rows.',
      consequence: 'Nothing was read.',
      remedy: 'Import it by hand, and keep the settings. They then apply to later files too.',
    });
  const names = namesIn(found.recipe);

  const splits = register.answers.filter(({ answer, affects }) => answer === 'split' && affects?.some((name) => names.includes(name)));
  const accepted = preset?.accepted ?? [];
  const isChosen = (preset?.answers.split ?? preset?.answers.sensor) !== undefined && separatorsIn(found).length === 0;
  const steps = knownCounterColumns(found.recipe.plan, marks);
  const split = isChosen ? undefined : knownKeys(found, doubtfulKeys(found, accepted), claims, steps, register);
  const reading = split === undefined ? found : await read({ ...(codes && { codes }), split });
  const { recipe } = reading;
  const labels = await labelsIn(recipe, steps);
  const doubts = doubtsOf(reading, preset);
  // A doubt about splitting becomes a question of the source. A lack of numbers is no doubt in a file that has only bad values so far.
  const isMoot = ({ topic: [kind] }: Question) => kind === 'split' || (kind === 'no-numbers' && recipe.badValues > 0);
  requireSettled({ ...doubts, questions: doubts.questions.filter((question) => !isMoot(question)) }, { accepted, needsZone: true });
  return {
    reading,
    columns: columnsOf(recipe, preset),
    names,
    preset,
    labels,
    assumptions: assumptionsOf(doubts, recipe),
    isByFile: options.overlap === 'sensors' || splits.some(({ code }) => fileNameQuestions.some((each) => each === code)),
    isChosen,
    questions: isChosen ? [] : columnQuestions(doubtfulKeys(reading, accepted), labels, register),
    settled: [...keysOf(recipe.plan), ...labels.cleared].map((series) => ({ code: 'unclear-column', series })),
  };
}

/**
 * Returns the series names by which we recognise files of one kind.
 * Different kinds may share a column such as `machine` or `status`, so such columns count only if there is no other.
 */
function namesIn(recipe: Recipe): string[] {
  const all = columnsOf(recipe, undefined);
  const metadataColumns = new Set([...recipe.plan.labels, ...recipe.plan.qualities].map(({ column }) => column));
  const measured = all.filter(({ position }) => !metadataColumns.has(position));
  return (measured.length > 0 ? measured : all).map(({ series }) => series.name);
}

/** Finds the preset for the file's header. If a column is added to a daily file, the file keeps the preset of the earlier days. */
async function presetOf(file: InputFile, presets: readonly Preset[], marks: Marks): Promise<Preset | undefined> {
  if (presets.length === 0) return undefined;
  const header = await readHeader(file);
  const ownSubject = subjectOf(file.name);
  const wasUsed = ({ name }: Preset) => marks.filesWith(({ subject, preset }) => subject === ownSubject && preset === name).length > 0;
  return presetFor(presets, header) ?? presets.findLast((each) => fitsWider(each, header) && wasUsed(each));
}

/** Returns the doubts, without those about columns that the preset leaves out. */
function doubtsOf(reading: Reading, preset: Preset | undefined): Doubts {
  const names = preset?.columns;
  if (names == null) return reading;
  const chosen = choosableOf(reading.recipe).flatMap((column, index) => (column.kind === 'time' || isAmong(names, column) ? index : []));
  return doubtsAbout(reading, chosen);
}

function assumptionsOf({ questions, losses }: Doubts, { skippedLines }: Recipe): LocalizedText[] {
  const assumed = questions.filter(({ topic, needsAnswer }) => !needsAnswer && topic[0] !== 'split');
  return [
    ...(skippedLines > 0 ? [say`Number of lines that are skipped, because they are no complete rows of data: ${skippedLines}.`] : []),
    ...assumed.map(({ about, suggested }) => say`${sentenceOf(about)} Assumed: ${sentenceOf(suggested)}`),
    ...losses.filter(({ needsAnswer }) => !needsAnswer).map(({ template, values }) => ({ template, values })),
  ];
}

const keysOf = ({ series, layout }: Plan) => series?.keys.map((column) => optionName(layout, column)) ?? [];

/**
 * Returns the columns that tell the rows of a repeated time apart. An import only notes them, because a dataset keeps all such rows.
 * A series keeps only the last, so a source asks, even if its preset has taken that note.
 */
function separatorsIn({ questions, recipe }: Reading): string[] {
  const noted = questions.find(({ topic, needsAnswer }) => topic[0] === 'repeated-times' && !needsAnswer);
  return noted?.answers.find(({ split }) => split?.length)?.split?.filter((name) => !keysOf(recipe.plan).includes(name)) ?? [];
}

/** Returns the columns that may tell machines apart, and about which the preset says nothing. */
function doubtfulKeys(reading: Reading, accepted: readonly string[]): string[] {
  const topics = reading.questions.map(({ topic }) => topic).filter((topic) => topic[0] === 'split' && !isAccepted(topic, accepted));
  return [...new Set([...topics.flatMap((topic) => topic.slice(1)), ...separatorsIn(reading)])];
}

/**
 * Returns the quality codes of OPC Classic if earlier files with the same subject (name without dates) used them.
 * A day's file may begin with bad values only, and then does not show what its codes mean.
 */
function knownCodes({ recipe: { plan } }: Reading, options: ImportOptions, marks: Marks, ownSubject: string): ImportOptions['codes'] {
  const unsure = plan.qualities.filter(({ scheme }) => scheme !== 'classic').map(({ column }) => optionName(plan.layout, column));
  const earlier = marks.latest(({ classic, subject }) => subject === ownSubject && unsure.some((name) => classic.includes(name)));
  return earlier && { ...Object.fromEntries([...CLASSIC_BAD].map((code) => [code, 'bad' as const])), ...options.codes };
}

/** Returns the labels that count samples or phases, in this file or an earlier one. They must not become keys. */
function knownCounterColumns(plan: Plan, marks: Marks): string[] {
  const counters = plan.labels.filter(({ mayCount }) => mayCount).map(({ column }) => optionName(plan.layout, column));
  return [...stepsIn(plan), ...counters.filter((name) => marks.latest(({ steps = [] }) => steps.includes(name)))];
}

/**
 * Returns the columns that are known to identify machines, from the owner's answers or from earlier files, or undefined if the file stays
 * as it was read. The file itself may not show them, because it may have rows of one machine only. `open` has the doubtful keys.
 */
function knownKeys({ recipe: { plan } }: Reading, open: string[], claims: Claims, steps: string[], register: SeriesRegister) {
  const { labels, layout } = plan;
  const answerTo = (name: string) => register.answers.find(({ code, series }) => code === 'unclear-column' && series === name)?.answer;
  const isKnown = (name: string) => answerTo(name) === 'split' || (claims.isKey(name, layout.names) && !steps.includes(name));
  if (open.some((name) => answerTo(name) === undefined && !isKnown(name))) return undefined;
  const keys = keysOf(plan);
  const possible = [...labels.map(({ column }) => column), ...faintIn(plan)].map((column) => optionName(layout, column));
  const added = possible.filter((name) => !keys.includes(name) && isKnown(name));
  const kept = keys.filter((name) => answerTo(name) !== 'keep' || !open.includes(name));
  return added.length + open.length === 0 ? undefined : [...kept, ...added];
}

/**
 * Returns the questions about columns that may identify a machine.
 * Of the suspects, only the likeliest is asked about, because splitting by it may explain the others.
 */
function columnQuestions(doubtful: readonly string[], { suspects }: FileLabels, register: SeriesRegister): FileQuestion[] {
  const open = (names: Iterable<string>) => [...names].filter((name) => !register.isAccepted('unclear-column', name));
  const columnsToAskAbout = open(doubtful).length > 0 ? open(doubtful) : open(suspects.keys()).slice(0, 1);
  return columnsToAskAbout.map((series) => ({ code: 'unclear-column', series, example: suspects.get(series) }));
}
