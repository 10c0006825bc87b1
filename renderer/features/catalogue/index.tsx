/** The catalogue screen. Buyers browse datasets and feeds. They buy or subscribe to those with a price, and ask for the others. */
import { BookOpen, Radio, Table2 } from 'lucide-react';
import { useState } from 'react';
import { Redirect, useLocation, useRoute } from 'wouter';
import { namedQuantities } from '../../../core/dataset/units/quantity-names.ts';
import type { EntryView } from '../../../core/features/listings/operations/listings.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { textOfPart } from '../../model/route-part.ts';
import {
  type DataColumn,
  DataTable,
  DetailPane,
  EmptyState,
  ErrorPanel,
  formatCount,
  Hint,
  LinkButton,
  ListHeader,
  ListPane,
  type PagerProps,
  PersonName,
  Query,
  Sparkline,
  SplitView,
  Text,
  TitleCell,
  usePage,
} from '../../ui/index.ts';
import { usePriceText } from '../listings/facts.tsx';
import { SampleStart } from '../listings/sample-start.tsx';
import { listedFilter, listedKey } from '../my-requests/draft-sources.ts';
import styles from './catalogue.module.css';
import { EntryWithoutPrice, EntryWithPrice } from './entry.tsx';
import { Filters, filtersOf, noFilters, OpenLink } from './filters.tsx';
import { Period } from './listing-facts.tsx';
import { useSamplingText } from './track-record.tsx';

/** The catalogue is polled, because storage nodes do not announce changes. */
const REFRESH_MS = 60_000;
const COLUMNS_SHOWN = 4;
const kinds = ['all', 'dataset', 'feed'] as const;

const keyOf = ({ priced, owner, datasetId }: EntryView) => priced?.listingId ?? listedKey({ owner, datasetId: datasetId ?? '' });

/** Routes: `/catalogue`, `/catalogue/orders` and `/catalogue/:key`. The key of an entry with a price is its id or its link. */
export default function Catalogue() {
  const key = textOfPart(useRoute('/catalogue/:key')[1]?.key);
  return key === 'orders' ? <Redirect to="/received" replace /> : <Browser selected={key} />;
}

