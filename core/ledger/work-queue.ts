/**
 * Lets one task at a time use the EVM and the ledger's state.
 * A task is either work on a block or a read-only contract call. Work on a block has priority, so it waits for at most one call.
 */

export class WorkQueue {
  readonly #blocks: (() => Promise<void>)[] = [];
  readonly #calls: (() => Promise<void>)[] = [];
  #running = false;

  /** The number of queued calls that have not started. */
  get waitingCalls(): number {
    return this.#calls.length;
  }

  /** Queues a task that builds, verifies or commits a block. The task runs before all waiting calls. */
  block<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#take(this.#blocks, work);
  }

  /** Queues a read-only call. The call runs after all waiting tasks. */
  call<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#take(this.#calls, work);
  }

  #take<Result>(queue: (() => Promise<void>)[], work: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      queue.push(() => work().then(resolve, reject));
      if (!this.#running) void this.#runAll();
    });
  }

  async #runAll(): Promise<void> {
    this.#running = true;
    for (let next = this.#next(); next !== undefined; next = this.#next()) await next();
    this.#running = false;
  }

  #next(): (() => Promise<void>) | undefined {
    return this.#blocks.shift() ?? this.#calls.shift();
  }
}
