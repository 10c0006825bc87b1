/**
 * Handles time zone names with several meanings, such as `BST` (Britain or Bangladesh). A dataset or a preset, which is a saved set of
 * import options, may contain such a name. The name is still accepted, but the owner gets a question or a note that says how it is read.
 */

import { type Sentence, say, verbatim } from '../../../base/sentence.ts';
import { UNKNOWN_ZONE } from '../../table/exported.ts';
import { readZone } from '../../typed/zones.ts';
import { ask, type Question } from '../plan.ts';
import { Zone } from './zones.ts';

/** Returns the zones that the name could stand for. The first is the one that applies. Returns none if the name has one meaning. */
function meaningsOf(name: string): string[] {
  const zone = Zone.named(name);
  const read = readZone(name);
  return zone === null || read.ok || read.problem !== 'ambiguous' ? [] : [...new Set([zone.place, ...read.suggestions])];
}

/** Returns a question for the owner if the zone's name has several meanings. Until the owner answers, the import uses the first meaning. */
export function zoneQuestions({ name }: Zone): Question[] {
  const meanings = meaningsOf(name);
  if (meanings.length === 0) return [];
  const zones = meanings.length > 1 ? meanings : [...meanings, 'UTC'];
  const answers = zones.map((zone) => ({ zone }));
  const about = say`The time zone "${name}" has more than one meaning. In which zone are the times?`;
  return [ask(['chosen-zone', name], about, zones.map(verbatim), answers)];
}

export function skippedHourNote(rows: number): Sentence {
  return say`Clocks skip an hour when summer time begins. Number of rows in that hour: ${rows}. If the logger does not use summer time, choose an offset such as +01:00.`;
}

/** Says how the times of a dataset were read, if its zone is unknown, or if the zone's name has several meanings. */
export function zoneNote(name: string | undefined): Sentence | null {
  if (name === UNKNOWN_ZONE) return say`The time zone is unknown, so the times are as they were written in the imported file.`;
  const [appliedZone] = meaningsOf(name ?? 'UTC');
  if (name === undefined || appliedZone === undefined) return null;
  return say`The time zone "${name}" was read as ${appliedZone}. If the readings come from another zone, their times are wrong.`;
}
