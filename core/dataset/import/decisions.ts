/**
 * Builds the texts that the owner sees when importing a file.
 * A *decision* is a sentence that explains how the file was read, such as which line is the header.
 * A *question* concerns ambiguous content: it has `choices`, and `answers` holds the import options that each choice sets.
 */

import { type LocalizedText, type Sentence, say } from '../../base/sentence.ts';
import { columnsNamed } from './columns/header-index.ts';
import type { ImportOptions } from './options.ts';
import { ask, assume, type Layout, type Plan, type Question, type RowNotes, type TimePlan } from './plan.ts';
import { skippedHourNote, zoneQuestions } from './time/doubtful-zone.ts';
import { type DateOrder, isoTime } from './time/times.ts';
import type { ZoneClock } from './time/zone-clock.ts';
import type { Zone } from './time/zones.ts';

const orders: Readonly<Record<DateOrder, Sentence>> = {
  'day-first': say`day first`,
  'month-first': say`month first`,
  'year-first': say`year first`,
};

/** Returns the name of a column, or its number if it has no name. */
export function nameOf({ names }: Layout, column: number): string {
  return names[column] || columnId(column);
}

/** Identifies a column in an option. Unlike a name, this is unique and does not depend on the encoding. */
export function columnId(column: number): string {
  return `(column ${column + 1})`;
}

/**
 * Identifies a column in an import option.
 * It prefers a unique name to the number, because a name still fits if later files reorder their columns.
 */
export function optionName({ names }: Layout, column: number): string {
  const name = names[column];
  return name && columnsNamed(names, name).length === 1 ? name : columnId(column);
}

/** @param asMissing the option that confirms the gaps */
export function sentinelQuestion(value: number | string, asMissing: ImportOptions = { missing: [String(value)] }): Question {
  const about = say`Is ${String(value)} a reading? It is far from all other values in its column.`;
  return assume(['sentinel', String(value)], about, [say`missing`, say`a reading`], [asMissing, { readings: [String(value)] }]);
}

export function tableDecisions(plan: Plan, notes: RowNotes): Sentence[] {
  return [...layoutDecisions(plan.layout), ...rowDecisions(notes), ...seriesDecisions(plan)];
}

export function layoutDecisions(layout: Layout): Sentence[] {
  const { hasNames, headerLine, unitsLine, titles, skipped, dataLine, properties = [], nameLines = [] } = layout;
  if (hasNames && headerLine === null) return [];
  const others = skipped === 0 ? [] : [say`The data begins in line ${dataLine}. Number of rows skipped before that line: ${skipped}.`];
  if (nameLines.length > 1) others.unshift(say`The names of the columns are put together from the lines ${nameLines.join(', ')}.`);
  if (properties.length > 0)
    others.push(say`These rows describe the columns: ${properties.join(', ')}. No factor or offset in them is applied to the values.`);
  if (headerLine === null) return [say`The file has no header, so the columns are numbered.`, ...others];
  const header =
    unitsLine === null
      ? say`The header is in line ${headerLine}.`
      : say`The header is in line ${headerLine}, the units are in line ${unitsLine}.`;
  return titles.length === 0 ? [header, ...others] : [header, say`Number of rows skipped above the header: ${titles.length}.`, ...others];
}

export function layoutQuestions({ isHeaderGuessed, headerLine, names, timedLine, dataLine }: Layout): Question[] {
  if (timedLine !== undefined && !isHeaderGuessed) {
    const about = say`The rows between the header and line ${timedLine} have no time. Are they readings, or do they describe the columns?`;
    return [ask(['untimed-rows', String(timedLine)], about, [say`readings`, say`descriptions`], [{ dataLine }, { dataLine: timedLine }])];
  }
  if (!isHeaderGuessed || headerLine === null) return [];
  const start = names.slice(0, 4).join(' ').trim();
  const about = say`Line ${headerLine} ("${start}") looks different from the rows below it. Is it the header or a row of data?`;
  return [ask(['header', String(headerLine), start], about, [say`the header`, say`a row of data`], [{ headerLine }, { headerLine: 0 }])];
}

export function rowDecisions(notes: RowNotes): Sentence[] {
  const { footers, shortRows, emptyRecords, undated, between, misdated, firstMisdated: first, hasSpans } = notes;
  return [
    hasSpans && say`The file gives spans of time. The time of a row is the start of its span.`,
    footers[0] && say`Number of rows skipped below the table: ${footers.length}. The first is in line ${footers[0].line}.`,
    between > 0 && say`Number of headers, subtotals and remarks skipped between the rows: ${between}.`,
    emptyRecords > 0 && say`Number of rows without any value that are left out: ${emptyRecords}.`,
    undated > 0 && say`Number of rows without a date: ${undated}. Each uses the date of the row above.`,
    ...notes.decisions,
    shortRows > 0 && say`Number of rows with too few cells: ${shortRows}. They are filled with empty cells.`,
    first && say`Number of rows with an invalid time: ${misdated}. The first is in line ${first.line}: "${first.text}".`,
  ].filter((sentence) => !!sentence);
}

