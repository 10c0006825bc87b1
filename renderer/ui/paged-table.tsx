/**
 * A virtualized table that loads its rows in pages.
 * Browsers limit the height of a scroll area, so the area can be too short to hold all rows. The table therefore converts the scroll
 * position proportionally into a row number. For example, the middle of the scrollbar shows the middle row.
 * The mouse wheel and the keyboard still move by whole rows. The user can select cells, and copy them into a spreadsheet.
 */
import {
  type CSSProperties,
  type HTMLAttributes,
  type MouseEvent,
  type UIEvent,
  useCallback,
  useEffect,
  useId,
  useMemo,
  useRef,
  useState,
  type WheelEvent,
} from 'react';
import { useLanguage, useTexts } from '../app/texts.ts';
import { localDecimal, localIsoTime } from '../model/figures.ts';
import { type Cell, isInRange, TITLE_ROW, useCellSelection } from './cell-selection.ts';
import { classNames } from './class-names.ts';
import { type CopiedColumn, useCopyCells } from './copy-cells.ts';
import styles from './data-table.module.css';
import { useDistinctNames } from './distinct-names.ts';
import { ErrorPanel } from './feedback.tsx';
import { ContextMenu, type MenuAnchor } from './overlays.tsx';

export interface PagedHeader {
  readonly label: string;
  readonly detail?: string;
  /** `end` marks a column of numbers. Its cells are written with a decimal point, and shown in the language's format. */
  readonly align?: 'start' | 'end';
  /** Marks a column of times in ISO 8601. Their dates are shown in the language's format. */
  readonly isTime?: boolean;
}
export interface PagedTableProps {
  readonly label: string;
  readonly headers: readonly PagedHeader[];
  readonly totalRows: number;
  readonly loadPage: (offset: number, count: number) => Promise<readonly (readonly string[])[]>;
  /** Each new object makes the table scroll to this cell, and select it. */
  readonly sought?: Cell | undefined;
}

const rowHeight = 32;
const pageRows = 200;
const pagesKept = 40;
const areaMax = 8_000_000;
/** The minimum width of a column and the maximum width of a column of text, in characters. A number is never cut. */
const charactersMin = 6;
const charactersMax = 40;
/** How many characters longer than its ISO 8601 form a shown time can be. */
const timeGrowth = 5;

/** The table fills its parent. It caches the pages that it has loaded, so pass a new React `key` when the data changes. */
export function PagedTable({ headers, ...props }: PagedTableProps) {
  const labels = useDistinctNames()(headers.map(({ label }, index) => ({ name: label, number: index + 1 })));
  return <Pages {...props} headers={headers.map((header, index) => ({ ...header, label: labels[index] as string }))} />;
}

