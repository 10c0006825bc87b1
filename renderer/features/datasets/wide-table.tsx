/** A table wrapper shared by the import form and the dataset details. */
import type { ReactNode } from 'react';
import { useTexts } from '../../app/texts.ts';
import styles from './wide-table.module.css';

/** Lets a table scroll sideways if it is wider than the window. */
export function WideTable({ children, label }: { readonly children: ReactNode; readonly label?: string }) {
  const t = useTexts('datasets');
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be reachable by keyboard
    <section data-scrolls className={styles.scroll} aria-label={label ?? t('columns.table')} tabIndex={0}>
      {children}
    </section>
  );
}
