/**
 * Regularly checks a buyer's output table for lost or damaged files. One watcher serves all subscriptions that write into the table, its
 * *writers*. A fleet (a table that collects many machines) has one writer for each machine. The watcher wakes the writers whose data is
 * missing, and one writer if the table needs *upkeep* (repair or compaction). See docs/spec/subscriptions.md, "Repair".
 */

import { type AppError, isAppError, isCancelled } from '../../base/app-error.ts';
import { english, type LocalizedText, say } from '../../base/sentence.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { isCsvPath } from '../../platform/operations/destination.ts';
import type { Notice, Task } from '../../platform/scheduler/task.ts';
import { contentIdOf, type GrowingTarget, type Holdings, type TableStatus, type WantedPeriod } from '../feeds/tables/shapes.ts';
import { type Tables, withTableLock } from './delivery-table.ts';
import type { SubscriptionRecord } from './record.ts';
import { TableBatches } from './table-batches.ts';

/** The time between two checks. A bucket is checked rarely, because each request to it costs money. */
const CHECK_MS = { disk: 40_000, bucket: 30 * 60_000 };
/**
 * How long the other writers reuse one writer's failure instead of trying themselves.
 * This is longer than the pause before the failed writer's retry.
 */
const FAILURE_MS = 120_000;

export interface TableWriter {
  /**
   * Returns whether the table has lost any data that this writer has written.
   * `snapshotId` identifies the table's current state, and a state that the writer has checked before is skipped.
   */
  findLosses(snapshotId: string, signal: AbortSignal): Promise<boolean>;
  /** Asks the writer to write its missing data. The writer then also does the table's upkeep, and shows any error. */
  wake(): void;
}

type Step = 'read' | 'upkeep';
const watchersOfMembers = new WeakMap<MemberContext, Map<string, TableWatcher>>();
const keyOf = (target: GrowingTarget) => JSON.stringify([target.path, target.bucket, contentIdOf(target)]);

export class TableWatcher {
  readonly batches: TableBatches;
  /** Undefined until the table has been read. */
  isAppendOnly: boolean | undefined;
  readonly #member: MemberContext;
  readonly #target: GrowingTarget;
  readonly #name: string;
  readonly #notice: Omit<Notice, 'body'>;
  readonly #pauseMs: number;
  readonly #writers = new Set<TableWriter>();
  /**
   * The latest failure of each step.
   * Only the writer that failed retries, because a fleet would otherwise wait for an unresponsive bucket once for each machine.
   */
  readonly #failures = new Map<Step, { readonly writer: TableWriter; readonly error: AppError; readonly atMs: number }>();
  #task: Task | undefined;
  #snapshotId: string | undefined;
  /** How often damage was reported since the last check that found none. */
  #reports = 0;
  #wakeCount = 0;

