/**
 * The agenda holds a member's unfinished work on datasets, requests, offers and purchases. Its jobs survive a restart or an outage.
 * A run is one attempt to advance a job. Invariants: a job has at most one run at a time, and only decisions of the user reach a run.
 * A standing rule buys only while it attends the job. That permission is never stored, so a job that resumes buys nothing.
 */
import { type AppError, isAppError } from '../../../base/app-error.ts';
import { takeTurns } from '../../../base/in-turn.ts';
import type { Clock } from '../../../base/ports.ts';
import type { Documents } from '../../../sharing/documents.ts';
import type { BuyingRule } from '../../../sharing/trade/purchase-workflow.ts';
import type { Caller, Progress } from '../progress.ts';
import { isCancelled, isDue, type JobState, type Outcome, type Rest, type RunEnd, verdictOf } from './schedule.ts';
import { type Job, type JobName, jobDocument, loadJobs, saveJob, splitJobList } from './stored-jobs.ts';

/** The number of background runs of one kind. Each kind has its own limit, so that long proofs cannot delay a trade. */
const RUNS_MAX = 4;
/** The pause before a failed job runs again, if money is locked in its trade. */
const LOCKED_RETRY_MS = 10 * 60_000;
const undecided: Job['decided'] = { accept: false, confirm: false };

export interface JobView {
  readonly entry: Job;
  readonly state: JobState;
  /** Null until the current run reports progress. */
  readonly progress: Progress | null;
  /** The error that made the job fail or wait for the network, or null. */
  readonly error: unknown;
  /** Whether a caller waits for the job. */
  readonly attended: boolean;
}

/** A caller. An order or a subscription brings the rule by which it buys. */
export type Attendant = Caller & { readonly rule?: BuyingRule | undefined };

export interface AgendaPorts {
  readonly documents: Documents;
  readonly clock: Clock;
  /** Advances a job as far as possible. */
  readonly run: (job: Job, caller: Attendant) => Promise<Outcome>;
  /** Whether the job must come to its end, because money is locked in its trade or because it is a deletion. */
  readonly isUnderWay: (name: JobName) => Promise<boolean>;
  /** `view` is null if the job was removed. */
  readonly onChange: (name: JobName, view: JobView | null) => void;
  readonly onUnreadable: (error: AppError) => void;
  /** Receives the errors that no caller gets. */
  readonly onFault: (error: unknown) => void;
}

interface Item {
  job: Job;
  /** The job as it is on the disk, in JSON. */
  stored: string | undefined;
  rest: Rest;
  progress: Progress | null;
  error: unknown;
  tries: number;
  /** Whether the job needs a new run, even if one is active. */
  isWanted: boolean;
  run: { readonly controller: AbortController; readonly ended: Promise<RunEnd> } | undefined;
  readonly callers: Set<Caller>;
}

export class Agenda {
  readonly #ports: AgendaPorts;
  readonly #items = new Map<string, Item>();
  readonly #expected = new Set<string>();
  readonly #storing = takeTurns();
  #phase: 'open' | 'begun' | 'closed' = 'open';

  private constructor(ports: AgendaPorts) {
    this.#ports = ports;
  }

  /** Loads the stored jobs. Before {@link begin}, a job runs only while a caller attends it. */
  static async open(ports: AgendaPorts): Promise<Agenda> {
    const agenda = new Agenda(ports);
    for (const job of await loadJobs(ports.documents, ports.onUnreadable))
      agenda.#items.set(jobDocument(job), { ...newItem(job), stored: JSON.stringify(job) });
    return agenda;
  }

  /** Resumes all jobs that are not paused. */
  begin(): void {
    this.#phase = 'begun';
    for (const item of this.#items.values()) item.isWanted = true;
    this.#startWanted();
  }

  /** Whether any job can go on without the user. A deletion that waits for the storage nodes does not count, because that takes weeks. */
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
    const item = this.#items.get(jobDocument(name));
    return item && viewOf(item);
  }

