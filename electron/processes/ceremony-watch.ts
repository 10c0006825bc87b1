/** Passes a call's cancellation to a ceremony, and the ceremony's progress to the tasks drawer. */
import type { CeremonyWatch } from '../../core/sharing/ceremony.ts';
import type { CallContext } from '../link.ts';

export function ceremonyWatch({ signal, onProgress }: CallContext, stopping: AbortSignal): CeremonyWatch {
  return {
    signal: AbortSignal.any([signal, stopping]),
    onProgress: (detail, fraction) => onProgress({ step: 'ceremony', fraction, detail }),
  };
}
