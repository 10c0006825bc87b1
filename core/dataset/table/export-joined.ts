/**
 * A buyer can purchase datasets from several owners for one request. This module exports them as one table, in which the purchases' rows
 * follow each other and the requested columns are converted to the request's units (docs/spec/import.md, "All purchases in one table").
 * Only one purchase is open at a time, so neither memory nor open files grow with the data.
 */
import { english, type Sentence, say } from '../../base/sentence.ts';
import { COLUMNS_MAX } from './constants.ts';
import { endsOf } from './converted.ts';
import { completePlan, type ExportPlan, type PlannedColumn, planColumn, type RequestedColumn } from './export-plan.ts';
import { blocksOf, type Cells, type ExportFormat, emptyCells, nameForPeople, shortBlocks, zoneName } from './exported.ts';
import { decimalText } from './facts.ts';
import { greater, powerOfTen } from './integers.ts';
import { roundingNote } from './rounding.ts';
import { type Column, EMPTY, INTEGER_END, type Table } from './table.ts';

export interface Purchase extends Pick<Table, 'columns' | 'rows'> {
  readonly seller: string;
  /** The columns that the buyer requested, in the request's order. Each entry says which column of this purchase supplies it. */
  readonly asked: readonly RequestedColumn[];
  open(): Promise<Table & { close(): Promise<void> }>;
}

/** Every value of a column is at most `magnitude` steps of 10^-decimals away from zero. */
interface Span {
  readonly decimals: number;
  readonly magnitude: bigint;
}

/** A column of one purchase. */
interface Source extends PlannedColumn, Span {
  readonly position: number;
}

interface Joined {
  readonly head: Pick<Column, 'kind' | 'title' | 'unit'>;
  /** The times, a column of the request, an owner's column that could not be converted, or a column that nobody requested. */
  readonly role: 'time' | 'asked' | 'unconverted' | 'extra';
  /** The column that each purchase contributes, keyed by the index of the purchase. */
  readonly sources: Map<number, Source>;
  span: Span | null;
}

/** The most purchases that one note names. */
const NAMED_MAX = 50;

/** Plans the joined table with its columns, names and notes. `purchases` must not be empty. */
export async function planJoined(purchases: readonly Purchase[], format: ExportFormat, signal?: AbortSignal): Promise<ExportPlan> {
  const all = await joinedColumns(purchases, signal);
  const joined = all.length > COLUMNS_MAX ? all.filter(({ role }) => role !== 'extra') : all;
  const planned = [
    generatedColumn('text', 'seller', []),
    generatedColumn('number', 'purchase', tableNotes(all, joined)),
    ...joined.map((each) => plannedOf(each, purchases)),
  ];
  // If names collide, the requested columns keep theirs, and the owners' titles are numbered.
  // Case is ignored, because databases ignore it too.
  const isTimeRequested = purchases.some(({ asked, columns }) => asked.some(({ position }) => columns[position]?.kind === 'time'));
  const first = joined.flatMap(({ role }, index) => (role === 'asked' || (role === 'time' && isTimeRequested) ? index + 2 : []));
  const rows = purchases.reduce((sum, purchase) => sum + purchase.rows, 0);
  const blocks = () => joinedBlocks(purchases, joined);
  return completePlan({ planned, rows, blocks }, { format, forPeople: true, first, keyOf: (name) => name.toLowerCase() });
}

/** Reads each purchase, and assigns each of its columns to a column of the joined table. */
async function joinedColumns(purchases: readonly Purchase[], signal?: AbortSignal): Promise<Joined[]> {
  const [{ asked, columns }] = purchases as [Purchase];
  const heads = asked.map(({ position, title, unit }) => ({ kind: (columns[position] as Column).kind, title, unit }));
  const time = emptyColumn(heads.find(({ kind }) => kind === 'time') ?? { kind: 'time', title: 'time', unit: 's' }, 'time');
  const slots = heads.map((head) => (head.kind === 'time' ? null : emptyColumn(head, 'asked')));
  /**
   * The joined columns that keep their owners' titles, because they were not requested or not converted.
   * They are grouped by kind, title and unit.
   */
  const others = new Map<string, Joined[]>();
  const keep = (index: number, source: Source, role: Joined['role']) => {
    const { kind, title, unit } = source.column;
    const key = JSON.stringify([role, kind, title, unit]);
    const alike = others.get(key) ?? [];
    if (alike.some((each) => add(each, index, source))) return;
    const own = emptyColumn({ kind, title, unit }, role);
    add(own, index, source);
    others.set(key, [...alike, own]);
  };
  const addOrKeepSeparate = (joined: Joined, index: number, source: Source) => {
    if (add(joined, index, source)) return;
    const name = nameForPeople(joined.head);
    const note = say`The values of "${name}" are in a column of their own. One shared column for all purchases would need numbers with more than 18 digits.`;
    keep(index, { ...source, notes: [...source.notes, note] }, 'unconverted');
  };
  for (const [index, purchase] of purchases.entries()) {
    signal?.throwIfAborted();
    const table = await purchase.open();
    try {
      for (const [slot, each] of purchase.asked.entries()) {
        const joined = slots[slot];
        if (!joined) continue;
        const source = await sourceOf(table, each.position, { ...each, title: joined.head.title });
        if (source.column === source.recorded) keep(index, source, 'unconverted');
        else addOrKeepSeparate(joined, index, source);
      }
      for (const [position, { kind }] of table.columns.entries()) {
        if (kind === 'time') addOrKeepSeparate(time, index, await sourceOf(table, position));
        else if (purchase.asked.every((each) => each.position !== position)) keep(index, await sourceOf(table, position), 'extra');
      }
    } finally {
      await table.close();
    }
  }
  return [...(time.sources.size > 0 ? [time] : []), ...slots.filter((slot) => slot !== null), ...[...others.values()].flat()];
}

