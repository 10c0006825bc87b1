/** Proposals with their blocks, kept for the height and the views that this member is at or about to reach, and for a new leader. */
import type { Committee, MemberId } from '../committee.ts';
import { prePreparesPerProposerMax } from '../limits.ts';
import type { PrePrepare } from './message.ts';

export class PrePrepareStore {
  readonly #committee: Committee;
  /** By who proposed, so that one that proposes everything only crowds out itself. */
  readonly #prePrepares = new Map<MemberId, PrePrepare[]>();

  constructor(committee: Committee) {
    this.#committee = committee;
  }

  get all(): readonly PrePrepare[] {
    return [...this.#prePrepares.values()].flat();
  }

  /** Keeps an offer; with its group's vote it takes the place of the same without one. */
  add(prePrepare: PrePrepare): void {
    const { height, view, blockHash, member } = prePrepare.proposal;
    const prePrepares = this.#prePrepares.get(member) ?? [];
    const same = prePrepares.find(
      ({ proposal }) => proposal.height === height && proposal.view === view && proposal.blockHash === blockHash,
    );
    if (same !== undefined && (same.groupVote !== null || prePrepare.groupVote === null)) return;
    const others = prePrepares.filter((other) => other !== same);
    // An honest one proposes in ascending views: its newest is the least likely to be settled.
    this.#prePrepares.set(member, [...others.slice(-(prePreparesPerProposerMax - 1)), prePrepare]);
  }

  at(height: number, view: number): readonly PrePrepare[] {
    return this.#committee
      .members(this.#committee.primaryOf(view))
      .flatMap((member) => this.#prePrepares.get(member) ?? [])
      .filter(({ proposal }) => proposal.height === height && proposal.view === view);
  }

  /** Forgets final heights and views that were left. */
  settle(finalHeight: number, view: number): void {
    for (const [member, prePrepares] of this.#prePrepares) {
      const left = prePrepares.filter(({ proposal }) => proposal.height > finalHeight && proposal.view >= view);
      if (left.length === 0) this.#prePrepares.delete(member);
      else this.#prePrepares.set(member, left);
    }
  }
}
