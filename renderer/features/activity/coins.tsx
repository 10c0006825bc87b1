/** Shows a profile's coins, and describes how each event changed the balance. */

import { roundsToZero } from '../../../core/base/coins.ts';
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

interface Holding {
  /** The key of its label is `coins.<name>`. */
  readonly name: 'balance' | 'aside' | 'deposits' | 'locked';
  /** Null if the amount is unknown. */
  readonly wei: string | null;
}

function sumOf(amounts: readonly (string | null | undefined)[]): string | null {
  return amounts.every((wei) => typeof wei === 'string') ? String(amounts.reduce((sum, wei) => sum + BigInt(wei), 0n)) : null;
}

/**
 * Returns where the profile's coins are: in its balance, with its delegates, and in the running trades of both. The balance comes first,
 * and the other holdings are left out if they are zero. `total` is null while any amount is unknown.
 */
export function useHoldings(): { readonly holdings: readonly Holding[]; readonly total: string | null } {
  const identity = useCall('identity.get', {}, balancePolling).data;
  const delegates = useCall('delegate.list', {}, balancePolling).data;
  const sells = identity?.roles.includes('owner') ?? false;
  const buys = identity?.roles.includes('consumer') ?? false;
  const offers = useCall('offer.list', { side: 'owner', state: 'running' }, { enabled: sells }).data;
  const purchases = useCall('offer.list', { side: 'consumer', state: 'locked', limit: 0 }, { enabled: buys }).data;
  const ofDelegates = (name: 'balance' | 'deposits' | 'locked') => delegates && sumOf(delegates.map((delegate) => delegate[name]));
  // An offer holds no deposit until it is recorded.
  const ownDeposits = offers && sumOf(offers.items.filter(({ chainState }) => chainState !== 'none').map(({ deposit }) => deposit));
  const all: Holding[] = [
    { name: 'balance', wei: identity ? balanceOf(identity.pseudonyms) : null },
    { name: 'aside', wei: ofDelegates('balance') ?? null },
    { name: 'deposits', wei: sumOf([sells ? ownDeposits : '0', ofDelegates('deposits')]) },
    { name: 'locked', wei: sumOf([buys ? purchases?.wei : '0', ofDelegates('locked')]) },
  ];
  const hasDelegate = delegates?.some(({ state }) => state !== 'ended');
  const isShown = ({ name, wei }: Holding) => name === 'balance' || (wei === null ? name === 'aside' && hasDelegate : !roundsToZero(wei));
  return { holdings: all.filter(isShown), total: sumOf(all.map(({ wei }) => wei)) };
}

export function Coins() {
  const t = useTexts('activity');
  const buys = useCall('identity.get', {}).data?.roles.includes('consumer') ?? false;
  const spent = useCall('offer.payments', { side: 'consumer', limit: 0 }, { enabled: buys, ...balancePolling }).data?.wei;
  const items = useHoldings().holdings.map(({ name, wei }) => ({
    label: t(`coins.${name}`),
    value: wei && <Amount wei={wei} at={name === 'locked' ? 'now' : undefined} stacked />,
  }));
  if (buys && (spent === undefined || !roundsToZero(spent)))
    items.push({ label: t('coins.spent'), value: spent ? <Total wei={spent} side="consumer" stacked /> : null });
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
