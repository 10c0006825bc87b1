/**
 * A feed sells a machine's readings period by period, for example each hour.
 * A subscription buys each period automatically within a budget, and can write these deliveries into a table (docs/spec/feeds.md).
 * This file declares the calls with which a buyer manages subscriptions. A home is the folder with a member's keys and data.
 * A delegate is a second home with its own chain account (pseudonym), which runs in the background.
 * Each call has a request schema and a response schema. Its prefix (`vault`, `delegate` or `noWindow`) says which of the app's processes
 * runs it, or that no window may make it (see operation.ts).
 */

import { z } from 'zod';
import { exportFormats } from '../../../dataset/table/exported.ts';
import { destinationFields, destinationView, windowDestination } from '../../../platform/operations/destination.ts';
import { healthView } from '../../../platform/operations/health.ts';
import { machineStateView } from '../../../platform/operations/machine-state.ts';
import { delegate, noWindow, vault } from '../../../platform/operations/operation.ts';
import { pageRequest, pageView } from '../../../platform/operations/page.ts';
import {
  address,
  descriptionPath,
  errorView,
  id32,
  line,
  localizedText,
  offerIdText,
  path,
  wei,
} from '../../../platform/operations/shapes.ts';
import { termsOfUseView } from '../../../trade/operations/catalogue.ts';
import { requirementDescriptionView } from '../../../trade/operations/requests.ts';
import {
  acceptedListing,
  cadenceView,
  columnCoverageView,
  pricedView,
  promiseView,
  shareReadersView,
} from '../../listings/operations/listings.ts';

/** The end time that is used if the user has chosen none. */
export const OPEN_END_MS = Date.UTC(2100, 0);

/** Identifies a subscription. A command may give a prefix of the id. */
const subscriptionRef = z.strictObject({ subscriptionId: z.string().max(66) });
const destination = { path: path.optional(), ...destinationFields };
const listingRef = acceptedListing.pick({ listing: true });

/**
 * A problem with one period of a machine in a fleet (many similar feeds in one table).
 * For a machine that joined by invitation, the period can be `outside` an expected range, or `incomplete`.
 * For any other machine, it is `skipped` if it lies within the working hours, and only later periods have arrived.
 */
export const periodFinding = z.strictObject({
  startMs: z.int(),
  endMs: z.int(),
  kind: z.enum(['outside', 'incomplete', 'skipped']),
  why: localizedText,
});
export type PeriodFinding = z.infer<typeof periodFinding>;

export const deliveryView = z.strictObject({
  startMs: z.int(),
  endMs: z.int(),
  /**
   * `waiting`: offered or being bought. `missing`: the owner has made no offer that can be bought. `refused`: it failed its check.
   * `off-hours`: it was not offered, and lies outside the feed's working hours.
   */
  state: z.enum(['paid', 'waiting', 'missing', 'refused', 'off-hours']),
  offerId: offerIdText.nullable(),
  reason: localizedText.nullable(),
  /** Only for a machine of a fleet. */
  finding: periodFinding.pick({ kind: true, why: true }).nullable(),
  /**
   * Whether the period has been written to the subscription's table.
   * Null unless the period is paid, belongs in that table, and has been compared with it.
   */
  inTable: z.boolean().nullable(),
  rows: z.int().nullable(),
  /** How long after its end the period was recorded. The data existed at that time. */
  recordedAfterSeconds: z.int().nullable(),
  /** The lowest coverage of a column, in percent. This field and those below are empty unless `subscription.periods` has measured them. */
  coverage: z.number().nullable(),
  longestGapMs: z.int().nullable(),
  rounding: z.array(localizedText),
  columns: z.array(columnCoverageView).optional(),
});
export type DeliveryView = z.infer<typeof deliveryView>;

const versionFields = {
  version: z.int(),
  title: line(120),
  price: wei,
  conditions: requirementDescriptionView,
  testedConditions: pricedView.shape.testedConditions,
  promise: promiseView,
  everyReading: z.boolean(),
  terms: termsOfUseView,
};
export const versionChanges = ['price', 'terms', 'conditions', 'columns', 'title', 'tests'] as const;
export const newVersionView = z.strictObject({
  ...versionFields,
  addedColumns: z.array(z.string()),
  changes: z.array(z.enum(versionChanges)),
});

export const subscriptionView = z.strictObject({
  subscriptionId: line(66),
  listingId: id32,
  ...versionFields,
  /** A later version that the buyer can accept. */
  newVersion: newVersionView.nullable(),
  owner: address,
  /** Who can read a shared feed. Null without an invitation. */
  readers: shareReadersView.nullable(),
  /**
   * `paused`: a delivery failed its check, and the buyer must acknowledge that with `subscription.resume`.
   * `used-up`: the budget allows no further period.
   */
  state: z.enum(['running', 'paused', 'used-up', 'stopped', 'ended']),
  budget: wei,
  spent: wei,
  fromMs: z.int(),
  untilMs: z.int(),
  cadence: cadenceView,
  recordWithinSeconds: z.int().nullable(),
  /** The folder or CSV file that the deliveries go into. */
  into: line(4096).nullable(),
  ...destinationView,
  /** Set if the deliveries go into the table of a fleet. */
  fleet: z.strictObject({ name: line(80), machine: line(80) }).nullable(),
  paid: z.int(),
  /** How many paid periods the table lacks, including those that earlier subscriptions paid for. */
  notInTable: z.int(),
  months: z.array(z.strictObject({ month: line(7), paid: z.int(), cost: wei })),
  /** The latest 48 periods that have ended, oldest first. */
  recent: z.array(deliveryView),
  /** For example, that the budget or the time ends soon, or that the owner has ended the feed. */
  warnings: z.array(localizedText),
  obstacle: errorView.nullable(),
  health: healthView,
  /** Set for a machine of a fleet. */
  machineState: machineStateView.nullable(),
});
export type SubscriptionView = z.infer<typeof subscriptionView>;

