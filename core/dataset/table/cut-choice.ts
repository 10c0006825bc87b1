/** What an owner chooses for a part of a table. Columns are given by their positions in that table. */
import { z } from 'zod';
import { COLUMNS_MAX } from './constants.ts';
import { DAY_MS } from './intervals.ts';
import { decimalsOf } from './table.ts';

/** Which value of an interval a thinned table keeps. */
export const takes = ['mean', 'min', 'max', 'last'] as const;
export type Take = (typeof takes)[number];

const column = z.int().min(0);
const DATE_MS_MAX = 8.64e15;
const moment = z.int().min(-DATE_MS_MAX).max(DATE_MS_MAX).optional();
const perColumn = <Item extends z.ZodType>(item: Item) => z.array(item).max(COLUMNS_MAX).readonly().optional();

export const cutChoice = z.strictObject({
  /** The default is all columns that have a value. The time column always comes along. */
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
