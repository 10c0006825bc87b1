/**
 * The outbox makes it safe to repeat a workflow step that sends a blockchain transaction. It stores each signed transaction under the
 * step's name before sending it. After a crash, the step resends the same bytes instead of signing again. The stored transaction is removed
 * when it has succeeded or failed.
 * Invariant: a step has at most one pending nonce.
 * It gets a new nonce only if its transaction reverted, another transaction used the nonce, or the caller repeats the step deliberately.
 */
import { z } from 'zod';
import { AppError, fallBackTo } from '../../../base/app-error.ts';
import { type Hex, isHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createKeyedQueue } from '../../../base/task-queue.ts';
import {
  accountInUse,
  type ChainCall,
  type FinalTransaction,
  REPLACEMENTS_MAX,
  type SignedTransaction,
  type TransactionFate,
  type TransactionSender,
} from '../chain/chain.ts';
import { type Documents, documentFamily, idsIn } from '../documents/documents.ts';
import { type FinishedStep, FinishedSteps, type IsAwaited, isDamage } from './finished-steps.ts';

const hex = z.custom<Hex>(isHex);
/** A pending transaction. */
const entrySchema = z.strictObject({
  raw: hex,
  hash: hex,
  from: hex,
  nonce: z.int().min(0),
  earlier: z.array(hex).readonly().exactOptional(),
  final: z.null(),
});

export const outboxDocument = documentFamily('outbox-', entrySchema);

interface Account {
  readonly address: Hex;
  readonly privateKey: Uint8Array;
}

/**
 * Decides whether an automatic step, such as a subscription's purchase, may be signed. It throws if its rules forbid the step, and
 * otherwise returns the nonce to sign with. The guard must have considered every transaction of the account below that nonce. The signed
 * transaction then takes effect only if the account has done nothing since, even on another computer, so it is safe to resend at any time.
 */
export type Guard = () => Promise<number>;

/**
 * Each home (the folder with a member's or service's keys and data) has one outbox.
 * For each account, the outbox sends one transaction at a time.
 */
export class Outbox {
  readonly #documents: Documents;
  readonly #sender: TransactionSender;
  readonly #finished: FinishedSteps;
  readonly #keyOf: (address: Hex) => Uint8Array | undefined;
  readonly #mutex = createKeyedQueue<Hex>();

  /** @param home `keyOf` lets {@link finish} raise the fee of a transaction. */
  constructor(
    documents: Documents,
    sender: TransactionSender,
    home?: { isAwaited: IsAwaited; keyOf(address: Hex): Uint8Array | undefined },
  ) {
    this.#documents = documents;
    this.#sender = sender;
    this.#finished = new FinishedSteps(documents, home?.isAwaited ?? (async () => false));
    this.#keyOf = home?.keyOf ?? (() => undefined);
  }

  /**
   * Sends the transaction of step `name` and returns it once it is final. Repeating a pending or recently finished step sends nothing new.
   * @param guard is asked before each signature with a new nonce
   * @throws AppError `CHAIN_TRANSACTION_REJECTED` if the contract refuses it
   */
  perform(name: string, account: Account, call: ChainCall, signal?: AbortSignal, guard?: Guard): Promise<FinalTransaction> {
    return this.#mutex(account.address, () => this.#perform(name, account, call, 'once', signal, guard));
  }

  /**
   * Like {@link perform}, but sends a new transaction even if step `name` already has a final transaction.
   * If the step still has a pending transaction, this method completes that transaction first.
   * If the pending transaction makes the same contract call as `call`, this method sends no new transaction.
   */
  performAgain(name: string, account: Account, call: ChainCall): Promise<FinalTransaction> {
    return this.#mutex(account.address, () => this.#perform(name, account, call, 'again'));
  }

