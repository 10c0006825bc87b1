/**
 * Defines the document in which a home stores a subscription, a buyer's standing order for a feed.
 * A feed is sold in numbered periods, so the document has the first and last period, along with the accepted listing, the budget and the
 * output table. Purchases and payments are not stored, because they are read from the chain.
 */

import { z } from 'zod';
import { assert } from '../../base/assert.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { storedDestination } from '../../platform/operations/destination.ts';
import { wei } from '../../platform/operations/shapes.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { acceptedShape } from '../listings/orders/record.ts';
import { claimedColumns, columnsHash } from '../listings/rules/delivery.ts';
import { periodNumber } from '../listings/rules/listing.ts';
import { chainPrice } from '../listings/rules/order.ts';
import { runShape } from '../periods/rules/period-set.ts';
import type { Destination } from './destination.ts';
import type { Subscribed } from './rules/buyer-rules.ts';
import { messageRefusals } from './rules/sent-periods.ts';
import { storedChecksSchema } from './stored-checks.ts';

/** Why a channel's data message was refused. `version` is the version of the listing against which the message was checked. */
const refusalSchema = z.strictObject({ revision: z.int(), cause: z.enum(messageRefusals), version: z.int() });
const refusedRun = z.strictObject({ first: z.int(), count: z.int(), value: refusalSchema });
export type RefusedRun = z.infer<typeof refusedRun>;

const recordSchema = z.strictObject({
  version: z.literal(1),
  subscriptionId: hexOfLength(32),
  ...acceptedShape,
  sinceMs: z.int(),
  first: periodNumber,
  limits: z.strictObject({ revision: z.int().min(1), last: periodNumber, budget: wei.nullable() }),
  isStopped: z.boolean(),
  into: z.string().nullable(),
  ...storedDestination,
  /** The member's accounts that this home may not know. Their purchases of this feed must not be repeated. */
  otherBuyers: z.array(hexOfLength(20)).optional(),
  /** The user has chosen to buy periods that another account of the member has. */
  paysAgain: z.literal(true).optional(),
  /** The paid periods that need no `delivery` event any more. */
  announced: z.array(runShape).optional(),
  /** The announced periods that were replaced, and still need a `revision` event. */
  revised: z.array(runShape).optional(),
  /** The last acknowledgement of the machine's channel. `digest` is the hash of what it says, and `tag` identifies it at the nodes. */
  acknowledgement: z
    .strictObject({ serial: z.int(), from: periodNumber, refused: z.array(refusedRun), digest: z.string(), tag: z.string() })
    .optional(),
  /** What the header of the highest period from the machine's channel has said about status messages. */
  statusPromise: z.strictObject({ period: periodNumber, isOn: z.boolean() }).optional(),
  /** The periods that headers have named before they arrived, each with its highest named revision, oldest first. */
  awaited: z.array(z.tuple([periodNumber, z.int()])).optional(),
  /** Only for a fleet's machine whose periods are checked against the template. */
  checks: storedChecksSchema.optional(),
  /** The offers whose data failed its check, and after which the user has chosen to resume buying. */
  acknowledged: z.array(z.string()),
  /** The keys of the latest warnings of which the user has been notified. */
  told: z.array(z.string()),
});
export type StoredSubscription = z.infer<typeof recordSchema>;
/**
 * A subscription's effective settings.
 * If the feed belongs to a fleet, `fleet` is set, and the fleet's table replaces the stored destination.
 */
export type SubscriptionRecord = StoredSubscription & Pick<Destination, 'fleet'>;

export const subscriptionDocument = documentFamily('subscription-', recordSchema);

/** Converts a record to the form that the purchase rules read. */
export function subscribedIn({ subscriptionId, listing, owner, first, limits, isStopped }: SubscriptionRecord): Subscribed {
  const { listingId, terms, price, feed } = listing;
  assert(feed !== null, 'a subscription is for a feed');
  return {
    subscriptionId,
    listingId,
    owner,
    terms,
    first,
    isStopped,
    promised: listing,
    price: chainPrice(price),
    isFree: price === '0',
    version: listing.version,
    cadence: feed.cadence,
    recordWithinSeconds: feed.recordWithinSeconds,
    columns: columnsHash(claimedColumns(listing)),
    limits: { ...limits, budget: limits.budget === null ? null : BigInt(limits.budget) },
  };
}
