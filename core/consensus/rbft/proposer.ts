/**
 * Proposes blocks while this validator (member) leads the *primary*, the group of validators that proposes in the current PBFT view.
 * After a view change, it first builds the NEW-VIEW message that starts the view. The leader prefers blocks in this order:
 * 1. The block that the NEW-VIEW requires (the locked block), or the block that this leader proposed before a restart.
 * 2. A valid block that an earlier leader of this group proposed.
 * 3. A newly built block.
 */
import type { Hex } from '../../base/bytes.ts';
import { pollMs, tickMs } from '../limits.ts';
import type { ProposedBlock } from '../proposal.ts';
import type { NewView } from '../view-change.ts';
import type { PrePrepare } from './message.ts';
import type { Parts } from './parts.ts';

interface Slot {
  readonly height: number;
  readonly view: number;
}

interface ProposerOptions {
  readonly wantBody: (blockHash: Hex) => void;
  readonly onNewView: (newView: NewView) => void;
  /** Called after a proposal is signed, and before this validator's own voting logic (the replica) gets it. */
  readonly onProposed: (prePrepare: PrePrepare) => void;
  /** Called after the replica has received the proposal. By then, the group may already have voted for the block. */
  readonly onFollowed: (prePrepare: PrePrepare) => void;
}

export class Proposer {
  readonly #parts: Parts;
  readonly #options: ProposerOptions;
  #building: Slot | null = null;
  /** The deadline for fetching blocks that an earlier leader may have proposed. */
  #waitsUntil = 0;

  constructor(parts: Parts, options: ProposerOptions) {
    this.#parts = parts;
    this.#options = options;
  }

  /**
   * Handles a new height, view or leader.
   * Members may have voted for a block that this leader does not have. The leader waits for such a block only right after its election.
   * If the leader always waited, a faulty member could delay every proposal by voting for a block that does not exist.
   */
  onSlot(now: number, isNewLeader: boolean): void {
    this.#building = null;
    this.#waitsUntil = isNewLeader ? now + pollMs / tickMs : now;
  }

  /** Sends the NEW-VIEW or the next proposal if one is due. */
  lead(now: number): void {
    if (
      !this.#parts.raft.isLeader ||
      this.#parts.replica.isEpochOver ||
      this.#parts.committee.primaryOf(this.#parts.replica.view) !== this.#parts.group
    )
      return;
    const newView = this.#parts.replica.makeNewView();
    if (newView !== null) this.#options.onNewView(newView);
    if (!this.#parts.raft.hasMajority || !this.#parts.replica.mayPropose) return;
    const slot = { height: this.#parts.replica.final.height + 1, view: this.#parts.replica.view };
    const requiredHash = this.#parts.replica.lockedHash ?? this.#parts.book.proposalAt(slot.height, slot.view)?.blockHash;
    if (requiredHash !== undefined) {
      const block = this.#parts.replica.body(requiredHash);
      if (block === undefined) this.#options.wantBody(requiredHash);
      else this.#propose(block);
      return;
    }
    const adopted = this.#blockToAdopt(slot, now);
    if (adopted === 'wait') return;
    if (adopted !== null) {
      this.#propose(adopted);
      return;
    }
    if (this.#building !== null) return;
    // After a NEW-VIEW, the view timer runs until a block is final (rule V4 in docs/spec/consensus.md).
    // So the primary proposes at once, even if the block is empty.
    // Later blocks must not be empty, so the ledger also gets the flag `mayBeEmpty`.
    // `hasExecutable` (a transaction is waiting) is not enough, because it stays true until the ledger has stored the last final block.
    const { final, hasPendingWork, hasExecutable } = this.#parts.replica;
    const isFirstOfView = this.#parts.replica.newView !== null && final.certificate?.view !== slot.view;
    const mayBeEmpty = isFirstOfView && hasPendingWork;
    if (!hasExecutable && !mayBeEmpty) return;
    this.#building = slot;
    this.#parts.out.apply({ kind: 'build', ...slot, parentHash: this.#parts.replica.final.blockHash, mayBeEmpty });
  }

  /**
   * Finds a valid block that an earlier leader proposed for this height and view.
   * Returns 'wait' while such a block is being fetched or validated, and null if there is none.
   */
  #blockToAdopt(slot: Slot, now: number): ProposedBlock | 'wait' | null {
    const prePrepares = this.#parts.prePrepares.at(slot.height, slot.view);
    const hashes = new Set([
      ...this.#parts.tally.votedIn(this.#parts.group, { phase: 'prepare', ...slot }),
      ...prePrepares.map(({ proposal }) => proposal.blockHash),
    ]);
    for (const hash of hashes) {
      const block = this.#parts.replica.body(hash) ?? prePrepares.find(({ proposal }) => proposal.blockHash === hash)?.block;
      if (block === undefined) {
        // Stop waiting at the deadline. The block may not exist, because a faulty member can vote for any hash.
        if (now >= this.#waitsUntil) continue;
        this.#options.wantBody(hash);
        return 'wait';
      }
      if (block.view !== slot.view || block.parentHash !== this.#parts.replica.final.blockHash) continue;
      const verdict = this.#parts.replica.verdict(block);
      if (verdict === undefined) return 'wait';
      if (verdict) return block;
    }
    return null;
  }

  /** Handles the result of a `build` action. */
  onBuilt({ height, view }: Slot, block: ProposedBlock | null, now: number): void {
    if (this.#building?.height !== height || this.#building.view !== view) return;
    this.#building = null;
    // There were no transactions. Stop building until the ledger reports an executable transaction.
    if (block === null) this.#parts.replica.setExecutable(false);
    if (
      block === null ||
      !this.#parts.raft.isLeader ||
      this.#parts.replica.view !== view ||
      this.#parts.replica.final.height + 1 !== height
    )
      return;
    if (!this.#parts.replica.mayPropose || this.#parts.replica.lockedHash !== null || this.#blockToAdopt({ height, view }, now) !== null)
      return;
    this.#propose(block, true);
  }

  #propose(block: ProposedBlock, isBuilt = false): void {
    const { view } = this.#parts.replica;
    const signed = this.#parts.book.propose(block.height, view, block.hash);
    if (signed.outcome === 'refused') return;
    if (signed.outcome === 'new') this.#parts.out.persist({ kind: 'proposal', proposal: signed.value });
    const prePrepare: PrePrepare = { proposal: signed.value, block, groupVote: null };
    this.#parts.prePrepares.add(prePrepare);
    this.#options.onProposed(prePrepare);
    if (isBuilt) this.#parts.replica.onBuilt(signed.value, block);
    else this.#parts.replica.onProposal(signed.value, block);
    this.#options.onFollowed(prePrepare);
  }
}
