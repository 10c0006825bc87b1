/**
 * Finds the rows that a logger wrote while its clock was wrong, for example after a power cut had reset it to 1970.
 * The times are grouped into *eras*, which lie more than a year apart. Distance alone proves nothing, because a file may hold two campaigns.
 * An era counts as wrong only with a second sign: a default date of a clock, a step backwards, or a date in the future.
 */

import { DAY_SECONDS } from '../../../base/durations.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { nameOf } from '../decisions.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Plan, type Question, type RowSource } from '../plan.ts';
import type { Checked } from '../recipe.ts';
import { eachFileRow } from '../rows/rows.ts';
import { timelines } from './backward-steps.ts';
import { isElapsed } from './columns.ts';
import { daysSince1970, isoTime, type Moment } from './times.ts';
import { FUTURE } from './unix-times.ts';

interface Era {
  first: number;
  last: number;
  rows: number;
}

const YEAR = 366 * DAY_SECONDS;
const MONTH = 31 * DAY_SECONDS;
const DEFAULT_YEARS = [1900, 1904, 1970, 1980, 1990, 2000, 2001];
const RARE_FRACTION = 0.05;
const SLOTS_MAX = 100_000;

/** Whether an era lies in the year that begins at a clock's default date. A zone, or a spreadsheet's day 0, moves that date a little. */
function startsIn(year: number, { first, last }: Era): boolean {
  const newYear = daysSince1970(year, 1, 1) * DAY_SECONDS;
  return first >= newYear - 3 * DAY_SECONDS && first < newYear + (year <= 1970 ? YEAR : MONTH) && last < newYear + YEAR;
}

/** Returns the range of the real times, unless all times are real. The file is read again only if it has more than one era. */
export async function clockResetsOf(source: RowSource, { plan, pass }: Checked, { outliers }: ImportOptions) {
  const none = { realTimes: undefined, decisions: [] as LocalizedText[], questions: [] as Question[] };
  const { earliest, latest, count, gap } = pass.times;
  if (plan.time === null || isElapsed(plan.time) || earliest === null || latest === null) return none;
  const name = nameOf(plan.layout, plan.time.parts[0]?.column ?? 0);
  const chosen = outliers?.[name];
  if (chosen === 'reading') return none;
  const eras = gap > YEAR ? await periodsOf(source, plan, YEAR) : [{ first: earliest.seconds, last: latest.seconds, rows: count }];
  const isDefault = (era: Era) => DEFAULT_YEARS.some((year) => startsIn(year, era));
  const [main] = eras.filter((era) => !isDefault(era) && era.first < FUTURE).toSorted((left, right) => right.rows - left.rows);
  const steps = timelines(pass).flatMap(({ reversals }) => reversals.first);
  const isOutOfOrder = ({ first, last }: Era) =>
    steps.some(({ from, to }) => (from >= first && from <= last) !== (to >= first && to <= last));
  const isWrong = (era: Era) => {
    // Without other times, only a clock that was never set is plain: it writes several rows a day from the first day of 1970 or 1900.
    if (main === undefined) return era.rows > 2 + (era.last - era.first) / DAY_SECONDS && [1900, 1970].some((year) => startsIn(year, era));
    // Yearly figures lie far apart anyway.
    const isFar = Math.abs(era.first - main.first) * (main.rows - 1) > 100 * (main.last - main.first);
    const isNewYear = startsIn(new Date((era.first + 3 * DAY_SECONDS) * 1000).getUTCFullYear(), era);
    const isRare = era.rows <= Math.max(1, count * RARE_FRACTION);
    return isFar && (isDefault(era) || era.first >= FUTURE || (isOutOfOrder(era) && (isNewYear || isRare)));
  };
  // A clock that is set back and stays there, or that begins with the first minute of a year, may also be a second campaign.
  const isSuspect = ({ first, last, rows }: Era) => {
    const isSetBack = steps.some(({ from, to }) => to >= first && to <= last && (from - last) * (rows - 1) > 100 * (last - first));
    const isFresh = /-01-01T00:00/.test(isoTime({ seconds: first, nanos: 0 }, pass.offset)) && last - first < MONTH;
    return last > first && last !== eras.at(-1)?.last && (isSetBack || isFresh);
  };
  const isPlain = eras.some(isWrong);
  const real = eras.filter((era) => !(isPlain ? isWrong(era) : isSuspect(era)));
  const realTimes = [(real[0]?.first ?? 0) - 1, (real.at(-1)?.last ?? -1) + 1] as const;
  const wrong = eras.filter(({ first }) => first <= realTimes[0] || first >= realTimes[1] || real.length === 0);
  if (wrong[0] === undefined) return none;
  const rows = wrong.reduce((sum, era) => sum + era.rows, 0);
  const example = isoTime({ seconds: wrong[0].first, nanos: 0 }, pass.offset);
  const decisions: LocalizedText[] = [say`Times such as ${example} count as missing (rows: ${rows}).`];
  const about = say`Is ${example} in "${name}" a real time? The clock of the logger seems to have been wrong (rows like it: ${rows}).`;
  // Many rows without a time are a loss, and they may be an earlier campaign.
  const isSure = isPlain && rows * 2 < count && wrong.every((era) => era.last - era.first < MONTH);
  const answers = (['missing', 'reading'] as const).map((choice) => ({ outliers: { [name]: choice } }));
  const question = (isSure ? assume : ask)(['clock-reset', name], about, [say`missing`, say`a real time`], answers);
  return { realTimes, decisions, questions: chosen === undefined ? [question] : [] };
}

/** Returns the periods between the pauses of more than `pause` seconds, in order. Returns none if there are too many. */
export async function periodsOf(source: RowSource, plan: Plan, pause: number, visit?: (time: Moment) => void): Promise<readonly Era[]> {
  // A longer pause cannot lie within a slot of this length, so this works for rows in any order.
  const slots = new Map<number, Era>();
  await eachFileRow(source, plan, (_cells, _line, time) => {
    if (time === null || slots.size > SLOTS_MAX) return;
    visit?.(time);
    const { seconds } = time;
    const slot = slots.getOrInsert(Math.floor(seconds / pause), { first: seconds, last: seconds, rows: 0 });
    slot.first = Math.min(slot.first, seconds);
    slot.last = Math.max(slot.last, seconds);
    slot.rows++;
  });
  const eras: Era[] = [];
  for (const slot of [...slots.values()].toSorted((left, right) => left.first - right.first)) {
    const before = eras.at(-1);
    if (before === undefined || slot.first - before.last > pause) eras.push(slot);
    else Object.assign(before, { last: slot.last, rows: before.rows + slot.rows });
  }
  return slots.size > SLOTS_MAX ? [] : eras;
}
