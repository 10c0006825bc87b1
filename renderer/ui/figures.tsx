/** A row of summary values, each below its label. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { classNames } from './class-names.ts';
import styles from './figures.module.css';

export interface Figure {
  readonly label: string;
  /** Null if the value is unknown. The figure then shows a dash. */
  readonly value: ReactNode;
  /** The route that the figure links to. */
  readonly to?: string;
}

interface FiguresProps {
  readonly label: string;
  readonly items: readonly Figure[];
  readonly small?: boolean;
}

/** If `small` is set, the figures have no border. */
export function Figures({ label, items, small = false }: FiguresProps) {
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
