/**
 * Handles the operations on the queue, which shows what the user has decided but the program has not sent yet, typically because it is
 * offline. The queue merges two lists: background jobs that have yet to send their transaction, and shares and listings that wait to be
 * created (`QueuedSales`). An entry can be cancelled as long as nothing is signed or on its way.
 */
import { AppError } from '../../../base/app-error.ts';
import { QueuedSales } from '../../../features/shares/queue/queued-sales.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import { type MemberContext, ownTopics } from '../../../platform/member/work/member-context.ts';
import { cancelQueuedJob, listQueuedJobs } from './queued-jobs.ts';

export function openQueue(member: MemberContext): Feature<'queue.'> {
  const sales = new QueuedSales(member);
  const list = async () => {
    const jobs = await member.openHome.index.reading(() => listQueuedJobs(member), { orOld: true });
    return [...jobs, ...(await sales.list())].sort((left, right) => left.sinceMs - right.sinceMs);
  };
  return {
    begin: () => sales.begin(),
    handlers: {
      'queue.list': list,
      'queue.cancel': async ({ id }) => {
        const entry = (await list()).find((each) => each.id === id);
        if (entry === undefined) throw notQueued();
        const isSale = entry.kind === 'share' || entry.kind === 'listing';
        const isCancelled = entry.cancellable && (await (isSale ? sales.cancel(id) : cancelQueuedJob(member, id)));
        member.changed(...ownTopics);
        if (!isCancelled) throw notCancellable();
        return entry;
      },
      'queue.share': (request) => sales.addShare(request),
      'queue.listing': (request, { signal }) => sales.addListing(request, signal),
      'queue.take': ({ id }) => sales.take(id),
      'queue.settle': async ({ id, outcome }) => {
        await sales.settle(id, outcome);
        return {};
      },
    },
  };
}

function notQueued(): AppError {
  return new AppError('QUEUE_ENTRY_UNKNOWN', {
    what: 'This entry is not in the queue. It may have been sent already.',
    consequence: 'Nothing was cancelled.',
    remedy: 'Look up the id in the list, and try again.',
  });
}

function notCancellable(): AppError {
  return new AppError('QUEUE_NOT_CANCELLABLE', {
    what: 'This step is already being sent, or another offer in the queue depends on it.',
    consequence: 'Nothing was cancelled.',
    remedy:
      'If a queued offer depends on this step, cancel that offer. Otherwise wait until the step has been sent, and then undo it: take back an offer, or end a request, share or listing.',
  });
}
