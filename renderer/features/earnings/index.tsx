/** The Earnings screen. It lists the owner's earnings by month, and shows the sales of the selected month beside the list. */
import { Coins, SearchX } from 'lucide-react';
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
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
  TitleCell,
  usePersonName,
} from '../../ui/index.ts';
import { paidIn, periodsOf, totalOf } from './money.ts';
import { PeriodDetail, usePeriodName } from './period-detail.tsx';

/** Routes: `/earnings` (the newest month), `/earnings/:period` (a month or year), `/earnings/all` (only the list). */
export default function Earnings() {
  const t = useTexts('earnings');
  const [, navigate] = useLocation();
  const [, chosen] = useRoute('/earnings/:period');
  const [search, setSearch] = useState('');
  const periodName = usePeriodName();
  const nameOf = usePersonName();
  const payments = useCall('offer.payments', {});
  const sales = (payments.data ?? []).filter(({ offer }) => offer.side === 'owner');
  const periods = periodsOf(sales);
  const selected = periods.find((period) => chosen === null || period === chosen.period) ?? null;
  const close = () => navigate('/earnings/all');
  const found = periods.filter((period) =>
    paidIn(period, sales).some(({ offer }) =>
      matches(search, periodName(period), offer.datasetName, offer.words?.title, nameOf(offer.consumer, 'consumer')),
    ),
  );
  const columns: readonly DataColumn<string>[] = [
    {
      id: 'period',
      header: t('period'),
      cell: (period) => <TitleCell title={periodName(period)}>{t('sales', { count: paidIn(period, sales).length })}</TitleCell>,
    },
    { id: 'earned', header: t('earned'), width: '7rem', align: 'end', cell: (period) => <Amount wei={totalOf(paidIn(period, sales))} /> },
  ];
  return (
    <SplitView
      detailLabel={t('detail')}
      onClose={close}
      detail={selected === null ? null : <PeriodDetail period={selected} sales={paidIn(selected, sales)} onClose={close} />}
      list={
        <ListPane
          header={<ListHeader title={t('title')} lead={t('lead')} search={{ label: t('search'), value: search, onChange: setSearch }} />}
        >
          <Query result={payments}>
            {() => (
              <DataTable
                label={t('title')}
                columns={columns}
                rows={found}
                rowKey={String}
                selected={selected}
                onOpen={(period) => navigate(`/earnings/${period}`)}
                empty={<Empty hasSales={sales.length > 0} />}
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
