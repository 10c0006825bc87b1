/**
 * Finds the column names and units of an imported file among the rows above its data.
 * Those rows may also hold titles, a logger's settings, or *properties* of the columns, such as `Gain,1,10`.
 * Throughout this file, `classes` says what each column of the data mostly holds: numbers, times or text.
 */

import { suitsName } from '../../units/quantities.ts';
import { isUnit } from '../../units/spelling.ts';
import { unitInCell, unitInName } from '../../units/titles.ts';
import { type CellClass, classOf, timeName } from '../columns/cell-class.ts';
import { ALIGNED } from '../formats/records.ts';
import type { Row } from '../plan.ts';
import { namesLabel, propertyLabel, qualifier, unitsLabel } from './property-rows.ts';

const HEADER_ROWS_MAX = 10;
const endsWithMark = (above: readonly Row[]) => /^[^\w,]*(?:begin|start)?[ _]?dat(?:a|en)[^\w,]*$/i.test(above.at(-1)?.cells.join() ?? '');
const holds = ({ cells }: Row, kind: CellClass) => cells.some((cell) => classOf(cell) === kind);
const distinctCount = ({ cells }: Row) => new Set(cells.filter(Boolean)).size;
const isPair = ({ cells }: Row) => cells[0] !== '' && cells.findLastIndex(Boolean) === 1;

export interface Header {
  readonly names: Row | null;
  readonly units: Row | null;
  /** A row above the column names. Each title in this row applies to a group of columns, and may contain a unit. */
  readonly groups: Row | null;
  /** The names, if they come from several rows. */
  readonly cells?: readonly string[];
}

/** Chooses the row with the column names. The main criterion is the number of distinct texts in a row. Rows of units are excluded. */
function namesRow(candidates: readonly Row[], classes: readonly CellClass[]): Row | null {
  const width = classes.length;
  const time = classes.indexOf('time');
  const mayBeNames = (row: Row) => row.cells.length >= width && (isTitled(row, classes) || row.cells[0] === '') && distinctCount(row) > 1;
  // A row such as `Time,V` counts as names, and not as units, unless there is a row of names above it.
  const isUnits = (row: Row) =>
    isUnitRow(row, classes) && (!isTitled(row, classes) || candidates.some((upper) => upper.line < row.line && mayBeNames(upper)));
  const isBelowMerged = (cells: readonly string[], line: number) => {
    const upper = candidates.find((row) => row.line === line - 1)?.cells ?? [];
    return timeName.test(upper[time] ?? '') && upper.some((cell, column) => cell === '' && cells[column]);
  };
  const score = ({ cells, line }: Row) =>
    new Set(cells.filter((cell, column) => cell !== '' && classes[column] !== 'empty')).size -
    (cells.some((cell) => /^-?\d/.test(cell)) ? 0.25 : 0) -
    (cells.length > 1 && cells.slice(1).every((cell) => qualifier.test(cell)) ? 0.4 : 0) +
    // Prefer a row that names the time column.
    // If the data has only elapsed times, a line such as `Time, 09:00:00` gets no bonus, because it gives the start time of the recording.
    (timeName.test(cells[Math.max(0, time)] ?? '') && (time >= 0 || cells.every((cell) => classOf(cell) !== 'time')) ? 0.5 : 0) +
    (cells[time] === '' && isBelowMerged(cells, line) ? 1.5 : 0);
  const lacksNumberColumnName = ({ cells }: Row) => classes.some((kind, column) => kind === 'number' && !cells[column]);
  // Find a complete row of names. Rows below it are not the header: one with a label such as `Gain` describes the columns, and one with
  // empty cells only continues the names.
  const isComplete = (row: Row) => isTitled(row, classes) && !lacksNumberColumnName(row) && !holds(row, 'time');
  const completeNamesRow = candidates.find((row) => isComplete(row) && !isUnits(row) && !isProperty(row));
  const isDetail = (row: Row) =>
    row.line > (completeNamesRow?.line ?? row.line) &&
    (isProperty(row) || (!isTitled(row, classes) && (lacksNumberColumnName(row) || isNumeric(row))));
  const [names] = candidates
    .filter((row) => !isUnits(row) && !isDetail(row))
    .toSorted((left, right) => score(right) - score(left) || right.line - left.line);
  const isClear = names !== undefined && (distinctCount(names) > 1 || width <= 2);
  const chosen = isClear ? names : (candidates.find((row) => distinctCount(row) > 1) ?? candidates.at(-1));
  if (chosen === undefined) return null;
  return (distinctCount(chosen) === 1 && width > 2) || (chosen.cells.length * 2 <= width && width > 4) ? null : chosen;
}

