/** A virtualized table with variable row heights. Arrow keys move between rows, Enter opens a row, and each row has a context menu. */
import { useVirtualizer } from '@tanstack/react-virtual';
import { ArrowDown, ArrowUp } from 'lucide-react';
import {
  type ComponentProps,
  type CSSProperties,
  type KeyboardEvent,
  type MouseEvent,
  type ReactNode,
  useEffect,
  useRef,
  useState,
} from 'react';
import { Button as AriaButton, type DropItem, useDrop } from 'react-aria-components';
import type { SortOrder } from '../../core/platform/operations/page.ts';
import { classNames } from './class-names.ts';
import styles from './data-table.module.css';
import { rowOfKey } from './grid-keys.ts';
import { Pager, type PagerProps } from './pager.tsx';
import { copyRow, type RowMenuProps, useRowMenu } from './row-menu.tsx';
import { useRowSelection } from './row-selection.tsx';

export interface DataColumn<Row, SortKey extends string = never> {
  /** Needed only if the header can change, or can equal another column's. */
  readonly id?: string;
  readonly header: string;
  readonly cell: (row: Row) => ReactNode;
  /** A CSS grid track size, such as `2fr` or `8rem`. */
  readonly width?: string;
  readonly align?: 'start' | 'end';
  /** Hides the column when the table is narrow. This happens, for example, beside a detail pane or at 200% zoom. */
  readonly secondary?: boolean;
  /** Makes the header a button, whose first press asks for this order. */
  readonly sort?: SortOrder<SortKey>;
}
export interface DataTableProps<Row, SortKey extends string = never> extends RowMenuProps<Row> {
  readonly label: string;
  readonly columns: readonly DataColumn<Row, SortKey>[];
  readonly rows: readonly Row[];
  /** The caller sorts the rows. Null stands for the list's own order. */
  readonly sorting?:
    | { readonly order: SortOrder<SortKey> | null; readonly onChange: (order: SortOrder<SortKey> | null) => void }
    | undefined;
  /** Gathers the rows under headings. The groups are in the order of their first rows. */
  readonly groupOf?: ((row: Row) => string) | undefined;
  /** Lets the user drop files on a row. */
  readonly onDrop?: (row: Row, items: DropItem[]) => void;
  /** The key of the row that is open. */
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
export function DataTable<Row, SortKey extends string = never>(table: DataTableProps<Row, SortKey>) {
  const { pager } = table;
  if (pager === undefined || pager.total === 0) return <Grid {...table} />;
  return (
    <div className={styles.withPager}>
      <Grid {...table} />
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

function Grid<Row, SortKey extends string>(props: DataTableProps<Row, SortKey>) {
  const { label, columns, onOpen, onDrop, selected = null, empty, density = 'normal', overscan = 12, sorting, pager } = props;
  const lines = listLines(props);
  const scroller = useRef<HTMLDivElement>(null);
  const [active, setActive] = useState(0);
  const focusNext = useRef(false);
  const selection = useRowSelection(props);
  const menu = useRowMenu(props);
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
  // biome-ignore lint/correctness/useExhaustiveDependencies: each page and each order begins at its first row.
  useEffect(() => {
    scroller.current?.scrollTo({ top: 0 });
    setActive(0);
  }, [pager?.offset, sorting?.order?.by, sorting?.order?.descending]);
  if (lines.length === 0 && empty !== undefined) return <>{empty}</>;

  const rowAt = (index: number) => {
    const line = lines[index];
    return line !== undefined && 'row' in line ? line.row : undefined;
  };
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const element = event.target as HTMLElement;
    if (element.role !== 'row') return;
    const page = Math.max(1, Math.floor((scroller.current?.clientHeight ?? 0) / rowHeights[density]) - 1);
    // The focused row may have moved since it took the focus, for example below a new row.
    const index = Number(element.dataset.index);
    const target = rowOfKey(event.key, index, page, lines.length - 1);
    const row = rowAt(index);
    if (target !== undefined) {
      const next = Math.max(0, Math.min(lines.length - 1, target));
      if (event.shiftKey) selection?.extend(row, rowAt(next));
      focusNext.current = true;
      setActive(next);
      virtual.scrollToIndex(next);
    } else if (row === undefined) return;
    else if (event.key === 'c' && (event.ctrlKey || event.metaKey)) copyRow(element);
    else if (!selection?.handleKey(event, row)) {
      if (onOpen === undefined || (event.key !== 'Enter' && event.key !== ' ')) return;
      onOpen(row);
    }
    event.preventDefault();
  };
  const onClick = (event: MouseEvent<HTMLElement>, row: Row) => {
    // Ignore clicks on controls, and clicks in a row's open menu.
    // The menu is outside the row in the DOM, but React still bubbles its events to the row.
    const target = event.target as HTMLElement;
    if (!event.currentTarget.contains(target) || target.closest('button, a, input, label')) return;
    if (selection && (event.shiftKey || event.ctrlKey || event.metaKey)) selection.toggle(row, event.shiftKey);
    else onOpen?.(row);
  };
  const tracks = (shown: readonly DataColumn<Row, SortKey>[]) =>
    [...(selection ? ['var(--icon)'] : []), ...shown.map(({ width }) => track(width))].join(' ');
  const template = { '--tracks': tracks(columns), '--tracks-narrow': tracks(columns.filter(({ secondary }) => secondary !== true)) };
  return (
    // biome-ignore lint/a11y/useSemanticElements: a <table> cannot lay out virtualized rows.
    <div
      role="grid"
      aria-label={label}
      aria-rowcount={lines.length + 1}
      aria-multiselectable={selection && true}
      className={styles.grid}
      style={template as CSSProperties}
      onKeyDown={onKeyDown}
      ref={scroller}
      tabIndex={-1}
    >
      <Head columns={columns} sorting={sorting}>
        {selection?.allBox}
      </Head>
      {/* biome-ignore lint/a11y/useSemanticElements: part of a virtualized grid. */}
      <div role="rowgroup" className={styles.body} style={{ height: virtual.getTotalSize() }}>
        {virtual.getVirtualItems().map((item) => {
          const line = lines[item.index];
          if (line === undefined) return null;
          const row = rowAt(item.index);
          const opens = onOpen !== undefined && row !== undefined;
          const isSelected = selection?.keys.has(line.key) ?? line.key === selected;
          return (
            <GridRow
              key={line.key}
              aria-rowindex={item.index + 2}
              {...(opens && { 'aria-selected': isSelected })}
              tabIndex={item.index === current ? 0 : -1}
              className={classNames(
                styles.row,
                styles.tracks,
                opens && styles.opens,
                (isSelected || line.key === selected) && styles.selected,
              )}
              ref={virtual.measureElement}
              data-index={item.index}
              data-has-menu={line.key === menu.rowKey || undefined}
              style={{ top: item.start, minHeight: rowHeights[density] }}
              onFocus={() => setActive(item.index)}
              {...(row !== undefined && {
                onClick: (event) => onClick(event, row),
                onContextMenu: (event) => menu.open(event, row),
                onDropItems: onDrop && ((items) => onDrop(row, items)),
              })}
            >
              <Cells line={line} columns={columns} />
              {row !== undefined && selection?.boxOf(row)}
            </GridRow>
          );
        })}
      </div>
      {menu.element}
    </div>
  );
}

/** A row, which is also a drop target if it has `onDropItems`. */
function GridRow({ onDropItems, ...row }: ComponentProps<'div'> & { readonly onDropItems?: ((items: DropItem[]) => void) | undefined }) {
  // The ref serves only drags by keyboard, which cannot carry files.
  const { dropProps, isDropTarget } = useDrop({ ref: useRef(null), isDisabled: !onDropItems, onDrop: ({ items }) => onDropItems?.(items) });
  // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: the virtualized grid gives each row its `tabIndex`.
  return <div role="row" data-drop-target={isDropTarget || undefined} {...dropProps} {...row} />;
}

function Cells<Row>({ line, columns }: { readonly line: Line<Row>; readonly columns: readonly DataColumn<Row, string>[] }) {
  if ('heading' in line)
    return (
      // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: virtualized grid whose rows take the focus.
      <div role="rowheader" aria-colspan={columns.length} className={classNames(styles.cell, styles.heading)}>
        {line.heading}
      </div>
    );
  return columns.map((column) => (
    // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: virtualized grid whose rows take the focus.
    <div key={column.id ?? column.header} role="gridcell" className={cellClass(column)}>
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

/** `children` is the cell of the selection. */
function Head<Row, SortKey extends string>({
  columns,
  sorting,
  children,
}: Pick<DataTableProps<Row, SortKey>, 'columns' | 'sorting'> & { readonly children: ReactNode }) {
  return (
    // biome-ignore lint/a11y/useSemanticElements: part of a virtualized grid.
    <div role="rowgroup" className={styles.head}>
      {/* biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: the grid's header row is not interactive. */}
      <div role="row" aria-rowindex={1} className={classNames(styles.headRow, styles.tracks)}>
        {columns.map((column) => {
          const { header, id = header, sort } = column;
          const order = sort && sorting?.order?.by === sort.by ? sorting.order : undefined;
          return (
            // biome-ignore lint/a11y/useSemanticElements lint/a11y/useFocusableInteractive: part of a virtualized grid.
            <div
              key={id}
              role="columnheader"
              aria-sort={order && (order.descending ? 'descending' : 'ascending')}
              className={cellClass(column)}
            >
              {sort && sorting ? (
                <AriaButton className={styles.sort ?? ''} onPress={() => sorting.onChange(nextOrder(sort, order))}>
                  {header}
                  {order && (order.descending ? <ArrowDown /> : <ArrowUp />)}
                </AriaButton>
              ) : (
                header
              )}
            </div>
          );
        })}
        {children}
      </div>
    </div>
  );
}

/** The first press on a header sorts by its column, the second reverses the order, and the third returns to the list's own order. */
function nextOrder<SortKey extends string>(first: SortOrder<SortKey>, current: SortOrder<SortKey> | undefined): SortOrder<SortKey> | null {
  if (current === undefined) return first;
  return current.descending === first.descending ? { ...first, descending: !first.descending } : null;
}

function cellClass<Row>({ align, secondary }: DataColumn<Row, string>): string {
  return classNames(styles.cell, align === 'end' && styles.end, secondary === true && styles.secondary);
}
