/**
 * Streams the raw cells of an Excel sheet from its XML, row by row. cell-reader.ts then applies the number formats and looks up shared
 * strings.
 */

import { type Sentence, say } from '../../../../base/sentence.ts';
import { columnOf, type Range, rangeOf } from '../../../../dataset/import/layout/range.ts';
import { MERGED_RANGES_MAX, requireCellLength } from '../../../../dataset/import/limits.ts';
import type { Question } from '../../../../dataset/import/plan.ts';
import { tooManyMerges } from '../../../../dataset/import/refusals.ts';
import { COLUMNS_MAX } from '../../../../dataset/table/constants.ts';
import type { SourceFile } from '../input-file.ts';
import { type Archive, type Attributes, damaged } from './archive.ts';
import { isCellText, isTrue } from './book.ts';

const SHEET_COLUMNS_MAX = 16_384;
/** A tag for merged cells is shorter than this, in characters. */
const TAG_LENGTH_MAX = 200;
const PLAIN_CELL = /<c(?: r="(\w+)")?(?: s="(\d+)")?(?: t="(\w+)")?>(?:<v>([\w .:+-]*)<\/v>|<is><t>([\w .:+-]*)<\/t><\/is>)<\/c>/g;

export interface Cell {
  readonly line: number;
  readonly column: number;
  /** The attribute `t`: `n` for a number, `s` for the index of a shared string, and so on. */
  readonly type: string;
  readonly style: number;
  value: string;
  hasFormula: boolean;
}

/** Collects the messages for the user. The lists grow while a sheet is read, because any row can add to them. */
export class SheetNotes {
  readonly decisions: Sentence[] = [];
  readonly questions: Question[] = [];
  readonly #topics = new Set<string>();

  /** Adds a message, unless one with the same topic was added before. */
  once(topic: string, decision: () => Sentence): void {
    if (this.#topics.size < this.#topics.add(topic).size) this.decisions.push(decision());
  }
}

export function addressOf({ column, line }: Pick<Cell, 'column' | 'line'>): string {
  return lettersOf(column) + line;
}

function lettersOf(column: number): string {
  return (column < 26 ? '' : lettersOf(Math.floor(column / 26) - 1)) + String.fromCharCode(65 + (column % 26));
}

/** Passes the sheet's rows to `sink`, until `isDone` returns true. A row lists only the cells that the file has. */
export async function readSheet(
  archive: Archive,
  part: string,
  notes: SheetNotes,
  sink: (cells: readonly Cell[], line: number) => void,
  isDone: () => boolean,
  onRead?: SourceFile['onRead'],
): Promise<void> {
  let line = 0;
  let column = -1;
  let cells: Cell[] | null = null;
  let cell: Cell | null = null;
  const open = (tag: string, attributes: Attributes, parents: readonly string[]): void => {
    if (tag === 'c' && cells !== null) {
      const { r = '', t = 'n', s = '0' } = attributes;
      column = columnOf(r) ?? column + 1;
      if (Math.max(column, cells.length) >= SHEET_COLUMNS_MAX) damaged(`line ${line} has more columns than a sheet can have`);
      cell = { line, column, type: t, style: Number(s), value: '', hasFormula: false };
      cells.push(cell);
    } else if (cell !== null) {
      if (tag === 'f') cell.hasFormula = true;
      // An inline string replaces a value that some writers store before it.
      if (tag === 'is') cell.value = '';
    } else if (tag === 'row' && parents.at(-1) === 'sheetData') {
      line = Number(attributes.r ?? line + 1);
      column = -1;
      cells = [];
      if (isTrue(attributes.hidden)) notes.once('hidden row', () => say`Hidden rows are read too. The first is line ${line}.`);
    } else if (tag === 'col' && isTrue(attributes.hidden)) {
      const letters = lettersOf(Number(attributes.min ?? 1) - 1);
      notes.once('hidden column', () => say`Hidden columns are read too. The first is column ${letters}.`);
    }
  };
  const text = (piece: string, parents: readonly string[]): void => {
    if (cell === null || !(parents.at(-1) === 'v' || isCellText(parents))) return;
    cell.value += piece;
    requireCellLength(cell.value.length);
  };
  const close = (tag: string): void => {
    if (tag === 'c' && cell !== null) {
      cell.value = cell.type === 'str' || cell.type === 'inlineStr' ? cell.value : cell.value.trim();
      // A colour or a border for a whole row can leave empty cells up to the last column, which would widen every row.
      if (cell.column >= COLUMNS_MAX && cell.value === '' && !cell.hasFormula) cells?.pop();
      cell = null;
    } else if (tag === 'row' && cells !== null) {
      if (!isDone()) sink(cells, line);
      cells = null;
    }
  };
  const take = (match: RegExpExecArray): boolean => {
    if (cells === null || cell !== null) return false;
    open('c', { r: match[1], s: match[2], t: match[3] }, []);
    (cells.at(-1) as Cell).value = match[4] ?? match[5] ?? '';
    close('c');
    return true;
  };
  const size = archive.sizeOf(part);
  await archive.read(part, { open, text, close, shortcut: { pattern: PLAIN_CELL, take } }, (bytesRead) => {
    onRead?.(bytesRead, size);
    return isDone();
  });
}

/**
 * Finds the cells that are merged over several rows.
 * The XML lists them after all rows, so we search the text, which is much faster than parsing it.
 */
export async function mergedRanges(archive: Archive, part: string): Promise<readonly Range[]> {
  const ranges = new Map<string, Range>();
  let before = '';
  for await (const [piece] of archive.textOf(part)) {
    const text = before + piece;
    before = text.slice(-TAG_LENGTH_MAX);
    if (!text.includes('mergeCell')) continue;
    for (const [, name = ''] of text.matchAll(/<(?:\w+:)?mergeCell\s[^<>]*?\bref\s*=\s*["']([^"']*)["']/g)) {
      const range = rangeOf(name);
      if (range !== null && range.bottom > range.top) ranges.set(name, range);
    }
    if (ranges.size > MERGED_RANGES_MAX) throw tooManyMerges(MERGED_RANGES_MAX);
  }
  return [...ranges.values()];
}
