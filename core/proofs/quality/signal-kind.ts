/**
 * Recognises the signals that the test `healthy` does not suit, because they stand still or run straight by their nature.
 * This is a guess for advice. No verdict depends on it, so its rules may change.
 */
import type { Table } from '../../dataset/table/table.ts';
import { STRAIGHT_STEP } from './checks.ts';
import { type Block, ColumnReader, type Scanner } from './column-reader.ts';
import type { SignalKind } from './findings.ts';
import { RunLengths } from './runs.ts';

/** A signal with at most this many different values is coarse. */
const LEVELS_MAX = 32;

/** Returns null for a measurement, and for a column that never changes, which may be a dead sensor. */
export async function unsuitedSignal(table: Table, position: number): Promise<SignalKind | null> {
  const reader = await ColumnReader.open(table, { position });
  const runs = new RunLengths(0);
  const steps = new Steps();
  await reader.scan(runs, steps);
  const changes = steps.rises + steps.falls;
  if (changes < 2) return null;
  if (steps.levels.size === 2 && steps.levels.has(-Number(reader.origin))) return 'on-off';
  if (steps.rises >= 10 && steps.falls * 20 <= changes) return 'counter';
  if (runs.percentile(50) >= 10) return steps.levels.size <= LEVELS_MAX ? 'set-point' : 'on-change';
  // A historian draws a line between two stored changes. A gap that was filled gives one line, not most of the column.
  if (steps.bends >= 20 && steps.onLines * 2 > changes) return 'on-change';
  // Two or three values are more likely the flickering last digit of a dead sensor.
  return steps.levels.size > 3 && steps.levels.size <= LEVELS_MAX && changes >= 20 ? 'coarse' : null;
}

class Steps implements Scanner {
  rises = 0;
  falls = 0;
  /** The large steps that repeat the step before, and how often such a line ends. */
  onLines = 0;
  bends = 0;
  /** The different values. The set stops growing when it has more than `LEVELS_MAX`. */
  readonly levels = new Set<number>();
  #previous = Number.NaN;
  #previousStep = Number.NaN;
  #wasOnLine = false;

  add({ values }: Block): void {
    for (const value of values) {
      if (!Number.isFinite(value)) continue;
      const step = value - this.#previous;
      const isOnLine = Math.abs(step) > STRAIGHT_STEP && Math.abs(step - this.#previousStep) <= 1;
      if (step > 0) this.rises++;
      if (step < 0) this.falls++;
      if (isOnLine) this.onLines++;
      else if (this.#wasOnLine) this.bends++;
      if (this.levels.size <= LEVELS_MAX) this.levels.add(value);
      this.#previous = value;
      this.#previousStep = step;
      this.#wasOnLine = isOnLine;
    }
  }
}
