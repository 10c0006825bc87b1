/** The hidden note of a Delta table. It has what the log can lose, because other programs delete old commits. */
import { z } from 'zod';
import { heldColumn } from './columns.ts';
import { jsonLines } from './files.ts';
import type { TableStore } from './store.ts';

export const NOTE = '.vouchsafe-table';

/** The first period, and the number of periods in a row. */
export const runShape = z.tuple([z.int(), z.int().min(1).max(1_000_000)]);
type Run = z.infer<typeof runShape>;

const noteShape = z.object({
  version: z.literal(1),
  listing: z.string(),
  compact: z.boolean(),
  columns: z.array(heldColumn),
  rows: z.int().nullable(),
  /** Files that were modified up to this time have been checked. Copying a table changes all their times. */
  checkedMs: z.number(),
  /** The files whose names do not tell their periods. This only saves reading them. */
  files: z.record(z.string(), z.object({ sha256: z.string().nullable(), runs: z.array(runShape) })),
});
export type Note = z.infer<typeof noteShape>;

export async function readNote(store: TableStore): Promise<Note | undefined> {
  return noteShape.safeParse(jsonLines(await store.read(NOTE))[0]).data;
}

export function runsOf(ascending: readonly number[]): Run[] {
  const runs: Run[] = [];
  for (const period of ascending) {
    const last = runs.at(-1);
    if (last !== undefined && last[0] + last[1] === period) last[1]++;
    else runs.push([period, 1]);
  }
  return runs;
}

export function periodsIn(runs: readonly Run[]): number[] {
  return runs.flatMap(([first, length]) => Array.from({ length }, (_, index) => first + index));
}
