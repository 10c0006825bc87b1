/**
 * While the network is down, an owner can queue the decision to share or list data, and it is sent later (docs/spec/background-work.md). Things can
 * change in between. These pure checks run before sending, and refuse a queued entry that would now do more than the owner agreed to.
 */
import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { PricedView } from '../../listings/operations/listings.ts';
import type { QueuedListing } from '../operations/queue.ts';
import type { SharePlanView } from '../operations/shares.ts';

export function outdatedError(what: Sentence): AppError {
  return new AppError('QUEUE_OUTDATED', {
    what,
    consequence: 'Vouchsafe has not sent this queued step, because it may not be what you want any more.',
    remedy: 'Remove it from the queue. If you still want it, share or list the data again.',
  });
}

/**
 * Refuses a queued share if its current preview (plan) has other terms, or reveals more, than the one that the owner saw.
 * @throws AppError `QUEUE_OUTDATED`
 */
export function requireAgreedPlan(agreed: SharePlanView, current: SharePlanView): void {
  const isSame = (field: keyof SharePlanView) => isDeepStrictEqual(agreed[field], current[field]);
  const hasNoNewReaders = agreed.readers.level === 'operator' || agreed.readers.level === current.readers.level;
  const hasSameTerms = isSame('price') && isSame('periodSeconds') && hasNoNewReaders;
  const hasNoNewColumn = current.columns.every((column) => agreed.columns.includes(column));
  const startsNoEarlier = (current.fromMs ?? -Infinity) >= (agreed.fromMs ?? -Infinity);
  const endsNoLater = (current.untilMs ?? Infinity) <= (agreed.untilMs ?? Infinity);
  if (!hasSameTerms || !hasNoNewColumn || !startsNoEarlier || !endsNoLater)
    throw outdatedError(say`The columns, times, price or readers of this share have changed since you queued it.`);

  const needsNewConsent = current.needsConsent !== null && !isSame('needsConsent');
  const showsMore = current.becomesPublic.some((fact) => !agreed.becomesPublic.some((known) => isDeepStrictEqual(known, fact)));
  if (needsNewConsent || showsMore) throw outdatedError(say`This share would now reveal more to others than you agreed to.`);
}

type Running = Pick<PricedView, 'listingId' | 'version' | 'price'> | undefined;

/**
 * Checks that the listing that a queued entry replaces is still the current one.
 * A queued change must neither undo a later change, nor bring back a sale that has ended.
 * @throws AppError `QUEUE_OUTDATED`
 */
export function requireSameListing(replaces: QueuedListing['replaces'], running: Running): void {
  if (running?.listingId !== replaces?.listingId || running?.version !== replaces?.version)
    throw outdatedError(say`The sale of this dataset has changed or ended since you queued this listing.`);
}

/** Whether the queued listing is already published, by an earlier attempt that was interrupted. */
export function isListed({ replaces, price }: Pick<QueuedListing, 'replaces' | 'price'>, running: Running): boolean {
  return running?.version === (replaces?.version ?? 0) + 1 && running.price === price;
}
