/**
 * Builds the column names of an imported file whose header has several rows.
 * For example, `Temp,Temp` above `min,max` gives `Temp min` and `Temp max`.
 */
import { classOf } from '../columns/cell-class.ts';
import { columnsNamed } from '../columns/header-index.ts';
import type { Row } from '../plan.ts';

/**
 * If at least half of the names repeat, adds the words of the `rows` below and above, as far as these tell the columns apart.
 * `flags` are the columns that describe the readings of another column, as a quality flag does. They do not share its unit.
 */
export function stackedNames(own: readonly string[], headerLine: number, others: readonly Row[]) {
  const rows: Row[] = [];
  const named = own.filter((name) => name !== '');
  const repeated = named.filter((name) => columnsNamed(own, name).length > 1);
  if (repeated.length === 0 || repeated.length * 2 < named.length) return { names: own, rows, flags: new Set<number>() };
  const mayHoldNames = ({ cells }: Row) => cells.length * 2 > own.length && cells.every((cell) => classOf(cell) !== 'time');
  const below = others.filter((row) => row.line > headerLine && mayHoldNames(row));
  const above = others.filter((row) => row.line < headerLine && row.line >= headerLine - 3 && mayHoldNames(row)).toReversed();
  let names = own;
  for (const row of [...below, ...above]) {
    const isAbove = row.line < headerLine;
    // A title above the names is merged over the columns to its right.
    const nameParts: string[] = [];
    for (const column of own.keys()) nameParts.push(row.cells[column] || (isAbove ? (nameParts.at(-1) ?? '') : ''));
    const longer = names.map((name, column) => {
      const isClear = name !== '' && columnsNamed(own, own[column] as string).length === 1;
      if (isClear || (isAbove && name === '')) return name;
      return (isAbove ? `${nameParts[column]} ${name}` : `${name} ${nameParts[column]}`).trim();
    });
    if (new Set(longer).size <= new Set(names).size) continue;
    names = longer;
    rows.push(row);
  }
  const isPlain = (column: number) => rows.every(({ line, cells }) => line < headerLine || !cells[column]);
  const plain = new Set(own.filter((_, column) => isPlain(column)));
  const flags = [...own.keys()].filter((column) => !isPlain(column) && plain.has(own[column] as string));
  return { names, rows, flags: new Set(flags) };
}
