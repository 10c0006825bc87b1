/**
 * Proofs of misbehaviour: double votes, double proposals and amnesia (docs/spec/consensus.md, "Misbehaviour").
 * Amnesia means that a validator voted COMMIT for a block, and later signed a VIEW-CHANGE that omits this block.
 * Each proof consists of two messages that the accused validator signed, so anyone can verify the proof.
 * If a validator is honest, no pair of its messages may ever form a proof.
 */
import type { Committee, MemberId } from './committee.ts';
import { isProposal, type Proposal } from './proposal.ts';
import type { Verify } from './signing.ts';
import { isViewChangeSigned, type ViewChange } from './view-change.ts';
import { isMemberVote, type MemberVote } from './vote.ts';

export type Evidence =
  /** One member voted for two different blocks in the same phase, height and view. */
  | { readonly kind: 'two-votes'; readonly first: MemberVote; readonly second: MemberVote }
  /** One member proposed two different blocks for the same height and view. */
  | { readonly kind: 'two-proposals'; readonly first: Proposal; readonly second: Proposal }
  /** One member voted COMMIT for a block. It then signed a VIEW-CHANGE that reports neither that block nor a lock from a later view. */
  | { readonly kind: 'amnesia'; readonly commit: MemberVote; readonly viewChange: ViewChange };

export function accusedBy(evidence: Evidence): MemberId {
  return evidence.kind === 'amnesia' ? evidence.commit.member : evidence.first.member;
}

export function isProof(committee: Committee, verify: Verify, evidence: Evidence): boolean {
  switch (evidence.kind) {
    case 'two-votes': {
      const { first, second } = evidence;
      return (
        first.member === second.member &&
        first.phase === second.phase &&
        first.height === second.height &&
        first.view === second.view &&
        first.blockHash !== second.blockHash &&
        isMemberVote(committee, verify, first) &&
        isMemberVote(committee, verify, second)
      );
    }
    case 'two-proposals': {
      const { first, second } = evidence;
      return (
        first.member === second.member &&
        first.height === second.height &&
        first.view === second.view &&
        first.blockHash !== second.blockHash &&
        isProposal(committee, verify, first) &&
        isProposal(committee, verify, second)
      );
    }
    case 'amnesia':
      return (
        forgets(evidence.viewChange, evidence.commit) &&
        isMemberVote(committee, verify, evidence.commit) &&
        isViewChangeSigned(committee, verify, evidence.viewChange)
      );
  }
}

/**
 * Returns whether the two messages show amnesia.
 * When a member votes COMMIT, it gets a lock on the block. Amnesia means that the member's later VIEW-CHANGE omits this lock.
 */
export function forgets(viewChange: ViewChange, commit: MemberVote): boolean {
  const { phase, member, height, view, blockHash } = commit;
  if (phase !== 'commit' || member !== viewChange.member || view >= viewChange.newView) return false;
  const { finalHeight, lock } = viewChange;
  if (finalHeight >= height) return false;
  if (finalHeight < height - 1 || lock === null) return true;
  return lock.view < view || (lock.view === view && lock.blockHash !== blockHash);
}