function emptyColumn(head: Joined['head'], role: Joined['role']): Joined {
  return { head, role, sources: new Map(), span: null };
}

async function sourceOf(table: Table, position: number, requested?: RequestedColumn): Promise<Source> {
  const planned = await planColumn(table, position, requested);
  const ends = planned.column.kind === 'text' ? [] : await endsOf(table.integers(position));
  const magnitude = ends.map((end) => planned.change?.convert(end) ?? end).reduce((most, end) => greater(most, greater(end, -end)), 0n);
  return { ...planned, position, decimals: planned.column.decimals, magnitude };
}

/**
 * Adds a purchase's column to a joined column.
 * Returns false if the purchase already has a column there, or if a value would not fit at the combined precision.
 */
function add(joined: Joined, index: number, source: Source): boolean {
  const spans = [source, joined.span ?? source];
  const decimals = Math.max(...spans.map((span) => span.decimals));
  const magnitude = spans.map((span) => span.magnitude * powerOfTen(decimals - span.decimals)).reduce(greater);
  if (joined.sources.has(index) || magnitude >= INTEGER_END) return false;
  joined.sources.set(index, source);
  joined.span = { decimals, magnitude };
  return true;
}

function generatedColumn(kind: Column['kind'], title: string, notes: readonly Sentence[]): PlannedColumn {
  const column = { kind, title, unit: '', decimals: 0, rounded: false };
  return { recorded: column, column, change: null, notes };
}

function tableNotes(all: readonly Joined[], kept: readonly Joined[]): Sentence[] {
  return [
    kept.length < all.length &&
      say`The columns that you did not request are left out, because the table would have ${all.length} columns. Save a purchase alone to get them.`,
    kept.some(({ role, sources }) => role === 'extra' && sources.size > 1) &&
      say`Columns that you did not request are joined if they have the same name and unit. They may still measure different things.`,
  ].filter((note) => note !== false);
}

function plannedOf({ head, role, sources, span }: Joined, purchases: readonly Purchase[]): PlannedColumn {
  const name = nameForPeople(head);
  const times = head.kind === 'time' ? purchases.flatMap(({ columns }) => columns.filter(({ kind }) => kind === 'time')) : [];
  const zones = new Set(times.map((column) => zoneName([column])));
  const zone = zones.size === 1 ? times[0]?.zone : undefined;
  const column = { ...head, decimals: span?.decimals ?? 0, rounded: false, ...(zone !== undefined && { zone }) };
  const coarsest = [...sources.values()].reduce((least, { decimals }) => Math.min(least, decimals), column.decimals);
  const step = (decimals: number) => ({ decimal: decimalText(1n, decimals) });
  const general = [
    zones.size > 1 && say`The purchases have different time zones, so "${name}" is in UTC.`,
    head.kind === 'number' &&
      coarsest < column.decimals &&
      say`The purchases have different precisions, from ${step(column.decimals)} to ${step(coarsest)}, in "${name}". Zeros at the end of a number do not mean more precision.`,
  ].filter((note) => note !== false);
  const lacking = role === 'time' || role === 'asked' ? [say`"${name}" is empty.`] : [];
  const notes = purchases.map((_, index) => {
    const source = sources.get(index);
    return source === undefined ? lacking : [...source.notes, roundingNote(source.recorded) ?? []].flat();
  });
  return { recorded: column, column, change: null, notes: [...general, ...byPurchase(notes)] };
}

/** Merges the notes of all purchases, so that each note appears once, with the numbers of the purchases that it concerns. */
function byPurchase(notes: readonly (readonly Sentence[])[]): Sentence[] {
  const numbered = notes.flatMap((some, index) => some.map((note) => ({ note, number: index + 1 })));
  return [...Map.groupBy(numbered, ({ note }) => english(note)).values()].flatMap((group) => {
    const [{ note, number }] = group as [(typeof group)[number]];
    if (group.length === 1) return say`Purchase ${String(number)}: ${note}`;
    if (group.length === notes.length) return say`All purchases: ${note}`;
    return Array.from({ length: Math.ceil(group.length / NAMED_MAX) }, (_, part) => {
      const numbers = group.slice(part * NAMED_MAX, (part + 1) * NAMED_MAX).map((each) => each.number);
      return say`Purchases ${numbers.join(', ')}: ${note}`;
    });
  });
}

async function* joinedBlocks(purchases: readonly Purchase[], joined: readonly Joined[]): AsyncGenerator<readonly Cells[]> {
  for (const [index, purchase] of purchases.entries()) {
    const table = await purchase.open();
    try {
      for await (const block of shortBlocks(blocksOf(table), joined.length + 2)) {
        const rows = block[0]?.length ?? 0;
        const cells = joined.map((each) => cellsOf(each, each.sources.get(index), block, rows));
        yield [new Array<string>(rows).fill(purchase.seller), new BigInt64Array(rows).fill(BigInt(index + 1)), ...cells];
      }
    } finally {
      await table.close();
    }
  }
}

function cellsOf({ head, span }: Joined, source: Source | undefined, block: readonly Cells[], rows: number): Cells {
  if (source === undefined) return emptyCells(head.kind, rows);
  const cells = block[source.position] as Cells;
  if (!(cells instanceof BigInt64Array)) return cells;
  const converted = source.change === null ? cells : cells.map(source.change.convert);
  const factor = powerOfTen((span as Span).decimals - source.decimals);
  return factor === 1n ? converted : converted.map((integer) => (integer === EMPTY ? EMPTY : integer * factor));
}
