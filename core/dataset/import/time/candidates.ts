/**
 * Chooses which column of an imported file gives the time of measurement, if several columns hold times. Others, such as the time of the
 * export, are ranked lower by their names and values. The user is asked if a plausible alternative (a "rival") remains.
 */
import { say, verbatim } from '../../../base/sentence.ts';
import { columnId, nameOf } from '../decisions.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Plan, type Question, type TimePlan } from '../plan.ts';
import { TimeReader } from './reader.ts';

/** Patterns for the names of columns that say when the file was made, when a value peaked, or which period was queried. */
const exportTimeName = /export|download|print|generat|extract|abgerufen|выгруз|导出|出力|ダウンロード/i;
const peakTimeName =
  /(?<![a-z])(max|min|maximum|minimum|peak|sunrise|sunset)(?![a-z])|_TM[xn]|最[高低大小深]|最后|최[고저대소]|^_(start|stop)$/i;
/** These columns say when a database handled the row. They are the time of the row only if no other column varies. */
const databaseTimeName =
  /creat|updat|modif|import|insert|receiv|upload|process|ingest|sync|publish|calibrat|install|erstellt|geändert|更新/i;
const endName = /(?<![a-z])(end|ende|stop|until|bis)(?![a-z])|end(time|date|zeit)/i;
const plainTime = /^(date.?)?time.?(stamp)?$|^zeit(stempel|punkt)?$/i;

/** Returns 0 for a name that may be the time of a measurement. A higher number makes that less likely. */
export function timeNamePenalty(name: string): number {
  if (exportTimeName.test(name) || peakTimeName.test(name)) return 3;
  return databaseTimeName.test(name) ? 1 : 0;
}

/** A column of dates in the sample. */
interface Candidate {
  readonly column: number;
  readonly name: string;
  /** Whether the column, or its neighbour, has times of day. */
  readonly isTimed: boolean;
  /** The number of filled cells, and the number of distinct times. */
  readonly rows: number;
  readonly distinct: number;
}

export function likeliestTime(candidates: readonly Candidate[]): number | undefined {
  const most = Math.max(...candidates.map(({ rows }) => rows));
  // A constant date describes the whole file, and a date in a few rows describes an event.
  const rank = ({ name, rows, distinct }: Candidate) => timeNamePenalty(name) + (distinct > 1 ? 0 : 2) + (rows * 2 < most ? 1 : 0);
  const least = Math.min(...candidates.map(rank));
  const best = candidates.filter((candidate) => rank(candidate) === least);
  const first = best[0];
  const timed = best.find(({ isTimed }) => isTimed);
  if (first === undefined || timed === undefined) return first?.column;
  // Prefer the first column, even without a time of day, if it has at least as many distinct values as the column with times.
  // The exception is a column that is plainly named `time` or `timestamp`.
  return first.distinct >= timed.distinct && !plainTime.test(timed.name) ? first.column : timed.column;
}

export function timeTitle({ layout }: Plan, { parts }: TimePlan): string {
  return parts.map(({ column }) => nameOf(layout, column)).join(', ');
}

export function timeQuestions(plan: Plan, options: ImportOptions): Question[] {
  const { time, layout, rivals } = plan;
  if (time === null || options.time !== undefined) return [];
  const alternatives = rivals.filter((rival) => !peakTimeName.test(timeTitle(plan, rival)) && !isSameTime(plan, time, rival));
  if (alternatives.length === 0 && !exportTimeName.test(timeTitle(plan, time))) return [];
  const times = [time, ...alternatives];
  const choices = times.map((each) => {
    const cells = (row: readonly string[]) => each.parts.map(({ column }) => row[column] ?? '').join(' ');
    return verbatim(`${timeTitle(plan, each)} (${layout.sample.map(cells).find((text) => text.trim() !== '')})`);
  });
  const about = say`Which column says when the values of a row were measured?`;
  const answers = times.map(({ parts }) => ({ time: parts.map(({ column }) => columnId(column)) }));
  const isSecondary = (title: string) => timeNamePenalty(title) > 0 || endName.test(title);
  const isSure = times.every((each) => isSecondary(timeTitle(plan, each)) === (each !== time));
  return [(isSure ? assume : ask)(['time-column'], about, [...choices, say`no column`], [...answers, { time: [] }])];
}

/** Returns whether a column only repeats the time of the row: in another zone or notation, as its date, or as the end of its interval. */
function isSameTime({ layout, mark }: Plan, time: TimePlan, rival: TimePlan): boolean {
  const own = new TimeReader(time, mark);
  const other = new TimeReader(rival, mark);
  const pairs = layout.sample.flatMap((cells) =>
    own.read(cells) === 'time' && other.read(cells) === 'time' ? [[own.seconds, other.seconds] as const] : [],
  );
  if (pairs.every(([mine, its]) => Math.floor(mine / 86_400) * 86_400 === its)) return pairs.length > 0;
  if (pairs.length > 1 && pairs.slice(1).every(([mine], before) => mine === pairs[before]?.[1])) return true;
  const shifts = [...new Set(pairs.map(([mine, its]) => its - mine))];
  const hasClock = pairs.some(([mine]) => mine % 86_400 !== 0);
  return hasClock && shifts.length <= 2 && shifts.every((shift) => shift % 900 === 0 && Math.abs(shift) <= 14 * 3600);
}
