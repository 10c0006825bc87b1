/**
 * Prepares a table for export to a file. The columns that a buyer requested get the request's titles and units, and all columns get unique
 * names. Every change and loss is recorded in a note for the user.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { zoneNote } from '../import/time/doubtful-zone.ts';
import { unitForPeople } from '../units/for-people.ts';
import { isSameUnit } from '../units/spelling.ts';
import { unitInName } from '../units/titles.ts';
import { type UnitChange, unitChange } from './converted.ts';
import { startsLikeFormula } from './csv.ts';
import {
  blocksOf,
  type ExportedTable,
  type ExportFormat,
  exportedNames,
  isSameName,
  nameForPeople,
  nameWithCode,
  titleNamesUnit,
  uniqueNames,
} from './exported.ts';
import { precisionOf } from './rounding.ts';
import type { Column, Table } from './table.ts';
import type { Fraction } from './units.ts';

/** The title and the unit that a buyer requested for the column at `position`. */
export interface RequestedColumn {
  readonly position: number;
  readonly title: string;
  readonly unit: string;
  /** Why the column may not mean what was requested. Such a column is neither renamed nor converted. */
  readonly doubt: Sentence | null;
}

export interface PlannedColumn {
  readonly recorded: Column;
  readonly column: Column;
  readonly change: UnitChange | null;
  readonly notes: readonly Sentence[];
}

export interface ExportPlan extends Omit<ExportedTable, 'long'> {
  readonly planned: readonly PlannedColumn[];
}

export interface ExportStyle {
  readonly format: ExportFormat;
  /** Whether the names have units as people write them, instead of the units' codes. */
  readonly forPeople: boolean;
  readonly asked: readonly RequestedColumn[];
}

export async function planExport(source: Table, { format, forPeople, asked }: ExportStyle): Promise<ExportPlan> {
  const requestedAt = (position: number) => asked.find((each) => each.position === position);
  const planned = await Promise.all(source.columns.map((_, position) => planColumn(source, position, requestedAt(position))));
  async function* blocks() {
    for await (const block of blocksOf(source))
      yield block.map((cells, position) => {
        const change = planned[position]?.change;
        return change && cells instanceof BigInt64Array ? cells.map(change.convert) : cells;
      });
  }
  // Requested columns get their names first.
  // The owner's proof covers only those columns, so another column must not take a name that the buyer looks for.
  const first = asked.map(({ position }) => position);
  return completePlan({ planned, rows: source.rows, blocks }, { format, forPeople, first });
}

interface Naming extends Omit<ExportStyle, 'asked'> {
  /** The positions of the columns that keep their names if several columns have the same name, the most important first. */
  readonly first: readonly number[];
  /** See `uniqueNames`. */
  readonly keyOf?: (name: string) => string;
}

/** Names the columns, and notes the names that had to change. */
export function completePlan(
  { planned, rows, blocks }: Pick<ExportPlan, 'planned' | 'rows' | 'blocks'>,
  { format, forPeople, first, keyOf }: Naming,
): ExportPlan {
  const table = { columns: planned.map(({ column }) => column), rows, blocks };
  const preferredNames = exportedNames(
    table.columns,
    format === 'xlsx' || format === 'csv-comma',
    forPeople ? nameForPeople : nameWithCode,
  ).map((name) => (forPeople ? visibleLine(name) : name));
  const order = [...new Set([...first, ...preferredNames.keys()])];
  const unique = uniqueNames(
    order.map((position) => preferredNames[position] as string),
    ' ',
    keyOf,
  );
  const names = preferredNames.map((_, position) => unique[order.indexOf(position)] as string);
  const notesAt = (at: number) => nameNotes(names[at] as string, preferredNames[at] as string, format);
  return { ...table, names, planned: planned.map((each, position) => ({ ...each, notes: [...each.notes, ...notesAt(position)] })) };
}

/** Plans one column. If it cannot get the requested name and unit, `column` is the same object as `recorded`. */
export async function planColumn(table: Table, position: number, requested: RequestedColumn | undefined): Promise<PlannedColumn> {
  const planned = await convertAsRequested(table, position, requested);
  return { ...planned, notes: [...planned.notes, ...recordNotes(planned.recorded)] };
}

async function convertAsRequested(table: Table, position: number, requested: RequestedColumn | undefined): Promise<PlannedColumn> {
  const recorded = table.columns[position] as Column;
  const kept = { recorded, column: recorded, change: null };
  if (requested === undefined) return { ...kept, notes: [] };
  const own = nameForPeople(recorded);
  if (requested.doubt !== null) return { ...kept, notes: [say`"${own}" is not converted and keeps its name. ${requested.doubt}`] };
  const column = { ...recorded, title: requested.title, unit: requested.unit };
  const name = nameForPeople(column);
  const renamed = isSameName(name, own) ? [] : [say`"${name}" is the owner's column "${own}".`];
  if (isSameUnit(requested.unit, recorded.unit)) return { ...kept, column, notes: renamed };
  const change = await unitChange(recorded, requested.unit, table.integers(position));
  if (change === null)
    return { ...kept, notes: [say`"${own}" is not converted and keeps its name. Its values do not fit into the requested unit.`] };
  const converted = { ...column, decimals: change.decimals };
  return { recorded, column: converted, change, notes: [...renamed, changeNote(name, recorded, converted, change)] };
}

function changeNote(name: string, recorded: Column, { unit, decimals }: Column, { factor, offset, isExact }: UnitChange): Sentence {
  const from = unitForPeople(recorded.unit);
  const to = unitForPeople(unit);
  const [shift, parts] = offset;
  const added = shift === 0n ? '' : ` ${shift < 0n ? '−' : '+'} ${fractionText([shift < 0n ? -shift : shift, parts])}`;
  const formula = `x · ${fractionText(factor)}${added}`;
  if (isExact) return say`"${name}" is converted from ${from} to ${to} as ${formula}, without rounding.`;
  return say`"${name}" is converted from ${from} to ${to} as ${formula}, and rounded to ${precisionOf(decimals)}. Different values stay different.`;
}

export function fractionText([numerator, denominator]: Fraction): string {
  return denominator === 1n ? String(numerator) : `${numerator}/${denominator}`;
}

/** Warns if the owner's record of a column contradicts itself or has several meanings. */
function recordNotes(column: Column): Sentence[] {
  const { kind, title, unit, zone } = column;
  if (kind === 'time' || zone !== undefined) return [zoneNote(zone) ?? []].flat();
  const written = unitInName(title);
  if (written === null || unit === '' || titleNamesUnit(column)) return [];
  return [say`The owner's title "${title}" says ${written}, but the column is recorded in ${unitForPeople(unit)}.`];
}

function nameNotes(name: string, preferredName: string, format: ExportFormat): Sentence[] {
  return [
    name !== preferredName && say`"${name}" has a number at its end, because another column is called "${preferredName}".`,
    format.startsWith('csv') && startsLikeFormula(name) && say`A space is put before the name "${name}", which looks like a formula.`,
  ].filter((note) => note !== false);
}
