/** Lists the sales of one month or year. The user can save the list as an account statement. */
import { useLocation } from 'wouter';
import type { PaymentView } from '../../../core/operations/offers.ts';
import { useProfile } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Amount,
  type DataColumn,
  DataTable,
  DetailPane,
  formatCoins,
  formatTime,
  SaveStatement,
  Time,
  TitleCell,
  usePersonName,
} from '../../ui/index.ts';
import { useRequestTitle } from '../my-requests/request-words.ts';
import { totalOf } from './money.ts';

/** Returns a function that formats `2026-03` as "March 2026" and `2026` as "Year 2026". */
export function usePeriodName(): (period: string) => string {
  const t = useTexts('earnings');
  const months = new Intl.DateTimeFormat(useLanguage(), { month: 'long', year: 'numeric', timeZone: 'UTC' });
  return (period) => (period.includes('-') ? months.format(new Date(period)) : t('year', { year: period }));
}

export function PeriodDetail({
  period,
  sales,
  onClose,
}: {
  readonly period: string;
  readonly sales: readonly PaymentView[];
  readonly onClose: () => void;
}) {
  const t = useTexts('earnings');
  const language = useLanguage();
  const profile = useProfile();
  const [, navigate] = useLocation();
  const nameOf = usePersonName();
  const titleOf = useRequestTitle();
  const name = usePeriodName()(period);
  const statement = {
    title: t('statement', { period: name }),
    notes: [
      t('statement.of', { name: profile?.name, network: profile?.networkName }),
      t('statement.made', { time: formatTime(Date.now(), language, true) }),
    ],
    columns: [t('day'), t('dataset'), t('request'), t('buyer'), t('offer'), t('price-in-coins')],
    rows: sales.toReversed().map(({ offer, atSeconds }) => [
      { seconds: atSeconds },
      offer.datasetName ?? '',
      titleOf(offer.words),
      nameOf(offer.consumer, 'consumer'),
      // Without the `#`, a spreadsheet would treat the id as a number and round it.
      `#${offer.offerId.slice(0, 12)}`,
      { wei: offer.price },
    ]),
    total: [t('total'), '', '', '', '', { wei: totalOf(sales) }],
  };
  const columns: readonly DataColumn<PaymentView>[] = [
    {
      id: 'sale',
      header: t('sale'),
      cell: ({ offer, atSeconds }) => (
        <TitleCell title={offer.datasetName ?? titleOf(offer.words)}>
          {nameOf(offer.consumer, 'consumer')} · <Time seconds={atSeconds} />
        </TitleCell>
      ),
    },
    { id: 'price', header: t('price'), width: '7rem', align: 'end', cell: ({ offer }) => <Amount wei={offer.price} /> },
  ];
  return (
    <DetailPane
      title={name}
      lead={t('summary', { count: sales.length, amount: formatCoins(totalOf(sales), language) })}
      actions={<SaveStatement kind="primary" statement={statement} />}
      onClose={onClose}
      fills
    >
      <DataTable
        label={name}
        columns={columns}
        rows={sales}
        rowKey={({ offer }) => offer.offerId}
        onOpen={({ offer }) => navigate(`/grants/${offer.offerId}`)}
      />
    </DetailPane>
  );
}
