/**
 * Checks a stored dataset for units that disagree with its original file, and for time zone names with several meanings, so that the owner
 * can be warned.
 * Such datasets come from older versions of Vouchsafe, which guessed units and zones, and used a request's unit without asking.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import { zoneNote } from '../import/time/doubtful-zone.ts';
import type { Column } from '../table/table.ts';
import { unitForPeople } from './for-people.ts';
import { isConverted, isSameUnit, readUnit, unambiguousSpelling } from './spelling.ts';
import { unitInName, withoutFraction } from './titles.ts';

/** The value of `recorded` in a finding about the time column. `inFile` is then the name of the zone. */
const ZONE = '{zone}';

export interface MisreadUnit {
  readonly title: string;
  readonly recorded: string;
  /** The file's spelling of the unit. */
  readonly inFile: string;
}

/** @param stated returns the spellings of a column's unit in the original file, as far as that file can be read */
export function misreadUnits(columns: readonly Column[], stated: (title: string) => readonly string[]): MisreadUnit[] {
  return columns.flatMap(({ kind, title, unit, zone }) => {
    if (zone !== undefined && zoneNote(zone) !== null) return [{ title, recorded: ZONE, inFile: zone }];
    if (kind !== 'number' || unit === '' || unit === 's{since1970}') return [];
    const inHeader = stated(title);
    const spellings = inHeader.length > 0 ? inHeader : [unitInName(title) ?? []].flat();
    const inFile = spellings.find((spelling) => isMisread(unit, withoutFraction(spelling).unit, title));
    return inFile === undefined ? [] : [{ title, recorded: unit, inFile }];
  });
}

function isMisread(recorded: string, spelling: string, title: string): boolean {
  const right = readUnit(spelling, title).recorded;
  if (isSameUnit(recorded, right)) return false;
  // A unit that proofs do not convert is harmless if people read it correctly.
  return isConverted(recorded) || ![spelling, right].map(unitForPeople).includes(unitForPeople(recorded));
}

export function describeMisreadUnit({ title, recorded, inFile }: MisreadUnit): Sentence {
  const ofZone = recorded === ZONE ? zoneNote(inFile) : null;
  if (ofZone !== null) return ofZone;
  const { meanings } = readUnit(withoutFraction(inFile).unit, title);
  const taken = misreadNames.get(recorded) ?? unambiguousSpelling(recorded);
  if (meanings.length > 1) return say`"${title}" is recorded in ${taken}, but the file's "${inFile}" can also mean something else.`;
  if (['K', '[degR]'].includes(meanings[0] ?? '') && ['Cel', '[degF]'].includes(recorded))
    return say`"${title}" is recorded as temperatures in ${unitForPeople(recorded)}, but its name suggests differences.`;
  return say`"${title}" is recorded in ${taken}, but the file says "${inFile}".`;
}

/** These recorded codes look like the file's spelling, but proofs read them as another unit. */
const misreadNames: ReadonlyMap<string, string> = new Map([
  ['pH', 'picohenry'],
  ['V.A', 'W'],
  ['kV.A', 'kW'],
]);
