/** The Earnings screen. It lists the owner's earnings by month, and shows the sales of the selected month beside the list. */
import { Coins, SearchX } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  type DataColumn,
  DataTable,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  Query,
  SplitView,
  TitleCell,
  Total,
} from '../../ui/index.ts';
import { useTradeSearch } from '../my-offers/trade-search.ts';
import { OwnStatementButton } from '../settlement/own-statement.tsx';
import { EarningsTrend } from './monthly-trend.tsx';
import { PeriodDetail, type PeriodSums, usePeriodName } from './period-detail.tsx';

/** Routes: `/earnings` (the newest month), `/earnings/:period` (a month or year), `/earnings/all` (only the list). */
export default function Earnings() {
  const t = useTexts('earnings');
  const [, navigate] = useLocation();
  const [, chosen] = useRoute('/earnings/:period');
  const [search, setSearch] = useState('');
  const periodName = usePeriodName();
  const earnings = useCall('offer.earnings', { side: 'owner', search: useTradeSearch(search, 'consumer') }, { keepPrevious: true });
  const periods = earnings.data ?? [];
  const selected = periods.find(({ period }) => chosen === null || period === chosen.period) ?? null;
  const close = () => navigate('/earnings/all');
  const found = periods.filter(({ period, isFound }) => isFound || matches(search, periodName(period)));
  const columns: readonly DataColumn<PeriodSums>[] = [
    { header: t('period'), cell: ({ period, count }) => <TitleCell title={periodName(period)}>{t('sales', { count })}</TitleCell> },
    {
      header: t('earned'),
      width: '7rem',
      align: 'end',
      cell: ({ wei, period }) => <Total wei={wei} side="owner" period={period} stacked />,
    },
  ];
  return (
    <SplitView
      detailLabel={t('detail')}
      onClose={close}
      detail={selected === null ? null : <PeriodDetail key={selected.period} sums={selected} all={periods} onClose={close} />}
      list={
        <ListPane
          header={
            <>
              <ListHeader
                title={t('title')}
                action={<OwnStatementButton />}
                search={{ label: t('search'), value: search, onChange: setSearch }}
              />
              {selected === null && periods.length > 0 && <EarningsTrend sums={periods} />}
            </>
          }
        >
          <Query result={earnings}>
            {() => (
              <DataTable
                label={t('title')}
                columns={columns}
                rows={found}
                rowKey={({ period }) => period}
                selected={selected?.period ?? null}
                onOpen={({ period }) => navigate(`/earnings/${period}`)}
                empty={<Empty hasSales={periods.length > 0} />}
              />
            )}
          </Query>
        </ListPane>
      }
    />
  );
}

function Empty({ hasSales }: { readonly hasSales: boolean }) {
  const t = useTexts('earnings');
  if (hasSales) return <EmptyState icon={<SearchX />} title={t('none-found.title')} text={t('none-found.text')} />;
  return (
    <EmptyState
      icon={<Coins />}
      title={t('empty.title')}
      text={t('empty.text')}
      action={
        <LinkButton to="/open-requirements" kind="primary">
          {t('empty.action')}
        </LinkButton>
      }
    />
  );
}
