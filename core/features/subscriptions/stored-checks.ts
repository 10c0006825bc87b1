/**
 * Stores the results of checking a machine's data against its fleet's template. The template's *promise* says which value ranges and how
 * many readings are expected. Each delivered period has either met it, has values outside their range, or is incomplete. The results are
 * saved in the subscription's record as ranges of period numbers, with details (a `Miss`) for the latest failures.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import type { Template } from '../feeds/rules/template.ts';
import { type CheckResult, checkResults, type Miss, missSchema, resultOf } from '../feeds/rules/template-check.ts';
import { PeriodSet, runShape } from '../periods/rules/period-set.ts';

/** The record is saved with each delivery, so it keeps the details of only this many periods of each result. */
const MISSES_MAX = 200;

const runs = z.array(runShape);
export const storedChecksSchema = z.strictObject({
  /** The hash of the promise against which the periods were checked. */
  promise: z.string(),
  met: runs,
  outside: runs,
  incomplete: runs,
  misses: z.array(z.strictObject({ period: z.int(), checkedMs: z.int(), miss: missSchema })),
});
export type StoredChecks = z.infer<typeof storedChecksSchema>;
type NotedMiss = StoredChecks['misses'][number];

/** Hashes what the template expects of the data. A column that is added later has no expectations, so it does not change the hash. */
function promiseHash({ columns, promise }: Template): string {
  const rates = columns.flatMap(({ title, intervalMs }) => (intervalMs === undefined ? [] : [title, intervalMs]));
  const ranges = promise.between.map(({ title, low, high }) => [title, low, high]);
  return hash('sha256', JSON.stringify([rates, ranges, promise.minRows, promise.coverage, promise.maxGapSeconds]));
}

export class CheckResults {
  readonly periods: Readonly<Record<CheckResult, PeriodSet>>;
  /** The details of the latest periods that have missed the template. */
  readonly misses: Map<number, NotedMiss>;
  readonly #promise: string;

  /**
   * Loads the stored results, unless they were checked against another promise.
   * That can happen if the fleet was dissolved and created again.
   */
  constructor(template: Template, stored: StoredChecks | undefined) {
    this.#promise = promiseHash(template);
    const valid = stored?.promise === this.#promise ? stored : undefined;
    this.periods = { met: new PeriodSet(valid?.met), outside: new PeriodSet(valid?.outside), incomplete: new PeriodSet(valid?.incomplete) };
    this.misses = new Map(valid?.misses.map((noted) => [noted.period, noted]));
  }

  resultOf(period: number): CheckResult | undefined {
    return checkResults.find((result) => this.periods[result].has(period));
  }

  note(period: number, miss: Miss | null, checkedMs: number): void {
    const result = resultOf(miss);
    this.periods[result].add(period);
    if (miss === null) return;
    this.misses.set(period, { period, checkedMs, miss });
    const alike = [...this.misses.values()].filter((noted) => resultOf(noted.miss) === result).map((noted) => noted.period);
    if (alike.length > MISSES_MAX) this.misses.delete(Math.min(...alike));
  }

  forget(period: number): void {
    for (const result of checkResults) this.periods[result].delete(period);
    this.misses.delete(period);
  }

  get stored(): StoredChecks {
    const { met, outside, incomplete } = this.periods;
    return { promise: this.#promise, met: met.runs, outside: outside.runs, incomplete: incomplete.runs, misses: [...this.misses.values()] };
  }
}
