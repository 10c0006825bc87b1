/** A row of key figures, each under its name. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { classNames } from './class-names.ts';
import styles from './figures.module.css';

export interface Figure {
  readonly label: string;
  /** Null while it is not known. */
  readonly value: ReactNode;
  /** The screen that explains it. */
  readonly to?: string;
}

/** The figures. `small` ones have no frame. */
export function Figures({
  label,
  items,
  small = false,
}: {
  readonly label: string;
  readonly items: readonly Figure[];
  readonly small?: boolean;
}) {
  return (
    <ul aria-label={label} className={classNames(styles.figures, small && styles.small)}>
      {items.map(({ label: name, value, to }) => {
        const content = (
          <>
            <span className={styles.name}>{name}</span> <span className={styles.value}>{value ?? '–'}</span>
          </>
        );
        return (
          <li key={name}>
            {to === undefined ? (
              <div className={styles.figure}>{content}</div>
            ) : (
              <Link to={to} className={styles.figure}>
                {content}
              </Link>
            )}
          </li>
        );
      })}
    </ul>
  );
}
