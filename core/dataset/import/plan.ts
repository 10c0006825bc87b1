/**
 * The types that all parts of the file import share. A `RowSource` supplies a file's raw rows.
 * From a sample of them, the import derives a `Plan`, which says where the table is (`Layout`), how its times are written (`TimePlan`), and
 * which columns identify sensors or state the quality of values. Anything ambiguous becomes a `Question` for the user.
 */

import type { LocalizedText, Sentence } from '../../base/sentence.ts';
import type { DecimalMark } from '../decimal.ts';
import type { Level } from '../fields/placeholders.ts';
import type { QualityField, Verdict } from '../fields/quality.ts';
import type { CleanBlock } from './formats/clean-block.ts';
import type { RowSink } from './formats/records.ts';
import type { ImportOptions } from './options.ts';
import type { ClockRepair } from './time/clock-repair.ts';
import type { TimeStep } from './time/summary.ts';
import type { DateOrder, Moment } from './time/times.ts';
import type { RepeatedHour, ZoneClock } from './time/zone-clock.ts';
import type { Zone } from './time/zones.ts';
import type { Topic } from './topics.ts';

/** A row, and the number of the line on which it starts. */
export interface Row {
  readonly line: number;
  readonly cells: readonly string[];
}

/** The position and the header of a table. */
export interface Layout {
  readonly width: number;
  /** The names as written in the file. An unnamed column has an empty string. */
  readonly names: readonly string[];
  /** Set if the option `matches` has changed `names`. */
  readonly writtenNames?: readonly string[];
  readonly units: readonly (string | null)[];
  readonly hasNames: boolean;
  /** The line number of the header, or null if no row is the header. */
  readonly headerLine: number | null;
  /** Set if the header consists of numbers. Such a header could also be a row of data. */
  readonly isHeaderGuessed?: true;
  readonly unitsLine: number | null;
  /** The line of the first row of data. */
  readonly dataLine: number;
  /** Rows above the header. */
  readonly titles: readonly Row[];
  /** The rows above the data that give neither the header nor the units. */
  readonly unusedRows: readonly Row[];
  /** The number of rows between the header and the data, excluding the row of units. */
  readonly skipped: number;
  /** The labels of the skipped rows that give each column a number, such as `Gain`. */
  readonly properties?: readonly string[];
  /**
   * Set if the first rows below the header have no time, but the later rows do. It is the line of the first row with a time.
   * The rows before it may describe the columns instead of holding data.
   */
  readonly timedLine?: number;
  /** The skipped row that gives each column a factor. */
  readonly factorRow?: Row | undefined;
  /** The doubts about the header and the skipped rows (header-checks.ts). */
  readonly questions?: readonly Question[];
  /** The lines from which the names are put together. */
  readonly nameLines?: readonly number[];
  /** The unit that a title may or may not give to each column (title-units.ts). */
  readonly doubtfulUnits?: readonly (string | null)[];
  /** Data rows from the start and the end of the file. */
  readonly sample: readonly (readonly string[])[];
}

/** The lines that a table occupies, including its titles. */
export interface TableLines {
  readonly top: number;
  bottom: number;
  rows: number;
}

type DatePart = 'date' | 'year' | 'month' | 'day' | 'day of the year';
type ClockField = 'hour' | 'minute' | 'second' | 'millisecond' | 'half of the day' | 'zone';
type TimeOfDay = 'clock' | 'fraction of the day' | 'hour and minute' | 'hour, minute and second';
type CountedTime = 'seconds since the start' | 'epoch' | 'days since 1900';
export type TimePart = DatePart | ClockField | TimeOfDay | CountedTime;

/** The settings for reading the time of a row. */
export interface TimePlan {
  readonly parts: readonly { readonly column: number; readonly part: TimePart }[];
  readonly order: DateOrder;
  /** Another possible order of day, month and year, if the dates are ambiguous. */
  readonly otherOrder: DateOrder | null;
  /** An example date from the file. The user sees this date when the import reports the date order or asks about it. */
  readonly example: string;
  /** Minutes east of UTC, or null if the header specifies no offset. */
  readonly offset: number | null;
  /** The resolution of an epoch time or elapsed time: 0 for seconds, 3 for milliseconds, and so on. */
  readonly decimals: number;
  /** The moment from which an epoch time or elapsed time is measured. If no column has a year, the year of this moment is used. */
  readonly start: Moment;
  /** Seconds per unit of elapsed time, such as 60 for minutes. */
  readonly step: number;
  /** Set if `offset` comes from the zone, and not from the file. */
  readonly isFromZone?: true;
  /** The column that gives the UTC offset of each row (offset-column.ts). */
  readonly offsetColumn?: number;
  /** Set if only its numbers, and not its name, suggest that the column holds times (unix-times.ts). */
  readonly isGuessed?: true;
  /** Set if the dates end in a span without spaces, such as `08:00-09:00`. */
  readonly hasTightSpans?: boolean;
  /** The offset of each zone abbreviation that has several meanings, if the chosen zone settles it. */
  readonly meanings?: ReadonlyMap<string, number>;
}

