/**
 * Helpers that all formats share when a table is exported to CSV, Excel or Parquet.
 * They build safe and unique column names, read the table in blocks of rows, and convert its times to local time.
 */
import { Zone } from '../import/time/zones.ts';
import { unitForPeople } from '../units/for-people.ts';
import { isSameUnit, readUnit } from '../units/spelling.ts';
import { titleWithoutUnit, unitInName } from '../units/titles.ts';
import { floorDivide, powerOfTen } from './integers.ts';
import { blockCount } from './payload.ts';
import { type Column, EMPTY, type Table } from './table.ts';

/** The format `csv-comma` is CSV with a decimal comma, and with semicolons between cells. */
export const exportFormats = ['csv', 'csv-comma', 'xlsx', 'parquet'] as const;
export type ExportFormat = (typeof exportFormats)[number];

export type Cells = BigInt64Array | readonly string[];

export function emptyCells(kind: Column['kind'], rows: number): BigInt64Array | string[] {
  return kind === 'text' ? new Array<string>(rows).fill('') : new BigInt64Array(rows).fill(EMPTY);
}

/** A table that is read in blocks of any length. Each call of `blocks` starts at the first row. */
export interface BlockTable extends Pick<Table, 'columns' | 'rows'> {
  blocks(): AsyncIterable<readonly Cells[]>;
}

/** A table as it goes into a file. The lists have one entry for each column. */
export interface ExportedTable extends BlockTable {
  readonly names: readonly string[];
  /** Whether each column has more digits than the format's usual type holds, and so needs another type (see `ColumnLimits`). */
  readonly long: readonly boolean[];
}

/** Zone rules cover only a few centuries. Times that are further from 1970 than this many seconds are written in UTC. */
export const ZONE_SECONDS_MAX = 1e10;

/**
 * Returns each column's name with its unit. `includesZone` adds the zone to the time column's name.
 * Set `includesZone` if the export format cannot store zones.
 */
export function exportedNames(columns: readonly Column[], includesZone: boolean, nameOf = nameWithCode): readonly string[] {
  return columns.map((column) => {
    if (column.kind !== 'time') return plainText(nameOf(column));
    return plainText(includesZone && column.zone !== UNKNOWN_ZONE ? `${column.title} (${zoneName(columns)})` : column.title);
  });
}

/** Appends the unit's code, even if the title has a unit. Scripts depend on these names. */
export function nameWithCode({ title, unit }: Pick<Column, 'title' | 'unit'>): string {
  return unit === '' ? title : `${title} (${unit})`;
}

/** Appends the unit as people write it, unless the title already names that unit. */
export function nameForPeople({ kind, title, unit }: Pick<Column, 'title' | 'unit'> & Partial<Column>): string {
  return kind === 'time' || unit === '' || titleNamesUnit({ title, unit }) ? title : `${title} (${unitForPeople(unit)})`;
}

/** Names a table that has no other name after its columns, as in `Flow, Pressure +9`. The name has no words, so it suits every language. */
export function nameByColumns(columns: readonly Pick<Column, 'kind' | 'title'>[]): string {
  const titles = columns.filter(({ kind }) => kind !== 'time' || columns.length === 1).map(({ title }) => titleWithoutUnit(title));
  return titles.length > 3 ? `${titles.slice(0, 2).join(', ')} +${titles.length - 2}` : titles.join(', ');
}

export function titleNamesUnit({ title, unit }: Pick<Column, 'title' | 'unit'>): boolean {
  const written = unitInName(title);
  if (written === null) return false;
  return written === unitForPeople(unit) || readUnit(written, title).meanings.some((meaning) => isSameUnit(meaning, unit));
}

/** Replaces the characters that could command a terminal or reverse the direction of a line. Tabs and line breaks stay. */
export function plainText(text: string): string {
  return text.replaceAll(/(?![\t\n]|\r\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, '\ufffd');
}

/** Appends `separator` and a number to each name that repeats an earlier one. Names with the same `keyOf` count as equal. */
export function uniqueNames(names: readonly string[], separator: string, keyOf = (name: string) => name): string[] {
  const taken = new Set<string>();
  return names.map((name) => {
    let own = name;
    for (let count = 2; taken.has(keyOf(own)); count++) own = `${name}${separator}${count}`;
    taken.add(keyOf(own));
    return own;
  });
}

/** Yields all cells, one block of rows at a time. */
export async function* blocksOf(table: Table): AsyncGenerator<readonly Cells[]> {
  const readers = table.columns.map(({ kind }, position): AsyncIterator<Cells> => {
    const cells: AsyncIterable<Cells> = kind === 'text' ? table.texts(position) : table.integers(position);
    return cells[Symbol.asyncIterator]();
  });
  for (let block = 0; block < blockCount(table.rows); block++)
    yield await Promise.all(readers.map(async (reader) => (await reader.next()).value as Cells));
}

const FORMATTED_CELLS_MAX = 1 << 19;

/** Splits the blocks of a table with `width` columns into fewer rows. A whole block could delay a cancellation by many seconds. */
export async function* shortBlocks(blocks: AsyncIterable<readonly Cells[]>, width?: number): AsyncGenerator<readonly Cells[]> {
  for await (const block of blocks) {
    const rows = block[0]?.length ?? 0;
    const step = Math.ceil(FORMATTED_CELLS_MAX / (width ?? block.length));
    if (rows <= step) yield block;
    else for (let first = 0; first < rows; first += step) yield block.map((cells) => cells.slice(first, first + step));
  }
}

/** The `zone` of a column whose times are stored as they were written, because nobody has said in which zone they are. */
export const UNKNOWN_ZONE = 'unknown';

/** Whether a table has times of an unknown zone. Such a table must not leave the home. */
export function isZoneUnknown(columns: readonly Pick<Column, 'zone'>[]): boolean {
  return columns.some(({ zone }) => zone === UNKNOWN_ZONE);
}

/** Returns the zone of a table's times, or null for UTC or an unknown zone. */
export function zoneOf(columns: readonly Column[]): Zone | null {
  const name = columns.find(({ kind }) => kind === 'time')?.zone;
  return name === undefined || name === UNKNOWN_ZONE ? null : Zone.named(name);
}

/** Returns the name of the table's time zone, such as `UTC`, `UTC+01:00` or `Europe/Berlin`. */
export function zoneName(columns: readonly Column[]): string {
  return zoneOf(columns)?.name.replace(/^[+-]/, 'UTC$&') ?? 'UTC';
}

/** Returns a time's whole seconds in the zone, the digits after the seconds, and the zone's offset in minutes east of UTC. */
export function toLocalTime(integer: bigint, decimals: number, zone: Zone | null): Record<'seconds' | 'fraction' | 'offset', number> {
  const second = powerOfTen(decimals);
  const whole = floorDivide(integer, second);
  const utc = Number(whole);
  const offset = zone === null || Math.abs(utc) > ZONE_SECONDS_MAX ? 0 : Math.round(zone.offsetAt(utc) / 60);
  return { seconds: utc + 60 * offset, fraction: Number(integer - whole * second), offset };
}

/** Whether two names differ at most in their letter case, which is not worth a note. A unit's case counts, as in mW and MW. */
export function isSameName(one: string, other: string): boolean {
  const comparable = (name: string) => name.replace(/^[^([]*/, (title) => title.toLowerCase());
  return comparable(one) === comparable(other);
}
