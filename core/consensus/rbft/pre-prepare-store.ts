/**
 * Stores a validator's PRE-PREPAREs, the PBFT messages that carry a proposed block, for the current and upcoming heights and views.
 * A PRE-PREPARE can arrive early, so the state machine processes the stored ones again at each new height or view.
 * It also sends them to each new leader of its group.
 */
import type { Committee, MemberId } from '../committee.ts';
import { prePreparesPerProposerMax } from '../limits.ts';
import type { PrePrepare } from './message.ts';

export class PrePrepareStore {
  readonly #committee: Committee;
  /** Each proposer has its own bounded list. If a proposer sends too many PRE-PREPAREs, only that proposer's entries are evicted. */
  readonly #prePrepares = new Map<MemberId, PrePrepare[]>();

  constructor(committee: Committee) {
    this.#committee = committee;
  }

  get all(): readonly PrePrepare[] {
    return [...this.#prePrepares.values()].flat();
  }

  /** Stores a PRE-PREPARE. If the same PRE-PREPARE is already stored, replaces it only if the new copy adds a group vote. */
  add(prePrepare: PrePrepare): void {
    const { height, view, blockHash, member } = prePrepare.proposal;
    const prePrepares = this.#prePrepares.get(member) ?? [];
    const same = prePrepares.find(
      ({ proposal }) => proposal.height === height && proposal.view === view && proposal.blockHash === blockHash,
    );
    if (same !== undefined && (same.groupVote !== null || prePrepare.groupVote === null)) return;
    const others = prePrepares.filter((other) => other !== same);
    // Keep the newest entries, because an honest member proposes in ascending views.
    this.#prePrepares.set(member, [...others.slice(-(prePreparesPerProposerMax - 1)), prePrepare]);
  }

  at(height: number, view: number): readonly PrePrepare[] {
    return this.#committee
      .members(this.#committee.primaryOf(view))
      .flatMap((member) => this.#prePrepares.get(member) ?? [])
      .filter(({ proposal }) => proposal.height === height && proposal.view === view);
  }

  /** Drops the entries of final heights and earlier views. */
  settle(finalHeight: number, view: number): void {
    for (const [member, prePrepares] of this.#prePrepares) {
      const remaining = prePrepares.filter(({ proposal }) => proposal.height > finalHeight && proposal.view >= view);
      if (remaining.length === 0) this.#prePrepares.delete(member);
      else this.#prePrepares.set(member, remaining);
    }
  }
}
