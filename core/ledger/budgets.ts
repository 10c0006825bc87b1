/**
 * Limits how fast remote senders can make the chain grow (docs/spec/consensus.md, "Budgets").
 * A budget applies only when a transaction enters the network. A leader that held back a transaction which other validators had
 * accepted would look faulty to them.
 */
import { type RateLimit, TokenBucket } from '../base/token-bucket.ts';
import { stateByteGasMin } from './limits.ts';
import type { Log } from './receipt.ts';
import type { SenderKind } from './senders.ts';
import type { SignedTransaction } from './transaction.ts';

export type BudgetKind = Exclude<SenderKind, 'service'>;

/** The budgets in bytes. Accounts that are not enrolled share one budget of each kind, because anybody can create any number of them. */
const rates: Record<BudgetKind, RateLimit & { readonly isShared: boolean }> = {
  member: { burst: 32_000_000, perSecond: 2_000, isShared: false },
  former: { burst: 1_000_000, perSecond: 5, isShared: false },
  system: { burst: 1_000_000, perSecond: 20, isShared: true },
  nonceFiller: { burst: 16_000_000, perSecond: 200, isShared: true },
  funded: { burst: 1_000_000, perSecond: 100, isShared: true },
  stranger: { burst: 250_000, perSecond: 20, isShared: true },
};
/** An estimate for the header, certificate, receipt and index entries of a transaction that has a block to itself. */
const transactionOverheadBytes = 2_000;
/** An estimate for a log's address, or one of its topics, with its index entry. */
const logFieldBytes = 80;

export class Budgets {
  /** Only enrolled pseudonyms get entries of their own, so the registry bounds this map. */
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #charged = new WeakMap<SignedTransaction, TokenBucket>();
  readonly #steadyMs: () => number;

  constructor(steadyMs: () => number) {
    this.#steadyMs = steadyMs;
  }

  /** Returns the refusal message if the budget has no room for the transaction. */
  refusal(transaction: SignedTransaction, kind: BudgetKind): string | null {
    const seconds = Math.ceil(this.#bucket(transaction, kind).secondsUntil(costOf(transaction), this.#steadyMs()));
    if (seconds === 0) return null;
    const cause = rates[kind].isShared ? 'is not enrolled, and such accounts have used up their' : 'has used up its';
    return `account ${transaction.sender} ${cause} share of the chain for now. The transaction was refused. Send it again in ${seconds} s.`;
  }

  charge(transaction: SignedTransaction, kind: BudgetKind): void {
    const bucket = this.#bucket(transaction, kind);
    bucket.spend(costOf(transaction), this.#steadyMs());
    this.#charged.set(transaction, bucket);
  }

  /** Charges the logs of a final transaction to the budget that admitted it. That budget may become negative. */
  chargeLogs(transaction: SignedTransaction, logs: readonly Log[]): void {
    const bytes = logs.reduce((total, { topics, data }) => total + (1 + topics.length) * logFieldBytes + data.length, 0);
    this.#charged.get(transaction)?.spend(bytes, this.#steadyMs());
  }

  #bucket({ sender }: SignedTransaction, kind: BudgetKind): TokenBucket {
    const key = rates[kind].isShared ? kind : `${kind} ${sender}`;
    return this.#buckets.getOrInsertComputed(key, () => new TokenBucket(rates[kind]));
  }
}

/** Estimates the bytes that a transaction can add to the ledger, without its logs. */
function costOf({ raw, gasLimit }: SignedTransaction): number {
  return transactionOverheadBytes + raw.length + Number(gasLimit / stateByteGasMin);
}
