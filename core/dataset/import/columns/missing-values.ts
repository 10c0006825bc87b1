/** Reports the words and the marks such as -999 that count as missing in an imported file, and asks about the doubtful ones. */

import { type LocalizedText, say } from '../../../base/sentence.ts';
import { unitInSi } from '../../table/units.ts';
import { isSameUnit, readUnit } from '../../units/spelling.ts';
import { sentinelQuestion } from '../decisions.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Question } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';
import { type FileContext, oddTexts } from './kinds.ts';
import { sum } from './numbers.ts';
import { outlierOptionOf } from './outliers.ts';
import { aboutColumns } from './renaming.ts';

const missingOrText = [say`missing`, say`text`];
const missingOrReading = [say`missing`, say`a reading`];
const answersFor = (text: string) => [{ missing: [text] }, { readings: [text] }];

export function describeMissing(
  recipes: readonly ColumnRecipe[],
  { words, readings, plausible }: FileContext,
  options: ImportOptions,
  decisions: LocalizedText[],
  questions: Question[],
): void {
  const isOpen = (text: string) => !options.missing?.includes(text);
  const aboutWord = (word: string) => say`Does "${word}" stand for a missing number?`;
  for (const { value, cells, columns } of tally(recipes, 'words')) {
    decisions.push(say`"${value}" counts as missing (cells: ${cells}).`);
    if (!isOpen(value)) continue;
    const changed = columns.filter((column) => isOtherUnit(value, column));
    const about = say`"${value}" stands among the numbers, so the rows below it may have this unit. How should it be read?`;
    if (changed.length > 0)
      questions.push(aboutColumns(ask(['unit-among-numbers', value], about, missingOrText, answersFor(value)), changed));
    else questions.push(assume(['missing-number', value], aboutWord(value), missingOrText, answersFor(value)));
  }
  for (const { value, cells } of tally(recipes, 'doubtfulMarks')) {
    const about = say`Does "${value}" stand for a missing value in a column of texts (cells: ${cells})?`;
    if (isOpen(value)) questions.push(assume(['missing-text', value], about, missingOrText, answersFor(value)));
  }
  for (const { value, cells, columns } of tally(recipes, 'sentinels')) {
    decisions.push(say`${value} counts as missing (cells: ${cells}).`);
    if (!isOpen(value) || columns.every((column) => outlierOptionOf(column, options) === 'missing')) continue;
    // The option `missing` would also remove the number from a column in which it is an ordinary reading.
    const outliers = Object.fromEntries(columns.map(({ id }) => [id, 'missing'] as const));
    questions.push(sentinelQuestion(value, { outliers }));
  }
  for (const [value, found] of plausible) {
    const about = say`Is ${value} a reading? It could be one, but devices often write this number for a missing value.`;
    const columns = recipes.filter((recipe) => found.some(({ summary }) => summary === recipe.summary));
    questions.push(aboutColumns(ask(['plausible-sentinel', value], about, missingOrReading, answersFor(value), 1), columns));
  }
  for (const word of new Set(recipes.flatMap(oddTexts))) {
    if (words.has(word) || readings.has(word)) continue;
    const columns = recipes.filter((recipe) => oddTexts(recipe).includes(word));
    questions.push(aboutColumns(ask(['missing-number', word], aboutWord(word), missingOrText, answersFor(word), 1), columns));
  }
}

/** Returns each word or number of a field, with its columns and its number of cells. */
function tally(recipes: readonly ColumnRecipe[], field: 'words' | 'doubtfulMarks' | 'sentinels') {
  const all = recipes.flatMap((column) => [...column[field]].map((value) => ({ value, column })));
  return [...Map.groupBy(all, ({ value }) => String(value))].map(([value, some]) => ({
    value,
    cells: sum(some.map((each) => each.column.summary.cellsWith(each.value))),
    columns: some.map(({ column }) => column),
  }));
}

/** Whether a word is another unit of the column's quantity. Bare capitals, such as `M` for "missing", do not count. */
function isOtherUnit(word: string, { name, unit }: ColumnRecipe): boolean {
  const [own = '', other = ''] = [unit ?? '', word].map((spelling) => readUnit(spelling, name).recorded);
  return !/^[A-Z]+$/.test(word) && unitInSi(own).si === unitInSi(other).si && !isSameUnit(own, other);
}
