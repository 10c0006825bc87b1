/** Import options say how to read a file. They resolve ambiguities and override detected settings. */
import { z } from 'zod';
import { rangeOf } from './layout/range.ts';
import { intervalOf, isTimePattern } from './time/patterns.ts';
import { TimeScanner } from './time/times.ts';
import { Zone } from './time/zones.ts';

export const encodings = [
  'utf-8',
  'utf-16le',
  'utf-16be',
  'windows-1252',
  'latin1',
  'windows-1250',
  'windows-1251',
  'windows-1253',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'windows-1257',
  'windows-874',
  'iso-8859-2',
  'koi8-r',
  'ibm866',
  'macintosh',
  'shift_jis',
  'euc-jp',
  'gbk',
  'gb18030',
  'big5',
  'euc-kr',
] as const;
export const dateOrders = ['day-first', 'month-first', 'year-first'] as const;
export const clocks = [
  'as-written',
  'midnight-ends-day',
  'late-date',
  'early-date',
  'twelve-hour',
  'swapped-date',
  'unpadded-milliseconds',
  'changing-order',
] as const;
export const overlaps = ['sensors', 'correction', 'keep'] as const;

const text = z.string().max(1000);
const texts = z.array(text).max(1000).readonly();
/** The number of a table, counted from 1. `all` joins the tables by their times, and each table gets its own columns. */
const tableChoice = z.union([z.int().min(1), z.enum(['all', 'none'])]);

const unitOption = z.strictObject({
  unit: text,
  /** If set, the option applies only to a file that gives this unit. An empty text stands for a file that gives no unit. */
  insteadOf: text.exactOptional(),
});
export type UnitOption = z.infer<typeof unitOption>;

