/**
 * When data changes, the main process sends the window a list of topics.
 * This table says which cached queries the window reloads for each topic. Each entry is a prefix of channel names.
 */
import type { Topic } from '../../core/platform/operations/shapes.ts';

export const channelsOf: Record<Topic, readonly string[]> = {
  datasets: [
    'dataset.',
    'deletion.',
    'preset.',
    'watch.',
    'offer.contents',
    'requirement.open',
    'requirement.matches',
    'requirement.wanted',
  ],
  requirements: ['requirement.', 'person.'],
  offers: [
    'offer.',
    'dataset.historyTrades',
    'dataset.holders',
    'deletion.plan',
    'purchase.',
    'market.stated',
    'protection.get',
    'requirement.',
    'statement.list',
  ],
  received: ['received.', 'order.list'],
  activity: ['activity.'],
  catalogue: ['catalogue.', 'listing.search', 'terms.attached', 'offer.contents'],
  listings: ['listing.search', 'listing.get', 'listing.mine', 'listing.deposits', 'dataset.holders', 'person.usesCoins'],
  shares: ['share.list', 'invitation.list', 'supply.list', 'supply.sent', 'health.list', 'person.names', 'dataset.holders'],
  orders: ['order.'],
  sources: ['source.list', 'source.get', 'source.series'],
  // The query that plans a feed is left out, because it is expensive: it reads up to 48 periods of the source's readings.
  feeds: ['feed.list', 'feed.get', 'feed.periods', 'supply.list'],
  subscriptions: ['subscription.', 'fleet.', 'alarm.', 'customer.list'],
  delegates: ['delegate.'],
  health: ['health.'],
  people: ['person.'],
  identity: ['identity.', 'naming.'],
  network: ['network.', 'reconciliation.', 'statement.rates'],
  outbox: ['outbox.', 'queue.'],
  ceremony: ['ceremony.'],
  operator: ['ownNetwork.', 'validator.list'],
};
