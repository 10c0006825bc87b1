/** Handles a series whose unit changes from row to row, for example from W to kW. It can be split into one series for each unit. */
import { say } from '../../../base/sentence.ts';
import { optionName } from '../decisions.ts';
import type { Question } from '../plan.ts';
import type { Reading } from '../recipe.ts';
import { choosableOf } from './renaming.ts';

/** Returns the first question about different units that a column of units causes, with the split as its first and suggested choice. */
export function unitChangeQuestion({ recipe, questions }: Reading): Question | undefined {
  const { layout, series, time } = recipe.plan;
  if (time === null || series?.isUnfolded) return undefined;
  for (const question of questions.filter(({ topic }) => topic[0] === 'several-units')) {
    const column = choosableOf(recipe).find(({ id }) => question.columns?.includes(id));
    const position = (series === null ? column?.unitColumn : series.unit) ?? -1;
    const keys = series?.keys.filter((key) => !recipe.source.keys?.includes(key)) ?? [];
    if (position < 0 || keys.includes(position) || !column?.hasChangingUnit) continue;
    const suggested = say`one series for each unit`;
    const split = [...keys, position].map((key) => optionName(layout, key));
    // The split changes the ids of the columns, so the question is about the whole file.
    return {
      ...question,
      suggested,
      choices: [suggested, ...question.choices],
      answers: [{ split }, ...question.answers],
      columns: undefined,
    };
  }
  return undefined;
}
