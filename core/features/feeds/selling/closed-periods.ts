/**
 * Manages the closed periods of a feed. A feed sells a machine's readings in periods, such as hours, and a period is closed once its table
 * is stored as a dataset. This file checks each period against the conditions in the feed's listing (its published description and price),
 * caches the result (the verdict), and picks the periods to offer to a subscriber. Subscribers may be on different versions of the listing,
 * with different conditions. The file also deletes a period's dataset and the viewer's cached summaries.
 * Invariant: a period's document is saved after its dataset, and removed after it.
 */
import { createHash } from 'node:crypto';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { sentenceOf } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { MadeTable } from '../../../dataset/readings/table-of-readings.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { whileOnline } from '../../../platform/rules/chain/while-online.ts';
import { WITHHELD_RUNS_MAX, type Withheld } from '../../../platform/rules/market/withheld.ts';
import { deleteSummaries } from '../../../platform/tables/viewer/summaries.ts';
import { loadDeletion, newDeletion, saveDeletion } from '../../../trade/datasets/deletion-records.ts';
import { newDataset } from '../../../trade/datasets/tables.ts';
import { unendedSales } from '../../../trade/owner/withdrawal.ts';
import { type DatasetWork, datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { claimedColumns, columnsHash, deliveryOf } from '../../listings/rules/delivery.ts';
import type { StockItem, Wanted } from '../../listings/selling/ports.ts';
import { type DeadlinePromise, deadlineMs, isInTime, periodRange } from '../../periods/rules/periods.ts';
import { type PeriodPromise, summaryOf } from '../rules/coverage.ts';
import type { PeriodCheck } from '../rules/period-check.ts';
import { periodSalt } from '../rules/period-salt.ts';
import { PeriodDocuments } from './period-documents.ts';
import {
  type ClosedPeriod,
  describeRevision,
  isSendable,
  revisionDatasets,
  type SentRevision,
  type StoredFeed,
  type Verdict,
} from './records.ts';

export function periodName({ name, cadence }: StoredFeed, period: number): string {
  return `${name} ${new Date(periodRange(cadence, period).fromMs).toISOString().slice(0, 16)}Z`;
}

/**
 * Stores a feed's table as a dataset that the lists of datasets hide.
 * It needs no lineage (the record of where its data came from), because it is never sold exclusively.
 */
export async function addFeedDataset(openHome: LocalHome, work: DatasetWork, table: MadeTable): Promise<Hex> {
  const tables = await openHome.tables;
  await tables.writeTable(work.datasetId, table, {});
  await openHome.documents.save(datasetDocument(work.datasetId), { ...work, ofFeed: true });
  await tables.finishImport(work.datasetId);
  return work.datasetId;
}

/** Returns the key under which a verdict is cached. Versions of the listing with the same conditions get the same key. */
export function verdictKey({ conditions, sampling, moreSlots, tests }: PeriodPromise): string {
  // Stored verdicts are found by this key, so its form must not change.
  return createHash('sha256')
    .update(JSON.stringify([conditions.slots, sampling, ...(tests ? [moreSlots, tests] : [])]))
    .digest('hex')
    .slice(0, 16);
}

export function verdictOf({ miss, columns, failedTest }: Omit<PeriodCheck, 'known'>): Verdict {
  return { reason: miss, ...summaryOf(columns), ...(failedTest !== undefined && { failedTest }) };
}

/**
 * Whether a period was recorded on the chain by its deadline.
 * It is `pending` while it has no record and no block is later than the deadline.
 */
export type Timing = 'in-time' | 'pending' | 'overdue';

export class ClosedPeriods extends PeriodDocuments {
  readonly #member: MemberContext;
  readonly #listingId: Hex;
  /**
   * For each set of conditions, the periods that cannot be sold under it.
   * Nobody ever buys them, so without this cache every round of offers would read them again.
   */
  readonly #unfit = new Map<string, Set<number>>();
  /**
   * Caches, for each subscriber, the periods that it had not bought when the list of periods last changed.
   * A round of offers then need not scan all stored periods.
   */
  readonly #unbought = new WeakMap<Wanted['bought'], { readonly of: readonly number[]; readonly periods: readonly number[] }>();
  /** Caches the results of `sendableRevision`, which is asked for all periods after each acknowledgement. */
  readonly #sendable = new Map<number, number | null>();
  /** Orders the writes, because views and offers store verdicts while the feed counts late readings and removes periods. */
  readonly #mutex = createQueue();

  constructor(member: MemberContext, listingId: Hex) {
    super(member.openHome, listingId);
    this.#member = member;
    this.#listingId = listingId;
  }

  /**
   * Checks a period's table against the promised conditions.
   * If there is no readable table, the result has no columns, and `miss` gives the reason if it is known.
   */
  async check(period: number, promised: PeriodPromise): Promise<Omit<PeriodCheck, 'known'>> {
    const datasetId = (await this.get(period))?.datasetId;
    if (!datasetId) return { miss: null, columns: [] };
    const { openHome, closing } = this.#member;
    try {
      return await (await openHome.tables).checkPeriod(datasetId, promised, period, { signal: closing });
    } catch (error) {
      if (!isAppError(error)) throw error;
      return { miss: sentenceOf(error.sentences.what), columns: [] };
    }
  }

  /**
   * Returns whether a period meets the conditions of one version of the listing. The table is read only once for each set of conditions.
   */
  async verdict(period: number, promised: PeriodPromise): Promise<Verdict> {
    const key = verdictKey(promised);
    const { reason = null, verdicts, datasetId } = (await this.get(period)) ?? {};
    const known = verdicts?.[key];
    if (reason !== null) return { ...summaryOf([]), ...known, reason };
    if (known !== undefined) return known;

    const check = await this.check(period, promised);
    const verdict = verdictOf(check);
    if (check.columns.length > 0)
      await this.#mutex(async () => {
        const closed = await this.get(period);
        if (closed !== undefined && closed.datasetId === datasetId)
          await super.save({ ...closed, verdicts: { ...closed.verdicts, [key]: verdict } });
      });
    return verdict;
  }

  /**
   * Returns whether each period was recorded in time, according to the local index of the chain.
   * The result is empty if the feed has no deadline.
   */
  async timings(feed: DeadlinePromise, periods: readonly number[]): Promise<Map<number, Timing>> {
    const timings = new Map<number, Timing>();
    if (feed.recordWithinSeconds === undefined) return timings;
    const { index } = this.#member.openHome;
    const readTiming = (period: number, datasetId: Hex) =>
      index.read((tables, newest): Timing => {
        if (isInTime(feed, period, tables.recordedSeconds(datasetId))) return 'in-time';
        return isInTime(feed, period, newest.seconds) ? 'pending' : 'overdue';
      });
    const readAll = async () => {
      for (const period of periods) {
        const datasetId = (await this.get(period))?.datasetId;
        if (datasetId) timings.set(period, await whileOnline(() => readTiming(period, datasetId), 'pending' as const));
      }
    };
    await index.reading(readAll, { orOld: true, freshMs: Infinity });
    return timings;
  }

  override save(closed: ClosedPeriod): Promise<void> {
    return this.#mutex(async () => {
      const earlier = await this.get(closed.period);
      await super.save(closed);
      this.#sendable.delete(closed.period);
      if (earlier?.reason || (earlier && earlier.datasetId !== closed.datasetId)) this.#unfit.clear();
    });
  }

  /** Returns the number of the period's newest revision, or null if the period has nothing to send. */
  async sendableRevision(period: number): Promise<number | null> {
    const known = this.#sendable.get(period);
    if (known !== undefined) return known;
    return this.#mutex(async () => {
      const closed = await this.get(period);
      const revision = closed !== undefined && (await this.isIntact(closed)) ? (closed.revision ?? 0) : null;
      this.#sendable.set(period, revision);
      return revision;
    });
  }

  /** Whether the period has a version that can be sent, and the owner has not deleted its dataset. */
  async isIntact(closed: ClosedPeriod): Promise<boolean> {
    const deletion = closed.datasetId && (await loadDeletion(this.#member.openHome.documents, closed.datasetId));
    return isSendable(closed) && !deletion;
  }

  /** Marks the period's newest revision as sent, and describes it. Returns null if the period has nothing to send. */
  async markSent(period: number): Promise<SentRevision | null> {
    const closed = await this.get(period);
    this.#sendable.delete(period);
    if (closed === undefined || !(await this.isIntact(closed))) return null;
    if (!closed.isSent) await this.save({ ...closed, isSent: true });
    return describeRevision(this.#member.openHome.documents, closed);
  }

  /** Whether the period's dataset has never been sent or uploaded, and no job or offer is about to upload it. */
  async isUnsent(period: number): Promise<boolean> {
    const { openHome, agenda } = this.#member;
    const { datasetId, isSent } = (await this.get(period)) ?? {};
    if (!datasetId || isSent || agenda.view({ kind: 'dataset', id: datasetId }) !== undefined) return false;
    if ((await loadDeletion(openHome.documents, datasetId)) !== undefined) return false;
    if ((await unendedSales(openHome, datasetId)).length > 0) return false;
    return (await openHome.documents.load(datasetDocument(datasetId)))?.state === 'imported';
  }

  /** Whether late readings can still join the period's first version. */
  async takesLateReadings(feed: DeadlinePromise, period: number): Promise<boolean> {
    if ((await this.get(period))?.revision !== undefined) return false;
    return this.#member.openHome.clock.nowMs() < deadlineMs(feed, period) && (await this.isUnsent(period));
  }

  /** Gives a period another dataset, unless its upload has begun. Returns whether it did. No offer may be drafted meanwhile. */
  async replace(closed: ClosedPeriod): Promise<boolean> {
    const replaced = (await this.get(closed.period))?.datasetId;
    if (!replaced || !(await this.isUnsent(closed.period))) return false;
    await this.save({ ...closed, replaced, replacedAtMs: this.#member.openHome.clock.nowMs() });
    await deletePeriodDataset(this.#member, replaced);
    return true;
  }

  /** Stores the table of a period as a dataset. The dataset is not recorded on the chain yet. */
  addDataset(feed: StoredFeed, period: number, table: MadeTable): Promise<Hex> {
    const { openHome } = this.#member;
    const work = newDataset(openHome, feed.pseudonymIndex, periodName(feed, period), periodSalt(feed.listingId, period, openHome.random));
    return addFeedDataset(openHome, feed.sealedData ? { ...work, sealed: { listingSalt: feed.salt, period } } : work, table);
  }

  /**
   * Returns the periods to offer to a subscriber, oldest first.
   * Each meets the conditions and tests of the subscriber's version (rule O9), and was recorded by the feed's deadline (rule O11).
   */
  async onSale(feed: StoredFeed, { listing, first, last, bought, isDue, count }: Wanted): Promise<StockItem[]> {
    const { cadence, columns } = feed;
    const series = listing.columns.filter(({ kind }) => kind !== 'time').length;
    // After a backup was restored, the listing may name a column that the feed's local settings lack.
    if (columnsHash(columns.slice(0, series)) !== columnsHash(listing.columns)) return [];

    const items: StockItem[] = [];
    const key = verdictKey({ ...listing, cadence });
    const unfit = this.#unfit.getOrInsert(key, new Set());
    for (const period of this.#unboughtPeriods(bought)) {
      if (period > last || items.length >= count) break;
      const closed = period >= first && !unfit.has(period) && isDue(period) ? await this.get(period) : undefined;
      if (closed === undefined) continue;
      if (closed.reason !== null || closed.verdicts?.[key]?.reason) {
        unfit.add(period);
        continue;
      }

      const { datasetId } = closed;
      if (datasetId === null || (await loadDeletion(this.#member.openHome.documents, datasetId)) !== undefined) continue;
      if ((await this.verdict(period, { ...listing, cadence })).reason !== null) continue;
      const timing = (await this.timings(feed, [period])).get(period) ?? 'in-time';
      if (timing === 'overdue') unfit.add(period);
      // Stop at a period that is still being recorded, so the subscriber gets its periods in order even if a later one was recorded sooner.
      if (timing === 'pending' && this.#member.agenda.view({ kind: 'dataset', id: datasetId })?.error === null) break;
      if (timing !== 'in-time') continue;
      // A period that closed before a column was added lacks that column. An offer that claimed it would lose the deposit.
      const claimed = claimedColumns(listing).slice(0, 1 + closed.series);
      const delivery = deliveryOf(this.#listingId, period, periodRange(cadence, period), claimed);
      const withheld = listing.tests === undefined ? [] : await this.#withheldBefore(period, first, { ...listing, cadence }, unfit);
      items.push({ datasetId, delivery, ...(withheld.length > 0 && { withheld }) });
    }
    return items;
  }

  /** Returns the latest periods that failed a test, from `next` back to the previous sellable period or to `first`. */
  async #withheldBefore(next: number, first: number, promised: PeriodPromise, unfit: ReadonlySet<number>): Promise<Withheld> {
    const runs: Withheld = [];
    for (const period of this.numbers.filter((each) => each >= first && each < next).reverse()) {
      const { reason, failedTest } = await this.verdict(period, promised);
      if (reason === null && !unfit.has(period)) break;
      if (failedTest === undefined) continue;
      const run = runs.at(-1);
      if (run?.[0] === period + 1 && run[2] === failedTest) run[0] = period;
      else if (runs.length < WITHHELD_RUNS_MAX) runs.push([period, period, failedTest]);
      else break;
    }
    return runs;
  }

  #unboughtPeriods(bought: Wanted['bought']): readonly number[] {
    const known = this.#unbought.get(bought);
    if (known?.of === this.numbers) return known.periods;
    const periods = this.numbers.filter((period) => !bought.has(period));
    this.#unbought.set(bought, { of: this.numbers, periods });
    return periods;
  }

  override async remove(period: number): Promise<void> {
    const closed = await this.get(period);
    for (const datasetId of closed ? revisionDatasets(closed) : []) if (datasetId) await deletePeriodDataset(this.#member, datasetId);
    deleteSummaries(this.#member.openHome.folders.periodSummaries('own', this.#listingId), period, period);
    await this.#mutex(() => super.remove(period));
    this.#sendable.delete(period);
    for (const unfit of this.#unfit.values()) unfit.delete(period);
  }
}

/** Begins to delete the dataset of a feed's period, if it exists. It has no entry in the catalogue, and no exclusive sale. */
export async function deletePeriodDataset({ openHome, agenda }: MemberContext, datasetId: Hex): Promise<void> {
  const { documents, clock } = openHome;
  const work = await documents.load(datasetDocument(datasetId));
  if (work === undefined || (await loadDeletion(documents, datasetId)) !== undefined) return;
  const { name, pseudonymIndex } = work;
  const deletion = newDeletion({ datasetId, name, pseudonymIndex, askedAtMs: clock.nowMs(), sent: null });
  await saveDeletion(documents, { ...deletion, isUnlisted: true, ofFeed: true });
  agenda.resume([{ kind: 'deletion', id: datasetId }]);
}

/**
 * Deletes the cached summaries of all feeds, because a period's dataset does not name its feed.
 * That is acceptable, because users rarely delete such a dataset by hand.
 */
export function deletePeriodSummaries({ folders }: LocalHome): void {
  for (const folder of folders.ownPeriodSummaries()) deleteSummaries(folder, 0, Infinity);
}