export function orderQuestion(example: string, order: DateOrder, other: DateOrder): Question {
  const about = say`Is "${example}" written with the ${orders[order]} or the ${orders[other]}?`;
  return ask(['date-order', example, order, other], about, [orders[order], orders[other]], [{ dateOrder: order }, { dateOrder: other }]);
}

export function describeTime(plan: Plan, time: TimePlan, offset: number | null, decisions: LocalizedText[], questions: Question[]): void {
  const parts = time.parts.map(({ column }) => nameOf(plan.layout, column)).join(', ');
  decisions.push(say`The time of a row comes from: ${parts}.`);
  const [{ column, part }] = time.parts as [TimePlan['parts'][number]];
  if (part === 'days since 1900') decisions.push(say`The numbers in "${nameOf(plan.layout, column)}" are read as Excel dates.`);
  if (part === 'seconds since the start' || time.start.seconds !== 0)
    decisions.push(say`The times are measured from ${isoTime(time.start, null)}.`);
  if (time.otherOrder !== null) questions.push(orderQuestion(time.example, time.order, time.otherOrder));
  else if (time.example !== '') decisions.push(say`Dates such as "${time.example}" are read with the ${orders[time.order]}.`);
  if (offset !== null) return;
  decisions.push(say`The file does not give a time zone.`);
  questions.push(ask(['zone'], say`In which time zone are the times?`, [say`local`, 'UTC'], []));
}

/**
 * Reports the time zone. May also ask about the hour that occurs twice when summer time ends.
 * If the file has that hour only once, the user must say whether the hour is in summer time or standard time.
 */
export function describeClock(zone: Zone, clock: ZoneClock, decisions: LocalizedText[], questions: Question[]): void {
  const { unclear, skipped, isDescending } = clock;
  decisions.push(say`Times without a zone are read as ${zone.place}.`);
  questions.push(...zoneQuestions(zone));
  // With a standard offset, zone-hints.ts asks about the skipped hour.
  if (skipped > 0 && clock.standardOffset === undefined) decisions.push(skippedHourNote(skipped));
  if (unclear.length === 0) return;
  const about = say`One hour repeats when summer time ends, but the file has that hour only once (number of such hours: ${unclear.length}). Is that hour in summer time or standard time?`;
  const answers = [{ repeatedHour: 'summer' }, { repeatedHour: 'standard' }] as const;
  const choices = [say`summer time`, say`standard time`];
  questions.push(ask(['repeated-hour', String(unclear.length)], about, choices, answers, isDescending ? 1 : 0));
}

/** Asks about a cell such as `1,234`, if the plan has one in doubt. */
export function numberQuestions({ mark, openNumber, openMixed, mixedMarks }: Plan): Question[] {
  const example = openMixed?.example ?? openNumber;
  if (example === null) return [];
  const [own, other] = example.includes('.') ? (['.', ','] as const) : ([',', '.'] as const);
  const isDecimal = openMixed === undefined ? own === mark : mixedMarks?.get(openMixed.column) === 'decimals';
  const about = say`Is "${example}" a number with three decimals, or a number above a thousand?`;
  const answers = [{ decimalMark: openMixed === undefined ? own : 'both' }, { decimalMark: other }] as const;
  return [ask(['decimal-mark', example], about, [say`three decimals`, say`above a thousand`], answers, isDecimal ? 0 : 1)];
}

/** Reports the sensor column and the value column, if the table has one row per sensor and time. */
function seriesDecisions({ layout, series }: Plan): Sentence[] {
  if (series?.isUnfolded || series?.keys.length === 0) return [];
  if (series !== null) {
    const keys = series.keys.map((column) => nameOf(layout, column)).join(', ');
    if (series.values !== undefined) return [say`Each machine or sensor in "${keys}" gets its own columns.`];
    const value = nameOf(layout, series.value);
    return [say`Each sensor in "${keys}" becomes a column with its values from "${value}". The other columns are not imported.`];
  }
  const hours = layout.names.filter((name) => /^\d\d?:\d\d(?::00)?(?: ?[-–] ?\d\d?:\d\d)?$/.test(name));
  if (hours.length < 24) return [];
  return [say`The file has one column for each time of day. These columns stay separate, and do not become one series.`];
}

export function markDecisions({ layout, columnMarks, mixedMarks, time }: Plan): Sentence[] {
  const mixed = [...(mixedMarks?.keys() ?? [])].map(
    (column) => say`The column "${nameOf(layout, column)}" has both decimal points and decimal commas.`,
  );
  const others = [...columnMarks]
    .filter(([column]) => !time?.parts.some((part) => part.column === column))
    .map(([column, mark]) => say`The column "${nameOf(layout, column)}" is read with the decimal mark "${mark}".`);
  return [...others, ...mixed];
}
