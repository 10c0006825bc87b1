/**
 * Protects a folder source against misread dates and numbers. A file's *notation* is its order of day and month, and its decimal mark.
 * If a file would be read with another notation than the stored rows of its series, it waits for the owner (docs/spec/sources.md).
 */

import { AppError } from '../../../../base/app-error.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { DecimalMark } from '../../../../dataset/decimal.ts';
import { markOf } from '../../../../dataset/import/columns/decimal-marks.ts';
import { parseNumber } from '../../../../dataset/import/columns/numbers.ts';
import { choosableOf } from '../../../../dataset/import/columns/renaming.ts';
import { optionName } from '../../../../dataset/import/decisions.ts';
import type { ImportOptions } from '../../../../dataset/import/options.ts';
import type { Plan } from '../../../../dataset/import/plan.ts';
import type { Recipe } from '../../../../dataset/import/recipe.ts';
import { eachFileRow } from '../../../../dataset/import/rows/rows.ts';
import { type DateOrder, TimeScanner } from '../../../../dataset/import/time/times.ts';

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
export async function requireNotation(recipe: Recipe, earlier: Notation, importOptions: ImportOptions) {
  const { dateOrder, decimalMark } = { ...importOptions.decided, ...importOptions };
  const { plan } = recipe;
  const date = orderedDate(plan);
  if (date !== undefined && dateOrder === undefined && isOtherOrder(plan, earlier))
    throw needsOwnerError(
      say`In the date "${date}", day and month seem to be in a different order than in the earlier dates.`,
      say`Import the file by hand, choose the order of day and month, and keep the settings. Vouchsafe then uses them for later files too.`,
    );
  const cell = decimalMark === undefined ? await findAmbiguousNumber(recipe, earlier) : undefined;
  if (cell === undefined) return;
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

/**
 * Returns a sample date whose meaning depends on the order of day and month, such as `04/03/2026`.
 * Returns undefined for dates such as `2026-03-04`.
 */
function orderedDate({ time, layout }: Plan): string | undefined {
  const column = time?.parts.find(({ part }) => part === 'date')?.column;
  if (time === null || column === undefined) return undefined;
  const scanner = new TimeScanner();
  const date = layout.sample.map((cells) => cells[column] ?? '').find((cell) => scanner.date(cell, time.order));
  return date !== undefined && scanner.isOrdered ? date.trim() : undefined;
}

export function isOtherOrder(plan: Plan, { order }: Notation): boolean {
  return order !== undefined && order !== plan.time?.order && orderedDate(plan) !== undefined;
}

const otherMark = (mark: DecimalMark) => (mark === '.' ? ',' : '.');

function columnsWithOtherMark(recipe: Recipe, { decimals }: Notation): number[] {
  if (decimals === undefined) return [];
  const { plan } = recipe;
  const earlier = (column: number) =>
    decimals.exceptIn.includes(optionName(plan.layout, column)) ? otherMark(decimals.mark) : decimals.mark;
  const numbers = new Set(choosableOf(recipe).flatMap(({ kind, position }) => (kind === 'number' ? position : [])));
  return [...numbers].filter((column) => markOf(plan, column) !== earlier(column));
}

/**
 * Finds an ambiguous number, such as `3,125`, in a column whose decimal mark has changed.
 * A number such as `3,5` can be read in only one way.
 */
async function findAmbiguousNumber(recipe: Recipe, earlier: Notation): Promise<string | undefined> {
  const columns = columnsWithOtherMark(recipe, earlier);
  if (columns.length === 0) return undefined;
  const hasTwoValues = (cell = '') => /[.,]/.test(cell) && parseNumber(cell, '.') !== null && parseNumber(cell, ',') !== null;
  let found: string | undefined;
  await eachFileRow(recipe.source, recipe.plan, (cells) => {
    found ??= columns.map((column) => cells[column]?.trim()).find(hasTwoValues);
  });
  return found;
}
