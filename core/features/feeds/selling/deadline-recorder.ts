/**
 * A feed sells readings in periods, such as hours, and can promise to record each period on the chain within a deadline. That shows buyers
 * how early the data existed. This file starts those recordings (rule O10), and notifies the owner if a period misses its deadline. Only
 * the chain decides whether a period is in time, so neither a restored backup nor a wrong clock can change that. Each recording runs as a
 * job on the agenda, the member's queue of background work.
 */
import type { Hex } from '../../../base/bytes.ts';
import { listed, say } from '../../../base/sentence.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { loadDeletion } from '../../../trade/datasets/deletion-records.ts';
import { isSkipped, type Listing } from '../../listings/rules/listing.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { ClosedPeriods } from './closed-periods.ts';
import { deadlineRemedy } from './health-rules.ts';
import type { StoredFeed } from './records.ts';

/** The pause before a failed recording is retried. It allows several attempts even under the shortest deadline. */
const RETRY_MS = 2 * 60_000;

const jobOf = (id: Hex) => ({ kind: 'dataset', id }) as const;

export class Recorder {
  readonly #member: MemberContext;
  readonly #selling: Selling;
  readonly #closed: ClosedPeriods;
  /** The periods to check, each with the dataset that is being recorded. */
  readonly #pending = new Map<number, Hex | null>();
  /** The versions of the feed's listing (its published price and conditions), newest first. */
  #versions: readonly Listing[] = [];

  constructor(member: MemberContext, selling: Selling, closed: ClosedPeriods) {
    this.#member = member;
    this.#selling = selling;
    this.#closed = closed;
  }

  /** Why a period cannot be recorded at present. */
  get error(): unknown {
    return this.#jobs.find(({ error }) => error !== null)?.error;
  }

  get isBusy(): boolean {
    return this.#jobs.some(({ state }) => state === 'running');
  }

  get #jobs() {
    return [...this.#pending.values()].flatMap((datasetId) => (datasetId && this.#member.agenda.view(jobOf(datasetId))) ?? []);
  }

  add(period: number): void {
    this.#pending.set(period, null);
  }

  /**
   * Starts the recordings that are due, and returns the progress for the feed to store. Call it only after the feed has adopted the chain's
   * existing records, that is, linked them to its periods (adoption.ts, rule O8). Otherwise a period could be recorded twice.
   */
  async reconcile(feed: StoredFeed, versions: readonly Listing[]): Promise<StoredFeed['recording']> {
    const { openHome, agenda, changed } = this.#member;
    const { cadence, recordWithinSeconds = 0, recording } = feed;
    const dueFrom = recording?.dueFrom ?? 0;
    // After the program starts, and after each new version of the listing, check every period whose deadline may not have passed.
    if (versions.length !== this.#versions.length) for (const period of this.#closed.numbers) if (period >= dueFrom) this.add(period);
    this.#versions = versions.toReversed();

    const blockSeconds = openHome.index.status().blockSeconds ?? 0;
    const periods = [...this.#pending.keys()].sort((left, right) => left - right);
    const timings = await this.#closed.timings(feed, periods);
    let isOverdue = recording?.isOverdue ?? false;
    for (const period of periods) {
      const datasetId = await this.#datasetForSale(feed, period);
      const timing = timings.get(period);
      if (datasetId !== null && timing === 'pending') {
        await this.#record(period, datasetId);
        continue;
      }

      this.#pending.delete(period);
      if (datasetId === null) continue;
      if (timing === 'overdue') {
        await agenda.remove(jobOf(datasetId));
        if (!isOverdue) this.#notify(feed, period);
      }
      isOverdue = timing === 'overdue';
      this.#selling.wake();
      changed('feeds');
    }
    return { dueFrom: Math.max(dueFrom, periodAt(cadence, 1000 * (blockSeconds - recordWithinSeconds) - 1)), isOverdue };
  }

  /**
   * Returns the period's dataset if it meets the conditions of any version of the listing, because subscribers may still be on older
   * versions.
   */
  async #datasetForSale({ cadence }: StoredFeed, period: number): Promise<Hex | null> {
    if (isSkipped(this.#versions, period)) return null;
    const datasetId = (await this.#closed.get(period))?.datasetId;
    if (!datasetId || (await loadDeletion(this.#member.openHome.documents, datasetId)) !== undefined) return null;
    for (const listing of this.#versions)
      if ((await this.#closed.verdict(period, { ...listing, cadence })).reason === null) return datasetId;
    return null;
  }

  /**
   * Starts the job that records a period, or restarts it after a failure.
   * The job is never saved to disk, because in a restored backup it would run before the feed has adopted the chain's records.
   */
  async #record(period: number, datasetId: Hex): Promise<void> {
    const { agenda, openHome } = this.#member;
    const job = agenda.view(jobOf(datasetId));
    const hasStopped = job?.state === 'failed' || job?.state === 'paused';
    if (hasStopped && Math.abs(openHome.clock.nowMs() - job.restingSinceMs) >= RETRY_MS) await agenda.remove(jobOf(datasetId));
    agenda.resume([jobOf(datasetId)]);
    this.#pending.set(period, datasetId);
  }

  #notify({ name, cadence }: StoredFeed, period: number): void {
    const start = new Date(periodRange(cadence, period).fromMs);
    this.#member.host.notify('notice', {
      about: { kind: 'feed', id: name, side: 'owner' },
      title: say`The feed "${name}" has missed a deadline`,
      body: listed([say`Periods that were not recorded in time are not sent. The first one began at ${start}.`, deadlineRemedy], ' '),
    });
  }
}
