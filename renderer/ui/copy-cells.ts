/** Copies the selected cells of a paged table to the clipboard, also from rows that are not loaded yet. */
import { type RefObject, useEffect, useEffectEvent, useRef } from 'react';
import { CELL_LENGTH_MAX, ROWS_READ_MAX } from '../../core/platform/operations/viewer.ts';
import { useApp } from '../app/state.tsx';
import { useLanguage, useTexts } from '../app/texts.ts';
import { clipboardFormats, type TypedCell } from '../model/spreadsheet-cells.ts';
import { type CellRange, TITLE_ROW } from './cell-selection.ts';
import { formatCount } from './format.ts';
import { toast, toastError } from './overlays.tsx';

/** More cells would keep the window and the spreadsheet busy for long. An export has no such limit. */
const CELLS_MAX = 100_000;

type Row = readonly string[];
export interface CopiedColumn {
  readonly title: string;
  readonly kind: TypedCell['kind'];
}
interface Source {
  readonly columns: readonly CopiedColumn[];
  readonly loadPage: (offset: number, count: number) => Promise<readonly Row[]>;
  readonly grid: RefObject<HTMLElement | null>;
  readonly range: CellRange | null;
  /** Returns a row if the table has loaded it. */
  readonly rowAt: (index: number) => Row | undefined;
}

const isShortened = ({ text }: TypedCell) => text.length === CELL_LENGTH_MAX && text.endsWith('…');

/** Handles the system's Copy command while the grid has the focus. Returns a function that copies in the same way. */
export function useCopyCells({ grid, range, columns, rowAt, loadPage }: Source): () => void {
  const t = useTexts('ui');
  const language = useLanguage();
  const { decimalMark } = useApp();
  /** The rows that were loaded for the last copy, by their index. */
  const fetched = useRef(new Map<number, Row>());

  const cellsOf = ({ top, bottom, left, right }: CellRange): TypedCell[][] | null => {
    const chosen = columns.slice(left, right + 1);
    const cells: TypedCell[][] = [];
    if (top === TITLE_ROW) cells.push(chosen.map(({ title }) => ({ kind: 'text', text: title })));
    for (let index = Math.max(0, top); index <= bottom; index += 1) {
      const row = rowAt(index) ?? fetched.current.get(index);
      if (row === undefined) return null;
      cells.push(chosen.map(({ kind }, offset) => ({ kind, text: row[left + offset] ?? '' })));
    }
    return cells;
  };
  const write = (clipboard: DataTransfer | null, cells: readonly TypedCell[][]) => {
    for (const [type, content] of Object.entries(clipboardFormats(cells, decimalMark))) clipboard?.setData(type, content);
    const all = cells.flat();
    const text = t('cells.copied', { count: all.length, cells: formatCount(all.length, language) });
    if (all.some(isShortened))
      toast({ text: `${text} ${t('cells.shortened', { most: formatCount(CELL_LENGTH_MAX, language) })}`, stays: true });
    else toast({ text, kind: 'success' });
  };
  const loadAndCopy = async (wanted: CellRange) => {
    fetched.current.clear();
    if (wanted.bottom - wanted.top > ROWS_READ_MAX) toast({ text: t('cells.loading') });
    for (let offset = Math.max(0, wanted.top); offset <= wanted.bottom; offset += ROWS_READ_MAX) {
      const rows = await loadPage(offset, Math.min(ROWS_READ_MAX, wanted.bottom + 1 - offset));
      for (const [index, row] of rows.entries()) fetched.current.set(offset + index, row);
    }
    const cells = cellsOf(wanted);
    if (cells === null) toast({ text: t('cells.missing'), kind: 'danger' });
    else if (!writeNow((clipboard) => write(clipboard, cells))) toast({ text: t('cells.again'), stays: true });
  };
  /** `clipboard` is given during the system's Copy command. */
  const copy = (clipboard?: DataTransfer | null) => {
    if (range === null) return;
    if ((range.bottom + 1 - Math.max(0, range.top)) * (range.right + 1 - range.left) > CELLS_MAX) {
      toast({ text: t('cells.too-many', { most: formatCount(CELLS_MAX, language) }), kind: 'danger' });
      return;
    }
    const cells = cellsOf(range);
    if (cells === null) loadAndCopy(range).catch(toastError);
    else if (clipboard) write(clipboard, cells);
    else writeNow((opened) => write(opened, cells));
  };
  const onCopy = useEffectEvent((event: ClipboardEvent) => {
    if (document.activeElement !== grid.current) return;
    event.preventDefault();
    copy(event.clipboardData);
  });
  useEffect(() => {
    document.addEventListener('copy', onCopy);
    return () => document.removeEventListener('copy', onCopy);
  }, []);
  return () => copy();
}

/**
 * Opens the clipboard for `write`. Returns false if Chromium refuses, because the user's last key or click was too long ago.
 * `navigator.clipboard` would need a permission, and would remove the attributes that state the cells' types.
 */
function writeNow(write: (clipboard: DataTransfer | null) => void): boolean {
  const onCopy = (event: ClipboardEvent) => {
    event.preventDefault();
    event.stopPropagation();
    write(event.clipboardData);
  };
  addEventListener('copy', onCopy, { capture: true });
  const isWritten = document.execCommand('copy');
  removeEventListener('copy', onCopy, { capture: true });
  return isWritten;
}
