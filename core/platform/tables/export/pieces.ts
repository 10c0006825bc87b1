/**
 * Exports several blocks of rows ("pieces") with the same columns as one file, for example the hours of a feed. Numbers are stored as
 * integers with a count of decimal places, which can differ from piece to piece. Each column is therefore rescaled to one common precision.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { extendEnds } from '../../../dataset/table/converted.ts';
import { completePlan, type PlannedColumn } from '../../../dataset/table/export-plan.ts';
import type { Cells } from '../../../dataset/table/exported.ts';
import { floorDivide, greater, powerOfTen } from '../../../dataset/table/integers.ts';
import { precisionOf, roundingNote } from '../../../dataset/table/rounding.ts';
import { type Column, decimalsOf, EMPTY, INTEGER_END } from '../../../dataset/table/table.ts';
import type { TransferOptions } from '../../rules/messages/service-ports.ts';
import { type ExportTarget, requirePossible, writePlanned } from './export-table.ts';

export interface Piece {
  readonly columns: readonly Column[];
  readonly block: readonly Cells[];
}

/** The precision and range of one column over all pieces. */
interface Span {
  /** The column of the piece with the most decimal places. */
  finest: Column;
  /** The column of the piece that the owner has rounded most. */
  rounded: Column | null;
  /** The largest absolute value, with `DECIMALS_MAX` places. */
  magnitude: bigint;
}

const DECIMALS_MAX = decimalsOf.number[1];

/**
 * Writes the file. `pieces` is called several times, and must yield the same data each time.
 * If all pieces have the same columns, pass the expected number of rows as `uniformRows`. That spares one reading of all pieces.
 * @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `EXPORT_NOT_POSSIBLE`
 */
export async function exportPieces(
  pieces: () => AsyncIterable<Piece>,
  { uniformRows, ...target }: Omit<ExportTarget, 'asked'> & { readonly uniformRows?: number | undefined },
  source: string,
  options: TransferOptions,
): Promise<{ rows: number; notes: readonly Sentence[]; description: string | null }> {
  const { format, forPeople = false } = target;
  requirePossible(target, 0);
  const spans: Span[] = [];
  let rows = 0;
  for await (const { columns, block } of pieces()) {
    rows += block[0]?.length ?? 0;
    for (const [at, column] of columns.entries()) spans[at] = extended(spans[at], column, block[at] ?? []);
    if (uniformRows !== undefined) break;
  }
  rows = uniformRows ?? rows;
  requirePossible(target, rows);
  const planned = spans.map(plannedOf);
  async function* blocks() {
    rows = 0;
    for await (const { columns, block } of pieces()) {
      if (block[0]?.length === 0) continue;
      rows += block[0]?.length ?? 0;
      yield block.map((cells, at) => {
        const places = (planned[at] as PlannedColumn).column.decimals - (columns[at] as Column).decimals;
        if (places === 0 || !(cells instanceof BigInt64Array)) return cells;
        return cells.map((cell) => (cell === EMPTY ? cell : shifted(cell, places)));
      });
    }
  }
  const plan = completePlan({ planned, rows, blocks }, { format, forPeople, first: [] });
  const { notes, description } = await writePlanned(plan, target, [source], options);
  return { rows, notes, description };
}

function extended(span: Span | undefined, column: Column, cells: Cells): Span {
  const { finest = column, rounded = null, magnitude = 0n } = span ?? {};
  const [least = 0n, greatest = 0n] = cells instanceof BigInt64Array ? extendEnds([], cells) : [];
  return {
    finest: column.decimals > finest.decimals ? column : finest,
    rounded: column.rounded && (rounded === null || column.decimals < rounded.decimals) ? column : rounded,
    magnitude: greater(magnitude, shifted(greater(-least, greatest), DECIMALS_MAX - column.decimals)),
  };
}

/** Chooses a column's decimal places: those of its most precise piece, or fewer if the values would not fit into 64 bits. */
function plannedOf({ finest, rounded, magnitude }: Span): PlannedColumn {
  let { decimals } = finest;
  while (shifted(magnitude, decimals - DECIMALS_MAX) >= INTEGER_END) decimals--;
  const notes = [(rounded && roundingNote(rounded)) ?? []].flat();
  if (decimals < finest.decimals)
    notes.push(
      say`This file rounds "${finest.title}" to ${precisionOf(decimals)}, because the column would otherwise need more than 18 digits to hold the values of all periods.`,
    );
  const column = { ...finest, decimals, rounded: notes.length > 0 };
  return { recorded: column, column, change: null, notes };
}

/** Multiplies by 10^places, and rounds to the nearest integer. */
function shifted(integer: bigint, places: number): bigint {
  const factor = powerOfTen(Math.abs(places));
  return places >= 0 ? integer * factor : floorDivide(integer + factor / 2n, factor);
}
