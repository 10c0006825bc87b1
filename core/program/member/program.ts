/**
 * Assembles a member's program from an open home, the unlocked folder with the member's keys and data. The program validates and handles
 * every operation of an owner or buyer (see core/program/operations). It also runs the agenda, the stored queue of jobs such as offers and
 * purchases. The app, the command line and the tests all use this program.
 */

import { isAppError } from '../../base/app-error.ts';
import { isHex } from '../../base/bytes.ts';
import { once } from '../../base/once.ts';
import type { JournalReader } from '../../dataset/readings/readings.ts';
import { stateFromHealth } from '../../features/fleets/machine-state.ts';
import { faultText } from '../../platform/hosting/link.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { orStoredIndex } from '../../platform/member/home/stored-index.ts';
import { renewFirst } from '../../platform/member/membership/identity/renewal.ts';
import { Agenda } from '../../platform/member/work/agenda/agenda.ts';
import { jobReporter, workId } from '../../platform/member/work/agenda/job-reports.ts';
import { HealthMonitor } from '../../platform/member/work/health/monitor.ts';
import { type Call, type Handlers, type MemberContext, type MemberHost, ownTopics } from '../../platform/member/work/member-context.ts';
import { type Caller, withTransferProgress } from '../../platform/member/work/progress.ts';
import { createThrottle } from '../../platform/member/work/throttle.ts';
import type { Topic } from '../../platform/operations/shapes.ts';
import type { OperationName } from '../../platform/operations/table.ts';
import type { ViewerSubject } from '../../platform/operations/viewer.ts';
import { networkNeeded } from '../../platform/rules/network/network-needed.ts';
import { Scheduler } from '../../platform/scheduler/scheduler.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { hasBacklog } from '../../trade/datasets/restore-backlog.ts';
import type { WatchedFiles } from '../../trade/datasets/watched-folder/handlers.ts';
import { backlogWarning } from '../../trade/operations/datasets.ts';
import { hasFirstMarket } from '../first-market/chain-state.ts';
import { offlineQueries } from '../operations/offline.ts';
import { operations } from '../operations/table.ts';
import { ownerPolicy } from '../policies/owner.ts';
import { openRouter } from './router.ts';

/** A query from the app's window does not ask the chain if the local index of the chain is at most this old. */
const FRESH_MS = 2000;

const background = once(() => import('./background.ts'));

export interface MemberProgram {
  readonly member: MemberContext;
  readonly call: Call;
  /** Opens the stored readings (the journal) of a source, without those that may be wrong. */
  journalOf(source: string): Promise<JournalReader>;
  /** Starts the background work. Without it, the program does only what its calls ask for. */
  begin(): Promise<void>;
  /** Pauses the background work that has this task id. A paid purchase loses only its decisions, because its data must be checked. */
  cancelTask(id: string): Promise<void>;
  /** Stops all work and closes the home. */
  close(): Promise<void>;
}

/** Builds the program on an open home. Closing the program closes the home. */
export async function openProgram(
  openHome: OpenHome,
  host: MemberHost,
  warnings: MemberContext['warnings'] = new Map(),
): Promise<MemberProgram> {
  const { log } = host;
  const changed = (...topics: Topic[]) => host.notify('changed', { topics });
  const fault = (error: unknown) => log(isAppError(error) ? `${error.code} ${error.text.what}` : faultText(error));

  // If the network was restored from a backup, reset the home's documents to the restored chain.
  // This must come first, because every feature caches its documents. If it fails, the home stays offline.
  if (!openHome.isStandalone && openHome.memory.loss?.isPrepared)
    await (await import('../recovery/reconciliation/step-back.ts')).stepBack(openHome).catch(fault);

  const closing = new AbortController();
  const { clock, timers } = openHome.world;
  const scheduler = new Scheduler({
    clock,
    timers,
    closing: closing.signal,
    changed,
    notify: (notice) => host.notify('notice', notice),
    onFault: fault,
  });
  const agenda: Agenda = await Agenda.open({
    documents: openHome.documents,
    clock,
    scheduler,
    run: async (job, caller) => (await background()).resumeJob(member, job, caller),
    isUnderWay: async (name) => (await (await background()).unfinishedJobs(openHome, name)).length > 0,
    onChange: jobReporter(openHome, host, changed),
    onUnreadable: fault,
    onFault: fault,
  });
  const health = new HealthMonitor({ documents: openHome.documents, clock, scheduler, host, changed, onFault: fault, stateFromHealth });
  const throttles = { purchases: createThrottle(timers), listings: createThrottle(timers) };
  const member: MemberContext = {
    openHome,
    ownerPolicy,
    agenda,
    scheduler,
    throttles,
    health,
    host,
    changed,
    warnings,
    closing: closing.signal,
    get machines() {
      return router.machines;
    },
  };

  let watched: WatchedFiles | undefined;
  let chainPoll: Task | undefined;
  const openWatched = once(async () => {
    watched = await (await import('../../trade/datasets/watched-folder/handlers.ts')).openWatched(member, fault);
    return watched;
  });
  const router = openRouter(member, openWatched, fault);

  return {
    member,
    call: createCall(member, openHome.isStandalone ? standaloneHandlers(router.handlers) : router.handlers, () => chainPoll?.wake()),
    journalOf: router.journalOf,
    async begin() {
      const [work] = await Promise.all([background(), openWatched()]);
      if (closing.signal.aborted) return;
      chainPoll = await work.startBackgroundWork(member);
      watched?.begin();
      if (!openHome.isStandalone) await router.begin();
    },
    async cancelTask(id) {
      const entry = agenda.views().find((view) => workId(openHome, view.entry) === id)?.entry;
      if (entry === undefined) return watched?.cancelTask(id);
      await agenda.pause(entry);
      if (entry.kind === 'purchase') agenda.resume(await (await background()).unfinishedJobs(openHome, entry));
    },
    async close() {
      closing.abort();
      await watched?.close();
      await Promise.all([agenda.close(), router.close(), scheduler.close()]);
      await openHome.close();
    },
  };
}