  views(): JobView[] {
    return [...this.#items.values()].map(viewOf);
  }

  /** Adds or resumes a job, and runs it in the background. */
  async add(name: JobName): Promise<void> {
    const item = this.#put(name, (decided) => decided);
    await this.#store(item);
    item.isWanted = true;
    this.#startWanted();
  }

  /** Adds the jobs that are not on the agenda. They are not stored, because the caller finds them again after a restart. */
  takeUp(names: readonly JobName[]): void {
    for (const name of names) if (!this.#items.has(jobDocument(name))) this.#put(name, () => undecided).isWanted = true;
    this.#startWanted();
  }

  /**
   * Runs a job at once, and returns when it is done or waits for another party. Throws the run's error, or the reason for cancelling.
   * A window does not get network errors, because the job waits for the network. Its decisions are added to the earlier ones.
   * A command gets all errors, and its decisions replace the earlier ones.
   */
  async attend(name: JobName, caller: Attendant, decided: Partial<Job['decided']> = {}): Promise<void> {
    const { signal, isCommand = false } = caller;
    signal.throwIfAborted();
    const item = this.#put(name, (earlier) => {
      const { accept, confirm } = isCommand ? undecided : earlier;
      return { ...decided, accept: accept || decided.accept === true, confirm: confirm || decided.confirm === true };
    });
    item.callers.add(caller);
    let isRunning = false;
    const cancel = () => {
      // The active run may belong to another caller.
      if (isRunning || item.callers.size === 1) item.run?.controller.abort(cancelled());
    };
    signal.addEventListener('abort', cancel, { once: true });
    let end: RunEnd;
    try {
      // A command that runs alone is cancelled by ending its process. So its job is on the disk only after the run.
      await this.#store(item, !isCommand || this.#phase === 'begun');
      // An active run may have read the chain too early, or may lack a decision.
      while (item.run !== undefined) await item.run.ended;
      if (signal.aborted || item.job.paused) throw cancelled();
      isRunning = true;
      end = await this.#start(item, caller.rule);
    } catch (error) {
      end = { kind: 'error', error };
    }
    signal.removeEventListener('abort', cancel);
    await this.#leave(item, end, caller).catch(this.#ports.onFault);
    if (end.kind === 'error' && (isCommand || verdictOf(end, 0).state !== 'waiting-for-network')) throw end.error;
  }

  /** Stops working on a job until the user resumes it. */
  async pause(name: JobName): Promise<void> {
    const item = this.#items.get(jobDocument(name));
    if (item === undefined) return;
    item.job = { ...item.job, paused: true };
    await this.#store(item);
    const { run } = item;
    run?.controller.abort(cancelled());
    await run?.ended;
    this.#tell(item);
  }

  async remove(name: JobName): Promise<void> {
    await this.pause(name);
    const item = this.#items.get(jobDocument(name));
    if (item !== undefined) await this.#drop(item);
  }

  /** Runs a job that waits for another party, because an event on the chain concerns the job. */
  wake(name: JobName): void {
    const item = this.#items.get(jobDocument(name));
    if (item === undefined || (item.run === undefined && item.rest.state !== 'waiting-for-other')) return;
    item.isWanted = true;
    this.#startWanted();
  }

