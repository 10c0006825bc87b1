/**
 * The table of a buyer's purchases mixes three kinds of entries: subscriptions, orders from the catalogue, and received datasets.
 * This file converts each kind to a common row.
 */
import type { ReactNode } from 'react';
import { type OrderView, receivedName } from '../../../core/features/listings/operations/listings.ts';
import type { FoundSubscriptionView, SubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import type { ReceivedView } from '../../../core/trade/operations/purchases.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Badge, formatCount, StateBadge } from '../../ui/index.ts';
import { HealthBadge } from '../listings/health.tsx';
import { PaymentBadge } from './payment-badge.tsx';

export interface PurchaseRow {
  readonly route: string;
  readonly title: string;
  /** How the data was bought. */
  readonly origin: string;
  readonly owner: string | null;
  readonly size: string | null;
  /** The number in `size`. */
  readonly count: number | null;
  readonly state: ReactNode;
  /** The sorting puts rows with the same name for their state together. */
  readonly stateName: string;
  readonly received?: ReceivedView;
}

export function usePurchaseRows() {
  const t = useTexts('received');
  const ofSubscriptions = useTexts('subscriptions');
  const language = useLanguage();
  const notHere = <Badge>{ofSubscriptions('found')}</Badge>;
  return {
    ofSubscription: (entry: SubscriptionView | FoundSubscriptionView): PurchaseRow => ({
      route: `/subscriptions/${entry.subscriptionId}`,
      title: entry.title ?? ofSubscriptions('found.unnamed'),
      origin: t('kind.subscription'),
      owner: 'health' in entry ? entry.owner : null,
      size: ofSubscriptions('deliveries.count', { count: entry.paid }),
      count: entry.paid,
      state: 'health' in entry ? <HealthBadge health={entry.health} /> : notHere,
      stateName: 'health' in entry ? `${entry.health.state} ${entry.health.cause}` : 'paid',
    }),
    ofOrder: ({ requestId, title, owner, state, obstacle }: OrderView): PurchaseRow => ({
      route: `/received/order/${requestId}`,
      title,
      origin: t('kind.order'),
      owner,
      size: null,
      count: null,
      state: state === 'paid' ? notHere : <StateBadge state={orderStates[state]} tone={obstacle === null ? 'neutral' : 'warning'} />,
      stateName: state,
    }),
    ofReceived: (received: ReceivedView): PurchaseRow => ({
      route: `/received/${received.offerId}`,
      title: receivedName(received),
      origin: t(received.listingTitle === undefined ? 'kind.request' : 'kind.order'),
      owner: received.owner,
      size: t('rowsCount', { count: received.rows, rows: formatCount(received.rows, language) }),
      count: received.rows,
      state: <PaymentBadge state={received.state} />,
      stateName: received.state,
      received,
    }),
  };
}

/** Maps an order's state to the key of its label in states.json. */
const orderStates = { waiting: 'waiting', buying: 'buying', refunded: 'refunded', lapsed: 'expired', cancelled: 'cancelled' };
