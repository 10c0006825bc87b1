/**
 * Builds the questions that the import asks the owner about text columns that probably should be numbers.
 * Without a correction, such a column would be sold as text, and could not meet a buyer's numeric conditions.
 */
import { say } from '../../../base/sentence.ts';
import { columnId } from '../decisions.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Plan, type Question } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';
import { classOf } from './cell-class.ts';
import { oddTexts } from './kinds.ts';
import { aboutColumns } from './renaming.ts';

const QUESTIONS_MAX = 10;

/** @param recipes the columns of the table, or its sensors */
export function textQuestions(plan: Plan, recipes: readonly ColumnRecipe[], { kinds }: ImportOptions): Question[] {
  const isChosen = (recipe: ColumnRecipe) => [idOf(plan, recipe), recipe.name, recipe.position + 1].some((id) => kinds?.[id]);
  const texts = recipes.filter((recipe) => recipe.kind !== 'number' && recipe.kind !== 'time' && !isChosen(recipe));
  const hasNumbers = recipes.some(({ kind }) => kind === 'number');
  // Numbers with different units cannot form one column of numbers.
  const mixesUnits = ({ summary }: ColumnRecipe) => summary.units.size > 1;
  const questions = texts.filter(mixesUnits).map((recipe) => {
    const units = [...recipe.summary.units].join(', ');
    const about = say`The cells of "${recipe.name}" have different units: ${units}. To import them as numbers, convert them to one unit.`;
    // Beside columns of numbers, such a column is often a setting or a remark.
    const question = (hasNumbers ? assume : ask)(['units-in-cells', recipe.name], about, [say`as text`], [readAs(plan, 'text', [recipe])]);
    return aboutColumns(question, [recipe]);
  });
  // A few distinct words among the numbers have their own questions.
  const isAsked = (recipe: ColumnRecipe) => oddTexts(recipe).length > 0;
  const exampleIn = ({ odd, words }: ColumnRecipe) => odd.find(({ text }) => !words.has(text))?.text;
  const isMixed = (recipe: ColumnRecipe) => (hasNumbers ? exampleIn(recipe) !== undefined : recipe.numbers.count > 0);
  const mixed = texts.filter((recipe) => !isAsked(recipe) && !mixesUnits(recipe) && isMixed(recipe));
  const choices = [say`as text`, say`as numbers, and every other cell counts as missing`];
  const askAbout = (topic: Question['topic'], about: Question['about'], some: ColumnRecipe[]) =>
    aboutColumns(ask(topic, about, choices, [readAs(plan, 'text', some), readAs(plan, 'number', some)]), some);
  const aboutOne = (recipe: ColumnRecipe) => {
    const example = exampleIn(recipe);
    const about =
      example === undefined
        ? say`The column "${recipe.name}" holds numbers mixed with other content. How should it be read?`
        : say`The column "${recipe.name}" holds numbers mixed with other content, such as "${example}". How should it be read?`;
    return askAbout(['mixed-column', recipe.name], about, [recipe]);
  };
  const aboutMany = say`Many columns hold numbers mixed with other content. How should they be read?`;
  questions.push(...(mixed.length > QUESTIONS_MAX ? [askAbout(['mixed-columns'], aboutMany, mixed)] : mixed.map(aboutOne)));
  return questions.length > 0 || hasNumbers || texts.some(isAsked) ? questions : unsplitQuestions(plan, texts);
}

const idOf = ({ series }: Plan, { name, position }: ColumnRecipe) => (series === null ? columnId(position) : name);

function readAs(plan: Plan, kind: 'text' | 'number', columns: readonly ColumnRecipe[]): ImportOptions {
  return { kinds: Object.fromEntries(columns.map((column) => [idOf(plan, column), kind])) };
}

/** Handles a table without numbers whose cells have digits. Unless a delimiter would yield numbers, they may be codes such as `E01`. */
function unsplitQuestions(plan: Plan, texts: readonly ColumnRecipe[]): Question[] {
  const rows = plan.layout.sample.slice(0, 50);
  const cellsOf = ({ position }: ColumnRecipe) => rows.map((cells) => cells[position] ?? '');
  const hasDigits = (cell: string) => /\d/.test(cell) && classOf(cell) !== 'time';
  const numeric = texts.filter((recipe) => cellsOf(recipe).filter(hasDigits).length * 2 > rows.length);
  if (numeric.length === 0) return [];
  const cells = plan.layout.width === 1 ? numeric.flatMap(cellsOf) : [];
  const delimiters = [...new Set(cells.join('').match(/[^\p{L}\p{N}"\r\n.,+\-\u{10000}-\u{10ffff}]/gu))].filter(
    (sign) => cells.filter((cell) => cell.split(sign).some((part) => classOf(part.trim()) === 'number')).length * 2 > cells.length,
  );
  const about = say`No column holds numbers, although the cells have digits. Check the delimiter, the header and the notation of the numbers. How should the cells be read?`;
  const splits = delimiters.map((sign) => say`split at "${sign.replace('\t', '\\t')}"`);
  const choices = splits.length > 0 ? splits : [say`as error codes, which count as missing`];
  const answers = splits.length > 0 ? delimiters.map((delimiter) => ({ delimiter })) : [readAs(plan, 'number', numeric)];
  return [ask(['no-numbers'], about, [say`as text`, ...choices], [readAs(plan, 'text', numeric), ...answers])];
}
