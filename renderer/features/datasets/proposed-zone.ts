/** Proposes the time zone for a new import whose times have none: the user's last choice, or otherwise this computer's zone. */
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { useDraft } from '../../app/drafts.tsx';

export function useLastZone() {
  return useDraft<string | null>('last zone', null);
}

/** The last choice is a draft, which expires. The newest preset with a zone then stands in for it. */
export function proposedZone(lastZone: string | null, presets: readonly Preset[]): string {
  const saved = presets.findLast(({ answers }) => answers.zone !== undefined)?.answers.zone;
  return lastZone ?? saved ?? new Intl.DateTimeFormat().resolvedOptions().timeZone;
}
