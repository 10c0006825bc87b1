/**
 * Lets purchases finish while the app is locked. Without its check and complaint, a purchase pays the owner even for bad data.
 * The processes that have such a purchase therefore stop later than the window locks.
 */

import { DAY_MS } from '../../../core/base/durations.ts';
import { english } from '../../../core/base/sentence.ts';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import { unlessAborted } from '../../../core/platform/system/polling.ts';
import { responseTimeout } from '../../../core/platform/system/timeout.ts';
import type { Services } from '../services/supervisor.ts';
import type { Lock } from './lock.ts';

const ASK_MS = 10_000;
const POLL_MS = 5000;
/** A complaint is due within three days, so the keys need not stay in memory for longer. */
const WAIT_MS_MAX = 3 * DAY_MS;

type Buyers = Pick<Services, 'views' | 'call'>;

interface Ports {
  readonly services: Buyers;
  readonly lock: Pick<Lock, 'state' | 'ifLocked'>;
  wait(ms: number): Promise<void>;
  log(line: string): void;
}

/** Asks the running processes of these kinds. One that fails or hangs counts as none, because it must not prevent locking or quitting. */
export async function countUnsafePurchases(services: Buyers, kinds: readonly string[], timeoutMs = ASK_MS): Promise<number> {
  const running = services.views().filter(({ kind, state }) => kinds.includes(kind) && state === 'running');
  const signal = responseTimeout(timeoutMs);
  const ask = (id: string) => unlessAborted(services.call<number>(id, 'unsafePurchases', {}), signal);
  const answers = await Promise.allSettled(running.map(({ id }) => ask(id)));
  return answers.reduce((sum, answer) => sum + (answer.status === 'fulfilled' ? answer.value : 0), 0);
}

/**
 * Runs `stop` now, unless a process of this kind has a purchase that needs its check or complaint.
 * In that case it returns at once, and runs `stop` after those purchases, if the app is still locked.
 */
export async function stopAfterPurchases(ports: Ports, kind: 'vault' | 'delegate', stop: () => Promise<void>): Promise<void> {
  const { services, lock, wait, log } = ports;
  const endMs = Date.now() + WAIT_MS_MAX;
  const mustWait = async () => lock.state === 'locked' && Date.now() < endMs && (await countUnsafePurchases(services, [kind])) > 0;
  const stopLater = async () => {
    do await wait(POLL_MS);
    while (await mustWait());
    if (lock.state === 'locked') await lock.ifLocked(stop);
  };
  if (!(await mustWait())) return stop();
  stopLater().catch((error: unknown) => log(`stopping after the purchases failed: ${english(viewOfError(error).what)}`));
}
