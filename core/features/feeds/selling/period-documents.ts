/**
 * Stores one document for each closed period of a feed, that is, for each finished time slice of readings.
 * A feed has thousands of them, so `open` reads only their names and a summary, and the documents load on demand.
 * The summary counts the late readings, which arrived after their period had closed. A home is the folder with a member's keys and data.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { periodId } from '../../../platform/member/home/period-names.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import { type ClosedPeriod, periodDocument, type StoredFeed } from './records.ts';

type Home = Pick<LocalHome, 'documents' | 'record'>;

/**
 * The summary holds the totals of all periods apart from the period `except`.
 * This makes updates safe against crashes: before a period changes, we save the summary without that period.
 * `open` adds that period's document to the summary, which gives the exact totals whether or not the change was written.
 */
const summarySchema = z.strictObject({ version: z.literal(1), except: z.int(), late: z.int(), cursor: z.int() });
const summaryDocument = documentFamily('late-', summarySchema);

export class PeriodDocuments {
  readonly #home: Home;
  readonly #listingId: Hex;
  readonly #documents = new Map<number, ReturnType<typeof periodDocument>>();
  readonly #unreadable = new Set<number>();
  /** Caches the closing times that `expired` has read. */
  readonly #closedAtMs = new Map<number, number>();
  #numbers: readonly number[] = [];
  #late = 0;
  #cursor = 0;

  constructor(home: Home, listingId: Hex) {
    this.#home = home;
    this.#listingId = listingId;
  }

  /** Loads the list of periods and the totals. Call it once, before any other method. If the summary is missing, it reads all periods. */
  async open(): Promise<this> {
    const prefix = periodDocument(`${this.#listingId}-`).name;
    for (const name of await this.#home.documents.list(prefix))
      this.#documents.set(Number.parseInt(name.slice(prefix.length), 10), { name, schema: periodDocument.schema });
    this.#sort();

    const summary = await this.#home.record(summaryDocument(this.#listingId));
    const counts: (Pick<ClosedPeriod, 'late' | 'cursor'> | undefined)[] = [summary];
    for (const period of summary ? [summary.except] : this.#numbers) counts.push(await this.get(period));
    for (const count of counts) {
      this.#late += count?.late ?? 0;
      this.#cursor = Math.max(this.#cursor, count?.cursor ?? 0);
    }
    return this;
  }

  /** The numbers of the closed periods, oldest first. */
  get numbers(): readonly number[] {
    return this.#numbers;
  }

  /** The number of late readings in all periods. */
  get late(): number {
    return this.#late;
  }

  /** The position in the source's journal up to which late readings have been counted. */
  get cursor(): number {
    return this.#cursor;
  }

  has(period: number): boolean {
    return this.#documents.has(period);
  }

  /**
   * Loads a period's document. Returns undefined if there is none, or if it is unreadable.
   * The home reports an unreadable document, and its period stays closed.
   */
  async get(period: number): Promise<ClosedPeriod | undefined> {
    const document = this.#documents.get(period);
    if (document === undefined || this.#unreadable.has(period)) return undefined;
    const closed = await this.#home.record(document);
    if (closed === undefined) this.#unreadable.add(period);
    return closed;
  }

  async save(closed: ClosedPeriod): Promise<void> {
    const { period, datasetId, late, cursor } = closed;
    const earlier = await this.get(period);
    const otherLate = await this.#summariseWithout(period);
    const document = this.#documents.get(period) ?? periodDocument(periodId(this.#listingId, period, datasetId));
    await this.#home.documents.save(document, closed);
    this.#documents.set(period, document);
    this.#unreadable.delete(period);
    this.#late = otherLate + late;
    if (cursor !== (earlier?.cursor ?? 0)) this.#cursor = cursor;
    this.#sort();
  }

  async remove(period: number): Promise<void> {
    const document = this.#documents.get(period);
    if (document === undefined) return;
    const otherLate = await this.#summariseWithout(period);
    // Remove the summary with the last period, because an ended feed would otherwise keep it forever.
    if (this.#documents.size === 1) await this.#home.documents.remove(summaryDocument(this.#listingId));
    await this.#home.documents.remove(document);
    this.#documents.delete(period);
    this.#closedAtMs.delete(period);
    this.#late = otherLate;
    this.#sort();
  }

  /** Returns the periods to delete: those that closed more than `keepDays` ago. */
  async expired(feed: Pick<StoredFeed, 'keepDays' | 'cadence'>, nowMs: number): Promise<number[]> {
    const limitMs = nowMs - feed.keepDays * DAY_MS;
    const expired: number[] = [];
    // A period closes only after it has ended, so periods that end after the limit cannot have expired.
    const last = periodAt(feed.cadence, Math.max(0, limitMs));
    for (const period of this.#numbers) {
      if (period > last) break;
      const closedAtMs = this.#closedAtMs.get(period) ?? (await this.get(period))?.closedAtMs ?? Infinity;
      this.#closedAtMs.set(period, closedAtMs);
      if (closedAtMs <= limitMs) expired.push(period);
    }
    return expired;
  }

  /** Saves the summary of all other periods, and returns their number of late readings. */
  async #summariseWithout(except: number): Promise<number> {
    const late = this.#late - ((await this.get(except))?.late ?? 0);
    await this.#home.documents.save(summaryDocument(this.#listingId), { version: 1, except, late, cursor: this.#cursor });
    return late;
  }

  #sort(): void {
    this.#numbers = [...this.#documents.keys()].sort((left, right) => left - right);
  }
}
