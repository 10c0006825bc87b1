/**
 * Starts the background work of a member's program, such as watching the chain and renewing the membership. It also starts the agenda,
 * which runs long jobs like offers and purchases, and resumes them after a restart. A command that only reads never loads this module.
 */

import { say } from '../../base/sentence.ts';
import { checkClock } from '../../platform/hosting/clock-jumps.ts';
import { maintainMembership } from '../../platform/member/membership/identity/renewal.ts';
import { watchConnection } from '../../platform/member/membership/network/connection-watch.ts';
import { watchNews } from '../../platform/member/membership/network/news-watch.ts';
import { aboutMembership, type MemberContext } from '../../platform/member/work/member-context.ts';
import { networkConfirmsDate } from '../../platform/network-file/network-date.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { ClockWatch } from '../../platform/system/clock-watch.ts';
import { unfinishedDeletions } from '../../trade/datasets/deletion-records.ts';
import { hasBacklog } from '../../trade/datasets/restore-backlog.ts';
import { scheduleNewKeys } from '../../trade/owner/job-steps.ts';
import { hasFirstMarket } from '../first-market/chain-state.ts';
import { windUp } from '../first-market/wind-up.ts';
import { maintainRoles } from '../identity/roles.ts';
import { fetchRemaining } from '../recovery/restore/remaining.ts';
import { watchChain } from './chain-watch.ts';

export { resumeJob } from './job-steps.ts';
export { unfinishedJobs } from './unfinished-jobs.ts';

/** Starts the agenda and the tasks that belong to no feature. Returns the task that polls the chain, if the home has a network. */
export async function startBackgroundWork(member: MemberContext): Promise<Task | undefined> {
  const { openHome, agenda, scheduler } = member;
  // Opening the tables cleans up the dataset folders after a crash. That must finish before any job uses those folders.
  await openHome.tables;
  agenda.resume((await unfinishedDeletions(openHome.documents)).map((id) => ({ kind: 'deletion', id })));
  agenda.begin();
  if (openHome.isStandalone) return undefined;

  const fetchNewKeys = async () => {
    await scheduleNewKeys(openHome, (id) => agenda.add({ kind: 'dataset', id }));
    return null;
  };
  scheduler.add({ name: 'proving keys', run: fetchNewKeys }).start();
  if (await hasBacklog(openHome.documents)) scheduler.add({ name: 'restore', run: (signal) => fetchRemaining(member, signal) }).start();
  if (hasFirstMarket(openHome)) scheduler.add({ name: 'first market', run: (signal) => windUp(member, signal) }).start();

  watchClock(member);
  watchConnection(member);
  watchNews(member);
  maintainMembership(member);
  maintainRoles(member);
  return watchChain(member);
}

function watchClock({ openHome, scheduler }: MemberContext): void {
  const watch = new ClockWatch(openHome.home, openHome.clock);
  const notice = { about: aboutMembership, title: say`Check this computer's date` };
  const run = async (signal: AbortSignal) => {
    if (watch.isDateUnset() && (await networkConfirmsDate(openHome.network, openHome.clock, signal))) await watch.endUnsetDate();
    return checkClock(watch);
  };
  scheduler.add({ name: 'clock', run, notice }).start();
}
