/**
 * The vote book keeps a validator (member) from contradicting itself.
 * It is the only class that signs PBFT votes, VIEW-CHANGEs and proposals. It never signs two blocks for the same phase, height and view.
 * It never signs in a view below the current one, or at a height that is already final.
 * The caller must write each new signature to a file, the *vote log*, before sending it.
 * After a restart, the caller must pass the signatures to `restore`.
 */
import type { Hex } from '../base/bytes.ts';
import type { Committee, MemberId } from './committee.ts';
import { ownVotesMax } from './limits.ts';
import { type Proposal, proposalBytes } from './proposal.ts';
import type { Sign } from './signing.ts';
import { type LockedBlock, type ProvenViewChange, type ViewChange, viewChangeBytes } from './view-change.ts';
import { type Ballot, type MemberVote, voteBytes } from './vote.ts';

export type SignedRecord =
  | { readonly kind: 'vote'; readonly vote: MemberVote }
  | { readonly kind: 'view-change'; readonly proven: ProvenViewChange }
  | { readonly kind: 'proposal'; readonly proposal: Proposal };

/**
 * The result of a signing request. If the outcome is `new`, the caller must write the signature to the vote log.
 * If the outcome is `known`, the book returned a signature that it had made earlier.
 */
export type Signed<Value> = { readonly outcome: 'new' | 'known'; readonly value: Value } | { readonly outcome: 'refused' };

const refused = { outcome: 'refused' } as const;

export class VoteBook {
  readonly #committee: Committee;
  readonly #self: MemberId;
  readonly #sign: Sign;
  readonly #votes = new Map<string, MemberVote>();
  readonly #proposals = new Map<string, Proposal>();
  #viewChange: ViewChange | null = null;
  /** The lowest height at which this member may sign. */
  #height = 0;
  #view = 0;
  /** The highest view that this member has entered or signed in. It is below `#view` only after `skipTo`. */
  #usedView = 0;
  /** True while signing is disabled, because the vote log may be incomplete and the member is asking its peers what it has signed. */
  #isMute: boolean;
  /** True while the member may have forgotten a lock, which its VIEW-CHANGE would have to report. */
  #mayLackLock: boolean;

  constructor(committee: Committee, self: MemberId, sign: Sign, isMute = false) {
    this.#isMute = isMute;
    this.#mayLackLock = isMute;
    this.#committee = committee;
    this.#self = self;
    this.#sign = sign;
  }

  /** Replays one record of the vote log after a restart. */
  restore(record: SignedRecord): void {
    switch (record.kind) {
      case 'vote':
        this.#votes.set(ballotKey(record.vote), record.vote);
        this.#advanceTo(record.vote.height, record.vote.view);
        break;
      case 'view-change':
        this.#viewChange = record.proven.viewChange;
        this.#advanceTo(0, record.proven.viewChange.newView);
        break;
      case 'proposal':
        this.#proposals.set(slotKey(record.proposal.height, record.proposal.view), record.proposal);
        this.#advanceTo(record.proposal.height, record.proposal.view);
        break;
    }
  }

  /** The current view. It never decreases. */
  get view(): number {
    return this.#view;
  }

  /** Raises the current view. The member then signs nothing in a lower view. */
  enter(view: number): void {
    this.#advanceTo(0, view);
  }

  /** Raises the current view as `enter` does, but the member may still sign a VIEW-CHANGE for that view. */
  skipTo(view: number): void {
    this.#view = Math.max(this.#view, view);
  }

  /** This member's latest VIEW-CHANGE. */
  get viewChange(): ViewChange | null {
    return this.#viewChange;
  }

