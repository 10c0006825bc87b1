/**
 * Protects a folder source against misread dates and numbers. A file's *notation* is its order of day and month, and its decimal mark.
 * If a file would be read with another notation than the stored rows of its series, it waits for the owner (docs/spec/sources.md).
 */

import { AppError } from '../../../../base/app-error.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { DecimalMark } from '../../../../dataset/decimal.ts';
import { otherThan } from '../../../../dataset/import/columns/decimal-marks.ts';
import { choosableOf } from '../../../../dataset/import/columns/renaming.ts';
import { optionName } from '../../../../dataset/import/decisions.ts';
import type { ImportOptions } from '../../../../dataset/import/options.ts';
import type { Plan } from '../../../../dataset/import/plan.ts';
import { numberColumnsOf, orderedDate } from '../../../../dataset/import/preset-options.ts';
import type { Recipe } from '../../../../dataset/import/recipe.ts';
import type { DateOrder } from '../../../../dataset/import/time/times.ts';

/**
 * A file's notation. A field is missing if no cell of the file depends on it. `exceptIn` names the columns that use the other decimal mark.
 */
export interface Notation {
  readonly order?: DateOrder | undefined;
  readonly decimals?: { readonly mark: DecimalMark; readonly exceptIn: readonly string[] } | undefined;
}

export function notationOf(recipe: Recipe): Notation {
  const { mark, openNumber, columnMarks, layout, time } = recipe.plan;
  const hasDecimals = openNumber !== null || choosableOf(recipe).some(({ numbers }) => numbers.decimals > 0);
  const exceptIn = [...columnMarks.keys()].map((column) => optionName(layout, column));
  return {
    order: orderedDate(recipe.plan) === undefined ? undefined : time?.order,
    decimals: hasDecimals ? { mark, exceptIn } : undefined,
  };
}

/** Throws unless the file is read like the earlier ones, or the owner has chosen how to read it. @throws AppError `IMPORT_NEEDS_OWNER` */
export function requireNotation(recipe: Recipe, earlier: Notation, importOptions: ImportOptions): void {
  const { dateOrder, decimalMark } = { ...importOptions.decided, ...importOptions };
  const { plan } = recipe;
  const date = orderedDate(plan);
  if (date !== undefined && dateOrder === undefined && isOtherOrder(plan, earlier))
    throw needsOwnerError(
      say`In the date "${date}", day and month seem to be in a different order than in the earlier dates.`,
      say`Import the file by hand, choose the order of day and month, and keep the settings. Vouchsafe then uses them for later files too.`,
    );
  // A number such as `3,5` can be read in only one way, so only a number such as `3,125` matters.
  const [cell] = columnsWithOtherMark(recipe, earlier).flatMap(({ notation }) => Object.values(notation.open));
  if (cell === undefined || decimalMark !== undefined) return;
  throw needsOwnerError(
    say`The number "${cell}" would be read with another decimal mark than the earlier numbers.`,
    say`Import the file by hand, choose the decimal mark, and keep the settings. Vouchsafe then uses them for later files too.`,
  );
}

/** Whether the other notation may give some of the file's rows other times or values. */
export function isOtherNotation(recipe: Recipe, other: Notation): boolean {
  return isOtherOrder(recipe.plan, other) || columnsWithOtherMark(recipe, other).length > 0;
}

function needsOwnerError(what: Sentence, remedy: Sentence): AppError {
  return new AppError('IMPORT_NEEDS_OWNER', { what, consequence: 'The file is not imported yet.', remedy });
}

export function isOtherOrder(plan: Plan, { order }: Notation): boolean {
  return order !== undefined && order !== plan.time?.order && orderedDate(plan) !== undefined;
}

function columnsWithOtherMark(recipe: Recipe, { decimals }: Notation) {
  if (decimals === undefined) return [];
  const earlierMark = (column: string) => (decimals.exceptIn.includes(column) ? otherThan(decimals.mark) : decimals.mark);
  return numberColumnsOf(recipe).filter(({ name, mark }) => mark !== earlierMark(name));
}
