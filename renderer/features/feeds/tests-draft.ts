/** Converts between the quality tests in a feed's forms, and those of its requests. The fields are those of a buyer's request. */
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import type { FeedTest, FeedView, TestTrial } from '../../../core/features/feeds/operations/feeds.ts';
import { type ColumnTests, readColumnTests, toColumnTests } from '../my-requests/column-tests.ts';
import type { DraftProblem, ReportProblem } from '../my-requests/draft-problems.ts';

/**
 * A series keeps its index in this list while the owner ticks others, so "only while the machine runs" can refer to that index.
 * A series without `tests` follows the suggestion.
 */
export type TestsDraft = readonly { readonly series: string | null; readonly tests?: ColumnTests | undefined }[];

type Column = Pick<FeedView['columns'][number], 'series' | 'title' | 'unit' | 'kind'>;

/** A number column. `key` is its index in the draft, and `index` that in the feed. */
export interface TestedColumn {
  readonly key: number;
  readonly index: number;
  readonly name: string;
  readonly unit: string;
  readonly tests: ColumnTests;
}

export interface ReadTests {
  /** The draft, with an entry for each column. */
  readonly draft: TestsDraft;
  readonly columns: readonly TestedColumn[];
  /** Null while a field is invalid. */
  readonly tests: FeedTest[] | null;
  /** The error of each invalid field, by a path such as `2.added.0.count`, which begins with the column's key. */
  readonly problems: ReadonlyMap<string, DraftProblem>;
}

const noTests: ColumnTests = { added: [], copiedTests: [] };

export function withFlat(tests: ColumnTests, readings: number): ColumnTests {
  const key = Math.max(-1, ...tests.added.map((condition) => condition.key)) + 1;
  return { ...tests, added: [...tests.added, { key, kind: 'flat', values: { count: String(readings) } }] };
}

export function withoutFlat(tests: ColumnTests): ColumnTests {
  const added = tests.added.filter(({ kind }) => kind !== 'flat');
  return { ...tests, added, running: added.length > 0 ? tests.running : undefined };
}

export function testsDraftOf({ columns, tests = [] }: Pick<FeedView, 'columns' | 'tests'>, mark: DecimalMark): TestsDraft {
  const keys = new Map(columns.map((_, index) => [index, index]));
  return columns.map(({ series, unit }, index) => {
    const own = tests.filter(({ column }) => column === index).map(({ test }) => test);
    return own.length === 0 ? { series } : { series, tests: toColumnTests(own, [], { unit, mark, keys }) };
  });
}

/** A column that the owner has not touched gets its suggested test, if that is safe. */
export function readTests(stored: TestsDraft, all: readonly Column[], suggested: TestTrial['suggested'], mark: DecimalMark): ReadTests {
  const missing = all.filter(({ series }) => !stored.some((entry) => entry.series === series));
  const draft: TestsDraft = [...stored, ...missing.map(({ series }) => ({ series }))];
  const columns = all.flatMap(({ series, title, unit, kind }, index) => {
    const key = draft.findIndex((entry) => entry.series === series);
    const safe = suggested.find(({ column, isSafe }) => column === index && isSafe);
    const tests = draft[key]?.tests ?? (safe ? withFlat(noTests, safe.readings) : noTests);
    return kind === 'number' ? { key, index, name: title, unit, tests } : [];
  });

  const problems = new Map<string, DraftProblem>();
  const slots = new Map(columns.map(({ key, index }) => [key, index]));
  const tests = columns.flatMap(({ key, index, unit, tests: typed }) => {
    const report: ReportProblem = (path, problem) => problem && problems.set(`${key}.${path}`, problem);
    return readColumnTests(typed, { unit, mark, report, slots }).flatMap((read) => read.tests.map((test) => ({ column: index, test })));
  });
  return { draft, columns, tests: problems.size === 0 ? tests : null, problems };
}