/**
 * Prints pending warnings, reports the member's accounts to the network's authorities, and collects its coins from the first market,
 * before a command makes its first call. In the app, the background work does this.
 */
export async function prepareForCommand(member: MemberContext): Promise<void> {
  const { openHome, host } = member;
  if (openHome.isStandalone) return;
  const hasCeremony = openHome.network.markets.at(-1)?.ceremony !== undefined;
  if (
    hasCeremony &&
    (await (await import('../../platform/member/membership/network/ceremony-contribution.ts')).isDroppedFromKeys(openHome))
  )
    host.log("Your contribution is missing from the network's proving keys. Run `vouchsafe ceremony check` and tell the operators.");
  if (await hasBacklog(openHome.documents)) host.log(backlogWarning);
  await openHome.membership.reportPseudonyms();
  if (hasFirstMarket(openHome)) await (await import('../first-market/wind-up.ts')).windUpForCommand(member);
}

/** Downloads the dataset that a request names, if a restore from the recovery phrase has postponed its download. */
async function fetchIfPostponed(member: MemberContext, name: OperationName, request: unknown, signal: AbortSignal): Promise<void> {
  const fields = request as { readonly datasetId?: unknown; readonly subject?: ViewerSubject };
  const datasetId = fields.subject?.kind === 'dataset' ? fields.subject.id : fields.datasetId;
  if (!isHex(datasetId) || operations[name].filtersByDataset || !(await hasBacklog(member.openHome.documents))) return;
  await (await import('../recovery/restore/remaining.ts')).fetchNeeded(member, datasetId, signal);
}

function createCall(member: MemberContext, handlers: Handlers, onSent: () => void): Call {
  return async (name, value, { signal = new AbortController().signal, onProgress = () => undefined, ...options } = {}) => {
    const request = operations[name].request.parse(value);
    const { openHome } = member;
    if (operations[name].renewsMembership && !openHome.isStandalone) await renewFirst(member, signal);
    await withTransferProgress(onProgress, () => fetchIfPostponed(member, name, request, signal));

    const handler = handlers[name] as (request: unknown, caller: Caller) => Promise<never>;
    const handle = () => withTransferProgress(onProgress, (onStep) => handler(request, { ...options, signal, onProgress: onStep }));
    if (operations[name].kind === 'query' && !openHome.isStandalone) {
      // The app gets old data instead of waiting for a slow chain.
      // A command waits, and only the queries in `offlineQueries` fall back to old data.
      if (!options.readsFresh) return openHome.index.reading(handle, { orOld: true, freshMs: FRESH_MS, skipsBuild: true });
      return openHome.index.reading(offlineQueries.includes(name) ? () => orStoredIndex(openHome, handle) : handle);
    }
    try {
      return await handle();
    } finally {
      if (operations[name].sendsTransaction) {
        member.changed(...ownTopics);
        onSent();
      }
    }
  };
}

/** The commands on datasets also ask these queries, whose results are certain without a network. */
const constantQueries: Partial<Handlers> = {
  'network.freshness': () => ({ state: 'current', checkedAtMs: null, fraction: null }),
  'listing.mine': () => ({ items: [], total: 0 }),
  'share.list': () => [],
  'feed.list': () => [],
};

/** Makes each handler that needs a network refuse before it does anything (docs/spec/app.md#a-home-without-a-network). */
function standaloneHandlers(handlers: Handlers): Handlers {
  const refuse = () => Promise.reject(networkNeeded());
  const refusing = Object.entries(operations).flatMap(([name, { worksStandalone }]) => (worksStandalone ? [] : [[name, refuse]]));
  return { ...handlers, ...Object.fromEntries(refusing), ...constantQueries };
}
