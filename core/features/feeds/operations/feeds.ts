/**
 * Declares the calls with which an owner creates and manages feeds (docs/spec/feeds.md). A feed takes series (one sensor's readings each)
 * from a source, which is a connection to a machine, and sells them period by period, for example each hour. Its listing publishes the
 * price and the conditions that each period meets. A feed can follow a template, in which a buyer has prescribed the columns and periods.
 * Each call has a request schema and a response schema. The app runs these calls in a background process, the `delegate`.
 * See operation.ts for the details.
 */

import { z } from 'zod';
import { type FeedSetting, gapWaitSetting, mapFeedSettings, WAIT_SECONDS_MAX } from '../../../base/feed-settings.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { conversionSchema } from '../../../dataset/readings/series-conversion.ts';
import { takes } from '../../../dataset/table/cut-choice.ts';
import { workingHoursSchema } from '../../../dataset/working-hours.ts';
import { healthView } from '../../../platform/operations/health.ts';
import { machineStateView } from '../../../platform/operations/machine-state.ts';
import { delegate } from '../../../platform/operations/operation.ts';
import { pageRequest, pageView } from '../../../platform/operations/page.ts';
import { address, errorView, id32, line, localizedText, nothing, seriesName, shortName, wei } from '../../../platform/operations/shapes.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { REQUEST_TESTS_MAX } from '../../../proofs/conditions/requirement.ts';
import { qualityTestShape } from '../../../proofs/quality/tests.ts';
import { termsOfUseView } from '../../../trade/operations/catalogue.ts';
import { datasetView } from '../../../trade/operations/datasets.ts';
import { requirementDescriptionView } from '../../../trade/operations/requests.ts';
import {
  type Admitted,
  admitted,
  cadenceView,
  columnCoverageView,
  listingBuyerView,
  pricedView,
  promiseView,
} from '../../listings/operations/listings.ts';
import { RECORDING_SECONDS } from '../../periods/rules/periods.ts';
import { sourceRef } from '../../sources/operations/sources.ts';
import { type Template, templateSchema } from '../rules/template.ts';

/**
 * Returns the coins that the app reserves for a feed: the deposits for one subscriber's 24 open offers. Each sale frees its deposit again.
 */
export function feedDeposits(price: bigint): bigint {
  return 24n * depositOf({ price });
}

/** Returns the notice that says who can read a machine's working hours. */
export function readersOfHours(admits: Admitted): LocalizedText {
  return admits === 'link'
    ? say`Those who have the link can read the working hours, their time zone and the days off. If you change these details later, the earlier ones stay readable.`
    : say`Every member can read the working hours, their time zone and the days off. If you change these details later, the earlier ones stay readable.`;
}

const feedRef = z.strictObject({ name: shortName });

/**
 * A series as a column. The unit defaults to the one that the source knows.
 * In a feed, the title defaults to the end of the series' name (readable-titles.ts), and in a dataset to the whole name.
 */
export const columnChoice = z.strictObject({
  series: seriesName,
  title: z.string().max(300).optional(),
  unit: z.string().max(100).optional(),
  /**
   * How the readings of an interval are reduced to one value.
   * The default comes from the feed's `every`, except that counters, codes and states use `last` instead of the mean.
   */
  take: z.enum(takes).optional(),
});

export type ColumnChoice = z.infer<typeof columnChoice>;

/**
 * A column of a feed that may follow a template. `title` then names the template's column, and `unit` gives the series' unit if the source
 * does not. An optional column with a null `series` stays empty. `isDifference` says whether a temperature that needs converting is a
 * temperature difference.
 */
export const matchedColumn = columnChoice.extend({ series: seriesName.nullable(), isDifference: z.boolean().optional() });

/** A quality test that each period must pass. `column`, and the slot of a `while`, are indexes into the feed's columns. */
const feedTest = z.strictObject({ column: z.int().min(0), test: qualityTestShape });
export type FeedTest = z.infer<typeof feedTest>;

