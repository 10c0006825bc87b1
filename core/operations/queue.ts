/** A member's operations on the queue: the work that the user has decided on, and that waits for the network (docs/spec/queue.md). */

import { z } from 'zod';
import { keepsSelling, listingOperations, pricedView } from './listings.ts';
import { noWindow, vault } from './operation.ts';
import { done, errorView, line, nothing, shortName } from './shapes.ts';
import { shareOperations, sharePlanView } from './shares.ts';

export const queueEntryView = z.strictObject({
  /** The entry's own id. For a job, it is also the id of the job's task. */
  id: line(40),
  kind: z.enum(['upload', 'request', 'offer', 'purchase', 'confirmation', 'share', 'listing']),
  /** The id of the dataset, request or offer. For the share of a feed or source, it is that name. */
  subject: line(120),
  title: line(200),
  /** The owner's name for the partner of a share. */
  partner: line(80).nullable(),
  /** Only a share stays in the queue once it is `sent`, until its invitation is saved. */
  state: z.enum(['queued', 'sending', 'failed', 'sent']),
  cancellable: z.boolean(),
  sinceMs: z.int(),
  /** Why the last attempt did not succeed. */
  error: errorView.nullable(),
  /** The share that was made, and whether its invitation admits a newcomer. */
  share: z.strictObject({ shareId: line(18), admits: z.boolean() }).nullable(),
});
export type QueueEntryView = z.infer<typeof queueEntryView>;

/** `plan` is what the owner saw when it agreed. */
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

/** `done` removes the entry. A share is `sent` first. */
const saleOutcome = z.discriminatedUnion('state', [
  z.strictObject({ state: z.literal('done') }),
  z.strictObject({ state: z.literal('sent'), shareId: line(18) }),
  z.strictObject({ state: z.enum(['queued', 'sending', 'failed']), error: errorView }),
]);
export type SaleOutcome = z.infer<typeof saleOutcome>;

const entryRef = z.strictObject({ id: z.string().max(40) });

export const queueOperations = {
  /** Oldest first. Works offline. */
  'queue.list': vault.query(nothing, z.array(queueEntryView)),
  /** Works offline. If it succeeds, the work was not signed, and is never sent. */
  'queue.cancel': vault.action(entryRef, queueEntryView),
  /** Stores a share for later. Repeating the choice replaces its entry. */
  'queue.share': vault.action(queuedShare, entryRef),
  /** Stores a listing for later. A dataset has at most one such entry. */
  'queue.listing': vault.action(queuedListing, entryRef),
  /** Marks a share or listing as `sending`, and returns it. Null if it must not be sent. `isRepeated`: an attempt was interrupted. */
  'queue.take': noWindow.action(entryRef, z.strictObject({ decision: saleDecision, title: line(200), isRepeated: z.boolean() }).nullable()),
  /** Stores how the sending has ended. */
  'queue.settle': noWindow.action(entryRef.extend({ outcome: saleOutcome }), done),
} as const;
