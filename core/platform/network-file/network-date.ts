/**
 * Compares the date with the network's after a boot without a clock battery (docs/spec/background-work.md). The date may be right although no step
 * of the clock shows that, because a virtual machine's host or a time service has set it before this program started.
 */

import { isAppError } from '../../base/app-error.ts';
import { DATE_WAIT_MS } from '../../base/clock-jump.ts';
import { type Clock, steadyMs } from '../../base/ports.ts';
import { clockDriftSecondsMax } from '../../ledger/limits.ts';
import type { ValidatorStatus } from '../chain/validators/validator-client.ts';
import { askAll } from '../http/connection/several-hosts.ts';
import { signatureWindowMs } from '../http/request-signature.ts';
import { chainNodesOf, type Network } from '../rules/network/network-file.ts';
import { validatorAt } from './validator-survey.ts';

/** Whether a validator's clock agrees with ours. Returns false if no validator answers. */
export async function networkConfirmsDate(network: Network, clock: Clock, signal?: AbortSignal): Promise<boolean> {
  // An external chain has no validators that we could ask.
  if (network.chain.genesisHash === null) return false;
  const outcomes = await askAll(chainNodesOf(network), async (url, late) => {
    const status = await validatorAt(network, url, signal ? AbortSignal.any([signal, late]) : late).status();
    return confirmsDate(status, clock);
  });
  for (const outcome of outcomes) if (outcome.status === 'rejected' && !isAppError(outcome.reason)) throw outcome.reason;
  return outcomes.some((outcome) => outcome.status === 'fulfilled' && outcome.value);
}

function confirmsDate({ nowMs, isDateUnset }: ValidatorStatus, clock: Clock): boolean {
  // Such a validator may run on this computer, or may have lost its date in the same power cut.
  if (isDateUnset) return false;
  // While sources wait for the date, a step of the clock still corrects their readings, so even a small difference is worth the wait.
  const toleranceMs = steadyMs(clock) < DATE_WAIT_MS ? 1000 * clockDriftSecondsMax : signatureWindowMs;
  return Math.abs(nowMs - clock.nowMs()) <= toleranceMs;
}
