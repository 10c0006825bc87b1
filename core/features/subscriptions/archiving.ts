/**
 * Moves finished deliveries into the archive of the home (the member's data folder).
 * A subscription buys a feed one period (such as an hour) at a time, and each of these deliveries leaves several files in the home.
 * The hourly cleanup task archives them, so that the files do not pile up (docs/spec/formats-files.md, "The archive").
 */

import { setImmediate } from 'node:timers/promises';
import { isAppError } from '../../base/app-error.ts';
import { archiveOf } from '../../platform/home/archive.ts';
import { conversionTask } from '../../platform/member/work/conversion-task.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import { isServed } from '../../platform/rules/market/market.ts';
import type { FinishedDelivery } from '../../platform/tables/archiving.ts';
import { dropCiphertexts, isFinished, unarchivedPurchases } from '../../trade/buyer/purchases.ts';
import { type BoughtWork, boughtDocument } from '../../trade/rules/purchase-workflow.ts';
import type { Subscription } from './subscription.ts';

/** How many deliveries are archived at once. By default, archiving waits until this many are finished. */
const BATCH = 200;
/**
 * Progress is shown for at least this many deliveries, because archiving them takes seconds.
 * Such a backlog occurs after an update of the program.
 */
const PROGRESS_MIN_DELIVERIES = 1000;
/** In these states, a purchase still needs the key of its data. The network gives out that key for only 30 days after the payment. */
const statesWithoutKey: readonly BoughtWork['state'][] = ['found', 'fetched', 'bought'];

/** Archives the finished deliveries of all subscriptions, if at least `minCount` are waiting. */
export async function archiveFinished(
  member: MemberContext,
  all: readonly Subscription[],
  signal: AbortSignal,
  minCount = BATCH,
): Promise<void> {
  const { openHome } = member;
  const archive = archiveOf(openHome.home);
  const works = await unarchivedPurchases(openHome);
  // A crash or a restored backup can leave a delivery in both the archive and the documents.
  if (archive.reopen(works.map(({ offerId }) => offerId))) for (const subscription of all) await subscription.reloadBooks();
  // A finished purchase does not need its encrypted download, but the file may still be in the home.
  // Deleting these files first makes room on a full disk.
  await dropCiphertexts(openHome, works.filter(isFinished), signal);

  const periods = await openHome.index.reading(() => archivablePeriods(member, all));
  const undecryptable = works.filter(({ offerId, state }) => periods.has(offerId) && statesWithoutKey.includes(state));
  await dropCiphertexts(openHome, undecryptable, signal);

  const waiting = [...periods];
  if (waiting.length < minCount) return;
  await openHome.prepareFolders();
  const task = waiting.length >= PROGRESS_MIN_DELIVERIES ? conversionTask(openHome.home, member.host, 'archive') : undefined;
  try {
    for (let done = 0; done < waiting.length; done += BATCH) {
      signal.throwIfAborted();
      task?.onProgress(done, waiting.length);
      await openHome.archive(await deliveriesOf(member, waiting.slice(done, done + BATCH)));
      await setImmediate();
    }
  } catch (error) {
    if (isAppError(error) && !signal.aborted) task?.onFailure(error);
    throw error;
  }

  for (const subscription of all) await subscription.reloadBooks();
  task?.onProgress(waiting.length, waiting.length);
}

/** Returns the period of each offer that can be archived. An offer that the user bought from another owner or feed is left out. */
async function archivablePeriods({ openHome }: MemberContext, all: readonly Subscription[]): Promise<Map<string, number>> {
  const archive = archiveOf(openHome.home);
  const waiting = new Map<string, number>();
  for (const subscription of all) {
    const { books, subscribed, blockSeconds } = await subscription.snapshot();
    const delivered = books.paidOffersOf(subscribed.owner, subscribed.listingId);
    for (const { offerId, period } of books.unarchived) {
      if (!delivered.has(offerId) || archive.has(offerId)) continue;
      const work = await openHome.record(boughtDocument(offerId));
      // A restored home may lack the key of an old delivery, even if it could still download the encrypted file.
      // Such a delivery is finished once the network stops giving out the key.
      const lacksKey = work ? statesWithoutKey.includes(work.state) : !(await hasDocument(openHome.documents, boughtDocument(offerId)));
      const unopened = lacksKey ? await openHome.trade.offer(BigInt(offerId)) : null;
      if (isFinished(work) || (unopened !== null && !isServed(unopened, BigInt(blockSeconds)))) waiting.set(offerId, period);
    }
    await setImmediate();
  }
  return waiting;
}

function deliveriesOf({ openHome }: MemberContext, periods: readonly [offerId: string, period: number][]): Promise<FinishedDelivery[]> {
  return openHome.index.read((tables) =>
    periods.flatMap(([offerId, period]) => {
      const offer = tables.offer(BigInt(offerId));
      if (offer?.state !== 'paid') return [];
      const { requestId, owner, buyer, price, dueAt } = offer;
      return { offerId, requestId, owner, buyer, price, period, seconds: Number(dueAt) };
    }),
  );
}
