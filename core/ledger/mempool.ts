/**
 * A validator's pool of pending transactions. A transaction is *executable* if no earlier nonce of its account is missing, and otherwise
 * waits behind a *nonce gap*. The chain has no fees, so it uses quotas to prevent spam (docs/spec/consensus.md, "Quotas instead of fees").
 * Accounts with less than 0.01 coin are *unfunded*, and get small quotas. Funded accounts, members, enrolments and system transactions are
 * *preferred*: they come first in a block, and a full pool makes room for them.
 */
import type { Hex } from '../base/bytes.ts';
import type { AccountState } from './evm.ts';
import {
  accountBlockGasMax,
  accountTransactionsMax,
  accountWaitingGasMax,
  fundedWeiMin,
  mempoolBytesMax,
  mempoolTransactionsMax,
  nonceGapMax,
  unfundedBlockGasMax,
  unfundedTransactionGasMax,
} from './limits.ts';
import type { SignedTransaction } from './transaction.ts';

interface Eviction {
  readonly hash: Hex;
  readonly reason: string;
}

/**
 * The result of adding a transaction. In a refusal, `quota` is true if the account's quota or the pool's capacity was exceeded.
 * The pool may accept such a transaction later, when there is room or when the account is funded.
 */
export type MempoolVerdict =
  | { readonly kind: 'added'; readonly evicted: readonly Eviction[] }
  | { readonly kind: 'known' }
  | { readonly kind: 'refused'; readonly reason: string; readonly quota: boolean };

/** How much of the new block each account has used. The proposer updates these values while it iterates over {@link Mempool.executable}. */
export interface BlockShares {
  /** Accounts to skip for the rest of the block. */
  readonly skipped: ReadonlySet<Hex>;
  readonly gasUsed: ReadonlyMap<Hex, bigint>;
}

export class Mempool {
  readonly #accountOf: (address: Hex) => AccountState;
  /** The pending transactions, in order of arrival. */
  readonly #byHash = new Map<Hex, SignedTransaction>();
  /** For each transaction, the number of final blocks that the pool had seen when the transaction arrived. */
  readonly #arrivedAt = new Map<Hex, number>();
  #blocks = 0;
  readonly #bySender = new Map<Hex, Map<number, SignedTransaction>>();
  /** The accounts that have an executable transaction, in round-robin order. The value is the time at which the account began to wait. */
  readonly #ready = new Map<Hex, number>();
  readonly #steadyMs: () => number;
  readonly #isPreferredWithoutCoins: (transaction: SignedTransaction) => boolean;
  #bytes = 0;

  /** `accountOf` reads an account's state after the last final block. `steadyMs` is the clock that measures waiting times. */
  constructor(
    accountOf: (address: Hex) => AccountState,
    steadyMs: () => number,
    isPreferredWithoutCoins: (transaction: SignedTransaction) => boolean = () => false,
  ) {
    this.#isPreferredWithoutCoins = isPreferredWithoutCoins;
    this.#steadyMs = steadyMs;
    this.#accountOf = accountOf;
  }

  get size(): number {
    return this.#byHash.size;
  }

  get(hash: Hex): SignedTransaction | undefined {
    return this.#byHash.get(hash);
  }

  /** Returns all pending transactions, in order of arrival. */
  transactions(): Iterable<SignedTransaction> {
    return this.#byHash.values();
  }

  hasExecutable(): boolean {
    return this.#ready.size > 0;
  }