function Pages({ label, headers, totalRows, loadPage, sought }: PagedTableProps) {
  const t = useTexts('ui');
  const scroller = useRef<HTMLDivElement>(null);
  const [menu, setMenu] = useState<MenuAnchor | null>(null);
  const [viewHeight, setViewHeight] = useState(480);
  const [first, setFirst] = useState(0);
  const isScrolledByCode = useRef(false);
  const visible = Math.max(1, Math.floor((viewHeight - rowHeight) / rowHeight));
  const lastFirst = Math.max(0, totalRows - visible);
  const area = Math.min(totalRows * rowHeight, areaMax) + rowHeight;
  const travel = Math.max(1, area - viewHeight);

  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => setViewHeight(element.clientHeight));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);

  const drawnFirst = Math.max(0, first - 8);
  const drawnEnd = Math.min(totalRows, first + visible + 9);
  const { rowAt, longest, error, retry } = usePages(loadPage, totalRows, drawnFirst, drawnEnd);

  const go = (row: number) => {
    const next = Math.max(0, Math.min(lastFirst, Math.round(row)));
    setFirst(next);
    const element = scroller.current;
    if (element === null) return;
    const position = lastFirst === 0 ? 0 : (next / lastFirst) * travel;
    if (Math.abs(element.scrollTop - position) < 1) return;
    isScrolledByCode.current = true;
    element.scrollTop = position;
  };
  const onScroll = (event: UIEvent<HTMLDivElement>) => {
    if (isScrolledByCode.current) {
      isScrolledByCode.current = false;
      return;
    }
    const share = Math.min(1, event.currentTarget.scrollTop / travel);
    const next = Math.round(share * lastFirst);
    if (next !== first) setFirst(next);
  };
  const onWheel = (event: WheelEvent) => {
    // If the scroll area is too short for all rows, the browser's own handling of the wheel would skip rows.
    if (area < areaMax || Math.abs(event.deltaX) > Math.abs(event.deltaY)) return;
    go(first + Math.sign(event.deltaY) * Math.max(1, Math.round(Math.abs(event.deltaY) / rowHeight)));
  };
  const { range, active, selectAll, handlers } = useCellSelection({
    element: scroller,
    last: { row: totalRows - 1, column: headers.length - 1 },
    firstVisibleRow: first,
    visibleRows: visible,
    scrollTo: go,
    sought,
  });
  const copy = useCopyCells({ grid: scroller, range, columns: headers.map(copiedColumn), rowAt, loadPage });
  const onContextMenu = (event: MouseEvent) => {
    event.preventDefault();
    setMenu({ element: event.currentTarget, x: event.clientX, y: event.clientY });
  };
  const menuItems = [
    { id: 'copy', label: t('cells.copy'), onAction: copy },
    { id: 'all', label: t('cells.all'), onAction: selectAll },
  ];
  const gridId = useId();
  const idOf = ({ row, column }: Cell) => `${gridId}-${row}-${column}`;
  const isActiveDrawn = active !== null && (active.row === TITLE_ROW || (active.row >= drawnFirst && active.row < drawnEnd));
  const cellProps = (cell: Cell) => ({
    id: idOf(cell),
    'aria-selected': isInRange(range, cell),
    className: classNames(
      styles.cell,
      styles.selectable,
      headers[cell.column]?.align === 'end' && styles.end,
      cell.row === active?.row && cell.column === active.column && styles.activeCell,
    ),
  });

  const { template, atLeast } = gridOf(headers, longest);
  // Position the rendered rows so that row `first` is at the top of the viewport.
  const topOffset = (lastFirst === 0 ? 0 : (first / lastFirst) * travel) - (first - drawnFirst) * rowHeight;
  return (
    <div className={styles.paged}>
      <ErrorPanel error={error} compact onRetry={retry} />
      {/* biome-ignore lint/a11y/useSemanticElements: a <table> cannot lay out virtualized rows. */}
      <div
        role="grid"
        aria-label={label}
        aria-rowcount={totalRows + 1}
        aria-readonly="true"
        aria-multiselectable="true"
        aria-activedescendant={isActiveDrawn ? idOf(active) : undefined}
        tabIndex={0}
        className={styles.grid}
        ref={scroller}
        onScroll={onScroll}
        onWheel={onWheel}
        onContextMenu={onContextMenu}
        {...handlers}
      >
        {/* biome-ignore lint/a11y/useSemanticElements: part of a virtualized grid. */}
        <div role="rowgroup" className={styles.head} style={{ minWidth: atLeast }}>
          {/* biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: part of a virtualized grid. */}
          <div role="row" aria-rowindex={1} className={styles.headRow} style={template}>
            {headers.map((header, column) => (
              // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: part of a virtualized grid.
              <div key={header.label} role="columnheader" {...cellProps({ row: TITLE_ROW, column })}>
                {header.label}
                {header.detail !== undefined && header.detail !== '' && <span className={styles.detail}> {header.detail}</span>}
              </div>
            ))}
          </div>
        </div>
        {/* biome-ignore lint/a11y/useSemanticElements: part of a virtualized grid. */}
        <div role="rowgroup" className={styles.body} style={{ height: area - rowHeight }}>
          {Array.from({ length: Math.max(0, drawnEnd - drawnFirst) }, (_, offset) => drawnFirst + offset).map((index) => {
            const row = rowAt(index);
            const style = { ...template, minWidth: atLeast, top: topOffset + (index - drawnFirst) * rowHeight, height: rowHeight };
            return <PagedRow key={index} index={index} row={row} headers={headers} style={style} cellProps={cellProps} />;
          })}
        </div>
      </div>
      {menu && <ContextMenu label={label} items={menuItems} anchor={menu} onClose={() => setMenu(null)} />}
    </div>
  );
}

function copiedColumn({ label, detail = '', align, isTime }: PagedHeader): CopiedColumn {
  const title = detail === '' ? label : `${label} (${detail})`;
  if (isTime) return { title, kind: 'time' };
  return { title, kind: align === 'end' ? 'number' : 'text' };
}

