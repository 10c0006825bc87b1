/**
 * The outbox stores each signed transaction before sending it. The name of the workflow step identifies the stored transaction.
 * After a crash, the step resends the same bytes instead of signing again.
 * Invariant: a step has at most one pending transaction.
 * A step signs again only if its transaction reverted, another transaction used the nonce, or the caller repeats the step deliberately.
 */
import { z } from 'zod';
import { AppError } from '../base/app-error.ts';
import { type Hex, isHex } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import type { ContractCall, FinalTransaction, SignedTransaction, TransactionFate, TransactionSender } from './chain.ts';
import type { Documents } from './documents.ts';

const hex = z.custom<Hex>(isHex);
const entrySchema = z.strictObject({
  raw: hex,
  hash: hex,
  from: hex,
  nonce: z.int().min(0),
  final: z.strictObject({ hash: hex, blockNumber: z.int(), gasUsed: z.string() }).nullable(),
});
type Entry = z.infer<typeof entrySchema>;

const documentPrefix = 'outbox-';
export const outboxDocument = (name: string): string => `${documentPrefix}${name}`;
/** The maximum number of retries when another program has used the nonce. */
const REPLACEMENTS_MAX = 3;

/** Each home directory has one outbox. For each account, the outbox sends one transaction at a time. */
export class Outbox {
  readonly #documents: Documents;
  readonly #sender: TransactionSender;
  readonly #queues = new Map<Hex, Promise<unknown>>();

  constructor(documents: Documents, sender: TransactionSender) {
    this.#documents = documents;
    this.#sender = sender;
  }

  /**
   * Sends the transaction of step `name` and returns it once it is final. Idempotent.
   * @throws AppError `CHAIN_TRANSACTION_REJECTED` if the contract refuses it
   */
  perform(
    name: string,
    account: { address: Hex; privateKey: Uint8Array },
    call: ContractCall,
    signal?: AbortSignal,
  ): Promise<FinalTransaction> {
    return this.#enqueue(account.address, () => this.#perform(name, account, call, 'once', signal));
  }

  /**
   * Like {@link perform}, but sends a new transaction even if step `name` already has a final transaction.
   * If the step still has a pending transaction, this method completes that transaction first.
   * If the pending transaction makes the same contract call as `call`, this method sends no new transaction.
   */
  performAgain(name: string, account: { address: Hex; privateKey: Uint8Array }, call: ContractCall): Promise<FinalTransaction> {
    return this.#enqueue(account.address, () => this.#perform(name, account, call, 'again'));
  }

  /**
   * Completes the transactions that are still pending after a crash or an outage. Drops a transaction if it reverts.
   * Some steps, such as a payment, do not belong to a workflow. Without this method, nothing would retry those steps.
   */
  async finish(signal?: AbortSignal): Promise<void> {
    const unfinished = async (document: string): Promise<Entry | undefined> => {
      const entry = await this.#documents.load(document, entrySchema.nullable());
      return entry?.final === null ? entry : undefined;
    };
    for (const document of await this.#documents.list(documentPrefix)) {
      const from = (await unfinished(document))?.from;
      if (from === undefined) continue;
      await this.#enqueue(from, async () => {
        // Load the entry again, because an earlier task in the queue may have completed this transaction.
        const entry = await unfinished(document);
        if (entry !== undefined) await this.#settle(document, entry, signal);
      });
    }
  }

  /** Returns whether step `name` has a pending or a final transaction. */
  async has(name: string): Promise<boolean> {
    return Boolean(await this.#documents.load(outboxDocument(name), entrySchema.nullable()));
  }

  /** Returns the names of the steps whose transactions are signed but not final. */
  async pending(): Promise<string[]> {
    const names = [];
    for (const document of await this.#documents.list(documentPrefix))
      if ((await this.#documents.load(document, entrySchema.nullable()))?.final === null) names.push(document.slice(documentPrefix.length));
    return names;
  }

  #enqueue<Result>(account: Hex, step: () => Promise<Result>): Promise<Result> {
    const previous = this.#queues.get(account) ?? Promise.resolve();
    const result = previous.then(step);
    // If a step fails, its caller gets the error. The queue continues with the next step.
    this.#queues.set(
      account,
      result.then(
        () => undefined,
        () => undefined,
      ),
    );
    return result;
  }

  async #perform(
    name: string,
    account: { address: Hex; privateKey: Uint8Array },
    call: ContractCall,
    times: 'once' | 'again',
    signal?: AbortSignal,
  ): Promise<FinalTransaction> {
    const document = `${documentPrefix}${name}`;
    for (let attempt = 0; attempt <= REPLACEMENTS_MAX; attempt++) {
      let entry = await this.#documents.load(document, entrySchema.nullable());
      if (entry?.final && times === 'once')
        return { hash: entry.final.hash, blockNumber: entry.final.blockNumber, gasUsed: BigInt(entry.final.gasUsed) };
      if (!entry || entry.final) {
        const signed = await this.#sender.prepare(call, account.privateKey, await this.#sender.nextNonce(account.address));
        entry = { raw: signed.raw, hash: signed.hash, from: signed.from, nonce: signed.nonce, final: null };
        await this.#documents.save(document, entrySchema.nullable(), entry);
      }
      const isOther = times === 'again' && !this.#sender.carries(entry, call);
      const fate = await this.#settle(document, entry, signal);
      if (isOther) continue;
      if (fate.kind === 'final') return fate.transaction;
      if (fate.kind === 'reverted') {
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
    throw new AppError('CHAIN_ACCOUNT_IN_USE', {
      what: say`Another program keeps sending from the account ${account.address}.`,
      consequence: 'This step has not happened.',
      remedy: 'Use this recovery phrase on one installation at a time, then repeat the step.',
    });
  }

  /** Sends the stored transaction, waits for it, and saves the outcome. */
  async #settle(document: string, entry: Entry, signal: AbortSignal | undefined): Promise<TransactionFate> {
    const fate = await this.#sender.deliver(entry satisfies SignedTransaction, signal);
    let settled: Entry | null = null;
    if (fate.kind === 'final') {
      const { hash, blockNumber, gasUsed } = fate.transaction;
      settled = { ...entry, final: { hash, blockNumber, gasUsed: gasUsed.toString() } };
    }
    await this.#documents.save(document, entrySchema.nullable(), settled);
    return fate;
  }
}
