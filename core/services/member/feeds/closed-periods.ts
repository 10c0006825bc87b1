/** The closed periods of one feed, and their datasets. Invariant: a period's document is saved after its dataset, and removed after it. */

import { createHash } from 'node:crypto';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { sentenceOf } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { MadeTable } from '../../../dataset/readings/table-of-readings.ts';
import { DAY_MS } from '../../../dataset/table/intervals.ts';
import { datasetDocument, datasetWorkSchema } from '../../../sharing/dataset-record.ts';
import { type PeriodPromise, summaryOf } from '../../../sharing/listings/coverage.ts';
import { columnsHash, deliveryOf } from '../../../sharing/listings/delivery.ts';
import type { PeriodCheck } from '../../../sharing/listings/period-check.ts';
import { periodRange } from '../../../sharing/listings/periods.ts';
import { deletionOf } from '../datasets/deletion-records.ts';
import { newDataset } from '../datasets/tables.ts';
import { deletePeriodDataset } from '../deletion/deleting.ts';
import type { LocalHome } from '../home/ports.ts';
import type { StockItem, Wanted } from '../listings/stock.ts';
import type { Member } from '../member.ts';
import { periodSalt } from './salts.ts';
import { type ClosedPeriod, periodDocument, periodSchema, periodsKept, type StoredFeed, type Verdict } from './stored.ts';

export function periodName({ name, cadence }: StoredFeed, period: number): string {
  return `${name} ${new Date(periodRange(cadence, period).fromMs).toISOString().slice(0, 16)}Z`;
}

/** Stores a dataset that lists leave out. It has no lineage, because it is never sold exclusively. */
export async function addFeedDataset(participant: LocalHome, feed: StoredFeed, name: string, salt: Hex, table: MadeTable): Promise<Hex> {
  const work = newDataset(participant, feed.pseudonymIndex, name, salt);
  const tables = await participant.tables;
  await tables.writeTable(work.datasetId, table, {});
  await participant.documents.save(datasetDocument(work.datasetId), datasetWorkSchema, { ...work, ofFeed: true });
  await tables.finishImport(work.datasetId);
  return work.datasetId;
}

/** Versions with the same conditions share their verdicts. */
export function verdictKey({ conditions, sampling }: PeriodPromise): string {
  return createHash('sha256')
    .update(JSON.stringify([conditions.slots, sampling]))
    .digest('hex')
    .slice(0, 16);
}

export function verdictOf({ miss, columns }: Pick<PeriodCheck, 'miss' | 'columns'>): Verdict {
  return { reason: miss, ...summaryOf(columns) };
}

export class ClosedPeriods {
  readonly #member: Member;
  readonly #listingId: Hex;
  /** Oldest first. */
  readonly #all: ClosedPeriod[];
  readonly #byNumber: Map<number, ClosedPeriod>;
  /** Views and offers store verdicts while the feed counts late readings and removes periods. */
  readonly #writing = createQueue();

  private constructor(member: Member, listingId: Hex, all: ClosedPeriod[]) {
    this.#member = member;
    this.#listingId = listingId;
    this.#all = all;
    this.#byNumber = new Map(all.map((closed) => [closed.period, closed]));
  }

  static async load(member: Member, listingId: Hex): Promise<ClosedPeriods> {
    const stored = await member.participant.records(periodDocument(listingId, ''), periodSchema);
    const sorted = stored.toSorted((left, right) => left.period - right.period);
    return new ClosedPeriods(member, listingId, sorted);
  }

  get all(): readonly ClosedPeriod[] {
    return this.#all;
  }

  get(period: number): ClosedPeriod | undefined {
    return this.#byNumber.get(period);
  }

