/** Lets a call cancel its ceremony step, and reports the step's progress to the window's list of tasks. */
import type { CeremonyWatch } from '../../core/sharing/ceremony.ts';
import type { CallContext } from '../link.ts';

export function ceremonyWatch({ signal, onProgress }: CallContext, stopping: AbortSignal): CeremonyWatch {
  return {
    signal: AbortSignal.any([signal, stopping]),
    onProgress: (detail, fraction) => onProgress({ step: 'ceremony', fraction, detail }),
  };
}
