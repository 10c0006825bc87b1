/** The screen of purchased data: the list of received files, and the details of the selected file. */
import { PackageOpen } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import type { ReceivedView } from '../../../core/operations/purchases.ts';
import { offerIdText } from '../../../core/operations/shapes.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Count,
  DataTable,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  PersonName,
  Query,
  SplitView,
  TitleCell,
  usePage,
} from '../../ui/index.ts';
import { useTradeSearch } from '../my-offers/trade-search.ts';
import { useRequestTitle } from '../my-requests/request-words.ts';
import { PaymentBadge } from './payment-badge.tsx';
import { ReceivedDetail } from './received-detail.tsx';
import { receivedName } from './received-name.ts';

/** Routes: `/received` and `/received/:offerId`. */
export default function Received() {
  const t = useTexts('received');
  const [, navigate] = useLocation();
  const [, params] = useRoute('/received/:offerId');
  const offerId = params?.offerId ?? null;
  const sought = useCall('received.list', { offerId: offerId ?? '0' }, { enabled: offerIdText.safeParse(offerId).success });
  const selected = sought.data?.items.find((one) => one.offerId === offerId) ?? null;
  const close = () => navigate('/received');
  return (
    <SplitView
      list={<ReceivedList selected={offerId} />}
      detail={selected === null ? null : <ReceivedDetail key={selected.offerId} received={selected} onClose={close} />}
      detailLabel={selected === null ? t('title') : receivedName(selected)}
      onClose={close}
    />
  );
}

function ReceivedList({ selected }: { readonly selected: string | null }) {
  const t = useTexts('received');
  const [, navigate] = useLocation();
  const [query, setQuery] = useState('');
  const titleOf = useRequestTitle();
  const { result, pager } = usePage('received.list', { search: useTradeSearch(query, 'owner') });
  const hasSubscribed = (useCall('subscription.list', {}).data?.length ?? 0) > 0;
  return (
    <ListPane
      header={
        <ListHeader
          title={t('title')}
          {...(hasSubscribed && { lead: t('subscribed') })}
          search={{ label: t('search'), value: query, onChange: setQuery }}
        />
      }
    >
      <Query result={result}>
        {({ items, total }) =>
          total === 0 && query === '' ? (
            <EmptyState
              icon={<PackageOpen />}
              title={t('emptyTitle')}
              text={t('emptyText')}
              action={
                <LinkButton to="/requirements" kind="primary">
                  {t('toRequirements')}
                </LinkButton>
              }
            />
          ) : (
            <DataTable
              label={t('title')}
              rows={items}
              pager={pager}
              rowKey={({ offerId }) => offerId}
              selected={selected}
              onOpen={({ offerId }) => navigate(`/received/${offerId}`)}
              empty={<EmptyState icon={<PackageOpen />} title={t('noMatchTitle')} text={t('noMatchText')} />}
              columns={[
                {
                  id: 'file',
                  header: t('file'),
                  width: '2fr',
                  cell: (one) => <TitleCell title={receivedName(one)}>{titleOf(one.words)}</TitleCell>,
                },
                {
                  id: 'owner',
                  header: t('owner'),
                  width: '10rem',
                  secondary: true,
                  cell: ({ owner }: ReceivedView) => <PersonName address={owner} side="owner" plain />,
                },
                {
                  id: 'rows',
                  header: t('rows'),
                  width: '7rem',
                  align: 'end',
                  secondary: true,
                  cell: ({ rows }: ReceivedView) => <Count value={rows} />,
                },
                {
                  id: 'state',
                  header: t('payment'),
                  width: '9rem',
                  cell: ({ state }: ReceivedView) => <PaymentBadge state={state} />,
                },
              ]}
            />
          )
        }
      </Query>
    </ListPane>
  );
}
