/**
 * Reads the rows of an Excel workbook that a user imports. We stream the sheets, and keep only the workbook's shared strings and styles in
 * memory. The result is a `RowSource` as for CSV: cells are text, `decisions` explain to the user how the file was read, and `questions`
 * ask about what is uncertain.
 */

import { say } from '../../../base/sentence.ts';
import { classOf } from '../../../dataset/import/columns/cell-class.ts';
import { decimalMarkOf } from '../../../dataset/import/columns/decimal-marks.ts';
import { sampleRows } from '../../../dataset/import/layout/layout.ts';
import type { Range } from '../../../dataset/import/layout/range.ts';
import { requireFilled } from '../../../dataset/import/limits.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import { ask, type RowSource } from '../../../dataset/import/plan.ts';
import { noRows, noSheet } from '../../../dataset/import/refusals.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import type { SourceFile } from './input-file.ts';
import { type NumberMark, typedRows, type Visitor } from './typed-numbers.ts';
import { type Archive, withArchive } from './workbook/archive.ts';
import { readWorkbook, type Sheet, type Workbook } from './workbook/book.ts';
import { type CellSettings, cellReader } from './workbook/cell-reader.ts';
import { addressOf, type Cell, mergedRanges, readSheet, SheetNotes } from './workbook/sheet.ts';

const SHEETS_TRIED = 50;
const ROWS_TRIED = 100;
/** A sheet of notes has at most this many rows with a single number or time, such as `Interval, 60`. */
const NOTES_MAX = 9;
/** Matches a number that JavaScript writes in the same way, so it can be passed on without its text. */
const SHORTEST = /^(?!-0$|-?0\.0{6})-?(?:0|[1-9]\d{0,7})(?:\.\d{0,6}[1-9])?$/;

/** @throws AppError `DATASET_FILE_DAMAGED`, `DATASET_NOT_TEXT`, `DATASET_EMPTY`, and file system errors */
export function workbookRows(file: SourceFile, importOptions: ImportOptions): Promise<RowSource> {
  return withArchive(file, async (archive) => {
    const book = await readWorkbook(archive);
    const likely = importOptions.sheet === undefined ? await likelySheets(archive, book) : [sheetNamed(book.sheets, importOptions.sheet)];
    const [sheet] = likely;
    if (sheet === undefined) throw noRows();
    const notes = new SheetNotes();
    const sheets = describeSheets(book.sheets, sheet, likely.length > 1, notes);
    const merged = await mergedRanges(archive, sheet.part);
    const stored: { readonly cells: readonly Cell[]; readonly line: number }[] = [];
    let width = 0;
    const store = (cells: readonly Cell[], line: number): void => {
      // V8 would put all later cells into its old generation if these survived, so we keep copies.
      stored.push({ cells: cells.map((cell) => ({ ...cell })), line });
      for (const { column } of cells) width = Math.max(width, column + 1);
    };
    await readSheet(archive, sheet.part, notes, store, () => stored.length >= sampleRows(width));
    if (stored.length === 0) throw noRows();
    // Libraries such as XlsxWriter cannot calculate. They store 0 for each formula, and ask Excel to replace it.
    const hasZeroResults = book.wantsCalculation && stored.every(({ cells }) => cells.every(hasNoResult));
    const readerFor = (mark: NumberMark) => rowReader(book, { ...importOptions, mark, hasZeroResults }, merged, notes);
    const sample = (mark: NumberMark) => {
      const read = readerFor(mark);
      return stored.map(({ cells, line }) => ({ cells: read(cells, line).map((cell) => cell.trim()), line }));
    };
    const texts = sample(null).map(({ cells }) => cells);
    const decimals = decimalMarkOf(texts, ';');
    const { decimalMark: chosen = 'both' } = importOptions;
    const mark = chosen === 'both' ? decimals.mark : chosen;
    // Pad all rows to the same width, because Excel omits empty cells at the end of a row.
    const padded = (cells: readonly string[]) =>
      cells.length < width ? [...cells, ...new Array<string>(width - cells.length).fill('')] : cells;
    const first = sample(mark).map(({ cells, line }) => ({ values: padded(cells), line }));
    const eachRow = (visit: Visitor<readonly string[]>) => {
      const read = readerFor(mark);
      let absentCells = 0;
      const onRow = (cells: readonly Cell[], line: number): void => {
        const row = padded(read(cells, line));
        absentCells += row.length - cells.length;
        requireFilled(row.length, absentCells);
        visit(row, line);
      };
      return withArchive(file, (again) => readSheet(again, sheet.part, notes, onRow, () => false, file.onRead));
    };
    // If the sheet is wide and mostly empty, count its absent cells first, because that is much quicker than inspecting them.
    if (width > COLUMNS_MAX && stored.every(({ cells }, row) => row === 0 || cells.length * 2 < width)) await eachRow(() => undefined);
    const typed = (text: string) => (mark === '.' && text !== '' && SHORTEST.test(text) ? Number(text) : text);
    const each = (visit: Visitor<readonly (string | number)[]>) => eachRow((row, line) => visit(row.map(typed), line));
    return {
      ...typedRows<string | number>({ first, each, textOf: String }, { decimalMark: mark }),
      decimals,
      sheets,
      otherSheets: namesOf(book.sheets.filter((other) => other !== sheet)),
      decisions: notes.decisions,
      questions: notes.questions,
    };
  });
}

