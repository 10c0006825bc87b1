/**
 * The two tables on the owner's Feeds screen. One lists the feeds, which sell readings period by period.
 * The other lists the sources, the connections through which those readings arrive.
 */
import { useLocation } from 'wouter';
import type { FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { routeOfFeed, sourceRoute } from '../../app/item-routes.ts';
import { useTexts, useUsesCoins } from '../../app/texts.ts';
import { Count, type DataColumn, DataTable, matches, Time, TitleCell, Total } from '../../ui/index.ts';
import { usePriceText } from '../listings/facts.tsx';
import { HealthBadge } from '../listings/health.tsx';
import { activeSubscribers } from './feed-detail.tsx';
import styles from './overview-tables.module.css';

export function FeedTable({ feeds, search }: { readonly feeds: readonly FeedView[]; readonly search: string }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const priceOf = usePriceText();
  const usesCoins = useUsesCoins();
  const earnings: DataColumn<FeedView> = {
    header: ofListings('earned'),
    width: '10rem',
    secondary: true,
    cell: ({ earned, listingId }) => <Total wei={earned} side="owner" of={listingId} stacked />,
  };
  return (
    <Table
      title={t('title')}
      rows={feeds.filter((feed) => matches(search, feed.name, feed.source, ...feed.columns.map(({ title }) => title)))}
      routeOf={routeOfFeed}
      empty={feeds.length === 0 ? t('empty.next') : ofListings('noMatch')}
      columns={[
        { header: t('feed'), cell: ({ name, price, cadence }) => <TitleCell title={name}>{priceOf(price, cadence)}</TitleCell> },
        { header: t('subscribers'), width: '7rem', secondary: true, cell: (feed) => <Count value={activeSubscribers(feed)} /> },
        ...(usesCoins ? [earnings] : []),
      ]}
    />
  );
}

export function SourceTable({ sources, search }: { readonly sources: readonly SourceView[]; readonly search: string }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const describeLocation = ({ kind, address }: SourceView) =>
    kind === 'folder' ? t('source.folder') : address.replace(/^[\w.]+:\/\//, '');
  return (
    <Table
      title={t('sources')}
      rows={sources.filter(({ name, address }) => matches(search, name, address))}
      routeOf={({ name }) => sourceRoute(name)}
      empty={sources.length === 0 ? t('sources.empty') : ofListings('noMatch')}
      columns={[
        { header: t('source'), cell: (source) => <TitleCell title={source.name}>{describeLocation(source)}</TitleCell> },
        { header: t('series'), width: '7rem', secondary: true, cell: ({ series }) => <Count value={series} /> },
        {
          header: t('lastReading'),
          width: '10rem',
          secondary: true,
          cell: ({ lastMs }) => (lastMs === null ? '–' : <Time ms={lastMs} relative />),
        },
      ]}
    />
  );
}

interface TableProps<Row> {
  readonly title: string;
  readonly rows: readonly Row[];
  readonly columns: readonly DataColumn<Row>[];
  readonly routeOf: (row: Row) => string;
  readonly empty: string;
}

function Table<Row extends FeedView | SourceView>({ title, rows, columns, routeOf, empty }: TableProps<Row>) {
  const t = useTexts('listings');
  const [path, navigate] = useLocation();
  return (
    <div>
      <h2 className={styles.heading}>{title}</h2>
      <DataTable
        label={title}
        columns={[...columns, { header: t('state'), width: '7.5rem', cell: ({ health }) => <HealthBadge health={health} /> }]}
        rows={rows}
        rowKey={routeOf}
        selected={path}
        onOpen={(row) => navigate(routeOf(row))}
        empty={<p className={styles.none}>{empty}</p>}
      />
    </div>
  );
}
