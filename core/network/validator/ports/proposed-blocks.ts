/** Converts blocks between the ledger's type (`Block`) and the consensus's type (`ProposedBlock`). */
import { encodeAs, optional } from '../../../base/binary-format.ts';
import { equalBytes, type Hex, toHex } from '../../../base/bytes.ts';
import { decodedOrNothing } from '../../../base/codec.ts';
import { members } from '../../../consensus/encoded-parts.ts';
import type { Members } from '../../../consensus/membership.ts';
import type { ProposedBlock } from '../../../consensus/proposal.ts';
import { type Block, blockHash, decodeBlock, encodeBlock } from '../../../ledger/block.ts';
import { type Keccak256, orderedTrieRoot } from '../../../ledger/merkle-patricia-trie.ts';
import type { ExecutedBlock } from '../../../ledger/ordering.ts';
import { membershipOrderIn } from '../../../ledger/system-transactions.ts';
import { membersOf } from '../../../ledger/validators.ts';

const optionalMembers = optional(members);

export function proposedBlockOf(block: Block, hash: Hex): ProposedBlock {
  const { height, parentHash, view } = block.header;
  return { hash, height, parentHash, view, nextMembers: nextMembersOf(block), bytes: encodeBlock(block) };
}

/**
 * Returns the new list of validators that the block sets for the next epoch, or null if the block does not change the list.
 * This function does not validate the change. The ledger does that later.
 */
function nextMembersOf({ transactions }: Block): Members | null {
  const order = membershipOrderIn(transactions);
  return order === null ? null : membersOf(order.validators);
}

/** The number of blocks to cache. Caching helps because the same block arrives in several messages while the validators vote on it. */
const recentBlocksMax = 8;

interface CachedBlock {
  readonly proposed: ProposedBlock;
  readonly block: Block;
  readonly executed: ExecutedBlock | undefined;
}

/**
 * Decodes blocks from peers. A decoded block stays cached as long as the consensus keeps a reference to its `ProposedBlock`.
 * Validators that use the same instance of this class also reuse each other's execution results.
 */
export class ProposedBlocks {
  readonly #keccak256: Keccak256;
  readonly #read = new WeakMap<ProposedBlock, Block | null>();
  /**
   * The most recently verified blocks, by hash. Each message carries its own copy of a block.
   * If such a copy has the same bytes as a cached block, the copy is not verified again.
   */
  readonly #recent = new Map<Hex, CachedBlock>();

  constructor(keccak256: Keccak256) {
    this.#keccak256 = keccak256;
  }

  /**
   * Decodes the bytes of a proposed block. Returns null if the bytes are malformed, or if the header's transaction root is wrong.
   * Also returns null if the hash or another field of `proposed` differs from the decoded block.
   */
  read(proposed: ProposedBlock): Block | null {
    const known = this.#read.get(proposed);
    if (known !== undefined) return known;
    const recent = this.#recent.get(proposed.hash);
    const block = recent !== undefined && isSame(recent.proposed, proposed) ? recent.block : this.#decode(proposed);
    this.#read.set(proposed, block);
    if (block !== null && block !== recent?.block) this.#remember({ proposed, block, executed: undefined });
    return block;
  }

  /** Returns the cached execution result of a recent block. */
  executionOf({ hash }: ProposedBlock, block: Block): ExecutedBlock | undefined {
    const recent = this.#recent.get(hash);
    return recent?.block === block ? recent.executed : undefined;
  }

  /** Caches the execution result of a block that this process decoded or built. */
  keepExecution(proposed: ProposedBlock, executed: ExecutedBlock): void {
    this.#read.set(proposed, executed.block);
    this.#remember({ proposed, block: executed.block, executed });
  }

  #remember(read: CachedBlock): void {
    this.#recent.set(read.proposed.hash, read);
    if (this.#recent.size <= recentBlocksMax) return;
    for (const [oldest] of this.#recent) {
      this.#recent.delete(oldest);
      return;
    }
  }

  #decode({ hash, height, parentHash, view, nextMembers, bytes }: ProposedBlock): Block | null {
    const block = decodedOrNothing(() => decodeBlock(bytes));
    if (block === undefined) return null;
    const { header, transactions } = block;
    const isConsistent =
      header.height === height &&
      header.parentHash === parentHash &&
      header.view === view &&
      equalBytes(encodeAs(optionalMembers, nextMembers), encodeAs(optionalMembers, nextMembersOf(block))) &&
      blockHash(header, this.#keccak256) === hash &&
      header.transactionsRoot === toHex(orderedTrieRoot(transactions, this.#keccak256));
    return isConsistent ? block : null;
  }
}

function isSame(left: ProposedBlock, right: ProposedBlock): boolean {
  return (
    left.height === right.height &&
    left.parentHash === right.parentHash &&
    left.view === right.view &&
    left.nextMembers === right.nextMembers &&
    Buffer.compare(left.bytes, right.bytes) === 0
  );
}