function Browser({ selected }: { readonly selected: string | null }) {
  const t = useTexts('catalogue');
  const ofListings = useTexts('listings');
  const [, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const [kind, setKind] = useState<(typeof kinds)[number]>('all');
  const [typed, setTyped] = useState(noFilters);
  const filters = { ...filtersOf(typed, useLanguage()), ...(kind !== 'all' && { kind }) };
  const quantityNames = namedQuantities.map((id): [string, string] => [id, ofListings(`quantity.${id}`)]);
  const { result, pager } = usePage('listing.search', { search, quantityNames, ...filters }, { everyMs: REFRESH_MS });
  const close = () => navigate('/catalogue');
  const header = (
    <>
      <ListHeader
        title={t('title')}
        action={<OpenLink />}
        search={{ label: t('search'), value: search, onChange: setSearch }}
        filter={{
          label: ofListings('kind'),
          value: kind,
          onChange: setKind,
          options: kinds.map((id) => ({ id, label: ofListings(`kind.${id}`) })),
        }}
      />
      <Filters typed={typed} quantities={result.data?.quantities ?? []} onChange={setTyped} />
      <SampleStart />
    </>
  );
  const isSearched = search !== '' || Object.keys(filters).length > 0;
  const onPage = result.data?.items.find((entry) => keyOf(entry) === selected);
  return (
    <SplitView
      list={
        <ListPane header={header}>
          {result.isRefetchError && <ErrorPanel error={result.error} compact />}
          <Query result={result}>
            {({ items }) => <Entries items={items} pager={pager} isSearched={isSearched} selected={selected} />}
          </Query>
        </ListPane>
      }
      detail={selected !== null && <Selected key={selected} name={selected} onPage={onPage} onClose={close} />}
      detailLabel={t('entry')}
      onClose={close}
    />
  );
}

interface SelectedProps {
  readonly name: string;
  readonly onPage: EntryView | undefined;
  readonly onClose: () => void;
}

function Selected({ name, onPage, onClose }: SelectedProps) {
  const t = useTexts('catalogue');
  const plain = listedFilter(name);
  const elsewhere = useCall('catalogue.list', plain ?? {}, { enabled: plain !== null && onPage === undefined });
  if (plain === null)
    return <EntryWithPrice listing={name} known={onPage?.priced ? { ...onPage, priced: onPage.priced } : undefined} onClose={onClose} />;
  const entry = onPage ?? elsewhere.data?.items[0];
  if (entry !== undefined) return <EntryWithoutPrice entry={{ ...entry, ...plain }} onClose={onClose} />;
  return (
    <DetailPane title={t('entry')} onClose={onClose}>
      <Query result={elsewhere}>{() => <Text tone="quiet">{t('noMatchTitle')}</Text>}</Query>
    </DetailPane>
  );
}

interface EntriesProps {
  readonly items: readonly EntryView[];
  readonly pager: PagerProps;
  readonly isSearched: boolean;
  readonly selected: string | null;
}

function Entries({ items, pager, isSearched, selected }: EntriesProps) {
  const t = useTexts('catalogue');
  const ofListings = useTexts('listings');
  const [, navigate] = useLocation();
  const priceOf = usePriceText();
  const language = useLanguage();
  const samplingText = useSamplingText();
  const firstColumns = ({ columns }: EntryView) => {
    const names = columns.filter(({ kind }) => kind !== 'time').map(columnName);
    return [...names.slice(0, COLUMNS_SHOWN), ...(names.length > COLUMNS_SHOWN ? ['…'] : [])].join(', ');
  };
  const sizeOf = ({ rows, priced }: EntryView) => {
    if (!priced?.feed) return ofListings('rows.count', { count: rows, rows: formatCount(rows, language) });
    return priced.sampleMs === null ? t('feed') : `${t('feed')} · ${samplingText(priced.sampleMs)}`;
  };
  const columns: DataColumn<EntryView>[] = [
    {
      header: ofListings('data'),
      width: '2fr',
      cell: (entry) => (
        <div className={styles.product}>
          <Thumbnail priced={entry.priced} />
          <TitleCell title={entry.title}>
            {firstColumns(entry)}
            {entry.priced?.alive && ` · ${ofListings('alive', entry.priced.alive)}`}
          </TitleCell>
        </div>
      ),
    },
    { header: t('owner'), width: '10rem', secondary: true, cell: ({ owner }) => <PersonName address={owner} side="owner" plain /> },
    {
      header: t('period'),
      width: '11rem',
      secondary: true,
      cell: (entry) => (
        <>
          <Period period={entry.period} feed={entry.priced?.feed ?? null} />
          <Hint>{sizeOf(entry)}</Hint>
        </>
      ),
    },
    {
      header: ofListings('price'),
      width: '7rem',
      align: 'end',
      cell: ({ priced }) => (
        <span className={styles.price}>{priced === null ? ofListings('price.ask') : priceOf(priced.price, priced.feed)}</span>
      ),
    },
  ];
  return (
    <DataTable
      label={t('title')}
      columns={columns}
      rows={items}
      pager={pager}
      rowKey={keyOf}
      selected={selected}
      onOpen={(entry) => navigate(`/catalogue/${keyOf(entry)}`)}
      empty={
        <EmptyState
          icon={<BookOpen />}
          title={t(isSearched ? 'noMatchTitle' : 'emptyTitle')}
          text={t('emptyText')}
          action={
            <LinkButton to="/requirements/new" kind={selected === null ? 'primary' : 'secondary'}>
              {t('newRequest')}
            </LinkButton>
          }
        />
      }
    />
  );
}

/** Shows the chart, or an icon if the entry has no chart or the chart cannot be fetched. The entry's detail pane shows that error. */
function Thumbnail({ priced }: Pick<EntryView, 'priced'>) {
  const t = useTexts('catalogue');
  const { listingId = '', version = 1, preview = null } = priced ?? {};
  const { data: chart, isLoading } = useCall('listing.thumbnail', { listingId, version }, { enabled: preview !== null });
  if (!chart) return <div className={styles.thumbnail}>{!isLoading && (priced?.feed ? <Radio /> : <Table2 />)}</div>;
  const label = t('thumbnail', { column: columnName(chart) });
  return (
    <div role="img" aria-label={label} title={label} className={styles.thumbnail}>
      <Sparkline ranges={chart.ranges} fills />
    </div>
  );
}