/** Returns whether a row names the time column, or has a label such as `Channel`. */
function isTitled({ cells }: Row, classes: readonly CellClass[]): boolean {
  return timeName.test(cells[Math.max(0, classes.indexOf('time'))] ?? '') || namesLabel.test(cells[0] ?? '');
}

/**
 * Returns whether a row holds a property of the columns, judged by its first cell.
 * A first cell such as `Sample time` or `Index` may also be a column's name, so it counts only in a row of numbers.
 */
function isProperty(row: Row): boolean {
  const [label = ''] = row.cells;
  return propertyLabel.test(label) && (isNumeric(row) || !(timeName.test(label) || /^(id|index|samples?)$/i.test(label)));
}

function isNumeric({ cells }: Row): boolean {
  return cells[0] !== '' && cells.filter((cell) => classOf(cell) === 'number').length * 2 >= cells.length;
}

/**
 * Chooses the rows with the names, the units and the group titles.
 * `userChoice` overrides the row of names, and null means that the file has none.
 */
export function headerOf(above: readonly Row[], classes: readonly CellClass[], userChoice?: Row | null): Header {
  const width = classes.length;
  const hasTableWidth = ({ cells }: Row) => Math.abs(cells.length - width) < 2;
  // Collect the rows that may belong to the header. A row that is wider than the table is assumed to be a title, unless it is directly
  // above the data: a header is wider if some of its columns have no data. Normally only the last `HEADER_ROWS_MAX` rows count. But many
  // rows of properties can separate the names from the data, so we also take the whole block of similarly wide rows, from its row of names
  // down.
  const blockWidth = above.at(-1)?.cells.length ?? 0;
  const blockStart = above.findLastIndex(({ cells }) => cells.length * 2 <= blockWidth || cells.length > blockWidth + 1) + 1;
  const block = blockWidth < width ? [] : above.slice(blockStart);
  const labelled = block.slice(block.slice(0, -1).findLastIndex(({ cells }) => cells[0] === '') + 1);
  const named = labelled.findIndex((row) => isTitled(row, classes) && !isProperty(row));
  const propertyBlock = named < 0 ? [] : labelled.slice(named);
  const isTitle = (row: Row) => row !== above.at(-1) && row.cells.findLastIndex(Boolean) >= width;
  const last = above.slice(-HEADER_ROWS_MAX).filter((row) => !isTitle(row) && (hasTableWidth(row) || !holds(row, 'number')));
  const candidates = above.filter((row) => propertyBlock.includes(row) || last.includes(row));
  // A line with a logger's settings may have as many cells as a table row by chance. Such a line looks like a header.
  // So also check the rows between a possible header and the data. Each of those rows must have about as many cells as a table row.
  const mayBeHeader = (row: Row) => {
    const between = above.slice(above.indexOf(row) + 1);
    const isSetting = row.cells.includes('=') || (row.cells[0]?.startsWith('#') && (row.cells.length < width - 1 || holds(row, 'number')));
    const hasTime = timeName.test(row.cells[classes.indexOf('time')] ?? '') && !row.cells.some((cell) => cell.startsWith('='));
    if (isSetting || isAmongSettings(row, above, classes)) return false;
    return hasTime || row === propertyBlock[0] || between.length < 2 || between.every(hasTableWidth);
  };
  const chosen = userChoice === undefined ? namesRow(candidates.filter(mayBeHeader), classes) : userChoice;
  const isDetected = userChoice === undefined && !endsWithMark(above);
  const ofLevels = isDetected ? (levelsHeader(above, classes) ?? recorderHeader(above, classes, chosen)) : null;
  if (ofLevels !== null) return { ...ofLevels, groups: null };
  if (chosen === null) return { names: null, units: null, groups: null };
  const isSetting = (row: Row) => row.line < chosen.line && isUnitSetting(row, chosen, classes);
  const unitRows = candidates.filter((row) => row !== chosen && row.line > chosen.line - 2 && isUnitRow(row, classes) && !isSetting(row));
  const units = unitRows.find(({ cells }) => unitsLabel.test(cells[0] ?? '')) ?? unitRows[0] ?? null;
  const spansTable = ({ cells }: Row) => cells.length <= width && cells.length * 2 > width;
  const isGroups = (row: Row) =>
    row !== units && spansTable(row) && (distinctCount(row) > 1 || row.cells[0] === '') && !holds(row, 'number');
  const hasUnit = ({ cells }: Row) => cells.some((cell) => unitInName(cell) !== null);
  return { names: chosen, units, groups: candidates.findLast((row) => row.line < chosen.line && isGroups(row) && hasUnit(row)) ?? null };
}

