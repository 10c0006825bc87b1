/**
 * Reads the multi-row header that industrial data recorders write. Its last row (`foot`) names the time columns, and the rows above it
 * describe the measuring channels. Each of those rows has a label, such as `Tag` or `Unit`, above one of the time columns.
 */

import { isUnit } from '../../units/spelling.ts';
import { unitInCell } from '../../units/titles.ts';
import { type CellClass, classOf, timeName } from '../columns/cell-class.ts';
import type { Row } from '../plan.ts';
import { namesLabel, propertyLabel, qualifier, unitsLabel } from './property-rows.ts';

/**
 * Returns the names and units of a recorder's header, or null for any other header. It also returns null if `found` already names all
 * columns properly, because saved import settings and existing series depend on those names. @param found the row that looks most like
 * names
 */
export function recorderHeader(above: readonly Row[], classes: readonly CellClass[], found: Row | null) {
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
