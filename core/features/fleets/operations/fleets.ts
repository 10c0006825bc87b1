/**
 * Declares the calls with which a buyer manages fleets (docs/spec/fleets.md). A fleet collects the readings of many similar machines in one
 * table. Each machine's owner sends its readings as a feed, one period (such as an hour) at a time, and a received period is a delivery.
 * The fleet's template says which columns and ranges all feeds should have.
 * Each call has a request schema and a response schema. The app runs these calls in a background process, the `delegate`.
 * See operation.ts for the details.
 */

import { z } from 'zod';
import { say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import { takes } from '../../../dataset/table/cut-choice.ts';
import { destinationFields, destinationView, windowDestination } from '../../../platform/operations/destination.ts';
import { healthView } from '../../../platform/operations/health.ts';
import { machineStateView, stateCountsView } from '../../../platform/operations/machine-state.ts';
import { delegate } from '../../../platform/operations/operation.ts';
import { address, done, id32, line, localizedText, nothing, path, shortName, wei } from '../../../platform/operations/shapes.ts';
import { limitChange, limitView, watchedMachineFields } from '../../alarms/operations/alarms.ts';
import { machineStatusView } from '../../alarms/operations/machine-status.ts';
import { TEMPLATE_LENGTH_MAX, templateSchema } from '../../feeds/rules/template.ts';
import { columnKinds } from '../../feeds/rules/template-draft.ts';
import { acceptedListing } from '../../listings/operations/listings.ts';
import { exportedView, exportFields, periodFinding, subscriptionView } from '../../subscriptions/operations/subscriptions.ts';

export const MACHINES_MAX = 1000;

export const fleetOnChain = say`Every member can see on the chain how many feeds you receive, and from which member addresses. Periods that are recorded there also show when a machine runs. An invited machine's periods are not recorded, unless you ask for that. Your names for the machines stay private.`;
export const replacedPeriodsNote = say`Late or corrected readings of an invited machine replace their whole period in the table. Programs must read it as a Delta table, not as a folder of files. A job that copies only new rows misses the changes, so update it as the manual's page "Buckets and nightly jobs" shows. Unless you have set another time, the table's log keeps only the last 30 days.`;
export const recordedPeriodsNote = say`Each period of an invited machine is recorded on the chain, with its own proof. Every member can then see when the machine runs, and you get neither corrected periods nor live values. A machine whose periods were not recorded sends nothing until its customer agrees.`;

const name = shortName.overwrite(visibleLine);
const detail = line(80).overwrite(visibleLine).trim().optional();
const fleetRef = z.strictObject({ name });
const machineRef = fleetRef.extend({ machine: name });
const { listing, ownerName } = acceptedListing.shape;

export const fleetMachineView = z.strictObject({
  name: line(80),
  ...watchedMachineFields,
  listingId: id32,
  /** The feed's title, which its owner has chosen. */
  title: line(120),
  owner: address,
  /** The customer through whose invitation the machine has joined, if any. */
  customer: line(80).nullable(),
  /** The newest subscription of the feed. Null, like `state`, if there is none yet. */
  subscriptionId: line(66).nullable(),
  state: subscriptionView.shape.state.nullable(),
  /**
   * The code that the buyer tells the feed's owner, who then confirms the buyer with it.
   * Set only for a feed that was shared by invitation, and only until its first delivery.
   */
  code: line(40).nullable(),
  /** The same code for a sealed (end-to-end encrypted) feed. It stays available after the confirmation. */
  sealedCode: line(40).nullable(),
  readers: subscriptionView.shape.readers,
  machineState: machineStateView,
  health: healthView,
  /** How the machine is doing now, whereas `health` is about its deliveries. Null unless its customer sends status messages. */
  status: machineStatusView.nullable(),
  /** Whether the machine's health or one of its findings needs attention, or paid periods cannot be written to the table. */
  needsAttention: z.boolean(),
  /** The problems found in the periods of the last 30 days: the latest of each kind, with the number of affected periods. */
  findings: z.array(periodFinding.extend({ count: z.int(), needsAttention: z.boolean() })),
  /** For an invited machine: how many periods of the last 30 days have met the template. */
  metTemplate: z.int().nullable(),
  /** The template's columns that the feed does not fill. */
  absentColumns: z.array(z.string()),
  /** The columns that the owner converts, each with the unit that its source has. */
  conversions: z.array(z.strictObject({ title: z.string(), from: z.string() })),
  /**
   * Another machine of the same owner that blocks this one. The owner makes no further offer until that machine's first offer is bought.
   */
  heldUpBy: line(80).nullable(),
  /** When the latest delivery was paid, which follows its arrival. */
  lastArrivalMs: z.int().nullable(),
  /** The end of the latest paid period. */
  lastDeliveryMs: z.int().nullable(),
  /** The percentage of the due periods of the last 30 days that were delivered. Null if none was due. */
  deliveredPercent: z.number().nullable(),
  /**
   * The same value as `deliveredPercent`. It stays because scripts read it.
   * Everywhere else, "coverage" counts readings and not periods.
   */
  coverage: z.number().nullable(),
  /** This field and the next two are totals over all subscriptions of the machine. */
  paid: z.int(),
  spent: wei,
  notInTable: z.int(),
  /** Null for a free feed, and without a subscription that can still buy. */
  budget: wei.nullable(),
  budgetLeft: wei.nullable(),
  warnings: z.array(localizedText),
});
export type FleetMachineView = z.infer<typeof fleetMachineView>;

export const fleetSummaryView = z.strictObject({
  name: line(80),
  sinceMs: z.int(),
  into: line(4096),
  ...destinationView,
  machineCount: z.int(),
  stateCounts: stateCountsView,
  needAttention: z.int(),
  /** The machines whose health is `working`. */
  working: z.int(),
  openAlarms: z.int(),
  paid: z.int(),
  spent: wei,
});
export type FleetSummaryView = z.infer<typeof fleetSummaryView>;

/** A fleet with its machines, of which those in the worst state come first. */
export const fleetView = fleetSummaryView.extend({
  template: templateSchema,
  /** Whether the table and the export say of each row if its period has met the template. */
  checkColumns: z.boolean(),
  /** Whether each period of an invited machine is a sale on the chain. */
  recordsPeriods: z.boolean(),
  /** Whether late or corrected readings replace their period, unless the table is append-only. */
  replacesPeriods: z.boolean(),
  /** The total budget of the machines whose subscriptions can still buy. */
  budget: wei,
  budgetLeft: wei,
  limits: z.array(limitView),
  machines: z.array(fleetMachineView),
});
export type FleetView = z.infer<typeof fleetView>;

/** A feed to add as a machine. With `replaces`, an existing machine whose subscription has ended continues with this feed. */
const machineChoice = machineRef.extend({ listing, ownerName, replaces: z.boolean().optional() });

/**
 * A column to add to the template. `unit` may use everyday spelling, such as °C.
 * `take` says how an interval is reduced to one value. It defaults to the rule of the `kind`, and for a plain `number` to the template's.
 * `withExtremes` also adds a measurement's maximum and minimum, even if the template has that measurement already.
 */
const addedColumn = z.strictObject({
  title: z.string().max(300),
  unit: z.string().max(100),
  kind: z.enum(['number', ...columnKinds]),
  take: z.enum(takes).optional(),
  withExtremes: z.boolean().optional(),
});
export type AddedColumn = z.infer<typeof addedColumn>;

/**
 * Adds columns that say whether each row's period has met the template. This cannot be turned off, because a table cannot lose a column.
 */
const checkColumns = z.literal(true).optional();

/** Makes each period of an invited machine a sale on the chain, instead of a message under a traded key (docs/spec/channels.md). */
const recordsPeriods = z.boolean().optional();

/** Lets revisions replace rows of the table (docs/spec/subscriptions.md, "Replaced periods"). */
const replacesPeriods = z.boolean().optional();

export const fleetOperations = {
  /**
   * Creates a fleet. The template is derived from the feed `like`, or is read from the text of a template file.
   * A new table compacts its files by default.
   */
  'fleet.create': delegate.task(
    fleetRef.extend({
      like: listing.optional(),
      template: z.string().max(TEMPLATE_LENGTH_MAX).optional(),
      checkColumns,
      recordsPeriods,
      replacesPeriods,
      path,
      ...destinationFields,
    }),
    fleetView,
    {
      cancellable: false,
      withoutDelegate: 'create',
      windowRequest: (request) => request.omit({ path: true }).extend(windowDestination).required({ into: true }),
      windowResponse: (response) => response.nullable(),
    },
  ),
  'fleet.list': delegate.query(nothing, z.array(fleetSummaryView), ['subscriptions'], { withoutDelegate: 'empty' }),
  'fleet.get': delegate.query(fleetRef, fleetView, ['subscriptions']),
  'fleet.saveTemplate': delegate.action(fleetRef.extend({ path }), z.strictObject({ path }), {
    saveAs: 'template.json',
    windowRequest: (request) => request.omit({ path: true }),
    windowResponse: (response) => response.nullable(),
  }),
  /**
   * A dry run of `fleet.add`. `subscriptionId` is set if the buyer already subscribes to that feed here.
   * If a paid feed replaces another, it is bought only from `fromMs` on, because the table already has the machine's earlier readings.
   */
  'fleet.check': delegate.query(
    machineChoice,
    z.strictObject({ subscriptionId: line(66).nullable(), version: z.int(), fromMs: z.int().nullable(), warnings: z.array(localizedText) }),
    ['subscriptions'],
  ),
  /**
   * Adds a feed to the fleet as a machine. All its subscriptions, including later ones, then write into the fleet's table. Safe to repeat.
   * This call buys nothing, so first call `fleet.check`, then subscribe or accept the invitation, and then call this.
   */
  'fleet.add': delegate.task(machineChoice, fleetMachineView, { cancellable: false }),
  /** Stops the machine's subscription. A machine without deliveries is forgotten. Any other stays listed, and keeps its rows. */
  'fleet.remove': delegate.task(machineRef, fleetView, { cancellable: false, funds: 'subscription' }),
  /**
   * Changes the table, its settings or its columns. The background work then writes what the table lacks.
   * `addColumn` appends an optional column to the template. Repeating it is harmless.
   */
  'fleet.into': delegate.task(
    fleetRef.extend({
      path: path.optional(),
      ...destinationFields,
      addColumn: addedColumn.optional(),
      checkColumns,
      recordsPeriods,
      replacesPeriods,
    }),
    fleetView,
    {
      windowRequest: (request) => request.omit({ path: true }).extend(windowDestination),
      windowResponse: (response) => response.nullable(),
    },
  ),
  /** Changes the limits for alarms, for the fleet or one machine, and returns those in force. The template does not change. */
  'fleet.limits': delegate.action(
    fleetRef.extend({ machine: name.optional(), changes: z.array(limitChange).max(COLUMNS_MAX) }),
    z.array(limitView),
  ),
  /** Sets the given details of a machine. An empty text removes one. The machine's name in the table does not change. */
  'fleet.describe': delegate.action(machineRef.extend({ displayName: detail, model: detail, serialNumber: detail }), fleetMachineView),
  /** Like `subscription.export`, with a column for the machine. The default is all machines. */
  'fleet.export': delegate.task(
    fleetRef.extend({ machines: z.array(shortName).max(MACHINES_MAX).optional(), ...exportFields }),
    exportedView,
    {
      saveAs: 'export',
      windowRequest: (request) => request.omit({ path: true, replaces: true }),
      windowResponse: (response) => response.nullable(),
    },
  ),
  /** Removes the fleet. Its table is kept, and its subscriptions continue individually. */
  'fleet.dissolve': delegate.task(fleetRef, done, { cancellable: false }),
} as const;
