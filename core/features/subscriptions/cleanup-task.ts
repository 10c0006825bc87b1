/**
 * Defines the hourly task that limits the size of a subscriber's home. Each delivery (one bought period of a feed) adds files to the home.
 * The task moves finished deliveries into the archive, and deletes the home's copy of those that are older than the subscription's
 * `keepDays`.
 */

import { isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { SLOW_RETRY_MS } from '../../platform/scheduler/retry-policy.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { ClockWatch } from '../../platform/system/clock-watch.ts';
import { periodRange } from '../periods/rules/periods.ts';
import { archiveFinished } from './archiving.ts';
import { dropExpired } from './retention.ts';
import type { Subscription } from './subscription.ts';

const PAUSE_MS = 3_600_000;

/** Returns the end of the newest period that came through a channel, or 0. Such periods make no blocks, so the chain's time can be weeks old. */
function sentUntilMs({ lastSnapshot: snapshot }: Subscription): number {
  if (snapshot === undefined || snapshot.books.sent.last < 0) return 0;
  return periodRange(snapshot.subscribed.cadence, snapshot.books.sent.last).toMs;
}

export function cleanupTask(member: MemberContext, all: readonly Subscription[]): Task {
  const { home, clock, index } = member.openHome;
  const clockWatch = new ClockWatch(home, clock);
  /** Each step runs even if another fails: one unreachable table must not let the disk fill up. */
  const run = async (signal: AbortSignal) => {
    const failures: unknown[] = [];
    const attempt = (step: Promise<void>) => step.catch((error: unknown) => void failures.push(error));
    await attempt(archiveFinished(member, all, signal));
    // A clock that is ahead would delete data too early.
    // `ClockWatch` can miss a jump forwards, so also cap the time at that of the newest block or data message.
    const blockMs = 1000 * (index.status().blockSeconds ?? 0);
    for (const subscription of [...all]) {
      const nowMs = Math.min(clockWatch.trustedMs(), Math.max(blockMs, sentUntilMs(subscription)));
      await attempt(dropExpired(subscription, all, nowMs, signal));
    }
    // `HOME_BUSY` only means that a backup is copying the archive.
    const failure = failures.find((error) => !isAppError(error, 'HOME_BUSY'));
    if (failure !== undefined) throw failure;
    return failures.length > 0 ? SLOW_RETRY_MS : PAUSE_MS;
  };
  const notice = { about: { kind: 'subscription', id: '', side: 'consumer' }, title: say`Old deliveries cannot be cleaned up` } as const;
  return member.scheduler.add({ name: 'old deliveries', run, notice });
}
