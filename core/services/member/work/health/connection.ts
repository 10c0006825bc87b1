/** Chooses the parts of the network on which the health of a feed or a subscription depends. */
import type { ConnectionPartView } from '../../../../operations/connection.ts';
import type { Member } from '../member.ts';

export async function neededParts({ participant, health }: Member, kind: 'feed' | 'subscription'): Promise<ConnectionPartView[]> {
  const { connection } = participant;
  const { chain, authorities, storage } = health.isActive ? await connection.recentView() : connection.view();
  // A buyer needs only enough storage nodes for a delivery.
  return kind === 'subscription' && storage.state === 'limited' ? [chain, authorities] : [chain, authorities, storage];
}
