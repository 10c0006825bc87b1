/**
 * Lets a client wait for the block with its transaction, so that it need not poll for the receipt.
 * Invariant: requests wait only for a transaction that a client has just sent to this node, and only until `WAIT_MS` after that.
 */
import type { Hex } from '../base/bytes.ts';
import type { Timers } from '../base/ports.ts';
import type { Ledger } from './ledger.ts';

/** A block normally takes less. A member asks a second node after 1,250 ms. */
const WAIT_MS = 1_000;

export class BlockWaits {
  readonly #ledger: Ledger;
  readonly #timers: Timers;
  readonly #waits = new Map<Hex, PromiseWithResolvers<void>>();

  constructor(ledger: Ledger, timers: Timers) {
    this.#ledger = ledger;
    this.#timers = timers;
    ledger.onBlock(() => {
      for (const [hash, wait] of this.#waits) if (ledger.waiting(hash) === undefined) wait.resolve();
    });
  }

  noteSent(hash: Hex): void {
    if (this.#waits.has(hash) || this.#ledger.waiting(hash) === undefined) return;
    const wait = Promise.withResolvers<void>();
    const cancel = this.#timers.after(WAIT_MS, wait.resolve);
    this.#waits.set(hash, wait);
    void wait.promise.then(() => {
      cancel();
      this.#waits.delete(hash);
    });
  }

  /** Resolves once the transaction has left the pool, or its time is over. Returns undefined if there is nothing to wait for. */
  of(hash: Hex): Promise<void> | undefined {
    return this.#waits.get(hash)?.promise;
  }
}
