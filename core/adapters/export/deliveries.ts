/** Exports a stretch of a feed's deliveries as one file, with the columns of the growing table. Only one delivery is open at a time. */
import { type Sentence, say } from '../../base/sentence.ts';
import { completePlan, type PlannedColumn } from '../../dataset/table/export-plan.ts';
import type { Cells } from '../../dataset/table/exported.ts';
import { floorDivide, greater, powerOfTen } from '../../dataset/table/integers.ts';
import { precisionOf, roundingNote } from '../../dataset/table/rounding.ts';
import { type Column, decimalsOf, EMPTY, INTEGER_END, type Table } from '../../dataset/table/table.ts';
import type { TransferOptions } from '../../sharing/service-ports.ts';
import { type ExportFile, requirePossible, writePlanned } from './export-table.ts';
import { fitted, type HeldColumn, widened } from './growing/columns.ts';
import type { Series } from './growing/shapes.ts';

/** The stretch holds `fromMs`, but not `untilMs`. `columns` are those of the subscribed version. */
export interface FeedStretch {
  readonly listingId: string;
  readonly columns: readonly Series[];
  readonly fromMs: number;
  readonly untilMs: number;
}

/** What the deliveries together hold in one column. */
interface Span {
  /** The column of the delivery with the most decimal places. */
  finest: Column;
  /** The column of the delivery that the owner has rounded most. */
  rounded: Column | null;
  /** The largest absolute value, with `DECIMALS_MAX` places. */
  magnitude: bigint;
}

const DECIMALS_MAX = decimalsOf.number[1];

/** `offerIds` must not be empty. @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `EXPORT_NOT_POSSIBLE` */
export async function exportDeliveries(
  offerIds: readonly string[],
  stretch: FeedStretch,
  target: ExportFile,
  open: (offerId: string) => Promise<Table & { close(): Promise<void> }>,
  options: TransferOptions,
): Promise<{ rows: number; notes: readonly Sentence[] }> {
  let held: HeldColumn[] = [];
  async function* pieces() {
    for (const offerId of offerIds) {
      options.signal?.throwIfAborted();
      const table = await open(offerId);
      try {
        held = await widened(held, stretch.columns, table);
        const { columns, blocks } = fitted(table, held);
        for await (const block of blocks()) yield { columns, block: within(block, stretch) };
      } finally {
        await table.close();
      }
    }
  }
  requirePossible(target, 0);
  const spans: Span[] = [];
  let rows = 0;
  for await (const { columns, block } of pieces()) {
    rows += block[0]?.length ?? 0;
    for (const [at, column] of columns.entries()) spans[at] = extended(spans[at], column, block[at] ?? []);
  }
  requirePossible(target, rows);
  const planned = spans.map(plannedOf);
  async function* blocks() {
    for await (const { columns, block } of pieces()) {
      if (block[0]?.length === 0) continue;
      yield block.map((cells, at) => {
        const places = (planned[at] as PlannedColumn).column.decimals - (columns[at] as Column).decimals;
        return places !== 0 && cells instanceof BigInt64Array
          ? cells.map((cell) => (cell === EMPTY ? cell : shifted(cell, places)))
          : cells;
      });
    }
  }
  const plan = await completePlan({ planned, rows, blocks }, { format: target.format, forPeople: false, first: [] }, options.signal);
  const { notes } = await writePlanned(plan, target, [`Feed ${stretch.listingId}, received with Vouchsafe`], options);
  return { rows, notes };
}

function within(block: readonly Cells[], { fromMs, untilMs }: FeedStretch): Cells[] {
  const from = 1000n * BigInt(fromMs);
  const until = 1000n * BigInt(untilMs);
  const isInside = Array.from(block[0] as BigInt64Array, (time) => time >= from && time < until);
  const keeps = (_: unknown, row: number) => isInside[row];
  return isInside.includes(false) ? block.map((cells) => cells.filter(keeps)) : [...block];
}

function extended(span: Span | undefined, column: Column, cells: Cells): Span {
  const { finest = column, rounded = null, magnitude = 0n } = span ?? {};
  const largest =
    cells instanceof BigInt64Array ? cells.reduce((most, cell) => (cell === EMPTY ? most : greater(most, greater(cell, -cell))), 0n) : 0n;
  return {
    finest: column.decimals > finest.decimals ? column : finest,
    rounded: column.rounded && (rounded === null || column.decimals < rounded.decimals) ? column : rounded,
    magnitude: greater(magnitude, shifted(largest, DECIMALS_MAX - column.decimals)),
  };
}

/** A file's column has one number of decimal places, and its values must fit into 64 bits. */
function plannedOf({ finest, rounded, magnitude }: Span): PlannedColumn {
  let { decimals } = finest;
  while (shifted(magnitude, decimals - DECIMALS_MAX) >= INTEGER_END) decimals--;
  const notes = [(rounded && roundingNote(rounded)) ?? []].flat();
  if (decimals < finest.decimals)
    notes.push(say`This file rounds "${finest.title}" to ${precisionOf(decimals)}, because its periods together need more than 18 digits.`);
  const column = { ...finest, decimals, rounded: notes.length > 0 };
  return { recorded: column, column, change: null, notes };
}

/** Multiplies by 10^places, and rounds to the nearest integer. */
function shifted(integer: bigint, places: number): bigint {
  const factor = powerOfTen(Math.abs(places));
  return places >= 0 ? integer * factor : floorDivide(integer + factor / 2n, factor);
}
