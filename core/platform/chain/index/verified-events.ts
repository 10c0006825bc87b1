/**
 * Fetches contract events for the local chain index from a network's own chain. It takes them from the complete receipts of every block, so
 * no node can omit an event. The `Follower`, our light client, verifies the blocks.
 */

import { type Hex, toHex } from '../../../base/bytes.ts';
import type { Anchor, HashedHeader, LinkedBlock } from '../../../ledger/chain-verifier.ts';
import { numberedLogs } from '../../../ledger/final-blocks.ts';
import { logsOf } from '../../../ledger/linked-block.ts';
import { matchesLog } from '../../../ledger/log-filter.ts';
import type { Log } from '../../../ledger/receipt.ts';
import type { Follower } from '../verified/follower.ts';
import { type Batch, type BlockMark, type EventSource, type FinalLog, indexedTopics, NodeBehind, unreadHash } from './final-events.ts';

export class VerifiedEvents implements EventSource {
  readonly #follower: Follower;

  constructor(follower: Follower) {
    this.#follower = follower;
  }

  async head(): Promise<BlockMark> {
    return markOfAnchor(await this.#follower.head());
  }

  hashAt(block: number): Promise<Hex | null> {
    return this.#follower.hashAt(block);
  }

  async batch(addresses: readonly Hex[], from: number, head: BlockMark, skipsUpTo = 0): Promise<Batch> {
    // The genesis block has no events.
    const first = Math.max(1, from);
    if (first > head.number) return { logs: [], end: head };
    const { earlier, blocks } =
      first <= skipsUpTo
        ? await this.#follower.receipts(first, Math.min(head.number, skipsUpTo))
        : { earlier: [], blocks: await this.#follower.blocks(first, head.number) };
    const last = blocks.at(-1) as LinkedBlock;
    const end = markOf(last.hash, last.block);
    if (end.number === head.number && end.hash !== head.hash) throw new NodeBehind();
    const { keccak256 } = await this.#follower.verifier();
    const filter = { addresses, topics: [indexedTopics()] };
    const isWanted = (log: Log) => matchesLog(filter, log);
    const logs: FinalLog[] = [];
    for (const linked of earlier)
      for (const { log, logIndex } of numberedLogs(linked.receipts))
        if (isWanted(log)) logs.push(finalLog(log, markOf(unreadHash, linked), logIndex, unreadHash));
    for (const linked of blocks)
      for (const { log, logIndex, transactionHash } of logsOf(linked, keccak256, isWanted))
        logs.push(finalLog(log, markOf(linked.hash, linked.block), logIndex, transactionHash));
    return { logs, end, parentHash: (earlier[0] ?? (blocks[0] as LinkedBlock).block).header.parentHash };
  }
}

export function markOfAnchor({ height, hash, timestampSeconds }: Anchor): BlockMark {
  return { number: height, hash, seconds: timestampSeconds };
}

function finalLog({ address, topics, data }: Log, block: BlockMark, logIndex: number, transactionHash: Hex): FinalLog {
  return { address, topics, data: toHex(data), block, logIndex, transactionHash };
}

function markOf(hash: Hex, { header }: Pick<HashedHeader, 'header'>): BlockMark {
  return { number: header.height, hash, seconds: header.timestampSeconds };
}
