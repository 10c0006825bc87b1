/** Says which reads use the stored index while the chain is unreachable, and how they say so (docs/spec/chain-index.md#offline). */
import { type Sentence, say } from '../base/sentence.ts';
import type { OperationName } from './table.ts';

/** These queries show the member's data and trades, so they answer a command offline too. The command then warns of their age. */
export const offlineQueries: readonly OperationName[] = [
  'activity.offer',
  'customer.list',
  'dataset.get',
  'delegate.deliveries',
  'delegate.list',
  'feed.get',
  'feed.list',
  'feed.periods',
  'fleet.get',
  'fleet.list',
  'invitation.list',
  'listing.mine',
  'offer.earnings',
  'offer.get',
  'offer.payments',
  'order.list',
  'received.list',
  'requirement.get',
  'requirement.mine',
  'requirement.offers',
  'share.list',
  'statement.get',
  'statement.list',
  'subscription.get',
  'subscription.list',
  'subscription.periods',
  'supply.list',
  'viewer.describe',
];

/** The remark in a file that was made from the stored index. */
export function madeOffline(asOfMs: number): Sentence {
  return say`This file was made offline. It lacks anything that was recorded after ${new Date(asOfMs)}.`;
}