/** The options that an import can decide by itself, and that then hold for later files of the same kind. */
const decidableOptions = z.strictObject({
  encoding: z.enum(encodings).exactOptional(),
  /** The character between cells. A space means that the columns are aligned with any number of spaces. */
  delimiter: z
    .string()
    .regex(/^[^"\r\n]$/)
    .exactOptional(),
  sheet: text.exactOptional(),
  /** Which table to read, if the file has several below each other. `none` reads their rows as one table. */
  table: tableChoice.exactOptional(),
  /** Which table to read, if several stand side by side with their own times. `none` gives all cells of a line the same time. */
  sideBySide: tableChoice.exactOptional(),
  /** A workbook's number format can show 1500 as 1.5 kW. This option says which of the two numbers is read. The default is `shown`. */
  cellValues: z.enum(['shown', 'stored']).exactOptional(),
  /** Moves the names by this many columns to the right, or to the left if negative. With 0, the first name belongs to the first cell. */
  shiftNames: z.int().min(-9).max(9).exactOptional(),
  /** How a row of factors above the data, such as `Divisors,10,10,1`, applies to the numbers. */
  factors: z.enum(['divide', 'multiply', 'ignore']).exactOptional(),
  /** The columns that together give the time of a row, such as a date and a time of day. An empty list means that rows have no time. */
  time: texts.exactOptional(),
  /** The column that gives each row's offset from UTC. */
  offsetColumn: text.exactOptional(),
  /** How the times are written, such as `DD.MM.YYYY HH:mm:ss.SSS` or `unix` (time/patterns.ts). */
  timePattern: z.string().max(100).refine(isTimePattern).exactOptional(),
  /** The columns that say which sensor a row belongs to. If the list is empty, the importer does not look for such columns. */
  sensor: texts.exactOptional(),
  /** The column that holds the values, in a table with one row per sensor and time. */
  value: text.exactOptional(),
  /** The columns that tell machines apart. Each machine gets its own copy of the other columns. An empty list turns the detection off. */
  split: texts.exactOptional(),
  /** The columns that mark values as good or bad. An empty list turns the detection off. */
  quality: texts.exactOptional(),
  /** What the codes in those columns mean. With `placeholder`, a value is bad only if it is a placeholder such as 0. */
  codes: z.record(text, z.enum(['good', 'bad', 'placeholder'])).exactOptional(),
  dateOrder: z.enum(dateOrders).exactOptional(),
  /** How to correct times that step backwards in a regular pattern (time/clock-repair.ts). */
  clock: z.enum(clocks).exactOptional(),
  /** With `both`, `2.125` and `2,125` each have three decimals. */
  decimalMark: z.enum(['.', ',', 'both']).exactOptional(),
  /** Words and numbers that count as missing in numeric columns. */
  missing: texts.exactOptional(),
});

/** What the import of an earlier file decided (preset-options.ts). A field is missing if that file did not show it. */
export const decidedShape = decidableOptions.extend({
  /** The columns that use the other decimal mark, and those that separate thousands. */
  otherMarkIn: z.array(z.string()).readonly().exactOptional(),
  thousandsIn: z.array(z.string()).readonly().exactOptional(),
  /** The zone in the file's titles, if the owner has chosen another one. */
  overruledZone: z.string().exactOptional(),
  /** The columns or sensors, without the times. A unit has the code that a table records. An empty column has no kind. */
  columns: z
    .array(z.strictObject({ title: z.string(), unit: z.string(), kind: z.enum(['number', 'text']).exactOptional() }))
    .readonly()
    .exactOptional(),
});
export type Decided = Readonly<z.infer<typeof decidedShape>>;

/** If an option is omitted, the importer detects or guesses the setting. An option identifies a column by its name or its number. */
export const importOptionsSchema = decidableOptions.extend({
  range: text.refine((range) => rangeOf(range) !== null).exactOptional(),
  /** The line number of the header, and the line number of the row of units. 0 means that the file has no such line. */
  headerLine: z.int().min(0).exactOptional(),
  unitsLine: z.int().min(0).exactOptional(),
  /** The line of the first row of data. The rows between the header and this line are skipped. */
  dataLine: z.int().min(1).exactOptional(),
  /** If true, a line with too few or too many cells, an open quote or an invalid time is skipped (corrections.ts). */
  skipDamaged: z.boolean().exactOptional(),
  /** Which columns the rows with too few cells lack: these ones, or the `last` ones. With `skip`, such rows are left out. */
  shortRows: z.union([z.enum(['last', 'skip']), texts]).exactOptional(),
  /** The date and time at which the measurement started. It is needed if the file gives only the time elapsed since the start. */
  start: text.refine((start) => /^\d{4}-/.test(start) && new TimeScanner().date(start, 'year-first')).exactOptional(),
  /** An earlier file needed `start`, so this file is refused if it ends up without times. */
  needsStart: z.literal(true).exactOptional(),
  /** The time between two rows of a file without times, such as `10 ms` or `50 Hz`. The first row is at `start`. */
  interval: text.refine((interval) => intervalOf(interval) !== null).exactOptional(),
  /**
   * How to treat several files that cover the same time: as different `sensors`, as a `correction`, or `keep` all their rows in the same
   * columns.
   */
  overlap: z.enum(overlaps).exactOptional(),
  /** Even a single file names its sensor. An update sets this for a dataset with one file for each sensor. It is never stored. */
  isEachFileSensor: z.literal(true).exactOptional(),
  /** Which burst (a run of dense samples) to read, counted from 1, if one table cannot store the exact times of all bursts. */
  burst: z.int().min(1).exactOptional(),
  /** Overrides the detected kind (number or text) of a column or sensor. Each key identifies one column or one sensor. */
  kinds: z.record(text, z.enum(['number', 'text'])).exactOptional(),
  /** The unit of a number column or sensor. */
  units: z.record(text, unitOption).exactOptional(),
  /** The name that a column or sensor gets in the dataset. */
  names: z.record(text, text).exactOptional(),
  /** For each heading that was renamed, the heading in a dataset's earlier files. All other options use the earlier one. */
  matches: z.record(text, text.min(1)).exactOptional(),
  /** Whether the values of a column or sensor that lie far from all others are real. */
  outliers: z.record(text, z.enum(['missing', 'reading'])).exactOptional(),
  /** Words and numbers that are real readings, and must not count as missing values. */
  readings: texts.exactOptional(),
  /** The time zone to use for times without a zone, such as `Europe/Berlin`, `+01:00` or `UTC`. */
  zone: text.refine((zone) => Zone.named(zone) !== null).exactOptional(),
  /**
   * If true, times are read as UTC when neither `zone` nor the file specifies a zone.
   * Only the migration sets it, for presets and datasets that have always read their times in this way.
   */
  defaultsToUtc: z.boolean().exactOptional(),
  /**
   * When summer time ends, clocks go back, so one hour of local time occurs twice.
   * If a file contains that hour only once, this option says whether the hour is in summer time or in standard time.
   */
  repeatedHour: z.enum(['summer', 'standard']).exactOptional(),
  /**
   * The names of the options that the owner has chosen for this very file. If one cannot be applied, the file is refused.
   * Any other such option comes from a preset, and only causes a note (unused-options.ts).
   */
  explicit: texts.exactOptional(),
  /** The file is read by these decisions, and must fit them (preset-fit.ts). Every other option overrides them. */
  decided: decidedShape.exactOptional(),
});
export type ImportOptions = Readonly<z.infer<typeof importOptionsSchema>>;

/**
 * The options that say where the table is in the file and how it is split into cells.
 * If one of these options changes, the table may get different columns.
 */
export const tableLocationOptions = ['encoding', 'delimiter', 'sheet', 'range', 'table', 'headerLine', 'shiftNames', 'sideBySide'] as const;

/** The options that are checked against the result. The others are checked where they are applied. */
export const checkedOptions = [
  'encoding',
  'delimiter',
  'dataLine',
  'shiftNames',
  'cellValues',
  'sideBySide',
  'start',
  'clock',
  'zone',
  'kinds',
  'outliers',
  'codes',
] as const;

/** Options that plan only the layout and the times of a file. They turn off the split by machine, quality codes and corrections of times. */
export const asWritten: ImportOptions = { split: [], quality: [], clock: 'as-written' };

/**
 * Adds the units that a buyer's request or a preset (saved import settings) expects.
 * They apply only to columns for which neither the file nor `importOptions` gives a unit.
 */
export function withExpectedUnits(
  importOptions: ImportOptions,
  expected: Iterable<readonly [column: string, unit: string]>,
): ImportOptions {
  const units = Object.fromEntries([...expected].map(([column, unit]) => [column, { unit, insteadOf: '' }]));
  return Object.keys(units).length === 0 ? importOptions : { ...importOptions, units: { ...units, ...importOptions.units } };
}

/** Marks the options in `chosen` as the owner's choice for this very file. */
export function withExplicit(importOptions: ImportOptions, chosen: object): ImportOptions {
  const explicit = checkedOptions.filter((name) => name in chosen && name in importOptions);
  return explicit.length === 0 ? importOptions : { ...importOptions, explicit };
}

/** Merges two sets of options. If they conflict, the second set wins. */
export function withOptions(base: ImportOptions, added: ImportOptions): ImportOptions {
  const { readings = [], missing = [] } = added;
  const notOverridden = (words: readonly string[] = []) => words.filter((word) => !readings.includes(word) && !missing.includes(word));
  const records = (['kinds', 'units', 'names', 'matches', 'outliers', 'codes'] as const).filter((name) => added[name] !== undefined);
  return {
    ...base,
    ...added,
    ...Object.fromEntries(records.map((name) => [name, { ...base[name], ...added[name] }])),
    readings: [...notOverridden(base.readings), ...readings],
    missing: [...notOverridden(base.missing), ...missing],
  };
}
