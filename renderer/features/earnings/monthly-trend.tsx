/** The chart of what an owner earned, or a buyer spent, in each of twelve months. */

import { roundedWei } from '../../../core/base/coins.ts';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { monthOf } from '../../../core/trade/operations/offer-states.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Card, formatCoins, Hint, Trend, useNow } from '../../ui/index.ts';
import styles from './monthly-trend.module.css';
import { monthsShown } from './months.ts';

interface TrendProps {
  readonly side: RoleName;
  readonly sums: Readonly<ResponseOf<'offer.earnings'>>;
  /** The highlighted month or year. The default is the current month. */
  readonly period?: string;
}

/** Leaves out the years, and the months that had only free trades. */
const paidMonths = (sums: TrendProps['sums']) => sums.filter(({ period, wei }) => period.includes('-') && roundedWei(BigInt(wei)) > 0n);

/** The chart for the Home screen. It appears only once at least two months have had paid trades. */
export function TrendCard({ side }: { readonly side: RoleName }) {
  const t = useTexts('earnings');
  const sums = useCall('offer.earnings', { side }).data ?? [];
  if (paidMonths(sums).length < 2) return null;
  return (
    <Card title={t(`trend.${side}`)}>
      <Months side={side} sums={sums} />
    </Card>
  );
}

/** The chart above a table of earnings. */
export function EarningsTrend(props: Omit<TrendProps, 'side'>) {
  const t = useTexts('earnings');
  if (paidMonths(props.sums).length < 2) return null;
  return (
    <div className={styles.aboveTable}>
      <Hint>{t('trend.owner')}</Hint>
      <Months side="owner" {...props} />
    </div>
  );
}

function Months({ side, sums, period }: TrendProps) {
  const t = useTexts('earnings');
  const language = useLanguage();
  const now = monthOf(useNow(60_000) / 1000);
  const short = new Intl.DateTimeFormat(language, { month: 'short', timeZone: 'UTC' });
  const long = new Intl.DateTimeFormat(language, { month: 'long', year: 'numeric', timeZone: 'UTC' });
  // Rounds the bars' labels to whole coins, but keeps at least three significant digits.
  const rounded = new Intl.NumberFormat(language, {
    maximumSignificantDigits: 3,
    maximumFractionDigits: 0,
    roundingPriority: 'morePrecision',
  });
  const bars = monthsShown(paidMonths(sums), now, period).map(({ month, wei, share }) => ({
    id: month,
    name: short.format(new Date(month)),
    share,
    value: wei === 0n ? '' : rounded.format(Number(wei) / 1e18),
    description: t('trend.month', { month: long.format(new Date(month)), amount: formatCoins(String(wei), language) }),
    isCurrent: month.startsWith(period ?? now),
    to: side === 'owner' && sums.some((sum) => sum.period === month) ? `/earnings/${month}` : null,
  }));
  return <Trend label={t(`trend.${side}`)} bars={bars} />;
}
