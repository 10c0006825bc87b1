/** Lists the sales of one month or year. The user can save the list, with its prices in coins. */
import { useLocation } from 'wouter';
import { roundedWei } from '../../../core/base/coins.ts';
import { madeOffline } from '../../../core/platform/operations/offline.ts';
import { priceCell } from '../../../core/program/operations/statement-file.ts';
import type { PaymentView } from '../../../core/trade/operations/offers.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { call } from '../../api/client.ts';
import { useProfile } from '../../app/state.tsx';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  type DataColumn,
  DataTable,
  DetailPane,
  formatCoins,
  formatTime,
  Price,
  Query,
  SaveStatement,
  Time,
  TitleCell,
  usePage,
  usePersonName,
} from '../../ui/index.ts';
import { useRequestTitle } from '../my-requests/request-text.ts';
import { EarningsTrend } from './monthly-trend.tsx';

export type PeriodSums = ResponseOf<'offer.earnings'>[number];

/** Returns a function that formats `2026-03` as "March 2026" and `2026` as "Year 2026". */
export function usePeriodName(): (period: string) => string {
  const t = useTexts('earnings');
  const months = new Intl.DateTimeFormat(useLanguage(), { month: 'long', year: 'numeric', timeZone: 'UTC' });
  return (period) => (period.includes('-') ? months.format(new Date(period)) : t('year', { year: period }));
}

interface PeriodProps {
  readonly sums: PeriodSums;
  readonly all: readonly PeriodSums[];
  readonly onClose: () => void;
}

export function PeriodDetail({ sums: { period, count, wei }, all: periods, onClose }: PeriodProps) {
  const t = useTexts('earnings');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const profile = useProfile();
  const [, navigate] = useLocation();
  const nameOf = usePersonName();
  const titleOf = useRequestTitle();
  const localize = useLocalizedText();
  const name = usePeriodName()(period);
  const { result, pager } = usePage('offer.payments', { side: 'owner', period });
  const statementOf = (all: ResponseOf<'offer.payments'>) => ({
    title: t('statement', { period: name }),
    ...(all.asOfMs !== undefined && { warning: localize(madeOffline(all.asOfMs)) }),
    notes: [
      t('statement.of', { name: profile?.name, network: profile?.networkName }),
      t('statement.made', { time: formatTime(Date.now(), language, true) }),
    ],
    columns: [t('day'), t('dataset'), t('request'), t('buyer'), t('offer'), t('price-in-coins')],
    rows: all.items.toReversed().map(({ offer, atSeconds }) => [
      { seconds: atSeconds },
      offer.datasetName ?? '',
      titleOf(offer.words),
      nameOf(offer.consumer, 'consumer'),
      // Without the `#`, a spreadsheet would treat the id as a number and round it.
      `#${offer.offerId.slice(0, 12)}`,
      priceCell(offer.price, ofListings('price.free')),
    ]),
    total: [t('total'), '', '', '', '', { wei: all.wei }],
  });
  const statement = async () => statementOf(await call('offer.payments', { side: 'owner', period }));
  const columns: readonly DataColumn<PaymentView>[] = [
    {
      header: t('sale'),
      cell: ({ offer, atSeconds }) => (
        <TitleCell title={offer.datasetName ?? titleOf(offer.words)}>
          {nameOf(offer.consumer, 'consumer')} · <Time seconds={atSeconds} />
        </TitleCell>
      ),
    },
    { header: t('price'), width: '7rem', align: 'end', cell: ({ offer, atSeconds }) => <Price wei={offer.price} at={atSeconds} stacked /> },
  ];
  return (
    <DetailPane
      title={name}
      lead={t(roundedWei(BigInt(wei)) === 0n ? 'free' : 'summary', { count, amount: formatCoins(wei, language) })}
      actions={<SaveStatement label={t('save')} statement={statement} />}
      onClose={onClose}
      summary={<EarningsTrend sums={periods} period={period} />}
      fills
    >
      <Query result={result}>
        {({ items }) => (
          <DataTable
            label={name}
            columns={columns}
            rows={items}
            pager={pager}
            rowKey={({ offer }) => offer.offerId}
            onOpen={({ offer }) => navigate(`/grants/${offer.offerId}`)}
          />
        )}
      </Query>
    </DetailPane>
  );
}
