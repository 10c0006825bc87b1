/** Converts between the quality tests in the form for selling a dataset, and the conditions of its listing. Columns count from 0. */
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import { slotsOfColumns, withColumnTests } from '../../../core/features/listings/rules/listed-tests.ts';
import type { ResponseOf } from '../../../core/platform/operations/table.ts';
import { parseRequirement, type Requirement, unitAsked } from '../../../core/proofs/conditions/requirement.ts';
import { HEALTHY, type QualityTest } from '../../../core/proofs/quality/tests.ts';
import { type ColumnTests, readColumnTests, toColumnTests } from '../my-requests/column-tests.ts';
import type { DraftProblem, ReportProblem } from '../my-requests/draft-problems.ts';

type Advice = ResponseOf<'listing.suggestTests'>['columns'][number];
/** A number column of the dataset. Its `unit` is that of its tests. */
export type TestedColumn = Advice & { readonly tests: ColumnTests };

/** Returns the columns with the tests of the running listing. A new listing has the suggested tests. */
export function initialTests(columns: readonly Advice[], listed: Requirement | null, mark: DecimalMark): TestedColumn[] {
  if (listed === null)
    return columns.map((column) => ({ ...column, tests: { isHealthy: column.objection === null, added: [], copiedTests: [] } }));
  const slots = slotsOfColumns(listed, columns);
  const keys = new Map(slots.map((slot, index) => [slot, index]));
  return columns.map((column, index) => {
    const slot = listed.slots[slots[index] ?? -1];
    const unit = slot === undefined ? column.unit : unitAsked(slot);
    const { healthy, further = [] } = Object.groupBy(slot?.tests ?? [], ({ test }) => (test === 'healthy' ? 'healthy' : 'further'));
    return { ...column, unit, tests: { ...toColumnTests(further, [], { unit, mark, keys }), isHealthy: healthy !== undefined } };
  });
}

export interface ReadTests {
  /** The conditions with the tests. Null while a field is invalid, or if there are too many tests. */
  readonly conditions: Requirement | null;
  /** The error of each invalid field, by a path such as `2.added.0.count`. */
  readonly problems: ReadonlyMap<string, DraftProblem>;
}

export function readTests(plain: Requirement, columns: readonly TestedColumn[], mark: DecimalMark): ReadTests {
  const problems = new Map<string, DraftProblem>();
  const slots = new Map(columns.map((_, index) => [index, index]));
  const tests = columns.map(({ unit, tests: { isHealthy, ...further } }, index): QualityTest[] => {
    const report: ReportProblem = (path, problem) => problem && problems.set(`${index}.${path}`, problem);
    // A listing cannot limit `healthy` to the rows in which the machine runs.
    const added = readColumnTests(further, { unit, mark, report, slots }).flatMap((condition) => condition.tests);
    return isHealthy ? [HEALTHY, ...added] : added;
  });
  const conditions = withColumnTests(plain, columns, (index) => tests[index] ?? []);
  return { conditions: problems.size === 0 && 'requirement' in parseRequirement(conditions) ? conditions : null, problems };
}
