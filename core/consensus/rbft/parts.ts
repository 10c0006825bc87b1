/**
 * The shared components of one validator's consensus state machine. machine.ts creates them, and passes them to its helpers in proposer.ts,
 * catch-up.ts and lost-votes.ts.
 */
import type { Committee, GroupId, MemberId } from '../committee.ts';
import type { Replica } from '../pbft/replica.ts';
import type { Tally } from '../pbft/tally.ts';
import type { Raft } from '../raft/raft.ts';
import type { VoteBook } from '../vote-book.ts';
import type { LogEntry } from './message.ts';
import type { PrePrepareStore } from './pre-prepare-store.ts';
import type { StepOutput } from './step-output.ts';

export interface Parts {
  readonly committee: Committee;
  readonly self: MemberId;
  readonly group: GroupId;
  /** Whether a member runs on the same company's node as this one, and so loses its vote log with it. */
  readonly isOwnCompany: (member: MemberId) => boolean;
  /** Returns a random integer from 0 to `bound` - 1. */
  readonly random: (bound: number) => number;
  readonly book: VoteBook;
  readonly replica: Replica;
  readonly tally: Tally;
  readonly raft: Raft<LogEntry>;
  readonly prePrepares: PrePrepareStore;
  readonly out: StepOutput;
}
