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
import { fitsWider, optionsOfPreset, type Preset, presetFor } from '../../../../dataset/import/preset.ts';
import type { Reading, Recipe } from '../../../../dataset/import/recipe.ts';
import { isAccepted, type Topic } from '../../../../dataset/import/topics.ts';
import type { About, SetAside } from '../../../../dataset/readings/readings.ts';
import type { InputFile } from '../../../../platform/tables/import/input-file.ts';
import { inspectTable, readHeader } from '../../../../platform/tables/import/inspect.ts';
import type { SeriesRegister } from '../../journal/series-register.ts';
import type { SourceContext } from '../source-kind.ts';
import type { Claims } from './claims.ts';
import { type Column, columnsOf } from './columns.ts';
import { type FileLabels, faintIn, labelsIn, stepsIn } from './labels.ts';
import type { Marks } from './marks.ts';

/** A question for the owner. Its field `series` names the file or column concerned. */
export interface FileQuestion extends About {
  readonly code: SetAside;
}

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
  const first = new Attempt(file, preset, options, await inspectTable(file, {}, options));
  const found = await withKnownCodes(first, marks, subjectOf(file.name));
  if (found.reading.time === null)
    throw new AppError('SOURCE_FILE_WITHOUT_TIME', {
      what: 'No column holds the times of the rows.',
      consequence: 'Nothing was read.',
      remedy: 'Import it by hand, and keep the settings. They then apply to later files too.',
    });
  const names = namesIn(found.reading.recipe);

  const splits = register.answers.filter(({ answer, affects }) => answer === 'split' && affects?.some((name) => names.includes(name)));
  const steps = knownCounterColumns(found, marks);
  const attempt = await withKnownKeys(found, claims, steps, register);
  const { recipe } = attempt.reading;
  const labels = await labelsIn(recipe, steps);
  attempt.requireSettled();
  return {
    reading: attempt.reading,
    columns: columnsOf(recipe, preset),
    names,
    preset,
    labels,
    assumptions: attempt.assumptions,
    isByFile: options.overlap === 'sensors' || splits.some(({ code }) => code === 'same-stretch'),
    isChosen: found.isChosen,
    questions: found.isChosen ? [] : columnQuestions(attempt.doubtfulKeys, labels, register),
    settled: [...attempt.keys, ...labels.cleared].map((series) => ({ code: 'unclear-column', series })),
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

/** The result of inspecting the file with one set of import options. */
class Attempt {
  readonly #file: InputFile;
  readonly preset: Preset | undefined;
  readonly options: ImportOptions;
  readonly reading: Reading;

  constructor(file: InputFile, preset: Preset | undefined, options: ImportOptions, reading: Reading) {
    this.#file = file;
    this.preset = preset;
    this.options = options;
    this.reading = reading;
  }

  /** Whether the preset says which columns tell machines apart. */
  get isChosen(): boolean {
    return (this.preset?.answers.split ?? this.preset?.answers.sensor) !== undefined;
  }

  get keys(): string[] {
    return this.reading.recipe.plan.series?.keys.map((column) => this.nameOf({ column })) ?? [];
  }

  readonly nameOf = ({ column }: { readonly column: number }) => optionName(this.reading.recipe.plan.layout, column);

  async with(more: ImportOptions): Promise<Attempt> {
    const options = withOptions(this.options, more);
    return new Attempt(this.#file, this.preset, options, await inspectTable(this.#file, {}, options));
  }

  get assumptions(): LocalizedText[] {
    const { questions, losses } = this.#doubts;
    const assumed = questions.filter(({ topic, needsAnswer }) => !needsAnswer && topic[0] !== 'split');
    const { skippedLines } = this.reading.recipe;
    return [
      ...(skippedLines > 0 ? [say`Number of lines that are skipped, because they are no complete rows of data: ${skippedLines}.`] : []),
      ...assumed.map(({ about, suggested }) => say`${sentenceOf(about)} Assumed: ${sentenceOf(suggested)}`),
      ...losses.filter(({ needsAnswer }) => !needsAnswer).map(({ template, values }) => ({ template, values })),
    ];
  }

  /** The columns that may tell machines apart, and about which the preset says nothing. */
  get doubtfulKeys(): string[] {
    const topics = this.reading.questions.map(({ topic }) => topic);
    return topics.filter((topic) => topic[0] === 'split' && !isAccepted(topic, this.#accepted)).flatMap((topic) => topic.slice(1));
  }

  /**
   * Throws if the importer has a doubt that the preset does not accept. We ignore a doubt about splitting, because it becomes a question
   * for the owner. We also ignore a lack of numbers in a file that has only bad values so far.
   */
  requireSettled(): void {
    const { recipe } = this.reading;
    const { questions, losses } = this.#doubts;
    const isMoot = (kind: Topic[0]) => kind === 'split' || (kind === 'no-numbers' && recipe.badValues > 0);
    const open = questions.filter(({ topic }) => !isMoot(topic[0]));
    // A dataset keeps all rows of a repeated time, but a series keeps only the last.
    const strict = open.map((question) => (question.topic[0] === 'repeated-times' ? { ...question, needsAnswer: true } : question));
    requireSettled({ questions: strict, losses }, { accepted: this.#accepted, needsZone: true });
  }

  /** The doubts, without those about columns that the preset leaves out. */
  get #doubts(): Pick<Reading, 'questions' | 'losses'> {
    const names = this.preset?.columns;
    if (names == null) return this.reading;
    const chosen = choosableOf(this.reading.recipe).flatMap((column, index) =>
      column.kind === 'time' || isAmong(names, column) ? index : [],
    );
    return doubtsAbout(this.reading, chosen);
  }

  get #accepted(): readonly string[] {
    return this.preset?.accepted ?? [];
  }
}

/**
 * Applies the quality codes of OPC Classic if earlier files with the same subject (name without dates) used them.
 * A day's file may begin with bad values only, and then does not show what its codes mean.
 */
async function withKnownCodes(attempt: Attempt, marks: Marks, ownSubject: string): Promise<Attempt> {
  const unsure = attempt.reading.recipe.plan.qualities.filter(({ scheme }) => scheme !== 'classic').map(attempt.nameOf);
  if (
    unsure.length === 0 ||
    marks.filesWith(({ classic, subject }) => subject === ownSubject && unsure.some((name) => classic.includes(name))).length === 0
  )
    return attempt;
  const codes = Object.fromEntries([...CLASSIC_BAD].map((code) => [code, 'bad' as const]));
  return attempt.with({ codes: { ...codes, ...attempt.options.codes } });
}

/** Returns the labels that count samples or phases, in this file or an earlier one. They must not become keys. */
function knownCounterColumns({ reading, nameOf }: Attempt, marks: Marks): string[] {
  const { plan } = reading.recipe;
  const wasStep = (name: string) => marks.latest(({ steps = [] }) => steps.includes(name)) !== undefined;
  return [
    ...stepsIn(plan),
    ...plan.labels
      .filter(({ mayCount }) => mayCount)
      .map(nameOf)
      .filter(wasStep),
  ];
}

/**
 * Splits the file by the columns that are known to identify machines, from the owner's answers or from earlier files.
 * The file itself may not show this, because it may have rows of one machine only.
 */
async function withKnownKeys(attempt: Attempt, claims: Claims, steps: readonly string[], register: SeriesRegister): Promise<Attempt> {
  const { plan } = attempt.reading.recipe;
  const { labels, layout } = plan;
  const answerTo = (name: string) => register.answers.find(({ code, series }) => code === 'unclear-column' && series === name)?.answer;
  const isKnown = (name: string) => answerTo(name) === 'split' || (claims.isKey(name, layout.names) && !steps.includes(name));
  const open = attempt.doubtfulKeys;
  if (attempt.isChosen || open.some((name) => answerTo(name) === undefined && !isKnown(name))) return attempt;
  const possible = [...labels, ...faintIn(plan).map((column) => ({ column }))].map(attempt.nameOf);
  const added = possible.filter((name) => !attempt.keys.includes(name) && isKnown(name));
  const kept = attempt.keys.filter((name) => answerTo(name) !== 'keep' || !open.includes(name));
  return added.length + open.length === 0 ? attempt : attempt.with({ split: [...kept, ...added] });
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