  /** Returns how long the oldest executable transaction has waited, or 0. */
  waitingMs(): number {
    const [sinceMs] = this.#ready.values();
    return sinceMs === undefined ? 0 : Math.max(0, Math.round(this.#steadyMs() - sinceMs));
  }

  /** Returns the nonce that the account's next transaction should have. */
  nextNonce(sender: Hex): number {
    const waiting = this.#bySender.get(sender);
    let nonce = this.#accountOf(sender).nonce;
    while (waiting?.has(nonce)) nonce++;
    return nonce;
  }

  /** Adds a transaction if it is valid and within its account's quotas. `budgetRefusal` is set if its sender's budget is used up. */
  add(transaction: SignedTransaction, budgetRefusal: string | null = null): MempoolVerdict {
    return this.#add(transaction, (account) => this.#quotaRefusal(transaction, account) ?? budgetRefusal);
  }

  /**
   * Restores a transaction that was acknowledged before a restart. Quotas do not apply here.
   * Otherwise the pool could lose the transaction, because the account may now be unfunded and have a smaller quota.
   */
  restore(transaction: SignedTransaction): MempoolVerdict {
    return this.#add(transaction, () => null);
  }

  #add(transaction: SignedTransaction, quotaRefusal: (account: AccountState) => string | null): MempoolVerdict {
    if (this.#byHash.has(transaction.hash)) return { kind: 'known' };
    const { sender, nonce } = transaction;
    const account = this.#accountOf(sender);
    if (nonce < account.nonce) return refused(`nonce too low: next nonce ${account.nonce}, transaction nonce ${nonce}`);
    const next = this.nextNonce(sender);
    if (nonce > next + nonceGapMax) return refused(`nonce too high: next nonce ${next}, transaction nonce ${nonce}`);
    const waiting = this.#bySender.get(sender);
    const sameNonce = waiting?.get(nonce);
    if (sameNonce !== undefined && nonce < next)
      return refused(
        'replacement transaction underpriced: another transaction with this nonce is already pending, and cannot be replaced because this chain has no gas price',
      );
    const overQuota = quotaRefusal(account);
    if (overQuota !== null) return refusedOverQuota(overQuota);
    let spent = transaction.value - (sameNonce?.value ?? 0n);
    for (const other of waiting?.values() ?? []) spent += other.value;
    if (spent > account.balance) return refused(`insufficient funds for transfer: balance ${account.balance}, waiting transfers ${spent}`);

    const evicted: Eviction[] =
      sameNonce === undefined ? [] : [{ hash: sameNonce.hash, reason: 'replaced by another transaction with the same nonce' }];
    let bytes = this.#bytes + transaction.raw.length - (sameNonce?.raw.length ?? 0);
    const lacksRoom = (): boolean => this.#byHash.size - evicted.length >= mempoolTransactionsMax || bytes > mempoolBytesMax;
    if (lacksRoom() && nonce === next) {
      for (const { victim, reason } of this.#evictable(transaction)) {
        evicted.push({ hash: victim.hash, reason });
        bytes -= victim.raw.length;
        if (!lacksRoom()) break;
      }
    }
    if (lacksRoom())
      return refusedOverQuota(
        'transaction pool is full. The transaction was refused. Try again later; members and accounts with coins are served first.',
      );
    for (const { hash } of evicted) this.remove(hash);
    this.#byHash.set(transaction.hash, transaction);
    this.#arrivedAt.set(transaction.hash, this.#blocks);
    this.#bySender.getOrInsertComputed(sender, () => new Map()).set(nonce, transaction);
    this.#bytes += transaction.raw.length;
    this.#refresh(sender);
    return { kind: 'added', evicted };
  }

  remove(hash: Hex): void {
    const transaction = this.#byHash.get(hash);
    if (transaction === undefined) return;
    this.#byHash.delete(hash);
    this.#arrivedAt.delete(hash);
    this.#bytes -= transaction.raw.length;
    const waiting = this.#bySender.get(transaction.sender);
    waiting?.delete(transaction.nonce);
    if (waiting?.size === 0) this.#bySender.delete(transaction.sender);
    this.#refresh(transaction.sender);
  }

  /**
   * Returns the pending transactions that a final block skipped. A transaction counts as skipped if all of the following are true:
   * - The transaction is executable, and its account is funded.
   * - The block has no transaction from that account.
   * - The block includes a transaction that arrived in the pool later. The pool measures arrival times by counting final blocks.
   * Call this method before removing the block's transactions from the pool.
   */
  passedOver(included: readonly SignedTransaction[]): Hex[] {
    this.#blocks++;
    const served = new Set(included.map(({ sender }) => sender));
    const newest = included.reduce((latest, { hash }) => Math.max(latest, this.#arrivedAt.get(hash) ?? 0), 0);
    const passed: Hex[] = [];
    for (const sender of this.#ready.keys()) {
      if (served.has(sender)) continue;
      const account = this.#accountOf(sender);
      const first = this.#bySender.get(sender)?.get(account.nonce);
      if (first !== undefined && isFunded(account) && (this.#arrivedAt.get(first.hash) as number) < newest) passed.push(first.hash);
    }
    return passed;
  }

  /**
   * Updates the pool after a final block. `senders` are the accounts that have a transaction in that block.
   * Removes the pending transactions whose nonces are now used, and returns their hashes.
   */
  advance(senders: ReadonlySet<Hex>): Hex[] {
    const stale: Hex[] = [];
    for (const sender of senders) {
      const { nonce } = this.#accountOf(sender);
      for (const transaction of this.#bySender.get(sender)?.values() ?? []) if (transaction.nonce < nonce) stale.push(transaction.hash);
    }
    for (const hash of stale) this.remove(hash);
    for (const sender of senders) {
      this.#ready.delete(sender);
      this.#refresh(sender);
    }
    return stale;
  }

  /**
   * Yields executable transactions in the order in which a block should include them.
   * The caller may update `shares` between two transactions. The method makes four passes, and each pass visits its accounts round-robin:
   * 1. Transactions of preferred accounts. Each account may use up to `accountBlockGasMax` gas.
   * 2. Transactions of the other accounts. All these accounts together may use up to `unfundedBlockGasMax` gas.
   * 3. The remaining transactions of preferred accounts.
   * 4. Large transactions from accounts that became unfunded after submitting them.
   */
  *executable(shares: BlockShares): Generator<SignedTransaction> {
    const nonces = new Map<Hex, number>();
    const preferred: Hex[] = [];
    const others = new Set<Hex>();
    for (const sender of this.#ready.keys()) {
      const { nonce } = this.#accountOf(sender);
      nonces.set(sender, nonce);
      const first = this.#bySender.get(sender)?.get(nonce);
      if (first !== undefined && this.#isPreferred(first)) preferred.push(sender);
      else others.add(sender);
    }
    const gasOf = (sender: Hex): bigint => shares.gasUsed.get(sender) ?? 0n;
    const gasOfOthers = (): bigint => [...shares.gasUsed].reduce((total, [sender, gas]) => (others.has(sender) ? total + gas : total), 0n);
    const passes: readonly [readonly Hex[], (transaction: SignedTransaction) => boolean][] = [
      [preferred, ({ sender, gasLimit }) => gasOf(sender) + gasLimit <= accountBlockGasMax],
      [[...others], ({ gasLimit }) => gasOfOthers() + gasLimit <= unfundedBlockGasMax],
      [preferred, () => true],
      // These transactions were sent while the account was funded. Their gas limit is too high for the second pass.
      [[...others], ({ gasLimit }) => gasLimit > unfundedBlockGasMax],
    ];
    for (const [senders, fits] of passes) {
      for (let round: readonly Hex[] = senders; round.length > 0;) {
        const served: Hex[] = [];
        for (const sender of round) {
          const nonce = nonces.get(sender) as number;
          const transaction = shares.skipped.has(sender) ? undefined : this.#bySender.get(sender)?.get(nonce);
          if (transaction === undefined || !fits(transaction)) continue;
          nonces.set(sender, nonce + 1);
          served.push(sender);
          yield transaction;
        }
        round = served;
      }
    }
  }

  #isPreferred(transaction: SignedTransaction): boolean {
    return isFunded(this.#accountOf(transaction.sender)) || this.#isPreferredWithoutCoins(transaction);
  }

  #refresh(sender: Hex): void {
    if (!this.#bySender.get(sender)?.has(this.#accountOf(sender).nonce)) this.#ready.delete(sender);
    else if (!this.#ready.has(sender)) this.#ready.set(sender, this.#steadyMs());
  }

  /** Returns the refusal message if a transaction exceeds its account's quota. */
  #quotaRefusal({ sender, nonce, gasLimit }: SignedTransaction, account: AccountState): string | null {
    const waiting = this.#bySender.get(sender);
    if (!isFunded(account)) {
      const unfundedText = `account ${sender} holds less than 0.01 coin`;
      if (gasLimit > unfundedTransactionGasMax)
        return `${unfundedText}, so its transactions may have at most ${unfundedTransactionGasMax} gas; this one has ${gasLimit}. The transaction was refused. Get coins from the network's operator, or send one with less gas.`;
      if (nonce > account.nonce)
        return `${unfundedText}, so it may have only one waiting transaction, which must have nonce ${account.nonce}; this one has nonce ${nonce}. The transaction was refused. Wait until the previous transaction of this account is final, or get coins from the network's operator.`;
      return null;
    }
    const retryAdvice = 'The transaction was refused. Wait until some of them are final, then send it again.';
    if ((waiting?.size ?? 0) >= accountTransactionsMax)
      return `account ${sender} has ${accountTransactionsMax} waiting transactions already. ${retryAdvice}`;
    let gas = gasLimit - (waiting?.get(nonce)?.gasLimit ?? 0n);
    for (const other of waiting?.values() ?? []) gas += other.gasLimit;
    return gas > accountWaitingGasMax
      ? `account ${sender} would have ${gas} gas in waiting transactions, more than the ${accountWaitingGasMax} that one account may have. ${retryAdvice}`
      : null;
  }

  /**
   * Yields the transactions that may be evicted to make room for a new transaction, in the order below.
   * If the new transaction is not preferred, yields only the first kind.
   * 1. Transactions that are not preferred, and wait behind a nonce gap.
   * 2. Executable transactions that are not preferred, newest first. Within an account, the highest nonce goes first, to avoid a gap.
   * 3. Preferred transactions that wait behind a nonce gap, oldest first.
   * 4. The last transactions of the account that holds the largest share of the pool.
   */
  *#evictable(incoming: SignedTransaction): Generator<{ victim: SignedTransaction; reason: string }> {
    const senders = new Map<Hex, { isPreferred: boolean; next: number; held: SignedTransaction[] }>();
    const others: SignedTransaction[] = [];
    const preferredBehindGap: SignedTransaction[] = [];
    const nextOf = (sender: Hex): number => senders.get(sender)?.next as number;
    for (const transaction of this.#byHash.values()) {
      const { sender, nonce } = transaction;
      const known = senders.get(sender) ?? { isPreferred: this.#isPreferred(transaction), next: this.nextNonce(sender), held: [] };
      senders.set(sender, known);
      if (!known.isPreferred) others.push(transaction);
      else if (nonce > known.next) preferredBehindGap.push(transaction);
      else known.held.push(transaction);
    }
    const gap = 'evicted from the full pool: an earlier nonce of its account is missing';
    for (const victim of others) if (victim.nonce > nextOf(victim.sender)) yield { victim, reason: gap };
    if (!this.#isPreferred(incoming)) return;
    const last = new Map<Hex, number>();
    for (const { sender } of others) last.set(sender, nextOf(sender) - 1);
    for (const { sender, nonce } of others.reverse()) {
      if (nonce > nextOf(sender)) continue;
      const highest = last.get(sender) as number;
      last.set(sender, highest - 1);
      const victim = this.#bySender.get(sender)?.get(highest);
      if (victim !== undefined) yield { victim, reason: 'evicted from the full pool: its account holds less than 0.01 coin' };
    }
    for (const victim of preferredBehindGap) yield { victim, reason: gap };
    const ownShare = shareOf([incoming, ...(senders.get(incoming.sender)?.held ?? [])]);
    const holdings = [...senders.values()].map(({ held }) => held);
    for (const victim of excessOfLargest(holdings, ownShare))
      yield { victim, reason: 'evicted from the full pool: its account holds the largest share' };
  }
}

/** Yields the transactions of the largest holding, highest nonce first, for as long as the rest is at least `shareMin` of the pool. */
function* excessOfLargest(holdings: readonly SignedTransaction[][], shareMin: number): Generator<SignedTransaction> {
  const shares = holdings.map(shareOf);
  const largest = holdings[shares.indexOf(Math.max(...shares))] ?? [];
  const rest = largest.toSorted((left, right) => left.nonce - right.nonce);
  for (let last = rest.pop(); last !== undefined && shareOf(rest) >= shareMin; last = rest.pop()) yield last;
}

/** Returns the fraction of the pool that the transactions take, by count or by size, whichever is larger. */
function shareOf(transactions: readonly SignedTransaction[]): number {
  const bytes = transactions.reduce((total, { raw }) => total + raw.length, 0);
  return Math.max(transactions.length / mempoolTransactionsMax, bytes / mempoolBytesMax);
}

function isFunded(account: AccountState): boolean {
  return account.balance >= fundedWeiMin;
}

function refused(reason: string): MempoolVerdict {
  return { kind: 'refused', reason, quota: false };
}

function refusedOverQuota(reason: string): MempoolVerdict {
  return { kind: 'refused', reason, quota: true };
}
