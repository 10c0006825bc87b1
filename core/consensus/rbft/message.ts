/**
 * Defines the messages that validators (members) exchange, and verifies their signatures (docs/spec/consensus.md).
 * Members are divided into groups: Raft runs inside each group, and PBFT runs among the groups.
 * The *primary* is the group that currently proposes blocks, and a *certificate* holds the votes of a quorum of groups.
 */
import type { Hex } from '../../base/bytes.ts';
import type { Committee, MemberId } from '../committee.ts';
import { appendEntriesMax, catchUpBlocksMax, counterMax, knownVotesMax, messageTransactionsMax } from '../limits.ts';
import { isProposal, type Proposal, type ProposedBlock } from '../proposal.ts';
import { isRaftMessage, isTermCertificate, type RaftMessage } from '../raft/raft.ts';
import type { MemberSignature, Verify } from '../signing.ts';
import {
  type EpochStart,
  isNewView,
  isProvenViewChange,
  isViewChangeSigned,
  type NewView,
  type ProvenViewChange,
  type ViewChange,
} from '../view-change.ts';
import { type Certificate, type GroupVote, isCertificate, isGroupVote, isMemberVote, type MemberVote } from '../vote.ts';

/**
 * PBFT's PRE-PREPARE: a block with its signed proposal.
 * Members outside the primary group accept it only together with the primary group's vote.
 */
export interface PrePrepare {
  readonly proposal: Proposal;
  readonly block: ProposedBlock;
  readonly groupVote: GroupVote | null;
}

/** An entry of a group's Raft log. */
export type LogEntry =
  | { readonly kind: 'pre-prepare'; readonly prePrepare: PrePrepare }
  | { readonly kind: 'certificate'; readonly certificate: Certificate }
  | { readonly kind: 'new-view'; readonly newView: NewView };

/** A final block with its COMMIT certificate. */
export interface CertifiedBlock {
  readonly block: ProposedBlock;
  readonly certificate: Certificate;
}

/** A final block of a snapshot, in the ledger's encoding. */
export interface PastBlock {
  readonly block: Uint8Array;
  readonly certificate: Uint8Array;
  readonly receipts: Uint8Array;
}

/** A part of the state, in the ledger's encoding. */
export interface StateEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Messages that copy a ledger to a node that is far behind. They play no part in voting. */
export type SnapshotMessage =
  /** The sender offers its blocks up to `height`. It also offers the chain's state, as of that height or a later one. */
  | { readonly kind: 'snapshot-offer'; readonly height: number }
  | { readonly kind: 'past-wanted'; readonly fromHeight: number }
  | { readonly kind: 'past'; readonly fromHeight: number; readonly blocks: readonly PastBlock[] }
  /** Requests the state entries that follow the key `after`. An empty key asks the peer to start a new snapshot. */
  | { readonly kind: 'state-wanted'; readonly after: Uint8Array }
  /** The state entries that follow the key `after`, as of block `height`. An empty list means that there are no more entries. */
  | { readonly kind: 'state'; readonly after: Uint8Array; readonly height: number; readonly entries: readonly StateEntry[] };

/** A request to a snapshot server. */
export type SnapshotQuestion = Extract<SnapshotMessage, { readonly kind: 'past-wanted' | 'state-wanted' }>;

export type Message =
  | SnapshotMessage
  | { readonly kind: 'raft'; readonly message: RaftMessage<LogEntry> }
  | { readonly kind: 'vote'; readonly vote: MemberVote }
  | { readonly kind: 'group-vote'; readonly vote: GroupVote }
  | { readonly kind: 'view-change'; readonly proven: ProvenViewChange }
  | LogEntry
  /** The sender announces that it is its group's leader. The proof is `votes`, the votes that elected the sender. */
  | { readonly kind: 'leading'; readonly term: number; readonly votes: readonly MemberSignature[] }
  /** Reports the sender's height and view, and requests any newer data. */
  | { readonly kind: 'poll'; readonly finalHeight: number; readonly view: number; readonly isEntered: boolean }
  /**
   * A member that has lost the record of its votes asks a peer to send back the member's own earlier signatures.
   * The peer repeats the nonce in its reply.
   */
  | { readonly kind: 'votes-wanted'; readonly nonce: number }
  /**
   * The reply to `votes-wanted`. It holds the signatures that the recovering member made.
   * It also holds the view and the certificates of the replying member.
   */
  | {
      readonly kind: 'votes-known';
      readonly nonce: number;
      readonly view: number;
      readonly finalCertificate: Certificate | null;
      readonly lockCertificate: Certificate | null;
      readonly votes: readonly MemberVote[];
      readonly viewChange: ViewChange | null;
      readonly proposals: readonly Proposal[];
    }
  | { readonly kind: 'body-wanted'; readonly height: number; readonly blockHash: Hex }
  | { readonly kind: 'body'; readonly block: ProposedBlock }
  | { readonly kind: 'blocks'; readonly blocks: readonly CertifiedBlock[] }
  /** Forwards pending transactions, in the ledger's encoding. */
  | { readonly kind: 'transactions'; readonly transactions: readonly Uint8Array[] };

