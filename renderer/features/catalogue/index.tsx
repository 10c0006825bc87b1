/** The catalogue screen. Buyers browse the datasets that owners have listed, and can create a request based on a catalogue entry. */
import { BookOpen } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import type { ListedView } from '../../../core/operations/catalogue.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import {
  Count,
  type DataColumn,
  DataTable,
  DetailPane,
  EmptyState,
  ErrorPanel,
  KeyValueList,
  LinkButton,
  ListHeader,
  ListPane,
  type PagerProps,
  PersonName,
  Query,
  SplitView,
  Stack,
  Text,
  TitleCell,
  usePage,
} from '../../ui/index.ts';
import { listedFilter, listedKey } from '../my-requests/draft-sources.ts';
import { ListingFacts, Period } from './listing-facts.tsx';
import { PastTrades } from './past-trades.tsx';

/** The catalogue is polled, because storage nodes do not announce changes. */
const REFRESH_MS = 60_000;
const COLUMNS_SHOWN = 6;

/** Routes: `/catalogue` and `/catalogue/:key`. */
export default function Catalogue() {
  const t = useTexts('catalogue');
  const [, navigate] = useLocation();
  const [, params] = useRoute('/catalogue/:key');
  const [query, setQuery] = useState('');
  const { result: catalogue, pager } = usePage('catalogue.list', { search: query }, { everyMs: REFRESH_MS });
  const onPage = catalogue.data?.items.find((entry) => listedKey(entry) === params?.key);
  const filter = onPage === undefined && catalogue.data !== undefined ? listedFilter(params?.key ?? '') : null;
  const elsewhere = useCall('catalogue.list', filter ?? {}, { enabled: filter !== null });
  const selected = onPage ?? elsewhere.data?.items[0];
  const close = () => navigate('/catalogue');
  return (
    <SplitView
      list={
        <ListPane
          header={<ListHeader title={t('title')} lead={t('lead')} search={{ label: t('search'), value: query, onChange: setQuery }} />}
        >
          {catalogue.isRefetchError && <ErrorPanel error={catalogue.error} compact />}
          <Query result={catalogue}>
            {({ items }) => <Entries items={items} pager={pager} isSearched={query !== ''} selected={params?.key ?? null} />}
          </Query>
        </ListPane>
      }
      detail={selected && <Entry entry={selected} onClose={close} />}
      detailLabel={t('entry')}
      onClose={close}
    />
  );
}

function Entries({
  items,
  pager,
  isSearched,
  selected,
}: {
  readonly items: readonly ListedView[];
  readonly pager: PagerProps;
  readonly isSearched: boolean;
  readonly selected: string | null;
}) {
  const t = useTexts('catalogue');
  const [, navigate] = useLocation();
  const firstColumns = ({ columns }: ListedView) =>
    [...columns.slice(0, COLUMNS_SHOWN).map(columnName), ...(columns.length > COLUMNS_SHOWN ? ['…'] : [])].join(', ');
  const columns: DataColumn<ListedView>[] = [
    { id: 'title', header: t('dataset'), width: '2fr', cell: (entry) => <TitleCell title={entry.title}>{firstColumns(entry)}</TitleCell> },
    {
      id: 'owner',
      header: t('owner'),
      width: '9rem',
      secondary: true,
      cell: ({ owner }) => <PersonName address={owner} side="owner" plain />,
    },
    { id: 'period', header: t('period'), width: '12rem', secondary: true, cell: ({ period }) => <Period period={period} /> },
    { id: 'rows', header: t('rows'), width: '6rem', align: 'end', secondary: true, cell: ({ rows }) => <Count value={rows} /> },
  ];
  return (
    <DataTable
      label={t('title')}
      columns={columns}
      rows={items}
      pager={pager}
      rowKey={listedKey}
      selected={selected}
      onOpen={(entry) => navigate(`/catalogue/${listedKey(entry)}`)}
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

function Entry({ entry, onClose }: { readonly entry: ListedView; readonly onClose: () => void }) {
  const t = useTexts('catalogue');
  return (
    <DetailPane
      title={entry.title}
      onClose={onClose}
      actions={
        <LinkButton to={`/requirements/new/catalogue/${listedKey(entry)}`} kind="primary">
          {t('ask')}
        </LinkButton>
      }
    >
      <Stack gap={5}>
        <ListingFacts listing={entry} />
        <KeyValueList
          items={[
            { label: t('owner'), value: <PersonName address={entry.owner} side="owner" /> },
            { label: t('past.title'), value: <PastTrades owner={entry.owner} />, help: t('past.help') },
          ]}
        />
        <Text tone="quiet">{t('unproved')}</Text>
      </Stack>
    </DetailPane>
  );
}