export function timeColumnsOf(time: TimePlan | null): number[] {
  return time?.parts.map(({ column }) => column) ?? [];
}

/** The roles of the columns in a table whose rows belong to different sensors or machines, such as `time, sensor, value`. */
export interface SeriesColumns {
  /** The columns that together identify the sensor. */
  readonly keys: readonly number[];
  readonly value: number;
  /**
   * Set if a row has several value columns, each of which gives one series per machine.
   * `value` is then the column that the unit column describes.
   */
  readonly values?: readonly number[];
  /** The keys that the owner is asked about. */
  readonly doubtful?: readonly number[];
  /** The key that only gives names to numbered sensors. */
  readonly namedBy?: number;
  /** The index of the unit column, or -1 if there is none. */
  readonly unit: number;
  /**
   * Set if the file itself does not have these columns.
   * `unfoldedRows` creates them when it joins several tables into rows of `time, sensor, value, unit`.
   */
  readonly isUnfolded?: true;
}

/** A column that may name a machine or a tag. `strength` says how much its title suggests that. */
export interface LabelColumn {
  readonly column: number;
  readonly strength: 'sure' | 'possible' | 'unnamed';
  readonly isText: boolean;
  /** Set if the title could mean a machine, but could also count phases or samples. */
  readonly mayCount?: boolean;
}

/** A column whose title or codes suggest that it marks the values in `targets` as good or bad. */
export interface QualityColumn extends QualityField {
  readonly column: number;
  readonly targets: readonly number[];
  /**
   * The system of the column's codes, such as OPC Classic or OPC UA.
   * `plain` means an unknown system, and `data` that the column has proved to be ordinary data.
   */
  readonly scheme: 'classic' | 'ua' | 'wonderware' | 'edge' | 'nem12' | 'plain' | 'data';
  /** The owner's answers, by the code in lower case. */
  readonly answers: NonNullable<ImportOptions['codes']>;
  /**
   * Set if the column was recognised only because some of its codes coincide with stray zeros (flags.ts).
   * These are those codes, and all other codes are ignored.
   */
  readonly suspects?: readonly string[];
  /** The unknown code that is assumed to be good. */
  readonly usual: string | null;
}

/** How often a column of quality has one code. */
export interface CodeTally {
  readonly column: number;
  readonly code: string;
  readonly verdict: Verdict;
  rows: number;
  /** The number of rows in which the code is 0, and the first value that it describes is 0 too. */
  zeros: number;
  /** The number of values with this code, and of those that count as missing. Counted only if the code is not good. */
  values: number;
  gaps: number;
}

/** A value that looks like a placeholder, such as 0, and whose quality code is neither clearly good nor clearly bad. */
export interface DoubtedValue {
  /** The key of the value's series in `Plan.levels`. Appending `code` gives the key for the range of the values with that code. */
  readonly series: string;
  readonly code: string;
  /** NaN for a text. */
  readonly value: number;
  readonly verdict: 'fault' | 'unclear';
  /** Whether the quantity is normally 0 while the machine stands still. Null if unknown. */
  readonly rests: boolean | null;
  readonly isGap: boolean;
}

/** What the header, the titles or a column say about times that have no zone of their own. */
export interface ZoneHint {
  readonly text: string;
  /** The zones that the text may mean, the most likely first. The list is empty if the text is not understood. */
  readonly zones: readonly string[];
  /** Set if only a part of the text is understood, so that even a single zone is a guess. */
  readonly isPartial?: true;
}

