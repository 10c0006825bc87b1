/**
 * Decides which columns get a unit from the lines above the header. A line may describe one column by its name, as `Sensor 1,Oil (°C)`
 * does. A row of group titles, such as `,Temperature (°C),,Pressure (bar),`, describes the columns below each title.
 * Any other title with a unit is about something unknown, so its unit is only offered in a question (check/missed-units.ts).
 */

import { shareQuantity, suitsName } from '../../units/quantities.ts';
import { unitInLegend, unitInName } from '../../units/titles.ts';
import { type CellClass, timeName } from '../columns/cell-class.ts';
import type { Row } from '../plan.ts';
import type { Header } from './header.ts';
import { numberColumns } from './header-checks.ts';

/** Returns what the rows `above` the data say about the unit of each column. */
export function titleUnitsOf(found: Header, above: readonly Row[], names: readonly string[], classes: readonly CellClass[]) {
  const { names: header, groups } = found;
  if (header === null) return [];
  const known = new Set(names.filter((name) => !timeName.test(name)).map((name) => name.toLowerCase()));
  const entries = above.filter(({ line }) => line < header.line).map((row) => ({ row, parts: partsOf(row) }));
  const legends = entries.filter(({ parts }) => [2, 3].includes(parts.length) && known.has((parts[0] as string).toLowerCase()));
  const byName = Map.groupBy(legends, ({ parts }) => parts[0]?.toLowerCase());
  const titles = groups === null || legends.some(({ row }) => row === groups) ? [] : groups.cells;
  const isAligned = groups !== null && standsAboveColumns(groups, above, header, classes);
  return names.map((name, column) => {
    const described = (byName.get(name.toLowerCase()) ?? []).flatMap(({ parts }) => unitInDescription(parts.at(-1) as string) ?? []);
    if (described[0] !== undefined)
      return { unit: described[0], isSure: new Set(described).size === 1 && suitsName(name, described[0]) !== false };
    // A group title spans several columns, so take the nearest title to the left.
    const title = titles.slice(0, column + 1).findLast(Boolean) ?? '';
    const unit = unitInName(title);
    if (unit === null || suitsName(name, unit) !== false || shareQuantity(name, title)) return { unit, isSure: isAligned };
    // The name has another quantity than the unit. A setting is then about something else, but a group may be `Flow` and `Return`.
    return { unit: isAligned ? unit : null, isSure: isAligned && Boolean(titles[column]) && suitsName(title, unit) === null };
  });
}

function partsOf({ cells }: Row): readonly string[] {
  const filled = cells.filter(Boolean).map((cell) => cell.replace(/ ?:$/, ''));
  return filled.length === 1 ? (filled[0] as string).replace(/^#\s*/, '').split(/ ?[:=] ?/) : filled;
}

/** Only a unit in brackets at the end counts, because `accuracy 1 %` is no description. `unitInLegend` reads `(in 0.1 °C)` later. */
function unitInDescription(text: string): string | null {
  return /[\])]$/.test(text) && unitInLegend(text) === null ? unitInName(text) : null;
}

/** Whether the cells of a row belong to the columns below them, and are not just a setting and its value. */
function standsAboveColumns({ cells, line }: Row, above: readonly Row[], header: Row, classes: readonly CellClass[]): boolean {
  const numbers = numberColumns(classes);
  const [first = ''] = cells;
  const withUnits = numbers.filter((column) => unitInName(cells[column] ?? '') !== null);
  if (withUnits.length > 1 && (first === '' || numbers.every((column) => cells[column]))) return true;
  const touchesHeader = above.filter((row) => row.line >= line && row.line < header.line).length === header.line - line;
  const namesTime = timeName.test(first) && cells.length >= header.cells.length;
  return touchesHeader && (first === '' || namesTime || withUnits.length > 1 || withUnits[0] === 0);
}
