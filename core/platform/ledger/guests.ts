/**
 * Limits the processor time that guests may use. A guest is a JSON-RPC client on another machine.
 * Guests are grouped by IP network (an IPv4 address or an IPv6 /64).
 * Requests from one IP network run one at a time and share a time budget.
 * An IP network that exceeds its budget has to wait, but other IP networks are not delayed.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { createQueue } from '../../base/task-queue.ts';
import { TokenBucket } from '../../base/token-bucket.ts';
import type { RpcGuest } from '../../ledger/json-rpc.ts';

/** The processor time that one IP network may use, in milliseconds: `burst` at once, and `perSecond` in each second on average. */
const rate = { burst: 2_000, perSecond: 200 };
/** `waitingMax` limits the queued requests of one IP network. `networksMax` limits the number of IP networks that we track. */
const waitingMax = 128;
const networksMax = 10_000;
/**
 * A request that has not begun after this time is refused as busy.
 * The refusal must come early, because a client considers a validator dead after 5 seconds without a response.
 */
const waitingMsMax = 3_000;

/** The request queue and the budget of processor time of one IP network. */
class Guest implements RpcGuest {
  waiting = 0;
  readonly #turns = createQueue();
  readonly #time = new TokenBucket(rate);
  #turn = Promise.withResolvers<void>();

  /** Resolves when all earlier turns have ended. The caller must end its own turn. */
  beginTurn(): Promise<void> {
    return new Promise((begin) => {
      void this.#turns(() => {
        this.#turn = Promise.withResolvers();
        begin();
        return this.#turn.promise;
      });
    });
  }

  endTurn(): void {
    this.#turn.resolve();
  }

  async waitAside(event: Promise<void>): Promise<void> {
    this.endTurn();
    await event.finally(() => this.beginTurn());
  }

  /** A long computation can make the time budget negative. This method waits until the budget is back at zero. */
  async rested(): Promise<void> {
    const waitSeconds = this.#time.secondsUntil(0, performance.now());
    if (waitSeconds > 0) await delay(1_000 * waitSeconds);
  }

  async work<Result>(task: () => Result): Promise<Awaited<Result>> {
    await this.rested();
    return await this.finish(task);
  }

  finish<Result>(task: () => Result): Result {
    const begunMs = performance.now();
    try {
      return task();
    } finally {
      this.spend(performance.now() - begunMs);
    }
  }

  spend(ms: number): void {
    this.#time.spend(ms, performance.now());
  }
}

export class Guests {
  /** The guests by IP network, least recently used first. */
  readonly #guests = new Map<string, Guest>();

  /** Queues a request behind earlier requests from the same IP network. Returns false if the queue is full or too slow. */
  async serve(network: string, handler: (guest: RpcGuest) => Promise<void>): Promise<boolean> {
    const guest = this.#guestAt(network);
    if (guest.waiting >= waitingMax) return false;
    guest.waiting++;
    const late = Promise.withResolvers<false>();
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      late.resolve(false);
    }, waitingMsMax);
    const runWhenReady = async (): Promise<boolean> => {
      await guest.beginTurn();
      if (!isLate) await guest.rested();
      clearTimeout(timer);
      if (!isLate) await handler(guest);
      return !isLate;
    };
    const served = runWhenReady().finally(() => {
      guest.endTurn();
      guest.waiting--;
    });
    return Promise.race([late.promise, served]);
  }

  #guestAt(network: string): Guest {
    const guest = this.#guests.get(network) ?? new Guest();
    this.#guests.delete(network);
    this.#guests.set(network, guest);
    for (const [oldest, { waiting }] of this.#guests) {
      if (this.#guests.size <= networksMax) break;
      if (waiting === 0) this.#guests.delete(oldest);
    }
    return guest;
  }
}
