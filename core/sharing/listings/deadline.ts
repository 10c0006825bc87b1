/** A feed can promise to record each period within some time after its end (docs/spec/deadlines.md). Only the times of blocks count. */
import { type Cadence, DAY_SECONDS, periodRange } from './periods.ts';

/** The least time that a closed period has for its upload and its record. */
export const RECORDING_SECONDS = 600;
export const RECORD_WITHIN_SECONDS_MAX = 7 * DAY_SECONDS;

export interface DeadlinePromise {
  readonly cadence: Cadence;
  readonly recordWithinSeconds?: number | undefined;
}

/** Returns Infinity for a feed without a deadline. */
export function deadlineMs({ cadence, recordWithinSeconds = Infinity }: DeadlinePromise, period: number): number {
  return periodRange(cadence, period).toMs + 1000 * recordWithinSeconds;
}

/** O11, B16: whether a record in a block of this time keeps the promise. Null stands for no record. */
export function isInTime(promise: DeadlinePromise, period: number, blockSeconds: number | null): boolean {
  return 1000 * (blockSeconds ?? Infinity) <= deadlineMs(promise, period);
}

/** Whether a feed promises this deadline or an earlier one. */
export function recordsWithin(feed: DeadlinePromise | null, seconds = Infinity): boolean {
  return (feed?.recordWithinSeconds ?? Infinity) <= seconds;
}
