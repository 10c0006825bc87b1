/**
 * Reads the rows of a JSON or JSON Lines file that a user imports. If the file contains a list of records, we read one record at a time.
 * The result is a `RowSource` as for CSV: cells are text, `first` and `last` are sample rows, and `decisions` explain to the user how the
 * file was read.
 */

import { say } from '../../../base/sentence.ts';
import {
  columnLists,
  flatRecord,
  isObject,
  type Json,
  type JsonList,
  type JsonObject,
  type JsonTable,
  LongNumber,
  locateRecords,
  parseExactly,
  type RecordLocation,
  readRecords,
  rowsOfRecord,
} from '../../../dataset/import/formats/json-records.ts';
import { SAMPLE_ROWS, sampleRows } from '../../../dataset/import/layout/layout.ts';
import { JSON_LENGTH_MAX, requireCellLength, requireFilled, requireReadable } from '../../../dataset/import/limits.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import { ask, type RowSource } from '../../../dataset/import/plan.ts';
import { brokenJson, jsonTooLong, noRecords, noRows, optionNotApplicable } from '../../../dataset/import/refusals.ts';
import { titleList } from '../../../dataset/table/cut-plan.ts';
import { noChannelStart } from './format-refusals.ts';
import { channelTable, mayListChannels } from './json-channels.ts';
import { encodingDecisions, type TextFile, textOf } from './text-file.ts';
import { type NumberMark, typedRows, type Visitor, withMark } from './typed-numbers.ts';

/** Whether a text starts like JSON. Leading comments and Markdown code fences are skipped. */
export function isJson(text: string): boolean {
  return /^(\s*(\/\/|#|```).*\n)*\s*(\{\s*"|\[\s*[[{])/.test(text);
}

/** @throws AppError `DATASET_JSON_MALFORMED`, `DATASET_EMPTY` */
export async function jsonRows(file: TextFile, importOptions: ImportOptions): Promise<RowSource> {
  const lists = await locateRecords(file.beginning, textOf(file));
  const [longest] = lists;
  if (longest === undefined) return columnRows(file, importOptions);
  // JSON Lines begin at 0, and are always rows.
  if (longest.start > 0 && file.size <= JSON_LENGTH_MAX && mayListChannels(file.beginning.slice(longest.start))) {
    const channels = await parseWhole(file, (text) => channelTable(text, importOptions));
    if (channels === 'no-start') throw noChannelStart();
    if (channels !== null) return tableRows(file, channels, importOptions);
  }
  return chosenRows(lists, importOptions, (list) => recordRows(file, list, lists.length === 1, importOptions));
}

/** Reads the list that the option `sheet` names, or the longest with numbers. Another list with numbers needs the user's answer. */
async function chosenRows<List extends JsonList>(
  lists: readonly List[],
  { sheet }: ImportOptions,
  read: (list: List) => RowSource | Promise<RowSource>,
): Promise<RowSource> {
  const paths = lists.map(({ path }) => path);
  const withData = lists.filter(({ hasNumbers }) => hasNumbers);
  const list = sheet === undefined ? (withData[0] ?? lists[0]) : lists.find(({ path }) => path === sheet);
  if (list === undefined) throw optionNotApplicable(say`The file has no list "${sheet ?? ''}". Its lists are: ${titleList(paths)}.`);
  const source = await read(list);
  if (list.path === '') return source;
  const choices = withData.map(({ path }) => path);
  const answers = choices.map((path) => ({ sheet: path }));
  const about = say`The file has several lists of records, and only one can be read. Which list holds the data?`;
  return {
    ...source,
    otherSheets: paths.filter((path) => path !== list.path),
    decisions: [...source.decisions, say`The rows come from the list "${list.path}". The rest of the file is left out.`],
    questions: sheet === undefined && choices.length > 1 ? [ask(['list', list.path], about, choices, answers)] : [],
  };
}

async function recordRows(file: TextFile, position: RecordLocation, isOnlyList: boolean, importOptions: ImportOptions): Promise<RowSource> {
  /** Most records match this pattern, so they have no new names or nested values. `each` passes them on as text. */
  let usual: RegExp | null = null;
  const each = async (visit: Visitor<ReadonlyMap<string, Json> | string>): Promise<void> => {
    let row = 0;
    const add = (text: string, line: number, isUsual = false): void => {
      const rows = isUsual ? [text] : parseOrReportLine(() => rowsOfRecord(text, position.inner), line);
      // Arrays get row numbers instead of line numbers, because they are often all on one line.
      for (const cells of rows) visit(cells, position.areArrays ? ++row : line);
    };
    const openLine = await readRecords(textOf(file), position.start, add, true, () => usual);
    if (openLine !== null) throw brokenJson(openLine);
  };
  // A first pass collects the column names, because different records may have different keys.
  const names = new Set<string>();
  const sample: { readonly cells: ReadonlyMap<string, Json>; readonly line: number }[] = [];
  let records = 0;
  let values = 0;
  await each((record, line) => {
    const cells = typeof record === 'string' ? (sample.at(-1) as (typeof sample)[number]).cells : record;
    for (const name of cells.keys()) names.add(name);
    records++;
    values += cells.size;
    requireFilled(names.size, records * names.size - values);
    if (sample.length < SAMPLE_ROWS) sample.push({ cells, line });
    if (records === SAMPLE_ROWS && !position.areArrays && position.inner === null) usual = flatRecord([...cells.keys()]);
  });
  if (sample.length === 0) throw noRows();
  const columns = [...names];
  if (usual !== null) usual = flatRecord(columns);
  // This ignores unknown keys, which appear if another program has appended to the file since the first pass.
  const valuesOf = (cells: ReadonlyMap<string, Json>) => columns.map((name) => cells.get(name) ?? null);
  const first = sample.slice(0, sampleRows(columns.length)).map(({ cells, line }) => ({ values: valuesOf(cells), line }));
  const valuesIn = (record: Json) => columns.map((name) => (record as JsonObject)[name] as Json);
  const eachRow = (visit: Visitor<readonly Json[]>) =>
    each((record, line) => visit(typeof record === 'string' ? valuesIn(parseExactly(record)) : valuesOf(record), line));
  const source = { ...typedRows<Json>({ first, each: eachRow, textOf: cellText }, importOptions), decisions: encodingDecisions(file) };
  const above = position.start > file.beginning.length ? '' : file.beginning.slice(0, position.start);
  // Among several lists, only the properties directly before a list are known to describe it.
  const before = isOnlyList ? above : above.slice(Math.max(above.lastIndexOf('{'), above.lastIndexOf('}')));
  if (position.areArrays) {
    const [, listed] = /"(?:columns|fields|headers?|names)"\s*:\s*(\["(?:(?!":)[^\]])*\])/.exec(isOnlyList ? file.beginning : before) ?? [];
    // Without a list of names, the first record may be the header.
    if (listed === undefined) return source;
    return { ...source, header: { names: parseOrReportLine(() => JSON.parse(listed) as string[], 1), units: columns.map(() => null) } };
  }
  // The file may have a `unit` property before the list of records. We use it only if the records have two fields: a time and a value.
  const [, quoted = 'null'] = /"units?"\s*:\s*("(?:[^"\\]|\\.){1,40}")/.exec(before) ?? [];
  const unit = parseOrReportLine(() => JSON.parse(quoted) as string | null, 1);
  return { ...source, header: { names: columns, units: columns.map(() => (columns.length === 2 ? unit : null)) } };
}

