/**
 * Reads the rows of a JSON file for the import.
 * The records are the elements of a list, or the lines of a JSON Lines file, and are streamed without parsing the whole text.
 * JSON that is organised by columns, as pandas can write it, is parsed as a whole by `columnLists`.
 */

import { JSON_LENGTH_MAX, requireCellLength, requireDepth, requireJsonValues, requireNameLength, requireReadable } from '../limits.ts';
import { jsonTooLong } from '../refusals.ts';

/** A list of records, or a group of lists with one for each column. */
export interface JsonList {
  /** The keys that lead to the list, such as `energy.values`. Empty for a top-level list. */
  readonly path: string;
  /** Whether any value other than an id is a number or a time. A list without such values only describes the file. */
  hasNumbers: boolean;
}

interface List extends JsonList {
  /** The offset of the first element. */
  readonly start: number;
  /** The outermost enclosing list. */
  readonly outer: List | null;
  elements: number;
  /** The first character of the first element. */
  first: string;
}

export interface RecordLocation extends JsonList {
  /** The number of characters before the first record. */
  readonly start: number;
  readonly areArrays: boolean;
  /** The keys that lead from an element of the list to an inner list of records. Null if the elements themselves are the records. */
  readonly inner: readonly string[] | null;
}

/** Matches the JSON that the Python library pandas writes with `orient="split"`, but only if the rows are indexed by time. */
const pandasSplit = /^\s*\{\s*"columns":\s*\[[^\]]*\],\s*"index":\s*\[\s*(\d{10}|"\d{4}-)/;
const idKey = /^(?:[iI][dD]|.*(?:[_ -][iI][dD]|I[dD])|index)$/;
const QUOTE = '"';
const LISTS_MAX = 100;
const KEY_LENGTH_MAX = 1000;

type Pieces = AsyncIterable<string> | readonly string[];
/** Receives the text of each record, the number of the line on which it starts, and whether it matches the `usual` pattern. */
type RecordSink = (text: string, line: number, isUsual?: boolean) => void;

/** Returns a pattern for a valid record that has a simple value for each name, in this order. Returns null if it is too long to compile. */
export function flatRecord(names: readonly string[]): RegExp | null {
  const value = String.raw`(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|"[^"\\\0-\x1f]*"|null|true|false)`;
  const source = `^\\{ ${names.map((name) => `${RegExp.escape(JSON.stringify(name))} : ${value}`).join(' , ')} \\}`;
  return source.length > 20_000 ? null : new RegExp(source.replaceAll(' ', '[ \\t\\r\\n]*'));
}

/**
 * Splits streamed JSON into records. A record is an element of a list, or a top-level value as in JSON Lines.
 * The reader passes over a record that matches the `usual` pattern in one step, and refuses a record beyond the limits before it is parsed.
 * `skip` is the number of characters before the first element. Unless `areKeysColumns`, an object may have a key for each row.
 * Returns the line on which an incomplete last record starts, or null.
 * @throws AppError `DATASET_TOO_LARGE`
 */
export async function readRecords(pieces: Pieces, skip: number, sink: RecordSink, areKeysColumns = true, usual?: () => RegExp | null) {
  /** The part of the incomplete record that arrived in earlier pieces. */
  let held = '';
  let line = 1;
  let beginLine: number | null = null;
  let depth = 0;
  let values = 0;
  /** The number of keys in the open object of each depth. */
  const keys: number[] = [];
  /** The length of the open text so far, or -1 outside a text. */
  let textLength = -1;
  let toSkip = skip;
  for await (const text of pieces) {
    if (depth < 0) continue;
    let at = Math.min(toSkip, text.length);
    toSkip -= at;
    if (beginLine === null) line += text.slice(0, at).split('\n').length - 1;
    let begin = 0;
    for (; at < text.length && depth >= 0; at++) {
      const character = text[at] as string;
      const record = depth === 0 && textLength < 0 && character === '{' ? usual?.()?.exec(text.slice(at))?.[0] : undefined;
      if (record !== undefined) {
        sink(record, line, true);
        for (let end = record.indexOf('\n'); end >= 0; end = record.indexOf('\n', end + 1)) line++;
        at += record.length - 1;
      } else if (textLength >= 0) {
        if (character === '\\') at++;
        if (character === QUOTE) textLength = -1;
        else requireCellLength(++textLength);
      } else if (character === QUOTE) {
        // Most texts end at the next quote, and a piece is shorter than the limit for a cell.
        const end = text.indexOf(QUOTE, at + 1);
        if (end > 0 && text[end - 1] !== '\\') at = end;
        else textLength = 0;
      } else if (character === '\n') line++;
      else if (character === ',' && depth > 0) requireJsonValues(++values);
      else if (character === ':' && areKeysColumns) requireReadable(++(keys[depth] as number));
      else if (character === '{' || character === '[') {
        requireDepth(++depth);
        keys[depth] = 0;
        values++;
        if (depth > 1) continue;
        begin = at;
        beginLine = line;
      } else if ((character === '}' || character === ']') && --depth === 0 && beginLine !== null) {
        sink(held + text.slice(begin, at + 1), beginLine);
        held = '';
        values = 0;
        beginLine = null;
      }
    }
    // If a piece ends with a backslash inside a string, the next one begins with the escaped character.
    toSkip += at - text.length;
    if (beginLine === null) continue;
    held += text.slice(begin);
    if (held.length > JSON_LENGTH_MAX) throw jsonTooLong(beginLine, JSON_LENGTH_MAX);
  }
  return beginLine;
}

/** Returns the lists of records that can be streamed, the longest first. `pieces` is the whole text, and `beginning` its start. */
export async function locateRecords(beginning: string, pieces: AsyncIterable<string>): Promise<readonly RecordLocation[]> {
  const isList = /^\s*\[/.test(beginning);
  if (/^\s*\{[^\n]*\}[^\S\n]*\n\s*\{/.test(beginning) || /^\s*\[[^\n]*\][^\S\n]*\n\s*\[/.test(beginning))
    return [{ start: 0, path: '', hasNumbers: true, areArrays: isList, inner: null }];
  const early = pandasSplit.test(beginning) ? [] : await listsIn([beginning]);
  // In an object, a further list may follow anywhere.
  const lists = isList || early.length === 0 ? early : await listsIn(pieces);
  const isWithin = (inner: List, outer: List) => outer.path === '' || inner.path.startsWith(`${outer.path}.`);
  // A list inside or around a longer one is read together with it.
  const separate: List[] = [];
  for (const list of lists.slice(0, LISTS_MAX))
    if (!separate.some((longer) => isWithin(list, longer) || isWithin(longer, list))) separate.push(list);
  return separate.map((list) => {
    const { path, outer, first } = list;
    if (outer === null) return { ...list, areArrays: first === '[', inner: null };
    const inner = path.slice(outer.path.length).split('.').filter(Boolean);
    const isAlone = separate.filter((other) => other.outer === outer).length === 1;
    return { ...list, start: outer.start, path: isAlone ? outer.path : path, areArrays: false, inner };
  });
}

/** Returns the longest list of objects or lists at each path, the longest first. */
async function listsIn(pieces: Pieces): Promise<readonly List[]> {
  const longest = new Map<string, List>();
  const keep = (list: List | null | undefined): void => {
    if (list && /[[{]/.test(list.first) && list.elements >= (longest.get(list.path)?.elements ?? 0)) longest.set(list.path, list);
  };
  /** The stack of open lists and objects. `name` is an object's most recent key, and `around` the nearest list. */
  const open: { readonly path: string; readonly list: List | null; readonly around: List | null; name: string }[] = [];
  let lastText = '';
  let isInText = false;
  let isEscaped = false;
  let offset = 0;
  for await (const piece of pieces)
    for (let at = 0; at < piece.length; at++, offset++) {
      const character = piece[at] as string;
      const inside = open.at(-1);
      if (inside?.around && character >= '0' && character <= '9' && !(isInText && lastText))
        inside.around.hasNumbers ||= !idKey.test(inside.name);
      if (isInText) {
        isInText = isEscaped || character !== QUOTE;
        isEscaped = !isEscaped && character === '\\';
        if (isInText && lastText.length < KEY_LENGTH_MAX) lastText += character;
        continue;
      }
      const list = inside?.list;
      if (list?.elements === 0 && character > ' ' && character !== ']') {
        list.first = character;
        list.elements = 1;
      }
      if (character === QUOTE) {
        isInText = true;
        lastText = '';
      } else if (character === ':' && inside !== undefined) inside.name = lastText;
      else if (character === ',' && list) list.elements++;
      else if (character === '{' || character === '[') {
        const path = joinKeys(inside?.path ?? '', inside?.name ?? '');
        const around = inside?.around ?? null;
        const outer = around?.outer ?? around;
        const begun = character === '[' ? { start: offset + 1, path, outer, elements: 0, first: '', hasNumbers: false } : null;
        requireDepth(open.push({ path, list: begun, around: begun ?? around, name: '' }) - 1);
      } else if (character === '}' || character === ']') {
        keep(open.pop()?.list);
        const around = open.at(-1)?.around;
        if (around && list?.hasNumbers) around.hasNumbers = true;
      }
    }
  for (const { list } of open) keep(list);
  return [...longest.values()].toSorted((left, right) => right.elements - left.elements || left.start - right.start);
}

function joinKeys(path: string, key: string): string {
  return path === '' || key === '' ? path + key : `${path}.${key}`;
}

export interface JsonTable {
  readonly names: readonly string[];
  readonly units: readonly (string | null)[];
  readonly rows: readonly (readonly Json[])[];
  /** The time from which the first column counts, if it holds elapsed time. */
  readonly start?: string;
}

/**
 * Reads JSON that has one list per column, or that uses row numbers or times as keys. Returns its tables, the longest first.
 * @throws SyntaxError
 */
export function columnLists(text: string): readonly (JsonTable & JsonList)[] {
  const value = parseExactly(text);
  const groups = pandasSplit.test(text) ? [pandasSplitLists(value)] : listGroups(value, null, '');
  const tables = (groups.length > 0 ? groups : [indexedLists(value)]).filter((group) => group !== null).map(tableOf);
  return tables.toSorted((left, right) => right.rows.length - left.rows.length);
}

function tableOf({ lists, units, path = '' }: Lists): JsonTable & JsonList {
  const names = Object.keys(lists);
  requireReadable(names.length);
  const firstList = Object.values(lists)[0] as readonly Json[];
  requireJsonValues(firstList.length * names.length);
  const rows = firstList.map((_, row) => names.map((name) => lists[name]?.[row] ?? null));
  const hasNumbers = rows.some((row) => row.some((value) => /^"?-?\d/.test(JSON.stringify(value))));
  return { path, hasNumbers, names, units: names.map((name) => (typeof units?.[name] === 'string' ? units[name] : null)), rows };
}

interface Lists {
  readonly path?: string;
  readonly lists: Readonly<Record<string, readonly Json[]>>;
  /** The unit of each list. The units come from a sibling object, such as `hourly_units`, that has the same keys as `lists`. */
  readonly units?: JsonObject | null;
}

function pandasSplitLists(value: Json): Lists | null {
  const { columns, index, data } = value as JsonObject;
  if (!Array.isArray(columns) || !Array.isArray(index) || !Array.isArray(data)) return null;
  requireJsonValues(data.length * columns.length);
  const names = columns.map((name) => (typeof name === 'string' ? name : JSON.stringify(name)));
  const lists = names.map((name, column) => [name, data.map((row) => row?.[column] ?? null)]);
  return { lists: { [columns.includes('time') ? 'index time' : 'time']: index, ...Object.fromEntries(lists) } };
}

function listGroups(value: Json, units: JsonObject | null, path: string): readonly Lists[] {
  if (!isObject(value)) return [];
  const parts = Object.entries(value);
  const lists = parts.filter((part): part is [string, readonly Json[]] => Array.isArray(part[1]));
  const length = lists[0]?.[1].length ?? 0;
  if (lists.length > 1 && length > 0 && lists.every(([, list]) => list.length === length))
    return [{ path, lists: Object.fromEntries(lists), units }];
  return parts.flatMap(([name, part]) =>
    listGroups(part, (value[`${name}_units`] as JsonObject | undefined) ?? null, joinKeys(path, name)),
  );
}

/**
 * Reads the JSON that the Python library pandas writes with `orient="columns"` or `orient="index"`.
 * In both formats, the key of a row is the row's number or time. Returns null for other shapes.
 */
function indexedLists(value: Json): Lists | null {
  if (!isObject(value)) return null;
  const parts = Object.entries(value).filter((part): part is [string, JsonObject] => isObject(part[1]));
  const isNumbered = (keys: readonly string[]) => keys.length > 0 && keys.every((key, position) => key === String(position));
  const areTimes = (all: readonly string[]) => all.length > 0 && all.every((key) => /^\d{10,19}$|^\d{4}-\d\d-\d\d/.test(key));
  const firstKeys = Object.keys(parts[0]?.[1] ?? {});
  const isTimed = areTimes(firstKeys);
  if (isNumbered(firstKeys) || isTimed) {
    // A later column may have rows that the first column lacks.
    const isRow = (key: string) => (isTimed ? areTimes([key]) : /^\d+$/.test(key));
    const keys = [...new Set(parts.flatMap(([, cells]) => Object.keys(cells)))].filter(isRow);
    requireJsonValues(keys.length * parts.length);
    const lists = Object.fromEntries(parts.map(([name, cells]) => [name, keys.map((key) => cells[key] ?? null)]));
    return { lists: isTimed ? { time: keys, ...lists } : lists };
  }
  const index = parts.map(([name]) => name);
  if (!isNumbered(index) && !areTimes(index)) return null;
  const names = new Set(parts.flatMap(([, cells]) => Object.keys(cells)));
  requireJsonValues(parts.length * names.size);
  const lists = Object.fromEntries([...names].map((name) => [name, parts.map(([, cells]) => cells[name] ?? null)]));
  return { lists: areTimes(index) ? { time: index, ...lists } : lists };
}

export type Json = string | number | LongNumber | boolean | null | readonly Json[] | JsonObject;
export type JsonObject = { readonly [name: string]: Json };
type Cells = ReadonlyMap<string, Json>;

/** A number as the file writes it. A JavaScript number would lose some of its digits. */
export class LongNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toJSON(): unknown {
    return (JSON as JSON & { rawJSON(text: string): unknown }).rawJSON(this.text);
  }
}

export function isObject(value: Json): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof LongNumber);
}

/**
 * Converts a record to one row. If `inner` is set, it is the path to a list inside the record.
 * The function then returns one row for each element of that list.
 * @throws SyntaxError
 */
export function rowsOfRecord(text: string, inner: readonly string[] | null): readonly Cells[] {
  const record = parseExactly(text);
  if (inner === null) return [cellsOf(record)];
  const rows = rowsWithin(record, inner, 0, []);
  requireJsonValues(rows.flat().reduce((values, { size }) => values + size, 0));
  return rows.map((parts) => new Map(parts.flatMap((cells) => [...cells])));
}

/**
 * Returns one row for each element of the list at `path`, whose first `depth` keys lead to `value`.
 * The objects around the list may have other properties, such as a sensor name. Each row begins with one part for each of these objects.
 * A property called `columns` is left out. It supplies the column names, as in InfluxDB.
 */
function rowsWithin(value: Json, path: readonly string[], depth: number, names: readonly Json[]): readonly (readonly Cells[])[] {
  const name = path[depth];
  if (Array.isArray(value))
    return value.flatMap((item: Json) => (name === undefined ? [[cellsOf(item, names)]] : rowsWithin(item, path, depth, names)));
  if (name === undefined || !isObject(value)) return [];
  const { [name]: inner = null, columns, ...others } = value;
  const labels = cellsOf(others);
  return rowsWithin(inner, path, depth + 1, Array.isArray(columns) ? columns : []).map((parts) => [labels, ...parts]);
}

/** Parses JSON. Keeps all digits of long numbers, and exponents beyond the range of a JavaScript number. */
export function parseExactly(json: string): Json {
  // Python writes `NaN` and `Infinity`, which are invalid JSON. Only `NaN` stands for a missing value.
  const text = /NaN|Infinity/.test(json)
    ? json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|-?\b(?:NaN|Infinity)\b/g, (part) =>
        part.startsWith('"') ? part : part.endsWith('NaN') ? 'null' : `"${part}"`,
      )
    : json;
  // The first pattern repeats its class, because that lets the search skip ahead. A count alone is many times slower.
  if (!/\d[\d.][\d.][\d.][\d.][\d.][\d.][\d.][\d.]{8}/.test(text) && !/\d[eE][-+]?\d\d\d/.test(text)) return JSON.parse(text) as Json;
  const keepDigits = (_name: string, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' && context?.source !== undefined ? new LongNumber(context.source) : value;
  return JSON.parse(text, keepDigits) as Json;
}

function cellsOf(record: Json, names: readonly Json[] = []): Cells {
  const cells = new Map<string, Json>();
  const add = (name: string, value: Json): void => {
    requireNameLength(name.length);
    if (isObject(value)) {
      for (const key in value) add(name === '' ? key : `${name}.${key}`, value[key] as Json);
    } else cells.set(name, value);
  };
  if (Array.isArray(record))
    for (const [index, value] of record.entries())
      add(typeof names[index] === 'string' ? names[index] : `(column ${index + 1})`, value as Json);
  else add('', record);
  return cells;
}
