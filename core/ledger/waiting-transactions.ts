/**
 * Makes the mempool durable by keeping a journal of the pending transactions in the store.
 * An acknowledged transaction stays in that journal until it is final or dropped, so the transaction survives a restart.
 */

import { equalBytes, type Hex, toHex } from '../base/bytes.ts';
import { steadyMs } from '../base/ports.ts';
import { blocksLeftOutMax } from '../consensus/limits.ts';
import { Budgets } from './budgets.ts';
import type { Evm } from './evm.ts';
import { type LedgerStore, pendingKey, pendingRange, type StoreWrite, transactionKey } from './ledger-store.ts';
import { mempoolTransactionsMax } from './limits.ts';
import { type BlockShares, Mempool, type MempoolVerdict } from './mempool.ts';
import type { ExecutedBlock, Ordering, SubmitListener, SubmitVerdict } from './ordering.ts';
import { type SenderKind, type SenderOptions, Senders } from './senders.ts';
import { checkSystem, isSystemTransaction, type SystemState, type SystemVerdict } from './system-transactions.ts';
import type { SignedTransaction, TransactionDecoder, TransactionVerdict } from './transaction.ts';

export interface WaitingOptions extends SenderOptions {
  readonly store: LedgerStore;
  readonly decodeTransaction: TransactionDecoder;
  /** Called when a pending transaction is dropped. */
  onDropped(hash: Hex, reason: string): void;
}

/** Runs a transaction on the latest state without recording it, and returns whether it succeeds. */
type DryRun = (transaction: SignedTransaction) => Promise<boolean>;

export class WaitingTransactions {
  readonly #options: WaitingOptions;
  readonly #system: SystemState;
  readonly #mempool: Mempool;
  readonly #senders: Senders;
  readonly #budgets: Budgets;
  readonly #executableListeners = new Set<() => void>();
  readonly #submittedListeners = new Set<SubmitListener>();
  /**
   * The hashes of the pending system transactions (system-transactions.ts).
   * These transactions are checked again after each block, because any block can make them invalid.
   */
  readonly #systemHashes = new Set<Hex>();
  /** The number of blocks that have skipped each transaction. */
  #passedOver = new Map<Hex, number>();
  #journal: { writes: StoreWrite[]; durable: Promise<void> } | null = null;
  #journaling: Promise<void> = Promise.resolve();

