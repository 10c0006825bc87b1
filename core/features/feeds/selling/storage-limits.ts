/**
 * Checks whether the storage nodes have room for a new or changed feed (docs/spec/feeds.md, "Retention").
 * A feed stores one dataset for each period, such as each hour, and keeps it for a chosen number of days.
 * The nodes' limits apply per pseudonym (one of the owner's accounts), so all feeds of that pseudonym are counted together.
 */

import { storageQuorum } from '../../../base/quorums.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { askAll } from '../../../platform/http/connection/several-hosts.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { NodeLimits } from '../../../platform/rules/market/messages.ts';
import { sealedLength } from '../../../platform/rules/seals/payload.ts';
import { responseTimeout } from '../../../platform/system/timeout.ts';
import { invalidChoice } from './choice.ts';
import { periodsInRetention, type StoredFeed } from './records.ts';

/** The estimated size of one table cell after compression, for noisy readings. */
const CELL_BYTES = 4;
const TIMEOUT_MS = 5000;

export interface FeedSize extends Pick<StoredFeed, 'cadence' | 'keepDays'> {
  /** The size of a typical period's file. */
  readonly bytes: number;
  /** The number of periods that the feed keeps now. */
  readonly closed: number;
  /** The past periods with which a new feed begins. They all close at once, and are kept as long as any other. */
  readonly historyPeriods: number;
  readonly hasEnded: boolean;
}

export type Sized = Pick<StoredFeed, 'cadence' | 'keepDays' | 'columns'> & { readonly historyPeriods?: number };

/**
 * Estimates the size of a feed that has no periods yet.
 * The seal pads each period, which can make a short one several times larger.
 */
export function sizeOf({ cadence, keepDays, columns, historyPeriods = 0 }: Sized, rows: number): FeedSize {
  const payloadBytes = CELL_BYTES * rows * (columns.length + 1);
  return { cadence, keepDays, bytes: sealedLength(payloadBytes), closed: 0, historyPeriods, hasEnded: false };
}

export interface Nodes {
  readonly limits: readonly (NodeLimits | 'unknown')[];
  /** How many storage nodes may refuse a dataset without preventing its sale. */
  readonly spare: number;
}

/**
 * Asks each storage node for its limits. A node that fails counts as `unknown`, because a feed can be added offline.
 * The node checks each upload anyway.
 */
export async function fetchLimits({ world, network, keysOf }: OpenHome, pseudonymIndex: number): Promise<Nodes> {
  const clients = world.storageNodes(network, network.proxies, keysOf(pseudonymIndex));
  const timeout = responseTimeout(TIMEOUT_MS);
  const results = await askAll(clients, (node, late) => node.limits(AbortSignal.any([late, timeout])));
  return {
    limits: results.map((result) => (result.status === 'fulfilled' ? result.value : 'unknown')),
    spare: Math.max(0, clients.length - storageQuorum(network.threshold)),
  };
}

const periodsOf = (feed: FeedSize) => (feed.hasEnded ? feed.closed : feed.historyPeriods + periodsInRetention(feed));
const megabytes = (bytes: number) => Math.round(bytes / 1e6);

/**
 * Returns warnings if the nodes may lack room for future periods. That is no reason to refuse, because room may become free until then.
 * @throws AppError `FEED_INVALID` if the feed's history does not fit
 */
export function checkRoom(nodes: Nodes, feed: FeedSize, others: readonly FeedSize[]): LocalizedText[] {
  const lack = shortage(nodes, (overhead) => feed.historyPeriods * (feed.bytes + overhead));
  if (lack !== undefined)
    throw invalidChoice(
      say`The ${feed.historyPeriods} past periods need about ${Math.ceil(lack.needed / 1e6)} MB at each storage node, but only ${megabytes(lack.free)} MB are free.`,
      say`Begin with a later period, choose fewer series or rows, or ask the operator for more room.`,
    );
  return [...listingWarnings(nodes), ...byteWarnings(nodes, feed, others)];
}

function listingWarnings({ limits, spare }: Nodes): LocalizedText[] {
  const full = limits.flatMap((each, index) => (each !== 'unknown' && each.freeListings === 0 ? index + 1 : []));
  if (full.length <= spare) return [];
  return [
    say`These storage nodes have no room for another listing of this account (pseudonym): ${full.join(', ')}. Buyers may not find the feed. Use another account, or tell the operator of the network.`,
  ];
}

/** Returns what the deciding node lacks, if too many nodes lack room. `bytesWith` gets a node's overhead for each dataset. */
function shortage({ limits, spare }: Nodes, bytesWith: (overhead: number) => number) {
  const all = limits.flatMap((each) => (each === 'unknown' ? [] : { needed: bytesWith(each.datasetOverheadBytes), free: each.freeBytes }));
  return all.filter(({ needed, free }) => needed > free).sort((left, right) => left.free - right.free)[spare];
}

function byteWarnings(nodes: Nodes, feed: FeedSize, others: readonly FeedSize[]): LocalizedText[] {
  const decisive = shortage(nodes, (overhead) =>
    [feed, ...others].reduce((sum, each) => sum + Math.max(0, periodsOf(each) - each.closed) * (each.bytes + overhead), 0),
  );
  if (decisive === undefined) return [];
  return [
    say`Your feeds may need about ${megabytes(decisive.needed)} MB more at each storage node, and ${megabytes(decisive.free)} MB are free. Deliveries stop when the nodes are full. Keep the periods for fewer days, or ask the operator for more room.`,
  ];
}
