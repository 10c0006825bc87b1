/**
 * The records of the vote log, the file in which a validator (member) stores what it has signed.
 * The validator replays the log after a restart, so it never contradicts an earlier vote.
 * A record must be durable before the validator sends any message that depends on the record.
 */
import type { Members } from './membership.ts';
import type { ProposedBlock } from './proposal.ts';
import type { RaftState } from './raft/raft.ts';
import type { EpochStart, NewView } from './view-change.ts';
import type { Certificate } from './vote.ts';
import type { SignedRecord } from './vote-book.ts';

export type DurableRecord =
  | SignedRecord
  /** The member's lock: the PREPARE certificate on which it based a COMMIT vote. The lock and the vote are written together. */
  | { readonly kind: 'lock'; readonly certificate: Certificate }
  /** The member entered a view. `newView` is null if a certificate, rather than a NEW-VIEW, moved the member to this view. */
  | { readonly kind: 'entry'; readonly view: number; readonly newView: NewView | null }
  /** A block's body, kept until its height is final. */
  | { readonly kind: 'body'; readonly block: ProposedBlock }
  | { readonly kind: 'final'; readonly certificate: Certificate }
  | { readonly kind: 'raft'; readonly state: RaftState }
  /**
   * The member had an incomplete vote log, and resumed signing after its recovery (rbft/lost-votes.ts).
   * It signs nothing in views below `view`.
   */
  | { readonly kind: 'asked'; readonly view: number }
  /** Only read, never written: a peer has sent back a signature that the log lacks. The member never signs with this log again. */
  | { readonly kind: 'lost' }
  /** Starts an epoch, which is a run of blocks with the same members. The following records belong to this epoch. */
  | { readonly kind: 'epoch'; readonly epoch: number; readonly start: EpochStart; readonly members: Members };