/** Computes each column's width from the length of its header and of its longest value. */
function gridOf(headers: readonly PagedHeader[], longest: readonly number[]) {
  const characters = headers.map(({ label: name, detail = '', align, isTime }, column) => {
    // A number may gain a separator for every three digits.
    const cell = Math.floor((longest[column] ?? 0) * (align === 'end' ? 4 / 3 : 1)) + (isTime ? timeGrowth : 0);
    const needed = Math.max(charactersMin, name.length + detail.length + 1, cell);
    return align === 'end' ? needed : Math.min(charactersMax, needed);
  });
  const width = (count: number) => `calc(${count} * var(--character))`;
  const template = {
    gridTemplateColumns: characters.map((count) => `minmax(${width(count)}, ${count}fr)`).join(' '),
  };
  // Each row is a separate CSS grid. All rows get the same minimum width, which keeps the columns aligned.
  const atLeast = `calc(${characters.reduce((sum, count) => sum + count, 0)} * var(--character) + ${characters.length - 1} * var(--column-gap) + 2 * var(--row-padding))`;
  return { template, atLeast };
}

interface PagedRowProps {
  readonly index: number;
  readonly row: readonly string[] | undefined;
  readonly headers: readonly PagedHeader[];
  readonly style: CSSProperties;
  readonly cellProps: (cell: Cell) => HTMLAttributes<HTMLElement>;
}

/** Renders one row, or placeholders while its page is loading. */
function PagedRow({ index, row, headers, style, cellProps }: PagedRowProps) {
  const language = useLanguage();
  return (
    // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: the virtualized grid takes the focus.
    <div role="row" aria-rowindex={index + 2} className={styles.row} style={style}>
      {headers.map((header, column) => (
        // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: part of a virtualized grid.
        <div key={header.label} role="gridcell" {...cellProps({ row: index, column })}>
          {row === undefined ? <span className={styles.waiting} /> : <Value text={row[column] ?? ''} header={header} language={language} />}
        </div>
      ))}
    </div>
  );
}

function Value({ text, header, language }: { readonly text: string; readonly header: PagedHeader; readonly language: string }) {
  if (header.align === 'end') return localDecimal(text, language);
  if (header.isTime) return localIsoTime(text, language);
  return text.length > charactersMax ? <span title={text}>{text}</span> : text;
}

/** Loads and caches the pages that contain the rendered rows. */
function usePages(loadPage: PagedTableProps['loadPage'], totalRows: number, drawnFirst: number, drawnEnd: number) {
  const pages = useRef(new Map<number, readonly (readonly string[])[]>());
  const asked = useRef(new Set<number>());
  const [, redraw] = useState(0);
  const [error, setError] = useState<Error | null>(null);
  /** The length of each column's longest value in the pages loaded so far. A column therefore grows, but never shrinks. */
  const [longest, setLongest] = useState<readonly number[]>([]);
  const wanted = useMemo(() => {
    const numbers: number[] = [];
    for (let page = Math.floor(drawnFirst / pageRows); page * pageRows < drawnEnd; page += 1) numbers.push(page);
    return numbers;
  }, [drawnFirst, drawnEnd]);
  const load = useCallback(() => {
    // Wait briefly before loading. If the user drags the scrollbar, the table then loads only the pages where the user stops.
    const timer = setTimeout(() => {
      for (const page of wanted) {
        if (pages.current.has(page) || asked.current.has(page)) continue;
        asked.current.add(page);
        loadPage(page * pageRows, Math.min(pageRows, totalRows - page * pageRows)).then(
          (rows) => {
            asked.current.delete(page);
            pages.current.set(page, rows);
            setLongest((known) => longestOf(rows).map((length, column) => Math.max(length, known[column] ?? 0)));
            const oldest = pages.current.keys().next().value;
            if (pages.current.size > pagesKept && oldest !== undefined) pages.current.delete(oldest);
            setError(null);
            redraw((count) => count + 1);
          },
          (caught: unknown) => {
            asked.current.delete(page);
            setError(caught instanceof Error ? caught : new Error(String(caught)));
          },
        );
      }
    }, 40);
    return () => clearTimeout(timer);
  }, [wanted, loadPage, totalRows]);
  useEffect(load, [load]);
  const rowAt = (index: number) => pages.current.get(Math.floor(index / pageRows))?.[index % pageRows];
  return { rowAt, longest, error, retry: load };
}

/** Returns the length of the longest value in each column. */
function longestOf(rows: readonly (readonly string[])[]): number[] {
  return (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
}
