/**
 * Defines and parses a *preview*, which a buyer sees of a dataset before paying (docs/spec/trade.md#previews).
 * For its chart, the rows are divided into consecutive *runs*, each with a count, minimum, mean and maximum.
 * It may also contain sample rows. A preview comes from another party, so every field is validated.
 */

import { z } from 'zod';
import { tryParseJson } from '../../base/json.ts';
import { COLUMNS_MAX, KINDS, ROWS_MAX } from './constants.ts';
import { type ColumnKind, decimalsOf } from './table.ts';

export const PREVIEW_VERSION = 1;
/**
 * How much a preview shows: only the chart, or sample rows too. The preview's salt is derived from the level's index in this list plus one.
 */
export const previewLevels = ['chart', 'rows'] as const;
export type PreviewLevel = (typeof previewLevels)[number];
export const previewLevel = z.enum(previewLevels);

export const PREVIEW_BYTES_MAX = 256 * 1024;
export const RUNS_MAX = 100;
export const SAMPLE_MAX = 20;
/** A run's statistics are rounded to a grid whose step is a power of ten. The range of a column spans at most this many steps. */
export const GRID_STEPS = 50n;

/**
 * The reason given when a delivered table does not match its preview (step 4 of the check by the judge, who decides unconfirmed sales).
 * Stored purchases contain this text.
 */
export const FALSE_PREVIEW = 'the table differs from the preview of the offer';

const integerText = /^(0|-?[1-9]\d{0,19})$/;
const integer = z.string().regex(integerText).nullable();
const text = z.string().max(100);
const decimals = ([least, greatest]: readonly [number, number]) => z.int().min(least).max(greatest);
const column = (kind: ColumnKind) =>
  z.strictObject({ title: text, kind: z.literal(kind), unit: text, decimals: decimals(decimalsOf[kind]) });

const previewShape = z.strictObject({
  version: z.literal(PREVIEW_VERSION),
  level: previewLevel,
  salt: z.string(),
  rows: z.int().min(1).max(ROWS_MAX),
  /** The number of the table's columns. */
  width: z.int().min(1).max(COLUMNS_MAX),
  /** `starts` has the time in the first row of each run. */
  time: z
    .strictObject({ decimals: decimals(decimalsOf.time), first: integer, last: integer, starts: z.array(integer).max(RUNS_MAX) })
    .nullable(),
  columns: z.array(z.union(KINDS.map(column))).max(COLUMNS_MAX),
  /** The content of the first columns. A run is its count, least, mean and greatest value. */
  shown: z.array(
    z.strictObject({
      runs: z.array(z.tuple([z.int().min(0), integer, integer, integer])).max(RUNS_MAX),
      sample: z.array(text.nullable()).max(SAMPLE_MAX),
    }),
  ),
});
export type Preview = z.infer<typeof previewShape>;

/** Parses a preview. Returns null if the text is malformed. */
export function readPreview(json: string): Preview | null {
  const preview = previewShape.safeParse(tryParseJson(json)).data;
  const fits = preview?.shown.every(({ sample }, position) => {
    const kind = preview.columns[position]?.kind;
    return kind === 'text' || (kind !== undefined && sample.every((cell) => cell === null || integerText.test(cell)));
  });
  return preview !== undefined && fits ? preview : null;
}
