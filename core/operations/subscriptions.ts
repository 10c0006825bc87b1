/** A member's operations on subscriptions: standing orders for a feed (docs/spec/feeds.md). */

import { z } from 'zod';
import { termsOfUseView } from './catalogue.ts';
import { healthView } from './health.ts';
import { acceptedListing, cadenceView } from './listings.ts';
import { delegate } from './operation.ts';
import { pageRequest, pageView } from './page.ts';
import { requirementWordsView } from './requests.ts';
import { address, errorView, id32, line, localizedText, nothing, offerIdText, path, wei } from './shapes.ts';

/** A command may give the beginning of the id. */
const subscriptionRef = z.strictObject({ subscriptionId: z.string().max(66) });
/** Selects the dialog for the deliveries: a folder with a Delta table, or one growing CSV file. */
const deliveredInto = z.enum(['table', 'csv']);

export const deliveryView = z.strictObject({
  startMs: z.int(),
  endMs: z.int(),
  /** `waiting`: offered or being bought. `missing`: the owner has made no offer that can be bought. `refused`: it failed its check. */
  state: z.enum(['paid', 'waiting', 'missing', 'refused']),
  offerId: offerIdText.nullable(),
  reason: localizedText.nullable(),
  /** Null unless the period is paid, belongs in the subscription's table, and has been compared with it. */
  inTable: z.boolean().nullable(),
  rows: z.int().nullable(),
  /** How long after its end the period was recorded. The data existed at that time. */
  recordedAfterSeconds: z.int().nullable(),
});
export type DeliveryView = z.infer<typeof deliveryView>;

export const subscriptionView = z.strictObject({
  subscriptionId: line(66),
  listingId: id32,
  version: z.int(),
  title: line(120),
  owner: address,
  /** `paused`: a delivery failed its check, and the buyer must look at it. `used-up`: the budget allows no further period. */
  state: z.enum(['running', 'paused', 'used-up', 'stopped', 'ended']),
  price: wei,
  budget: wei,
  spent: wei,
  fromMs: z.int(),
  untilMs: z.int(),
  cadence: cadenceView,
  conditions: requirementWordsView,
  terms: termsOfUseView,
  /** The folder or CSV file that the deliveries go into. */
  into: line(4096).nullable(),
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
});
export type SubscriptionView = z.infer<typeof subscriptionView>;

export const subscriptionOperations = {
  /** `fromMs` defaults to the start of the current period. A free feed needs no budget. */
  'subscription.add': delegate.task(
    acceptedListing.extend({ budget: wei.optional(), untilMs: z.int(), fromMs: z.int().optional(), path: path.optional() }),
    subscriptionView,
    {
      cancellable: false,
      withoutDelegate: 'create',
      funds: 'subscription',
      windowRequest: (request) => request.omit({ path: true, pseudonymIndex: true }).extend({ into: deliveredInto.optional() }),
      windowResponse: (response) => response.nullable(),
    },
  ),
  'subscription.list': delegate.query(nothing, z.array(subscriptionView), { withoutDelegate: 'empty' }),
  'subscription.get': delegate.query(subscriptionRef, subscriptionView),
  /** The periods that have ended, newest first. */
  'subscription.periods': delegate.query(pageRequest.extend(subscriptionRef.shape), pageView(deliveryView)),
  'subscription.change': delegate.action(
    subscriptionRef.extend({ budget: wei.optional(), untilMs: z.int().optional() }),
    subscriptionView,
    { funds: 'subscription' },
  ),
  /** Chooses where the deliveries go, and writes all of them there that are missing. */
  'subscription.into': delegate.task(subscriptionRef.extend({ path }), subscriptionView, {
    windowRequest: (request) => request.omit({ path: true }).extend({ into: deliveredInto }),
    windowResponse: (response) => response.nullable(),
  }),
  /** Acknowledges the deliveries that failed their check, and goes on buying. */
  'subscription.resume': delegate.action(subscriptionRef, subscriptionView),
  'subscription.stop': delegate.task(subscriptionRef, subscriptionView, { cancellable: false, funds: 'subscription' }),
} as const;