/** An ambiguity that only the user can resolve. */
export interface Question {
  readonly topic: Topic;
  /** Whether the suggestion could store a wrong number or time, so the import stops until the user answers (doubts.ts). */
  readonly needsAnswer: boolean;
  /** The ids of the columns or sensors, if the question concerns only these. It does not matter to an import that leaves them out. */
  readonly columns?: readonly string[] | undefined;
  readonly about: LocalizedText;
  readonly choices: readonly LocalizedText[];
  readonly suggested: LocalizedText;
  /**
   * For each entry of `choices`, the options to pass to `readTable` if the user picks that choice.
   * The list is empty for questions about the zone, because the app has a separate input field for it.
   */
  readonly answers: readonly ImportOptions[];
}

/** Builds a question that stops the import. `assumed` is the index of the suggested choice, and -1 stands for the last. */
export function ask(topic: Topic, about: LocalizedText, choices: Question['choices'], answers: Question['answers'], assumed = 0): Question {
  return { topic, needsAnswer: true, about, choices, suggested: choices.at(assumed) ?? '', answers };
}

/** Like {@link ask}, but the import goes on with the suggestion. That may leave out a value that is no reading, or a doubtful unit. */
export function assume(...question: Parameters<typeof ask>): Question {
  return { ...ask(...question), needsAnswer: false };
}

/**
 * A message that says how the import changes a column, for example by rounding, with an example.
 * The message's first argument is the column's name.
 */
export type Loss = Sentence & Pick<Question, 'topic' | 'needsAnswer' | 'columns'>;

/** The rows of a file, which can be read more than once. */
export interface RowSource {
  readonly delimiter: string;
  /** The decisions made while opening the file, such as the encoding. */
  readonly decisions: readonly LocalizedText[];
  readonly questions?: readonly Question[];
  /** Set if the file is text, and so has an encoding. */
  readonly isText?: true;
  /** Set if the text is not Unicode. */
  readonly encoding?: ImportOptions['encoding'];
  /** The start of a text file, as it is written. */
  readonly beginning?: string;
  /** Set if lines have NUL bytes, which fill up texts, or which a power cut leaves behind. */
  readonly hasNuls?: boolean;
  /** The number of columns, if later rows have more than the first ones (read-files.ts). */
  readonly width?: number;
  /** Set if the rows of overlapping files are rearranged (overlaps.ts). */
  readonly isMerged?: true;
  /** Set only for workbooks. */
  readonly sheets?: readonly string[];
  /** The sheets that are not read, including hidden ones, or the other lists of a JSON file. */
  readonly otherSheets?: readonly string[];
  /** Set only if the file has several tables. */
  readonly tables?: readonly TableLines[];
  /** Set if `unfoldedRows` made these rows by joining several tables. */
  readonly isUnfolded?: true;
  /** Set if joined files cover the same time, so their rows must be merged. These columns tell the files' sensors apart. */
  readonly keys?: readonly number[];
  /** Set if the file format prescribes the decimal mark, so that no detection is needed. */
  readonly decimals?: { readonly mark: DecimalMark; readonly open: string | null };
  /** Set if the format stores names and units separately from the rows. */
  readonly header?: Pick<Layout, 'names' | 'units'> & Partial<Pick<Layout, 'titles' | 'unusedRows'>>;
  /** The first lines of a text whose columns are aligned with spaces. */
  readonly alignedLines?: readonly string[];
  /** Samples from the start and the end of the file. */
  readonly first: readonly Row[];
  readonly last: readonly Row[];
  /** A source may offer runs of rows to `blocks` instead of `sink`. A source that changes the rows of another must not pass `blocks` on. */
  rows(sink: RowSink, blocks?: BlockSink): Promise<void>;
}

/** How the rows of a table are written. It is plain data, because the scanner runs in another thread. */
export interface BlockFormat {
  readonly delimiter: string;
  /** The file's decimal mark, and that of each column. */
  readonly mark: DecimalMark;
  readonly marks: readonly DecimalMark[];
  readonly time: TimePlan;
}

export interface BlockSink {
  readonly format: BlockFormat;
  /** Receives a block and its first line number, and must not keep the block. If it returns false, the lines arrive as rows instead. */
  readonly take: (block: CleanBlock, line: number) => boolean;
}

export interface NamedSource {
  readonly name: string;
  readonly source: RowSource;
}

/**
 * The settings for reading cells. `planOf` detects them from a sample of rows.
 * `readTable` corrects them if the rest of the file needs other settings.
 */
