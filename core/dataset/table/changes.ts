/**
 * Counts how a new version of a table differs from the version before. Rows are matched by their times, or by their numbers if a table has
 * no times. Columns are matched by their titles and kinds. A *reading* is a cell that is neither empty nor a time.
 * Both tables are read one column at a time, so the comparison needs only two bytes of memory for each row.
 */
import { z } from 'zod';
import { type BlockTable, planCut } from './cut-plan.ts';
import { powerOfTen } from './integers.ts';
import { type Column, EMPTY, type Table } from './table.ts';

const sizeShape = z.strictObject({ rows: z.int(), period: z.strictObject({ firstMs: z.number(), lastMs: z.number() }).nullable() });

/** What can happen to the readings of a row. If several apply, the last one counts. */
export const effects = ['kept', 'added', 'changed', 'removed'] as const;

export const changesShape = z.strictObject({
  before: sizeShape,
  after: sizeShape,
  addedColumns: z.array(z.string()),
  removedColumns: z.array(z.string()),
  units: z.array(z.strictObject({ title: z.string(), before: z.string(), after: z.string() })),
  /** `overlapping` counts the added readings whose time is within the earlier period. */
  readings: z.strictObject({ added: z.int(), overlapping: z.int(), changed: z.int(), removed: z.int() }),
  /** Whether the earlier period differs in any reading or unit. */
  altersEarlier: z.boolean(),
  /** The periods with one effect, in the order of their starts. Close ones are joined, so they can overlap. Empty without times. */
  spans: z.array(z.strictObject({ effect: z.enum(effects), firstMs: z.number(), lastMs: z.number() })),
});
export type Changes = z.infer<typeof changesShape>;

export interface ComparedVersions {
  readonly changes: Changes;
  /**
   * Whether each earlier reading is still there, with its title and time, and the earlier period has gained none.
   * Only then can no earlier reading have moved to another column or time.
   */
  readonly isContinuation: boolean;
  /** Counts the readings in the rows and columns that both tables have. */
  readonly common: { readonly equal: number; readonly different: number };
}

/** What has happened to a row. A new row is `atEdge` if it repeats the first or last time, as the exports of adjacent periods often do. */
const Row = { kept: 0, removed: 1, outside: 2, atEdge: 3, inside: 4 } as const;

const Effect = { kept: 0, added: 1, changed: 2, removed: 3 } as const;

/** Spans that are closer than this fraction of the whole period are joined, which limits their number. */
const SPAN_GAP = 1 / 200;
const TIME_DECIMALS = 9;
/** These stand for a row without a time, and for the end of a table. Both are later than any time in nanoseconds. */
const NO_TIME = 1n << 100n;
const NO_ROW = NO_TIME + 1n;

const isTime = ({ kind }: Column) => kind === 'time';
const hasTimes = ({ columns }: Table) => columns.some(isTime);

interface Counts {
  added: number;
  atEdge: number;
  inside: number;
  changed: number;
  removed: number;
  equal: number;
  different: number;
  /** A value of {@link Effect} for each row. */
  readonly rowEffects: Uint8Array;
}

/** Reads a column cell by cell. It waits only between two blocks, because waiting for each cell would be many times slower. */
class Cells {
  readonly #blocks: AsyncIterator<ArrayLike<bigint | string>> | undefined;
  readonly #factor: bigint;
  #block: ArrayLike<bigint | string> = [];
  #index = 0;

  /** Numbers are scaled to `decimals`. A column that the table lacks has only empty cells. */
  constructor(table: Table, position: number, decimals: number) {
    const column = table.columns[position];
    const blocks = column && (column.kind === 'text' ? table.texts(position) : table.integers(position));
    this.#blocks = blocks?.[Symbol.asyncIterator]();
    this.#factor = powerOfTen(decimals - (column?.decimals ?? decimals));
  }

  get exists(): boolean {
    return this.#blocks !== undefined;
  }

  get needsBlock(): boolean {
    return this.#blocks !== undefined && this.#index === this.#block.length;
  }

  async readBlock(): Promise<void> {
    this.#block = (await this.#blocks?.next())?.value ?? [];
    this.#index = 0;
  }

  /** Returns null for an empty cell. */
  next(): bigint | string | null {
    const cell = this.#block[this.#index++] ?? EMPTY;
    if (cell === EMPTY || cell === '') return null;
    return typeof cell === 'string' || this.#factor === 1n ? cell : cell * this.#factor;
  }
}

