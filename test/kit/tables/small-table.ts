/** Builds in-memory tables for tests. */
import { BLOCK_ROWS } from '../../../core/dataset/table/constants.ts';
import { type Column, EMPTY, type Table } from '../../../core/dataset/table/table.ts';

/** A column with its cells. Each cell is an integer or a text, or null if the cell is empty. */
export type FilledColumn = Column & { readonly cells: readonly (bigint | string | null)[] };

export function tableOf(columns: readonly FilledColumn[]): Table {
  const blocks = <Cell>(position: number): (Cell | null)[][] => {
    const { cells } = columns[position] as FilledColumn;
    return Array.from({ length: Math.ceil(cells.length / BLOCK_ROWS) }, (_, block) =>
      cells.slice(block * BLOCK_ROWS, (block + 1) * BLOCK_ROWS),
    ) as (Cell | null)[][];
  };
  return {
    columns: columns.map(({ cells: _, ...column }) => column),
    rows: columns[0]?.cells.length ?? 0,
    integers: async function* (position) {
      for (const block of blocks<bigint>(position)) yield BigInt64Array.from(block, (cell) => cell ?? EMPTY);
    },
    texts: async function* (position) {
      for (const block of blocks<string>(position)) yield block.map((cell) => cell ?? '');
    },
  };
}