export interface Plan {
  readonly layout: Layout;
  readonly mark: DecimalMark;
  /** The decimal mark of each column that does not use `mark`, by column index. */
  readonly columnMarks: ReadonlyMap<number, DecimalMark>;
  /** The columns that have both marks. The value says how they read a cell such as `2.125` that has the rarer mark. */
  readonly mixedMarks?: ReadonlyMap<number, 'decimals' | 'thousands'>;
  /** Such a cell, if the user is asked about it. It replaces `openNumber`. */
  readonly openMixed?: { readonly example: string; readonly column: number } | undefined;
  /**
   * An example cell for the question that asks the user for the decimal mark. For instance, `1,234` can mean 1234 or 1.234.
   * Null if the decimal mark is known.
   */
  readonly openNumber: string | null;
  readonly time: TimePlan | null;
  /** The date columns other than the main time column. */
  readonly dates: readonly TimePlan[];
  /** The other columns from which the time of a row could come. */
  readonly rivals: readonly TimePlan[];
  readonly series: SeriesColumns | null;
  readonly labels: readonly LabelColumn[];
  /** The other columns that could tell machines apart, although their names do not suggest it. */
  readonly faint: readonly number[];
  readonly qualities: readonly QualityColumn[];
  /**
   * The range of values of each series that has a quality column, by column and machine.
   * Set only if it is needed to recognise placeholders.
   */
  readonly levels?: ReadonlyMap<string, Level>;
  readonly isWorkbook: boolean;
  readonly shortRows?: ImportOptions['shortRows'];
  /** Whether the answers may have been given for an earlier file. */
  readonly isByPreset?: boolean;
  /** The columns that may hold durations such as `1:30:00`, by index. Unless `isInSeconds`, such a column stays text. */
  readonly durations: ReadonlyMap<number, { readonly isInSeconds: boolean; readonly isAsked: boolean }>;
  readonly zoneHint: ZoneHint | null;
  /** The time zone to use for times without a zone. Null if unknown. */
  readonly zone: Zone | null;
  /**
   * When summer time ends, one hour of local time occurs twice: first in summer time, then in standard time.
   * If the order of the rows does not show at once which of the two is meant, this map says so (`ZoneClock.settle`).
   */
  readonly singleHours: ReadonlyMap<string, RepeatedHour>;
  /** How the written times are corrected. Unless the owner chose that, `repairedStep` is an example of what it corrects. */
  readonly repair?: ClockRepair;
  readonly repairedStep?: TimeStep;
  /** If set, a time outside this range of seconds counts as missing (clock-resets.ts). */
  readonly realTimes?: readonly [from: number, to: number];
  /** If set, only the rows in this range of seconds are read. They form one burst, a run of dense samples (bursts.ts). */
  readonly burst?: readonly [first: number, last: number];
}

/** Notes about skipped and incomplete rows. */
export interface RowNotes {
  footers: readonly Row[];
  shortRows: number;
  /** The number of skipped records without any value. Empty lines of a text or a sheet are not counted. */
  emptyRecords: number;
  /** The number of rows that take their date from a row above. */
  undated: number;
  /** The number of rows skipped inside the table: repeated headers, subtotals, and remarks that start with `#`. */
  between: number;
  /** The number of rows with an invalid time. */
  misdated: number;
  /** The number of rows whose time is invalid in the chosen order of day and month, but valid in the other order. */
  redated: number;
  /**
   * The first date in the file that proves the chosen date order by being invalid in the other one, or by steady steps across midnight.
   * Set only if the sample allowed both orders.
   */
  settledBy: string | null;
  /** Whether any row has another time in the other order of dates. Set only if the sample allowed both orders. */
  dependsOnOrder: boolean;
  /** The notes and questions about rows that lack cells (short-rows.ts). */
  readonly decisions: readonly Sentence[];
  readonly questions: readonly Question[];
  firstMisdated: { readonly line: number; readonly text: string } | null;
  /** The first few lines with an invalid time. */
  misdatedLines: number[];
  /** Converts local times to UTC, and notes the hours that clocks skip or repeat when summer time begins or ends. */
  clock: ZoneClock | null;
  readonly ambiguousZones: ReadonlySet<string>;
  readonly hasSpans: boolean;
  readonly codes: readonly CodeTally[];
  readonly doubted: ReadonlyMap<string, DoubtedValue>;
}