export async function compareVersions(before: Table & BlockTable, after: Table & BlockTable): Promise<ComparedVersions> {
  const rows = await matchRows(before, after);
  const pairs = matchColumns(before.columns, after.columns);
  const rowEffects = new Uint8Array(rows.length);
  const counts: Counts = { added: 0, atEdge: 0, inside: 0, changed: 0, removed: 0, equal: 0, different: 0, rowEffects };
  const addedColumns: string[] = [];
  const removedColumns: string[] = [];
  const units: Changes['units'] = [];
  for (const [earlierPosition, position] of pairs) {
    const earlier = before.columns[earlierPosition];
    const later = after.columns[position];
    const { title } = (earlier ?? later) as Column;
    if (earlier === undefined) addedColumns.push(title);
    else if (later === undefined) removedColumns.push(title);
    else if (earlier.unit !== later.unit) units.push({ title, before: earlier.unit, after: later.unit });
    const decimals = Math.max(earlier?.decimals ?? 0, later?.decimals ?? 0);
    await countReadings(rows, new Cells(before, earlierPosition, decimals), new Cells(after, position, decimals), counts);
  }

  const { added, atEdge, inside, changed, removed, equal, different } = counts;
  const isContinuation = inside + changed + removed === 0 && hasTimes(before) === hasTimes(after);
  const sizes = { before: await sizeOf(before), after: await sizeOf(after) };
  const whole = wholePeriodOf(sizes);
  const changes = {
    ...sizes,
    addedColumns,
    removedColumns,
    units,
    readings: { added, overlapping: atEdge + inside, changed, removed },
    altersEarlier: !isContinuation || atEdge + units.length > 0,
    spans: whole === null ? [] : await spansOf(before, after, rows, rowEffects, (whole.lastMs - whole.firstMs) * SPAN_GAP),
  };
  return { changes, isContinuation, common: { equal, different } };
}

/** Returns the period that both versions cover together, or null if one of them has no times. */
export function wholePeriodOf({ before, after }: Pick<Changes, 'before' | 'after'>): Changes['before']['period'] {
  if (before.period === null || after.period === null) return null;
  return { firstMs: Math.min(before.period.firstMs, after.period.firstMs), lastMs: Math.max(before.period.lastMs, after.period.lastMs) };
}

/** Joins the rows with one effect into a span if they follow each other, or are at most `gapMs` apart. */
async function spansOf(before: Table, after: Table, rows: Uint8Array, rowEffects: Uint8Array, gapMs: number): Promise<Changes['spans']> {
  const earlier = new Cells(before, before.columns.findIndex(isTime), TIME_DECIMALS);
  const later = new Cells(after, after.columns.findIndex(isTime), TIME_DECIMALS);
  const spans: Changes['spans'] = [];
  const lastByEffect: Changes['spans'] = [];
  for (let index = 0; index < rows.length; index++) {
    const isEarlier = rows[index] === Row.kept || rows[index] === Row.removed;
    const isLater = rows[index] !== Row.removed;
    if (isEarlier && earlier.needsBlock) await earlier.readBlock();
    if (isLater && later.needsBlock) await later.readBlock();
    const earlierTime = isEarlier ? earlier.next() : null;
    const time = isLater ? later.next() : earlierTime;
    if (time === null) break;

    const atMs = Number((time as bigint) / 1_000_000n);
    const effect = rowEffects[index] as 0 | 1 | 2 | 3;
    const last = lastByEffect[effect];
    if (last !== undefined && (rowEffects[index - 1] === effect || atMs - last.lastMs <= gapMs)) last.lastMs = atMs;
    else {
      const span = { effect: effects[effect], firstMs: atMs, lastMs: atMs };
      lastByEffect[effect] = span;
      spans.push(span);
    }
  }
  return spans;
}

async function sizeOf(table: BlockTable): Promise<Changes['before']> {
  return { rows: table.rows, period: (await planCut(table, {})).period };
}

