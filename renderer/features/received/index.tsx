/** The screen "Purchases": all data that a buyer has or waits for, whichever way it was bought. */
import type { ReactNode } from 'react';
import { useLocation, useRoute } from 'wouter';
import { offerIdText } from '../../../core/operations/shapes.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { SplitView } from '../../ui/index.ts';
import { OrderDetail } from '../listings/orders.tsx';
import { FoundDetail } from '../subscriptions/found-detail.tsx';
import { SubscriptionDetail } from '../subscriptions/subscription-detail.tsx';
import { PurchaseList } from './purchase-list.tsx';
import { ReceivedDetail } from './received-detail.tsx';
import { receivedName } from './received-name.ts';

/** A period ends without an event. */
const REFRESH_MS = 15_000;

/** Routes: `/received/:offerId?`, `/received/order/:requestId` and `/subscriptions/:subscriptionId?`. */
export default function Purchases() {
  const [, navigate] = useLocation();
  const close = () => navigate('/received');
  const { label, detail } = useDetail(close);
  return <SplitView list={<PurchaseList />} detail={detail} detailLabel={label} onClose={close} />;
}

function useDetail(onClose: () => void): { readonly label: string; readonly detail: ReactNode } {
  const t = useTexts('received');
  const offerId = useRoute('/received/:id')[1]?.id;
  const requestId = useRoute('/received/order/:id')[1]?.id;
  const subscriptionId = useRoute('/subscriptions/:id')[1]?.id;
  const sought = useCall('received.list', { offerId: offerId ?? '0' }, { enabled: offerIdText.safeParse(offerId).success });
  const received = sought.data?.items.find((each) => each.offerId === offerId);
  const isSought = (each: { readonly subscriptionId: string }) => each.subscriptionId === subscriptionId;
  const subscription = useCall('subscription.list', {}, { everyMs: REFRESH_MS }).data?.find(isSought);
  const found = useCall('subscription.found', {}, { everyMs: REFRESH_MS }).data?.find(isSought);
  if (received) return { label: receivedName(received), detail: <ReceivedDetail key={offerId} received={received} onClose={onClose} /> };
  if (requestId) return { label: t('kind.order'), detail: <OrderDetail key={requestId} requestId={requestId} onClose={onClose} /> };
  const label = t('kind.subscription');
  if (subscription) return { label, detail: <SubscriptionDetail key={subscriptionId} subscription={subscription} onClose={onClose} /> };
  return { label, detail: found && <FoundDetail key={subscriptionId} found={found} onClose={onClose} /> };
}
