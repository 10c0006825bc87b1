/** A table that grows with its rows up to a maximum height, and then scrolls. */
import type { CSSProperties } from 'react';
import { DataTable, type DataTableProps } from '../../ui/index.ts';
import styles from './network.module.css';

/** The table shows at most this many lines of text without scrolling. */
const visibleLinesMax = 12;

/** `lines` is the number of text lines to reserve per row. */
export function ShortTable<Row>({ lines = 1, ...props }: DataTableProps<Row> & { readonly lines?: number }) {
  return (
    <div className={styles.table} style={{ '--rows': Math.min(props.rows.length * lines, visibleLinesMax) } as CSSProperties}>
      <DataTable {...props} density="compact" />
    </div>
  );
}
