/** Lets the user select several rows of a `DataTable`: with checkboxes, with Ctrl or Shift and a click, and with the keyboard. */
import { type ComponentProps, type KeyboardEvent, useRef } from 'react';
import { useTexts } from '../app/texts.ts';
import styles from './data-table.module.css';

export interface RowSelectionProps<Row> {
  readonly rowKey: (row: Row) => string;
  /** Gives each row a checkbox. The selection can also hold rows of other pages. */
  readonly selection?: { readonly rows: readonly Row[]; readonly onChange: (rows: readonly Row[]) => void };
}

/** Returns undefined for a table without a selection. */
export function useRowSelection<Row>({ rows, rowKey, selection }: RowSelectionProps<Row> & { readonly rows: readonly Row[] }) {
  const t = useTexts('ui');
  /** The key of the row at which a range begins. */
  const anchor = useRef<string | null>(null);
  if (selection === undefined) return undefined;
  const keys = new Set(selection.rows.map(rowKey));
  const has = (row: Row) => keys.has(rowKey(row));
  const isAll = rows.every(has);

  const change = (added: readonly Row[], removed: readonly Row[]) => {
    const changed = new Set([...added, ...removed].map(rowKey));
    selection.onChange([...selection.rows.filter((row) => !changed.has(rowKey(row))), ...added]);
  };
  const rangeTo = (row: Row) => {
    const end = rows.indexOf(row);
    const start = rows.findIndex((each) => rowKey(each) === anchor.current);
    return start < 0 ? [row] : rows.slice(Math.min(start, end), Math.max(start, end) + 1);
  };
  const toggle = (row: Row, isRange: boolean) => {
    const chosen = isRange ? rangeTo(row) : [row];
    anchor.current = rowKey(row);
    change(has(row) ? [] : chosen, chosen);
  };

  return {
    keys,
    toggle,
    /** Follows the focus while Shift is held. Moving back towards the start of the range shrinks it. */
    extend(from: Row | undefined, to: Row | undefined): void {
      if (from === undefined || to === undefined) return;
      if (!has(from) || anchor.current === null) anchor.current = rowKey(from);
      change(rangeTo(to), rangeTo(from));
    },
    /** Returns whether the key belongs to the selection. */
    handleKey({ key, shiftKey, ctrlKey, metaKey }: KeyboardEvent, row: Row): boolean {
      if (key === ' ') toggle(row, shiftKey);
      else if (key === 'a' && (ctrlKey || metaKey)) change(rows, []);
      else if (key === 'Escape' && keys.size > 0) selection.onChange([]);
      else return false;
      return true;
    },
    allBox: (
      <CheckCell
        role="columnheader"
        aria-label={t('row.select-all')}
        checked={isAll}
        ref={(box) => {
          if (box) box.indeterminate = !isAll && keys.size > 0;
        }}
        onChange={() => change(isAll ? [] : rows, rows)}
      />
    ),
    boxOf: (row: Row) => (
      <CheckCell
        role="gridcell"
        aria-label={t('row.select')}
        checked={has(row)}
        tabIndex={-1}
        // The row takes the focus, because it handles the keys.
        onFocus={({ target }) => target.closest<HTMLElement>('[role="row"]')?.focus()}
        onChange={({ nativeEvent }) => toggle(row, (nativeEvent as MouseEvent).shiftKey)}
      />
    ),
  };
}

/** React Aria's checkbox is not used, because it does not tell whether Shift was held. */
function CheckCell({ role, ...box }: ComponentProps<'input'>) {
  return (
    <div role={role} className={styles.checkCell}>
      <label className={styles.check}>
        <input type="checkbox" {...box} />
      </label>
    </div>
  );
}
