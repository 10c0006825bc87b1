/**
 * Reads the log of an MTConnect adapter, whose protocol is called SHDR. A line has a time and then pairs of name and value, as in
 * `2026-01-30T08:00:00Z|load|30|x|1.5`. Each value becomes a row. The log does not state the types of its items, so conditions, messages
 * and time series are recognised by their shape (docs/spec/import.md, "Formats").
 */
import { say } from '../../../base/sentence.ts';
import { parseDecimal } from '../../decimal.ts';
import type { RowSource } from '../plan.ts';
import { convertedLines } from './converted-lines.ts';
import type { RowSink } from './records.ts';

type Fields = readonly string[];
type Item = readonly [name: string, value: string];

const LINES_EXAMINED = 200;
const SAMPLE_MAX = 5000;
/** The series that keeps the text which has no known shape. */
const UNREAD = '(not understood)';
/** The import skips and counts a row that begins with `#`. */
const REMARK = ['#'];
/** The time may be missing, or end in a duration such as `@60`. */
const dataLine = /^(?:(\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.:+Z-]*)(?:@[\d.]+)?)? ?\|(.+)$/;
const itemName = /^(?=.*\p{L})[\p{L}\d_][\p{L}\d_.:/#%()[\] -]{0,199}$/u;
const conditionLevel = /^(normal|warning|fault|unavailable)$/i;
const protocolWord = /\|(?:(?:UN)?AVAILABLE|execution|estop|@[A-Z_]+@)(?:\||$)|\|normal\|\|\|/i;
const resetTrigger = /(?<=^[-\d.]+):(?:ACTION_COMPLETE|ANNUAL|DAY|LIFE|MAINTENANCE|MANUAL|MONTH|POWER_ON|SHIFT|WEEK)$/;

const isNumber = (text: string) => parseDecimal(text, '.') !== null;

export function isAdapterLog(beginning: string): boolean {
  const lines = beginning
    .split(/\r\n?|\n/, LINES_EXAMINED)
    .map((line) => line.trim())
    .filter((line) => line.includes('|') && !line.startsWith('*'));
  const records = lines.flatMap((line) => {
    const [, time, rest = ''] = dataLine.exec(line) ?? [];
    return time === undefined ? [] : [fieldsOf(rest)];
  });
  const [first = ''] = lines;
  // A first line without a time is the header of an ordinary table, unless it is the end of a line that was cut.
  const hasHeader = !dataLine.exec(first)?.[1] && !protocolWord.test(first) && !/^[\d:.TZ-]+\|\p{L}/u.test(first);
  if (hasHeader || records.length * 2 <= lines.length) return false;
  const items = records.filter(([name]) => !name?.startsWith('@')).map(itemsOf);
  if (items.filter((each) => each.some(([name]) => name === UNREAD)).length * 5 > items.length) return false;
  if (lines.some((line) => protocolWord.test(line))) return true;
  // Rule out tables without a header, such as `time|tag|value|quality` and `time|tag|value|unit|quality`.
  const paired = records.filter(({ length }, index) => length % 2 === 0 || (length > 3 && records[index]?.at(-1) === ''));
  const values = items.flat().map(([, value]) => value);
  const isRagged = new Set(paired.map(({ length }) => length)).size > 1;
  return paired.length * 2 > records.length && (isRagged || values.filter(isNumber).length * 2 > values.length);
}

/** Converts a log to rows. `lines` must supply each line as a single cell. */
export function adapterRows(lines: RowSource): RowSource {
  const note = say`The file is the log of an MTConnect adapter, which gives no units. Of a condition, only its level is read. Assets and commands are skipped.`;
  const source = convertedLines(lines, unfolder, { names: ['time', 'tag', 'value'], units: [null, null, null] }, note);
  const values = source.first.filter(({ cells }) => cells !== REMARK);
  const lastLine = values[SAMPLE_MAX - 1]?.line ?? Number.POSITIVE_INFINITY;
  return { ...source, delimiter: '|', first: values.filter(({ line }) => line <= lastLine) };
}

function unfolder(sink: RowSink): RowSink {
  return ([text = ''], line) => {
    if (text.trim() === '') return;
    const [, time = '', rest] = dataLine.exec(text.trim()) ?? [];
    if (rest === undefined || rest.startsWith('@')) return sink(REMARK, line);
    for (const [name, value] of itemsOf(fieldsOf(rest))) sink([time, name, /^unavailable$/i.test(value) ? '' : value], line);
  };
}

/** Splits a line. A quoted value may contain the delimiter as `\|`. */
function fieldsOf(text: string): Fields {
  const fields = text.split(text.includes('|"') ? /(?<!\\)\|/ : '|').map((field) => field.trim());
  return fields.map((field) => (/^".*"$/.test(field) ? field.slice(1, -1).replaceAll('\\|', '|') : field));
}

function itemsOf(fields: Fields): Item[] {
  const items: Item[] = [];
  for (let at = 0; at < fields.length;) {
    const next = fields.slice(at, at + 6);
    const [name = '', value, third = '', fourth = ''] = next;
    if (name === '') at++;
    else if (value === undefined || !itemName.test(name)) return [...items, [UNREAD, `|${fields.slice(at).join('|')}`]];
    else if (isCondition(next)) {
      items.push([name, value.toUpperCase()]);
      at += next.length;
    } else if (isTimeSeries(next)) return [...items, [name, /\d/.test(fourth) ? `[${fourth}]` : '']];
    else if (fields.length === 3 && isMessage(value, third)) return [[name, third]];
    else {
      items.push(...valuesOf(name, value));
      at += 2;
    }
  }
  return items;
}

/** A condition is `name|level|code|severity|qualifier|text`. In three pairs, the code and the qualifier would be names. */
function isCondition([, level = '', code = '', , qualifier]: Fields): boolean {
  if (!conditionLevel.test(level)) return false;
  if (qualifier === undefined) return !itemName.test(code);
  return !itemName.test(code) || !itemName.test(qualifier) || /^(high|low)$/i.test(qualifier);
}

/** A time series is `name|count|rate|values`. Its rate may be missing. */
function isTimeSeries([, count = '', rate = '', values, more]: Fields): boolean {
  return values !== undefined && more === undefined && /^\d*$/.test(count) && (isNumber(rate) || (rate === '' && values !== ''));
}

/** A message is `name|code|text`. A number followed by a single word is more likely a pair in a line that was cut. */
function isMessage(code: string, text: string): boolean {
  return text !== '' && (!isNumber(code) || text.includes(' '));
}

/** A position such as `1.5 0 20` gives one value for each axis. */
function valuesOf(name: string, value: string): Item[] {
  const axes = value.split(/ +/, 4);
  if (axes.length === 3 && axes.every(isNumber)) return axes.map((axis, index) => [`${name}[${index + 1}]`, axis]);
  return [[name, value.replace(resetTrigger, '')]];
}
