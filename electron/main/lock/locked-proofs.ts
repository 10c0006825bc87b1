/**
 * Continues computing proofs while the app is locked. Locking stops the vaults, which are the processes that hold the profiles' keys.
 * Each vault therefore first passes its unfinished proofs to the data process (core/program/table-worker/readings-left.ts).
 * The data process is stopped after the last proof.
 */

import { english } from '../../../core/base/sentence.ts';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import { unlessAborted } from '../../../core/platform/system/polling.ts';
import { responseTimeout } from '../../../core/platform/system/timeout.ts';
import type { MainPorts } from '../main-ports.ts';

/** How long locking waits for the vaults to hand over their proofs. */
const ASK_MS = 3000;
const dataId = 'data';

type Ports = Pick<MainPorts, 'services' | 'log'>;

/** Asks every running vault to hand over its pending proofs. Returns true if at least one vault handed over a proof. */
export async function leaveProofs({ services }: Ports): Promise<boolean> {
  const vaults = services.views().filter(({ kind, state }) => kind === 'vault' && state === 'running');
  const signal = responseTimeout(ASK_MS);
  const responses = await Promise.all(
    vaults.map(({ id }) =>
      // A vault that does not answer is stopped anyway. Its proofs resume after the unlock.
      unlessAborted(services.call<{ readonly left: boolean }>(id, 'leaveReadings', {}, { signal }), signal).catch(() => ({ left: false })),
    ),
  );
  return responses.some(({ left }) => left);
}

/** Stops the data process and the prover after the last proof, unless the user has unlocked meanwhile. */
export async function stopAfterProofs(ports: Ports, isLocked: () => boolean): Promise<void> {
  await askData(ports, 'readings.ended');
  if (isLocked()) await ports.services.stopKinds(['data', 'prover']);
}

/** Tells the data process to stop proving. Call this after unlocking, because the vaults then resume the remaining proofs. */
export async function takeBackProofs(ports: Ports): Promise<void> {
  await askData(ports, 'readings.stop');
}

/** Never throws, because a failure here must not prevent locking or unlocking. */
async function askData({ services, log }: Ports, method: 'readings.ended' | 'readings.stop'): Promise<void> {
  if (services.stateOf(dataId) !== 'running') return;
  await services.call(dataId, method, {}).catch((error: unknown) => log(`${method}: ${english(viewOfError(error).what)}`));
}