/** Reads JSON that stores the table as one entry per column, or as rows keyed by an index. This loads the whole file into memory. */
async function columnRows(file: TextFile, importOptions: ImportOptions): Promise<RowSource> {
  const { tables, channels } = await parseWhole(file, (text) => {
    const tables = columnLists(text);
    // The seconds 0, 1 and 2 look like the numbers of rows, but their objects are no cells.
    const areCells = tables.length > 0 && !tables[0]?.rows[0]?.some(isObject);
    return { tables, channels: areCells ? null : channelTable(text, importOptions) };
  });
  if (channels !== null && channels !== 'no-start') return tableRows(file, channels, importOptions);
  if (tables.length === 0) throw channels === null ? noRecords() : noChannelStart();
  return chosenRows(tables, importOptions, (table) => tableRows(file, table, importOptions));
}

async function parseWhole<Value>(file: TextFile, parse: (text: string) => Value): Promise<Value> {
  if (file.size > JSON_LENGTH_MAX) throw jsonTooLong(1, JSON_LENGTH_MAX);
  const pieces = await Array.fromAsync(textOf(file));
  // This only checks the limits.
  await readRecords(pieces, 0, () => undefined, false);
  const text = pieces.join('');
  return parseOrReportLine(() => parse(text), text.split('\n').length);
}

function tableRows(file: TextFile, { names, units, start, rows }: JsonTable, importOptions: ImportOptions): RowSource {
  requireReadable(names.length);
  const count = sampleRows(names.length);
  const sampleFrom = (top: number) => rows.slice(top, top + count).map((values, row) => ({ values, line: top + row + 1 }));
  const each = async (visit: Visitor<readonly Json[]>) => {
    for (const [row, values] of rows.entries()) visit(values, row + 1);
  };
  const note = say`The keys of the values are read as seconds since the start, unless the file gives another unit of time.`;
  return {
    ...typedRows({ first: sampleFrom(0), last: sampleFrom(Math.max(count, rows.length - count)), each, textOf: cellText }, importOptions),
    decisions: [...encodingDecisions(file), ...(start === undefined ? [] : [note])],
    header: { names, units, titles: start === undefined ? [] : [{ line: 0, cells: ['Start', start] }] },
  };
}

function cellText(value: Json, mark: NumberMark): string {
  if (typeof value === 'string') return value;
  if (value instanceof LongNumber) return withMark(value.text, mark);
  const text = value === null ? '' : JSON.stringify(value);
  requireCellLength(text.length);
  return text;
}

function parseOrReportLine<Value>(parse: () => Value, line: number): Value {
  try {
    return parse();
  } catch (error) {
    throw error instanceof SyntaxError ? brokenJson(line, error) : error;
  }
}
