/**
 * Detects that two files in a watched folder have conflicting readings for the same series and time, for example because they come from
 * different machines (docs/spec/sources.md). A `Stretch` summarises a file's series and time range, and its `subject` is the file's name
 * without ending and dates. The journal holds the readings that are already stored.
 */

import { fallBackTo } from '../../../../base/app-error.ts';
import { firstWhere } from '../../../../base/first-where.ts';
import { splitKeyWords } from '../../../../dataset/fields/keys.ts';
import type { Recipe } from '../../../../dataset/import/recipe.ts';
import { isDateWord } from '../../../../dataset/import/time/times.ts';
import { isSameValue, type ReadingValue, type SeriesReadings } from '../../../../dataset/readings/readings.ts';
import { type Column, eachValue } from './columns.ts';
import type { Folder } from './history.ts';
import type { Stretch } from './marks.ts';

/**
 * A row counts as overlapping if it is closer to another file's rows than this fraction of their interval.
 * A second machine's first row may come just after the first machine's last row, but sooner than the next one is due.
 */
const OVERLAP_INTERVAL_FRACTION = 0.9;
const ASSUMED_STEP_MS = 60_000;
export const MACHINE_WORD = /machine|maschine|anlage|device|station|line|linie|presse?|pumpe?|oven|ofen|motor|robot|tank/i;
/** The number in `press2` names a machine. Other numbers, as in `LOG2`, `press_2` or `press002`, may count files. */
const NUMBERED_MACHINE = new RegExp(`(?:${MACHINE_WORD.source})\\d\\d?(?!\\d)`, 'g');
const HEX_SERIAL = /(?<![a-z\d])[\da-f]{8}[\da-f-]*(?![a-z\d])/gi;

export interface Compared {
  readonly recipe: Recipe;
  readonly columns: readonly Column[];
  readonly stretch: Stretch;
}

/** Returns what the subjects of one machine's rolling logs share, which is all but their dates, times and running numbers. */
export function logNameOf(subject: string): string {
  const words = splitKeyWords(subject.replace(HEX_SERIAL, '')).filter((word) => !/^\d/.test(word) && !isDateWord(word));
  const machines = subject.toLowerCase().match(NUMBERED_MACHINE) ?? [];
  return [...words, ...machines].join('');
}

export function overlaps(own: Stretch, other: Stretch): boolean {
  if (own.fromMs < other.toMs && other.fromMs < own.toMs) return true;
  // Files with the same subject, such as those of consecutive days, may share the row at midnight. That is no overlap.
  if (own.subject === other.subject) return false;
  if (other.fromMs === other.toMs && own.fromMs === other.fromMs) return true;
  const dueMs = OVERLAP_INTERVAL_FRACTION * stepOf(other, own);
  return own.fromMs > other.fromMs - dueMs && own.toMs < other.toMs + dueMs;
}

/**
 * Returns the interval between the rows of `other`. A file with one row has no interval, so we assume one.
 * The exception is files whose names differ only in a serial number, because each of those may be complete with one row.
 */
function stepOf(other: Stretch, own: Stretch): number {
  const stemOf = ({ subject }: Stretch) => subject.replace(/[\da-f-]{8,}|\d{2,}[\d_.-]*$/gi, '');
  return other.stepMs > 0 || stemOf(other) === stemOf(own) ? other.stepMs : ASSUMED_STEP_MS;
}

/**
 * Compares a file's new values with the journal. Returns `differs` for a conflict, `repeats` if the journal already has all values, and
 * otherwise `fits`. `rivals` are the overlapping files, and must not be empty.
 */
export async function compare(
  { context, reader }: Folder,
  { recipe, columns, stretch }: Compared,
  rivals: readonly Stretch[],
): Promise<'differs' | 'repeats' | 'fits'> {
  const theirs = new Set([...new Set(rivals.map(({ series }) => series))].flat());
  const shared = stretch.series.filter((name) => theirs.has(name));
  const stepMs = Math.max(...rivals.map((rival) => stepOf(rival, stretch)));
  const fromMs = Math.max(stretch.fromMs - 2 * stepMs, Math.min(...rivals.map((rival) => rival.fromMs)));
  const toMs = Math.min(stretch.toMs + 2 * stepMs, Math.max(...rivals.map((rival) => rival.toMs)));
  const targets = shared.map((name) => context.journal.series.targetOf(name));
  const read = await reader.read(targets, fromMs, toMs + 1).catch(fallBackTo(null, 'JOURNAL_STRETCH_TOO_LARGE'));
  if (read === null) return 'differs';
  const stored = new Map(shared.map((name, index) => [name, read[index]]));
  const dueNs = BigInt(Math.floor(OVERLAP_INTERVAL_FRACTION * stepMs * 1e6));
  const counts = { same: 0, other: 0, between: 0, outside: 0 };
  await eachValue(recipe, columns, {
    onValue({ name }, time, value) {
      const readings = stored.get(name);
      if (time === null || readings === undefined) counts.outside++;
      else counts[classifyReading(readings, BigInt(time.seconds) * 1_000_000_000n + BigInt(time.nanos), value, dueNs)]++;
    },
  });
  const isOtherSubject = rivals.some(({ subject }) => subject !== stretch.subject);
  // Among files with one subject, tolerate a few rows between the stored ones.
  // They are late rows of the day before, and not another sensor.
  const betweenMax = isOtherSubject ? 0 : counts.outside;
  if (counts.other > 0 || (counts.same === 0 && counts.between > betweenMax)) return 'differs';
  return counts.same > 0 && counts.between + counts.outside === 0 ? 'repeats' : 'fits';
}

function classifyReading({ timesNs, values }: SeriesReadings, ns: bigint, value: ReadingValue, dueNs: bigint) {
  const next = firstWhere(0, timesNs.length, (index) => (timesNs[index] as bigint) >= ns);
  if (timesNs[next] === ns) return isSameValue(values[next] as ReadingValue, value) ? 'same' : 'other';
  return timesNs.length > 0 && ns > (timesNs[0] as bigint) - dueNs && ns < (timesNs.at(-1) as bigint) + dueNs ? 'between' : 'outside';
}
