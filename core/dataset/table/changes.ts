/**
 * Counts how a new version of a table differs from the version before. Rows are matched by their times, or by their numbers if a table has
 * no times. Columns are matched by their titles and kinds. A *reading* is a cell that is neither empty nor a time.
 */
import { z } from 'zod';
import { BLOCK_ROWS } from './constants.ts';
import { endsOf } from './converted.ts';
import { type BlockTable, millisecondsOf, planCut } from './cut-plan.ts';
import { type Cell, cellsAt, isTime, isValue, type MergedRows, mergeRows, NO_TIME, rescale } from './merged-rows.ts';
import type { Column, Table } from './table.ts';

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
  /** Counts the readings in the rows and columns that both tables have, except for blocks that were known to be equal. */
  readonly common: { readonly equal: number; readonly different: number };
}

/** Spans that are closer than this fraction of the whole period are joined, which limits their number. */
const SPAN_GAP = 1 / 200;

/** The positions of a column in both tables. The position is -1 in a table that lacks the column. */
type Pair = readonly [before: number, after: number];

/** `keptBlocks` says how many blocks a merge has kept as they are, as it has the row after them. */
export async function compareVersions(before: Table & BlockTable, after: Table & BlockTable, keptBlocks = 0): Promise<ComparedVersions> {
  const pairs = matchColumns(before.columns, after.columns);
  // A renamed column counts as removed and added, also where its cells are equal.
  const firstRow = pairs.every(([earlier, later]) => earlier === later) ? keptBlocks * BLOCK_ROWS : 0;
  const sizes = { before: await sizeOf(before), after: await sizeOf(after) };
  const whole = wholePeriodOf(sizes);
  const gapMs = whole === null ? 0 : (whole.lastMs - whole.firstMs) * SPAN_GAP;
  const decimals = Math.max(0, ...[...before.columns, ...after.columns].filter(isTime).map((column) => column.decimals));
  const earlierTimes = before.columns.find(isTime);
  const ends = earlierTimes === undefined ? [] : await endsOf(before.integers(before.columns.indexOf(earlierTimes)));
  const [firstTime = 0n, lastTime = 0n] = ends.map((end) => rescale(end, decimals - (earlierTimes?.decimals ?? 0)));
  const counts = { added: 0, atEdge: 0, inside: 0, changed: 0, removed: 0, equal: 0, different: 0 };

  /** Counts the readings of one column in a block, and raises each row's index in {@link effects}. */
  const countReadings = async ([earlierPosition, position]: Pair, block: MergedRows, rowEffects: Uint8Array): Promise<void> => {
    const [earlier, later] = [before.columns[earlierPosition], after.columns[position]];
    const places = earlier && later ? later.decimals - earlier.decimals : 0;
    const earlierCells = await cellsAt(before, earlierPosition, block.stored);
    const laterCells = await cellsAt(after, position, block.added);
    for (let row = 0; row < rowEffects.length; row++) {
      const old = readingOf(earlierCells[row], places);
      const cell = readingOf(laterCells[row], -places);
      if (old === cell) {
        if (cell !== null) counts.equal++;
        continue;
      }
      const isCommonRow = (block.stored[row] as number) >= 0 && (block.added[row] as number) >= 0;
      if (earlier && later && isCommonRow) counts.different++;
      const effect = cell === null ? 'removed' : old === null ? 'added' : 'changed';
      rowEffects[row] = Math.max(rowEffects[row] as number, effects.indexOf(effect));
      counts[effect]++;
      if (effect !== 'added') continue;
      const time = block.times[row] as bigint;
      if (isCommonRow || (time > firstTime && time < lastTime)) counts.inside++;
      // The exports of adjacent periods often repeat the first or last time.
      else if (time === firstTime || time === lastTime) counts.atEdge++;
    }
  };

  const spans: Changes['spans'] = [];
  const lastByEffect: Changes['spans'] = [];
  let previous: number | undefined;
  for await (const block of mergeRows(before, after, { decimals, pairs: 'all', firstRows: [firstRow, firstRow] })) {
    const rowEffects = new Uint8Array(block.times.length);
    for (const pair of pairs) await countReadings(pair, block, rowEffects);
    // Rows with one effect form a span if they follow each other, or are at most `gapMs` apart.
    for (const [row, time] of block.times.entries()) {
      if (whole === null || time === NO_TIME) break;
      const atMs = millisecondsOf(time, decimals);
      const effect = rowEffects[row] as 0 | 1 | 2 | 3;
      const last = lastByEffect[effect];
      if (last !== undefined && (previous === effect || atMs - last.lastMs <= gapMs)) last.lastMs = atMs;
      else {
        // The first row is a kept one if any are skipped, and its span includes them.
        lastByEffect[effect] = {
          effect: effects[effect],
          firstMs: spans.length === 0 && firstRow > 0 ? whole.firstMs : atMs,
          lastMs: atMs,
        };
        spans.push(lastByEffect[effect]);
      }
      previous = effect;
    }
  }

  const { added, atEdge, inside, changed, removed, equal, different } = counts;
  const columns = pairs.map(([earlier, later]) => [before.columns[earlier], after.columns[later]]);
  const units = columns.flatMap(([old, now]) =>
    old && now && old.unit !== now.unit ? { title: old.title, before: old.unit, after: now.unit } : [],
  );
  const isContinuation = inside + changed + removed === 0 && before.columns.some(isTime) === after.columns.some(isTime);
  const changes = {
    ...sizes,
    addedColumns: columns.flatMap(([old, now]) => (now && !old ? now.title : [])),
    removedColumns: columns.flatMap(([old, now]) => (old && !now ? old.title : [])),
    units,
    readings: { added, overlapping: atEdge + inside, changed, removed },
    altersEarlier: !isContinuation || atEdge + units.length > 0,
    spans,
  };
  return { changes, isContinuation, common: { equal, different } };
}

/** Returns null for an empty cell. A number gains `places` decimal places, but never loses any. */
function readingOf(cell: Cell | undefined, places: number): Cell | null {
  if (!isValue(cell)) return null;
  return typeof cell === 'string' || places < 0 ? cell : rescale(cell, places);
}

/** Returns the period that both versions cover together, or null if one of them has no times. */
export function wholePeriodOf({ before, after }: Pick<Changes, 'before' | 'after'>): Changes['before']['period'] {
  if (before.period === null || after.period === null) return null;
  return { firstMs: Math.min(before.period.firstMs, after.period.firstMs), lastMs: Math.max(before.period.lastMs, after.period.lastMs) };
}

export async function sizeOf(table: BlockTable): Promise<Changes['before']> {
  return { rows: table.rows, period: table.columns.some(isTime) ? (await planCut(table, { columns: [] })).period : null };
}

/** Pairs the positions of the columns other than the time. */
function matchColumns(before: readonly Column[], after: readonly Column[]): Pair[] {
  const unmatched = new Map([...after.entries()].filter(([, { kind }]) => kind !== 'time'));
  const pairs: Pair[] = [];
  for (const [earlierPosition, { title, kind }] of before.entries()) {
    if (kind === 'time') continue;
    const [position = -1] = [...unmatched].find(([, column]) => column.title === title && column.kind === kind) ?? [];
    unmatched.delete(position);
    pairs.push([earlierPosition, position]);
  }
  return [...pairs, ...[...unmatched.keys()].map((position) => [-1, position] as const)];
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
