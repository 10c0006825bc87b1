/** Waits for another person's transaction. Two people may use different validators, and one of these may lag behind. */
import { setTimeout as delay } from 'node:timers/promises';

const POLL_MS = 200;
const POLLS_MAX = 150;

/** Reads until the value exists and is current. After 30 seconds it returns the last value read. */
export async function whenVisible<Value>(read: () => Promise<Value | null>, isCurrent = (_: Value) => true): Promise<Value | null> {
  for (let poll = 1; ; poll++) {
    const value = await read();
    if ((value !== null && isCurrent(value)) || poll === POLLS_MAX) return value;
    await delay(POLL_MS);
  }
}
