/** Compares block timestamps with the local clock. */
import type { Clock } from '../base/ports.ts';
import type { BlockHeader } from './block.ts';
import { clockDriftSecondsMax } from './limits.ts';

/** Returns how many seconds a block's timestamp is ahead of the clock. The result is negative if the timestamp is in the past. */
export function secondsAhead({ timestampSeconds }: Pick<BlockHeader, 'timestampSeconds'>, clock: Clock): number {
  return timestampSeconds - Math.floor(clock.nowMs() / 1000);
}

/** Returns a warning if the timestamp of the last final block is too far ahead of the local clock. Otherwise returns null. */
export function clockComplaint(head: Pick<BlockHeader, 'timestampSeconds'>, clock: Clock): string | null {
  const seconds = secondsAhead(head, clock);
  if (seconds <= clockDriftSecondsMax) return null;
  return `The clock of this machine is ${seconds} seconds behind the chain. If the clock is wrong, correct it. Otherwise you need not do anything. The chain keeps running, and deadlines wait until the clock has caught up.`;
}
