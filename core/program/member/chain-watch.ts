/**
 * Polls the chain in the background of a member's program, and wakes the work that a new block concerns. That is mainly the agenda, the
 * queue of jobs such as offers and purchases. When the network comes back after an outage, this file also retries failed tasks, and resends
 * the signed transactions that wait in the outbox.
 */
import { isAppError } from '../../base/app-error.ts';
import { fetchNewerNetwork } from '../../platform/member/home/home-opening.ts';
import { adoptNews, LastRead } from '../../platform/member/home/node-news.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { type MemberContext, ownTopics } from '../../platform/member/work/member-context.ts';
import type { Topic } from '../../platform/operations/shapes.ts';
import type { ChainChanges } from '../../platform/rules/chain/chain-index.ts';
import { type NextRun, RECHECK_MS, type Task } from '../../platform/scheduler/task.ts';
import { Notices } from './trade-notices.ts';
import { unfinishedJobs } from './unfinished-jobs.ts';

/** The pause between two polls: `busy` while the agenda has work, and `quiet` otherwise. */
const POLL_MS = { busy: 2000, quiet: 10_000 };

/**
 * A transaction that has been pending for this long is sent again, because the step that sent it may have been cancelled or have failed.
 */
const RESEND_MS = 60_000;

/**
 * Starts the task that polls the chain, and returns it.
 * A block that does not concern the member causes no call to the chain besides that poll.
 */
export function watchChain(member: MemberContext): Task {
  const { openHome, agenda, scheduler, host, changed, closing } = member;
  const { index, clock, news } = openHome;
  const notices = new Notices((notice) => host.notify('notice', notice));
  const changedOffers = new Set<bigint>();
  const lastPoll = new LastRead(clock);
  const lastFile = new LastRead<boolean>(clock);
  const tasks = {
    network: scheduler.add({ name: 'network file', run: () => checkForNetworkFile(member, lastFile), isInterruptible: true }),
    notices: scheduler.add({ name: 'notices', run: () => notices.poll(member).then(() => null), isInterruptible: true }),
    trades: scheduler.add({ name: 'trades without a job', run: () => adoptTrades(member, changedOffers), isInterruptible: true }),
    outbox: scheduler.add({ name: 'outbox', run: () => finishOutbox(member) }),
  };
  for (const task of Object.values(tasks)) task.resume();
  const pauseMs = () => (agenda.hasWork ? POLL_MS.busy : POLL_MS.quiet);
  let readMs = 0;
  let isOnline: boolean | undefined;
  /** The last time at which the outbox needed no resend, because it was empty, or its task was busy or had just been woken. */
  let outboxFineMs = clock.nowMs();

  function setOnline(value: boolean): void {
    if (isOnline === value || closing.aborted) return;
    isOnline = value;
    changed(...(isOnline ? ownTopics : []), 'network');
    // Look for a newer network file (the signed list of the network's services), because it may list blockchain servers that answer.
    tasks.network.wake();
    if (!isOnline) return;
    tasks.notices.wake();
    tasks.outbox.wake();
    scheduler.retryTransient();
  }

  async function readChain(): Promise<void> {
    readMs = clock.nowMs();
    await index.catchUp().catch((error: unknown) => {
      if (isAppError(error)) setOnline(false);
      throw error;
    });
    setOnline(true);
  }

  async function poll(): Promise<NextRun> {
    scheduler.checkClock();
    await lastPoll.getUnless(!agenda.hasWork && adoptNews(openHome), readChain);
    agenda.wakeOverdue(Math.max(index.status().blockSeconds ?? 0, Math.floor(clock.nowMs() / 1000)));

    if (tasks.outbox.status.state !== 'waiting' || (await openHome.outbox.pending()).length === 0) outboxFineMs = clock.nowMs();
    else if (Math.abs(clock.nowMs() - outboxFineMs) >= RESEND_MS) {
      outboxFineMs = clock.nowMs();
      tasks.outbox.wake();
    }
    return pauseMs();
  }

  index.onChange((changes) => {
    if (closing.aborted) return;
    const trades = changes.everything ? agenda.views().map(({ entry }) => entry.id) : [...changes.offers].map(String);
    for (const id of trades) for (const kind of ['offer', 'purchase'] as const) agenda.wake({ kind, id });
    const topics = topicsOfChanges(changes, openHome.pseudonyms);
    if (topics.length > 0) changed(...topics);
    if (topics === ownTopics) {
      for (const offerId of changes.offers) changedOffers.add(offerId);
      tasks.trades.wake();
    }
    if (isOnline && changes.events.length > 0) tasks.notices.wake();

    // Authorities are the services that govern the network. If there are several, a new network file is approved on the chain, so an event
    // announces it. A single authority can just sign a new file, so we ask it from time to time, which needs no call to the chain.
    if (changes.authorities) lastFile.forget();
    if (changes.authorities) tasks.network.wake();
    else if ((openHome.network.authorities?.members.length ?? 1) === 1) tasks.network.wake(RECHECK_MS);
  });

  // The poll does not back off, because all other tasks learn from it that the chain is back.
  const task = scheduler.add({ name: 'chain', run: poll, retryMs: pauseMs, topics: ['network'], isInterruptible: true });
  news.onChange(() => {
    if (!adoptNews(openHome)) task.wake(Math.max(0, readMs + pauseMs() - clock.nowMs()));
  });
  news.watch(
    () => news.confirmsNetworkFile,
    () => tasks.network.wake(RECHECK_MS),
  );
  return task.start();
}

/** Adds a job for each changed trade that has no active one, because a payment can reach the chain after its command has ended. */
async function adoptTrades({ openHome, agenda }: MemberContext, offers: Set<bigint>): Promise<NextRun> {
  for (const offerId of offers) {
    const id = String(offerId);
    offers.delete(offerId);
    try {
      for (const kind of ['offer', 'purchase'] as const)
        if (agenda.view({ kind, id })?.entry.paused !== false) agenda.resume(await unfinishedJobs(openHome, { kind, id }));
    } catch (error) {
      offers.add(offerId);
      throw error;
    }
  }
  return null;
}

/** Finishes the transactions that no job resumes, such as payments. Then gives a job to each trade that has none. */
async function finishOutbox({ openHome, agenda, changed, closing }: MemberContext): Promise<NextRun> {
  try {
    await openHome.outbox.finish(closing);
    return null;
  } finally {
    if (!closing.aborted) {
      agenda.resume(await unfinishedJobs(openHome));
      changed('outbox');
    }
  }
}

function topicsOfChanges({ everything, accounts, events }: ChainChanges, pseudonyms: OpenHome['pseudonyms']): readonly Topic[] {
  const has = (...names: string[]) => events.some(({ event }) => names.includes(event));
  if (everything || has('Revoked') || pseudonyms.some(({ address }) => accounts.has(address))) return ownTopics;
  return has('Published', 'Closed') ? ['requirements'] : [];
}

/** Looks for a newer network file. One poll is not enough, because the authorities may need some seconds before they serve the file. */
async function checkForNetworkFile({ openHome, host, closing }: MemberContext, lastFile: LastRead<boolean>): Promise<NextRun> {
  const fetchFile = () =>
    fetchNewerNetwork(openHome, ({ code, text }) => host.log(`the new file of the network is not used: ${code} ${text.what}`), closing);
  if (await lastFile.getUnless(openHome.news.confirmsNetworkFile, fetchFile)) host.notify('renewed', {});
  else await openHome.membership.reportPseudonyms();
  return 'recheck';
}
