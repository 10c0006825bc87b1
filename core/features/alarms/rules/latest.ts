/** Keeps each column's latest value, and one value for each recent period, so that a fleet's page reads no table. */
import { z } from 'zod';
import { type Cadence, periodAt } from '../../periods/rules/periods.ts';
import type { Evidence, Sample } from './evidence.ts';

export const TREND_PERIODS = 24;

export const latestSchema = z.object({
  position: z.int(),
  value: z.union([z.number(), z.string()]),
  atMs: z.int(),
  /** The last entry belongs to the period of `atMs`. */
  trend: z.array(z.number().nullable()),
});
export type Latest = z.infer<typeof latestSchema>;

/** A delivered period replaces all that was known of that period. */
export function updateLatest(all: readonly Latest[], { period, samples }: Evidence, cadence: Cadence): Latest[] {
  const known = new Map(all.map((latest) => [latest.position, latest]));
  const valid = new Map([...known].filter(([, { atMs }]) => periodAt(cadence, atMs) !== period));
  for (const sample of samples) {
    const { position } = sample;
    const other = valid.get(position);
    const { value, atMs } = other !== undefined && other.atMs > sample.atMs ? other : sample;
    valid.set(position, { position, value, atMs, trend: updateTrend(known.get(position), sample, periodAt(cadence, atMs), cadence) });
  }
  return [...valid.values()].sort((left, right) => left.position - right.position);
}

function updateTrend(known: Latest | undefined, { atMs, summary }: Sample, lastPeriod: number, cadence: Cadence): Latest['trend'] {
  if (summary === null) return [];
  const shift = known === undefined ? 0 : lastPeriod - periodAt(cadence, known.atMs);
  const own = TREND_PERIODS - 1 - (lastPeriod - periodAt(cadence, atMs));
  return Array.from({ length: TREND_PERIODS }, (_, index) => (index === own ? summary : (known?.trend[index + shift] ?? null)));
}
