/**
 * Declares the calls with which the app's viewer and `vouchsafe view` chart, list and export stored readings (docs/spec/datasets.md). The
 * data to show is called the subject. It can be a dataset, a purchase, a source (a connection to a machine), a feed (a source's readings,
 * sold period by period), a subscription to a feed, or a fleet. None of these calls needs the network. operation.ts explains the notation.
 * The calls for the states of periods are in core/features/subscriptions/operations/period-viewer.ts.
 * A position on the axis is a time in Unix milliseconds, which may have a fraction.
 * For a table without times, it is the row number, starting at 1.
 */
import { z } from 'zod';
import { COLUMNS_MAX } from '../../dataset/table/constants.ts';
import { exportFormats } from '../../dataset/table/exported.ts';
import { operationsIn } from './operation.ts';
import { descriptionPath, id32, line, localizedText, offerIdText, path, secondsMax, seriesName, shortName } from './shapes.ts';

export const SERIES_READ_MAX = 16;
export const BUCKETS_MAX = 2000;
export const ROWS_READ_MAX = 1000;
export const CELL_LENGTH_MAX = 1024;
export const PERCENTILES = [1, 5, 25, 50, 75, 95, 99] as const;

export const viewerSubject = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('dataset'), id: id32 }),
  z.strictObject({ kind: z.literal('purchase'), id: offerIdText }),
  z.strictObject({ kind: z.literal('source'), id: shortName }),
  /** The feed's name, or the id of its listing. */
  z.strictObject({ kind: z.literal('feed'), id: shortName }),
  z.strictObject({ kind: z.literal('subscription'), id: z.string().max(66) }),
  /**
   * `id` is the name of a fleet (many similar machines in one table), and `machine` selects one of its machines.
   * Without `machine`, the subject has the fleet's series, but no readings.
   */
  z.strictObject({ kind: z.literal('fleet'), id: shortName, machine: shortName.optional() }),
]);
export type ViewerSubject = z.infer<typeof viewerSubject>;

export const subjectRef = z.strictObject({ subject: viewerSubject });
const AXIS_MAX = 1000 * secondsMax;
export const axisPosition = z.number().min(-AXIS_MAX).max(AXIS_MAX);
/**
 * A range of the axis, which includes `from` and excludes `to`. Null sets no limit. Rows without a time are included only if both are null.
 */
export const rangeRef = subjectRef.extend({ from: axisPosition.nullable(), to: axisPosition.nullable() });
export const range = z.strictObject({ from: z.number(), to: z.number() });
/** Says which data could not be read, and is left out. */
const warnings = z.array(localizedText);

export const viewerSeries = z.strictObject({
  /** A source's name for the series, or the position of a table's column. */
  id: seriesName,
  title: line(300),
  unit: line(100),
  kind: z.enum(['number', 'text']),
  /** The range that a feed promises. */
  promised: z.strictObject({ low: z.number(), high: z.number() }).nullable(),
  /** Set if the column only numbers the rows, such as a logger's record number. */
  countsRows: z.literal(true).exactOptional(),
});
export type ViewerSeries = z.infer<typeof viewerSeries>;

export const viewerOutline = z.strictObject({
  axis: z.enum(['time', 'row']),
  /** The zone in which the owner has recorded the times. */
  zone: line(100).nullable(),
  /** The range that contains all readings, or null if there are none. */
  extent: range.nullable(),
  series: z.array(viewerSeries),
});
export type ViewerOutline = z.infer<typeof viewerOutline>;

export const figure = z.number().nullable();
/** Keeps the rows whose value in `series` lies within the bounds, which are inclusive. Without any bound, empty cells stay too. */
const rowFilter = z.strictObject({ series: seriesName, low: figure, high: figure });
export type RowFilter = z.infer<typeof rowFilter>;
/** A range, the series (columns) to read, and a filter for the rows. The default is all series and all rows. */
const tableRef = rangeRef.extend({ series: z.array(seriesName).max(COLUMNS_MAX).optional(), filter: rowFilter.optional() });

