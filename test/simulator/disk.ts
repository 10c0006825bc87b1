/**
 * A simulated disk with one vote log. Appended records become durable at the next sync. After a crash, only a prefix of the unsynced
 * records remains. A partly written (torn) record is dropped, as in the real log.
 */
import type { Hex } from '../../core/base/bytes.ts';
import type { DurableRecord } from '../../core/consensus/record.ts';
import type { VoteLog } from '../../core/consensus/runtime.ts';

interface Batch {
  readonly records: readonly DurableRecord[];
  readonly done: () => void;
}

export class VirtualDisk implements VoteLog {
  /** The records that survive a crash. */
  readonly durable: DurableRecord[] = [];
  /** The signatures that are already durable. A node may send only these signatures. */
  readonly #signatures = new WeakSet<Uint8Array>();
  readonly #bodies = new Set<Hex>();
  #unsynced: Batch[] = [];
  readonly #scheduleSync: () => void;

  /** `scheduleSync` must arrange a later call of {@link sync}. */
  constructor(scheduleSync: () => void) {
    this.#scheduleSync = scheduleSync;
  }

  append(records: readonly DurableRecord[], done: () => void): void {
    if (records.length === 0 && this.#unsynced.length === 0) {
      done();
      return;
    }
    this.#unsynced.push({ records, done });
    if (this.#unsynced.length === 1) this.#scheduleSync();
  }

  get isDirty(): boolean {
    return this.#unsynced.length > 0;
  }

  /** Makes all pending appends durable at once. */
  sync(): void {
    const batches = this.#unsynced;
    this.#unsynced = [];
    for (const { records } of batches) this.#keep(records);
    for (const { done } of batches) done();
  }

  /**
   * Simulates a crash. The function `kept` receives the number of unsynced records, and returns how many of them survive.
   * The oldest records survive, and the rest are dropped. This method returns the number of dropped records.
   */
  crash(kept: (count: number) => number): number {
    const records = this.#unsynced.flatMap((batch) => batch.records);
    this.#unsynced = [];
    const count = kept(records.length);
    this.#keep(records.slice(0, count));
    return records.length - count;
  }

  /** Keeps only the first `kept` durable records. This simulates damage or an old backup. */
  cut(kept: number): void {
    this.durable.length = Math.min(this.durable.length, kept);
  }

  /** Whether a signature is durable. */
  has(signature: Uint8Array): boolean {
    return this.#signatures.has(signature);
  }

  /** Whether a block's body has ever been durable. */
  hasBody(hash: Hex): boolean {
    return this.#bodies.has(hash);
  }

  #keep(records: readonly DurableRecord[]): void {
    for (const record of records) {
      this.durable.push(record);
      if (record.kind === 'body') this.#bodies.add(record.block.hash);
      if (record.kind === 'vote') this.#signatures.add(record.vote.signature);
      if (record.kind === 'view-change') this.#signatures.add(record.proven.viewChange.signature);
      if (record.kind === 'proposal') this.#signatures.add(record.proposal.signature);
    }
  }
}