/**
 * Reads a header of pandas, which has a row for each level of names, and the name of the time column alone below them.
 * If several levels tell all columns apart, a name is put together from them. Returns null for any other header.
 */
function levelsHeader(above: readonly Row[], classes: readonly CellClass[]): Omit<Header, 'groups'> | null {
  const [time = '', ...others] = above.at(-1)?.cells ?? [];
  if (classes[0] !== 'time' || others.length !== classes.length - 1 || others.some(Boolean)) return null;
  const block = above.slice(above.findLastIndex(({ cells }) => cells.length !== classes.length) + 1, -1);
  const isLevel = ({ cells: [label = '', ...names] }: Row) =>
    !propertyLabel.test(label) &&
    !/^(ch|channels?|kanal)\W*$/i.test(label) &&
    new Set(names.filter((name) => classOf(name) === 'text')).size === others.length;
  const levels = block.filter((row) => isLevel(row) && !isUnitRow(row, classes));
  if (levels[0] === undefined || levels.length < 2) return null;
  const names = others.map((_, index) => levels.map(({ cells }) => cells[index + 1] as string));
  const cells = names.map((parts) => parts.filter((part) => !qualifier.test(part)).join(' ') || parts.join(' '));
  return { names: levels[0], units: block.find((row) => isUnitRow(row, classes)) ?? null, cells: [time, ...cells] };
}

/** Whether a row is a setting such as `Pressure unit,bar` or `CH2,Oil,bar`, whose unit stands above a column only by chance. */
function isUnitSetting(row: Row, names: Row, classes: readonly CellClass[]): boolean {
  const [label = '', ...values] = row.cells;
  if (isBareUnit(label)) return false;
  if (!isPair(row)) return !unitsLabel.test(label) && !values.every(isBareUnit);
  return classes.filter((kind) => kind === 'number').length > 1 || suitsName(names.cells[1] ?? '', values[0] ?? '') === false;
}

/** Whether a row is one of several settings such as `Method,slow ramp`. Two columns need a line such as `BeginData` as a sign. */
export function isAmongSettings(row: Row, above: readonly Row[], classes: readonly CellClass[]): boolean {
  if (row === above.at(-1) && endsWithMark(above)) return above.length > 2 && classes.length > 1;
  const namesTime = classes.includes('time') && isTitled(row, classes);
  const fitsTable = classes.findLastIndex((kind) => kind !== 'empty') < 2 && !endsWithMark(above);
  if (fitsTable || !isPair(row) || namesTime) return false;
  const index = above.indexOf(row);
  const near = above.slice(Math.max(0, index - 2), index + 3);
  const neighbours = near.filter((other) => other !== row && isPair(other) && !isUnitRow(other, classes));
  // Directly above the data, the row may be a header that lacks a name, so one title above it is not enough.
  return neighbours.length >= (row === above.at(-1) ? 2 : 1);
}

