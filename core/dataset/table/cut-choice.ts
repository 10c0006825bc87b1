/**
 * The options with which an owner makes a *part*: a new dataset that is cut from an existing table. The owner can choose columns and a time
 * range, thin the rows to one per interval, and round or rename columns. Columns are identified by their positions in the original table.
 */
import { z } from 'zod';
import { DAY_MS } from '../../base/durations.ts';
import { COLUMNS_MAX } from './constants.ts';
import { decimalsOf } from './table.ts';

/** The ways to combine the values of an interval into one. */
export const takes = ['mean', 'min', 'max', 'last'] as const;
export type Take = (typeof takes)[number];

const column = z.int().min(0);
const DATE_MS_MAX = 8.64e15;
const moment = z.int().min(-DATE_MS_MAX).max(DATE_MS_MAX).optional();
const perColumn = <Item extends z.ZodType>(item: Item) => z.array(item).max(COLUMNS_MAX).readonly().optional();

export const cutChoice = z.strictObject({
  /** The columns to keep. The default is all columns that have a value. The time column is always kept. */
  columns: perColumn(column),
  /** `fromMs` is included, and `toMs` is not. */
  fromMs: moment,
  toMs: moment,
  /** The last time that is included, as a request gives it. It differs from `toMs - 1` if the times are finer than milliseconds. */
  latestMs: moment,
  every: z.strictObject({ ms: z.int().min(1).max(DAY_MS), take: z.enum(takes) }).optional(),
  round: perColumn(z.strictObject({ column, places: z.int().min(decimalsOf.number[0]).max(decimalsOf.number[1]) })),
  rename: perColumn(z.strictObject({ column, title: z.string().max(10_000) })),
});
export type CutChoice = z.infer<typeof cutChoice>;