  /** Runs the jobs whose deadline or pause has passed. `seconds` is the chain's time. */
  tick({ seconds, isBackOnline }: { readonly seconds: number; readonly isBackOnline: boolean }): void {
    const now = { ms: this.#ports.clock.nowMs(), seconds, isBackOnline };
    for (const item of this.#items.values()) if (item.run === undefined && isDue(item.rest, now)) item.isWanted = true;
    this.#startWanted();
  }

  /** Stops all runs. Their jobs are not paused, so they resume at the next start. */
  async close(): Promise<void> {
    this.#phase = 'closed';
    const runs = [...this.#items.values()].flatMap(({ run }) => run ?? []);
    for (const { controller } of runs) controller.abort(cancelled());
    await Promise.all(runs.map(({ ended }) => ended));
    await this.#storing.idle();
  }

  #put({ kind, id }: JobName, decide: (earlier: Job['decided']) => Job['decided']): Item {
    const key = jobDocument({ kind, id });
    const item = this.#items.get(key) ?? newItem({ kind, id, paused: false, decided: undecided, sinceMs: this.#ports.clock.nowMs() });
    item.job = { ...item.job, paused: false, decided: decide(item.job.decided) };
    item.tries = 0;
    this.#items.set(key, item);
    return item;
  }

  /** Decides what stays of a job when its caller leaves. */
  async #leave(item: Item, end: RunEnd, caller: Caller): Promise<void> {
    const { state } = verdictOf(end, 0);
    // A script that sees its purchase fail may buy elsewhere. So even a network error ends a command's decision to buy.
    const hasFailed = state === 'failed' || state === 'paused' || (state === 'waiting-for-network' && item.job.decided.accept);
    const isGivenUp = caller.isCommand === true && this.#phase !== 'closed' && hasFailed;
    // A trade with locked money must come to its end, even if the command was refused or cancelled.
    const isDropped = state === 'gone' || (isGivenUp && !(await this.#isLocked(item)));
    item.callers.delete(caller);
    if (this.#phase === 'closed' || item.callers.size > 0 || this.#items.get(jobDocument(item.job)) !== item) return;
    if (isDropped) return this.#drop(item);
    if (isGivenUp) item.job = { ...item.job, decided: undecided };
    if (state === 'paused' && isGivenUp) item.isWanted = true;
    else if (state === 'paused') item.job = { ...item.job, paused: true };
    this.#tell(item);
    await this.#store(item);
    this.#startWanted();
  }

  #startWanted(): void {
    if (this.#phase !== 'begun') return;
    const runs = { dataset: 0, requirement: 0, offer: 0, purchase: 0, deletion: 0 };
    const unattended = [...this.#items.values()].filter(({ callers }) => callers.size === 0);
    for (const { job, run } of unattended) if (run !== undefined) runs[job.kind]++;
    for (const item of unattended)
      if (item.isWanted && !item.job.paused && item.run === undefined && runs[item.job.kind]++ < RUNS_MAX) void this.#start(item);
  }

  #start(item: Item, rule?: BuyingRule): Promise<RunEnd> {
    const controller = new AbortController();
    if (this.#phase === 'closed') controller.abort(cancelled());
    const { job } = item;
    const onProgress = (progress: Progress) => {
      item.progress = { ...progress, job: job.kind };
      for (const caller of item.callers) caller.onProgress(item.progress);
      this.#tell(item);
    };
    const isCommand = [...item.callers].some((caller) => caller.isCommand);
    const work = async (): Promise<RunEnd> => {
      try {
        controller.signal.throwIfAborted();
        return await this.#ports.run(job, { signal: controller.signal, onProgress, isCommand, rule });
      } catch (error) {
        if (!isAppError(error) && !isCancelled(error) && !isCommand) this.#ports.onFault(error);
        return { kind: 'error', error };
      }
    };
    item.isWanted = false;
    item.run = { controller, ended: work().then((end) => this.#settle(item, job, end)) };
    return item.run.ended;
  }

  async #settle(item: Item, ran: Job, end: RunEnd): Promise<RunEnd> {
    const { state, againMs } = verdictOf(end, item.tries);
    const dueAt = 'dueAt' in end ? end.dueAt : null;
    item.run = undefined;
    item.rest = { state: state === 'gone' ? 'waiting-for-other' : state, sinceMs: this.#ports.clock.nowMs(), againMs, dueAt };
    item.tries = end.kind === 'error' ? item.tries + 1 : 0;
    item.error = end.kind === 'error' && !isCancelled(end.error) ? end.error : null;
    item.progress = null;
    if (this.#phase === 'closed') return end;
    if (state === 'failed' && againMs === null) void this.#retryIfLocked(item);
    // A refusal ends the decision to buy. Otherwise a restart could buy an offer that has changed since.
    if (state === 'failed' && againMs === null && item.job === ran) item.job = { ...ran, decided: { ...ran.decided, accept: false } };
    if (item.callers.size > 0) return end;
    const isGone = state === 'gone' && !item.isWanted;
    if (!isGone) this.#tell(item);
    // A failed write is harmless for a finished job. After a restart, the job finds nothing left to do.
    await (isGone ? this.#drop(item) : this.#store(item, item.stored !== undefined)).catch(this.#ports.onFault);
    this.#startWanted();
    return end;
  }

  /** Without another run, nothing would end the trade after its deadline and bring the money back. */
  async #retryIfLocked(item: Item): Promise<void> {
    const { rest } = item;
    if ((await this.#isLocked(item)) && item.rest === rest) item.rest = { ...rest, againMs: LOCKED_RETRY_MS };
  }

  /** In doubt, money counts as locked. */
  #isLocked({ job }: Item): Promise<boolean> {
    return this.#ports.isUnderWay(job).catch(() => true);
  }

  async #drop(item: Item): Promise<void> {
    this.#items.delete(jobDocument(item.job));
    this.#ports.onChange(item.job, null);
    await this.#store(item, false);
  }

  /** Writes a job to the disk, or erases it there. Does nothing if the disk has that state already. */
  async #store(item: Item, isKept = true): Promise<void> {
    const { documents } = this.#ports;
    const { job } = item;
    const text = isKept ? JSON.stringify(job) : undefined;
    await this.#storing(async () => {
      if (text === item.stored) return;
      await splitJobList(documents);
      await (isKept ? saveJob(documents, job) : documents.remove(jobDocument(job)));
      item.stored = text;
    });
  }

  #tell(item: Item): void {
    if (this.#items.get(jobDocument(item.job)) === item) this.#ports.onChange(item.job, viewOf(item));
  }
}

function cancelled(): DOMException {
  return new DOMException('cancelled', 'AbortError');
}

function newItem(job: Job): Item {
  const rest = { state: 'waiting-for-other', sinceMs: 0, againMs: null, dueAt: null } as const;
  return { job, stored: undefined, rest, progress: null, error: null, tries: 0, isWanted: false, run: undefined, callers: new Set() };
}

function viewOf({ job, rest, run, isWanted, progress, error, callers }: Item): JobView {
  const idle = job.paused ? 'paused' : isWanted ? 'running' : rest.state;
  return { entry: job, state: run === undefined ? idle : 'running', progress, error, attended: callers.size > 0 };
}
