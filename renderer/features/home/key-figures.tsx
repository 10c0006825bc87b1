/** The key figures at the top of Home: the member's coins, what is owed or due, and the figures of each role that are not zero. */

import { roundsToZero } from '../../../core/base/coins.ts';
import { monthOf as utcMonthOf } from '../../../core/network/rules/settlement.ts';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { monthOf } from '../../../core/trade/operations/offer-states.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { useIsSample } from '../../app/trader.ts';
import { Amount, type Figure, Figures, formatCoins, Hint, Stack, Total } from '../../ui/index.ts';
import { useHoldings } from '../activity/coins.tsx';
import { monthName } from '../settlement/statement.ts';
import { useDebt } from '../settlement/sums.tsx';
import { useUnderWay } from './under-way.ts';

/** Returns this month's payments and the number of running trades of one role. An expired offer counts only for its owner. */
function useTradeFigures(side: RoleName, roles: readonly RoleName[], nowSeconds: number) {
  const options = { enabled: roles.includes(side) };
  const paid = useCall('offer.payments', { side, period: monthOf(nowSeconds), limit: 0 }, options).data;
  const running = useCall('offer.list', { side, state: side === 'owner' ? 'running' : 'standing', limit: 0 }, options).data;
  const thisMonth = paid && (roundsToZero(paid.wei) ? 0 : <Total wei={paid.wei} side={side} period={monthOf(nowSeconds)} stacked />);
  return { thisMonth, running: running?.total ?? null };
}

/**
 * Returns the amounts that the member owes or is owed, according to the statements of this month and last month.
 * Only the operator knows whether last month's amount has been paid.
 */
function useDebts(nowSeconds: number, enabled: boolean): (Figure & { readonly isDebt: boolean })[] {
  const t = useTexts('home');
  const language = useLanguage();
  const debtOf = useDebt();
  // Poll the statements, because neither a new exchange rate nor the trades of the profile's background process cause an event here.
  const months = useCall('statement.list', {}, { enabled, everyMs: 60_000 }).data ?? [];
  const lastMonth = utcMonthOf(new Date(nowSeconds * 1000).setUTCDate(0));
  return months.flatMap(({ month, isOver, isSettled, owed, money, currency }) => {
    const { side, amount } = debtOf({ wei: owed, money: money.owed, currency });
    if (!isSettled || month < lastMonth || side === 'even') return [];
    const label = t(`figure.${side}.${isOver ? 'last' : 'now'}`, { month: monthName(month, language) });
    return { label, value: amount, to: '/activity', isDebt: side === 'pays' };
  });
}

/** An unknown figure appears as a dash, never as 0. */
export function KeyFigures({ roles }: { readonly roles: readonly RoleName[] }) {
  const t = useTexts('home');
  const ofActivity = useTexts('activity');
  const language = useLanguage();
  const isSample = useIsSample();
  const { holdings, total } = useHoldings();
  const { world, isLoading, error } = useUnderWay();
  const { open, mine, identity, nowSeconds } = world;
  const sold = useTradeFigures('owner', roles, nowSeconds);
  const bought = useTradeFigures('consumer', roles, nowSeconds);
  const debts = useDebts(nowSeconds, identity?.state === 'enrolled');
  const count = (value: number) => (isLoading || error !== null ? null : value);
  const ofRole: Record<RoleName, readonly Figure[]> = {
    owner: [
      { label: t('figure.earned'), value: sold.thisMonth, to: '/earnings' },
      { label: t('figure.matching'), value: count(open.total), to: '/open-requirements' },
      { label: t('figure.offers'), value: sold.running, to: '/grants' },
    ],
    consumer: [
      { label: t('figure.spent'), value: bought.thisMonth, to: '/activity' },
      { label: t('figure.requests'), value: count(mine.open), to: '/requirements' },
      { label: t('figure.offered'), value: bought.running, to: '/requirements' },
    ],
  };
  // Show the holdings only in coins. The operator hands out coins, so their value in a currency is not money that the member owns.
  const coins = holdings.map(({ name, wei }) => ({
    label: ofActivity(`coins.${name}`),
    value: wei && <Amount wei={wei} />,
    to: name === 'balance' || name === 'aside' ? '/settings/identity' : '/activity',
  }));
  const reasons = holdings.some(({ name }) => name === 'aside') ? [t('figure.aside.why')] : [];
  const figures = roles.flatMap((role) => ofRole[role]).filter(({ value }) => value !== 0);
  // Several holdings get a row of their own, so that the row adds up to the total.
  const hasOwnRow = coins.length > 1;
  const others = [...(hasOwnRow ? [] : coins), ...debts, ...figures];
  const sum = total === null ? [] : [t('figure.total', { total: formatCoins(total, language) })];
  return (
    <Stack gap={2}>
      {hasOwnRow && <Figures label={t('figures.coins')} items={coins} />}
      {hasOwnRow && sum.length + reasons.length > 0 && <Hint>{[...sum, ...reasons].join(' ')}</Hint>}
      {others.length > 0 && <Figures label={t('figures')} items={others} />}
      {debts.some(({ isDebt }) => isDebt) && <Hint>{t(isSample ? 'figure.pays.sample' : 'figure.pays.why')}</Hint>}
    </Stack>
  );
}
