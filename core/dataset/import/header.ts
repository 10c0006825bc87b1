/** Finds the column names and units among the rows above the data. */

import { isUnit } from '../units/spelling.ts';
import { unitInCell, unitInName } from '../units/titles.ts';
import { type CellClass, classOf, timeName } from './cell-class.ts';
import type { Row } from './layout.ts';
import { ALIGNED } from './records.ts';

const HEADER_ROWS_MAX = 10;

interface Header {
  readonly names: Row | null;
  readonly units: Row | null;
  /** A row above the column names. Each title in this row applies to a group of columns, and may contain a unit. */
  readonly groups: Row | null;
}

/** Chooses the row with the column names. The main criterion is the number of distinct texts in a row. Rows of units are excluded. */
function namesRow(candidates: readonly Row[], classes: readonly CellClass[]): Row | null {
  const width = classes.length;
  const time = classes.indexOf('time');
  const isBelowMerged = (cells: readonly string[], line: number) => {
    const upper = candidates.find((row) => row.line === line - 1)?.cells ?? [];
    return timeName.test(upper[time] ?? '') && upper.some((cell, column) => cell === '' && cells[column]);
  };
  const score = ({ cells, line }: Row) =>
    new Set(cells.filter((cell, column) => cell !== '' && classes[column] !== 'empty')).size -
    (cells.some((cell) => /^-?\d/.test(cell)) ? 0.25 : 0) +
    (timeName.test(cells[time] ?? '') ? 0.5 : 0) +
    (cells[time] === '' && isBelowMerged(cells, line) ? 1.5 : 0);
  const [names] = candidates
    .filter((row) => !isUnitRow(row, classes))
    .toSorted((left, right) => score(right) - score(left) || right.line - left.line);
  const chosen =
    names !== undefined && (distinctCount(names) > 1 || width <= 2)
      ? names
      : (candidates.find((row) => distinctCount(row) > 1) ?? candidates.at(-1));
  return chosen === undefined || (distinctCount(chosen) === 1 && width > 2) || (chosen.cells.length * 2 <= width && width > 4)
    ? null
    : chosen;
}

function distinctCount({ cells }: Row): number {
  return new Set(cells.filter((cell) => cell !== '')).size;
}

export function headerOf(above: readonly Row[], classes: readonly CellClass[], userChoice: Row | null | undefined): Header {
  const width = classes.length;
  // A row that is wider than the table is assumed to be a title.
  // The row directly above the data is an exception. It may be a header that is wider because some of its columns have no data.
  const candidates = above
    .slice(-HEADER_ROWS_MAX)
    .filter((row) => row === above.at(-1) || row.cells.findLastIndex((cell) => cell !== '') < width)
    .filter(({ cells }) => Math.abs(cells.length - width) < 2 || cells.every((cell) => classOf(cell) !== 'number'));
  // A line with a logger's settings may have as many cells as a table row by chance. Such a line looks like a header.
  // So also check the rows between a possible header and the data. Each of those rows must have about as many cells as a table row.
  const isNear = (row: Row) => {
    const between = above.slice(above.indexOf(row) + 1);
    const isSetting =
      row.cells.includes('=') ||
      (row.cells[0]?.startsWith('#') && (row.cells.length < width - 1 || row.cells.some((cell) => classOf(cell) === 'number')));
    const hasTime = timeName.test(row.cells[classes.indexOf('time')] ?? '') && !row.cells.some((cell) => cell.startsWith('='));
    return !isSetting && (hasTime || between.length < 2 || between.every(({ cells }) => Math.abs(cells.length - width) < 2));
  };
  const chosen = userChoice === undefined ? namesRow(candidates.filter(isNear), classes) : userChoice;
  if (chosen === null) return { names: null, units: null, groups: null };
  const units = candidates.find((row) => row !== chosen && row.line > chosen.line - 2 && isUnitRow(row, classes)) ?? null;
  const isGroups = (row: Row) =>
    row !== units &&
    row.cells.length <= width &&
    row.cells.length * 2 > width &&
    (distinctCount(row) > 1 || row.cells[0] === '') &&
    row.cells.every((cell) => classOf(cell) !== 'number');
  const groups =
    candidates.findLast((row) => row.line < chosen.line && isGroups(row) && row.cells.some((cell) => unitInName(cell) !== null)) ?? null;
  return { names: chosen, units, groups };
}

function isUnitRow({ cells }: Row, classes: readonly CellClass[]): boolean {
  if (cells.length === 1 && classes.length > 1) return false;
  // Campbell loggers allow any text as a unit, so their row of units is recognized by its first two cells.
  if (cells[0] === 'TS' && cells[1] === 'RN') return true;
  const measured = cells.filter((cell, column) => unitInCell(cell) !== null && classes[column] !== 'time' && classes[column] !== 'text');
  // In a row of units, a bare `C` or `F` is also accepted as a unit.
  const units = measured.filter((cell) => /^(\[.*\]|C|F)$/.test(cell) || isUnit(unitInCell(cell) ?? ''));
  return units.length > 0 && units.length * 2 >= measured.length;
}

export function unitOf({ units, groups }: Header, name: string, column: number): string | null {
  const own = unitInCell(units?.cells[column] ?? '') ?? unitInName(name);
  if (own !== null || groups === null) return own;
  // A group title spans several columns, so use the nearest non-empty title to the left.
  return unitInName(groups.cells.slice(0, column + 1).findLast((cell) => cell !== '') ?? '');
}

/** Returns the column names from the header. The name at index i belongs to data column i. */
export function namesOf(
  { names: row, units }: Header,
  above: readonly Row[],
  classes: readonly CellClass[],
  delimiter: string,
): readonly string[] {
  if (row === null) return [];
  const upper = above.find(
    (other) => other.line === row.line - 1 && other !== units && other.cells.filter((cell) => cell !== '').length > 1,
  );
  // If a header cell is merged over two rows, the column's name is in the upper row.
  const isMerged = upper?.cells.every((cell) => !cell.startsWith('#') && ['text', 'empty'].includes(classOf(cell)));
  let names = row.cells.map((name, column) => name || (isMerged && classes[column] !== 'empty' && upper?.cells[column]) || '');
  // In some files, spaces separate the columns. But a space before a unit in brackets, or after a leading `#` or `%`, is no separator.
  if (delimiter === ALIGNED && names.length !== classes.length)
    names = names
      .join(' ')
      .replace(/^[#%] /, '')
      .split(/ (?![[(])/);
  // The code below handles a header that has exactly one name fewer than the data has columns.
  // If the last column is empty, no name is missing, because that column only comes from a delimiter at the end of each line.
  if (names.length !== classes.length - 1 || classes.at(-1) === 'empty') return names;
  const time = classes.indexOf('time');
  if (time >= 0 && timeName.test(names[time] ?? ''))
    return classes[time + 1] === 'time' && !timeName.test(names[time + 1] ?? '') ? names.toSpliced(time + 1, 0, '') : names;
  // Programs such as R leave out the name of the first column.
  return ['', ...names];
}
