/**
 * Lets a home (one member's stored keys and data) notice that the network was restored from a backup, and has lost its latest blocks.
 * The home remembers the blocks on which its documents rely, and the transaction nonces that it has used.
 * If the chain index finds such a block missing, a *loss* is stored here.
 * Trading then waits until the home has reconciled its records with the chain (docs/spec/recovery.md#after-a-restore-of-the-network).
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { Clock } from '../../../base/ports.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { ChainDependent } from '../../chain/index/chain-index.ts';
import type { BlockMark } from '../../chain/index/final-events.ts';
import { type Documents, singleDocument } from '../../rules/documents/documents.ts';
import { isDamage } from '../../rules/workflows/finished-steps.ts';
import { ifWritable } from '../../system/atomic-file.ts';

/** The most blocks to remember. One is enough, unless several transactions end before the index reads the chain again. */
const BLOCKS_MAX = 16;

const lossSchema = z.strictObject({
  foundAtMs: z.number(),
  /** The time of the newest block that the home knew before the loss. */
  blockSeconds: z.number(),
  /**
   * Whether the first stage of the recovery is done: the home has used up the nonces of its lost transactions, and has the restored
   * network's configuration file.
   */
  isPrepared: z.boolean(),
});
export type Loss = z.infer<typeof lossSchema>;

const memorySchema = z.strictObject({
  version: z.literal(1),
  blocks: z.array(z.strictObject({ number: z.int(), hash: hexOfLength(32), seconds: z.number() })),
  /** For each account, the nonce after its last ended transaction. It never decreases. */
  nonces: z.record(z.string(), z.int()),
  loss: lossSchema.nullable(),
});
const document = singleDocument('chain-memory', memorySchema);
type Stored = z.infer<typeof memorySchema>;

export class ChainMemory implements ChainDependent {
  readonly #documents: Documents;
  readonly #clock: Clock;
  readonly #isOwn: (account: Hex) => boolean;
  readonly #saving = createQueue();
  readonly #listeners = new Set<() => void>();
  #stored: Stored = { version: 1, blocks: [], nonces: {}, loss: null };
  /** The index has found all blocks up to this one on the chain. */
  #checkedBlock = -1;

  constructor(documents: Documents, clock: Clock, isOwn: (account: Hex) => boolean) {
    this.#documents = documents;
    this.#clock = clock;
    this.#isOwn = isOwn;
  }

  /**
   * Loads the stored state. Call this once, before any other method.
   * If the document is damaged, only the index's own blocks can reveal a loss.
   */
  async load(onUnreadable: ((error: AppError) => void) | undefined): Promise<void> {
    try {
      this.#stored = (await this.#documents.load(document)) ?? this.#stored;
    } catch (error) {
      if (!isDamage(error)) throw error;
      onUnreadable?.(error as AppError);
    }
  }

  get blocks(): readonly BlockMark[] {
    return this.#stored.blocks;
  }

  get nonces(): Readonly<Stored['nonces']> {
    return this.#stored.nonces;
  }

  get loss(): Loss | null {
    return this.#stored.loss;
  }

  /** Calls `listener` when a loss is found. Returns a function that removes the listener. */
  onLoss(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  requireNoLoss(): void {
    if (this.loss !== null) throw networkRestored();
  }

  /** Called when the index has read the chain up to `head`. Remembers that block if the new blocks concern one of the member's accounts. */
  async noteRead(head: BlockMark, accounts: readonly Hex[] | 'all'): Promise<void> {
    this.#checkedBlock = head.number;
    const isKnown = this.blocks.some(({ number }) => number >= head.number);
    if (!isKnown && (accounts === 'all' || accounts.some(this.#isOwn))) await ifWritable(() => this.relyOn(head));
  }

  /** Stores a block on which the documents now depend. `ended` is a transaction that has ended by this block. */
  relyOn(block: BlockMark, ended?: { readonly from: Hex; readonly nonce: number }): Promise<void> {
    const unchecked = this.blocks.filter(({ number, hash }) => number > this.#checkedBlock && hash !== block.hash);
    const nonces = { ...this.nonces };
    if (ended !== undefined) nonces[ended.from] = Math.max(nonces[ended.from] ?? 0, ended.nonce + 1);
    return this.#save({ blocks: [...unchecked, block].slice(-BLOCKS_MAX), nonces });
  }

  async noteLoss(indexSeconds: number): Promise<void> {
    const blockSeconds = Math.max(indexSeconds, ...this.blocks.map(({ seconds }) => seconds));
    const loss = this.loss ?? { foundAtMs: this.#clock.nowMs(), blockSeconds };
    this.#checkedBlock = -1;
    const saved = this.#save({ blocks: [], loss: { ...loss, isPrepared: false } });
    for (const listener of this.#listeners) listener();
    await saved;
  }

  /** Marks `loss` as prepared, unless another loss has been found since. */
  async notePrepared(loss: Loss): Promise<void> {
    if (loss === this.loss) await this.#save({ loss: { ...loss, isPrepared: true } });
  }

  /**
   * Clears the loss after the reconciliation.
   * This is saved before trading may resume, because a restart would otherwise find the loss again and roll back the new work.
   */
  async clearLoss(): Promise<void> {
    await this.#saving(() => this.#documents.save(document, { ...this.#stored, loss: null }));
    this.#stored = { ...this.#stored, loss: null };
  }

  #save(change: Partial<Stored>): Promise<void> {
    this.#stored = { ...this.#stored, ...change };
    return this.#saving(() => this.#documents.save(document, this.#stored));
  }
}

/** The error for work that a loss blocks. It has the code of an outage, so all work waits as it does offline. */
export function networkRestored(): AppError {
  return new AppError('CHAIN_UNREACHABLE', {
    what: 'The network was restored from a backup.',
    consequence: 'Trading waits until Vouchsafe has compared your records with the network. Your data is kept.',
    remedy: 'Repeat the step. If it fails again, follow the notice in the app, or run "vouchsafe network reconcile".',
  });
}
