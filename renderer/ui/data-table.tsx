/** A virtualized table with variable row heights. Arrow keys move between rows, and Enter opens a row. */
import { useVirtualizer } from '@tanstack/react-virtual';
import { type CSSProperties, type KeyboardEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import { classNames } from './class-names.ts';
import styles from './data-table.module.css';
import { rowOfKey } from './grid-keys.ts';
import { Pager, type PagerProps } from './pager.tsx';

export interface DataColumn<Row> {
  readonly id: string;
  readonly header: string;
  readonly cell: (row: Row) => ReactNode;
  /** A CSS grid track size, such as `2fr` or `8rem`. */
  readonly width?: string;
  readonly align?: 'start' | 'end';
  /** Hides the column when the table is narrow. This happens, for example, beside a detail pane or at 200% zoom. */
  readonly secondary?: boolean;
}
export interface DataTableProps<Row> {
  readonly label: string;
  readonly columns: readonly DataColumn<Row>[];
  readonly rows: readonly Row[];
  readonly rowKey: (row: Row) => string;
  /** Gathers the rows under headings. The groups are in the order of their first rows. */
  readonly groupOf?: ((row: Row) => string) | undefined;
  readonly onOpen?: (row: Row) => void;
  readonly selected?: string | null;
  /** The content to show instead of the table if there are no rows. */
  readonly empty?: ReactNode;
  readonly density?: 'normal' | 'compact';
  /** How many rows are drawn beyond each edge. Use few if a row is costly. */
  readonly overscan?: number;
  /** Set if `rows` is one page of a longer list. */
  readonly pager?: PagerProps;
}

const rowHeights = { normal: 44, compact: 32 };
const track = (width: string | undefined) => (width === undefined || width.endsWith('fr') ? `minmax(0, ${width ?? '1fr'})` : width);

/** The table fills its parent. */
export function DataTable<Row>({ pager, ...table }: DataTableProps<Row>) {
  if (pager === undefined || pager.total === 0) return <Grid {...table} />;
  return (
    <div className={styles.withPager}>
      {/* The key makes each page begin at its first row. */}
      <Grid key={pager.offset} {...table} />
      <Pager {...pager} />
    </div>
  );
}

type Line<Row> = { readonly key: string } & ({ readonly row: Row } | { readonly heading: string });

function listLines<Row>({ rows, rowKey, groupOf }: Pick<DataTableProps<Row>, 'rows' | 'rowKey' | 'groupOf'>): Line<Row>[] {
  const lines = rows.map((row) => ({ key: rowKey(row), row }));
  if (groupOf === undefined) return lines;
  return [...Map.groupBy(lines, ({ row }) => groupOf(row))].flatMap(([heading, group]) => [{ key: `\n${heading}`, heading }, ...group]);
}

function Grid<Row>({ label, columns, onOpen, selected = null, empty, density = 'normal', overscan = 12, ...content }: DataTableProps<Row>) {
  const lines = listLines(content);
  const scroller = useRef<HTMLDivElement>(null);
  const [active, setActive] = useState(0);
  const focusNext = useRef(false);
  const virtual = useVirtualizer({
    count: lines.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowHeights[density],
    // Key the measured heights by row and not by index. Otherwise inserting a row would assign the heights to the wrong rows.
    getItemKey: (index) => lines[index]?.key ?? index,
    overscan,
    useFlushSync: false,
  });
  const current = Math.min(active, Math.max(0, lines.length - 1));
  useEffect(() => {
    if (!focusNext.current) return;
    const row = scroller.current?.querySelector<HTMLElement>(`[aria-rowindex="${current + 2}"]`);
    if (row) {
      focusNext.current = false;
      row.focus();
    }
  });
  if (lines.length === 0 && empty !== undefined) return <>{empty}</>;
  const go = (index: number) => {
    const next = Math.max(0, Math.min(lines.length - 1, index));
    focusNext.current = true;
    setActive(next);
    virtual.scrollToIndex(next);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const page = Math.max(1, Math.floor((scroller.current?.clientHeight ?? 0) / rowHeights[density]) - 1);
    const target = rowOfKey(event.key, current, page, lines.length - 1);
    if ((event.target as HTMLElement).role !== 'row') return;
    if (target !== undefined) {
      event.preventDefault();
      go(target);
    } else if (event.key === 'Enter' || event.key === ' ') {
      const line = lines[current];
      if (line !== undefined && 'row' in line && onOpen !== undefined) {
        event.preventDefault();
        onOpen(line.row);
      }
    }
  };
  const tracks = (shown: readonly DataColumn<Row>[]) => shown.map(({ width }) => track(width)).join(' ');
  const template = { '--tracks': tracks(columns), '--tracks-narrow': tracks(columns.filter(({ secondary }) => secondary !== true)) };
  return (
    // biome-ignore lint/a11y/useSemanticElements: a <table> cannot lay out virtualized rows.
    <div
      role="grid"
      aria-label={label}
      aria-rowcount={lines.length + 1}
      className={styles.grid}
      style={template as CSSProperties}
      onKeyDown={onKeyDown}
      ref={scroller}
      tabIndex={-1}
    >
      <Head columns={columns} />
      {/* biome-ignore lint/a11y/useSemanticElements: part of a virtualized grid. */}
      <div role="rowgroup" className={styles.body} style={{ height: virtual.getTotalSize() }}>
        {virtual.getVirtualItems().map((item) => {
          const line = lines[item.index];
          if (line === undefined) return null;
          const { key } = line;
          const opens = onOpen !== undefined && 'row' in line;
          return (
            // biome-ignore lint/a11y/useSemanticElements lint/a11y/useKeyWithClickEvents: the virtualized grid handles the keys.
            <div
              key={key}
              role="row"
              aria-rowindex={item.index + 2}
              {...(opens && { 'aria-selected': key === selected })}
              tabIndex={item.index === current ? 0 : -1}
              className={classNames(styles.row, styles.tracks, opens && styles.opens, key === selected && styles.selected)}
              ref={virtual.measureElement}
              data-index={item.index}
              style={{ top: item.start, minHeight: rowHeights[density] }}
              onFocus={(event) => {
                if (event.target === event.currentTarget) setActive(item.index);
              }}
              onClick={(event) => {
                setActive(item.index);
                // Ignore clicks on controls, and clicks in a row's open menu.
                // The menu is outside the row in the DOM, but React still bubbles its events to the row.
                const target = event.target as HTMLElement;
                if (opens && event.currentTarget.contains(target) && !target.closest('button, a, input, label')) onOpen(line.row);
              }}
            >
              <Cells line={line} columns={columns} />
            </div>
          );
        })}
      </div>
    </div>
  );
}

function Cells<Row>({ line, columns }: { readonly line: Line<Row>; readonly columns: readonly DataColumn<Row>[] }) {
  if ('heading' in line)
    return (
      // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: virtualized grid whose rows take the focus.
      <div role="rowheader" aria-colspan={columns.length} className={classNames(styles.cell, styles.heading)}>
        {line.heading}
      </div>
    );
  return columns.map((column) => (
    // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: virtualized grid whose rows take the focus.
    <div key={column.id} role="gridcell" className={cellClass(column)}>
      {column.cell(line.row)}
    </div>
  ));
}

/** A cell with a title and a subtitle in a quieter colour. Both texts can wrap onto several lines. */
export function TitleCell({ title, children }: { readonly title: ReactNode; readonly children?: ReactNode }) {
  return (
    <span className={styles.titleCell}>
      <strong>{title}</strong> {children !== undefined && <span>{children}</span>}
    </span>
  );
}

function Head<Row>({ columns }: { readonly columns: readonly DataColumn<Row>[] }) {
  return (
    // biome-ignore lint/a11y/useSemanticElements: part of a virtualized grid.
    <div role="rowgroup" className={styles.head}>
      {/* biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: the grid's header row is not interactive. */}
      <div role="row" aria-rowindex={1} className={classNames(styles.headRow, styles.tracks)}>
        {columns.map((column) => (
          // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: part of a virtualized grid.
          <div key={column.id} role="columnheader" className={cellClass(column)}>
            {column.header}
          </div>
        ))}
      </div>
    </div>
  );
}

function cellClass<Row>({ align, secondary }: DataColumn<Row>): string {
  return classNames(styles.cell, align === 'end' && styles.end, secondary === true && styles.secondary);
}
