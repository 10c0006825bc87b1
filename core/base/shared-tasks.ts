/**
 * Deduplicates concurrent work: callers that ask for the same key share one running task.
 * Each caller can cancel on its own, and the task is aborted only when all callers have cancelled.
 */

type Work<Result> = (signal: AbortSignal) => Promise<Result>;

/**
 * Joins the task that is running for `key` in `scope`, or starts `work`. A scope is any object that the callers share, such as an open
 * home. All callers get the task's result or its error, and neither is cached after the task has ended.
 * If a caller cancels, its promise rejects at once with `signal.reason`, and the task continues for the others.
 * If the last caller cancels, it aborts the task and waits for it to end, so no task outlives its callers.
 */
export type SharedTasks<Result> = (scope: object, key: string, signal: AbortSignal | undefined, work: Work<Result>) => Promise<Result>;

interface Task<Result> {
  readonly controller: AbortController;
  readonly result: Promise<Result>;
  callers: number;
}

export function createSharedTasks<Result>(): SharedTasks<Result> {
  const scopes = new WeakMap<object, Map<string, Task<Result>>>();
  return async (scope, key, signal, work) => {
    signal?.throwIfAborted();
    const tasks = scopes.getOrInsertComputed(scope, () => new Map<string, Task<Result>>());
    const running = tasks.get(key);
    return join(running === undefined || running.controller.signal.aborted ? start(tasks, key, work) : running, signal);
  };
}

/** Starts a new task. If a cancelled task with the same key is still running, the new work waits until that task has ended. */
function start<Result>(tasks: Map<string, Task<Result>>, key: string, work: Work<Result>): Task<Result> {
  const controller = new AbortController();
  const result = Promise.allSettled([tasks.get(key)?.result])
    .then(() => {
      controller.signal.throwIfAborted();
      return work(controller.signal);
    })
    .finally(() => {
      if (tasks.get(key) === task) tasks.delete(key);
    });
  const task: Task<Result> = { controller, result, callers: 0 };
  tasks.set(key, task);
  return task;
}

async function join<Result>(task: Task<Result>, signal: AbortSignal | undefined): Promise<Result> {
  const left = Promise.withResolvers<never>();
  const leave = () => {
    if (--task.callers > 0) left.reject(signal?.reason);
    else task.controller.abort(signal?.reason);
  };
  task.callers++;
  signal?.addEventListener('abort', leave, { once: true });
  return Promise.race([task.result, left.promise]).finally(() => signal?.removeEventListener('abort', leave));
}
