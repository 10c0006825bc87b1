/**
 * Gathers the deliveries of a fleet's machines, so one commit takes many of them (docs/spec/subscriptions.md, "Batches").
 * The queue is only in memory. That loses nothing, because each writer compares its periods with the table after a start.
 */

import { isAppError } from '../../base/app-error.ts';
import { createQueue } from '../../base/task-queue.ts';
import { TokenBucket } from '../../base/token-bucket.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import type { Batch, GrowingTarget, PaidDelivery } from '../feeds/tables/shapes.ts';
import { withTableLock } from './delivery-table.ts';

export const BATCH_MAX = 500;
/** This many commits need not wait after a quiet time, so a small fleet's rows appear at once. */
const BURST = 5;

interface Writer {
  wake(): void;
}

export interface QueuedDelivery {
  readonly writer: Writer;
  readonly target: GrowingTarget;
  readonly delivery: PaidDelivery;
  /** Whether it replaces rows of a merged file. */
  readonly rewrites: boolean;
}

export class TableBatches {
  readonly #member: MemberContext;
  readonly #name: string;
  readonly #commits = new TokenBucket({ burst: BURST, perSecond: 1 / 60 });
  readonly #rewrites = new TokenBucket({ burst: BURST, perSecond: 1 / 3600 });
  readonly #mutex = createQueue();
  /** The waiting deliveries of each writer, by period. */
  readonly #waiting = new Map<Writer, Map<number, QueuedDelivery>>();
  /** The writers of a failed batch. Each retries alone, so it shows its own error, and one bad delivery blocks no other machine. */
  readonly #failed = new Set<Writer>();
  #task: Task | undefined;

  constructor(member: MemberContext, tableName: string) {
    this.#member = member;
    this.#name = `batches for ${tableName}`;
  }

  isWaiting(writer: Writer, { period, revision }: Pick<PaidDelivery, 'period' | 'revision'>): boolean {
    const queued = this.#waiting.get(writer)?.get(period);
    return queued !== undefined && queued.delivery.revision === revision;
  }

  /**
   * Writes a writer's deliveries now, or later if they may wait. In that case, the writer is woken after the attempt.
   * @throws AppError as `writeDeliveries` does
   */
  add(writer: Writer, deliveries: readonly QueuedDelivery[], mayWait: boolean, signal: AbortSignal): Promise<void> {
    return this.#mutex(async () => {
      if (!mayWait || this.#failed.has(writer)) {
        await this.#write(deliveries, signal);
        this.#failed.delete(writer);
        return;
      }
      const own = this.#waiting.getOrInsert(writer, new Map());
      for (const queued of deliveries) own.set(queued.delivery.period, queued);
      await this.#writeDue(signal, writer);
    });
  }

  drop(writer: Writer): void {
    this.#waiting.delete(writer);
    this.#failed.delete(writer);
  }

  async close(): Promise<void> {
    await this.#task?.stop();
  }

  #waitMs(bucket: TokenBucket): number {
    return Math.ceil(1000 * bucket.secondsUntil(1, this.#member.openHome.clock.nowMs()));
  }

  #all(): QueuedDelivery[] {
    return [...this.#waiting.values().flatMap((own) => own.values())];
  }

  async #writeDue(signal: AbortSignal, caller?: Writer): Promise<null> {
    const mayRewrite = this.#waitMs(this.#rewrites) === 0;
    const ready = this.#all().filter(({ rewrites }) => mayRewrite || !rewrites);
    const due = ready.length >= BATCH_MAX || this.#waitMs(this.#commits) === 0 ? ready : [];
    const writers = new Set(due.map(({ writer }) => writer));
    const nowMs = this.#member.openHome.clock.nowMs();
    if (due.length > 0) this.#commits.take(1, nowMs);
    if (due.some(({ rewrites }) => rewrites)) this.#rewrites.take(1, nowMs);
    try {
      await this.#write(due, signal);
    } catch (error) {
      for (const writer of writers) this.#failed.add(writer);
      if (!isAppError(error)) throw error;
    } finally {
      for (const { writer, delivery } of due) this.#waiting.get(writer)?.delete(delivery.period);
      for (const writer of writers) if (writer !== caller) writer.wake();
      this.#schedule();
    }
    return null;
  }

  #schedule(): void {
    const waiting = this.#all();
    if (waiting.length === 0) return;
    const rewriteMs = waiting.every(({ rewrites }) => rewrites) ? this.#waitMs(this.#rewrites) : 0;
    this.#task ??= this.#member.scheduler.add({ name: this.#name, run: (signal) => this.#mutex(() => this.#writeDue(signal)) });
    this.#task.start(Math.max(this.#waitMs(this.#commits), rewriteMs));
  }

  async #write(deliveries: readonly QueuedDelivery[], signal: AbortSignal): Promise<void> {
    // Sort by period, because a merged file holds neighbouring periods, and each commit that touches it rewrites it.
    const left = deliveries.toSorted((one, other) => one.delivery.period - other.delivery.period);
    while (left[0] !== undefined) {
      const table = left[0].target;
      const byTarget = Map.groupBy(left.splice(0, BATCH_MAX), ({ target }) => target);
      const batch: Batch = [...byTarget].map(([target, own]) => ({ target, deliveries: own.map(({ delivery }) => delivery) }));
      await withTableLock(this.#member.openHome, table, (tables) => tables.addBatch(batch, { signal }));
    }
  }
}
