/**
 * Handles cells of an Excel sheet that are merged over several rows. The file stores such a cell's value only in its first row.
 * For an import, a merged text or date is repeated in each of its rows, but a number is not.
 */
import { say } from '../../../../base/sentence.ts';
import type { Range } from '../../../../dataset/import/layout/range.ts';
import type { Workbook } from './book.ts';
import { type CellSettings, cellReader } from './cell-reader.ts';
import { addressOf, type Cell, type SheetNotes } from './sheet.ts';

/** Returns a function that converts the rows of one pass over the sheet, in order. */
export function rowReader(book: Workbook, settings: CellSettings, merged: readonly Range[], notes: SheetNotes) {
  const textOf = cellReader(book, settings, notes);
  const isPlainNumber = ({ type, style, value }: Cell) => type === 'n' && value !== '' && !/date|clock/.test(book.formatOf(style).kind);
  const beginning = Map.groupBy(merged, ({ top }) => top);
  /** The ranges that reach the current row, by their first column. */
  const open = new Map<number, { readonly bottom: number; readonly text: string }>();
  return (cells: readonly Cell[], line: number): string[] => {
    const texts: string[] = [];
    const put = (column: number, text: string): void => {
      while (texts.length < column) texts.push('');
      texts[column] = text;
    };
    for (const cell of cells) put(cell.column, textOf(cell));
    if (merged.length === 0) return texts;
    for (const [column, { bottom }] of open) if (bottom < line) open.delete(column);
    if (texts.some((text) => text !== '')) for (const [column, { text }] of open) put(column, text);
    // Do not repeat cells from a row without numbers, which is a title or a header.
    // A column name that is repeated in the next row would be mistaken for a unit.
    const ranges = beginning.get(line);
    if (ranges === undefined || !cells.some(isPlainNumber)) return texts;
    const filled = new Map(cells.filter(({ value }) => value !== '').map((cell) => [cell.column, cell]));
    for (const range of ranges) {
      const cell = filled.get(range.left);
      if (cell === undefined) continue;
      const name = `${addressOf(cell)}:${addressOf({ column: range.right, line: range.bottom })}`;
      // A repeated number would be counted several times.
      const isNumber = isPlainNumber(cell);
      open.set(range.left, { bottom: range.bottom, text: isNumber ? '' : (texts[range.left] as string) });
      notes.once(`merged ${isNumber}`, () =>
        isNumber
          ? say`The cells ${name} are merged. A merged number counts only in its first row.`
          : say`The cells ${name} are merged. A merged text or time counts in each of its rows.`,
      );
    }
    return texts;
  };
}