/** What an owner can change later. Each change makes a new version of the listing. */
const promises = z.strictObject({
  price: wei,
  description: z.string().optional(),
  keywords: z.array(z.string()).optional(),
  /** The text of the terms of use. */
  terms: z.string().nullable().optional(),
  between: z.array(z.strictObject({ title: z.string(), low: z.string().max(100), high: z.string().max(100) })),
  minRows: z.int().min(1).optional(),
  /** The percentage of the expected values, at the sampling rate, that each period must have. */
  coverage: z.number().min(1).max(100).nullable().optional(),
  maxGapSeconds: z.int().min(1).max(WAIT_SECONDS_MAX).nullable().optional(),
  /** In a change, this list replaces all tests. */
  tests: z.array(feedTest).max(REQUEST_TESTS_MAX).optional(),
  /** The machine's working hours. A change applies from now on. Null means around the clock. */
  hours: workingHoursSchema.nullable().optional(),
});

const settingValue = ({ least, most = Number.MAX_SAFE_INTEGER }: FeedSetting) => z.int().min(least).max(most);
const chosenSettings = mapFeedSettings((setting) => settingValue(setting).optional());
/** Parsing picks the settings out of a larger object, and fills in their defaults. */
export const feedSettings = z.object(mapFeedSettings((setting) => settingValue(setting).default(setting.default)));
export type FeedSettings = z.infer<typeof feedSettings>;
/** How long after its end a period of a feed without conditions waits for missing readings. */
export const gapWaitSeconds = settingValue(gapWaitSetting).optional();

export const feedChoice = feedRef.extend({
  ...promises.shape,
  source: shortName,
  columns: z.array(matchedColumn).min(1),
  periodSeconds: z.int(),
  zone: z.string().max(100).optional(),
  every: z.strictObject({ ms: z.int().min(1), take: z.enum(takes) }).optional(),
  /** A time within the feed's first period. The default is the first whole period that the source has stored. */
  fromMs: z.int().optional(),
  /** By default, the feed proves every reading if the proofs of one day fit the budget for proofs. */
  checkOnDelivery: z.boolean().optional(),
  /** Whether the listing shows a chart of one period: the newest suitable one, or otherwise the first that closes. The default is false. */
  chart: z.boolean().optional(),
  /** Promises to record each period within this time after its end. The first period then defaults to the current one. */
  recordWithinSeconds: z.int().optional(),
  ...chosenSettings,
  admits: admitted,
  /** Whether buyers of a feed that is available only by link also need the owner's approval. */
  needsApproval: z.boolean().optional(),
  pseudonymIndex: z.int().min(0),
  /** A template that the feed must fit. `columns` must then begin with the template's titles. */
  template: templateSchema.optional(),
});
export type FeedChoice = z.infer<typeof feedChoice>;

/** Returns the feed settings that the template fixes. */
export function templateChoice(template: Template) {
  const { cadence, promise, everyReading, recordWithinSeconds } = template;
  return {
    template,
    ...promise,
    periodSeconds: cadence.periodSeconds,
    zone: cadence.zone ?? undefined,
    every: cadence.every ?? undefined,
    checkOnDelivery: !everyReading,
    recordWithinSeconds: recordWithinSeconds ?? undefined,
  };
}

/** Returns the settings for a feed that has the template's periods and rows, but makes none of its promises. */
export function unpromisedChoice(template: Template) {
  const nothingPromised = { between: [], minRows: 1, coverage: null, maxGapSeconds: null, recordWithinSeconds: undefined };
  return { ...templateChoice(template), ...nothingPromised, checkOnDelivery: true };
}

/**
 * Fills in the default settings.
 * The default waiting times for late readings are shortened as far as the template's recording deadline requires.
 */
export function settingsForTemplate(template: Template | null, chosen: z.input<typeof feedSettings>): FeedSettings {
  const settings = feedSettings.parse(chosen);
  const spareSeconds = (template?.recordWithinSeconds ?? Infinity) - RECORDING_SECONDS;
  const graceSeconds = chosen.graceSeconds ?? Math.min(settings.graceSeconds, spareSeconds);
  const waitSeconds = chosen.waitSeconds ?? Math.min(settings.waitSeconds, Math.max(0, spareSeconds - graceSeconds));
  return { ...settings, graceSeconds, waitSeconds };
}

/**
 * A change to a feed. `between` sets the ranges that it names, and keeps the others. Setting `coverage` measures the sampling rates again.
 */
