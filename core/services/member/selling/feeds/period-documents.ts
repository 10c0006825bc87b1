/** The documents of one feed's closed periods. A feed keeps thousands, so opening it reads only their names and a summary. */
import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { DAY_MS } from '../../../../dataset/table/intervals.ts';
import { documentFamily } from '../../../../sharing/documents.ts';
import { periodAt } from '../../../../sharing/listings/periods.ts';
import { periodId } from '../../home/period-names.ts';
import type { LocalHome } from '../../home/ports.ts';
import { type ClosedPeriod, periodDocument, periodsKept, type StoredFeed } from './records.ts';

type Home = Pick<LocalHome, 'documents' | 'record'>;

/**
 * The summary is saved before a period changes, and leaves that period out.
 * Together with that period's document it is exact, whether or not a crash has prevented the change.
 */
const summarySchema = z.strictObject({ version: z.literal(1), except: z.int(), late: z.int(), cursor: z.int() });
const summaryDocument = documentFamily('late-', summarySchema);

export class PeriodDocuments {
  readonly #home: Home;
  readonly #listingId: Hex;
  readonly #documents = new Map<number, ReturnType<typeof periodDocument>>();
  readonly #unreadable = new Set<number>();
  /** The closing times that the retention has read. */
  readonly #closedAtMs = new Map<number, number>();
  #numbers: readonly number[] = [];
  #late = 0;
  #cursor = 0;

  constructor(home: Home, listingId: Hex) {
    this.#home = home;
    this.#listingId = listingId;
  }

  /** Call it once, before any other method. Without a summary, it reads all periods. */
  async open(): Promise<this> {
    const prefix = periodDocument(`${this.#listingId}-`).name;
    for (const name of await this.#home.documents.list(prefix))
      this.#documents.set(Number.parseInt(name.slice(prefix.length), 10), { name, schema: periodDocument.schema });
    this.#sort();
    const summary = await this.#home.record(summaryDocument(this.#listingId));
    const parts: (Pick<ClosedPeriod, 'late' | 'cursor'> | undefined)[] = [summary];
    for (const period of summary ? [summary.except] : this.#numbers) parts.push(await this.get(period));
    for (const part of parts) {
      this.#late += part?.late ?? 0;
      this.#cursor = Math.max(this.#cursor, part?.cursor ?? 0);
    }
    return this;
  }

  /** Oldest first. */
  get numbers(): readonly number[] {
    return this.#numbers;
  }

  /** The number of late readings in all periods. */
  get late(): number {
    return this.#late;
  }

  /** The late readings before this position of the journal are counted. */
  get cursor(): number {
    return this.#cursor;
  }

  has(period: number): boolean {
    return this.#documents.has(period);
  }

  /** Also returns undefined for an unreadable document, which the home reports. Its period stays closed. */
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
    // An ended feed would keep its summary for good.
    if (this.#documents.size === 1) await this.#home.documents.remove(summaryDocument(this.#listingId));
    await this.#home.documents.remove(document);
    this.#documents.delete(period);
    this.#closedAtMs.delete(period);
    this.#late = otherLate;
    this.#sort();
  }

  /** Returns the periods that closed longer ago than the retention, and the oldest ones beyond the feed's number of periods. */
  async expired(feed: Pick<StoredFeed, 'keepDays' | 'cadence'>, nowMs: number): Promise<number[]> {
    const numbers = this.#numbers;
    const limitMs = nowMs - feed.keepDays * DAY_MS;
    const expired = numbers.slice(0, Math.max(0, numbers.length - periodsKept(feed)));
    // A period closes after its end, so later ones need not be read.
    const last = periodAt(feed.cadence, Math.max(0, limitMs));
    for (const period of numbers.slice(expired.length)) {
      if (period > last) break;
      const closedAtMs = this.#closedAtMs.get(period) ?? (await this.get(period))?.closedAtMs ?? Infinity;
      this.#closedAtMs.set(period, closedAtMs);
      if (closedAtMs <= limitMs) expired.push(period);
    }
    return expired;
  }

  /** Returns the number of late readings in the other periods. */
  async #summariseWithout(except: number): Promise<number> {
    const late = this.#late - ((await this.get(except))?.late ?? 0);
    await this.#home.documents.save(summaryDocument(this.#listingId), { version: 1, except, late, cursor: this.#cursor });
    return late;
  }

  #sort(): void {
    this.#numbers = [...this.#documents.keys()].sort((left, right) => left - right);
  }
}
