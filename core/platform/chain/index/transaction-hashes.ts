/**
 * Fetches the block and transaction hashes that events in the local chain index lack. When the index is first built from a long chain, it
 * may read blocks without their transactions, and then stores a placeholder for these hashes (docs/spec/verified-reads.md, "Building").
 */
import { logsOf } from '../../../ledger/linked-block.ts';
import type { Follower } from '../verified/follower.ts';
import { NodeBehind, positionOf, type StoredEvent, unreadHash } from './final-events.ts';
import type { IndexTables } from './index-tables.ts';

export async function withHashes<Event extends StoredEvent>(follower: Follower | null, events: readonly Event[]): Promise<Event[]> {
  const completed: Event[] = [];
  for (const event of events) completed.push(follower && event.transactionHash === unreadHash ? await fetchHashes(follower, event) : event);
  return completed;
}

async function fetchHashes<Event extends StoredEvent>(follower: Follower, event: Event): Promise<Event> {
  const { block, position } = event;
  const linked = await follower.block(block.number);
  const logs = linked === null ? [] : logsOf(linked, (await follower.verifier()).keccak256);
  const log = logs.find(({ logIndex }) => positionOf(block.number, logIndex) === position);
  // Compare the times, because a different block can have this number after the network was restored from a backup.
  if (log?.timestampSeconds !== block.seconds) throw new NodeBehind();
  return { ...event, block: { ...block, hash: log.blockHash }, transactionHash: log.transactionHash };
}

/**
 * For each offer among `events`, finds the earlier events that published its request and recorded its dataset.
 * Returns those that still lack their hashes.
 */
export function earlierEventsWithoutHashes(tables: IndexTables, events: readonly StoredEvent[]): StoredEvent[] {
  const found = new Map<number, StoredEvent>();
  for (const { event, args } of events) {
    if (event !== 'Offered' && event !== 'OfferMade') continue;
    const publications = tables.named(event === 'Offered' ? 'Published' : 'RequirementPublished', args.requestId);
    for (const earlier of [...publications, ...tables.named('DataRecorded', args.datasetId)])
      if (earlier.transactionHash === unreadHash) found.set(earlier.position, earlier);
  }
  return [...found.values()];
}