const feedChange = feedRef.extend({
  ...promises.partial().shape,
  dropRanges: z.array(z.string().max(300)).optional(),
  /**
   * Columns to add. A column whose title is in the template takes its position, unit and interval rule from there.
   * This is how an empty optional column gets a series.
   */
  addColumns: z.array(matchedColumn).optional(),
  /** The added columns get no reading from before this time. By default, they are filled in all periods that are still open. */
  addedFromMs: z.int().min(0).optional(),
  /** A newer template, which the feed must fit. Its new columns stay empty unless `addColumns` gives them a series. */
  template: templateSchema.optional(),
  gapWaitSeconds,
  newName: shortName.optional(),
  /** The owner agrees that conditions on further columns become public, although the feed is sealed (end-to-end encrypted). */
  publicConditions: z.boolean().optional(),
  ...chosenSettings,
});

export const feedPeriodView = z.strictObject({
  startMs: z.int(),
  endMs: z.int(),
  /**
   * `open`: the period still collects readings. `waiting`: it is for sale, and nobody has paid for it.
   * `outside`: it fails the feed's newest conditions. `overdue`: it was not recorded on the chain by its deadline.
   * `off-hours`: it has no readings, and lies outside the working hours.
   */
  state: z.enum(['open', 'no-data', 'outside', 'waiting', 'sold', 'overdue', 'off-hours']),
  rows: z.int(),
  sales: z.int(),
  /** Readings that arrived after the period had closed, and are not in its table. */
  late: z.int(),
  reason: localizedText.nullable(),
  /** The lowest coverage of a column in percent, and the longest gap of the rows. */
  coverage: z.number().nullable(),
  longestGapMs: z.int().nullable(),
  /** Only with `withColumns`, and for a period that has a table. The first entry describes the rows. */
  columns: z.array(columnCoverageView).optional(),
});
export type FeedPeriodView = z.infer<typeof feedPeriodView>;

export const feedView = z.strictObject({
  name: line(80),
  source: line(80),
  state: z.enum(['running', 'paused', 'ended']),
  listingId: id32,
  link: line(400),
  version: z.int(),
  price: wei,
  admits: admitted,
  needsApproval: z.boolean(),
  /** Whether only partners whom the owner has invited and confirmed get the feed. */
  partnersOnly: z.boolean(),
  /** Whether the feed belongs to sealed shares, so that only the owner and its partners can read it. */
  sealed: z.boolean(),
  /** Set if a release up to 0.7.0 has uploaded some of the feed's readings without a seal. */
  readableByOperator: z.literal(true).exactOptional(),
  /** Set for the feed of free shares, whose offers name no columns. It cannot have a price. */
  hidesColumns: z.literal(true).exactOptional(),
  /** What the feed's public conditions would reveal. Set if sealing the feed needs the owner's consent to that (`publicConditions`). */
  needsConsent: localizedText.nullable(),
  /** The name of the template that it was made from. */
  template: line(80).nullable(),
  everyReading: z.boolean(),
  description: line(2000),
  terms: termsOfUseView,
  conditions: requirementDescriptionView,
  testedConditions: pricedView.shape.testedConditions,
  /** Missing if the feed has no quality tests. */
  tests: z.array(feedTest).optional(),
  promise: promiseView,
  cadence: cadenceView,
  recordWithinSeconds: z.int().nullable(),
  columns: z.array(
    z.strictObject({
      /** Null for an optional column of the template that stays empty. */
      series: line(300).nullable(),
      title: line(300),
      unit: line(100),
      kind: z.enum(['number', 'text']),
      take: z.enum(takes).optional(),
      converted: conversionSchema.optional(),
    }),
  ),
  /** Which columns are converted or absent. */
  columnNotes: z.array(localizedText),
  ...feedSettings.shape,
  /** Set only for a feed that follows a template without promising its conditions. */
  gapWaitSeconds: z.int().nullable(),
  subscribers: z.array(listingBuyerView),
  earned: wei,
  late: z.int(),
  /** The latest 48 periods, oldest first. */
  recent: z.array(feedPeriodView),
  /** False if no program is running that does the feed's background work. */
  isKeptGoing: z.boolean(),
  warnings: z.array(localizedText),
  obstacle: errorView.nullable(),
  health: healthView,
  /** Set if the feed sends a machine's readings to its maker's fleet. */
  machineState: machineStateView.nullable(),
});
export type FeedView = z.infer<typeof feedView>;

/** How quality tests would have treated the past periods. `withheld` counts the periods that are for sale without any test. */
const testTrial = z.strictObject({
  /** The number of past periods with readings that were tried. */
  periods: z.int(),
  /** One entry for each column with chosen tests. */
  chosen: z.array(z.strictObject({ column: z.int(), withheld: z.int() })),
  /** The test `flat` for each measurement. The app ticks it only if it `isSafe`. The chosen tests do not change this list. */
  suggested: z.array(z.strictObject({ column: z.int(), readings: z.int(), withheld: z.int(), isSafe: z.boolean() })),
});
export type TestTrial = z.infer<typeof testTrial>;