  /**
   * Completes the transactions that are still pending after a crash or an outage. Drops a transaction if it reverts.
   * Some steps, such as a payment, do not belong to a workflow. Without this method, nothing would retry those steps.
   */
  async finish(signal?: AbortSignal): Promise<void> {
    const finishing = (await this.pendingTransactions()).map(({ name, from }) =>
      this.#mutex(from, async () => {
        // Load the entry again, because an earlier task in the queue may have completed this transaction.
        const entry = await this.#load(name);
        if (entry) await this.#settle(name, entry, this.#keyOf(from), signal);
      }),
    );
    for (const outcome of await Promise.allSettled(finishing)) if (outcome.status === 'rejected') throw outcome.reason;
  }

  /** Returns whether step `name` has a pending transaction, or a final one that the outbox remembers. */
  async has(name: string): Promise<boolean> {
    // Read in this order, because a step is added to the finished steps before its stored transaction is removed.
    return Boolean(await this.#load(name)) || (await this.finished()).some((step) => step.name === name);
  }

  /** Returns the names of the steps whose transactions are signed but not final. */
  async pending(): Promise<string[]> {
    return (await this.pendingTransactions()).map(({ name }) => name);
  }

  /** Forgets the finished steps that `isKept` refuses, so that they can be done again. */
  async keepFinished(isKept: (step: FinishedStep) => Promise<boolean>): Promise<void> {
    await this.#finished.keep(isKept);
  }

  /** Returns the latest finished steps, oldest first. */
  finished(): Promise<readonly FinishedStep[]> {
    return this.#finished.all();
  }

  async #perform(
    name: string,
    account: Account,
    call: ChainCall,
    times: 'once' | 'again',
    signal?: AbortSignal,
    guard?: Guard,
  ): Promise<FinalTransaction> {
    let gasMin: bigint | undefined;
    for (let attempt = 0; attempt <= REPLACEMENTS_MAX; attempt++) {
      let transaction: SignedTransaction | undefined = await this.#load(name);
      if (!transaction) {
        const done = times === 'once' ? (await this.finished()).find((step) => step.name === name) : undefined;
        if (done !== undefined) return { hash: done.hash, blockNumber: done.blockNumber, gasUsed: BigInt(done.gasUsed) };
        const stored = (await this.pendingTransactions()).filter(({ from }) => from === account.address);
        const next = await this.#sender.nextNonce(account.address, stored);
        // With a guard, first complete all pending transactions of the account, because the guard must see their effects.
        await this.#finishBelow(guard === undefined ? next : Number.POSITIVE_INFINITY, account, signal);
        transaction = await this.#sender.prepare(call, account.privateKey, guard === undefined ? next : await guard(), gasMin);
        // A stored transaction is always sent, so this is the last moment to cancel.
        signal?.throwIfAborted();
        await this.#store(name, transaction);
      } else await this.#finishBelow(transaction.nonce, account, signal);
      const isDifferentCall = times === 'again' && !this.#sender.carries(transaction, call);
      const fate = await this.#settle(name, transaction, account.privateKey, signal);
      if (isDifferentCall) continue;
      if (fate.kind === 'final') return fate.transaction;
      if (fate.kind === 'reverted') {
        gasMin = fate.gasNeeded;
        if (gasMin !== undefined && attempt < REPLACEMENTS_MAX) continue;
        throw new AppError(
          'CHAIN_TRANSACTION_REJECTED',
          {
            what: say`The contract refused ${call.method}: ${fate.reason}.`,
            consequence: 'This step was not done. Your data and keys are unchanged.',
            remedy: 'Fix the cause, then repeat the step.',
          },
          { data: { reason: fate.reason, method: call.method } },
        );
      }
    }
    throw accountInUse(account.address);
  }

  /** Completes the account's interrupted transactions before `nonce`. If one of them needs a higher fee, it blocks all later ones. */
  async #finishBelow(nonce: number, { address, privateKey }: Account, signal: AbortSignal | undefined): Promise<void> {
    for (const { name, ...transaction } of await this.pendingTransactions())
      if (transaction.from === address && transaction.nonce < nonce) await this.#settle(name, transaction, privateKey, signal);
  }

  /** Sends the stored transaction, waits for its end, and removes it. */
  async #settle(name: string, transaction: SignedTransaction, privateKey?: Uint8Array, signal?: AbortSignal): Promise<TransactionFate> {
    const replacing = privateKey && { privateKey, store: (next: SignedTransaction) => this.#store(name, next) };
    const fate = await this.#sender.deliver(transaction, signal, replacing);
    if (fate.kind === 'final') await this.#finished.add([{ name, ...fate.transaction, gasUsed: String(fate.transaction.gasUsed) }]);
    await this.#documents.remove(outboxDocument(name));
    return fate;
  }

  #store(name: string, transaction: SignedTransaction): Promise<void> {
    return this.#documents.save(outboxDocument(name), { ...transaction, final: null });
  }

  #load(name: string) {
    return this.#documents.load(outboxDocument(name));
  }

  /** Returns the pending transactions in the order of their nonces. */
  async pendingTransactions(): Promise<(SignedTransaction & { readonly name: string })[]> {
    const pending = [];
    for (const name of await idsIn(this.#documents, outboxDocument)) {
      // A damaged entry is left out, so that only its own step fails and reports the damage.
      const entry = await this.#load(name).catch(fallBackTo(undefined, isDamage));
      if (entry !== undefined) pending.push({ ...entry, name });
    }
    return pending.sort((left, right) => left.nonce - right.nonce);
  }
}
