/** The JSON of a health, which the commands and the log of `vouchsafe run` share. */
import { english } from '../../../../base/sentence.ts';
import type { HealthEntryView, HealthView } from '../../../../operations/health.ts';

export function healthJson({ state, sinceMs, cause, why, remedy, needsAttention }: HealthView) {
  const since = sinceMs === null ? null : new Date(sinceMs).toISOString();
  return { state, since, cause, why: english(why), remedy: remedy && english(remedy), needsAttention };
}

export function healthEntryJson({ about: { kind, id }, name, health }: HealthEntryView) {
  return { kind, id, name, ...healthJson(health) };
}
