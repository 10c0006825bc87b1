/**
 * Looks for provable misbehaviour in the messages that a validator receives, such as two conflicting votes from the same signer.
 * Reports one proof per signer and kind of misbehaviour.
 * Every validator runs these checks. In each group of validators, only one follower (the *supervisor*) receives the other groups' votes
 * directly. The supervisor can therefore detect more misbehaviour than the other followers can.
 */
import type { MemberId } from '../committee.ts';
import { accusedBy, type Evidence, forgets } from '../evidence.ts';
import { knownVotesMax, proofsMax } from '../limits.ts';
import type { Proposal } from '../proposal.ts';
import type { ViewChange } from '../view-change.ts';
import type { MemberVote } from '../vote.ts';

interface MisbehaviourWatchOptions {
  readonly viewChangeOf: (member: MemberId) => ViewChange | undefined;
  readonly commitsOf: (member: MemberId) => readonly MemberVote[];
  readonly report: (evidence: Evidence) => void;
}

export class MisbehaviourWatch {
  readonly #options: MisbehaviourWatchOptions;
  /** The first proposal that arrived for each combination of signer, height and view. Proposals at final heights are dropped. */
  readonly #proposals = new Map<string, Proposal>();
  /** The kind and signer of each reported proof. */
  readonly #reported = new Set<string>();

  constructor(options: MisbehaviourWatchOptions) {
    this.#options = options;
  }

  /**
   * Checks whether a new vote proves double voting or amnesia.
   * Amnesia means that a member voted COMMIT for a block, and later signed a VIEW-CHANGE that omits this block.
   */
  onVote(vote: MemberVote, conflicting: MemberVote | undefined): void {
    if (conflicting !== undefined) this.#report({ kind: 'two-votes', first: conflicting, second: vote });
    const viewChange = vote.phase === 'commit' ? this.#options.viewChangeOf(vote.member) : undefined;
    if (viewChange !== undefined && forgets(viewChange, vote)) this.#report({ kind: 'amnesia', commit: vote, viewChange });
  }

  onViewChange(viewChange: ViewChange): void {
    for (const commit of this.#options.commitsOf(viewChange.member))
      if (forgets(viewChange, commit)) this.#report({ kind: 'amnesia', commit, viewChange });
  }

  onProposal(proposal: Proposal): void {
    const key = `${proposal.height} ${proposal.view} ${proposal.member}`;
    const first = this.#proposals.get(key);
    if (first === undefined && this.#proposals.size < proofsMax) this.#proposals.set(key, proposal);
    if (first !== undefined && first.blockHash !== proposal.blockHash) this.#report({ kind: 'two-proposals', first, second: proposal });
  }

  proposalsOf(member: MemberId): Proposal[] {
    return [...this.#proposals.values()].filter((proposal) => proposal.member === member).slice(-knownVotesMax);
  }

  /** Forgets proposals at heights that are final. */
  settle(finalHeight: number): void {
    for (const [key, { height }] of this.#proposals) if (height <= finalHeight) this.#proposals.delete(key);
  }

  #report(evidence: Evidence): void {
    const key = `${evidence.kind} ${accusedBy(evidence)}`;
    if (this.#reported.has(key) || this.#reported.size >= proofsMax) return;
    this.#reported.add(key);
    this.#options.report(evidence);
  }
}