export const foundSubscriptionView = z.strictObject({
  subscriptionId: line(66),
  listingId: id32,
  buyer: address,
  /** The member's delegate that has subscribed, or null if a pseudonym of this home has. */
  delegate: z.strictObject({ number: z.int(), isEnded: z.boolean() }).nullable(),
  price: wei,
  budget: wei,
  spent: wei,
  budgetLeft: wei,
  paid: z.int(),
  /** Why the listing cannot be read. The fields below are then null. */
  problem: localizedText.nullable(),
  title: line(120).nullable(),
  /** The start of the first period after those that the member has bought. */
  nextMs: z.int().nullable(),
  untilMs: z.int().nullable(),
});
export type FoundSubscriptionView = z.infer<typeof foundSubscriptionView>;

export const exportFields = {
  fromMs: z.int().optional(),
  untilMs: z.int().optional(),
  format: z.enum(exportFormats),
  path,
  replaces: z.boolean().optional(),
};
export const exportedView = z.strictObject({
  path,
  periods: z.int(),
  rows: z.int(),
  description: descriptionPath,
  warnings: z.array(localizedText),
});

export const subscriptionOperations = {
  /** Subscribes to a feed. `fromMs` defaults to the start of the current period. A free feed needs no budget. */
  'subscription.add': delegate.task(
    acceptedListing.extend({
      budget: wei.optional(),
      untilMs: z.int(),
      fromMs: z.int().optional(),
      ...destination,
      /**
       * For a delegate: the member's other accounts, from `subscription.buyers`.
       * A period that one of them has already bought is refused, unless `payAgain` is set.
       */
      otherBuyers: z.array(address).max(10_000).optional(),
      payAgain: z.boolean().optional(),
      /** Refuses the feed unless it promises to record each period within this time. */
      recordWithinSeconds: z.int().min(0).optional(),
    }),
    subscriptionView,
    {
      cancellable: false,
      withoutDelegate: 'create',
      funds: 'subscription',
      windowRequest: (request) => request.omit({ path: true, pseudonymIndex: true, otherBuyers: true }).extend(windowDestination),
      windowResponse: (response) => response.nullable(),
    },
  ),
  /** With `brief`, the recent periods have only their times and states, which need no lookups. */
  'subscription.list': delegate.query(
    z.strictObject({ withoutFleets: z.boolean().optional(), listingId: id32.optional(), brief: z.boolean().optional() }),
    z.array(subscriptionView),
    ['subscriptions'],
    { withoutDelegate: 'empty' },
  ),
  /**
   * With `refresh`, the call first asks the storage nodes whether the owner has published a new version of the feed's listing (its price
   * and conditions).
   */
  'subscription.get': delegate.query(subscriptionRef.extend({ refresh: z.boolean().optional() }), subscriptionView, ['subscriptions']),
  /**
   * Lists the periods that have ended, newest first, or only the one that contains `atMs`.
   * Coverage and gaps are measured for the first 50 paid periods of a page.
   */
  'subscription.periods': delegate.query(
    pageRequest.extend({ ...subscriptionRef.shape, withColumns: z.boolean().optional(), atMs: z.int().optional() }),
    pageView(deliveryView),
    ['subscriptions'],
  ),
  /**
   * Accepts the newest version of the feed's listing, and continues under it.
   * `budget` includes what was spent, and is needed only if the feed was free.
   */
  'subscription.accept': delegate.task(
    subscriptionRef.extend({ version: z.int(), price: wei, terms: id32.optional(), budget: wei.optional() }),
    subscriptionView,
    { cancellable: false, funds: 'subscription' },
  ),
  /**
   * Writes the paid rows from `fromMs` to just before `untilMs` into one file. It replaces an existing file unless `replaces` is false.
   * The app's save dialog suggests `name`.
   */
  'subscription.export': delegate.task(subscriptionRef.extend({ ...exportFields, name: z.string().optional() }), exportedView, {
    saveAs: 'export',
    windowRequest: (request) => request.omit({ path: true, replaces: true }),
    windowResponse: (response) => response.nullable(),
  }),
  /**
   * Lists the member's unfinished subscriptions on the chain that this home does not run, for example after a restore.
   * `listing` supplies the link of a feed that is not in the catalogue.
   */
  'subscription.found': vault.query(listingRef.partial(), z.array(foundSubscriptionView), ['subscriptions']),
  /** Resumes a subscription from `subscription.found` that belongs to one of this home's pseudonyms. */
  'subscription.continue': noWindow.task(listingRef.partial().extend({ ...subscriptionRef.shape, ...destination }), subscriptionView, {
    cancellable: false,
  }),
  /** The member's pseudonyms and delegates that have ever subscribed to a feed. */
  'subscription.buyers': noWindow.query(listingRef, z.array(address), []),
  'subscription.change': delegate.action(
    subscriptionRef.extend({ budget: wei.optional(), untilMs: z.int().optional() }),
    subscriptionView,
    { funds: 'subscription' },
  ),
  /** Chooses where the deliveries go, and writes the missing ones there. Without `path`, the current table is kept. */
  'subscription.into': delegate.task(subscriptionRef.extend(destination), subscriptionView, {
    windowRequest: (request) => request.omit({ path: true }).extend(windowDestination),
    windowResponse: (response) => response.nullable(),
  }),
  /** Acknowledges the deliveries that failed their check, and resumes buying. */
  'subscription.resume': delegate.action(subscriptionRef, subscriptionView),
  'subscription.stop': delegate.task(subscriptionRef, subscriptionView, { cancellable: false, funds: 'subscription' }),
} as const;
