/**
 * Notices a second machine by its values, whatever its column is called. The importer needs several turns for that.
 * A source must not store the first rows meanwhile, because it cannot take them back (docs/spec/sources.md).
 */

import { isFarFrom, type Level } from '../../../dataset/fields/placeholders.ts';
import { valueIn } from '../../../dataset/import/columns/decimal-marks.ts';
import type { Plan } from '../../../dataset/import/plan.ts';

/** A label that stays away for this many rows was a phase. Machines take turns. */
const PHASE_ROWS = 5;
/** After this many rows, the importer's verdict counts. */
const JUDGED_ROWS = 50;

/** Whether a value has a level of its own. A machine that starts or stops has a 0 on one side. */
export function isOtherLevel(value: number, level: Level): boolean {
  const { least, greatest } = level;
  if (value === 0 || (least <= 0 && greatest >= 0) || !isFarFrom(value, level)) return false;
  const nearest = value < least ? least : greatest;
  return 2 * Math.abs(value - nearest) >= Math.max(Math.abs(value), Math.abs(nearest));
}

/** A whole number is more likely a measurement, unless it is a single digit or has lasted for some rows. A 0 belongs to a switch. */
function mayBeNames(first: string, now: string, rows: number): boolean {
  if (first === '0' || now === '0') return false;
  return rows >= PHASE_ROWS || [first, now].every((label) => !/^\d{2,}$/.test(label));
}

interface Change {
  readonly first: string;
  readonly example: string;
  rows: number;
  absent: number;
}

/** Watches the rows of one known machine for the first change in each column that could name another. */
export class Newcomers {
  readonly #plan: Plan;
  readonly #measured: readonly number[];
  readonly #levels = new Map<number, Level>();
  /** The columns that have had one label so far. */
  readonly #steady: Map<number, string>;
  readonly #changes = new Map<number, Change>();
  #rows = 0;

  constructor(plan: Plan, watched: readonly number[], measured: readonly number[]) {
    this.#plan = plan;
    this.#measured = measured;
    this.#steady = new Map(watched.map((column) => [column, '']));
  }

  /** The columns whose first change came with another level. The example is null if later rows have ended the doubt. */
  get found(): [column: number, example: string | null][] {
    return [...this.#changes].map(([column, { rows, absent, example }]) => [
      column,
      rows < JUDGED_ROWS && absent < PHASE_ROWS ? example : null,
    ]);
  }

  add(row: readonly string[], isSameTime: boolean): void {
    for (const [column, change] of this.#changes) {
      change.rows++;
      if (change.absent < PHASE_ROWS) change.absent = row[column]?.trim() === change.first ? 0 : change.absent + 1;
    }
    if (this.#steady.size === 0) return;
    const values = this.#measured
      .map((column) => [column, valueIn(this.#plan, row, column)] as const)
      .filter(([, value]) => !Number.isNaN(value));
    for (const [column, first] of this.#steady) {
      const now = row[column]?.trim() ?? '';
      if (first === '') this.#steady.set(column, now);
      if (first === '' || now === '' || now === first) continue;
      this.#steady.delete(column);
      const hasJumped = values.some(([other, value]) => other !== column && this.#isOtherLevel(other, value));
      if ((hasJumped || isSameTime) && mayBeNames(first, now, this.#rows))
        this.#changes.set(column, { first, example: `${first} → ${now}`, rows: 1, absent: 1 });
    }
    this.#rows++;
    for (const [column, value] of values) {
      const { least = value, greatest = value } = this.#levels.get(column) ?? {};
      this.#levels.set(column, { least: Math.min(least, value), greatest: Math.max(greatest, value) });
    }
  }

  #isOtherLevel(column: number, value: number): boolean {
    const level = this.#levels.get(column);
    return level !== undefined && isOtherLevel(value, level);
  }
}
