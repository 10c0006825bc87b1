/** Prints the health of a source, a feed or a subscription. */
import { english } from '../base/sentence.ts';
import type { HealthView } from '../operations/health.ts';
import { formatMs } from './output.ts';

export function describeHealth({ state, sinceMs, cause, why, remedy }: HealthView): string {
  const since = sinceMs === null ? '' : ` since ${formatMs(sinceMs)}`;
  if (cause === 'flowing') return `${state}${since}`;
  return [
    `${cause === 'waiting' || cause === 'unknown' ? cause : state}${since}.`,
    english(why),
    ...(remedy === null ? [] : [english(remedy)]),
  ].join(' ');
}
