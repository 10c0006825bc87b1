/** A buyer's operations on fleets: many feeds of one shape in one table (docs/spec/fleets.md). */

import { z } from 'zod';
import { say } from '../base/sentence.ts';
import { visibleLine } from '../base/visible-text.ts';
import { takes } from '../dataset/table/cut-choice.ts';
import { TEMPLATE_LENGTH_MAX, templateSchema } from '../sharing/listings/template.ts';
import { destinationFields, destinationView, windowDestination } from './destination.ts';
import { healthView } from './health.ts';
import { acceptedListing } from './listings.ts';
import { delegate } from './operation.ts';
import { address, done, id32, line, localizedText, nothing, path, shortName, wei } from './shapes.ts';
import { exportedView, exportFields, periodFinding, subscriptionView } from './subscriptions.ts';

export const MACHINES_MAX = 1000;

export const fleetOnChain = say`Every member can see on the chain how many feeds you receive, from which member addresses, and in which periods each has data. This reveals the size of the fleet, and when its machines run. Your names for the machines stay private.`;

const name = shortName.overwrite(visibleLine);
const fleetRef = z.strictObject({ name });
const machineRef = fleetRef.extend({ machine: name });
const { listing, ownerName } = acceptedListing.shape;

export const fleetMachineView = z.strictObject({
  name: line(80),
  listingId: id32,
  /** The feed's title, which its owner has chosen. */
  title: line(120),
  owner: address,
  /** Set if the machine has joined by this customer's invitation. */
  customer: line(80).nullable(),
  /** The newest subscription of the feed. Null, like `state`, if there is none yet. */
  subscriptionId: line(66).nullable(),
  state: subscriptionView.shape.state.nullable(),
  /** For a shared feed, until its first delivery: the code by which the owner confirms the buyer. */
  code: line(40).nullable(),
  /** The same code for a sealed feed, also after the confirmation. */
  sealedCode: line(40).nullable(),
  readers: subscriptionView.shape.readers,
  health: healthView,
  /** Its health or one of its findings needs attention, or paid periods cannot go into the table. */
  needsAttention: z.boolean(),
  /** The latest finding of each kind in the last 30 days, and how many periods have that kind. */
  findings: z.array(periodFinding.extend({ count: z.int(), needsAttention: z.boolean() })),
  /** For an invited machine: how many periods of the last 30 days have met the template. */
  metTemplate: z.int().nullable(),
  /** The template's columns that the feed does not fill. */
  absentColumns: z.array(z.string()),
  /** The columns that the owner converts, each with the unit that its source has. */
  conversions: z.array(z.strictObject({ title: z.string(), from: z.string() })),
  /** The machine of the same owner whose unbought first offer keeps this one from getting any. */
  heldUpBy: line(80).nullable(),
  /** When the latest delivery was paid, which follows its arrival. */
  lastArrivalMs: z.int().nullable(),
  /** The end of the latest paid period. */
  lastDeliveryMs: z.int().nullable(),
  /** The percentage of the due periods of the last 30 days that were delivered. Null if none was due. */
  deliveredPercent: z.number().nullable(),
  /** The released name of `deliveredPercent`. Everywhere else, coverage counts readings. */
  coverage: z.number().nullable(),
  /** These count all subscriptions of the machine. */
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
  needAttention: z.int(),
  /** The machines whose health is `working`. */
  working: z.int(),
  paid: z.int(),
  spent: wei,
});
export type FleetSummaryView = z.infer<typeof fleetSummaryView>;

/** The worst machine comes first. */
export const fleetView = fleetSummaryView.extend({
  template: templateSchema,
  /** Whether the table and the export say of each row if its period has met the template. */
  checkColumns: z.boolean(),
  /** The sums of the machines that can still buy. */
  budget: wei,
  budgetLeft: wei,
  machines: z.array(fleetMachineView),
});
export type FleetView = z.infer<typeof fleetView>;

/** With `replaces`, a machine whose subscription is over goes on with another feed. */
const machineChoice = machineRef.extend({ listing, ownerName, replaces: z.boolean().optional() });

/** The unit is written as people do. Without `take`, the template's rule for intervals applies. */
const addedColumn = z.strictObject({
  title: z.string().max(300),
  unit: z.string().max(100),
  kind: z.enum(['number', 'text']),
  take: z.enum(takes).optional(),
});
export type AddedColumn = z.infer<typeof addedColumn>;

/** A table cannot lose a column, so this cannot be turned off. */
const checkColumns = z.literal(true).optional();

export const fleetOperations = {
  /** Takes the shape from the feed `like`, or from the text of a template's file. A new table compacts by default. */
  'fleet.create': delegate.task(
    fleetRef.extend({
      like: listing.optional(),
      template: z.string().max(TEMPLATE_LENGTH_MAX).optional(),
      checkColumns,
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
  'fleet.list': delegate.query(nothing, z.array(fleetSummaryView), { withoutDelegate: 'empty' }),
  'fleet.get': delegate.query(fleetRef, fleetView),
  'fleet.saveTemplate': delegate.action(fleetRef.extend({ path }), z.strictObject({ path }), {
    saveAs: 'template.json',
    windowRequest: (request) => request.omit({ path: true }),
    windowResponse: (response) => response.nullable(),
  }),
  /**
   * Refuses what `fleet.add` would refuse, and changes nothing. `subscriptionId` is set if the home buys that feed already.
   * A replacing feed with a price is bought only from `fromMs` on, because the table has the machine until then.
   */
  'fleet.check': delegate.query(
    machineChoice,
    z.strictObject({ subscriptionId: line(66).nullable(), version: z.int(), fromMs: z.int().nullable(), warnings: z.array(localizedText) }),
  ),
  /**
   * Makes a feed a machine. All its subscriptions, also later ones, then write into the fleet's table. Repeating it is harmless.
   * It buys nothing: call `fleet.check`, then subscribe or accept the invitation, and then call this.
   */
  'fleet.add': delegate.task(machineChoice, fleetMachineView, { cancellable: false }),
  /** Stops the machine's subscription. A machine without deliveries is forgotten. Any other stays listed, and keeps its rows. */
  'fleet.remove': delegate.task(machineRef, fleetView, { cancellable: false, funds: 'subscription' }),
  /**
   * Changes the table, its settings or its columns. The background work then writes what the table lacks.
   * `addColumn` appends an optional column to the template. Repeating it is harmless.
   */
  'fleet.into': delegate.task(
    fleetRef.extend({ path: path.optional(), ...destinationFields, addColumn: addedColumn.optional(), checkColumns }),
    fleetView,
    {
      windowRequest: (request) => request.omit({ path: true }).extend(windowDestination),
      windowResponse: (response) => response.nullable(),
    },
  ),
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
  /** Forgets the fleet. Its table stays, and its subscriptions go on as single ones. */
  'fleet.dissolve': delegate.task(fleetRef, done, { cancellable: false }),
} as const;
