/** Layout components: pages, headers, cards, split views, stacks, rows and text. */
import { ArrowLeft, X } from 'lucide-react';
import { type ReactNode, useId, useLayoutEffect, useRef } from 'react';
import { Link } from 'wouter';
import { useTexts } from '../app/texts.ts';
import { Button, type ButtonProps, IconButton } from './button.tsx';
import { classNames } from './class-names.ts';
import styles from './layout.module.css';

/** A screen that scrolls as a whole. */
export function Page({
  children,
  width = 'normal',
}: {
  readonly children: ReactNode;
  readonly width?: 'narrow' | 'normal' | 'wide' | 'full';
}) {
  return (
    <div className={styles.page}>
      <div className={classNames(styles.column, styles[`column-${width}`])}>{children}</div>
    </div>
  );
}

export interface PageHeaderProps {
  readonly title: string;
  readonly lead?: ReactNode;
  readonly actions?: ReactNode;
  readonly back?: { readonly to: string; readonly label: string };
}

export function PageHeader({ title, lead, actions, back }: PageHeaderProps) {
  return (
    <header className={styles.pageHeader}>
      {back !== undefined && (
        <Link to={back.to} className={styles.back}>
          <ArrowLeft /> {back.label}
        </Link>
      )}
      <div className={styles.pageHeaderRow}>
        <div className={styles.pageHeaderText}>
          <div className={styles.titleRow}>
            <h1 className={styles.pageTitle}>{title}</h1>
          </div>
          {lead !== undefined && <p className={styles.lead}>{lead}</p>}
        </div>
        {actions !== undefined && <div className={styles.actions}>{actions}</div>}
      </div>
    </header>
  );
}

export interface CardProps extends ContainerProps {
  readonly children: ReactNode;
  readonly title?: string;
  readonly actions?: ReactNode;
  readonly padded?: boolean;
}

export function Card({ children, title, actions, padded = true, gap }: CardProps) {
  const id = useId();
  return (
    <section className={styles.card} {...(title === undefined ? {} : { 'aria-labelledby': id })}>
      {(title !== undefined || actions !== undefined) && (
        <header className={styles.cardHeader}>
          {title !== undefined && (
            <h2 id={id} className={styles.cardTitle}>
              {title}
            </h2>
          )}
          {actions !== undefined && <div className={styles.actions}>{actions}</div>}
        </header>
      )}
      <div className={classNames(padded && styles.cardBody)}>{stacked(children, gap)}</div>
    </section>
  );
}

export interface SectionProps extends ContainerProps {
  readonly children: ReactNode;
  readonly title: string;
  readonly lead?: ReactNode;
  readonly actions?: ReactNode;
}

/** A part of a screen under a heading. */
export function Section({ children, title, lead, actions, gap }: SectionProps) {
  const id = useId();
  return (
    <section aria-labelledby={id} className={styles.section}>
      <header className={styles.sectionHeader}>
        <div>
          <h2 id={id} className={styles.sectionTitle}>
            {title}
          </h2>
          {lead !== undefined && <p className={styles.lead}>{lead}</p>}
        </div>
        {actions !== undefined && <div className={styles.actions}>{actions}</div>}
      </header>
      {stacked(children, gap)}
    </section>
  );
}

export interface SplitViewProps {
  readonly list: ReactNode;
  readonly detail: ReactNode | null;
  /** The accessible name of the detail pane. */
  readonly detailLabel: string;
  /** Called when the user presses Escape in the detail pane. */
  readonly onClose: () => void;
}

/** Shows a list with a detail pane beside it. In a narrow window, the detail pane replaces the list. */
export function SplitView({ list, detail, detailLabel, onClose }: SplitViewProps) {
  const open = detail !== null && detail !== undefined && detail !== false;
  const listPane = useRef<HTMLDivElement>(null);
  const detailPane = useRef<HTMLElement>(null);
  const opener = useRef<Element | null>(null);
  // A hidden list loses the focus. The focus therefore moves to the detail pane, and returns when that pane closes.
  useLayoutEffect(() => {
    const focused = document.activeElement;
    if (!open && focused === document.body && opener.current instanceof HTMLElement) opener.current.focus();
    opener.current = null;
    if (!open || !listPane.current?.contains(focused) || getComputedStyle(listPane.current).visibility !== 'hidden') return;
    opener.current = focused;
    detailPane.current?.focus();
  }, [open]);
  return (
    <div className={styles.splitFrame}>
      <div className={classNames(styles.split, open && styles.splitOpen)}>
        <div ref={listPane} className={styles.splitList}>
          {list}
        </div>
        {open && (
          <section
            ref={detailPane}
            tabIndex={-1}
            aria-label={detailLabel}
            className={styles.splitDetail}
            onKeyDown={(event) => {
              if (event.key === 'Escape' && !event.defaultPrevented) onClose();
            }}
          >
            {detail}
          </section>
        )}
      </div>
    </div>
  );
}

/** The left side of a SplitView: a fixed header above a list. */
export function ListPane({ header, children }: { readonly header: ReactNode; readonly children: ReactNode }) {
  return (
    <div className={styles.pane}>
      <div className={styles.paneHeader}>{header}</div>
      <div className={styles.paneBody}>{children}</div>
    </div>
  );
}

