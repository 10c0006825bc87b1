/**
 * The agenda is a member's persistent job queue. A job is unfinished work on a dataset, request, offer, purchase or deletion, and survives
 * restarts and outages. A run is one attempt to advance a job. Jobs normally run in the background, but a caller can also "attend" a job,
 * which runs it at once and waits for the result. A caller is either the app or a command on the command line.
 * Invariants: a job has at most one run at a time, and a run acts only on the user's decisions.
 * An order or a subscription, which buys automatically for the user, may buy only while it attends the job.
 * That permission is never stored, so a job that resumes cannot buy with it.
 */

import { type AppError, cancelled, isAppError, isCancelled } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import type { Clock } from '../../../../base/ports.ts';
import { createQueue, type TaskQueue } from '../../../../base/task-queue.ts';
import type { CallOptions } from '../../../hosting/link.ts';
import type { Documents } from '../../../rules/documents/documents.ts';
import type { Guard } from '../../../rules/workflows/outbox.ts';
import { SLOW_RETRY_MS } from '../../../scheduler/retry-policy.ts';
import type { Scheduler } from '../../../scheduler/scheduler.ts';
import type { NextRun, Task } from '../../../scheduler/task.ts';
import { type Caller, type Progress, withTransferProgress } from '../progress.ts';
import { type JobState, type Outcome, type RunEnd, verdictOf } from './schedule.ts';
import { type Job, type JobName, jobDocument, jobKey, loadJobs, saveJob } from './stored-jobs.ts';

/** The most concurrent background runs for each kind of job. Each kind has its own limit, so long proofs cannot delay a trade. */
const RUNS_MAX = 4;
const undecided: Job['decided'] = { accept: false, confirm: false };

export interface JobView {
  readonly entry: Job;
  readonly state: JobState;
  /** Null until the current run reports progress. */
  readonly progress: Progress | null;
  /** The error that made the job fail or wait for the network, or null. */
  readonly error: unknown;
  /** When the job was last run, paused or loaded. */
  readonly restingSinceMs: number;
  /** Whether a caller waits for the job. */
  readonly attended: boolean;
}

/** Decides whether a purchase's transaction may be signed. `described` is the hash of the offer's description. */
type PurchaseGuard = (described: Hex) => ReturnType<Guard>;

/** A caller that waits for a job. An order or a subscription passes the `rule` that decides whether to buy. */
export type Attendant = Caller & { readonly rule?: PurchaseGuard | undefined };

export interface AgendaPorts {
  readonly documents: Documents;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  /** Advances a job as far as possible. */
  readonly run: (job: Job, caller: Attendant) => Promise<Outcome>;
  /** Whether the job must come to its end, because money is locked in its trade or because it is a deletion. */
  readonly isUnderWay: (name: JobName) => Promise<boolean>;
  /** Called whenever a job's state or progress changes. `view` is null if the job was removed. */
  readonly onChange: (name: JobName, view: JobView | null) => void;
  readonly onUnreadable: (error: AppError) => void;
  /** Receives the errors that no caller gets. */
  readonly onFault: (error: unknown) => void;
}

interface Item {
  job: Job;
  /** The job as it is on the disk, in JSON. */
  stored: string | undefined;
  /** The job's state after its last run. It runs again after `againMs`, or when the chain's time passes `dueAt`. */
  rest: { readonly state: JobState; readonly sinceMs: number; readonly againMs: number | null; readonly dueAt: number | null };
  progress: Progress | null;
  error: unknown;
  /** Runs the job in the background. It is paused while a caller attends the job. */
  readonly task: Task;
  /** Cancels the current run. */
  run: AbortController | undefined;
  readonly callers: Set<Caller>;
  /** The last caller who decided to buy. */
  buyer?: Caller;
  /** Whether the last run left nothing to do. */
  isDone?: boolean;
}

export class Agenda {
  readonly #ports: AgendaPorts;
  readonly #items = new Map<string, Item>();
  readonly #expected = new Set<string>();
  readonly #pools: Partial<Record<Job['kind'], TaskQueue>> = {};
  readonly #storing = createQueue();
  #phase: 'open' | 'begun' | 'closed' = 'open';

  private constructor(ports: AgendaPorts) {
    this.#ports = ports;
  }

