/** Detects that a table repeats rows of an earlier table, as two exports of one growing log do. */
import { compareTables } from './compare.ts';
import type { Table } from './table.ts';

/**
 * Returns whether most columns with the same title have mostly the same values at the same times.
 * A single common row does not count, because the exports of two adjacent periods often share the row at their boundary.
 */
export async function repeatsRows(table: Table, earlier: Table): Promise<boolean> {
  const has = ({ columns }: Table, title: string) => columns.some((column) => column.kind !== 'time' && column.title === title);
  const titles = table.columns.map(({ title }) => title).filter((title) => has(table, title) && has(earlier, title));
  let repeated = 0;
  for (const title of titles) {
    const { common, columns } = await compareTables(onlyColumn(table, title), onlyColumn(earlier, title));
    if (common < Math.min(2, earlier.rows)) return false;
    if (columns.length > 0) repeated++;
  }
  return 2 * repeated > titles.length;
}

/** Returns a view of a table that has only the times and one column. */
function onlyColumn(table: Table, title: string): Table {
  const kept = [...table.columns.entries()].filter(([, column]) => column.kind === 'time' || column.title === title);
  const positionOf = (index: number) => kept[index]?.[0] as number;
  return {
    rows: table.rows,
    columns: kept.map(([, column]) => column),
    integers: (index) => table.integers(positionOf(index)),
    texts: (index) => table.texts(positionOf(index)),
  };
}
