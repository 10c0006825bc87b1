/** The records of the vote log. Each must be durable before any message that depends on it is sent. */
import type { Members } from './membership.ts';
import type { ProposedBlock } from './proposal.ts';
import type { RaftState } from './raft/raft.ts';
import type { EpochStart, NewView } from './view-change.ts';
import type { Certificate } from './vote.ts';
import type { SignedRecord } from './vote-book.ts';

export type DurableRecord =
  | SignedRecord
  /** The lock, written with the COMMIT vote that it belongs to. */
  | { readonly kind: 'lock'; readonly certificate: Certificate }
  /** The member entered a view. `newView` is null if a certificate, rather than a NEW-VIEW, moved the member to this view. */
  | { readonly kind: 'entry'; readonly view: number; readonly newView: NewView | null }
  /** A block's body, kept until its height is final. */
  | { readonly kind: 'body'; readonly block: ProposedBlock }
  | { readonly kind: 'final'; readonly certificate: Certificate }
  | { readonly kind: 'raft'; readonly state: RaftState }
  /** The member resumed after recovery. It signs nothing below `view`. */
  | { readonly kind: 'asked'; readonly view: number }
  /** This log lacks one of the member's signatures, which a peer presented. The member never signs with this key again, in any epoch. */
  | { readonly kind: 'lost' }
  /** Starts an epoch. The following records belong to it. */
  | { readonly kind: 'epoch'; readonly epoch: number; readonly start: EpochStart; readonly members: Members };
