/**
 * Reads the rows of a JSON or JSON Lines file that a user imports. If the file contains a list of records, we read one record at a time.
 * The result is a `RowSource` as for CSV: cells are text, `first` and `last` are sample rows, and `decisions` explain to the user how the
 * file was read.
 */

import { say } from '../../../base/sentence.ts';
import {
  columnLists,
  isObject,
  type Json,
  type JsonList,
  type JsonTable,
  LongNumber,
  locateRecords,
  type RecordLocation,
  RecordReader,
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
import { type NumberMark, programDecimals, withMark } from './typed-numbers.ts';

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
  const decisions = encodingDecisions(file);
  const eachRecord = async (visit: (cells: ReadonlyMap<string, Json>, line: number) => void): Promise<void> => {
    const reader = new RecordReader(position.start, (text, line) => {
      for (const cells of parseOrReportLine(() => rowsOfRecord(text, position.inner), line)) visit(cells, line);
    });
    for await (const piece of textOf(file)) reader.push(piece);
    if (reader.openLine !== null) throw brokenJson(reader.openLine);
  };
  // A first pass collects the column names, because different records may have different keys.
  const names = new Set<string>();
  const sample: { readonly cells: ReadonlyMap<string, Json>; readonly line: number }[] = [];
  let records = 0;
  let values = 0;
  await eachRecord((cells, line) => {
    for (const name of cells.keys()) names.add(name);
    records++;
    values += cells.size;
    requireFilled(names.size, records * names.size - values);
    if (sample.length < SAMPLE_ROWS) sample.push({ cells, line });
  });
  if (sample.length === 0) throw noRows();
  const columns = [...names];
  sample.splice(sampleRows(columns.length));
  const columnIndexes = new Map(columns.map((name, position) => [name, position]));
  const textsOf = (cells: ReadonlyMap<string, Json>, mark: NumberMark) => {
    const texts = new Array<string>(columns.length).fill('');
    for (const [name, value] of cells) {
      // Ignore unknown keys, which appear if another program has appended to the file since the first pass.
      const position = columnIndexes.get(name);
      if (position !== undefined) texts[position] = cellText(value, mark);
    }
    return texts;
  };
  const decimals = programDecimals(
    sample.map(({ cells }) => textsOf(cells, null)),
    importOptions,
  );
  const rowOf = (cells: ReadonlyMap<string, Json>) => textsOf(cells, decimals.mark);
  const above = position.start > file.beginning.length ? '' : file.beginning.slice(0, position.start);
  // Among several lists, only the properties directly before a list are known to describe it.
  const before = isOnlyList ? above : above.slice(Math.max(above.lastIndexOf('{'), above.lastIndexOf('}')));
  const namesPattern = /"(?:columns|fields|headers?|names)"\s*:\s*(\["(?:(?!":)[^\]])*\])/;
  const [, columnNamesJson] = namesPattern.exec(isOnlyList ? file.beginning : before) ?? [];
  if (!position.areArrays) {
    const [, quoted = 'null'] = /"units?"\s*:\s*("(?:[^"\\]|\\.){1,40}")/.exec(before) ?? [];
    const unit = parseOrReportLine(() => JSON.parse(quoted) as string | null, 1);
    return {
      delimiter: ',',
      decimals,
      decisions,
      // The file may have a `unit` property before the list of records. We use it only if the records have two fields: a time and a value.
      header: { names: columns, units: columns.map(() => (columns.length === 2 ? unit : null)) },
      first: sample.map(({ cells, line }) => ({ cells: rowOf(cells), line })),
      last: [],
      rows: (sink) => eachRecord((cells, line) => sink(rowOf(cells), line)),
    };
  }
  // Here each record is an array, and the first record may be the header.
  // We report row numbers instead of line numbers, because the arrays are often all on one line.
  return {
    delimiter: ',',
    decimals,
    decisions,
    ...(columnNamesJson === undefined
      ? {}
      : { header: { names: parseOrReportLine(() => JSON.parse(columnNamesJson) as string[], 1), units: columns.map(() => null) } }),
    first: sample.map(({ cells }, row) => ({ cells: rowOf(cells), line: row + 1 })),
    last: [],
    rows: (sink) => {
      let row = 0;
      return eachRecord((cells) => sink(rowOf(cells), ++row));
    },
  };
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
  // The reader only checks the limits here.
  const reader = new RecordReader(0, () => undefined, false);
  let text = '';
  let lines = 1;
  for await (const piece of textOf(file)) {
    reader.push(piece);
    text += piece;
    lines += piece.split('\n').length - 1;
  }
  return parseOrReportLine(() => parse(text), lines);
}

function tableRows(file: TextFile, found: JsonTable, importOptions: ImportOptions): RowSource {
  const { names, units, start, rows } = found;
  requireReadable(names.length);
  const count = sampleRows(names.length);
  const decimals = programDecimals(
    rows.slice(0, count).map((values) => values.map((value) => cellText(value, null))),
    importOptions,
  );
  const textsOf = (values: readonly Json[]) => values.map((value) => cellText(value, decimals.mark));
  const sampleFrom = (top: number) => rows.slice(top, top + count).map((values, row) => ({ cells: textsOf(values), line: top + row + 1 }));
  return {
    delimiter: ',',
    decimals,
    decisions: [
      ...encodingDecisions(file),
      ...(start === undefined
        ? []
        : [say`The keys of the values are read as seconds since the start, unless the file gives another unit of time.`]),
    ],
    header: { names, units, titles: start === undefined ? [] : [{ line: 0, cells: ['Start', start] }] },
    first: sampleFrom(0),
    last: sampleFrom(Math.max(count, rows.length - count)),
    rows: async (sink) => {
      for (const [row, values] of rows.entries()) sink(textsOf(values), row + 1);
    },
  };
}

function cellText(value: Json, mark: NumberMark): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return withMark(String(value), mark);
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