  /** Reads a period's table. Without a readable one, the result has no columns, and `miss` says why if that is known. */
  async check(period: number, promised: PeriodPromise): Promise<Pick<PeriodCheck, 'miss' | 'columns'>> {
    const datasetId = this.get(period)?.datasetId;
    if (!datasetId) return { miss: null, columns: [] };
    try {
      return await (await this.#member.participant.tables).checkPeriod(datasetId, promised, period);
    } catch (error) {
      if (!isAppError(error)) throw error;
      return { miss: sentenceOf(error.sentences.what), columns: [] };
    }
  }

  /** Tells whether a period meets one version's conditions. Its table is read once for each set of conditions. */
  async verdict(period: number, promised: PeriodPromise): Promise<Verdict> {
    const key = verdictKey(promised);
    const { reason = null, verdicts } = this.get(period) ?? {};
    const known = verdicts?.[key];
    if (reason !== null) return { ...summaryOf([]), ...known, reason };
    if (known !== undefined) return known;
    const check = await this.check(period, promised);
    const verdict = verdictOf(check);
    if (check.columns.length > 0)
      await this.#writing(async () => {
        const closed = this.get(period);
        if (closed !== undefined) await this.#save({ ...closed, verdicts: { ...closed.verdicts, [key]: verdict } });
      });
    return verdict;
  }

  save(closed: ClosedPeriod): Promise<void> {
    return this.#writing(() => this.#save(closed));
  }

  async #save(closed: ClosedPeriod): Promise<void> {
    const { period } = closed;
    await this.#member.participant.documents.save(periodDocument(this.#listingId, period), periodSchema, closed);
    const place = this.#all.findLastIndex((each) => each.period < period) + 1;
    this.#all.splice(place, this.#byNumber.has(period) ? 1 : 0, closed);
    this.#byNumber.set(period, closed);
  }

  /** Stores the table of a period as a dataset. The job of its first offer records it. */
  addDataset(feed: StoredFeed, period: number, table: MadeTable): Promise<Hex> {
    const { participant } = this.#member;
    return addFeedDataset(participant, feed, periodName(feed, period), periodSalt(feed.listingId, period, participant.random), table);
  }

  /** Returns the periods to offer to one subscriber, oldest first. They meet the conditions of its own version (O9). */
  async onSale({ cadence, columns }: StoredFeed, { listing, first, last, isDue, count }: Wanted): Promise<StockItem[]> {
    const series = listing.columns.filter(({ kind }) => kind !== 'time').length;
    // After a restored backup, the listing may name a column that this home does not know.
    if (columnsHash(columns.slice(0, series)) !== columnsHash(listing.columns)) return [];
    const items: StockItem[] = [];
    // A period that closed before a column was added lacks that column, and its offer would lose the deposit.
    const due = this.#all.filter(
      (each) => each.period >= first && each.period <= last && each.reason === null && each.series >= series && isDue(each.period),
    );
    for (const { period, datasetId } of due) {
      if (items.length >= count) break;
      if (datasetId === null || (await deletionOf(this.#member.participant.documents, datasetId)) !== undefined) continue;
      if ((await this.verdict(period, { ...listing, cadence })).reason !== null) continue;
      items.push({ datasetId, delivery: deliveryOf(this.#listingId, period, periodRange(cadence, period), listing.columns) });
    }
    return items;
  }

  /** Returns the periods that closed longer ago than the retention, and the oldest ones beyond the feed's number of periods. */
  expired(feed: StoredFeed, nowMs: number): ClosedPeriod[] {
    const surplus = this.#all.length - periodsKept(feed);
    return this.#all.filter(({ closedAtMs }, place) => place < surplus || closedAtMs + feed.keepDays * DAY_MS <= nowMs);
  }

  async remove({ period, datasetId }: ClosedPeriod): Promise<void> {
    if (datasetId !== null) await deletePeriodDataset(this.#member, datasetId);
    await this.#writing(async () => {
      await this.#member.participant.documents.remove(periodDocument(this.#listingId, period));
      const place = this.#all.findIndex((each) => each.period === period);
      if (this.#byNumber.delete(period)) this.#all.splice(place, 1);
    });
  }
}
