/** Shows a profile's balance, and describes how each event changed the balance. */
import type { ActivityView } from '../../../core/operations/history.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Amount, Figures, formatCoins, usePersonName } from '../../ui/index.ts';
import { balanceOf } from '../earnings/money.ts';
import { useRequestTitle } from '../my-requests/request-words.ts';
import { coinMovement, spending } from './coin-movements.ts';

/** A transfer of coins causes no event, so a screen that shows a balance asks again. */
export const balancePolling = { everyMs: 15_000 };

export function Coins() {
  const t = useTexts('activity');
  const { data: identity } = useCall('identity.get', {}, balancePolling);
  const offers = useCall('offer.list', {}).data?.items;
  const balance = (identity && balanceOf(identity.pseudonyms)) ?? undefined;
  // An unknown balance means that the network is offline. The states of offers are then unknown too.
  const bought = balance === undefined || offers === undefined ? undefined : spending(offers);
  const figures = identity?.roles.includes('consumer') ? { balance, locked: bought?.locked, spent: bought?.spent } : { balance };
  const items = Object.entries(figures).map(([name, wei]) => ({
    label: t(`coins.${name}`),
    value: wei === undefined ? null : <Amount wei={String(wei)} />,
  }));
  return <Figures label={t('kind.money')} items={items} />;
}

/**
 * Returns a function that gives two texts for an event. Either text may be empty.
 * `subject` says which request, dataset or person the event is about. `effect` says how the event changed the balance.
 */
export function useEventWords(): (event: ActivityView) => readonly [subject: string, effect: string] {
  const t = useTexts('activity');
  const language = useLanguage();
  const titleOf = useRequestTitle();
  const nameOf = usePersonName();
  const offers = useCall('offer.list', {}).data?.items ?? [];
  const requests = useCall('requirement.mine', {}).data?.items ?? [];
  const datasets = useCall('dataset.list', {}).data?.items ?? [];
  return (event) => {
    const offer = offers.find(({ offerId }) => offerId === event.offerId);
    if (offer === undefined) {
      const request = [...requests, ...offers].find(({ requestId }) => requestId === event.requestId);
      const dataset = datasets.find(({ datasetId }) => datasetId === event.datasetId);
      const owner = event.fields.owner?.toLowerCase();
      return [request ? titleOf(request.words) : (dataset?.name ?? (owner ? nameOf(owner, 'owner') : '')), ''];
    }
    const other = offer.side === 'owner' ? nameOf(offer.consumer, 'consumer') : nameOf(offer.owner, 'owner');
    const moved = coinMovement(event, offer);
    return [
      `${titleOf(offer.words)} · ${other}`,
      moved ? t(`moved.${moved.how}`, { amount: formatCoins(String(moved.wei), language) }) : '',
    ];
  };
}
