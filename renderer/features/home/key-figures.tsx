/** The key figures at the top of Home: the balance, and three figures for each of the profile's roles. */

import type { RoleName } from '../../../core/operations/shapes.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Amount, type Figure, Figures } from '../../ui/index.ts';
import { balanceOf, monthOf, paidIn, totalOf } from '../earnings/money.ts';
import { isOver } from '../my-offers/offer-turn.ts';
import { buyerTurn } from '../my-requests/buyer-turn.ts';
import { matchingRequests } from '../open-requests/matching.ts';
import { useUnderWay } from './under-way.ts';

/** Transaction fees can leave a balance with up to 18 decimals. Home rounds the balance down to four decimals. */
const SHOWN_WEI = 10n ** 14n;

/** An unknown figure appears as a dash, never as 0. */
export function KeyFigures({ roles }: { readonly roles: readonly RoleName[] }) {
  const t = useTexts('home');
  const { world, isLoading, error } = useUnderWay();
  const { offers, open, mine, identity, nowSeconds } = world;
  const payments = useCall('offer.payments', {}).data;
  const count = (things: readonly unknown[]) => (isLoading || error !== null ? null : things.length);
  const thisMonth = (side: RoleName) =>
    payments && <Amount wei={totalOf(paidIn(monthOf(nowSeconds), payments).filter(({ offer }) => offer.side === side))} />;
  const running = (side: RoleName) => offers.filter((offer) => offer.side === side && !isOver(offer));
  // Filter out expired offers. The chain lists an expired offer as open until the owner's app sends the transaction that ends it.
  const offered = running('consumer').filter((offer) => buyerTurn(offer, nowSeconds).turn !== 'openLate');
  const balance = identity && balanceOf(identity.pseudonyms);
  const ofRole: Record<RoleName, readonly Figure[]> = {
    owner: [
      { label: t('figure.earned'), value: thisMonth('owner'), to: '/earnings' },
      { label: t('figure.matching'), value: count(matchingRequests(open, offers)), to: '/open-requirements' },
      { label: t('figure.offers'), value: count(running('owner')), to: '/grants' },
    ],
    consumer: [
      { label: t('figure.spent'), value: thisMonth('consumer'), to: '/activity' },
      { label: t('figure.requests'), value: count(mine.filter(({ state }) => state === 'open')), to: '/requirements' },
      { label: t('figure.offered'), value: count(offered), to: '/requirements' },
    ],
  };
  const shown = balance && <Amount wei={String(BigInt(balance) - (BigInt(balance) % SHOWN_WEI))} />;
  return (
    <Figures
      label={t('figures')}
      items={[{ label: t('figure.balance'), value: shown, to: '/settings/identity' }, ...roles.flatMap((role) => ofRole[role])]}
    />
  );
}