export interface DetailPaneProps extends ContainerProps {
  readonly title: string;
  readonly badge?: ReactNode;
  readonly lead?: ReactNode;
  readonly actions?: ReactNode;
  readonly onClose: () => void;
  readonly children: ReactNode;
  /** Makes the content fill the available space. Use this if the content has its own scrollbar, as a table does. */
  readonly fills?: boolean;
  /** Makes the pane replace the list, however wide the window is. */
  readonly wide?: boolean;
  /** Stays in view between the header and the content. */
  readonly summary?: ReactNode;
}

/** The style sheet shows the arrow while the pane replaces the list, and the cross otherwise. */
const closeIcons = (
  <>
    <ArrowLeft className={styles.backIcon} />
    <X className={styles.closeIcon} />
  </>
);

/** The right side of a SplitView. */
export function DetailPane({ title, badge, lead, actions, onClose, children, fills = false, wide = false, summary, gap }: DetailPaneProps) {
  const t = useTexts('ui');
  return (
    <div className={classNames(styles.pane, fills && styles.filled, wide && styles.wide)}>
      <div className={classNames(styles.paneHeader, styles.detailHeader)}>
        <div className={styles.detailHeading}>
          <div className={styles.pageHeaderText}>
            <div className={styles.titleRow}>
              <h2 className={styles.detailTitle}>{title}</h2>
              {badge}
            </div>
            {lead !== undefined && <p className={styles.lead}>{lead}</p>}
          </div>
          <div className={styles.actions}>{actions}</div>
        </div>
        <div className={styles.close}>
          <IconButton label={t('detail.close')} icon={closeIcons} onPress={onClose} />
        </div>
      </div>
      {summary !== undefined && <div className={styles.summary}>{summary}</div>}
      <div className={classNames(styles.paneBody, !fills && styles.detailBody)}>{stacked(children, gap)}</div>
    </div>
  );
}

type Gap = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 8;

/** Arranges its children vertically. */
export function Stack({ children, gap = 4 }: { readonly children: ReactNode; readonly gap?: Gap }) {
  return <div className={classNames(styles.stack, styles[`gap${gap}`])}>{children}</div>;
}

/** The properties that cards, sections, panes, forms, dialogs and notices share. */
export interface ContainerProps {
  /** Arranges the children as a {@link Stack} with this gap. */
  readonly gap?: Gap;
}

export const stacked = (children: ReactNode, gap?: Gap) => (gap === undefined ? children : <Stack gap={gap}>{children}</Stack>);

export interface RowProps {
  readonly children: ReactNode;
  readonly gap?: Gap;
  readonly align?: 'start' | 'center' | 'end';
  readonly justify?: 'start' | 'between' | 'end';
  readonly wrap?: boolean;
}

/** Arranges its children horizontally. */
export function Row({ children, gap = 2, align = 'center', justify = 'start', wrap = false }: RowProps) {
  return (
    <div
      className={classNames(styles.row, styles[`gap${gap}`], styles[`align-${align}`], styles[`justify-${justify}`], wrap && styles.wrap)}
    >
      {children}
    </div>
  );
}

/** A button on a line of its own, where it keeps its natural width. */
export function ButtonRow({ justify = 'start', ...button }: ButtonProps & Pick<RowProps, 'justify'>) {
  return (
    <Row justify={justify}>
      <Button {...button} />
    </Row>
  );
}

export interface TextProps {
  readonly children: ReactNode;
  readonly size?: 'small' | 'body' | 'large' | 'title';
  readonly tone?: 'normal' | 'quiet' | 'danger' | 'success' | 'warning';
  readonly strong?: boolean;
  readonly mono?: boolean;
  readonly as?: 'p' | 'span' | 'h2' | 'h3' | 'div';
}

export function Text({ children, size = 'body', tone = 'normal', strong = false, mono = false, as: Element = 'p' }: TextProps) {
  return (
    <Element className={classNames(styles[`text-${size}`], styles[`tone-${tone}`], strong && styles.strong, mono && styles.mono)}>
      {children}
    </Element>
  );
}

/** A small, quiet sentence that explains what stands beside it. */
export function Hint({ children }: { readonly children: ReactNode }) {
  return <p className={classNames(styles['text-small'], styles['tone-quiet'])}>{children}</p>;
}

export interface KeyValue {
  readonly label: string;
  readonly value: ReactNode;
  readonly help?: string;
}

/** A list of items that leaves out those written as `condition && item` whose condition fails. */
export type OptionalItems<Item> = readonly (Item | false | null | undefined)[];

export const present = <Item,>(items: OptionalItems<Item>) => items.filter((item): item is Item => Boolean(item));

export function KeyValueList({ items, columns = 1 }: { readonly items: OptionalItems<KeyValue>; readonly columns?: 1 | 2 }) {
  return (
    <dl className={classNames(styles.keyValues, columns === 2 && styles.twoColumns)}>
      {present(items).map((item) => (
        <div key={item.label} className={styles.keyValue}>
          <dt className={styles.key}>{item.label}</dt>
          <dd className={styles.value}>
            {item.value}
            {item.help !== undefined && <span className={styles.valueHelp}>{item.help}</span>}
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** The row of column titles in a plain table. */
export function TableHead({ titles }: { readonly titles: readonly string[] }) {
  const cells = [...titles.entries()].map(([position, title]) => (
    <th key={position} scope="col">
      {title}
    </th>
  ));
  return (
    <thead>
      <tr>{cells}</tr>
    </thead>
  );
}
