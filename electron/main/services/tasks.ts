/**
 * Tracks running, waiting and recent tasks. The window lists them in a side panel, the tasks drawer.
 * A task is either a slow call from a window, or background work in a vault, the process that holds a profile's keys.
 */

import { randomBytes } from 'node:crypto';
import { z } from 'zod';
import { cancelled } from '../../../core/base/app-error.ts';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import { type AboutView, type ProgressView, progressView, type TaskView, taskView } from '../../../core/platform/operations/shapes.ts';
import { type ChannelName, contract } from '../../ipc-contract.ts';

/** If there are more tasks than this, the oldest finished tasks are dropped. */
const tasksMax = 200;
/** The maximum number of background tasks that are shown for one vault. */
const workMax = 200;

/** A background task as a vault reports it. */
const workRecord = taskView.omit({ startedAtMs: true, endedAtMs: true }).extend({
  startedAtMs: z.int().optional(),
  endedAtMs: z.int().nullable().optional(),
});

const queuedResult = z.object({ isQueued: z.literal(true) });

export interface TaskListener {
  changed(): void;
  progress(id: string, progress: ProgressView): void;
}

export interface TaskRun {
  readonly id: string;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: unknown) => void;
}

interface Task {
  view: TaskView;
  /** The service id of the vault that runs the task, or null if the main process runs the task. */
  readonly vault: string | null;
  readonly cancel: () => void;
}

/** Returns a random id for use on this machine only. */
export function newLocalId(): string {
  return randomBytes(10).toString('hex');
}

export class Tasks {
  readonly #listener: TaskListener;
  readonly #nowMs: () => number;
  readonly #tasks = new Map<string, Task>();

  constructor(listener: TaskListener, nowMs: () => number = Date.now) {
    this.#listener = listener;
    this.#nowMs = nowMs;
  }

  /** Lists the tasks, newest first. */
  views(): TaskView[] {
    return [...this.#tasks.values()]
      .map(({ view }) => view)
      .sort((one, other) => other.startedAtMs - one.startedAtMs)
      .slice(0, 500);
  }

  /** Runs `work` as a task, and passes its result or error to the caller. */
  async run<Result>(
    about: { readonly kind: string; readonly subject: string; readonly about: AboutView | null; readonly cancellable: boolean },
    work: (run: TaskRun) => Promise<Result>,
  ): Promise<Result> {
    const id = newLocalId();
    const controller = new AbortController();
    const initialView: TaskView = {
      id,
      ...about,
      state: 'running',
      progress: null,
      error: null,
      startedAtMs: this.#nowMs(),
      endedAtMs: null,
    };
    const task: Task = { view: initialView, vault: null, cancel: () => controller.abort(cancelled()) };
    this.#tasks.set(id, task);
    this.#forgetOldest();
    this.#listener.changed();
    const end = (state: TaskView['state'], error: TaskView['error']) => {
      task.view = { ...task.view, state, error, cancellable: false, endedAtMs: this.#nowMs() };
      this.#listener.changed();
    };
    const onProgress = (value: unknown) => {
      const progress = progressView.safeParse(value).data;
      if (progress === undefined || task.view.endedAtMs !== null) return;
      const isNewStep = task.view.progress?.step !== progress.step;
      task.view = { ...task.view, progress };
      this.#listener.progress(id, progress);
      if (isNewStep) this.#listener.changed();
    };
    try {
      const result = await work({ id, signal: controller.signal, onProgress });
      // If the work was only queued for later, drop the task instead of showing it as done. The window shows the queue entry instead.
      if (queuedResult.safeParse(result).success) this.#tasks.delete(id);
      end('done', null);
      return result;
    } catch (error) {
      const view = viewOfError(error);
      // With `AUTHORITIES_WAITING`, the action is a proposal that the network's other operators must still approve.
      if (view.code === 'CANCELLED') end('cancelled', null);
      else if (view.code === 'AUTHORITIES_WAITING') end('proposed', null);
      else end('failed', view);
      throw error;
    }
  }

  /** Cancels a task. Does nothing if the task is finished or unknown. */
  cancel(id: string): void {
    const task = this.#tasks.get(id);
    if (task?.view.cancellable) task.cancel();
  }

  /**
   * Records the background tasks that a vault reports. The callback `cancel` stops one of these tasks.
   * Ignores a report if it is malformed, or if its task belongs to another vault.
   */
  noteWork(vault: string, value: unknown, cancel: (id: string) => void): void {
    const records = (Array.isArray(value) ? value.slice(0, workMax) : [value]).flatMap((record) => workRecord.safeParse(record).data ?? []);
    for (const record of records) {
      const { id } = record;
      const task = this.#tasks.get(id);
      if (task !== undefined && task.vault !== vault) continue;
      const known = task?.view;
      const hasEnded = record.state !== 'running' && record.state !== 'waiting-for-network';
      const view: TaskView = {
        ...record,
        startedAtMs: record.startedAtMs ?? known?.startedAtMs ?? this.#nowMs(),
        endedAtMs: hasEnded ? (record.endedAtMs ?? known?.endedAtMs ?? this.#nowMs()) : null,
      };
      this.#tasks.set(id, { view, vault, cancel: () => cancel(id) });
      if (view.progress !== null && !hasEnded) this.#listener.progress(id, view.progress);
    }
    this.#forgetOldest();
    if (records.length > 0) this.#listener.changed();
  }

  /**
   * Cancels the tasks that the main process runs itself. The app calls this method when it locks, because some of these tasks use a process
   * that holds a key. A backup is one example.
   * A vault's tasks are not cancelled. They stop when the vault stops, and resume when it starts again.
   */
  cancelOfMain(): void {
    const runsInMain = (kind: string) => Object.hasOwn(contract, kind) && contract[kind as ChannelName].runsIn === 'main';
    for (const [id, { view, vault }] of this.#tasks) if (vault === null && runsInMain(view.kind)) this.cancel(id);
  }

  /** Drops a vault's unfinished tasks after the vault's process exits. The restarted vault reports these tasks again. */
  forgetWork(vault: string): void {
    for (const [id, task] of this.#tasks) if (task.vault === vault && task.view.endedAtMs === null) this.#tasks.delete(id);
    this.#listener.changed();
  }

  /** Called when the app locks. Drops all finished tasks, and also the vaults' unfinished tasks. */
  forgetEnded(): void {
    for (const [id, { view, vault }] of this.#tasks) if (view.endedAtMs !== null || vault !== null) this.#tasks.delete(id);
    this.#listener.changed();
  }

  #forgetOldest(): void {
    const ended = [...this.#tasks.values()].filter(({ view }) => view.endedAtMs !== null);
    ended.sort((one, other) => (one.view.endedAtMs as number) - (other.view.endedAtMs as number));
    for (const { view } of ended.slice(0, Math.max(0, this.#tasks.size - tasksMax))) this.#tasks.delete(view.id);
  }
}
