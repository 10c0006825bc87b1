/**
 * An owner's import can round columns, and an offer discloses this in its field `rounding` (docs/spec/catalogue.md). This file encodes and
 * decodes that field, and finds undisclosed rounding in the delivered table. The offer is public, so the field has no titles and no units.
 */
import { z } from 'zod';
import { COLUMNS_MAX } from '../../dataset/table/constants.ts';
import { type Column, decimalsOf } from '../../dataset/table/table.ts';

/** One character for each possible number of decimal places, from -11 to 27. */
const marks = 'kjihgfedcba0123456789ABCDEFGHIJKLMNOPQR';
const EXACT = '-';

export const roundingShape = z.object({
  /** The number of rounded columns. */
  count: z.int().min(0).max(COLUMNS_MAX),
  /** The position and the decimal places of the time column, or null if no time is rounded. */
  time: z.object({ position: z.int().min(0), decimals: z.int().min(0).max(decimalsOf.time[1]) }).nullable(),
  /** One character for each column, up to the last rounded one. The text ends earlier if the offer has no room for it. */
  columns: z
    .string()
    .max(COLUMNS_MAX)
    .regex(/^[-a-k0-9A-R]*$/),
});
export type StatedRounding = z.infer<typeof roundingShape>;

export function roundingOf(columns: readonly Column[]): StatedRounding {
  const position = columns.findIndex(({ kind, rounded }) => kind === 'time' && rounded);
  const time = columns[position];
  return {
    count: columns.filter(({ rounded }) => rounded).length,
    time: time === undefined ? null : { position, decimals: time.decimals },
    columns: columns
      .slice(0, columns.findLastIndex(({ rounded }) => rounded) + 1)
      .map(({ rounded, decimals }) => (rounded ? marks[decimals - decimalsOf.number[0]] : EXACT))
      .join(''),
  };
}

/** Maps the position of each rounded column that the offer lists to its decimal places. */
export function listedIn({ columns, time }: StatedRounding): Map<number, number> {
  const listed = [...columns].flatMap((mark, position) =>
    mark === EXACT ? [] : [[position, marks.indexOf(mark) + decimalsOf.number[0]] as const],
  );
  return new Map(time === null ? listed : [...listed, [time.position, time.decimals]]);
}

/**
 * Returns the delivered columns that are rounded although the offer did not say so, or more coarsely than it said.
 * `proved` has the positions of the requested columns, whose rounding is part of the proof.
 */
export function concealedIn(stated: StatedRounding | null, proved: readonly number[], columns: readonly Column[]): Column[] {
  const listed = stated === null ? new Map<number, number>() : listedIn(stated);
  // If the offer had no room to list all columns, we accept rounding in the unlisted ones as long as the stated count is high enough.
  const isCounted = stated !== null && stated.count >= roundingOf(columns).count;
  return columns.filter(({ kind, rounded, decimals }, position) => {
    if (!rounded || proved.includes(position)) return false;
    if (kind === 'time') return (stated?.time?.decimals ?? Number.POSITIVE_INFINITY) > decimals;
    const announced = listed.get(position);
    return announced === undefined ? !(isCounted && position >= stated.columns.length) : announced > decimals;
  });
}
