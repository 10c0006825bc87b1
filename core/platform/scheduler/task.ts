/**
 * A task is one piece of recurring background work, which a `Scheduler` owns. It runs when its timer fires or when `wake` is called, is
 * retried with a growing delay after a failure, and reports lasting failures to the log or the user.
 * Invariants: a task has only one run at a time. Every call of `wake` is followed by a run that begins after that call.
 */
import { isAppError, isCancelled } from '../../base/app-error.ts';
import type { Clock, Timers } from '../../base/ports.ts';
import { type LocalizedText, listed, sentenceOf } from '../../base/sentence.ts';
import { createQueue, type TaskQueue } from '../../base/task-queue.ts';
import { viewOfError } from '../hosting/link.ts';
import type { AboutView, ErrorView, Topic } from '../operations/shapes.ts';
import { retryAfterMs } from '../system/polling.ts';
import { retryDelayMs, SLOW_RETRY_MS, shouldNotify } from './retry-policy.ts';

export const RECHECK_MS = 5000;

/**
 * The delay in milliseconds before the next run, or null to wait for `wake`. A run returns `recheck` if the thing that it waits for may not
 * have happened yet. That delay starts at 5 seconds after each wake, and doubles with every run up to 10 minutes.
 */
export type NextRun = number | 'recheck' | null;

/** Something that the user should know at once. The app shows it as a system notification. */
export interface Notice {
  readonly about: AboutView;
  readonly title: LocalizedText;
  readonly body: LocalizedText;
  /** Even a locked app, which shows no names, says that this is a machine's alarm. */
  readonly isAlarm?: true;
}

export interface TaskOptions {
  readonly name: string;
  readonly run: (signal: AbortSignal) => Promise<NextRun>;
  /** The views that show the task's error. If this is absent, the error goes to the log. */
  readonly topics?: readonly Topic[];
  /** The notification to send if failures persist. The errors of such a task also go to the log. */
  readonly notice?: Omit<Notice, 'body'>;
  /** Replaces the usual logging and notification. It receives each error, unless the previous run failed with the same code. */
  readonly onFailure?: (error: unknown) => void;
  /** Limits how many tasks run at a time. */
  readonly pool?: TaskQueue;
  /** Replaces the usual pause after a failure. */
  readonly retryMs?: () => number | null;
  /** If true, the program shuts down without waiting for this task's current run. */
  readonly isInterruptible?: boolean;
}

export interface TaskPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Aborts when the program stops. No background run begins afterwards. */
  readonly closing: AbortSignal;
  readonly changed: (...topics: Topic[]) => void;
  readonly notify: (notice: Notice) => void;
  readonly onFault: (error: unknown) => void;
}

interface Supervisor {
  launch(run: () => Promise<void>): void;
  remove(): void;
}

export interface TaskStatus {
  readonly name: string;
  readonly state: 'running' | 'waiting' | 'blocked' | 'paused';
  /** Null if no run has succeeded since the program started. */
  readonly lastSuccessMs: number | null;
  readonly blockingError: ErrorView | null;
  readonly nextRunMs: number | null;
}

export class Task {
  readonly options: TaskOptions;
  /** Every run holds this mutex, so callers can use it to do work between two runs. */
  readonly mutex = createQueue();
  /** Set from a failed run until the next success. */
  failure: { readonly error: ErrorView; readonly failures: number; readonly sinceMs: number } | undefined;
  readonly #ports: TaskPorts;
  readonly #supervisor: Supervisor;
  #phase: 'paused' | 'active' | 'stopped' = 'paused';
  #isDue = false;
  #isLaunched = false;
  #isRunning = false;
  #timer: { readonly setAtMs: number; readonly dueMs: number; readonly cancel: () => void } | undefined;
  #recheckMs = RECHECK_MS;
  #lastSuccessMs: number | null = null;
  /** Counts only the failures that may lead to a notification. */
  #reported = 0;
  readonly #notifiedCodes = new Set<string>();

  constructor(options: TaskOptions, ports: TaskPorts, supervisor: Supervisor) {
    this.options = options;
    this.#ports = ports;
    this.#supervisor = supervisor;
  }

  get isActive(): boolean {
    return this.#phase === 'active';
  }

  /** Whether the task needs a run that has not begun. */
  get isDue(): boolean {
    return this.#isDue;
  }

  /** Why the last run failed. */
  get blockingError(): ErrorView | null {
    return this.failure?.error ?? null;
  }

  /** The number of runs that have failed in a row. */
  get failures(): number {
    return this.failure?.failures ?? 0;
  }

  get status(): TaskStatus {
    const idleState = this.failure === undefined ? 'waiting' : 'blocked';
    return {
      name: this.options.name,
      state: this.#isRunning || this.#isLaunched ? 'running' : this.isActive ? idleState : 'paused',
      lastSuccessMs: this.#lastSuccessMs,
      blockingError: this.blockingError,
      nextRunMs: this.#timer?.dueMs ?? null,
    };
  }

  start(withinMs = 0): this {
    this.resume();
    this.wake(withinMs);
    return this;
  }

