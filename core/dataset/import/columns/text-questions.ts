/**
 * Builds the questions that the import asks the owner about text columns that probably should be numbers.
 * Without a correction, such a column would be sold as text, and could not meet a buyer's numeric conditions.
 */
import { say } from '../../../base/sentence.ts';
import { columnId } from '../decisions.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Plan, type Question } from '../plan.ts';
import type { ColumnRecipe, Pass } from '../recipe.ts';
import type { Topic } from '../topics.ts';
import { classOf } from './cell-class.ts';
import { oddTexts } from './kinds.ts';
import { aboutColumns } from './renaming.ts';

const QUESTIONS_MAX = 10;

type ReadAs = (kind: 'text' | 'number', some: readonly ColumnRecipe[]) => ImportOptions;

/** @param recipes the columns of the table, or its sensors */
export function textQuestions(
  plan: Plan,
  recipes: readonly ColumnRecipe[],
  importOptions: ImportOptions,
  { columns, series }: Pass,
): Question[] {
  const summaries = [...columns, ...[...series.values()].map(({ values }) => values)];
  // Numbers with different units cannot form one column of numbers.
  const withUnits = new Map(summaries.filter(({ units }) => units.size > 1).map(({ numbers, units }) => [numbers, [...units].join(', ')]));
  const idOf = ({ name, position }: ColumnRecipe) => (plan.series === null ? columnId(position) : name);
  const isChosen = (recipe: ColumnRecipe) =>
    [idOf(recipe), recipe.name, String(recipe.position + 1)].some((id) => importOptions.kinds?.[id]);
  const texts = recipes.filter((recipe) => recipe.kind !== 'number' && recipe.kind !== 'time' && !isChosen(recipe));
  const hasNumbers = recipes.some(({ kind }) => kind === 'number');
  // A few distinct words among the numbers have their own questions.
  const isAsked = (recipe: ColumnRecipe) => oddTexts([recipe]).size > 0;
  const mixed = texts.filter(
    (recipe) =>
      !isAsked(recipe) &&
      !withUnits.has(recipe.numbers) &&
      (hasNumbers ? recipe.odd.some(({ text }) => !recipe.words.has(text)) : recipe.numbers.count > 0),
  );
  const choices = [say`as text`, say`as numbers, and every other cell counts as missing`];
  const readAs: ReadAs = (kind, some) => ({ kinds: Object.fromEntries(some.map((each) => [idOf(each), kind])) });
  const askAbout = (topic: Topic, about: Question['about'], ...some: ColumnRecipe[]) =>
    aboutColumns(ask(topic, about, choices, [readAs('text', some), readAs('number', some)]), some);
  const aboutUnits = texts.flatMap((recipe) => {
    const units = withUnits.get(recipe.numbers);
    if (units === undefined) return [];
    const about = say`The cells of "${recipe.name}" have different units: ${units}. To import them as numbers, convert them to one unit.`;
    // Beside columns of numbers, such a column is often a setting or a remark.
    return aboutColumns((hasNumbers ? assume : ask)(['units-in-cells', recipe.name], about, [say`as text`], [readAs('text', [recipe])]), [
      recipe,
    ]);
  });
  const aboutOne = (recipe: ColumnRecipe) => {
    const example = recipe.odd.find(({ text }) => !recipe.words.has(text))?.text;
    const about =
      example === undefined
        ? say`The column "${recipe.name}" holds numbers mixed with other content. How should it be read?`
        : say`The column "${recipe.name}" holds numbers mixed with other content, such as "${example}". How should it be read?`;
    return askAbout(['mixed-column', recipe.name], about, recipe);
  };
  const aboutMany = say`Many columns hold numbers mixed with other content. How should they be read?`;
  const questions = [
    ...aboutUnits,
    ...(mixed.length > QUESTIONS_MAX ? [askAbout(['mixed-columns'], aboutMany, ...mixed)] : mixed.map(aboutOne)),
  ];
  return questions.length > 0 || hasNumbers || texts.some(isAsked) ? questions : unsplitQuestions(plan, texts, readAs);
}

/** Handles a table without numbers whose cells have digits. Unless a delimiter would yield numbers, they may be codes such as `E01`. */
function unsplitQuestions({ layout }: Plan, texts: readonly ColumnRecipe[], readAs: ReadAs): Question[] {
  const rows = layout.sample.slice(0, 50);
  const cellsOf = ({ position }: ColumnRecipe) => rows.map((cells) => cells[position] ?? '');
  const numeric = texts.filter(
    (recipe) => cellsOf(recipe).filter((cell) => /\d/.test(cell) && classOf(cell) !== 'time').length * 2 > rows.length,
  );
  if (numeric.length === 0) return [];
  const cells = layout.width === 1 ? numeric.flatMap(cellsOf) : [];
  const delimiters = [...new Set(cells.join('').match(/[^\p{L}\p{N}"\r\n.,+\-\u{10000}-\u{10ffff}]/gu))].filter(
    (sign) => cells.filter((cell) => cell.split(sign).some((part) => classOf(part.trim()) === 'number')).length * 2 > cells.length,
  );
  const about = say`No column holds numbers, although the cells have digits. Check the delimiter, the header and the notation of the numbers. How should the cells be read?`;
  const asText = readAs('text', numeric);
  if (delimiters.length === 0)
    return [ask(['no-numbers'], about, [say`as text`, say`as error codes, which count as missing`], [asText, readAs('number', numeric)])];
  const choices = [say`as text`, ...delimiters.map((sign) => say`split at "${sign.replace('\t', '\\t')}"`)];
  return [ask(['no-numbers'], about, choices, [asText, ...delimiters.map((delimiter) => ({ delimiter }))])];
}
