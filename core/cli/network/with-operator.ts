/** Lets a command call an operator's operations. */
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import type { OperatorOperation, OperatorRequest, OperatorResponse } from '../../operations/operator.ts';
import type { ProgressView } from '../../operations/shapes.ts';
import { openOperatorProgram } from '../../services/operator/program.ts';
import { printMessage } from '../output.ts';
import { type HomeOptions, lockOf } from '../unlock.ts';

type Call = <Name extends OperatorOperation, Progress = ProgressView>(
  name: Name,
  request: OperatorRequest<Name>,
  caller?: { onProgress(progress: Progress): void },
) => Promise<OperatorResponse<Name>>;

/** Opens the operator's program for `work`, and always closes it. */
export async function withOperator<Result>(
  options: HomeOptions & { readonly lock?: DocumentLock },
  work: (call: Call) => Promise<Result>,
  signal = new AbortController().signal,
): Promise<Result> {
  const { home } = options;
  const network = async () => (await import('../../services/operator/as-operator.ts')).latestNetwork(home);
  const lock = options.lock ?? (await lockOf(options));
  const { handlers, operator } = openOperatorProgram({ home, lock, signal, peer: null, network, log: printMessage });
  const call: Call = (name, request, caller) =>
    handlers[name](request, { signal, isCommand: true, onProgress: (progress) => caller?.onProgress(progress as never) }) as never;
  return work(call).finally(() => operator.close());
}