  private constructor(member: MemberContext, target: GrowingTarget, { subscriptionId: id, listing, fleet }: SubscriptionRecord) {
    this.#member = member;
    this.#target = target;
    this.#name = fleet ? `table of fleet ${fleet.name}` : `table of subscription ${id}`;
    this.batches = new TableBatches(member, this.#name);
    const title = fleet ? say`Fleet "${fleet.name}"` : say`Subscription "${listing.title}"`;
    this.#notice = { about: { kind: 'subscription', id, side: 'consumer' }, title };
    this.#pauseMs = target.bucket === null ? CHECK_MS.disk : CHECK_MS.bucket;
  }

  static join(member: MemberContext, target: GrowingTarget, record: SubscriptionRecord, writer: TableWriter): TableWatcher {
    const watchers = watchersOfMembers.getOrInsert(member, new Map());
    const watcher = watchers.getOrInsertComputed(keyOf(target), () => new TableWatcher(member, target, record));
    watcher.#writers.add(writer);
    return watcher;
  }

  async leave(writer: TableWriter): Promise<void> {
    this.#writers.delete(writer);
    this.batches.drop(writer);
    this.forgetFailures();
    if (this.#writers.size > 0) return;
    watchersOfMembers.get(this.#member)?.delete(keyOf(this.#target));
    await this.#task?.stop();
    await this.batches.close();
  }

  start(): void {
    this.#task ??= this.#member.scheduler.add({ name: this.#name, run: (signal) => this.#check(signal) }).start(this.#pauseMs);
  }

  forgetFailures(): void {
    this.#failures.clear();
  }

  /** Runs a query of the table. If another writer has just failed to read the table, this throws that writer's error. */
  read<Result>(writer: TableWriter, query: (tables: Tables) => Promise<Result>): Promise<Result> {
    return withTableLock(this.#member.openHome, this.#target, (tables) => {
      const failure = this.#failureOfOther('read', writer);
      if (failure !== undefined) throw failure;
      return this.#attempt('read', writer, query(tables));
    });
  }

  /** Looks up which of the given periods (numbered time spans of a feed) the table holds. It fails as {@link read} does. */
  async holdings(writer: TableWriter, target: GrowingTarget, periods: readonly WantedPeriod[], signal?: AbortSignal): Promise<Holdings> {
    const holdings = await this.read(writer, (tables) => tables.deliveriesHeld(target, periods, signal ? { signal } : {}));
    this.#noteAppendOnly(holdings);
    // The table has changed, so check it soon: the other writers may have lost data too.
    if (holdings.snapshotId !== this.#snapshotId) this.#task?.wake(CHECK_MS.disk);
    return holdings;
  }

  /** Does one step of the upkeep. Returns false if another writer has just failed at it, because that writer shows the error. */
  maintain(writer: TableWriter, target: GrowingTarget, signal: AbortSignal): Promise<boolean> {
    return withTableLock(this.#member.openHome, target, async (tables) => {
      if (this.#failureOfOther('upkeep', writer) !== undefined) return false;
      await this.#attempt('upkeep', writer, tables.maintainTable(target, { signal }));
      return true;
    });
  }

  /** Notifies the user that the table is damaged. Only one notice is sent, however many writers find the damage. */
  reportDamage(damaged: readonly string[]): void {
    this.#reports++;
    if (this.#reports > 1) return;
    const body = damageText(this.#target.path, damaged);
    this.#member.host.log(english(body));
    this.#member.host.notify('notice', { ...this.#notice, body });
  }

  async #check(signal: AbortSignal): Promise<number> {
    const target = this.#target;
    const reports = this.#reports;
    try {
      const status = await withTableLock(this.#member.openHome, target, (tables) => tables.checkTable(target, { signal }));
      this.#noteAppendOnly(status);
      await this.#wakeWriters(status, signal);
      if (this.#reports === reports) this.#reports = 0;
    } catch (error) {
      if (!isAppError(error)) throw error;
      // Wake a writer, which will get the same error and show it on its subscription.
      (this.#failures.get('read')?.writer ?? this.#nextWriter())?.wake();
    }
    return this.#pauseMs;
  }

  async #wakeWriters({ snapshotId, damaged, needsUpkeep }: TableStatus, signal: AbortSignal): Promise<void> {
    this.#snapshotId = snapshotId;
    this.#failures.get('read')?.writer.wake();
    this.#failures.delete('read');
    if (damaged.length > 0) this.reportDamage(damaged);
    for (const writer of this.#writers) if (await writer.findLosses(snapshotId, signal)) writer.wake();
    if (needsUpkeep) this.#nextWriter()?.wake();
  }

  /** Wakes all writers after a change, because they tell their customers whether the table takes revisions. */
  #noteAppendOnly({ isAppendOnly }: TableStatus): void {
    if (this.isAppendOnly === !isAppendOnly) for (const writer of this.#writers) writer.wake();
    this.isAppendOnly = isAppendOnly;
  }

  /** Picks the writers in rotation, because a particular writer may keep failing at an earlier step, and never reach the table. */
  #nextWriter(): TableWriter | undefined {
    this.#wakeCount++;
    return [...this.#writers][this.#wakeCount % this.#writers.size];
  }

  #failureOfOther(step: Step, writer: TableWriter): AppError | undefined {
    const failure = this.#failures.get(step);
    if (failure === undefined || failure.writer === writer) return undefined;
    return Math.abs(this.#member.openHome.clock.nowMs() - failure.atMs) < FAILURE_MS ? failure.error : undefined;
  }

  async #attempt<Result>(step: Step, writer: TableWriter, work: Promise<Result>): Promise<Result> {
    try {
      const result = await work;
      this.#failures.delete(step);
      return result;
    } catch (error) {
      if (isAppError(error) && !isCancelled(error)) this.#failures.set(step, { writer, error, atMs: this.#member.openHome.clock.nowMs() });
      throw error;
    }
  }
}

function damageText(path: string, damaged: readonly string[]): LocalizedText {
  const [first] = damaged;
  if (first === undefined) return say`Deliveries have disappeared from ${path}. Vouchsafe writes them again.`;
  if (isCsvPath(path))
    return say`${path} was changed or damaged. Vouchsafe writes it again, and keeps the other file with ".changed" in its name.`;
  return say`Vouchsafe repairs ${path}. Missing or damaged files: ${damaged.length}, beginning with ${first}.`;
}
