/**
 * Formats a health status as one line for the command line. The status says whether data is flowing from a machine (a source), to buyers (a
 * feed) or from an owner (a subscription). If it is not, the line gives the reason and any remedy.
 */
import { english } from '../../base/sentence.ts';
import type { HealthView } from '../../operations/health.ts';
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
