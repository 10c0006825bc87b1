/** Chooses the deliveries for the home's archive (docs/spec/formats-files.md, "The archive"). */
import { setImmediate as breathe } from 'node:timers/promises';
import type { FinishedDelivery } from '../../../adapters/datasets/archiving.ts';
import { archiveOf } from '../../../adapters/home/archive.ts';
import { isAppError } from '../../../base/app-error.ts';
import { boughtDocument, boughtWorkSchema } from '../../../sharing/trade/purchase-workflow.ts';
import type { Member } from '../member.ts';
import { homeTask } from '../sealing-task.ts';
import { dropCiphertexts, isFinished } from '../trade/bought-ciphertexts.ts';
import { unarchivedPurchases } from '../trade/buying.ts';
import type { Subscription } from './subscription.ts';

/** A home with fewer deliveries gets no archive, so earlier releases can still open it. */
const BATCH = 200;
/** The user sees a task for this many deliveries. That takes some seconds, and happens after an update. */
const SHOWN_MIN = 1000;

/** Archives the finished deliveries of all subscriptions, if at least `least` are waiting. */
export async function archiveFinished(member: Member, all: readonly Subscription[], signal: AbortSignal, least = BATCH): Promise<void> {
  const { participant } = member;
  const archive = archiveOf(participant.home);
  const works = await unarchivedPurchases(participant);
  // A crash after a commit leaves a delivery in both places, and so can a backup.
  const doubled = works.filter(({ offerId }) => archive.has(offerId));
  for (const { offerId } of doubled) archive.reopen(offerId);
  if (doubled.length > 0) for (const subscription of all) await subscription.reloadBooks();
  await participant.tables;
  // Earlier releases keep every ciphertext. This comes first, because it makes room on a full disk.
  const finished = works.filter(isFinished);
  await dropCiphertexts(participant, finished, signal);
  if (finished.length < least) return;
  const waiting = [...(await waitingPeriods(member, all))];
  if (waiting.length < least) return;
  const task = waiting.length >= SHOWN_MIN ? homeTask(participant.home, member.host, 'archive') : undefined;
  try {
    for (let done = 0; done < waiting.length; done += BATCH) {
      signal.throwIfAborted();
      task?.onProgress(done, waiting.length);
      await participant.archive(await deliveriesOf(member, waiting.slice(done, done + BATCH)));
      await breathe();
    }
  } catch (error) {
    if (isAppError(error) && !signal.aborted) task?.onFailure(error);
    throw error;
  }
  for (const subscription of all) await subscription.reloadBooks();
  task?.onProgress(waiting.length, waiting.length);
}

/** Returns the periods by their offers. An offer that the user has bought from another owner or feed is left out. */
async function waitingPeriods({ participant }: Member, all: readonly Subscription[]): Promise<Map<string, number>> {
  const archive = archiveOf(participant.home);
  const waiting = new Map<string, number>();
  for (const subscription of all) {
    const { books, subscribed } = await subscription.snapshot();
    const delivered = books.paidOffersOf(subscribed.owner, subscribed.listingId);
    for (const { offerId, period } of books.unarchived) {
      if (!delivered.has(offerId) || archive.has(offerId)) continue;
      const [work] = await participant.records([boughtDocument(offerId)], boughtWorkSchema);
      if (isFinished(work)) waiting.set(offerId, period);
    }
  }
  return waiting;
}

function deliveriesOf({ participant }: Member, periods: readonly [offerId: string, period: number][]): Promise<FinishedDelivery[]> {
  return participant.index.read((tables) =>
    periods.flatMap(([offerId, period]) => {
      const offer = tables.offer(BigInt(offerId));
      if (offer?.state !== 'paid') return [];
      const { requestId, owner, buyer, price, dueAt } = offer;
      return { offerId, requestId, owner, buyer, price, period, seconds: Number(dueAt) };
    }),
  );
}