  /** Returns this member's votes at a height, for resending. */
  votesAt(height: number): MemberVote[] {
    return [...this.#votes.values()].filter((vote) => vote.height === height);
  }

  voteIn({ phase, height, view }: Omit<Ballot, 'blockHash'>): MemberVote | undefined {
    return this.#votes.get(ballotKey({ phase, height, view }));
  }

  /** Returns this member's proposal for a height and view, or undefined if it has made none. */
  proposalAt(height: number, view: number): Proposal | undefined {
    return this.#proposals.get(slotKey(height, view));
  }

  /** Enables votes and proposals after the first round of a recovery. */
  unmute(): void {
    this.#isMute = false;
  }

  /** Enables VIEW-CHANGEs after the second round of a recovery. */
  allowViewChanges(): void {
    this.#mayLackLock = false;
  }

  /** Returns whether the book has this vote. Votes at final heights are not kept. */
  knowsVote(vote: MemberVote): boolean {
    return this.#votes.get(ballotKey(vote))?.blockHash === vote.blockHash;
  }

  /** Returns whether the book has this proposal. Proposals at final heights are not kept. */
  knowsProposal({ height, view, blockHash }: Proposal): boolean {
    return this.#proposals.get(slotKey(height, view))?.blockHash === blockHash;
  }

  /** Returns true in two cases: the given VIEW-CHANGE is this member's latest one, or it is for a lower view than the latest one. */
  knowsViewChange({ newView, finalHeight, finalHash, lock }: ViewChange): boolean {
    const own = this.#viewChange;
    if (own === null || newView > own.newView) return false;
    if (newView < own.newView) return true;
    return (
      own.finalHeight === finalHeight &&
      own.finalHash === finalHash &&
      own.lock?.view === lock?.view &&
      own.lock?.blockHash === lock?.blockHash
    );
  }

  vote(ballot: Ballot): Signed<MemberVote> {
    if (this.#isMute) return refused;
    const { phase, height, view, blockHash } = ballot;
    const known = this.#votes.get(ballotKey(ballot));
    if (known !== undefined) return known.blockHash === blockHash ? { outcome: 'known', value: known } : refused;
    if (view < this.#view || height < this.#height) return refused;
    const signature = this.#sign(voteBytes(this.#committee, this.#committee.groupOf(this.#self), ballot));
    const value = { phase, height, view, blockHash, member: this.#self, signature };
    this.#votes.set(ballotKey(ballot), value);
    this.#advanceTo(height, view);
    evictEarlierView(this.#votes, this.#view);
    return { outcome: 'new', value };
  }

  /** Signs a VIEW-CHANGE. Afterwards the member never votes in a view below `newView`. */
  signViewChange(newView: number, finalHeight: number, finalHash: Hex, lock: LockedBlock | null): Signed<ViewChange> {
    if (this.#mayLackLock || newView < this.#view || newView <= this.#usedView) return refused;
    const unsigned = { member: this.#self, newView, finalHeight, finalHash, lock };
    const value = { ...unsigned, signature: this.#sign(viewChangeBytes(this.#committee, this.#committee.groupOf(this.#self), unsigned)) };
    this.#viewChange = value;
    this.#advanceTo(0, newView);
    return { outcome: 'new', value };
  }

  propose(height: number, view: number, blockHash: Hex): Signed<Proposal> {
    if (this.#isMute) return refused;
    const known = this.#proposals.get(slotKey(height, view));
    if (known !== undefined) return known.blockHash === blockHash ? { outcome: 'known', value: known } : refused;
    if (view < this.#view || height < this.#height) return refused;
    const unsigned = { member: this.#self, height, view, blockHash };
    const value = { ...unsigned, signature: this.#sign(proposalBytes(this.#committee, unsigned)) };
    this.#proposals.set(slotKey(height, view), value);
    this.#advanceTo(height, view);
    evictEarlierView(this.#proposals, this.#view);
    return { outcome: 'new', value };
  }

  /** Drops the signatures at final heights. This is safe because the book never signs at those heights again. */
  settle(finalHeight: number): void {
    this.#height = Math.max(this.#height, finalHeight + 1);
    for (const [key, { height }] of this.#votes) if (height <= finalHeight) this.#votes.delete(key);
    for (const [key, { height }] of this.#proposals) if (height <= finalHeight) this.#proposals.delete(key);
  }

  #advanceTo(height: number, view: number): void {
    this.#height = Math.max(this.#height, height);
    this.#view = Math.max(this.#view, view);
    this.#usedView = Math.max(this.#usedView, view);
  }
}

/** Evicts one signature of an earlier view if the map is full. This is safe because the book never signs in that view again. */
function evictEarlierView(signed: Map<string, { readonly view: number }>, ownView: number): void {
  if (signed.size <= ownVotesMax) return;
  for (const [key, { view }] of signed) {
    if (view >= ownView) continue;
    signed.delete(key);
    return;
  }
}

function ballotKey({ phase, height, view }: Omit<Ballot, 'blockHash'>): string {
  return `${phase} ${height} ${view}`;
}

function slotKey(height: number, view: number): string {
  return `${height} ${view}`;
}