/** The context for verifying messages. */
export interface Trust {
  readonly committee: Committee;
  readonly verify: Verify;
  readonly epochStart: EpochStart;
  /** Whether a block's fields match its bytes. */
  readonly isWellFormed: (block: ProposedBlock) => boolean;
}

/** Estimates the encoded size of an entry. */
export function entryBytes(entry: LogEntry): number {
  switch (entry.kind) {
    case 'pre-prepare':
      return entry.prePrepare.block.bytes.length + signedPartBytes;
    case 'certificate':
      return certificateBytes(entry.certificate);
    case 'new-view': {
      const { viewChanges, finalCertificate, lockCertificate } = entry.newView;
      return viewChanges.length * signedPartBytes + certificateBytes(finalCertificate) + certificateBytes(lockCertificate);
    }
  }
}

/** An upper bound for the size of one signature and its signed fields. */
const signedPartBytes = 256;

function certificateBytes(certificate: Certificate | null): number {
  return certificate === null
    ? 0
    : certificate.groups.reduce((bytes, { signatures }) => bytes + signatures.length * signedPartBytes, signedPartBytes);
}

/**
 * Checks a message's signatures and size limits, and that each block's fields match its bytes.
 * The transport has already checked that the message was sent by `from` to `to`.
 */
export function isAuthentic(trust: Trust, from: MemberId, to: MemberId, message: Message): boolean {
  const { committee, verify, epochStart, isWellFormed } = trust;
  switch (message.kind) {
    case 'raft':
      return (
        isRaftMessage(committee, verify, from, to, message.message) &&
        (message.message.kind !== 'append' ||
          (message.message.entries.length <= appendEntriesMax &&
            message.message.entries.every((entry) => isAuthentic(trust, from, to, entry))))
      );
    case 'leading':
      return message.term <= counterMax && isTermCertificate(committee, verify, from, message.term, message.votes);
    case 'vote':
      return isMemberVote(committee, verify, message.vote);
    case 'group-vote':
      return isGroupVote(committee, verify, message.vote);
    case 'view-change':
      return isProvenViewChange(committee, verify, epochStart, message.proven);
    case 'pre-prepare':
      return isValidPrePrepare(trust, message.prePrepare);
    case 'certificate':
      return isCertificate(committee, verify, message.certificate);
    case 'new-view':
      return isNewView(committee, verify, epochStart, message.newView);
    case 'blocks':
      return (
        message.blocks.length <= catchUpBlocksMax &&
        message.blocks.every(
          ({ block, certificate }) =>
            certificate.phase === 'commit' &&
            certificate.height === block.height &&
            certificate.blockHash === block.hash &&
            isWellFormed(block) &&
            isCertificate(committee, verify, certificate),
        )
      );
    case 'body':
      return isWellFormed(message.block);
    case 'transactions':
      return message.transactions.length <= messageTransactionsMax;
    case 'poll':
      return message.finalHeight <= counterMax;
    case 'body-wanted':
      return message.height <= counterMax;
    case 'votes-wanted':
      return true;
    case 'snapshot-offer':
    case 'past-wanted':
    case 'past':
    case 'state-wanted':
    case 'state':
      return true; // snapshots are verified in core/ledger/ledger-copy.ts
    case 'votes-known':
      return isValidKnownVotes(trust, to, message);
  }
}

/**
 * Checks that the recovering member (`to`) really made the reported signatures.
 * Otherwise a forged reply could keep that member from signing.
 */
function isValidKnownVotes({ committee, verify }: Trust, to: MemberId, known: Extract<Message, { kind: 'votes-known' }>): boolean {
  const { view, finalCertificate, lockCertificate, votes, viewChange, proposals } = known;
  return (
    view <= counterMax &&
    votes.length <= knownVotesMax &&
    proposals.length <= knownVotesMax &&
    votes.every((vote) => vote.member === to && isMemberVote(committee, verify, vote)) &&
    proposals.every((proposal) => proposal.member === to && isProposal(committee, verify, proposal)) &&
    (viewChange === null || (viewChange.member === to && isViewChangeSigned(committee, verify, viewChange))) &&
    (finalCertificate === null || (finalCertificate.phase === 'commit' && isCertificate(committee, verify, finalCertificate))) &&
    (lockCertificate === null || (lockCertificate.phase === 'prepare' && isCertificate(committee, verify, lockCertificate)))
  );
}

function isValidPrePrepare({ committee, verify, isWellFormed }: Trust, { proposal, block, groupVote }: PrePrepare): boolean {
  if (!isWellFormed(block) || proposal.blockHash !== block.hash || proposal.height !== block.height || block.view > proposal.view)
    return false;
  if (!isProposal(committee, verify, proposal)) return false;
  if (groupVote === null) return true;
  return (
    groupVote.phase === 'prepare' &&
    groupVote.group === committee.primaryOf(proposal.view) &&
    groupVote.height === proposal.height &&
    groupVote.view === proposal.view &&
    groupVote.blockHash === proposal.blockHash &&
    isGroupVote(committee, verify, groupVote)
  );
}
