/**
 * The operations behind the viewer and `vouchsafe view` (docs/spec/viewer.md). None of them needs the network.
 * A place on the axis is a time in Unix milliseconds, which may have a fraction. A table without times counts its rows from 1.
 */
import { z } from 'zod';
import { COLUMNS_MAX } from '../dataset/table/constants.ts';
import { exportFormats } from '../dataset/table/exported.ts';
import { feedPeriodView } from './feeds.ts';
import { operationsIn } from './operation.ts';
import { id32, line, localizedText, offerIdText, path, secondsMax, shortName } from './shapes.ts';
import { seriesName } from './sources.ts';
import { deliveryView, periodFinding } from './subscriptions.ts';

export const SERIES_READ_MAX = 16;
export const BUCKETS_MAX = 2000;
export const ROWS_READ_MAX = 1000;
export const CELL_LENGTH_MAX = 1024;
export const FINDINGS_MAX = 1000;

export const viewerSubject = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('dataset'), id: id32 }),
  z.strictObject({ kind: z.literal('purchase'), id: offerIdText }),
  z.strictObject({ kind: z.literal('source'), id: shortName }),
  /** The feed's name, or the id of its listing. */
  z.strictObject({ kind: z.literal('feed'), id: shortName }),
  z.strictObject({ kind: z.literal('subscription'), id: z.string().max(66) }),
  /** One machine of the fleet with this name. Without `machine`, the subject has the fleet's series, but no readings. */
  z.strictObject({ kind: z.literal('fleet'), id: shortName, machine: shortName.optional() }),
]);
export type ViewerSubject = z.infer<typeof viewerSubject>;

const subjectRef = z.strictObject({ subject: viewerSubject });
const AXIS_MAX = 1000 * secondsMax;
const place = z.number().min(-AXIS_MAX).max(AXIS_MAX);
/** The range holds `from`, but not `to`. Null sets no limit. Rows without a time belong only to the range without any limit. */
const rangeRef = subjectRef.extend({ from: place.nullable(), to: place.nullable() });
/** The default is all series. */
const tableRef = rangeRef.extend({ series: z.array(seriesName).max(COLUMNS_MAX).optional() });
const range = z.strictObject({ from: z.number(), to: z.number() });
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
});
export type ViewerSeries = z.infer<typeof viewerSeries>;

export const viewerOutline = z.strictObject({
  axis: z.enum(['time', 'row']),
  /** The zone in which the owner has recorded the times. */
  zone: line(100).nullable(),
  /** Holds all readings. Null if there are none. */
  extent: range.nullable(),
  series: z.array(viewerSeries),
});
export type ViewerOutline = z.infer<typeof viewerOutline>;

const figure = z.number().nullable();
export const viewerStatistics = z.strictObject({
  count: z.int(),
  least: figure,
  mean: figure,
  greatest: figure,
  /** In percent of the readings that the sampling rate gives. Null without a steady rate. */
  coverage: figure,
});
export type ViewerStatistics = z.infer<typeof viewerStatistics>;

/** One point for each step that has readings, at the first of them. A point with null marks a gap. */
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

/** Neighbouring periods with one state. */
export const viewerPeriods = z.strictObject({
  startMs: z.int(),
  endMs: z.int(),
  state: z.enum([...feedPeriodView.shape.state.options, ...deliveryView.shape.state.options]),
  count: z.int(),
});
export type ViewerPeriods = z.infer<typeof viewerPeriods>;

export const viewerPeriod = viewerPeriods.omit({ count: true }).extend({
  reason: localizedText.nullable(),
  /** The member's trades of this period, oldest first. A feed has one for each subscriber. */
  offerIds: z.array(offerIdText),
  /** The reading that broke a promise, with `from` equal to `to`. For a gap, `value` and `bound` are null. */
  cause: range.extend({ series: seriesName.nullable(), value: figure, bound: figure }).nullable(),
});
export type ViewerPeriod = z.infer<typeof viewerPeriod>;

const holder = operationsIn('vault', {
  inDelegate: ({ subject }) => !['dataset', 'purchase'].includes((subject as ViewerSubject).kind),
});

export const viewerOperations = {
  'viewer.describe': holder.query(subjectRef, viewerOutline),
  /**
   * Divides the range into at most about `buckets` steps, which begin at the multiples of `step`.
   * While much data is summarised for the first time, `progress` is a fraction and `series` is empty. The caller then asks again.
   */
  'viewer.read': holder.query(
    rangeRef.extend({ series: z.array(seriesName).max(SERIES_READ_MAX), buckets: z.int().min(1).max(BUCKETS_MAX) }),
    z.strictObject({ step: z.number(), series: z.array(viewerTrace), progress: figure, warnings }),
  ),
  /** A row begins with its time in ISO 8601, if the axis is the time. The series follow. */
  'viewer.rows': holder.query(
    tableRef.extend({ offset: z.int().min(0), count: z.int().min(1).max(ROWS_READ_MAX) }),
    z.strictObject({ totalRows: z.int(), rows: z.array(z.array(line(CELL_LENGTH_MAX))), warnings }),
  ),
  /**
   * Oldest first. Many periods are joined. `isComplete` is false while a feed checks old periods against new conditions.
   * A machine of a fleet and its subscriptions also have `findings`: the latest {@link FINDINGS_MAX} of the range, oldest first.
   */
  'viewer.periods': holder.query(
    rangeRef,
    z.strictObject({ items: z.array(viewerPeriods), isComplete: z.boolean(), findings: z.array(periodFinding).optional() }),
  ),
  'viewer.period': holder.query(subjectRef.extend({ atMs: place }), viewerPeriod.nullable()),
  /** Writes all rows of the range. It replaces an existing file unless `replaces` is false. */
  'viewer.export': holder.task(
    tableRef.extend({ format: z.enum(exportFormats), path, replaces: z.boolean().optional() }),
    z.strictObject({ path, rows: z.int(), warnings }),
    {
      saveAs: 'readings',
      windowRequest: (request) => request.omit({ path: true, replaces: true }),
      windowResponse: (response) => response.nullable(),
    },
  ),
} as const;
