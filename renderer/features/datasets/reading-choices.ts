/** The user's input on how to parse a file: a preset, changed options, and answers to questions. */

import {
  type ImportOptions,
  tableLocationOptions,
  withExpectedUnits,
  withExplicit,
  withOptions,
} from '../../../core/dataset/import/options.ts';
import { optionsOfPreset, type Preset } from '../../../core/dataset/import/preset.ts';
import { isAccepted } from '../../../core/dataset/import/topics.ts';
import type { DoubtsView } from '../../../core/platform/operations/import-doubts.ts';
import type { Changed } from './import-options.tsx';

/** A question about how to read the file. `picked` is the index of the user's own choice. */
export type OpenQuestion = DoubtsView['questions'][number] & { readonly id: string; readonly picked?: number };

/** Whether a question or a loss stops the import until the user answers it (doubts.ts). */
export function needsUser({ topic, needsAnswer }: Pick<OpenQuestion, 'topic' | 'needsAnswer'>, preset: Preset | undefined): boolean {
  return needsAnswer && !isAccepted(topic, preset?.accepted ?? []);
}

export interface ReadingChoices {
  readonly preset: Preset | undefined;
  readonly questions: readonly OpenQuestion[];
  /** The preset's options, overridden by `changed`. They are kept, because a draft cannot store that a change has unset an option. */
  readonly options: ImportOptions;
  readonly changed: Changed;
}

/** Returns the choices before the user has changed anything. `zone` applies unless the preset has one. */
export function firstChoices(preset?: Preset, zone?: string): ReadingChoices {
  const saved = withExpectedUnits(optionsOfPreset(preset), Object.entries(preset?.units ?? {}));
  return { preset, questions: [], options: zone === undefined ? saved : { zone, ...saved }, changed: {} };
}

export function importOptionsOf({ questions, options, changed }: ReadingChoices): ImportOptions {
  return withAnswers(withExplicit(options, changed), questions);
}

export function withAnswers(options: ImportOptions, questions: readonly OpenQuestion[]): ImportOptions {
  return questions.flatMap((question) => answerOf(question) ?? []).reduce(withOptions, options);
}

function answerOf({ choices, picked }: OpenQuestion): ImportOptions | undefined {
  return picked === undefined ? undefined : choices[picked]?.answer;
}

function withChanged(choices: ReadingChoices, questions: readonly OpenQuestion[], change: Changed): ReadingChoices {
  const options = Object.fromEntries(Object.entries({ ...choices.options, ...change }).filter(([, value]) => value !== undefined));
  return { ...choices, questions, options, changed: { ...choices.changed, ...change } };
}

/** Returns the names of the options that are set in `importOptions`. Each column's kind counts as a separate option. */
function optionsOf(...importOptions: readonly Changed[]): readonly string[] {
  return importOptions.flatMap(({ kinds, ...others }) => [
    ...Object.keys(others),
    ...Object.keys(kinds ?? {}).map((column) => `kind ${column}`),
  ]);
}

function optionsAsked({ choices }: OpenQuestion): readonly string[] {
  return optionsOf(...choices.map(({ answer }) => answer));
}

/**
 * Some options, such as the sheet, can give the table different columns.
 * If one of them changes, this function resets the user's choices and answers about the columns.
 */
function withoutStale(choices: ReadingChoices, changed: readonly string[]): ReadingChoices {
  const moved = tableLocationOptions.findIndex((name) => changed.includes(name));
  const ofSensors = ['kinds', 'units', 'names', 'outliers'];
  const ofLines = moved < tableLocationOptions.indexOf('headerLine') ? ['unitsLine', 'dataLine'] : [];
  const ofColumns = [...ofLines, 'time', 'start', 'interval', 'sensor', 'value', 'split', 'quality', ...ofSensors];
  const renames = ['sensor', 'split', 'overlap'].some((name) => changed.includes(name));
  const stale = moved >= 0 ? [...tableLocationOptions.slice(moved + 1), ...ofColumns] : renames ? ofSensors : [];
  const namesNoStale = (question: OpenQuestion) => question.choices.every(({ answer }) => stale.every((name) => !(name in answer)));
  const stillHolds = (question: OpenQuestion) =>
    tableLocationOptions.slice(0, moved + 1).some((name) => optionsAsked(question).includes(name));
  const questions = choices.questions.filter(moved < 0 ? namesNoStale : stillHolds);
  return withChanged(choices, questions, Object.fromEntries(stale.map((name) => [name, undefined])));
}

/** Applies a change of a field. The field replaces any question about the same option, or about the times that it gives. */
export function withChange(choices: ReadingChoices, change: Changed): ReadingChoices {
  const options = optionsOf(change);
  const fresh = withoutStale(choices, options);
  const replaced = 'timePattern' in change || 'interval' in change ? [...options, 'time', 'dateOrder', 'clock'] : options;
  const others = fresh.questions.filter((question) => !optionsAsked(question).some((option) => replaced.includes(option)));
  return withChanged(fresh, others, change);
}

export function withChoice(choices: ReadingChoices, asked: OpenQuestion, picked: number): ReadingChoices {
  const questions = choices.questions.map((question) => (question.id === asked.id ? { ...question, picked } : question));
  // The file was read with the suggestion, so confirming it leaves the other answers valid.
  const isSame = picked === (asked.picked ?? asked.suggested);
  return withoutStale({ ...choices, questions }, isSame ? [] : optionsAsked(asked));
}

/**
 * Returns the questions to show after an inspection has `raised` these.
 * An answer that sets an option keeps its question from being raised again. That question stays, so the user can change the answer.
 */
export function withNewQuestions(known: readonly OpenQuestion[], raised: DoubtsView['questions']): readonly OpenQuestion[] {
  const found = raised.map((question) => ({ ...question, id: JSON.stringify([question.topic, question.about]) }));
  const kept = known.flatMap((question) => {
    const again = found.find(({ id }) => id === question.id);
    const answer = answerOf(question);
    if (answer === undefined) return again ?? [];
    return again !== undefined || Object.keys(answer).length > 0 ? question : [];
  });
  return [...kept, ...found.filter(({ id }) => kept.every((each) => each.id !== id))];
}
