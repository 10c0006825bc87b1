/** A buyer's operations on fleets: many feeds of one shape in one table (docs/spec/fleets.md). */

import { z } from 'zod';
import { say } from '../base/sentence.ts';
import { visibleLine } from '../base/visible-text.ts';
import { TEMPLATE_LENGTH_MAX, templateSchema } from '../sharing/listings/template.ts';
import { destinationFields, destinationView, windowDestination } from './destination.ts';
import { healthView } from './health.ts';
import { acceptedListing } from './listings.ts';
import { delegate } from './operation.ts';
import { address, done, id32, line, localizedText, nothing, path, shortName, wei } from './shapes.ts';
import { exportedView, exportFields, subscriptionView } from './subscriptions.ts';

export const MACHINES_MAX = 1000;

export const fleetOnChain = say`Every member can see on the chain how many feeds you buy, from which pseudonyms, and in which periods each has data. This reveals the size of the fleet, and when its machines run. Your names for the machines stay private.`;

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
  /** The newest subscription of the feed. Null, like `state`, if there is none yet. */
  subscriptionId: line(66).nullable(),
  state: subscriptionView.shape.state.nullable(),
  /** For a shared feed, until its first delivery: the code by which the owner confirms the buyer. */
  code: line(40).nullable(),
  /** The same code for a sealed feed, also after the confirmation. */
  sealedCode: line(40).nullable(),
  readers: subscriptionView.shape.readers,
  health: healthView,
  /** Its health needs attention, or paid periods cannot go into the table. */
  needsAttention: z.boolean(),
  /** The end of the latest paid period. */
  lastDeliveryMs: z.int().nullable(),
  /** The percentage of the due periods of the last 30 days that were delivered. Null if none was due. */
  coverage: z.number().nullable(),
  /** These count all subscriptions of the machine. */
  paid: z.int(),
  spent: wei,
  notInTable: z.int(),
  /** Null for a free feed, and without a subscription that can still buy. */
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
export const fleetView = fleetSummaryView.extend({ template: templateSchema, machines: z.array(fleetMachineView) });
export type FleetView = z.infer<typeof fleetView>;

/** With `replaces`, a machine whose subscription is over goes on with another feed. */
const machineChoice = machineRef.extend({ listing, ownerName, replaces: z.boolean().optional() });

export const fleetOperations = {
  /** Takes the shape from the feed `like`, or from the text of a template's file. A new table compacts by default. */
  'fleet.create': delegate.task(
    fleetRef.extend({ like: listing.optional(), template: z.string().max(TEMPLATE_LENGTH_MAX).optional(), path, ...destinationFields }),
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
  /** Refuses what `fleet.add` would refuse, and changes nothing. `subscriptionId` is set if the home buys that feed already. */
  'fleet.check': delegate.query(
    machineChoice,
    z.strictObject({ subscriptionId: line(66).nullable(), version: z.int(), warnings: z.array(localizedText) }),
  ),
  /**
   * Makes a feed a machine. All its subscriptions, also later ones, then write into the fleet's table. Repeating it is harmless.
   * It buys nothing: call `fleet.check`, then subscribe or accept the invitation, and then call this.
   */
  'fleet.add': delegate.task(machineChoice, fleetMachineView, { cancellable: false }),
  /** Stops the machine's subscription. A machine without deliveries is forgotten. Any other stays listed, and keeps its rows. */
  'fleet.remove': delegate.task(machineRef, fleetView, { cancellable: false, funds: 'subscription' }),
  /** Changes the table or its settings. The background work then writes what the table lacks. */
  'fleet.into': delegate.task(fleetRef.extend({ path: path.optional(), ...destinationFields }), fleetView, {
    windowRequest: (request) => request.omit({ path: true }).extend(windowDestination),
    windowResponse: (response) => response.nullable(),
  }),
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
