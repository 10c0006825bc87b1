/**
 * The types that describe an inspected file before it is imported.
 * A `Reading` is the report for the user: the columns, times and sensors, with the importer's decisions and questions.
 * Its `Recipe` has the settings with which the import then converts the cells. A `Pass` holds the statistics from which both are derived.
 */
import type { LocalizedText } from '../../base/sentence.ts';
import type { LabelSurvey } from './columns/label-survey.ts';
import type { ColumnSummary, Word } from './columns/summary.ts';
import type { Decided, ImportOptions } from './options.ts';
import type { Loss, Plan, Question, RowNotes, RowSource } from './plan.ts';
import type { TimeOrder, TimeSummary } from './time/summary.ts';

export interface ColumnReading {
  readonly name: string;
  readonly unit: string | null;
  readonly kind: 'time' | 'number' | 'category' | 'text';
  readonly missing: number;
  /** The minimum, maximum and sum, each as decimal text in the file's unit. All three are null for non-numeric columns. */
  readonly min: string | null;
  readonly max: string | null;
  readonly sum: string | null;
}

export interface Span {
  /** The earliest and latest time in ISO 8601. They have no zone if the file specifies none. */
  readonly first: string | null;
  readonly last: string | null;
  readonly duplicates: number;
}

/** The result of inspecting a file. */
export interface Reading {
  readonly rows: number;
  /** All column names as written in the file. `presetFor` uses these names to find matching saved import settings. */
  readonly header: readonly string[];
  readonly columns: readonly ColumnReading[];
  readonly time: (Span & { readonly columns: readonly string[]; readonly order: TimeOrder }) | null;
  /** The sensors of a table that has a row for each sensor and time. */
  readonly series: readonly (Span & ColumnReading & { readonly rows: number })[];
  readonly decisions: readonly LocalizedText[];
  readonly questions: readonly Question[];
  readonly losses: readonly Loss[];
  /** The line numbers of the first few problem rows. Such a row has an invalid time, or a text in a mostly numeric column. */
  readonly troubles: readonly number[];
  /** The other files in an imported archive, which hold no data. They are not imported, but remain in the original archive. */
  readonly packedBeside?: readonly string[];
  /** The earlier decisions by which the file was read (preset-fit.ts). */
  readonly decided?: Decided;
  readonly recipe: Recipe;
}

/** The settings with which `fillTable` converts the cells of a file. */
export interface Recipe {
  readonly source: RowSource;
  readonly plan: Plan;
  readonly columns: readonly ColumnRecipe[];
  /** The recipe of each sensor, by the key that `sensorOf` returns. The map is empty unless the table has one row per sensor and time. */
  readonly series: ReadonlyMap<string, ColumnRecipe>;
  readonly times: TimeSummary;
  /** Set if the rows were taken from tables side by side. */
  readonly hasSides?: true;
  /** The zone of the times, or `UNKNOWN_ZONE`. Null if it is UTC. */
  readonly zone: string | null;
  /** The titles of the other columns of dates whose zone is unknown. */
  readonly bareDates: readonly string[];
  /** The number of lines between and below the rows that are not data. */
  readonly skippedLines: number;
  /** The number of values that count as missing because of their quality. */
  readonly badValues: number;
}

export interface ColumnRecipe extends Pick<ColumnReading, 'name' | 'unit' | 'kind'> {
  /** Identifies the column in the options. This is its name, unless another column has the same name. */
  readonly id: string;
  /** The name in the dataset. Set only if the owner has renamed the column. */
  readonly title?: string;
  /** Set if several machines share a column of the file. An option with that column's name applies to all of them. */
  readonly sharedName?: string;
  readonly position: number;
  /** The spellings of the column's unit in the header, in the cells and in a column of units. */
  readonly stated: readonly string[];
  /** Set if the unit is only a guess, because it follows a slash in the column's name, or comes from a unit column with an unusual name. */
  readonly isUnitInferred?: boolean;
  /** The position of the column of units that describes this column. */
  readonly unitColumn?: number;
  /** Whether its column of units gives different units for it. */
  readonly hasChangingUnit?: boolean;
  /** Set if only `part` of a `text` in the column's name is a known unit. */
  readonly unitInPart?: { readonly text: string; readonly part: string };
  readonly numbers: ColumnSummary['numbers'];
  /** Set only for time columns. */
  readonly times: TimeSummary | null;
  /** The words that stand for a missing value. `sentinels` has the numbers that stand for a missing value. */
  readonly words: ReadonlySet<string>;
  readonly sentinels: ReadonlySet<number>;
  /** The statistics of the cells. Its `isOutlier` matches further numbers that count as missing. */
  readonly summary: ColumnSummary;
  /**
   * In a text column, a word such as `none` may be a real value instead of a missing one.
   * The owner has confirmed that for `marksKept`, and is asked about `doubtfulMarks`.
   */
  readonly marksKept: ReadonlySet<string>;
  readonly doubtfulMarks: readonly string[];
  /** The unit that only some of the cells have, such as the `%` in a column of `0.45` and `50 %`. */
  readonly unitOfSome: string | null;
  readonly odd: readonly Word[];
  readonly sketch: ColumnSummary['sketch'];
}

/** The statistics from one pass over the file. */
export interface Pass {
  readonly rows: number;
  readonly notes: RowNotes;
  readonly labels: LabelSurvey;
  readonly columns: readonly ColumnSummary[];
  readonly times: TimeSummary;
  /** The offset of the times, in minutes east of UTC. Null if no time zone is known. */
  readonly offset: number | null;
  /** The positions of the other columns of dates that have times without a zone. */
  readonly bareDates: ReadonlySet<number>;
  /** Whether only some of a column's times have a zone. */
  readonly isPartlyZoned: boolean;
  /** Summaries of the date columns other than the main time column. A summary is null if its column contains an invalid date. */
  readonly dates: ReadonlyMap<number, TimeSummary | null>;
  readonly series: ReadonlyMap<string, SeriesSummary>;
}

/** A plan, with statistics of all rows that are valid for this plan. */
export interface Checked {
  readonly plan: Plan;
  readonly pass: Pass;
}

/** What a check of the plan needs to read the file again. */
export interface Job {
  readonly source: RowSource;
  readonly options: ImportOptions;
  read(plan: Plan, part?: RowSource): Promise<Checked>;
}

export interface SeriesSummary {
  /** The column of its values. */
  readonly position: number;
  readonly times: TimeSummary;
  readonly values: ColumnSummary;
  /** The first few distinct values in the unit column. */
  readonly units: Set<string>;
  rows: number;
}
