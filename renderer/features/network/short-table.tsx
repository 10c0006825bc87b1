/** A table as high as its rows, as long as they are few. */
import type { CSSProperties } from 'react';
import { DataTable, type DataTableProps } from '../../ui/index.ts';
import styles from './network.module.css';

/** Rows that are seen without scrolling. */
const rowsSeen = 12;

/** The table. It leaves room for `lines` lines in each row. */
export function ShortTable<Row>({ lines = 1, ...props }: DataTableProps<Row> & { readonly lines?: number }) {
  return (
    <div className={styles.table} style={{ '--rows': Math.min(props.rows.length * lines, rowsSeen) } as CSSProperties}>
      <DataTable {...props} density="compact" />
    </div>
  );
}
