/**
 * Helpers that limit how many asynchronous steps run at once: a queue that also serves as a mutex, a mutex for each key, and a `map` with
 * limited concurrency.
 */

/**
 * Queues a step, and resolves to its result. A step that fails rejects only its own promise, and the queue continues with the next step.
 * If `signal` aborts while the step waits, the step never begins, and its promise rejects at once with `signal.reason`.
 */
export interface TaskQueue {
  <Result>(step: () => Promise<Result>, signal?: AbortSignal): Promise<Result>;
  /** Resolves when all steps that are in the queue now have ended. Never rejects. */
  idle(): Promise<void>;
}

/** Creates an empty queue. Steps begin in the order of their arrival, at most `atOnce` at a time. By default, it is a mutex. */
export function createQueue(atOnce = 1): TaskQueue {
  const waiting = new Set<() => void>();
  const unfinished = new Set<Promise<void>>();
  let running = 0;
  const beginNext = () => {
    const [next] = waiting;
    if (next === undefined || running >= atOnce) return;
    waiting.delete(next);
    running++;
    next();
  };
  const enqueue = <Result>(step: () => Promise<Result>, signal?: AbortSignal): Promise<Result> => {
    const turn = Promise.withResolvers<void>();
    let hasLeft = false;
    const leave = () => {
      if (!waiting.delete(turn.resolve)) return;
      hasLeft = true;
      turn.reject(signal?.reason);
    };
    const result = turn.promise.then(step);
    const end = () => {
      signal?.removeEventListener('abort', leave);
      unfinished.delete(ended);
      if (!hasLeft) running--;
      beginNext();
    };
    const ended = result.then(end, end);
    unfinished.add(ended);
    waiting.add(turn.resolve);
    if (signal?.aborted) leave();
    signal?.addEventListener('abort', leave);
    beginNext();
    return result;
  };
  return Object.assign(enqueue, { idle: async () => void (await Promise.all(unfinished)) });
}

/** Creates one queue for each key. Steps with different keys run side by side. An empty queue takes no memory. */
export function createKeyedQueue<Key>(): <Result>(key: Key, step: () => Promise<Result>, signal?: AbortSignal) => Promise<Result> {
  const queues = new Map<Key, { readonly mutex: TaskQueue; steps: number }>();
  return (key, step, signal) => {
    const queue = queues.getOrInsertComputed(key, () => ({ mutex: createQueue(), steps: 0 }));
    queue.steps++;
    return queue.mutex(step, signal).finally(() => {
      if (--queue.steps === 0) queues.delete(key);
    });
  };
}

/** Applies `step` to all items, at most `atOnce` at a time, and keeps their order. After a failure no further step begins. */
export async function mapConcurrently<Item, Result>(
  items: Iterable<Item>,
  atOnce: number,
  step: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const left = [...items].entries();
  const results: Result[] = [];
  let hasFailed = false;
  const work = async () => {
    try {
      for (const [index, item] of left) if (!hasFailed) results[index] = await step(item);
    } catch (error) {
      hasFailed = true;
      throw error;
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return results;
}
