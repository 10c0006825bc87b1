/**
 * A member's program keeps a local index of the chain. While the chain is unreachable, some queries answer from that index instead of
 * failing (docs/spec/verified-reads.md#offline).
 */
import type { OperationName } from '../../platform/operations/table.ts';

/**
 * The queries that the command line can use offline, because they show the member's own data and trades.
 * The command then warns how old the result is. This is a list and no trait, because a command that calls `vouchsafe run` needs it, and
 * must not spend time on loading all declarations.
 */
export const offlineQueries: readonly OperationName[] = [
  'activity.offer',
  'customer.list',
  'dataset.get',
  'dataset.holders',
  'dataset.list',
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
  'supply.sent',
  'viewer.describe',
];
