/**
 * The inputs and outputs of a validator's consensus state machine (machine.ts). The machine does no I/O itself.
 * Its caller, the runtime, passes it events, and gets back records to store, messages to send and actions to carry out.
 * A *member* is a validator that votes, and its *vote log* is the file in which it stores what it has signed.
 */
import type { Hex } from '../../base/bytes.ts';
import type { Committee, MemberId } from '../committee.ts';
import type { Evidence } from '../evidence.ts';
import type { ProposedBlock } from '../proposal.ts';
import type { DurableRecord } from '../record.ts';
import type { Sign } from '../signing.ts';
import type { EpochStart } from '../view-change.ts';
import type { Certificate } from '../vote.ts';
import type { Message } from './message.ts';

/** An event for `step`. */
export type Input =
  /** Verified messages from one member. */
  | { readonly kind: 'messages'; readonly from: MemberId; readonly messages: readonly Message[] }
  /** The result of an `execute` action. */
  | { readonly kind: 'executed'; readonly blockHash: Hex; readonly isFresh: boolean; readonly isValid: boolean }
  /** The result of a `build` action. `block` is null if there were no transactions. */
  | { readonly kind: 'built'; readonly height: number; readonly view: number; readonly block: ProposedBlock | null }
  /** Whether the mempool has an executable transaction. */
  | { readonly kind: 'executable'; readonly waits: boolean }
  /** Too many final blocks have omitted an executable transaction while including newer ones (see `blocksLeftOutMax`). */
  | { readonly kind: 'left-out' }
  /** The operator accepts that the recovery of lost votes goes on without the peers that it waits for. */
  | { readonly kind: 'stop-waiting' };

/** An action for the runtime to carry out. Before it does so, the runtime must write the records in `Ready.persist` to disk. */
export type Action =
  /** Execute a block on top of the last final block, and reply with `executed`. Check its timestamp only if `isFresh` is true. */
  | { readonly kind: 'execute'; readonly block: ProposedBlock; readonly isFresh: boolean }
  /** Build and execute a block on top of the last final block, and reply with `built`. */
  | { readonly kind: 'build'; readonly height: number; readonly view: number; readonly parentHash: Hex; readonly mayBeEmpty: boolean }
  /** Append a final block to the chain. Execute the block first if it has not been executed yet. */
  | { readonly kind: 'commit'; readonly block: ProposedBlock; readonly certificate: Certificate }
  /** Send the final blocks and their certificates to a member, starting at `fromHeight`. */
  | { readonly kind: 'serve'; readonly to: MemberId; readonly fromHeight: number }
  /**
   * Note that the recovery from an incomplete vote log has ended.
   * This member may have forgotten votes at some heights, but each of those heights now has a final block.
   */
  | { readonly kind: 'recovered' }
  /** Send a proof of misbehaviour to the chain. */
  | { readonly kind: 'report'; readonly evidence: Evidence };

export interface Packet {
  readonly to: MemberId;
  readonly messages: readonly Message[];
}

/** The effects that the runtime must handle next: records for the vote log, messages for other members, and actions. */
export interface Ready {
  readonly persist: readonly DurableRecord[];
  readonly send: readonly Packet[];
  readonly apply: readonly Action[];
}

export interface MachineOptions {
  readonly committee: Committee;
  readonly self: MemberId;
  readonly epochStart: EpochStart;
  readonly sign: Sign;
  /** Returns a random integer from 0 to `bound` - 1. */
  readonly random: (bound: number) => number;
  /** The records of the vote log, in order. */
  readonly restored: readonly DurableRecord[];
  /**
   * Whether the vote log may be incomplete.
   * If so, the member signs nothing until its peers have sent back the votes that they received from it.
   */
  readonly needsRecovery?: boolean;
  /** Whether a member runs on the same company's node as this one. By default, none does. */
  readonly isOwnCompany?: (member: MemberId) => boolean;
}
