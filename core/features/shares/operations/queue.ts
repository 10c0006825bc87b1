/**
 * If the network is unreachable, the user's uploads, offers, purchases and similar actions wait in a queue, and are sent later
 * (docs/spec/background-work.md#the-queue). This file declares the calls that list, add and cancel its entries.
 * A "share" gives data to one invited partner, and a "listing" offers it at a fixed price. operation.ts explains the notation.
 */

import { z } from 'zod';
import { noWindow, vault } from '../../../platform/operations/operation.ts';
import { done, errorView, line, nothing, shortName } from '../../../platform/operations/shapes.ts';
import { keepsSelling, listingOperations, pricedView } from '../../listings/operations/listings.ts';
import { shareOperations, sharePlanView } from './shares.ts';

export const queueEntryView = z.strictObject({
  /** The entry's id. For a background job, it is also the id of the task that shows the job's progress. */
  id: line(40),
  kind: z.enum(['upload', 'request', 'offer', 'purchase', 'confirmation', 'share', 'listing']),
  /** The id of the dataset, request or offer. If a feed or a source is being shared, this is its name. */
  subject: line(120),
  title: line(200),
  /** The owner's name for the partner of a share. */
  partner: line(80).nullable(),
  /** Sent entries leave the queue. The exception is a share, which stays as `sent` until the user has saved its invitation. */
  state: z.enum(['queued', 'sending', 'failed', 'sent']),
  cancellable: z.boolean(),
  sinceMs: z.int(),
  /** Why the last attempt did not succeed. */
  error: errorView.nullable(),
  /** The share that was made, and whether its invitation admits a newcomer. */
  share: z.strictObject({ shareId: line(18), admits: z.boolean() }).nullable(),
});
export type QueueEntryView = z.infer<typeof queueEntryView>;

/** A share that waits to be made. `plan` is the summary to which the owner agreed. */
const queuedShare = shareOperations['share.plan'].request.extend({ with: shortName, admits: z.boolean(), plan: sharePlanView });
export type QueuedShare = z.infer<typeof queuedShare>;

/** `replaces` is the running listing that the owner has changed. */
const queuedListing = listingOperations['listing.add'].request.extend({
  keepsSelling,
  replaces: pricedView.pick({ listingId: true, version: true }).nullable(),
});
export type QueuedListing = z.infer<typeof queuedListing>;

/** A share or a listing that the owner has decided on. */
export const saleDecision = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('share'), request: queuedShare }),
  z.strictObject({ kind: z.literal('listing'), request: queuedListing }),
]);
export type SaleDecision = z.infer<typeof saleDecision>;

/** The result of an attempt to send. `done` removes the entry. A share becomes `sent` before it is `done`. */
const saleOutcome = z.discriminatedUnion('state', [
  z.strictObject({ state: z.literal('done') }),
  z.strictObject({ state: z.literal('sent'), shareId: line(18) }),
  z.strictObject({ state: z.enum(['queued', 'sending', 'failed']), error: errorView }),
]);
export type SaleOutcome = z.infer<typeof saleOutcome>;

const entryRef = z.strictObject({ id: z.string().max(40) });

export const queueOperations = {
  /** Lists the entries, oldest first. Works offline. */
  'queue.list': vault.query(nothing, z.array(queueEntryView), ['outbox']),
  /** Cancels an entry. Works offline. If the call succeeds, the action has not been signed, and will never be sent. */
  'queue.cancel': vault.action(entryRef, queueEntryView),
  /** Queues a share. Queuing the same share again replaces its entry. */
  'queue.share': vault.action(queuedShare, entryRef),
  /** Stores a listing for later. A dataset has at most one such entry. */
  'queue.listing': vault.action(queuedListing, entryRef),
  /**
   * Marks a share or listing as `sending`, and returns it, or null if it must not be sent.
   * `isRepeated` means that an earlier attempt was interrupted.
   */
  'queue.take': noWindow.action(entryRef, z.strictObject({ decision: saleDecision, title: line(200), isRepeated: z.boolean() }).nullable()),
  /** Stores how the sending has ended. */
  'queue.settle': noWindow.action(entryRef.extend({ outcome: saleOutcome }), done),
} as const;