/** Moves the names as the owner has chosen. A row of units with as many cells as the names moves with them. */
export function shifted(header: Header, shift: number | undefined): Header {
  const { names, units } = header;
  if (shift === undefined || names === null) return header;
  const move = (cells: readonly string[]) => (shift < 0 ? cells.slice(-shift) : [...new Array<string>(shift).fill(''), ...cells]);
  const movedUnits = units?.cells.length === names.cells.length ? { ...units, cells: move(units.cells) } : units;
  return { ...header, cells: move(header.cells ?? names.cells), units: movedUnits };
}

/** Returns whether a cell starts with a unit, as `V (Voltage)` does, or says that there is none. */
function isBareUnit(cell: string): boolean {
  const unit = unitInCell(cell);
  return unit === null || isUnit(unit.replace(/ \(.*/, ''));
}

function isUnitRow({ cells }: Row, classes: readonly CellClass[]): boolean {
  if (cells.length === 1 && classes.length > 1) return false;
  // Campbell loggers allow any text as a unit, so their row of units is recognized by its first two cells.
  if (cells[0] === 'TS' && cells[1] === 'RN') return true;
  // A first cell such as `Unit` labels a row of units if the column below it holds times or numbers.
  // If `Unit` were that column's name, the column would hold text.
  if (unitsLabel.test(cells[0] ?? '') && (classes[0] === 'time' || (classes[0] === 'number' && cells.slice(1).some(isBareUnit))))
    return true;
  // Beside `max`, `min` does not mean minutes.
  if (cells.some((cell) => /^(max|avg|mean)\.?$/i.test(cell)) && cells.every((cell) => /^min\.?$/i.test(cell) || !isUnit(cell)))
    return false;
  const measured = cells.filter((cell, column) => unitInCell(cell) !== null && classes[column] !== 'time' && classes[column] !== 'text');
  // In a row of units, a bare `C` or `F` is also accepted as a unit.
  const units = measured.filter((cell) => /^(\[.*\]|C|F)$/.test(cell) || isUnit(unitInCell(cell) ?? ''));
  return units.length > 0 && units.length * 2 >= measured.length;
}

/** Returns the unit that a column has in the row of units or in its name. */
export function unitOf({ units }: Header, name: string, column: number): string | null {
  const cell = units?.cells[column] ?? '';
  return (unitsLabel.test(cell) ? null : unitInCell(cell)) ?? unitInName(name);
}

/** Returns the column names from the header. The name at index i belongs to data column i. */
export function namesOf(header: Header, above: readonly Row[], classes: readonly CellClass[], delimiter: string): readonly string[] {
  const { names: row, units, cells } = header;
  if (row === null || cells !== undefined) return cells ?? [];
  const upper = above.find((other) => other.line === row.line - 1 && other !== units && other.cells.filter(Boolean).length > 1);
  // If a header cell is merged over two rows, the column's name is in the upper row.
  const isMerged = upper?.cells.every((cell) => !cell.startsWith('#') && ['text', 'empty'].includes(classOf(cell)));
  let names = row.cells.map((name, column) => name || (isMerged && classes[column] !== 'empty' && upper?.cells[column]) || '');
  // In some files, spaces separate the columns. But a space before a unit in brackets, or after a leading `#` or `%`, is no separator.
  const line = names.join(' ').replace(/^[#%] /, '');
  if (delimiter === ALIGNED && names.length !== classes.length) names = line.split(/ (?![[(])/);
  // The code below handles a header that has exactly one name fewer than the data has columns.
  // If the last column is empty, no name is missing, because that column only comes from a delimiter at the end of each line.
  if (names.length !== classes.length - 1 || classes.at(-1) === 'empty') return names;
  const time = classes.indexOf('time');
  if (time >= 0 && timeName.test(names[time] ?? ''))
    return classes[time + 1] === 'time' && !timeName.test(names[time + 1] ?? '') ? names.toSpliced(time + 1, 0, '') : names;
  // Programs such as R leave out the name of the first column.
  return ['', ...names];
}

/**
 * Reads the multi-row header that industrial data recorders write. Its last row (`foot`) names the time columns, and the rows above it
 * describe the measuring channels. Each of those rows has a label, such as `Tag` or `Unit`, above one of the time columns.
 * Returns the names and units of a recorder's header, or null for any other header. It also returns null if `found` already names all
 * columns properly, because saved import settings and existing series depend on those names. @param found the row that looks most like
 * names
 */
function recorderHeader(above: readonly Row[], classes: readonly CellClass[], found: Row | null) {
  const foot = above.at(-1);
  if (foot === undefined || !timeName.test(foot.cells[0] ?? '') || foot.cells.some((cell) => classOf(cell) === 'time')) return null;
  const leadingColumns = countLeadingColumns(above, foot, classes);
  if (leadingColumns >= classes.length) return null;
  const ofChannels = ({ cells }: Row) => cells.slice(leadingColumns).filter(Boolean);
  const labelOf = ({ cells }: Row) => cells.slice(0, leadingColumns).filter(Boolean).join(' ');
  const isUnits = (row: Row) =>
    unitsLabel.test(labelOf(row)) || ofChannels(row).filter((cell) => isUnit(unitInCell(cell) ?? '')).length * 2 > ofChannels(row).length;
  const describes = (row: Row) =>
    Math.abs(row.cells.length - classes.length) < 2 &&
    row.cells.slice(0, leadingColumns).filter(Boolean).length <= 1 &&
    row.cells.every((cell) => classOf(cell) !== 'time');
  const distinct = (row: Row) => new Set(ofChannels(row)).size;
  const block = above.slice(above.slice(0, -1).findLastIndex((row) => !describes(row)) + 1, -1).filter((row) => labelOf(row) !== '');
  const hasText = (row: Row) => ofChannels(row).some((cell) => classOf(cell) === 'text');
  const worded = block.filter((row) => !isUnits(row) && !propertyLabel.test(labelOf(row)) && hasText(row));
  const isChannelRow = found !== null && worded.includes(found);
  if (isChannelRow && classes.slice(0, leadingColumns).every((kind) => kind === 'time')) return null;
  const tags = worded.findLast((row) => namesLabel.test(labelOf(row)) && !/^(channels?|kanal)\W*$/i.test(labelOf(row)));
  // Below a row of tags, words such as `avg` are no names.
  const own = tags !== undefined && ofChannels(foot).every((cell) => qualifier.test(cell)) ? [] : ofChannels(foot);
  if (own.length > 0 && (found === foot || (!isUnits(foot) && distinct(foot) === own.length))) return null;
  const fullest = worded.toSorted((left, right) => distinct(right) - distinct(left) || right.line - left.line)[0];
  const names = isChannelRow ? found : (tags ?? fullest);
  if (names === undefined) return null;
  // A channel without a tag keeps its number.
  const nameOf = (column: number) => (column < leadingColumns ? foot.cells[column] : names.cells[column] || fullest?.cells[column]);
  return { names, units: [...block, foot].find(isUnits) ?? null, cells: classes.map((_, column) => nameOf(column) ?? '') };
}

/** Returns the number of columns before the first channel. */
function countLeadingColumns(above: readonly Row[], foot: Row, classes: readonly CellClass[]): number {
  const named = foot.cells.findLastIndex((cell) => cell !== '') + 1;
  if (named < classes.length) return named;
  const times = classes.findIndex((kind) => kind !== 'time');
  const isLabel = (cell = '') => unitsLabel.test(cell) || namesLabel.test(cell);
  return times + Number(times < 1 || above.slice(0, -1).some(({ cells }) => isLabel(cells[times])));
}