  constructor(options: WaitingOptions, evm: Evm, system: SystemState) {
    this.#options = options;
    this.#system = system;
    this.#senders = new Senders(options, evm);
    this.#budgets = new Budgets(() => steadyMs(options.clock));
    this.#mempool = new Mempool(
      (address) => evm.account(address),
      () => steadyMs(options.clock),
      (transaction) => this.#senders.isPreferred(transaction),
    );
  }

  onExecutable(listener: () => void): () => void {
    this.#executableListeners.add(listener);
    return () => this.#executableListeners.delete(listener);
  }

  onSubmitted(listener: SubmitListener): () => void {
    this.#submittedListeners.add(listener);
    return () => this.#submittedListeners.delete(listener);
  }

  hasExecutable(): boolean {
    return this.#mempool.hasExecutable();
  }

  waitingMs(): number {
    return this.#mempool.waitingMs();
  }

  get(hash: Hex): SignedTransaction | undefined {
    return this.#mempool.get(hash);
  }

  /** Returns the pending transaction with exactly these bytes. A padded copy has the same hash, but would give another block. */
  ofEncoding(raw: Uint8Array): SignedTransaction | undefined {
    const transaction = this.#mempool.get(this.#hashOf(raw));
    return transaction !== undefined && equalBytes(transaction.raw, raw) ? transaction : undefined;
  }

  nextNonce(address: Hex): number {
    return this.#mempool.nextNonce(address);
  }

  all(): Iterable<SignedTransaction> {
    return this.#mempool.transactions();
  }

  executable(shares: BlockShares): Iterable<SignedTransaction> {
    return this.#mempool.executable(shares);
  }

  /**
   * Adds a client's transaction. An accepted transaction is durable when the promise resolves.
   * `guest` is set for a remote client, whose transaction must fit its sender's budget.
   */
  async submit(raw: Uint8Array, via?: Ordering, guest?: { readonly dryRun: DryRun }): Promise<SubmitVerdict> {
    const rawHash = this.#hashOf(raw);
    if (this.#isFinal(rawHash)) return { ok: true, hash: rawHash };
    const decoded = this.#admissible(raw);
    if (!decoded.ok) return { ...decoded, quota: false };
    const { transaction } = decoded;
    const { hash } = transaction;
    // Anybody can pad another account's transaction, and would so use up that account's budget.
    if (guest !== undefined && hash !== rawHash)
      return { ok: false, reason: 'malformed transaction: a number has leading zeros', quota: false };
    const kind = guest && (await this.#kindOfGuest(transaction, guest.dryRun));
    // A dry run waits for the block that is being written, and that block may hold this transaction.
    if (guest !== undefined && this.#isFinal(hash)) return { ok: true, hash };
    const verdict = this.#add(transaction, kind);
    if (verdict.kind === 'refused') return { ok: false, reason: verdict.reason, quota: verdict.quota };
    this.#watchSystem(transaction);
    const writes: StoreWrite[] = [{ key: pendingKey(hash), value: transaction.raw }];
    if (verdict.kind === 'added') {
      for (const evicted of verdict.evicted) {
        writes.push(removalOf(evicted.hash));
        this.#options.onDropped(evicted.hash, evicted.reason);
      }
    }
    await this.#write(verdict.kind === 'known' ? [] : writes);
    // A block removes its transactions from the journal. If that block was already being written, our entry came after the removal.
    if (this.#isFinal(hash)) await this.#write([removalOf(hash)]);
    else if (verdict.kind === 'added') for (const listener of this.#submittedListeners) listener(transaction.raw, via);
    for (const listener of this.#executableListeners) listener();
    return { ok: true, hash };
  }

  /**
   * Adds a peer's transaction to the mempool. The transaction is not written to disk, because the peer has already stored it.
   * Returns false if the transaction is already known, already final, or refused.
   */
  take(raw: Uint8Array, from?: 'observer'): boolean {
    const hash = this.#hashOf(raw);
    if (this.#mempool.get(hash) !== undefined || this.#isFinal(hash)) return false;
    const decoded = this.#admissible(raw);
    if (!decoded.ok) return false;
    if (from === 'observer' && decoded.transaction.hash !== hash) return false;
    const verdict = this.#add(decoded.transaction, from && this.#senders.kindOf(decoded.transaction));
    if (verdict.kind !== 'added') return false;
    this.#watchSystem(decoded.transaction);
    for (const evicted of verdict.evicted) this.#options.onDropped(evicted.hash, evicted.reason);
    const writes = verdict.evicted.map((evicted) => removalOf(evicted.hash));
    if (writes.length > 0) this.#write(writes).catch(() => undefined); // a disk failure is reported when the next block is committed
    for (const listener of this.#executableListeners) listener();
    return true;
  }

  /** A newcomer counts as a member if the registry would accept its enrolment, so strangers cannot use up its budget. */
  async #kindOfGuest(transaction: SignedTransaction, dryRun: DryRun): Promise<SenderKind | undefined> {
    if (this.#senders.isOwnEnrolment(transaction) && (await dryRun(transaction))) return 'member';
    return this.#senders.kindOf(transaction);
  }

  /** Adds a transaction to the mempool, and charges the budget of `kind`, if there is one. */
  #add(transaction: SignedTransaction, kind: SenderKind | undefined): MempoolVerdict {
    if (kind === undefined || kind === 'service') return this.#mempool.add(transaction);
    const verdict = this.#mempool.add(transaction, this.#budgets.refusal(transaction, kind));
    if (verdict.kind === 'added') this.#budgets.charge(transaction, kind);
    return verdict;
  }

  /** Drops a transaction from memory. {@link forget} removes it from the journal. */
  drop(hash: Hex, reason: string): void {
    this.#mempool.remove(hash);
    this.#options.onDropped(hash, reason);
  }

  async forget(dropped: readonly Hex[]): Promise<void> {
    if (dropped.length === 0) return;
    await this.#write(dropped.map(removalOf));
    for (const listener of this.#executableListeners) listener();
  }

  /** Resolves when all journal writes are durable. Rejects if the disk failed. */
  durable(): Promise<void> {
    return this.#journaling;
  }

  /** Updates the pool after a final block. Returns true if `blocksLeftOutMax` blocks have now skipped the same pending transaction. */
  async settle({ transactions: included, receipts }: ExecutedBlock): Promise<boolean> {
    const isLeftOut = this.#countPassedOver(included);
    for (const [index, { hash }] of included.entries()) {
      const pending = this.#mempool.get(hash);
      if (pending !== undefined) this.#budgets.chargeLogs(pending, receipts[index]?.logs ?? []);
      this.#mempool.remove(hash);
    }
    const stale = this.#mempool.advance(new Set(included.map(({ sender }) => sender)));
    for (const hash of stale) this.#options.onDropped(hash, 'another transaction with the same nonce is final');
    const gone = [...stale, ...this.#dropInvalidSystemTransactions()];
    if (gone.length > 0) await this.#write(gone.map(removalOf));
    return isLeftOut;
  }

  async restore(): Promise<void> {
    const entries = await this.#options.store.scan({ ...pendingRange, limit: mempoolTransactionsMax + 1 });
    const writes: StoreWrite[] = [];
    const waiting: SignedTransaction[] = [];
    for (const [key, raw] of entries) {
      // A final transaction is not lost, so it does not count as dropped. The journal can hold one if a crash interrupted `submit`,
      // if the ledger was replaced with a newer copy, or if a version up to 0.5.0 wrote it.
      if (this.#isFinal(this.#hashOf(raw))) {
        writes.push({ key, value: null });
        continue;
      }
      const decoded = this.#admissible(raw);
      if (decoded.ok) {
        waiting.push(decoded.transaction);
        // Versions up to 0.4.0 store a padded transaction under a key that no block removes.
        const rightKey = pendingKey(decoded.transaction.hash);
        if (!equalBytes(key, rightKey)) writes.push({ key, value: null }, { key: rightKey, value: raw });
        continue;
      }
      writes.push({ key, value: null });
      this.#options.onDropped(toHex(key.slice(1)), decoded.reason);
    }
    waiting.sort((left, right) => left.nonce - right.nonce);
    for (const transaction of waiting) {
      const verdict = this.#mempool.restore(transaction);
      this.#watchSystem(transaction);
      if (verdict.kind !== 'refused') continue;
      writes.push(removalOf(transaction.hash));
      this.#options.onDropped(transaction.hash, verdict.reason);
    }
    if (writes.length > 0) await this.#options.store.write(writes);
  }

  #countPassedOver(included: readonly SignedTransaction[]): boolean {
    const passed = new Set(this.#mempool.passedOver(included));
    const counts = new Map([...this.#passedOver].filter(([hash]) => this.#mempool.get(hash) !== undefined));
    for (const hash of passed) counts.set(hash, (counts.get(hash) ?? 0) + 1);
    const isLeftOut = [...counts.values()].some((count) => count >= blocksLeftOutMax);
    this.#passedOver = isLeftOut ? new Map() : counts;
    return isLeftOut;
  }

  #watchSystem(transaction: SignedTransaction): void {
    if (isSystemTransaction(transaction)) this.#systemHashes.add(transaction.hash);
  }

  /**
   * Drops the system transactions that the last block made invalid.
   * Otherwise this validator would keep expecting a block that includes them.
   */
  #dropInvalidSystemTransactions(): Hex[] {
    const gone: Hex[] = [];
    for (const hash of this.#systemHashes) {
      const transaction = this.#mempool.get(hash);
      const verdict = transaction === undefined ? null : checkSystem(transaction, this.#system);
      if (verdict?.ok) continue;
      this.#systemHashes.delete(hash);
      if (verdict === null) continue;
      this.drop(hash, verdict.reason);
      gone.push(hash);
    }
    return gone;
  }

  /** Decodes a transaction, and runs the checks that do not depend on the sender's nonce or balance. */
  #admissible(raw: Uint8Array): TransactionVerdict | Extract<SystemVerdict, { ok: false }> {
    const decoded = this.#options.decodeTransaction(raw);
    if (!decoded.ok) return decoded;
    const verdict = checkSystem(decoded.transaction, this.#system);
    return verdict.ok ? decoded : verdict;
  }

  #isFinal(hash: Hex): boolean {
    return this.#options.store.get(transactionKey(hash)) !== undefined;
  }

  #hashOf(raw: Uint8Array): Hex {
    return toHex(this.#options.keccak256(raw));
  }

  /** Writes to the journal. While the store is writing one batch, this method collects all new writes into the next batch. */
  #write(writes: readonly StoreWrite[]): Promise<void> {
    if (this.#journal !== null) {
      this.#journal.writes.push(...writes);
      return this.#journal.durable;
    }
    const batch: StoreWrite[] = [...writes];
    const durable = this.#journaling.then(() => {
      this.#journal = null;
      return this.#options.store.write(batch);
    });
    this.#journal = { writes: batch, durable };
    this.#journaling = durable;
    return durable;
  }
}

function removalOf(hash: Hex): StoreWrite {
  return { key: pendingKey(hash), value: null };
}
