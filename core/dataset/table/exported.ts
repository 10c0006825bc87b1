/** Column names, row blocks and time zones for all export formats. */
import { Zone } from '../import/zones.ts';
import { blockCount } from './payload.ts';
import type { Column, Table } from './table.ts';

/** The format `csv-comma` is CSV with a decimal comma, and with semicolons between cells. */
export const exportFormats = ['csv', 'csv-comma', 'xlsx', 'parquet'] as const;
export type ExportFormat = (typeof exportFormats)[number];

/** The cells of one column in one block. */
export type Cells = BigInt64Array | readonly string[];

/**
 * Returns each column's name with its unit. `includesZone` adds the zone to the time column's name.
 * Set `includesZone` if the export format cannot store zones.
 */
export function exportedNames(columns: readonly Column[], includesZone: boolean): readonly string[] {
  const names = columns.map(({ title, unit, kind }) => {
    const detail = kind === 'time' ? (includesZone ? zoneName(columns) : '') : unit;
    return detail === '' ? title : `${title} (${detail})`;
  });
  return uniqueNames(names, ' ');
}

/** Appends `separator` and a number to each name that repeats an earlier one. */
export function uniqueNames(names: readonly string[], separator: string): string[] {
  const taken = new Set<string>();
  for (const name of names) {
    let own = name;
    for (let count = 2; taken.has(own); count++) own = `${name}${separator}${count}`;
    taken.add(own);
  }
  return [...taken];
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

/** Returns the zone of a table's times, or null for UTC or an unknown zone. */
export function zoneOf(columns: readonly Column[]): Zone | null {
  const name = columns.find(({ kind }) => kind === 'time')?.zone;
  return name === undefined ? null : Zone.named(name);
}

/** Returns the name of the table's time zone, such as `UTC`, `UTC+01:00` or `Europe/Berlin`. */
export function zoneName(columns: readonly Column[]): string {
  return zoneOf(columns)?.name.replace(/^[+-]/, 'UTC$&') ?? 'UTC';
}

/** Converts a UTC time to the zone's local time. Also returns the zone's offset in minutes east of UTC. */
export function onClock(integer: bigint, decimals: number, zone: Zone | null): { readonly local: bigint; readonly offset: number } {
  const second = 10n ** BigInt(decimals);
  const seconds = Number(integer / second);
  // Use UTC for very distant times, because zone rules cover only a few centuries.
  const offset = zone === null || Math.abs(seconds) > 1e10 ? 0 : Math.round(zone.offsetAt(seconds) / 60);
  return { local: integer + BigInt(offset * 60) * second, offset };
}
