/** Shows a profile's balance, and describes how each event changed the balance. */

import { roundedCoins } from '../../../core/base/coins.ts';
import { suppliedMachineName } from '../../../core/features/fleets/operations/invited-fleets.ts';
import type { ActivityView } from '../../../core/program/operations/history.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Amount, Figures, formatCoins, formatTime, Total, usePersonName } from '../../ui/index.ts';
import { balanceOf } from '../earnings/money.ts';
import { useRequestTitle } from '../my-requests/request-text.ts';
import { useSupplies } from '../shares/use-shares.ts';

/** Screens that show a balance must poll it, because a transfer of coins causes no event. */
export const balancePolling = { everyMs: 15_000 };

export function Coins() {
  const t = useTexts('activity');
  const { data: identity } = useCall('identity.get', {}, balancePolling);
  const buys = { enabled: identity?.roles.includes('consumer') ?? false };
  const ownLocked = useCall('offer.list', { side: 'consumer', state: 'locked', limit: 0 }, buys).data?.wei;
  const spent = useCall('offer.payments', { side: 'consumer', limit: 0 }, { ...buys, ...balancePolling }).data?.wei;
  const delegates = useCall('delegate.list', {}, balancePolling).data ?? [];
  const ofDelegates = (name: 'balance' | 'locked') => delegates.reduce((sum, delegate) => sum + BigInt(delegate[name] ?? 0), 0n);
  const locked = ownLocked && String(BigInt(ownLocked) + ofDelegates('locked'));
  const isAsideKnown = delegates.every((delegate) => delegate.balance !== null);
  const aside = delegates.some(({ state }) => state !== 'ended') && { aside: isAsideKnown ? String(ofDelegates('balance')) : undefined };
  const balance = (identity && balanceOf(identity.pseudonyms)) ?? undefined;
  const figures = { balance, ...aside, ...(buys.enabled && { locked, spent }) };
  const amountOf = (name: string, wei: string) =>
    name === 'spent' ? (
      <Total wei={wei} side="consumer" stacked />
    ) : (
      <Amount wei={wei} at={name === 'locked' ? 'now' : undefined} stacked />
    );
  const shown = Object.entries(figures).filter(([name, wei]) => name === 'balance' || wei === undefined || roundedCoins(wei) !== '0');
  const items = shown.map(([name, wei]) => ({
    label: t(`coins.${name}`),
    value: wei === undefined ? null : amountOf(name, wei),
  }));
  return <Figures label={t('kind.money')} items={items} />;
}

/**
 * Returns a function that gives two texts for an event. Either text may be empty.
 * `subject` says which request, dataset or person the event is about. `effect` says how the event changed the balance.
 */
export function useEventDescription(): (event: ActivityView) => readonly [subject: string, effect: string] {
  const t = useTexts('activity');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const titleOf = useRequestTitle();
  const nameOf = usePersonName();
  const supplies = useSupplies().all;
  return ({ words, datasetName, other, moved, isFree, listingId, listingTitle, periodFromMs }) => [
    [
      suppliedMachineName(supplies, listingId) ?? listingTitle ?? (words && titleOf(words)),
      periodFromMs !== undefined && t('period', { time: formatTime(periodFromMs, language) }),
      datasetName,
      other && nameOf(other.address, other.role),
    ]
      .filter(Boolean)
      .join(' · '),
    isFree ? ofListings('price.free') : moved === null ? '' : t(`moved.${moved.how}`, { amount: formatCoins(moved.wei, language) }),
  ];
}