export const viewerDistribution = z.strictObject({
  /** The population standard deviation. */
  deviation: z.number(),
  /** One value for each of {@link PERCENTILES}. They come from a sample if `isSampled`. */
  percentiles: z.array(z.number()),
  isSampled: z.boolean(),
  histogram: z.array(range.extend({ count: z.int() })),
});
export type ViewerDistribution = z.infer<typeof viewerDistribution>;

export const viewerStatistics = z.strictObject({
  count: z.int(),
  least: figure,
  mean: figure,
  greatest: figure,
  /** The percentage of the expected readings that are present. Null without a steady sampling rate. */
  coverage: figure,
});
export type ViewerStatistics = z.infer<typeof viewerStatistics>;

/**
 * The chart data of one series. Each interval that has readings gives one point, at the time of its first reading.
 * A point with null values marks a gap.
 */
export const viewerTrace = z.strictObject({
  id: seriesName,
  at: z.array(z.number()),
  least: z.array(figure),
  mean: z.array(figure),
  greatest: z.array(figure),
  /** Whether each point is a single reading. */
  isExact: z.boolean(),
  statistics: viewerStatistics,
});
export type ViewerTrace = z.infer<typeof viewerTrace>;

/**
 * Declares calls that run in the app's process that stores the subject.
 * Datasets and purchases are in the vault, which holds the member's keys. All other subjects are in the background process, the delegate.
 */
export const subjectProcess = operationsIn('vault', {
  worksStandalone: true,
  inDelegate: ({ subject }) => !['dataset', 'purchase'].includes((subject as ViewerSubject).kind),
});

export const viewerOperations = {
  'viewer.describe': subjectProcess.query(subjectRef, viewerOutline, []),
  /**
   * Returns chart data. The range is divided into at most about `buckets` intervals, which begin at the multiples of `step`. While a large
   * table is being summarised for the first time, `progress` is a fraction and `series` is empty, and the caller must ask again.
   */
  'viewer.read': subjectProcess.query(
    rangeRef.extend({ series: z.array(seriesName).max(SERIES_READ_MAX), buckets: z.int().min(1).max(BUCKETS_MAX) }),
    z.strictObject({ step: z.number(), series: z.array(viewerTrace), progress: figure, warnings }),
    [],
  ),
  /** Describes how the values of one series are spread. `distribution` is null if the range has none. */
  'viewer.distribution': subjectProcess.query(
    rangeRef.extend({ series: seriesName }),
    z.strictObject({ distribution: viewerDistribution.nullable(), warnings }),
    [],
  ),
  /**
   * Returns a page of rows. Each row has its time in ISO 8601, if the table has times, and then one cell for each series.
   * With a filter, a table without times also gives `rowNumbers`.
   */
  'viewer.rows': subjectProcess.query(
    tableRef.extend({ offset: z.int().min(0), count: z.int().min(1).max(ROWS_READ_MAX) }),
    z.strictObject({
      totalRows: z.int(),
      rows: z.array(z.array(line(CELL_LENGTH_MAX))),
      rowNumbers: z.array(z.int()).optional(),
      warnings,
    }),
    [],
  ),
  /** Returns the offset, as in `viewer.rows`, of the first row with the least or greatest value of the filter's series, or null. */
  'viewer.extreme': subjectProcess.query(
    tableRef.extend({ filter: rowFilter, extreme: z.enum(['least', 'greatest']) }),
    z.strictObject({ offset: z.int().nullable() }),
    [],
  ),
  /** Writes the rows of `viewer.rows`. It replaces an existing file unless `replaces` is false. The app's save dialog suggests `name`. */
  'viewer.export': subjectProcess.task(
    tableRef.extend({ format: z.enum(exportFormats), path, replaces: z.boolean().optional(), name: z.string().optional() }),
    z.strictObject({ path, rows: z.int(), description: descriptionPath, warnings }),
    {
      saveAs: 'readings',
      windowRequest: (request) => request.omit({ path: true, replaces: true }),
      windowResponse: (response) => response.nullable(),
    },
  ),
} as const;
