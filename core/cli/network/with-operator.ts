/**
 * Connects the command line to the *operations* with which an operator manages a network, such as `ownNetwork.fund`. Operations are the
 * named calls that the app and the commands share. This module unlocks the operator's folder, and runs them in the command's own process.
 */

import type { DocumentLock } from '../../crypto/sealed-document.ts';
import type { OperatorOperation, OperatorRequest, OperatorResponse } from '../../network/operations/operator.ts';
import { commandOptions } from '../../platform/hosting/link.ts';
import type { ProgressView } from '../../platform/operations/shapes.ts';
import { openOperatorProgram } from '../../program/operator/program.ts';
import { type HomeOptions, lockOf } from '../homes/unlock.ts';
import { printMessage } from '../output/output.ts';

type Call = <Name extends OperatorOperation, Progress = ProgressView>(
  name: Name,
  request: OperatorRequest<Name>,
  caller?: { onProgress(progress: Progress): void },
) => Promise<OperatorResponse<Name>>;

/** Runs `work` with a function that calls operations, and closes the operator's program afterwards, even on failure. */
export async function withOperator<Result>(
  options: HomeOptions & { readonly lock?: DocumentLock },
  work: (call: Call) => Promise<Result>,
  signal = new AbortController().signal,
): Promise<Result> {
  const { home } = options;
  const network = async () => (await import('../../program/operator/as-operator.ts')).latestNetwork(home);
  const lock = options.lock ?? (await lockOf(options));
  const { handlers, operator } = openOperatorProgram({ home, lock, signal, peer: null, network, log: printMessage });
  const call: Call = (name, request, caller) =>
    handlers[name](request, { signal, ...commandOptions, onProgress: (progress) => caller?.onProgress(progress as never) }) as never;
  return work(call).finally(() => operator.close());
}
