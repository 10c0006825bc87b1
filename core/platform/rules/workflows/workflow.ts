/**
 * Runs a long process, such as publishing a dataset or buying an offer, as a state machine that survives crashes.
 * The workflow's progress is a stored record (`Work`).
 * Each state names the party that must act next, and has a *step*, the function that tries to reach the next state.
 * Invariant: the record is saved before the next step begins. Every step is idempotent, so it can be repeated after a crash.
 */
import { isAppError } from '../../../base/app-error.ts';

/**
 * The party that must act before a workflow can leave a state.
 * `consumer` is the buyer, `proxies` are the storage nodes, and `pkg` is the key service.
 */
export type Party = 'me' | 'owner' | 'consumer' | 'proxies' | 'pkg' | 'nobody';

/** One state of a machine. `Current` is the record in that state. */
interface Stage<Current, Work> {
  readonly waitsFor: Party;
  /** Returns the updated record, or undefined if the workflow must wait. Final states have no step. */
  readonly step?: (work: Current) => Promise<Work | undefined>;
}

/** A state machine. The `state` field of the workflow's record selects the current entry of `stages`. */
export interface Machine<Work extends { readonly state: string }> {
  readonly stages: { readonly [State in Work['state']]: Stage<Work & { readonly state: State }, Work> };
  /** Writes the workflow's record to disk. */
  readonly save: (work: Work) => Promise<void>;
}

/** Runs steps until the workflow ends or must wait for a party. Saves the record after every step, and returns the last record. */
export async function advance<Work extends { readonly state: string }>(
  machine: Machine<Work>,
  work: NoInfer<Work>,
  options: { signal?: AbortSignal; onState?: (work: Work) => void } = {},
): Promise<Work> {
  let current = work;
  for (;;) {
    options.signal?.throwIfAborted();
    const stage = machine.stages[current.state as Work['state']] as Stage<Work, Work>;
    const next = await stage.step?.(current);
    if (next === undefined) return current;
    await machine.save(next);
    current = next;
    options.onState?.(current);
  }
}

/**
 * Calls `send` to submit a signed message to a contract. Any account may submit such a message, so another account may be faster.
 * The contract then rejects our transaction. If `isDone` confirms that the message has taken effect, this function returns undefined.
 * Throwing in that case would block the workflow, and the owner could lose the deposit.
 */
export async function submitOrAcceptDone<Sent>(isDone: () => Promise<boolean>, send: () => Promise<Sent>): Promise<Sent | undefined> {
  try {
    return await send();
  } catch (error) {
    if (!isAppError(error, 'CHAIN_TRANSACTION_REJECTED') || !(await isDone())) throw error;
    return undefined;
  }
}