function hasNoResult({ hasFormula, value }: Cell): boolean {
  return !hasFormula || value === '0' || value === '';
}

/** Returns the sheet with the given name or number. Hidden sheets have no number. */
function sheetNamed(sheets: readonly Sheet[], chosen: string): Sheet {
  const sheet = sheets.find(({ name }) => name === chosen) ?? sheets.filter(({ isHidden }) => !isHidden)[Number(chosen) - 1];
  if (sheet === undefined) throw noSheet(chosen, namesOf(sheets));
  return sheet;
}

/** Returns the two largest visible sheets that hold data. If there is none, returns the largest visible sheet. */
async function likelySheets(archive: Archive, book: Workbook): Promise<readonly Sheet[]> {
  const visible = book.sheets.filter(({ isHidden }) => !isHidden);
  const bySize = visible.toSorted((left, right) => archive.sizeOf(right.part) - archive.sizeOf(left.part));
  const found: Sheet[] = [];
  for (const sheet of bySize.slice(0, SHEETS_TRIED))
    if (bySize.length > 1 && found.length < 2 && (await holdsData(archive, book, sheet))) found.push(sheet);
  return found.length > 0 ? found : bySize.slice(0, 1);
}

/** Tells data from notes. A row of data has several numbers or times, or begins with one. */
async function holdsData(archive: Archive, { texts }: Workbook, { part }: Sheet): Promise<boolean> {
  const rows: boolean[][] = [];
  const isTyped = ({ type, value }: Cell) => /number|time/.test(classOf(type === 's' ? (texts[Number(value)] ?? '') : value));
  const add = (cells: readonly Cell[]) => rows.push(cells.filter(({ value }) => value !== '').map(isTyped));
  await readSheet(archive, part, new SheetNotes(), add, () => rows.length >= ROWS_TRIED);
  const typed = rows.filter((row) => row.includes(true));
  const isReading = (row: readonly boolean[]) => row[0] || row.filter(Boolean).length > 1;
  return typed.length > NOTES_MAX || typed.filter(isReading).length * 2 > typed.length;
}

/** Reports the sheets that are not read, and returns the names of the sheets to choose from. */
function describeSheets(all: readonly Sheet[], read: Sheet, isOpen: boolean, { decisions, questions }: SheetNotes): readonly string[] {
  const { name } = read;
  const hidden = all.filter((sheet) => sheet.isHidden && sheet !== read);
  const choices = namesOf(all.filter((sheet) => !sheet.isHidden || sheet === read));
  if (choices.length > 1) decisions.push(say`Only the sheet "${name}" is read. Number of other sheets: ${choices.length - 1}.`);
  if (hidden.length > 0) decisions.push(say`These hidden sheets are not read: ${namesOf(hidden).join(', ')}.`);
  const answers = choices.map((sheet) => ({ sheet }));
  if (isOpen) questions.push(ask(['sheet'], say`Which sheet holds the data?`, choices, answers, choices.indexOf(name)));
  return choices;
}

function namesOf(sheets: readonly Sheet[]): readonly string[] {
  return sheets.map(({ name }) => name);
}

/**
 * Handles cells of an Excel sheet that are merged over several rows. The file stores such a cell's value only in its first row.
 * For an import, a merged text or date is repeated in each of its rows, but a number is not.
 * Returns a function that converts the rows of one pass over the sheet, in order.
 */
function rowReader(book: Workbook, settings: CellSettings, merged: readonly Range[], notes: SheetNotes) {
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
