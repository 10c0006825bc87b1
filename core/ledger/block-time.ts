/**
 * Compares block timestamps with a validator's own clock.
 * The validator refuses a proposed block whose time is too far off, and warns its operator if the chain's time is ahead of the clock.
 */
import type { Clock } from '../base/ports.ts';
import type { BlockHeader } from './block.ts';
import { clockDriftSecondsMax, clockLagSecondsMax } from './limits.ts';

/** Returns how many seconds a block's timestamp is ahead of the clock. The result is negative if the timestamp is in the past. */
function secondsAhead({ timestampSeconds }: Pick<BlockHeader, 'timestampSeconds'>, clock: Clock): number {
  return timestampSeconds - Math.floor(clock.nowMs() / 1000);
}

/** Returns why a validator refuses the timestamp of a new proposal, or null if it accepts it. */
export function clockFault(header: BlockHeader, parent: BlockHeader, clock: Clock): string | null {
  const seconds = secondsAhead(header, clock);
  if (seconds < -clockLagSecondsMax) return `timestamp is in the past: ${-seconds} seconds behind this validator's clock`;
  // Accept a future timestamp if it equals the parent's.
  // This keeps the chain running when clocks are set back, and cannot advance the chain's time.
  if (seconds <= clockDriftSecondsMax || header.timestampSeconds === parent.timestampSeconds) return null;
  return `timestamp is in the future: ${seconds} seconds ahead of this validator's clock`;
}

/** Returns a warning if the timestamp of the last final block is too far ahead of the local clock. Otherwise returns null. */
export function clockComplaint(head: Pick<BlockHeader, 'timestampSeconds'>, clock: Clock): string | null {
  const seconds = secondsAhead(head, clock);
  if (seconds <= clockDriftSecondsMax) return null;
  return [
    `The clock of this machine is ${seconds} seconds behind the chain. If the clock is wrong, correct it: until then, its validators may be unable to vote.`,
    `If it is right, the chain's time stands still until ${new Date(1000 * head.timestampSeconds).toISOString()}, and cannot be set back.`,
    'Earlier deadlines have passed, and later ones wait, so unconfirmed sales stay unpaid.',
    'If that is too long, restore the network from a backup made before the wrong block.',
  ].join(' ');
}
