/**
 * Some files contain a small table for each day, with the date in the table's title and only the time of day in its rows.
 * During an import, this module adds the title's date to each row, so that later steps see complete timestamps.
 */

import { classOf } from '../columns/cell-class.ts';
import type { FoundTable } from '../layout/table-finder.ts';
import type { RowSource } from '../plan.ts';
import { rewritten } from '../rows/rewritten.ts';
import { TimeScanner } from './times.ts';

const scanner = new TimeScanner();
const dateInTitle = /\d{1,4}[-./年]\d\d?[-./月]\d{1,4}日?|\d\d?\.? \p{L}{3,9} \d{4}|\p{L}{3,9} \d\d?, \d{4}/gu;

function clockOf([cell = '']: readonly string[]): number {
  return classOf(cell.trim()) === 'time' && scanner.time(cell.trim()) ? scanner.clock : Number.NaN;
}

/** Returns the last date in the titles, or null if the rows are not the times of one day. */
function dateOf({ above, firstRow, lastRow }: FoundTable): string | null {
  const dates = above.flatMap(({ cells }) => cells.join(' ').match(dateInTitle) ?? []).filter((date) => classOf(date) === 'time');
  const isDated = firstRow.slice(1).some((cell) => classOf(cell) === 'time' && !scanner.time(cell));
  return !isDated && clockOf(firstRow) <= (clockOf(lastRow) || 86_400) && clockOf(lastRow) >= 0 ? (dates.at(-1) ?? null) : null;
}

/** Prefixes each time of day with the date from its table's title. Changes nothing unless every table has a date, and the dates differ. */
export function withTitleDates(source: RowSource, tables: readonly FoundTable[]): { source: RowSource; tables: readonly FoundTable[] } {
  const dates = tables.map(dateOf);
  if (dates.includes(null) || new Set(dates).size < 2) return { source, tables };
  const dated = (cells: readonly string[], line: number, tableIndex: number): readonly string[] => {
    const { dataLine, lastLine } = tables[tableIndex] as FoundTable;
    const clock = clockOf(cells);
    if (Number.isNaN(clock) || line < dataLine) return cells;
    // Midnight in the last row is the end of the day.
    return cells.with(0, `${dates[tableIndex]} ${clock === 0 && line === lastLine && line > dataLine ? '24:00' : cells[0]?.trim()}`);
  };
  const createDateAdder = () => {
    let index = 0;
    return (cells: readonly string[], line: number) => {
      while (line >= (tables[index + 1]?.top ?? line + 1)) index++;
      return dated(cells, line, index);
    };
  };
  const datedTable = (table: FoundTable, index: number) => ({
    ...table,
    firstRow: dated(table.firstRow, table.dataLine, index),
    lastRow: dated(table.lastRow, table.lastLine, index),
  });
  return { source: rewritten({ ...source, last: [] }, 0, [], createDateAdder), tables: tables.map(datedTable) };
}
