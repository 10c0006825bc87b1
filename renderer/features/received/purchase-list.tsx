/**
 * The table of the "Purchases" screen. It lists a buyer's open orders, subscriptions and received datasets, in that order.
 * Orders that have ended without data come last. Sorting by a column mixes all these kinds.
 */
import { PackageOpen } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { OrderView } from '../../../core/features/listings/operations/listings.ts';
import { pageOf, type SortOrder, type SortValue, sortedBy } from '../../../core/platform/operations/page.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  type DataColumn,
  DataTable,
  EmptyState,
  ErrorPanel,
  Hint,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  PersonName,
  Query,
  Row,
  Skeleton,
  TitleCell,
  usePersonName,
  useRemembered,
} from '../../ui/index.ts';
import { TagBadges } from '../datasets/dataset-tags.tsx';
import { useTradeSearch } from '../my-offers/trade-search.ts';
import { joinedPage } from './joined-page.ts';
import { type PurchaseRow, usePurchaseRows } from './purchase-rows.tsx';
import { useReceivedActions } from './received-menu.tsx';

const PAGE_SIZE = 50;

type SortKey = 'title' | 'owner' | 'count' | 'stateName';

const isOpen = ({ state }: OrderView) => state === 'waiting' || state === 'buying';

export function PurchaseList() {
  const t = useTexts('received');
  const ofSubscriptions = useTexts('subscriptions');
  const [path, navigate] = useLocation();
  const [query, setQuery] = useState('');
  const [offset, setOffset] = useState(0);
  const [order, setOrder] = useRemembered<SortOrder<SortKey> | null>('order of purchases', null);
  const actions = useReceivedActions();
  const nameOf = usePersonName();
  const columns = useColumns();
  const { ofOrder, ofReceived, ofSubscription } = usePurchaseRows();
  const subscriptions = useCall('subscription.list', { withoutFleets: true });
  const found = useCall('subscription.found', {});
  const orders = useCall('order.list', { withoutData: true });

  const isMatch = ({ title, origin, owner }: PurchaseRow) => matches(query, title, origin, owner ? nameOf(owner, 'owner') : '');
  const ordered = orders.data?.items ?? [];
  const subscribed = [...(subscriptions.data ?? []), ...(found.data ?? [])];
  const head = [...ordered.filter(isOpen).map(ofOrder), ...subscribed.map(ofSubscription)].filter(isMatch);
  const tail = ordered
    .filter((order) => !isOpen(order))
    .map(ofOrder)
    .filter(isMatch);
  // Only the window knows the names that it shows, so it sorts, and needs all rows for that.
  const paging = order === null && { offset: Math.max(0, offset - head.length), limit: PAGE_SIZE };
  const asked = { search: useTradeSearch(query, 'owner'), ...paging };
  const received = useCall('received.list', asked, { keepPrevious: true });
  const datasets = { items: received.data?.items.map(ofReceived) ?? [], total: received.data?.total ?? 0 };
  const sortValue = (row: PurchaseRow, key: SortKey): SortValue => (key === 'owner' ? row.owner && nameOf(row.owner, 'owner') : row[key]);
  const sorted = order && sortedBy([...head, ...datasets.items, ...tail], (row) => sortValue(row, order.by), order.descending);
  const { items, total } = sorted ? pageOf(sorted, { offset, limit: PAGE_SIZE }) : joinedPage(head, datasets, tail, offset, PAGE_SIZE);
  // The list can shrink while its last page is shown.
  if (offset > 0 && offset >= total) setOffset(0);

  const search = (typed: string) => {
    setQuery(typed);
    setOffset(0);
  };
  const sort = (chosen: typeof order) => {
    setOrder(chosen);
    setOffset(0);
  };
  const header = (
    <>
      <ListHeader title={t('title')} search={{ label: t('search'), value: query, onChange: search }} />
      <ErrorPanel error={subscriptions.error ?? orders.error} compact />
      {found.isError && <Hint>{ofSubscriptions('found.unknown')}</Hint>}
    </>
  );
  return (
    <ListPane header={header}>
      <Query result={received}>
        {() => (
          <DataTable
            label={t('title')}
            columns={columns}
            rows={items}
            pager={{ offset, limit: PAGE_SIZE, total, onOffset: setOffset }}
            rowKey={({ route }) => route}
            selected={path}
            sorting={{ order, onChange: sort }}
            actionsOf={([row]) => (row?.received ? actions.of(row.received) : [])}
            onOpen={({ route }) => navigate(route)}
            empty={subscriptions.isLoading || orders.isLoading ? <Skeleton /> : <NoPurchase isSearching={query !== ''} />}
          />
        )}
      </Query>
      {actions.dialog}
    </ListPane>
  );
}

function useColumns(): DataColumn<PurchaseRow, SortKey>[] {
  const t = useTexts('received');
  const ofListings = useTexts('listings');
  return [
    {
      header: ofListings('data'),
      sort: { by: 'title', descending: false },
      cell: ({ title, origin, received }) => (
        <Row wrap>
          <TitleCell title={title}>{origin}</TitleCell>
          <TagBadges tags={received?.tags ?? []} />
        </Row>
      ),
    },
    {
      header: t('owner'),
      sort: { by: 'owner', descending: false },
      width: '10rem',
      secondary: true,
      cell: ({ owner }) => (owner === null ? '–' : <PersonName address={owner} side="owner" plain />),
    },
    {
      header: t('extent'),
      sort: { by: 'count', descending: true },
      width: '8rem',
      align: 'end',
      secondary: true,
      cell: ({ size }) => size ?? '–',
    },
    { header: ofListings('state'), sort: { by: 'stateName', descending: false }, width: '9rem', cell: ({ state }) => state },
  ];
}

function NoPurchase({ isSearching }: { readonly isSearching: boolean }) {
  const t = useTexts('received');
  const ofListings = useTexts('listings');
  if (isSearching) return <EmptyState icon={<PackageOpen />} title={t('noMatchTitle')} text={t('noMatchText')} />;
  const toCatalogue = (
    <LinkButton to="/catalogue" kind="primary">
      {ofListings('toCatalogue')}
    </LinkButton>
  );
  return <EmptyState icon={<PackageOpen />} title={t('emptyTitle')} text={t('emptyText')} action={toCatalogue} />;
}
