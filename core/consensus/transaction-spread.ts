/**
 * Decides when a validator forwards transactions to its peers. New transactions go in batches to the leaders of its own group and of the
 * *primary*, the group that proposes blocks. A transaction that stays pending is broadcast to all validators, with exponential backoff.
 * The broadcast starts every validator's view timer.
 * If the primary still proposes no block, the timers expire, and a PBFT view change makes the next group the primary.
 */
import { firstFitting } from './fitting.ts';
import { messageTransactionBytesMax, messageTransactionsMax, spreadTransactionsMax, tickMs, transactionSpreadMs } from './limits.ts';

interface Watched {
  dueAt: number;
  interval: number;
}

export class TransactionSpread {
  readonly #isPending: (transaction: Uint8Array) => boolean;
  #submitted: Uint8Array[] = [];
  #submittedBytes = 0;
  /**
   * The map compares transactions by object identity, not by content.
   * This works because the ledger always returns the same `Uint8Array` object for a transaction.
   */
  readonly #watched = new Map<Uint8Array, Watched>();
  #dueAt = Number.POSITIVE_INFINITY;

  constructor(isPending: (transaction: Uint8Array) => boolean) {
    this.#isPending = isPending;
  }

  get isEmpty(): boolean {
    return this.#submitted.length === 0 && this.#watched.size === 0;
  }

  /** Whether the queued transactions fill one message. */
  get isBatchFull(): boolean {
    return this.#submitted.length >= messageTransactionsMax || this.#submittedBytes >= messageTransactionBytesMax;
  }

  /** Returns and clears the queued transactions. Each batch fits into one message. */
  takeSubmitted(): Uint8Array[][] {
    const batches = batchesOf(this.#submitted);
    this.#submitted = [];
    this.#submittedBytes = 0;
    return batches;
  }

  /**
   * Queues a transaction and tracks it until it is final.
   * If `spreadTransactionsMax` transactions are already tracked, the new transaction is sent once and not tracked.
   */
  add(transaction: Uint8Array, now: number): void {
    if (this.#watched.has(transaction)) return;
    this.#submitted.push(transaction);
    this.#submittedBytes += transaction.length;
    if (this.#watched.size >= spreadTransactionsMax) return;
    const interval = transactionSpreadMs / tickMs;
    this.#watched.set(transaction, { dueAt: now + interval, interval });
    this.#dueAt = Math.min(this.#dueAt, now + interval);
  }

  /** Returns the batches that are due for a broadcast. */
  due(now: number): Uint8Array[][] {
    if (now < this.#dueAt) return [];
    const due: Uint8Array[] = [];
    this.#dueAt = Number.POSITIVE_INFINITY;
    for (const [transaction, watched] of this.#watched) {
      if (watched.dueAt <= now) {
        // Call `#isPending` only for transactions that are due. Under load, there are too many tracked transactions to check them all.
        if (!this.#isPending(transaction)) {
          this.#watched.delete(transaction);
          continue;
        }
        due.push(transaction);
        watched.interval *= 2;
        watched.dueAt = now + watched.interval;
      }
      this.#dueAt = Math.min(this.#dueAt, watched.dueAt);
    }
    return batchesOf(due);
  }
}

function batchesOf(transactions: readonly Uint8Array[]): Uint8Array[][] {
  const bounds = { count: messageTransactionsMax, bytes: messageTransactionBytesMax };
  const batches: Uint8Array[][] = [];
  for (let rest = transactions; rest.length > 0; rest = rest.slice(batches.at(-1)?.length))
    batches.push(firstFitting(rest, bounds, ({ length }) => length));
  return batches;
}
