/**
 * Finds the rows that a logger wrote while its clock was wrong, for example after a power cut had reset it to 1970.
 * The times are grouped into *eras*, which lie more than a year apart. Distance alone proves nothing, because a file may hold two campaigns.
 * An era counts as wrong only with a second sign: a default date of a clock, a step backwards, or a date in the future.
 * Rows that fill a hole in the other times with an earlier date are an era of their own, even if they lie closer.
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
import { UNIX_PATTERN } from './patterns.ts';
import { daysSince1970, isoTime, type Moment } from './times.ts';
import { FUTURE } from './unix-times.ts';

/** `nowSeconds` is the time of the import. It is no choice of the owner, so no preset stores it. */
export type DatedOptions = ImportOptions & { readonly nowSeconds?: number };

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

/** Whether a time lies in the first `seconds` of a year, in UTC or in the plan's zone. */
function isNewYear(time: number, { zone }: Plan, seconds: number, year = new Date((time + DAY_SECONDS) * 1000).getUTCFullYear()): boolean {
  const since = time - daysSince1970(year, 1, 1) * DAY_SECONDS;
  return [since, since + (zone?.offsetAt(time) ?? 0)].some((each) => each >= 0 && each <= seconds);
}

/**
 * Returns the rows that lie over a day before the first row, and then the others, if the others leave a hole for them.
 * Files that are joined out of order leave no hole, or one that fits only by chance.
 */
async function insetEras(source: RowSource, plan: Plan): Promise<readonly Era[] | undefined> {
  const [early, others] = [0, 1].map(() => ({ first: Infinity, last: -Infinity, rows: 0 })) as [Era, Era];
  let hole = 0;
  let previous = others;
  await eachFileRow(source, plan, (_cells, _line, time) => {
    if (time === null) return;
    const era = others.rows > 0 && time.seconds < others.first - DAY_SECONDS ? early : others;
    if (era === others && previous === early) hole = Math.max(hole, time.seconds - others.last);
    era.first = Math.min(era.first, time.seconds);
    era.last = Math.max(era.last, time.seconds);
    era.rows++;
    previous = era;
  });
  const length = early.last - early.first;
  // The day on which a logger's program was built, unlike the file of a day, does not begin at a quarter of an hour.
  const fitsExactly = early.first % 900 !== 0 && (hole - length) * (early.rows - 1) <= 4 * length && length > 0;
  const isApart = early.rows > 0 && others.first - early.last > DAY_SECONDS;
  return isApart && hole > length && (fitsExactly || isNewYear(early.first, plan, 600)) ? [early, others] : undefined;
}

/** Returns the range of the real times, unless all times are real. The file is read again only if it has more than one era. */
export async function clockResetsOf(
  source: RowSource,
  { plan, pass }: Checked,
  { outliers, timePattern, nowSeconds = FUTURE }: DatedOptions,
) {
  const none = { realTimes: undefined, decisions: [] as LocalizedText[], questions: [] as Question[] };
  const { earliest, latest, count, gap } = pass.times;
  if (plan.time === null || isElapsed(plan.time) || earliest === null || latest === null) return none;
  const name = nameOf(plan.layout, plan.time.parts[0]?.column ?? 0);
  const chosen = outliers?.[name];
  if (chosen === 'reading') return none;
  const steps = timelines(pass).flatMap(({ reversals }) => reversals.first);
  const inset = gap <= YEAR && steps.some(({ from, to }) => from - to > DAY_SECONDS) ? await insetEras(source, plan) : undefined;
  const whole = { first: earliest.seconds, last: latest.seconds, rows: count };
  const eras = inset ?? (gap > YEAR ? await periodsOf(source, plan, YEAR) : [whole]);
  const isDefault = (era: Era) => DEFAULT_YEARS.some((year) => startsIn(year, era));
  const [main] = eras.filter((era) => !isDefault(era) && era.first < FUTURE).toSorted((left, right) => right.rows - left.rows);
  const isOutOfOrder = ({ first, last }: Era) =>
    steps.some(({ from, to }) => (from >= first && from <= last) !== (to >= first && to <= last));
  const isWrong = (era: Era) => {
    // Without other times, only a clock that was never set is plain: it writes several rows a day from the first day of 1970 or 1900.
    if (main === undefined) return era.rows > 2 + (era.last - era.first) / DAY_SECONDS && [1900, 1970].some((year) => startsIn(year, era));
    // Yearly figures lie far apart anyway.
    const isFar = Math.abs(era.first - main.first) * (main.rows - 1) > 100 * (main.last - main.first);
    const isJanuary = startsIn(new Date((era.first + 3 * DAY_SECONDS) * 1000).getUTCFullYear(), era);
    const isRare = era.rows <= Math.max(1, count * RARE_FRACTION);
    return isFar && (isDefault(era) || era.first >= FUTURE || (isOutOfOrder(era) && (isJanuary || isRare)));
  };
  // A clock that is set back and stays there, or that begins with the first minute of a year, may also be a second campaign.
  const isSuspect = ({ first, last, rows }: Era) => {
    const isSetBack = steps.some(({ from, to }) => to >= first && to <= last && (from - last) * (rows - 1) > 100 * (last - first));
    const isFresh = /-01-01T00:00/.test(isoTime({ seconds: first, nanos: 0 }, pass.offset)) && last - first < MONTH;
    return last > first && last !== eras.at(-1)?.last && (isSetBack || isFresh);
  };
  // Hourly or slower figures may well begin with the year 2000.
  const isDense = timelines(pass).some((own) => own.count - own.repeated > 2 + (whole.last - whole.first) / 3000);
  const isUnset = isDense && DEFAULT_YEARS.some((year) => isNewYear(whole.first, plan, 60, year));
  // Numbers that count from another year than 1970 give Unix times that are decades too early.
  const isUnix = plan.time.parts[0]?.part === 'epoch' && timePattern !== UNIX_PATTERN;
  const isDoubtful = (era: Era) =>
    era === inset?.[0] || (era === whole && isUnset) || era.last > nowSeconds + YEAR || (isUnix && era.last < Date.UTC(2000, 0) / 1000);
  const isPlain = eras.some(isWrong);
  const real = eras.filter((era) => !isDoubtful(era) && !(isPlain ? isWrong(era) : isSuspect(era)));
  const realTimes = [(real[0]?.first ?? 0) - 1, (real.at(-1)?.last ?? -1) + 1] as const;
  const wrong = eras.filter(({ first }) => first <= realTimes[0] || first >= realTimes[1] || real.length === 0);
  if (wrong[0] === undefined) return none;
  const rows = wrong.reduce((sum, era) => sum + era.rows, 0);
  // Of a log that runs into the future, only the end shows the doubt.
  const runsAhead = wrong[0].first <= nowSeconds + YEAR && wrong[0].last > nowSeconds + YEAR;
  const example = isoTime({ seconds: runsAhead ? wrong[0].last : wrong[0].first, nanos: 0 }, pass.offset);
  const decisions: LocalizedText[] = [say`Times such as ${example} count as missing (rows: ${rows}).`];
  const about = say`Is ${example} in "${name}" a real time? The clock of the logger seems to have been wrong (rows like it: ${rows}).`;
  // Many rows without a time are a loss, and they may be an earlier campaign.
  const isSure = isPlain && rows * 2 < count && wrong.every((era) => isWrong(era) && era.last - era.first < MONTH);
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
