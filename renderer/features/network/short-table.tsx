/** A table that grows with its rows up to a maximum height, and then scrolls. */
import { DataTable, type DataTableProps } from '../../ui/index.ts';
import styles from './network.module.css';

export function ShortTable<Row>(props: DataTableProps<Row>) {
  return (
    <div className={styles.table}>
      <DataTable {...props} density="compact" />
    </div>
  );
}
