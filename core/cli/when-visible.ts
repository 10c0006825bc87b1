/**
 * Waits until another person's transaction is visible.
 * The wait is needed because two people may use different validators, and one validator may lag behind the other.
 */
import { setTimeout as delay } from 'node:timers/promises';

const POLL_MS = 200;
const POLLS_MAX = 150;

/** Polls `read` until it returns a non-null value that satisfies `isCurrent`. After 30 seconds, returns the last value read. */
export async function whenVisible<Value>(read: () => Promise<Value | null>, isCurrent = (_: Value) => true): Promise<Value | null> {
  for (let poll = 1; ; poll++) {
    const value = await read();
    if ((value !== null && isCurrent(value)) || poll === POLLS_MAX) return value;
    await delay(POLL_MS);
  }
}
