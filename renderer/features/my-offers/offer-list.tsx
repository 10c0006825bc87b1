/** Lists the owner's offers. Offers that need the user's action come first. */
import { KeyRound, SearchX } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { useLocation } from 'wouter';
import { isMyTurn, isOver } from '../../../core/trade/operations/offer-states.ts';
import type { OfferView } from '../../../core/trade/operations/offers.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Badge,
  type DataColumn,
  DataTable,
  Due,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  type PagerProps,
  Price,
  Query,
  SplitView,
  TitleCell,
  usePage,
  usePersonName,
} from '../../ui/index.ts';
import { useRequestTitle } from '../my-requests/request-text.ts';
import { OfferBadge } from './offer-badge.tsx';
import { OfferDetail } from './offer-detail.tsx';
import { rateDayOf } from './rate-day.ts';
import { useTradeSearch } from './trade-search.ts';

const filters = ['all', 'my-turn', 'running', 'ended'] as const;

export function OfferList({ selected }: { readonly selected: string | null }) {
  const t = useTexts('my-offers');
  const [, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const [filter, setFilter] = useState<(typeof filters)[number]>('all');
  const searchText = useTradeSearch(search, 'consumer');
  const { result, pager } = usePage('offer.list', { side: 'owner', search: searchText, state: filter === 'all' ? undefined : filter });
  return (
    <SplitView
      detailLabel={t('detail')}
      onClose={() => navigate('/grants')}
      detail={selected === null ? null : <OfferDetail key={selected} offerId={selected} />}
      list={
        <ListPane
          header={
            <ListHeader
              title={t('title')}
              search={{ label: t('search'), value: search, onChange: setSearch }}
              filter={{
                label: t('filter'),
                value: filter,
                onChange: setFilter,
                options: filters.map((id) => ({ id, label: t(`filter.${id}`) })),
              }}
            />
          }
        >
          <Query result={result}>
            {({ items }) => (
              <OfferTable
                offers={items}
                pager={pager}
                selected={selected}
                empty={
                  search !== '' || filter !== 'all' ? (
                    <EmptyState icon={<SearchX />} title={t('none-found.title')} text={t('none-found.text')} />
                  ) : (
                    <EmptyState
                      icon={<KeyRound />}
                      title={t('empty.title')}
                      text={t('empty.text')}
                      action={
                        <LinkButton to="/open-requirements" kind="primary">
                          {t('empty.action')}
                        </LinkButton>
                      }
                    />
                  )
                }
              />
            )}
          </Query>
        </ListPane>
      }
    />
  );
}

interface OfferTableProps {
  readonly offers: readonly OfferView[];
  readonly pager: PagerProps;
  readonly selected: string | null;
  readonly empty: ReactNode;
}

function OfferTable({ offers, pager, selected, empty }: OfferTableProps) {
  const t = useTexts('my-offers');
  const [, navigate] = useLocation();
  const nameOf = usePersonName();
  const titleOf = useRequestTitle();
  // The request of a share has no title, and the placeholder would say nothing.
  const noteOf = ({ consumer, words }: OfferView) =>
    [nameOf(consumer, 'consumer'), titleOf(words)].filter((text) => text !== titleOf(null)).join(' · ');
  const columns: readonly DataColumn<OfferView>[] = [
    { header: t('detail'), cell: (offer) => <TitleCell title={offer.datasetName ?? t('unnamed')}>{noteOf(offer)}</TitleCell> },
    {
      header: t('column.state'),
      width: '7rem',
      cell: (offer) => (isMyTurn(offer) ? <Badge tone="warning">{t('waits.me')}</Badge> : <OfferBadge offer={offer} />),
    },
    {
      header: t('column.due'),
      width: '8rem',
      secondary: true,
      cell: (offer) => (offer.dueAt === null || isOver(offer) ? '–' : <Due seconds={offer.dueAt} />),
    },
    {
      header: t('money.price'),
      width: '7rem',
      align: 'end',
      secondary: true,
      cell: (offer) => <Price wei={offer.price} at={rateDayOf(offer)} stacked />,
    },
  ];
  return (
    <DataTable
      label={t('title')}
      columns={columns}
      rows={offers}
      pager={pager}
      rowKey={({ offerId }) => offerId}
      selected={selected}
      onOpen={({ offerId }) => navigate(`/grants/${offerId}`)}
      empty={empty}
    />
  );
}
