/** The screen of a buyer's subscriptions. Each subscription is one row, however many deliveries it has. */

import { Repeat } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import type { FoundSubscriptionView, SubscriptionView } from '../../../core/operations/subscriptions.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Amount,
  Badge,
  type DataColumn,
  DataTable,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  Query,
  SplitView,
  Text,
  Time,
  TitleCell,
} from '../../ui/index.ts';
import { HealthBadge } from '../listings/health.tsx';
import { FoundDetail } from './found-detail.tsx';
import { SubscriptionDetail } from './subscription-detail.tsx';

/** A period ends without an event. */
const REFRESH_MS = 15_000;

type Entry = SubscriptionView | FoundSubscriptionView;

function Detail({ entry, onClose }: { readonly entry: Entry; readonly onClose: () => void }) {
  return 'health' in entry ? (
    <SubscriptionDetail subscription={entry} onClose={onClose} />
  ) : (
    <FoundDetail found={entry} onClose={onClose} />
  );
}

/** Routes: `/subscriptions` and `/subscriptions/:subscriptionId`. */
export default function Subscriptions() {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const [, navigate] = useLocation();
  const [, params] = useRoute('/subscriptions/:subscriptionId');
  const [search, setSearch] = useState('');
  const result = useCall('subscription.list', {}, { everyMs: REFRESH_MS });
  const found = useCall('subscription.found', {}, { everyMs: REFRESH_MS });
  const all: Entry[] = [...(result.data ?? []), ...(found.data ?? [])];
  const selected = all.find(({ subscriptionId }) => subscriptionId === params?.subscriptionId);
  const close = () => navigate('/subscriptions');
  const columns: DataColumn<Entry>[] = [
    {
      id: 'feed',
      header: t('feed'),
      cell: ({ title, paid }) => <TitleCell title={title ?? t('found.unnamed')}>{t('deliveries.count', { count: paid })}</TitleCell>,
    },
    {
      id: 'until',
      header: t('until'),
      width: '10rem',
      secondary: true,
      cell: ({ untilMs }) => (untilMs === null ? '–' : <Time ms={untilMs - 1} />),
    },
    { id: 'spent', header: t('spent'), width: '8rem', secondary: true, cell: ({ spent }) => <Amount wei={spent} /> },
    {
      id: 'state',
      header: ofListings('state'),
      width: '7.5rem',
      cell: (entry) => ('health' in entry ? <HealthBadge health={entry.health} /> : <Badge>{t('found')}</Badge>),
    },
  ];
  const toCatalogue = (
    <LinkButton to="/catalogue" kind={selected === undefined ? 'primary' : 'secondary'}>
      {ofListings('toCatalogue')}
    </LinkButton>
  );
  const header = (
    <>
      <ListHeader title={t('title')} search={{ label: t('search'), value: search, onChange: setSearch }} />
      {found.isError && (
        <Text size="small" tone="quiet">
          {t('found.unknown')}
        </Text>
      )}
    </>
  );
  return (
    <SplitView
      detailLabel={t('detail')}
      onClose={close}
      detail={selected && <Detail key={selected.subscriptionId} entry={selected} onClose={close} />}
      list={
        <ListPane header={header}>
          <Query result={result}>
            {() => (
              <DataTable
                label={t('title')}
                columns={columns}
                rows={all.filter(({ title }) => matches(search, title ?? ''))}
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
