/**
 * Finds the columns of an imported file that hold durations such as `1:30:00`, and converts them to seconds.
 * A time of day looks the same, so we decide from the column's name and values, and ask the owner if in doubt.
 */

import { DAY_SECONDS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import type { DecimalMark } from '../../decimal.ts';
import { columnId } from '../decisions.ts';
import type { ImportOptions } from '../options.ts';
import { assume, type Layout, type Plan, type Question, type TimePlan } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';
import { isMissingMark } from './cell-class.ts';
import { numberParserOf } from './decimal-marks.ts';
import { type MeasuredNumber, parseNumber, toNumber } from './numbers.ts';

const HOUR_SECONDS = 3600;
const QUESTIONS_MAX = 10;
/** Python writes a negative duration as negative days and a positive rest: `-1 days +23:00:00`. */
const notation = /^(?:(-?\d{1,6}) days?,? \+?|(-))?(\d{1,6}):([0-5]\d):([0-5]\d)(?:[.,](\d{1,9}))?$/;
const durationName =
  /dura[tcç]|durée|dauer|duur|elapsed|timedelta|(?<![a-z])(run(ning)?|up|down|operating|cycle|idle|wait(ing)?|lap|dwell|lead|set.?up|takt|total)[ _-]?time(?!.?stamp)|(lauf|betriebs|stillstands?|ausfall|zyklus|takt|warte|rüst|arbeits)zeit/i;
const clockName =
  /^(time|zeit|from|to|von|bis)$|uhr|clock|stamp|time of|sunrise|sunset|(?<![a-z])(start|beginn?|ende?|at|utc|local)(time|zeit)?(?![a-z])/i;

/** Caches each header's column names by their lower-case form, because every column of a wide table is looked up. */
const spellingsIn = new WeakMap<readonly string[], ReadonlyMap<string, readonly string[]>>();

/** Whether a column's name suggests a duration. `Run time` does, unless the file also has `Run date`, in which case it is a time of day. */
export function isDurationName(name: string, names: readonly string[]): boolean {
  if (!durationName.test(name) || clockName.test(name)) return false;
  const dateName = name.toLowerCase().replace('time', 'date');
  const spellings = spellingsIn.getOrInsertComputed(names, () => Map.groupBy(new Set(names), (other) => other.toLowerCase()));
  return (spellings.get(dateName) ?? []).every((other) => other === name);
}

export function parserOf(plan: Plan, position: number): typeof parseNumber {
  return plan.durations.get(position)?.isInSeconds ? parseDuration : numberParserOf(plan, position);
}

function parseDuration(text: string, mark: DecimalMark): MeasuredNumber | null {
  const match = notation.exec(text);
  if (match === null) return parseNumber(text, mark);
  const [, days = '0', minus, hours, minutes, seconds, fraction = ''] = match;
  const whole = Number(days) * DAY_SECONDS + Number(hours) * HOUR_SECONDS + Number(minutes) * 60 + Number(seconds);
  const digits = BigInt(whole) * 10n ** BigInt(fraction.length) + BigInt(fraction);
  return { value: { digits: minus ? -digits : digits, exponent: 0 - fraction.length }, unit: 's' };
}

/**
 * Finds the columns that may hold durations. In a spreadsheet workbook, clear cases are converted to seconds automatically.
 * In other files, a column is converted only if the owner chooses that.
 */
export function durationsOf(layout: Layout, time: TimePlan | null, mark: DecimalMark, isWorkbook: boolean, { kinds }: ImportOptions) {
  const found = new Map<number, { isInSeconds: boolean; isAsked: boolean }>();
  for (const [position, name] of layout.names.entries()) {
    const chosen = kinds?.[columnId(position)] ?? kinds?.[name] ?? kinds?.[position + 1];
    if (chosen === 'text' || time?.parts.some(({ column }) => column === position)) continue;
    const cells = layout.sample.map((row) => row[position] ?? '').filter((cell) => cell !== '' && !isMissingMark(cell));
    const hasDurationNotation = cells.some((cell) => notation.test(cell) || (isWorkbook && cell.endsWith(' s')));
    if (!hasDurationNotation && cells.length > 0) continue;
    const numbers = cells.flatMap((cell) => parseDuration(cell, mark) ?? []);
    if (numbers.length * 2 < cells.length || numbers.some(({ unit, value }) => unit !== 's' && value.digits !== 0n)) continue;
    const seconds = numbers.map(({ value }) => toNumber(value));
    const isNoTimeOfDay = seconds.some((value) => value < 0 || value > DAY_SECONDS) || cells.some((cell) => /\d (s$|day)/.test(cell));
    const isSure = isNoTimeOfDay || isDurationName(name, layout.names);
    if (chosen === 'number' || (isWorkbook && isSure)) found.set(position, { isInSeconds: true, isAsked: false });
    else if (hasDurationNotation && (isSure || (isWorkbook && !clockName.test(name))))
      found.set(position, { isInSeconds: isWorkbook && seconds.every((value) => value < HOUR_SECONDS), isAsked: true });
  }
  return found;
}

export function durationQuestions(plan: Plan, columns: readonly ColumnRecipe[], { units }: ImportOptions): Question[] {
  if (plan.series !== null) return [];
  const questions = columns.flatMap(({ id, name, kind, unit, numbers, position }) => {
    if (plan.durations.get(position)?.isAsked) {
      const choices = [say`yes, read them in seconds`, say`no, keep the column as text`];
      const answers = (['number', 'text'] as const).map((each) => ({ kinds: { [id]: each } }));
      return assume(['durations', name], say`Does the column "${name}" hold durations?`, choices, answers, kind === 'number' ? 0 : 1);
    }
    // pandas writes durations into a workbook as days, such as 0.0104166666666667 for 15 minutes.
    const mayCountDays = plan.isWorkbook && kind === 'number' && unit === null && numbers.decimals > 3;
    if (!mayCountDays || !isDurationName(name, plan.layout.names) || (units?.[id] ?? units?.[name]) !== undefined) return [];
    const about = say`Are the numbers in "${name}" days? Workbooks store durations in days, and this column gives no unit.`;
    const answers = ['d', ''].map((each) => ({ units: { [id]: { unit: each, insteadOf: '' } } }));
    return assume(['durations', name], about, [say`yes`, say`no unit`], answers, 1);
  });
  return questions.slice(0, QUESTIONS_MAX);
}
