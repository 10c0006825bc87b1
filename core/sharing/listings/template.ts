/** A template is the shape that all feeds of a fleet have (docs/spec/fleets.md). Its file comes from another member, and is untrusted. */
import { z } from 'zod';
import { takes } from '../../dataset/table/cut-choice.ts';
import { cadenceSchema } from './periods.ts';

export const TEMPLATE_LENGTH_MAX = 65_536;

export const templateSchema = z.strictObject({
  name: z.string().max(80),
  /** Without the time. `take` is set if the cadence has `every`. */
  columns: z.array(
    z.strictObject({ title: z.string().max(300), unit: z.string().max(100), kind: z.enum(['number', 'text']), take: z.enum(takes).optional() }),
  ),
  cadence: cadenceSchema,
  promise: z.strictObject({
    between: z.array(z.strictObject({ title: z.string().max(300), low: z.string().max(100), high: z.string().max(100) })),
    minRows: z.int().min(1),
    coverage: z.number().min(1).max(100).nullable(),
    maxGapSeconds: z.int().min(1).nullable(),
  }),
  everyReading: z.boolean(),
  recordWithinSeconds: z.int().nullable(),
});
export type Template = z.infer<typeof templateSchema>;
