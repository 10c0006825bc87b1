/** Says which queries a window reloads when a topic changes. Each entry is the beginning of channel names. */
import type { Topic } from '../../core/operations/shapes.ts';

export const channelsOf: Record<Topic, readonly string[]> = {
  datasets: [
    'dataset.',
    'deletion.',
    'preset.',
    'watch.',
    'table.',
    'offer.contents',
    'requirement.open',
    'requirement.matches',
    'requirement.wanted',
  ],
  requirements: ['requirement.', 'person.'],
  offers: ['offer.', 'purchase.', 'market.stated', 'requirement.'],
  received: ['received.', 'table.'],
  activity: ['activity.'],
  catalogue: ['catalogue.', 'terms.attached', 'offer.contents'],
  people: ['person.'],
  identity: ['identity.'],
  network: ['network.'],
  outbox: ['outbox.'],
  ceremony: ['ceremony.'],
  operator: ['ownNetwork.'],
};
