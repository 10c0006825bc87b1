/** Fetches the transaction hashes that the index has skipped. They stay in memory, because on disk they would show whose home it is. */
import type { Hex } from '../../../base/bytes.ts';
import { logsOf } from '../../../ledger/linked-block.ts';
import type { Follower } from '../verified/follower.ts';
import { NodeBehind, positionOf, type StoredEvent } from './final-events.ts';

const KEPT_MAX = 10_000;

export class TransactionHashes {
  readonly #known = new Map<string, Hex>();

  known(event: StoredEvent): Hex | undefined {
    return this.#known.get(keyOf(event));
  }

  async fetch(follower: Follower, event: StoredEvent): Promise<Hex> {
    const { block, position } = event;
    const verifier = await follower.verifier();
    // The stored hash proves the block, so no headers or certificates are needed.
    const logs = await follower.search(async ({ client }) => {
      const batch = await client.blocks(block.number, block.number);
      const [linked] = verifier.linked(block.number, batch?.blocks ?? []);
      return linked?.hash === block.hash ? logsOf(linked, verifier.keccak256) : null;
    });
    const log = logs?.find(({ logIndex }) => positionOf(block.number, logIndex) === position);
    if (log === undefined) throw new NodeBehind();
    if (this.#known.size >= KEPT_MAX) this.#known.clear();
    this.#known.set(keyOf(event), log.transactionHash);
    return log.transactionHash;
  }
}

function keyOf({ block, position }: StoredEvent): string {
  return `${block.hash} ${position}`;
}
