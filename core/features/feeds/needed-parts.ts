/**
 * Returns the state of the network services that a feed needs to sell readings, or that a subscription needs to buy them.
 * These are the chain, the authorities and the storage nodes.
 * The health check uses the result to recognise when an outage of the network is the cause of a problem.
 */

import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { ConnectionPartView } from '../../platform/operations/connection.ts';

export async function neededParts({ openHome, health }: MemberContext, kind: 'feed' | 'subscription'): Promise<ConnectionPartView[]> {
  const { connection } = openHome;
  const { chain, authorities, storage } = health.isActive ? await connection.recentView() : connection.view();
  // `limited` storage is no problem for a subscription, because enough storage nodes still answer to deliver data.
  return kind === 'subscription' && storage.state === 'limited' ? [chain, authorities] : [chain, authorities, storage];
}
