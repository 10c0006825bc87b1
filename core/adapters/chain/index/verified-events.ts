/** Takes the events of a network's own chain from all receipts of every verified block, so no node can omit one. */

import { type Hex, toHex } from '../../../base/bytes.ts';
import type { Anchor, LinkedBlock } from '../../../ledger/chain-verifier.ts';
import { logsOf } from '../../../ledger/linked-block.ts';
import { matchesLog } from '../../../ledger/log-filter.ts';
import type { Follower } from '../verified/follower.ts';
import { type Batch, type BlockMark, type EventSource, indexedTopics, NodeBehind } from './final-events.ts';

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

  async batch(addresses: readonly Hex[], from: number, head: BlockMark): Promise<Batch> {
    // The genesis block has no events.
    const first = Math.max(1, from);
    if (first > head.number) return { logs: [], end: head };
    const blocks = await this.#follower.blocks(first, head.number);
    const end = markOf(blocks.at(-1) as LinkedBlock);
    if (end.number === head.number && end.hash !== head.hash) throw new NodeBehind();
    const { keccak256 } = await this.#follower.verifier();
    const filter = { addresses, topics: [indexedTopics()] };
    const logs = blocks.flatMap((linked) =>
      logsOf(linked, keccak256, (log) => matchesLog(filter, log)).map(({ log, transactionHash, logIndex }) => ({
        ...log,
        data: toHex(log.data),
        block: markOf(linked),
        transactionHash,
        logIndex,
      })),
    );
    return { logs, end, parentHash: (blocks[0] as LinkedBlock).block.header.parentHash };
  }
}

export function markOfAnchor({ height, hash, timestampSeconds }: Anchor): BlockMark {
  return { number: height, hash, seconds: timestampSeconds };
}

function markOf({ hash, block: { header } }: LinkedBlock): BlockMark {
  return { number: header.height, hash, seconds: header.timestampSeconds };
}
