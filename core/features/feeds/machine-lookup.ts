/**
 * Feeds, subscriptions and shares show the state of a fleet's machine, but must not import the fleets.
 * They ask through `member.machines`, which the member's program supplies.
 */
import type { Hex } from '../../base/bytes.ts';
import type { MachineStateView } from '../../platform/operations/machine-state.ts';

/** Finds a fleet's machine, by the listing of its feed. A state is null if there is no such machine. */
export interface MachineLookup {
  /** The state of a machine in one of this member's fleets. */
  receivedState(listingId: Hex): Promise<MachineStateView | null>;
  /** The state of a machine that this member supplies to a maker. With `shareId`, only if that share is the maker's. */
  suppliedState(listingId: Hex, shareId?: Hex): Promise<MachineStateView | null>;
  /** Whether this member sends status messages about the machine that it supplies through this share. */
  sendsStatus(shareId: Hex): Promise<boolean>;
  /** What one of this member's customers has last said about the machine. */
  offeredState(listingId: Hex): Promise<'running' | 'paused' | 'ended' | null>;
}

declare module '../../platform/member/work/member-context.ts' {
  interface MemberContext {
    readonly machines: MachineLookup;
  }
}
