/** Finds the limits in force for a machine: its own, otherwise its fleet's, otherwise the template's ranges (docs/spec/alarms.md). */
import { z } from 'zod';
import { measurementOf, type Template, type TemplateColumn } from '../../feeds/rules/template.ts';

export const chosenLimitSchema = z.object({ column: z.string(), low: z.number().nullable(), high: z.number().nullable() });
export type ChosenLimit = z.infer<typeof chosenLimitSchema>;

export const limitSchema = chosenLimitSchema.extend({
  unit: z.string(),
  origin: z.enum(['template', 'fleet', 'machine']),
  /** The positions in the template of the measurement and its extremes. */
  positions: z.array(z.int().min(0)),
});
export type Limit = z.infer<typeof limitSchema>;

export const sides = ['high', 'low'] as const;
export type Side = (typeof sides)[number];

/** Returns one entry for each measurement, even if it has no limit. An extreme with a range of its own counts as a measurement. */
export function effectiveLimits(template: Template, ofFleet: readonly ChosenLimit[] = [], ofMachine: readonly ChosenLimit[] = []): Limit[] {
  const ranges = new Map(template.promise.between.map(({ title, low, high }) => [title, { low: Number(low), high: Number(high) }]));
  const ownerOf = (column: TemplateColumn) => (ranges.has(column.title) ? column : measurementOf(template, column));
  const numbers = template.columns.entries().filter(([, { kind }]) => kind === 'number');
  return [...Map.groupBy(numbers, ([, column]) => ownerOf(column))].map(([{ title, unit }, columns]) => {
    const own = ofMachine.find(({ column }) => column === title);
    const shared = ofFleet.find(({ column }) => column === title);
    const { low, high } = own ?? shared ?? ranges.get(title) ?? { low: null, high: null };
    const inherited = shared === undefined ? 'template' : 'fleet';
    const origin = own === undefined ? inherited : 'machine';
    return { column: title, unit, low, high, origin, positions: columns.map(([position]) => position) };
  });
}

/** Returns the limits of each single column that has any. */
export function limitsByPosition(limits: readonly Limit[]) {
  const set = limits.filter(({ low, high }) => low !== null || high !== null);
  return set.flatMap(({ positions, low, high }) => positions.map((column) => ({ column, low, high })));
}

/** Returns how far a value lies beyond a limit. The result is positive only outside. */
export const excess = (side: Side, limit: number, value: number): number => (side === 'high' ? value - limit : limit - value);
