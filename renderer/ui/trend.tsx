/** A small bar chart of a few periods, such as the months of a year. Screen readers read it as a list. */
import { VisuallyHidden } from 'react-aria-components';
import { Link } from 'wouter';
import styles from './trend.module.css';

export interface TrendBar {
  readonly id: string;
  /** The short name below the bar. */
  readonly name: string;
  /** The height, from 0 to 1. */
  readonly share: number;
  /** The short value above the bar. It may be rounded, because `description` has the exact value. */
  readonly value: string;
  readonly description: string;
  readonly isCurrent: boolean;
  /** The route that the bar links to. */
  readonly to: string | null;
}

export function Trend({ label, bars }: { readonly label: string; readonly bars: readonly TrendBar[] }) {
  return (
    <div className={styles.frame}>
      <ol aria-label={label} className={styles.bars}>
        {bars.map(({ id, name, share, value, description, isCurrent, to }) => {
          const shared = { className: styles.period, title: description, 'aria-current': isCurrent };
          const content = (
            <>
              <VisuallyHidden elementType="span">{description}</VisuallyHidden>
              <span aria-hidden className={styles.plot}>
                <span className={styles.value}>{value}</span>
                {share > 0 && <span className={styles.bar} style={{ height: `calc(${share} * var(--bar))` }} />}
              </span>
              <span aria-hidden className={styles.name}>
                {name}
              </span>
            </>
          );
          return (
            <li key={id}>
              {to === null ? (
                <span {...shared}>{content}</span>
              ) : (
                <Link to={to} {...shared}>
                  {content}
                </Link>
              )}
            </li>
          );
        })}
      </ol>
    </div>
  );
}
