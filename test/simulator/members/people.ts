/** What the owners and buyers do, and what they remember of it. The checks compare the programs with these records. */
import type { Hex } from '../../../core/base/bytes.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { Computer } from './computer.ts';
import { COIN } from './network.ts';
import { type Row, readTable } from './tables.ts';
import { DAY_MS, HOUR_MS, startOfDay, today } from './time.ts';

export const KEEP_DAYS = 15;
/** The machines send all of these. */
export const SERIES = Array.from({ length: 12 }, (_, index) => `s${index + 1}`);
/** A feed begins with this many series, and so does the fleet's template. */
export const FIRST_COLUMNS = 2;
export const AMPLE_BUDGET = 400n * COIN;
export const UNIT = 'Cel';
const NAME = 'press';

export const readingTimes = (day: number): number[] => [0, 6, 12, 18].map((hour) => startOfDay(day) + hour * HOUR_MS);
const columnOf = (title: string) => ({ series: `${NAME}.${title}`, title, unit: UNIT });

export interface GivenShare {
  readonly shareId: string;
  readonly listingId: Hex;
  /** What the listing sells, or null for a feed. */
  readonly datasetId: Hex | null;
  readonly firstDay: number;
  /** What the owner has chosen. */
  readonly isFree: boolean;
  /** The confirmed partner, or the delegate that has its mandate. */
  partner?: Hex;
  /** The newest block at the time when the program called the share ended. */
  endBlock?: number;
}

export class Owner extends Computer {
  readonly feed = { name: NAME, link: '', listingId: '', price: COIN / 10n, columns: FIRST_COLUMNS };
  readonly dataset = { datasetId: '', link: '', listingId: '', price: '' };
  readonly shares: GivenShare[] = [];
  /** The days whose readings the machine still has to send. */
  readonly backlog: number[] = [];
  /** The sent days that every subscriber must get. A wider feed or a lost journal ends that duty for earlier days. */
  owedDays: number[] = [];
  /** The feed's deadline. */
  recordWithinSeconds: number | undefined;
  readonly daysAtRisk = new Set<number>();
  isMachineDead = false;
  /** Whether the computer's clock was behind that of its source's process when the machine last sent readings. */
  wasClockBehind = false;
  /** When the machine last sent readings, and the pauses before. */
  sentMs = Date.now();
  readonly pausesMs: number[] = [];
  #source: InfluxSource = { port: 0, token: '' };

  /** No two readings of a run have the same value. */
  reading(ms: number, series: string): number {
    return (100 * (ms - startOfDay(-1))) / HOUR_MS + SERIES.indexOf(series) + (this.name.endsWith('1') ? 0.25 : 0.5);
  }

  /** Adds a source and a daily feed, and lists yesterday's readings as a dataset. */
  async beginSelling(): Promise<void> {
    const { address, token } = await this.call('source.add', { name: NAME, url: 'influx://127.0.0.1:0', keepDays: KEEP_DAYS });
    this.#source = { port: Number(new URL(address).port), token: token as string };
    await this.#send(-1);
    const columns = SERIES.slice(0, this.feed.columns).map(columnOf);
    const terms = { price: String(this.feed.price), checkOnDelivery: true, admits: 'all' } as const;
    const feed = await this.call('feed.add', {
      ...terms,
      name: NAME,
      source: NAME,
      columns,
      between: [],
      periodSeconds: DAY_MS / 1000,
      fromMs: startOfDay(0),
      graceSeconds: 0,
      recordWithinSeconds: this.recordWithinSeconds,
      keepDays: KEEP_DAYS,
      pseudonymIndex: 0,
    });
    Object.assign(this.feed, { link: feed.link, listingId: feed.listingId });
    const yesterday = { name: NAME, fromMs: startOfDay(-1), toMs: startOfDay(0), columns, pseudonymIndex: 0 };
    const { datasetId } = await this.call('source.import', yesterday);
    const { priced } = await this.call('listing.add', { ...terms, datasetId, keywords: [] });
    Object.assign(this.dataset, { datasetId, link: priced.link, listingId: priced.listingId, price: priced.price });
  }

  async sendBacklog(): Promise<void> {
    for (const day of this.backlog.splice(0)) {
      await this.#send(day);
      this.owedDays.push(day);
    }
  }

  async addColumn(): Promise<void> {
    const { columns } = await this.call('feed.get', { name: NAME });
    // An attempt that has failed may have added the column.
    const addColumns = SERIES.slice(columns.length, this.feed.columns + 1).map(columnOf);
    this.feed.columns = (await this.call('feed.change', { name: NAME, addColumns })).columns.length;
    this.owedDays = [];
  }

  override async restoreBackup(): Promise<void> {
    await super.restoreBackup();
    this.owedDays = [];
  }

  /** A restore suspends the listing of the dataset. */
  async confirmListing(): Promise<void> {
    const { datasetId, price } = this.dataset;
    await this.call('listing.add', { datasetId, price, keywords: [] });
  }

  #send(day: number): Promise<void> {
    const fieldsAt = (ms: number) => SERIES.map((series) => `${series}=${this.reading(ms, series)}`).join();
    const lines = readingTimes(day).map((ms) => `${NAME} ${fieldsAt(ms)} ${ms / 1000}\n`);
    this.pausesMs.push(Date.now() - this.sentMs);
    this.sentMs = Date.now();
    this.wasClockBehind = this.clockErrorMs < 0;
    return sendLines(this.#source, lines.join(''));
  }
}

export interface Subscription {
  readonly subscriptionId: Hex;
  readonly table: string;
  readonly sinceMs: number;
}

export type TableChoice = 'old' | 'delta' | 'csv';

export class Buyer extends Computer {
  /** Where a new subscription may write. */
  readonly tableChoices: readonly TableChoice[] = ['old', 'delta', 'csv'];
  /** The number of series in a table that does not grow with its feeds. */
  readonly fixedColumns: number | undefined;
  /** The present subscription of each owner's feed. */
  readonly subscriptions = new Map<Owner, Subscription>();
  /** The budget of each subscription that the buyer has ever had. */
  readonly budgets = new Map<string, bigint>();
  /** The periods whose payment a restore of the network has lost, and that are too late to be sold again. */
  readonly unpaid: { readonly owner: Owner; readonly day: number; readonly offerId: string }[] = [];

  subscribe(owner: Owner, table: string): Promise<void> {
    return this.addSubscription(owner, table, { path: table });
  }

  async unsubscribe(owner: Owner): Promise<void> {
    const { subscriptionId } = this.subscriptions.get(owner) as Subscription;
    await this.call('subscription.stop', { subscriptionId });
  }

  rowsOf(_owner: Owner, table: string): Promise<Row[]> {
    return readTable(table);
  }

  /** Subscribes from the feed's first day on. */
  protected async addSubscription(owner: Owner, table: string, destination: { readonly path?: string }): Promise<void> {
    const { subscriptionId } = await this.call('subscription.add', {
      listing: owner.feed.link,
      budget: String(AMPLE_BUDGET),
      fromMs: startOfDay(0),
      untilMs: startOfDay(10_000),
      ...destination,
      pseudonymIndex: 0,
    });
    this.subscriptions.set(owner, { subscriptionId: subscriptionId as Hex, table, sinceMs: Date.now() });
    this.budgets.set(subscriptionId, AMPLE_BUDGET);
  }

  newTable(owner: Owner, format: 'delta' | 'csv'): string {
    return `${this.home}-${owner.name}-day-${today()}.${format}`;
  }
}
