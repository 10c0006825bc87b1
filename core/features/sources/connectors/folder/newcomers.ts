/**
 * Detects that rows of a second machine have appeared in a growing data file. The sign is that a column's value (a label) changes while the
 * measurements jump to another range, or the time repeats. The column's name does not matter.
 * The importer detects this only after the machines have alternated several times.
 * A source must notice it sooner, because it cannot take back rows that it has stored (docs/spec/sources.md).
 */

import { isFarFrom, type Level } from '../../../../dataset/fields/placeholders.ts';
import { describesOneMachine } from '../../../../dataset/fields/states.ts';
import { valueIn } from '../../../../dataset/import/columns/decimal-marks.ts';
import type { Plan } from '../../../../dataset/import/plan.ts';

/** If the first label does not return within this many rows, it named a phase. The rows of different machines would alternate. */
const PHASE_ROWS = 5;
/** This many rows after a change, we drop the suspicion and rely on the importer's own detection. */
const JUDGED_ROWS = 50;

/**
 * Whether a value lies far outside the range seen so far (`level`).
 * A jump from or to 0 does not count, because that is a machine starting or stopping.
 */
export function isOtherLevel(value: number, level: Level | undefined): boolean {
  if (level === undefined) return false;
  const { least, greatest } = level;
  if (value === 0 || (least <= 0 && greatest >= 0) || !isFarFrom(value, level)) return false;
  const nearest = value < least ? least : greatest;
  return 2 * Math.abs(value - nearest) >= Math.max(Math.abs(value), Math.abs(nearest));
}

/**
 * Whether a column's two values could be names of machines. A whole number is more likely a measurement, unless it is a single digit or has
 * stayed the same for some rows. A 0 suggests an on/off switch.
 */
function mayBeNames(first: string, now: string, rows: number): boolean {
  if (first === '0' || now === '0') return false;
  return rows >= PHASE_ROWS || [first, now].every((label) => !/^\d{2,}$/.test(label));
}

interface Change {
  readonly first: string;
  /** Null if the column only says what the machine is doing. */
  readonly example: string | null;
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

  /**
   * The columns whose first change looked like another machine, each with an example of the change.
   * The example is null if later rows have cleared the suspicion.
   */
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
      const hasJumped = values.some(([other, value]) => other !== column && isOtherLevel(value, this.#levels.get(other)));
      const isState = !isSameTime && describesOneMachine(this.#plan.layout.names[column] ?? '', [first, now]);
      // A series keeps only one of two rows with the same time, so a label such as `id` counts there with any number.
      const isRival = isSameTime && this.#plan.labels.some((label) => label.column === column);
      if (isRival || ((hasJumped || isSameTime) && mayBeNames(first, now, this.#rows)))
        this.#changes.set(column, { first, example: isState ? null : `${first} → ${now}`, rows: 1, absent: 1 });
    }
    this.#rows++;
    for (const [column, value] of values) {
      const { least = value, greatest = value } = this.#levels.get(column) ?? {};
      this.#levels.set(column, { least: Math.min(least, value), greatest: Math.max(greatest, value) });
    }
  }
}