  /** Requests a run within `withinMs`. A run that is already scheduled earlier is not postponed. A paused task runs when it is resumed. */
  wake(withinMs = 0): void {
    this.#recheckMs = RECHECK_MS;
    if (withinMs === 0) this.#becomeDue();
    else this.#setTimer(withinMs);
  }

  /** Prevents further runs until `resume` is called. A run in progress finishes normally. */
  pause(): void {
    if (this.#phase === 'active') this.#phase = 'paused';
  }

  resume(): void {
    if (this.#phase === 'paused') this.#phase = 'active';
    this.#launch();
  }

  /** Ends the task for good. Resolves when its last run has ended. */
  stop(): Promise<void> {
    this.#phase = 'stopped';
    this.#clearTimer();
    this.#supervisor.remove();
    return this.mutex.idle();
  }

  /** Clears the recorded failures, for example because the user has changed a setting. */
  reset(): void {
    this.failure = undefined;
    this.#reported = 0;
    this.#notifiedCodes.clear();
  }

  /** Makes `run` the next run, even if the task is paused or its pool is full. The caller gets its error. */
  runNow(run: TaskOptions['run']): Promise<void> {
    return this.mutex(() => this.#attempt(run));
  }

  /**
   * Runs the task if it is due according to the clock. Timers do not notice when the computer sleeps or its clock is set.
   * If the clock went back, the task counts as due.
   */
  checkClock(): void {
    const nowMs = this.#ports.clock.nowMs();
    if (this.#timer !== undefined && (nowMs < this.#timer.setAtMs || nowMs >= this.#timer.dueMs)) this.#becomeDue();
  }

  #becomeDue(): void {
    this.#clearTimer();
    this.#isDue = true;
    this.#launch();
  }

  #launch(): void {
    const mayRun = () => this.#isDue && this.isActive && !this.#ports.closing.aborted;
    if (this.#isLaunched || !mayRun()) return;
    this.#isLaunched = true;
    const run = () =>
      this.mutex(async () => {
        const earlierCode = this.blockingError?.code;
        if (mayRun()) await this.#attempt(this.options.run).catch((error: unknown) => this.#report(error, earlierCode));
      });
    this.#supervisor.launch(() =>
      (this.options.pool?.(run) ?? run()).finally(() => {
        this.#isLaunched = false;
        this.#launch();
      }),
    );
  }

  async #attempt(run: TaskOptions['run']): Promise<void> {
    const { clock, closing, changed } = this.#ports;
    const { retryMs, onFailure, topics = [] } = this.options;
    const earlierCode = this.blockingError?.code;
    this.#clearTimer();
    this.#isDue = false;
    this.#isRunning = true;
    try {
      const next = await run(closing);
      this.#lastSuccessMs = clock.nowMs();
      this.reset();
      this.#setTimer(next === 'recheck' ? this.#recheckMs : next);
      if (!this.#isDue) this.#recheckMs = Math.min(2 * this.#recheckMs, SLOW_RETRY_MS);
    } catch (error) {
      this.failure = { error: viewOfError(error), failures: this.failures + 1, sinceMs: this.failure?.sinceMs ?? clock.nowMs() };
      if (this.failure.error.code !== earlierCode && !closing.aborted) onFailure?.(error);
      const delayMs = retryMs === undefined ? retryDelayMs(this.failures) : retryMs();
      this.#setTimer(delayMs === null ? null : Math.max(delayMs, retryAfterMs(error)));
      throw error;
    } finally {
      this.#isRunning = false;
      if (this.blockingError?.code !== earlierCode && topics.length > 0 && !closing.aborted) changed(...topics);
    }
  }

  #report(error: unknown, earlierCode: string | undefined): void {
    const { closing, notify, onFault } = this.#ports;
    const { notice, topics } = this.options;
    // Do not report errors during shutdown, because the shutdown itself can make a run fail.
    // The program repeats that run at its next start.
    if (closing.aborted || this.failure === undefined || this.options.onFailure) return;
    const { code, what, remedy } = this.failure.error;
    // Do not report that the blockchain is unreachable, because working offline is normal, and every screen already shows that state.
    if (code === 'CHAIN_UNREACHABLE') return;
    const isOnlyShown = isAppError(error) && topics !== undefined && notice === undefined;
    if (code !== earlierCode && !isOnlyShown && !isCancelled(error)) onFault(error);
    if (notice === undefined || !shouldNotify(error, ++this.#reported) || this.#notifiedCodes.has(code)) return;
    this.#notifiedCodes.add(code);
    notify({ ...notice, body: listed([sentenceOf(what), sentenceOf(remedy)], ' ') });
  }

  #setTimer(ms: number | null): void {
    const { clock, timers, closing } = this.#ports;
    if (ms === null || this.#phase === 'stopped' || closing.aborted) return;
    const setAtMs = clock.nowMs();
    if (this.#timer !== undefined && this.#timer.dueMs <= setAtMs + ms) return;
    this.#clearTimer();
    this.#timer = { setAtMs, dueMs: setAtMs + ms, cancel: timers.after(ms, () => this.#becomeDue()) };
  }

  #clearTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
