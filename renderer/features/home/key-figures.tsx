/** The key figures at the top of Home: the balance, and three figures for each of the profile's roles. */

import { monthOf } from '../../../core/operations/offer-states.ts';
import type { RoleName } from '../../../core/operations/shapes.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Amount, type Figure, Figures, Total } from '../../ui/index.ts';
import { balanceOf } from '../earnings/money.ts';
import { useUnderWay } from './under-way.ts';

/** Transaction fees can leave a balance with up to 18 decimals. Home rounds the balance down to four decimals. */
const SHOWN_WEI = 10n ** 14n;

/** Returns this month's payments and the number of running trades of one role. An expired offer counts only for its owner. */
function useTradeFigures(side: RoleName, roles: readonly RoleName[], nowSeconds: number) {
  const options = { enabled: roles.includes(side) };
  const paid = useCall('offer.payments', { side, period: monthOf(nowSeconds), limit: 0 }, options).data;
  const running = useCall('offer.list', { side, state: side === 'owner' ? 'running' : 'standing', limit: 0 }, options).data;
  return { thisMonth: paid && <Total wei={paid.wei} side={side} period={monthOf(nowSeconds)} stacked />, running: running?.total ?? null };
}

/** An unknown figure appears as a dash, never as 0. */
export function KeyFigures({ roles }: { readonly roles: readonly RoleName[] }) {
  const t = useTexts('home');
  const { world, isLoading, error } = useUnderWay();
  const { open, mine, identity, nowSeconds } = world;
  const sold = useTradeFigures('owner', roles, nowSeconds);
  const bought = useTradeFigures('consumer', roles, nowSeconds);
  const count = (value: number) => (isLoading || error !== null ? null : value);
  const balance = identity && balanceOf(identity.pseudonyms);
  // A plain transfer of coins has no event, and a new member waits for its first coins.
  useCall('identity.get', {}, { enabled: balance === '0', everyMs: 10_000 });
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
  const shown = balance && <Amount wei={String(BigInt(balance) - (BigInt(balance) % SHOWN_WEI))} at="now" stacked />;
  return (
    <Figures
      label={t('figures')}
      items={[{ label: t('figure.balance'), value: shown, to: '/settings/identity' }, ...roles.flatMap((role) => ofRole[role])]}
    />
  );
}