  /** Loads the stored jobs. Before {@link begin}, a job runs only while a caller attends it. */
  static async open(ports: AgendaPorts): Promise<Agenda> {
    const agenda = new Agenda(ports);
    for (const job of await loadJobs(ports.documents, ports.onUnreadable)) agenda.#addItem(job).stored = JSON.stringify(job);
    return agenda;
  }

  /** Resumes all jobs that are not paused. */
  begin(): void {
    this.#phase = 'begun';
    for (const item of this.#items.values()) this.#start(item);
  }

  /**
   * Whether any job can continue without the user. A deletion that waits for the storage nodes does not count, because that takes weeks.
   */
  get hasWork(): boolean {
    const items = [...this.#items.values()].filter(({ job, rest }) => job.kind !== 'deletion' || rest.state !== 'waiting-for-other');
    return this.#expected.size > 0 || items.some(({ job, rest }) => !job.paused && (rest.state !== 'failed' || rest.againMs !== null));
  }

  /** Notes whether an order or a subscription expects an offer now. That counts as work, so the chain is polled more often. */
  expect(id: string, isExpected: boolean): void {
    if (isExpected) this.#expected.add(id);
    else this.#expected.delete(id);
  }

  view(name: JobName): JobView | undefined {
    const item = this.#items.get(jobKey(name));
    return item && jobView(item);
  }

  views(): JobView[] {
    return [...this.#items.values()].map(jobView);
  }

  /** Adds or resumes a job, and runs it in the background. Pass `decided` to restore the user's decisions for a job that was removed. */
  async add(name: JobName, decided?: Job['decided']): Promise<void> {
    const item = this.#put(name, (earlier) => decided ?? earlier);
    await this.#store(item);
    this.#start(item);
  }

  /**
   * Adds the jobs that are not on the agenda. They are not stored, because the caller finds them again after a restart.
   * A paused purchase goes on without its decisions, because the owner is paid unless the data is checked in time.
   */
  resume(names: readonly JobName[]): void {
    for (const name of names) {
      const job = this.#items.get(jobKey(name))?.job;
      if (job === undefined || (job.paused && job.kind === 'purchase')) this.#start(this.#put(name, () => undecided));
    }
  }

  /**
   * Runs a job at once, and returns when it is done or waits for another party. Throws the run's error, or the reason for cancelling.
   * Without `throwsEveryError`, the caller gets no network errors, because the job waits for the network.
   */
  async attend(name: JobName, caller: Attendant, decided: Partial<Job['decided']> = {}): Promise<void> {
    const { signal, throwsEveryError, decidesAlone, skipsBackgroundWork } = caller;
    signal.throwIfAborted();
    const item = this.#put(name, (earlier) => {
      const { accept, confirm } = decidesAlone ? undecided : earlier;
      return { ...decided, accept: accept || decided.accept === true, confirm: confirm || decided.confirm === true };
    });
    item.callers.add(caller);
    if (decided.accept) item.buyer = caller;
    item.task.pause();

    let isRunning = false;
    const cancel = () => {
      // Do not abort a run that belongs to another caller.
      if (isRunning || item.callers.size === 1) item.run?.abort(cancelled());
    };
    signal.addEventListener('abort', cancel, { once: true });

    let end: RunEnd = { kind: 'done' };
    try {
      // A command without background work is cancelled by ending its process.
      // Its job is therefore saved only after the run, so a cancelled job does not resume.
      await this.#store(item, !skipsBackgroundWork || this.#phase === 'begun');
      // Always start a new run. A run that is already active may have read the chain too early, or may lack this caller's decision.
      await item.task.runNow(async () => {
        isRunning = !signal.aborted && !item.job.paused;
        end = isRunning ? await this.#run(item, caller.rule) : { kind: 'error', error: cancelled() };
        // Drop a failed command's decision to buy now, because another caller's run follows at once and would act on it.
        if (end.kind === 'error' && decidesAlone && item.buyer === caller && item.callers.size > 1)
          item.job = { ...item.job, decided: { ...item.job.decided, accept: false } };
        return nextRunOf(item, end);
      });
    } catch (error) {
      if (!isAppError(error) && !isCancelled(error) && !throwsEveryError) this.#ports.onFault(error);
      end = { kind: 'error', error };
    }

    signal.removeEventListener('abort', cancel);
    await this.#leave(item, end, caller).catch(this.#ports.onFault);
    if (end.kind === 'error' && (throwsEveryError || verdictOf(end, 0).state !== 'waiting-for-network')) throw end.error;
  }

  /** Stops working on a job until the user resumes it. */
  async pause(name: JobName): Promise<void> {
    const item = this.#items.get(jobKey(name));
    if (item === undefined) return;
    item.job = { ...item.job, paused: true };
    item.rest = { ...item.rest, sinceMs: this.#ports.clock.nowMs() };
    item.task.pause();
    await this.#store(item);
    item.run?.abort(cancelled());
    await item.task.mutex.idle();
    this.#notify(item);
  }

  async remove(name: JobName): Promise<void> {
    // Pause again if another caller resumed the job while we waited for its run to end.
    do await this.pause(name);
    while (this.view(name)?.entry.paused === false);
    const item = this.#items.get(jobKey(name));
    if (item !== undefined) await this.#drop(item);
  }

  /** Runs a job that waits for another party, because an event on the chain concerns the job. */
  wake(name: JobName): void {
    const item = this.#items.get(jobKey(name));
    if (item?.run !== undefined || item?.rest.state === 'waiting-for-other') item.task.wake();
  }

  /** Runs the jobs whose deadline has passed. `seconds` is the chain's time. */
  wakeOverdue(seconds: number): void {
    for (const { run, rest, task } of this.#items.values()) if (run === undefined && seconds > (rest.dueAt ?? Infinity)) task.wake();
  }

  /** Stops all runs. Their jobs are not paused, so they resume at the next start. */
  async close(): Promise<void> {
    this.#phase = 'closed';
    const items = [...this.#items.values()];
    for (const { run } of items) run?.abort(cancelled());
    await Promise.all(items.map(({ task }) => task.stop()));
    await this.#storing.idle();
  }

  #put({ kind, id }: JobName, decide: (earlier: Job['decided']) => Job['decided']): Item {
    const key = jobKey({ kind, id });
    const item = this.#items.get(key) ?? this.#addItem({ kind, id, paused: false, decided: undecided, sinceMs: this.#ports.clock.nowMs() });
    item.job = { ...item.job, paused: false, decided: decide(item.job.decided) };
    item.task.reset();
    return item;
  }

  #addItem(job: Job): Item {
    const pool = this.#pools[job.kind] ?? createQueue(RUNS_MAX);
    this.#pools[job.kind] = pool;
    const task = this.#ports.scheduler.add({
      name: `${job.kind} ${job.id}`,
      run: async () => nextRunOf(item, await this.#run(item)),
      retryMs: () => item.rest.againMs,
      // The task needs no topics to refresh in the app, because `onChange` already reports the job's errors.
      topics: [],
      pool,
    });
    const rest = { state: 'waiting-for-other', sinceMs: this.#ports.clock.nowMs(), againMs: null, dueAt: null } as const;
    const item: Item = { job, stored: undefined, rest, progress: null, error: null, task, run: undefined, callers: new Set() };
    this.#items.set(jobKey(job), item);
    return item;
  }

  /** Drops, pauses or resumes a job when a caller stops waiting for it. */
  async #leave(item: Item, end: RunEnd, caller: Caller): Promise<void> {
    const { state } = verdictOf(end, 0);
    // A script that sees its purchase fail may buy elsewhere. So even a network error ends a command's decision to buy.
    const hasFailed = state === 'failed' || state === 'paused' || (state === 'waiting-for-network' && item.job.decided.accept);
    const mustGoOn = state === 'paused' && item.job.kind === 'purchase' && (await this.#isLocked(item));
    const isGivenUp = (caller.decidesAlone === true || mustGoOn) && this.#phase !== 'closed' && hasFailed;
    // A trade with locked money must come to its end, even if the command was refused or cancelled.
    const isDropped = state === 'gone' || (isGivenUp && !(await this.#isLocked(item)));

    item.callers.delete(caller);
    if (this.#phase === 'closed' || item.callers.size > 0 || this.#items.get(jobKey(item.job)) !== item) return;
    if (isDropped || (item.isDone && !item.task.isDue)) return this.#drop(item);
    if (isGivenUp) item.job = { ...item.job, decided: undecided };
    if (state === 'paused' && isGivenUp) item.task.wake();
    else if (state === 'paused') item.job = { ...item.job, paused: true };
    this.#notify(item);
    await this.#store(item).finally(() => this.#resume(item));
  }

  #start(item: Item): void {
    item.task.wake();
    this.#resume(item);
  }

  #resume({ job, callers, task }: Item): void {
    if (this.#phase === 'begun' && !job.paused && callers.size === 0) task.resume();
  }

  async #run(item: Item, rule?: PurchaseGuard): Promise<RunEnd> {
    const controller = new AbortController();
    if (this.#phase === 'closed') controller.abort(cancelled());
    const { job } = item;
    const onProgress = (progress: Progress) => {
      item.progress = { ...progress, job: job.kind };
      for (const caller of item.callers) caller.onProgress(item.progress);
      this.#notify(item);
    };
    // A run has each option that one of its callers has. A job may pass them on to another job.
    const options: CallOptions = Object.fromEntries(
      [...item.callers].flatMap((caller) => Object.entries(caller)).filter(([, value]) => value === true),
    );

    item.run = controller;
    let end: RunEnd;
    try {
      controller.signal.throwIfAborted();
      const caller = { ...options, signal: controller.signal, rule };
      end = await withTransferProgress(onProgress, (onStep) => this.#ports.run(job, { ...caller, onProgress: onStep }));
    } catch (error) {
      end = { kind: 'error', error };
    }
    return this.#settle(item, job, end);
  }

  /** Records how a run has ended. `ran` is the job as that run saw it. */
  async #settle(item: Item, ran: Job, end: RunEnd): Promise<RunEnd> {
    const { state, againMs } = verdictOf(end, item.task.failures);
    const dueAt = 'dueAt' in end ? end.dueAt : null;
    item.run = undefined;
    item.isDone = state === 'gone';
    item.rest = { state: state === 'gone' ? 'waiting-for-other' : state, sinceMs: this.#ports.clock.nowMs(), againMs, dueAt };
    item.error = end.kind === 'error' && !isCancelled(end.error) ? end.error : null;
    item.progress = null;
    if (this.#phase === 'closed') return end;

    if (state === 'failed' && againMs === null) void this.#retryIfLocked(item);
    // An error that is not retried cancels the decision to buy. Otherwise a restart could buy an offer that has changed since.
    if (state === 'failed' && againMs === null && item.job === ran) item.job = { ...ran, decided: { ...ran.decided, accept: false } };
    if (item.callers.size > 0) return end;

    const isGone = item.isDone && !item.task.isDue;
    if (!isGone) this.#notify(item);
    // A failed write is harmless for a finished job. After a restart, the job finds nothing left to do.
    await (isGone ? this.#drop(item) : this.#store(item, item.stored !== undefined)).catch(this.#ports.onFault);
    return end;
  }

  /** Retries a failed job whose trade holds money. Otherwise nothing would end the trade after its deadline, and bring the money back. */
  async #retryIfLocked(item: Item): Promise<void> {
    const { rest } = item;
    if (!(await this.#isLocked(item)) || item.rest !== rest) return;
    item.rest = { ...rest, againMs: SLOW_RETRY_MS };
    item.task.wake(SLOW_RETRY_MS);
  }

  /** Whether the job's trade has money locked. If the check fails, we assume that it has. */
  #isLocked({ job }: Item): Promise<boolean> {
    return this.#ports.isUnderWay(job).catch(() => true);
  }

  async #drop(item: Item): Promise<void> {
    // Do not await the stop, because this method may be called from the task's own run.
    void item.task.stop();
    this.#items.delete(jobKey(item.job));
    this.#ports.onChange(item.job, null);
    await this.#store(item, false);
  }

  /** Writes a job to the disk, or erases it there. Does nothing if the disk has that state already. */
  async #store(item: Item, isStored = true): Promise<void> {
    const { documents } = this.#ports;
    const { job } = item;
    const text = isStored ? JSON.stringify(job) : undefined;
    await this.#storing(async () => {
      if (text === item.stored) return;
      await (isStored ? saveJob(documents, job) : documents.remove(jobDocument(job)));
      item.stored = text;
    });
  }

  #notify(item: Item): void {
    if (this.#items.get(jobKey(item.job)) === item) this.#ports.onChange(item.job, jobView(item));
  }
}

function nextRunOf({ rest }: Item, end: RunEnd): NextRun {
  if (end.kind === 'error') throw end.error;
  return rest.againMs;
}

function jobView({ job, rest, run, task, progress, error, callers }: Item): JobView {
  const idle = job.paused ? 'paused' : task.isDue ? 'running' : rest.state;
  const state = run === undefined ? idle : 'running';
  return { entry: job, state, progress, error, restingSinceMs: rest.sinceMs, attended: callers.size > 0 };
}
