/**
 * The "Purchases" screen, which lists all data that a buyer has received or is waiting for. The route selects the detail pane: a received
 * dataset, an order from the catalogue, or a subscription to a feed. The subscription of a fleet's machine opens under Fleets.
 */

import type { ReactNode } from 'react';
import { Redirect, useLocation, useRoute } from 'wouter';
import { receivedName } from '../../../core/features/listings/operations/listings.ts';
import { offerIdText } from '../../../core/platform/operations/shapes.ts';
import { useCall } from '../../api/client.ts';
import { fleetMachineRoute } from '../../app/item-routes.ts';
import { UsesCoins, useTexts } from '../../app/texts.ts';
import { DetailPane, LoadingPane, SplitView } from '../../ui/index.ts';
import { OrderDetail } from '../listings/orders.tsx';
import { Protection } from '../protection/protection.tsx';
import { FoundDetail } from '../subscriptions/found-detail.tsx';
import { SubscriptionDetail } from '../subscriptions/subscription-detail.tsx';
import { PurchaseList } from './purchase-list.tsx';
import { ReceivedDetail } from './received-detail.tsx';

/** Subscriptions are polled, because no event reports that a delivery period has ended. */
const REFRESH_MS = 15_000;

/** Routes: `/received/:offerId?/:tab?`, `/received/order/:requestId` and `/subscriptions/:subscriptionId?`. */
export default function Purchases() {
  const [, navigate] = useLocation();
  const subscribed = useSubscription();
  const fleet = subscribed.subscription?.fleet;
  const close = () => navigate('/received');
  const { label, detail } = useDetail(subscribed, close);
  if (fleet) return <Redirect to={fleetMachineRoute(fleet.name, fleet.machine)} replace />;
  return <SplitView list={<PurchaseList />} detail={detail} detailLabel={label} onClose={close} />;
}

/**
 * Finds the subscription that the route names.
 * The lists omit subscriptions to a fleet's machines, so one that is not listed is loaded separately.
 */
function useSubscription() {
  const subscriptionId = useRoute('/subscriptions/:id')[1]?.id;
  const isSought = (each: { readonly subscriptionId: string }) => each.subscriptionId === subscriptionId;
  const listed = useCall('subscription.list', { withoutFleets: true }, { everyMs: REFRESH_MS }).data?.find(isSought);
  const found = useCall('subscription.found', {}, { everyMs: REFRESH_MS }).data?.find(isSought);
  const enabled = subscriptionId !== undefined && listed === undefined && found === undefined;
  const alone = useCall('subscription.get', { subscriptionId: subscriptionId ?? '' }, { enabled, everyMs: REFRESH_MS });
  return { subscriptionId, subscription: listed ?? alone.data, found, alone };
}

function useDetail(
  { subscriptionId, subscription, found, alone }: ReturnType<typeof useSubscription>,
  onClose: () => void,
): { readonly label: string; readonly detail: ReactNode } {
  const t = useTexts('received');
  const ofProtection = useTexts('protection');
  const { id: offerId, tab } = useRoute('/received/:id/:tab?')[1] ?? {};
  const requestId = useRoute('/received/order/:id')[1]?.id;
  const sought = useCall('received.list', { offerId: offerId ?? '0' }, { enabled: offerIdText.safeParse(offerId).success });
  const received = sought.data?.items.find((each) => each.offerId === offerId);
  if (received) return { label: receivedName(received), detail: <ReceivedDetail key={offerId} received={received} onClose={onClose} /> };
  if (requestId) return { label: t('kind.order'), detail: <OrderDetail key={requestId} requestId={requestId} onClose={onClose} /> };
  if (offerId && tab === 'protection' && sought.isSuccess) {
    // The data is not on this computer, perhaps because it was deleted. The trade's records remain, so its protection can still be shown.
    const title = ofProtection('tab');
    const detail = (
      <DetailPane wide title={title} onClose={onClose}>
        <Protection key={offerId} trade={{ offerId, side: 'consumer' }} />
      </DetailPane>
    );
    return { label: title, detail };
  }
  const label = t('kind.subscription');
  if (subscription) {
    const detail = (
      <UsesCoins value={subscription.price !== '0'}>
        <SubscriptionDetail key={subscriptionId} subscription={subscription} onClose={onClose} />
      </UsesCoins>
    );
    return { label, detail };
  }
  if (found) return { label, detail: <FoundDetail key={subscriptionId} found={found} onClose={onClose} /> };
  return { label, detail: subscriptionId && <LoadingPane wide title={label} result={alone} onClose={onClose} /> };
}
