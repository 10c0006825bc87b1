/** Runs all background work of a program, and knows how each task is doing (docs/spec/background-work.md). */
import { AsyncLocalStorage } from 'node:async_hooks';
import { transientErrors } from '../../sharing/service-ports.ts';
import { Task, type TaskOptions, type TaskPorts, type TaskStatus } from './task.ts';

export class Scheduler {
  readonly #ports: TaskPorts;
  protected readonly tasks = new Set<Task>();
  readonly #runs = new Set<Promise<void>>();
  /** A task that a query wakes must not inherit that query's permission to read an old index. */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();

  constructor(ports: TaskPorts) {
    this.#ports = ports;
  }

  /** The new task is paused until it is started. */
  add(options: TaskOptions): Task {
    const task: Task = new Task(options, this.#ports, {
      launch: (run) => {
        const ended = this.#inOwnContext(run)
          .catch(this.#ports.onFault)
          .finally(() => this.#runs.delete(ended));
        this.#runs.add(ended);
      },
      remove: () => this.tasks.delete(task),
    });
    this.tasks.add(task);
    return task;
  }

  statuses(): TaskStatus[] {
    return [...this.tasks].map(({ status }) => status);
  }

  /** Runs the tasks whose pause is over by the clock. */
  checkClock(): void {
    for (const task of this.tasks) task.checkClock();
  }

  /** Retries the tasks that wait for the network. */
  retryTransient(): void {
    for (const task of this.tasks) if (task.blockingError && transientErrors.includes(task.blockingError.code)) task.wake();
  }

  /** Resolves when nothing runs in the background. */
  async idle(): Promise<void> {
    while (this.runs().length > 0) await Promise.all(this.runs());
  }

  protected runs(): Promise<void>[] {
    return [...this.#runs];
  }

  /** Stops all tasks. Resolves when the home may be closed. */
  async close(): Promise<void> {
    const stop = async (task: Task) => {
      const stopped = task.stop();
      if (!task.options.isInterruptible) await stopped;
    };
    await Promise.all([...this.tasks].map(stop));
  }
}
