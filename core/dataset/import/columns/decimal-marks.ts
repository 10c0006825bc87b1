/** Detects whether a file uses a decimal point or a decimal comma. Also finds single columns that use the other decimal mark. */
import type { DecimalMark } from '../../decimal.ts';
import type { Layout } from '../plan.ts';
import { parseNumber } from './numbers.ts';

/** Detects the decimal mark. If the mark is ambiguous, the result's `open` field holds an ambiguous cell such as `1,234`. */
export function decimalMarkOf(
  sample: readonly (readonly string[])[],
  delimiter: string,
): { readonly mark: DecimalMark; readonly open: string | null } {
  const evidence = { '.': 0, ',': 0 };
  let open: { readonly cell: string; readonly column: number } | null = null;
  for (const cells of sample) {
    for (const [column, cell] of cells.entries()) {
      const marksInCell = cell.match(/[.,]/g);
      if (marksInCell === null || !/^[-+(]?[\d.,'’ \u00a0\u202f]+(?:[eE][-+]?\d+)?\D{0,12}$/u.test(cell)) continue;
      const last = marksInCell.at(-1) as DecimalMark;
      const other = last === '.' ? ',' : '.';
      const asDecimal = parseNumber(cell, last) !== null;
      const asGroups = parseNumber(cell, other) !== null;
      if (asDecimal && !asGroups) evidence[last]++;
      else if (asGroups && !asDecimal) evidence[other]++;
      else if (asDecimal) open ??= { cell, column };
    }
  }
  if (evidence[','] > evidence['.']) return { mark: ',', open: ambiguousCell(sample) };
  if (evidence['.'] > 0) return { mark: '.', open: null };
  if (open === null) return { mark: '.', open };
  const { cell, column } = open;
  // In a comma-separated file, the comma in a quoted `1,234` separates thousands.
  // In other files, the cell has two possible values, because its point or comma may be a decimal mark or a thousands separator.
  // Choose the value that is closer to the column's integers.
  // For example, `1,234` is read as 1234 if the column also has `987`. But `99,123` is read as 99.123 if the column also has `100`.
  const cells = sample.map((row) => row[column] ?? '');
  const greatest = (pattern: RegExp) =>
    cells.reduce((most, each) => (pattern.test(each) ? Math.max(most, Number.parseInt(each, 10)) : most), 0);
  const isGrouped = delimiter === ',' ? cell.includes(',') : greatest(/^\d{1,3}$/) > 3 * greatest(/^\d+[.,]/);
  return { mark: cell.includes(',') === isGrouped ? '.' : ',', open: cell };
}

/** Finds the columns whose decimal mark differs from `mark`, the decimal mark of the file as a whole. */
export function columnMarksOf({ names, sample }: Layout, mark: DecimalMark): ReadonlyMap<number, DecimalMark> {
  const other = mark === '.' ? ',' : '.';
  const needs = (cell: string, one: DecimalMark, not: DecimalMark) =>
    cell.includes(one) && parseNumber(cell, one) !== null && parseNumber(cell, not) === null;
  const columns = [...names.keys()].filter((column) => {
    const cells = sample.map((row) => row[column] ?? '').filter((cell) => cell !== '');
    return cells.filter((cell) => needs(cell, other, mark)).length * 2 > cells.length && !cells.some((cell) => needs(cell, mark, other));
  });
  return new Map(columns.map((column) => [column, other]));
}

/**
 * Looks for a column in which all cells look like `52.121`. Returns the column's first cell, or null if there is no such column.
 * In such a column, the point may be a decimal mark or a thousands separator, even if other columns use decimal commas.
 */
function ambiguousCell(sample: readonly (readonly string[])[]): string | null {
  return sample[0]?.find((_, column) => sample.every((cells) => /^-?[1-9]\d{0,2}\.\d{3}$/.test(cells[column] ?? ''))) ?? null;
}
