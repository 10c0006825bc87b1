/**
 * A feed sells a machine's readings period by period.
 * Its owner can promise to record each period on the chain within a fixed time after the period ends.
 * This file computes and checks that deadline. Only block timestamps count, and not the clocks of the parties (docs/spec/feeds.md).
 */

import { DAY_SECONDS } from '../../../base/durations.ts';
import { type Cadence, periodRange } from '../../periods/rules/periods.ts';

/** The minimum time that an owner has to upload a finished period and record it on the chain. */
export const RECORDING_SECONDS = 600;
export const RECORD_WITHIN_SECONDS_MAX = 7 * DAY_SECONDS;

export interface DeadlinePromise {
  readonly cadence: Cadence;
  readonly recordWithinSeconds?: number | undefined;
}

/** Returns when a period must be recorded, in Unix milliseconds, or Infinity if the feed has no deadline. */
export function deadlineMs({ cadence, recordWithinSeconds = Infinity }: DeadlinePromise, period: number): number {
  return periodRange(cadence, period).toMs + 1000 * recordWithinSeconds;
}

/**
 * Whether a period that was recorded at `blockSeconds` has met its deadline (rules O11 and B16).
 * Null means that the period is not recorded.
 */
export function isInTime(promise: DeadlinePromise, period: number, blockSeconds: number | null): boolean {
  return 1000 * (blockSeconds ?? Infinity) <= deadlineMs(promise, period);
}

/** Whether a feed promises this deadline or an earlier one. */
export function recordsWithin(feed: DeadlinePromise | null, seconds = Infinity): boolean {
  return (feed?.recordWithinSeconds ?? Infinity) <= seconds;
}
