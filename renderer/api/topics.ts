/** Says which queries a window reloads when a topic changes. Each entry is the beginning of channel names. */
import type { Topic } from '../../core/operations/shapes.ts';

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
  offers: ['offer.', 'purchase.', 'market.stated', 'protection.get', 'requirement.', 'statement.list'],
  received: ['received.', 'order.list'],
  activity: ['activity.'],
  catalogue: ['catalogue.', 'listing.search', 'terms.attached', 'offer.contents'],
  listings: ['listing.search', 'listing.get', 'listing.mine', 'listing.deposits', 'person.usesCoins'],
  shares: ['share.list', 'invitation.list', 'supply.list', 'person.names'],
  orders: ['order.'],
  sources: ['source.list', 'source.get', 'source.series'],
  // A plan reads up to 48 periods of the journal, so a change does not repeat it.
  feeds: ['feed.list', 'feed.get', 'feed.periods', 'supply.list'],
  subscriptions: ['subscription.', 'fleet.', 'customer.list'],
  delegates: ['delegate.'],
  health: ['health.'],
  people: ['person.'],
  identity: ['identity.', 'naming.'],
  network: ['network.', 'reconciliation.', 'statement.rates'],
  outbox: ['outbox.', 'queue.'],
  ceremony: ['ceremony.'],
  operator: ['ownNetwork.'],
};