/** Pairs the positions of the columns other than the time. A column that only one table has is paired with -1. */
function matchColumns(before: readonly Column[], after: readonly Column[]): (readonly [number, number])[] {
  const unmatched = new Map([...after.entries()].filter(([, { kind }]) => kind !== 'time'));
  const pairs: (readonly [number, number])[] = [];
  for (const [earlierPosition, { title, kind }] of before.entries()) {
    if (kind === 'time') continue;
    const [position = -1] = [...unmatched].find(([, column]) => column.title === title && column.kind === kind) ?? [];
    unmatched.delete(position);
    pairs.push([earlierPosition, position]);
  }
  return [...pairs, ...[...unmatched.keys()].map((position) => [-1, position] as const)];
}

/** Merges the rows of both tables by time, and returns a value of {@link Row} for each. A table has its rows without a time at its end. */
async function matchRows(before: Table, after: Table): Promise<Uint8Array> {
  const byTime = hasTimes(before) && hasTimes(after);
  const earlier = new Cells(before, byTime ? before.columns.findIndex(isTime) : -1, TIME_DECIMALS);
  const later = new Cells(after, byTime ? after.columns.findIndex(isTime) : -1, TIME_DECIMALS);
  const rows = new Uint8Array(before.rows + after.rows);
  let length = 0;
  let earlierRow = 0;
  let laterRow = 0;
  let earlierTime: bigint | undefined;
  let laterTime: bigint | undefined;
  let firstTime: bigint | undefined;
  let passedTime: bigint | undefined;

  while (earlierRow < before.rows || laterRow < after.rows) {
    if (earlierTime === undefined && earlier.needsBlock) await earlier.readBlock();
    if (laterTime === undefined && later.needsBlock) await later.readBlock();
    earlierTime ??= earlierRow < before.rows ? ((earlier.next() as bigint | null) ?? NO_TIME) : NO_ROW;
    laterTime ??= laterRow < after.rows ? ((later.next() as bigint | null) ?? NO_TIME) : NO_ROW;
    firstTime ??= earlierTime;

    let row: number;
    if (earlierTime <= laterTime) row = earlierTime === laterTime ? Row.kept : Row.removed;
    else if (passedTime === undefined || laterTime === NO_TIME) row = Row.outside;
    else if (earlierTime >= NO_TIME) row = laterTime === passedTime ? Row.atEdge : Row.outside;
    else row = laterTime === firstTime ? Row.atEdge : Row.inside;
    rows[length++] = row;

    if (row === Row.kept || row === Row.removed) {
      passedTime = earlierTime;
      earlierTime = undefined;
      earlierRow++;
    }
    if (row !== Row.removed) {
      laterTime = undefined;
      laterRow++;
    }
  }
  return rows.subarray(0, length);
}

async function countReadings(rows: Uint8Array, earlier: Cells, later: Cells, counts: Counts): Promise<void> {
  const { rowEffects } = counts;
  const isCommonColumn = earlier.exists && later.exists;
  for (let index = 0; index < rows.length; index++) {
    const row = rows[index];
    const isEarlier = row === Row.kept || row === Row.removed;
    const isLater = row !== Row.removed;
    if (isEarlier && earlier.needsBlock) await earlier.readBlock();
    if (isLater && later.needsBlock) await later.readBlock();
    const old = isEarlier ? earlier.next() : null;
    const cell = isLater ? later.next() : null;
    if (old === cell) {
      if (cell !== null) counts.equal++;
      continue;
    }
    if (isCommonColumn && row === Row.kept) counts.different++;
    const effect = cell === null ? Effect.removed : old === null ? Effect.added : Effect.changed;
    if (effect > (rowEffects[index] as number)) rowEffects[index] = effect;
    if (effect === Effect.removed) counts.removed++;
    else if (effect === Effect.changed) counts.changed++;
    else {
      counts.added++;
      if (row === Row.atEdge) counts.atEdge++;
      else if (row !== Row.outside) counts.inside++;
    }
  }
}

/** Whether earlier readings or their units are changed or removed. */
export function corrects({ readings, units }: Changes): boolean {
  return readings.changed + readings.removed + units.length > 0;
}

/** Whether the corrections may lie within a period. A changed unit concerns all times. */
export function correctsPeriod({ spans, units }: Changes, period: Changes['before']['period']): boolean {
  const corrected = spans.filter(({ effect }) => effect === 'changed' || effect === 'removed');
  if (period === null || corrected.length === 0 || units.length > 0) return true;
  return corrected.some(({ firstMs, lastMs }) => firstMs <= period.lastMs && period.firstMs <= lastMs);
}