export const feedPlanView = z.strictObject({
  conditions: requirementDescriptionView,
  testedConditions: pricedView.shape.testedConditions,
  /** Up to 48 past periods, oldest first. Those that would have been for sale are `waiting`. */
  periods: z.array(feedPeriodView),
  /** For each measurement that varies, a range in round numbers that the past periods meet. */
  suggested: feedChoice.shape.between,
  /** Missing for a feed with a template. */
  testTrial: testTrial.optional(),
  /** The completeness that most past periods meet. */
  suggestedPromise: promiseView.pick({ coverage: true, maxGapSeconds: true }),
  /**
   * A suggestion to write one row for each interval.
   * Set if the series' readings fall into separate rows, a period has too many cells, or a series reports only changes.
   */
  suggestedEvery: feedChoice.shape.every.unwrap().extend({ why: localizedText }).nullable(),
  /** Better interval rules for the counters, codes and states that would otherwise be averaged. */
  suggestedTakes: cadenceView.shape.takes,
  /**
   * A better period length.
   * Set if the periods at the start and end of a shift would miss the promised completeness, and would meet it with this length.
   */
  suggestedPeriodSeconds: z.int().nullable(),
  warnings: z.array(localizedText),
  /** An example of each conversion, the absent columns, and which periods are withheld or wait. */
  notes: z.array(localizedText),
  /** The proofs of readings for one period, and the processor time that they take. */
  proofs: z.int(),
  proofSeconds: z.number(),
  becomesPublic: z.array(localizedText),
});
export type FeedPlanView = z.infer<typeof feedPlanView>;

export const feedOperations = {
  /**
   * A dry run: validates the settings, and reports what the feed would do. With `isChange`, a feed of this name may already exist.
   * No topic reloads it, because it reads many periods of the source's readings.
   */
  'feed.plan': delegate.query(feedChoice.extend({ isChange: z.boolean().optional() }), feedPlanView, [], {
    windowRequest: (request) => request.omit({ pseudonymIndex: true }),
  }),
  'feed.add': delegate.task(feedChoice, feedView, {
    cancellable: false,
    funds: 'feed',
    windowRequest: (request) => request.omit({ pseudonymIndex: true }),
  }),
  'feed.change': delegate.task(feedChange, feedView, { cancellable: false, funds: 'feed' }),
  'feed.list': delegate.query(nothing, z.array(feedView), ['feeds'], { withoutDelegate: 'empty' }),
  'feed.get': delegate.query(feedRef, feedView, ['feeds']),
  /** The periods within the retention, newest first, or only the one that holds `atMs`. `withColumns` reads their tables. */
  'feed.periods': delegate.query(
    pageRequest.extend({ ...feedRef.shape, atMs: z.int().optional(), withColumns: z.boolean().optional() }),
    pageView(feedPeriodView),
    ['feeds'],
  ),
  /** A paused feed closes no period and makes no offer. */
  'feed.pause': delegate.action(feedRef, feedView),
  /** Resumes a paused feed. With `skipsPaused`, the periods that overlap the pause are never sent. The owner must choose. */
  'feed.resume': delegate.action(feedRef.extend({ skipsPaused: z.boolean() }), feedView),
  'feed.end': delegate.task(feedRef, feedView, { cancellable: false, funds: 'feed' }),
  'feed.approve': delegate.action(feedRef.extend({ buyer: address, approved: z.boolean() }), feedView),
  /**
   * Makes an ordinary dataset from a time range of a source's stored readings. By default it takes all series.
   * The app stores the result with the user's other datasets, and not in the delegate.
   */
  'source.import': delegate.task(
    sourceRef.extend({
      fromMs: z.int(),
      toMs: z.int(),
      columns: z.array(columnChoice).optional(),
      /** The intervals count from `fromMs`. */
      every: feedChoice.shape.every,
      datasetName: z.string().optional(),
      pseudonymIndex: z.int().min(0),
    }),
    /** `rounded` has the titles of the columns that could not keep all digits. */
    datasetView.extend({ rounded: z.array(line(300)), warnings: z.array(localizedText) }),
  ),
} as const;
