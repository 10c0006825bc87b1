/** Fetches the hashes that a long first build has skipped (docs/spec/chain-index.md, "Building"). */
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
  // After a restore of the network, a later block can have this number.
  if (log?.timestampSeconds !== block.seconds) throw new NodeBehind();
  return { ...event, block: { ...block, hash: log.blockHash }, transactionHash: log.transactionHash };
}

/** Returns the publications and records without hashes that the offers among `events` bring into their parties' history. */
export function unreadBehind(tables: IndexTables, events: readonly StoredEvent[]): StoredEvent[] {
  const found = new Map<number, StoredEvent>();
  for (const { event, args } of events) {
    if (event !== 'Offered' && event !== 'OfferMade') continue;
    const publications = tables.named(event === 'Offered' ? 'Published' : 'RequirementPublished', args.requestId);
    for (const earlier of [...publications, ...tables.named('DataRecorded', args.datasetId)])
      if (earlier.transactionHash === unreadHash) found.set(earlier.position, earlier);
  }
  return [...found.values()];
}
