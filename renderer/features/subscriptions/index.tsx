/** The screen of a buyer's subscriptions. Each subscription is one row, however many deliveries it has. */

import { Repeat } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import type { SubscriptionView } from '../../../core/operations/subscriptions.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Amount,
  type DataColumn,
  DataTable,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  Query,
  SplitView,
  Time,
  TitleCell,
} from '../../ui/index.ts';
import { HealthBadge } from '../listings/health.tsx';
import { SubscriptionDetail } from './subscription-detail.tsx';

/** A period ends without an event. */
const REFRESH_MS = 15_000;

/** Routes: `/subscriptions` and `/subscriptions/:subscriptionId`. */
export default function Subscriptions() {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const [, navigate] = useLocation();
  const [, params] = useRoute('/subscriptions/:subscriptionId');
  const [search, setSearch] = useState('');
  const result = useCall('subscription.list', {}, { everyMs: REFRESH_MS });
  const selected = result.data?.find(({ subscriptionId }) => subscriptionId === params?.subscriptionId);
  const close = () => navigate('/subscriptions');
  const columns: DataColumn<SubscriptionView>[] = [
    {
      id: 'feed',
      header: t('feed'),
      cell: ({ title, paid }) => <TitleCell title={title}>{t('deliveries.count', { count: paid })}</TitleCell>,
    },
    { id: 'until', header: t('until'), width: '10rem', secondary: true, cell: ({ untilMs }) => <Time ms={untilMs - 1} /> },
    { id: 'spent', header: t('spent'), width: '8rem', secondary: true, cell: ({ spent }) => <Amount wei={spent} /> },
    { id: 'state', header: ofListings('state'), width: '7.5rem', cell: ({ health }) => <HealthBadge health={health} /> },
  ];
  const toCatalogue = (
    <LinkButton to="/catalogue" kind={selected === undefined ? 'primary' : 'secondary'}>
      {ofListings('toCatalogue')}
    </LinkButton>
  );
  return (
    <SplitView
      detailLabel={t('detail')}
      onClose={close}
      detail={selected && <SubscriptionDetail key={selected.subscriptionId} subscription={selected} onClose={close} />}
      list={
        <ListPane header={<ListHeader title={t('title')} search={{ label: t('search'), value: search, onChange: setSearch }} />}>
          <Query result={result}>
            {(all) => (
              <DataTable
                label={t('title')}
                columns={columns}
                rows={all.filter(({ title }) => matches(search, title))}
                rowKey={({ subscriptionId }) => subscriptionId}
                selected={selected?.subscriptionId ?? null}
                onOpen={({ subscriptionId }) => navigate(`/subscriptions/${subscriptionId}`)}
                empty={
                  <EmptyState
                    icon={<Repeat />}
                    title={all.length > 0 ? ofListings('noMatch') : t('empty')}
                    text={t('empty.text')}
                    action={toCatalogue}
                  />
                }
              />
            )}
          </Query>
        </ListPane>
      }
    />
  );
}
