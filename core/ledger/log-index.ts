/**
 * An index that speeds up eth_getLogs. It finds the blocks that may have a log (a contract event) with given addresses and topics.
 * Each validator keeps the index for itself, and no hash depends on it.
 * Older releases indexed only the addresses (block-writes.ts), so the blocks that they wrote have no entries for topics.
 * `topicMarkKey` stores the height up to which topics are indexed, and opening a ledger indexes the remaining blocks.
 */
import { toBigEndian } from '../base/bytes.ts';
import { Decoder } from '../base/codec.ts';
import { say } from '../base/sentence.ts';
import { corruptStore } from './head-record.ts';
import { type LedgerStore, logKey, receiptsKey, type StoreView, type StoreWrite, topicKey, topicMarkKey } from './ledger-store.ts';
import { logQueryBlocksMax } from './limits.ts';
import type { LogFilter } from './log-filter.ts';
import { decodeReceipts, type Receipt } from './receipt.ts';

/** Reading this many blocks costs less than asking the index. */
const fewBlocks = 16;
const batch = { limit: 2_000, bytesMax: 1_048_576 };

type KeyAt = (height: number) => Uint8Array;

const heightIn = (key: Uint8Array): number => new Decoder(key.slice(-8)).count(8);

/** Returns the writes that add the block at `height` to the index of topics. All earlier blocks must be in the index. */
export function topicWrites(height: number, receipts: readonly Receipt[]): StoreWrite[] {
  const keys = receipts.flatMap(({ logs }) =>
    logs.flatMap(({ topics }) => topics.map((topic, position) => topicKey(position, topic, height))),
  );
  return [...keys.map((key) => ({ key, value: new Uint8Array(0) })), { key: topicMarkKey, value: toBigEndian(BigInt(height), 8) }];
}

/** Adds the blocks up to `headHeight` that the index of topics lacks. After a crash, it continues with the last unfinished batch. */
export async function completeTopics(store: LedgerStore, headHeight: number): Promise<void> {
  const mark = store.get(topicMarkKey);
  const to = receiptsKey(headHeight + 1);
  for (let height = (mark === undefined ? 0 : heightIn(mark)) + 1; height <= headHeight;) {
    const entries = await store.scan({ from: receiptsKey(height), to, ...batch });
    const gap = entries.length === 0 ? 0 : entries.findIndex(([key], index) => heightIn(key) !== height + index);
    if (gap >= 0) throw corruptStore(say`The receipts of block ${height + gap} are missing.`);
    await store.write(entries.flatMap(([key, value]) => topicWrites(heightIn(key), decodeReceipts(new Decoder(value)))));
    height += entries.length;
  }
}

/**
 * Returns ascending heights that include every block from `from` to `to` with a matching log.
 * Returns null if more than {@link logQueryBlocksMax} blocks would have to be read.
 */
export async function candidateHeights(store: StoreView, filter: LogFilter, from: number, to: number): Promise<number[] | null> {
  // The addresses and each topic position are separate conditions, and a matching block meets all of them.
  // So it is enough to look up one condition, preferably the one with the fewest blocks.
  // To find it cheaply, the loop below tries all conditions with a small limit first, and then with larger ones.
  const conditions: KeyAt[][] = [];
  for (const [position, topics] of filter.topics.entries())
    if (topics !== null) conditions.unshift(topics.map((topic) => (height) => topicKey(position, topic, height)));
  if (filter.addresses.length > 0) conditions.push(filter.addresses.map((address) => (height) => logKey(address, height)));
  const count = to - from + 1;
  if (count > fewBlocks)
    for (const most of conditions.length > 1 ? [fewBlocks, 512, logQueryBlocksMax] : [logQueryBlocksMax])
      for (const alternatives of conditions) {
        const heights = await listedHeights(store, alternatives, { from, to, most });
        if (heights !== null) return heights;
      }
  return count > logQueryBlocksMax ? null : Array.from({ length: Math.max(0, count) }, (_, index) => from + index);
}

/** Returns the heights that are listed under any of the alternatives, or null if there are more than `most`. */
async function listedHeights(
  store: StoreView,
  alternatives: readonly KeyAt[],
  { from, to, most }: { from: number; to: number; most: number },
): Promise<number[] | null> {
  const heights = new Set<number>();
  for (const keyAt of alternatives) {
    for (const [key] of await store.scan({ from: keyAt(from), to: keyAt(to + 1), limit: most + 1 })) heights.add(heightIn(key));
    if (heights.size > most) return null;
  }
  return [...heights].sort((left, right) => left - right);
}
