/**
 * A feed sells a machine's readings period by period. `FeedBooks` does one buyer's bookkeeping for one feed: the requests, offers and
 * payments of all its subscriptions, as the chain shows them (docs/spec/subscriptions.md). The rules for automatic purchases take all
 * spending from here, so a restored backup and a second computer make the same decisions (rule B10). The cost of adding an offer does not
 * grow with the number of deliveries.
 */

import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { SentRevision } from '../../../platform/rules/archive/sent-revision.ts';
import type { Delivery } from '../../../platform/rules/market/delivery-claim.ts';
import type { SaleState } from '../../../platform/rules/market/market.ts';
import type { Proved } from '../../listings/rules/as-listed.ts';
import { FREE_WEI } from '../../listings/rules/order.ts';
import { type PeriodRun, PeriodSet } from '../../periods/rules/period-set.ts';
import { SentPeriods } from './sent-periods.ts';

/** What a buyer can change in a subscription. Each change raises `revision`. */
export interface Limits {
  readonly revision: number;
  readonly last: number;
  /** In wei. Null for a free feed. */
  readonly budget: bigint | null;
}

/** A request that a subscription has published on the chain. Times are in Unix seconds. */
export interface FeedRequest {
  readonly requestId: Hex;
  readonly subscriptionId: Hex;
  readonly market: Hex;
  /** The version of the listing that the request names. */
  readonly version: number;
  readonly hasTests?: boolean;
  /** Set if the request names no key for the seals of its offers, so that the owner cannot answer it. */
  readonly lacksKey?: boolean;
  readonly price: bigint;
  readonly publishedAt: number;
  readonly deadline: number;
  readonly isClosed: boolean;
  /** The subscription's limits as this request states them, or null if this program cannot read them. */
  readonly limits: Limits | null;
  /** Set if the request asks for the key of this share's channel. */
  readonly channel?: { readonly shareId: Hex } | undefined;
}

export interface FeedOffer {
  readonly offerId: string;
  readonly requestId: Hex;
  readonly subscriptionId: Hex;
  readonly market: Hex;
  readonly state: SaleState;
  readonly owner: Hex;
  readonly price: bigint;
  readonly dueAt: number;
  /** The hash of the description from which `terms`, `delivery` and `proved` were read. */
  readonly described: Hex;
  readonly terms: Hex | null;
  readonly delivery: Delivery | null;
  readonly proved: Proved;
  /** The time of the block that recorded the dataset. */
  readonly recordedSeconds: number | null;
}

export interface PaidPeriod extends Pick<FeedRequest, 'version' | 'price'> {
  readonly offerId: string;
  readonly subscriptionId: Hex;
  readonly period: number;
  /** Set if the buyer's program has moved the finished purchase to its local archive. Reading `offerId` then costs a lookup. */
  readonly isArchived?: true;
  /** Set for a {@link KeptPeriod}. The chain may lack its offer and its request. Its price is zero, because nothing is paid. */
  readonly kept?: 'free' | 'unpaid';
  /** Set if the period came through a channel. Its price is zero, and `offerId` is the id of its message, which the chain lacks. */
  readonly isSent?: true;
  /** A sold period has none, which counts as 0. */
  readonly revision?: number;
  /** Whether a correction has left no rows. There is no data then. */
  readonly isEmpty?: boolean;
  /** Whether the home knows a sent period only from the buyer's table, and has never had its data. */
  readonly isAdopted?: boolean;
}

/** A period whose data the buyer has kept, although its sale vanished from the chain when the network was restored from a backup. */
export interface KeptPeriod extends Pick<PaidPeriod, 'offerId' | 'subscriptionId' | 'period' | 'version'> {
  readonly owner: Hex;
  readonly listingId: Hex;
  readonly isFree: boolean;
}

/** A filter for payments. It returns the first and the last period to include from each subscription. */
export type WantedRange = (subscriptionId: Hex) => readonly [first: number, last: number];
const everything: WantedRange = () => [0, Infinity];

/** Consecutive paid periods at one price. */
export interface PaidRun {
  readonly first: number;
  readonly count: number;
  readonly price: bigint;
}

interface ArchivedRequest {
  readonly request: FeedRequest;
  readonly periods: PeriodSet;
  readonly offerOf: (period: number) => string;
}

class ArchivedPeriod implements PaidPeriod {
  readonly isArchived = true;
  readonly period: number;
  readonly subscriptionId: Hex;
  readonly version: number;
  readonly price: bigint;
  readonly #offerOf: ArchivedRequest['offerOf'];

  constructor({ request, offerOf }: ArchivedRequest, period: number) {
    this.period = period;
    this.subscriptionId = request.subscriptionId;
    this.version = request.version;
    this.price = request.price;
    this.#offerOf = offerOf;
  }

  get offerId(): string {
    return this.#offerOf(this.period);
  }
}

class SentPeriod implements PaidPeriod {
  readonly isSent = true;
  readonly price = 0n;
  readonly period: number;
  readonly subscriptionId: Hex;
  readonly version: number;
  readonly revision: number;
  readonly isEmpty: boolean;
  readonly isAdopted: boolean;
  readonly #sent: SentPeriods;
  #id: string | undefined;

  constructor(sent: SentPeriods, period: number, { subscriptionId, version, revision, kind }: SentRevision) {
    this.period = period;
    this.subscriptionId = subscriptionId;
    this.version = version;
    this.revision = revision;
    this.isEmpty = kind === 'empty';
    this.isAdopted = kind === 'adopted';
    this.#sent = sent;
  }

  get offerId(): string {
    this.#id ??= this.#sent.idOf(this.period, this.revision);
    return this.#id;
  }
}

export class FeedBooks {
  /** The periods that came through a channel. They count as paid, and replace a sale of the same period. */
  readonly sent: SentPeriods;
  /** The requests in the order of their publication. */
  readonly requests = new Map<Hex, FeedRequest>();
  /** The offers that are open or sold, and those that were bought and refunded. */
  readonly unpaid = new Map<string, FeedOffer>();
  /** The offers of a channel's keys, except those that ended unsold. They are no deliveries, so no other list has them. */
  readonly keyTrades = new Map<string, FeedOffer>();
  /** The paid periods that {@link noteOffer} has added, in the order of the calls. */
  readonly unarchived: PaidPeriod[] = [];
  /**
   * Every {@link KeptPeriod}, even if it was paid again later.
   * The purchase rules ignore this map, so each of these periods can be bought once more.
   */
  readonly kept = new Map<number, PaidPeriod>();
  readonly #archived: ArchivedRequest[] = [];
  readonly #byPeriod = new Map<number, PaidPeriod>();
  readonly #paidOffers = new Set<string>();
  readonly #byOrigin = new Map<string, Set<string>>();
  readonly #paidWei = new Map<Hex, bigint>();
  readonly #freeWei = new Map<Hex, bigint>();
  readonly #sold = new PeriodSet();

  constructor(sent = new SentPeriods([], String)) {
    this.sent = sent;
  }

  noteRequest(request: FeedRequest): void {
    this.requests.set(request.requestId, request);
  }

  /**
   * Adds a request's archived payments to the feed's owner, without loading their offers.
   * Call it once for each request, before any {@link noteOffer}.
   */
  noteArchived(request: FeedRequest, periods: readonly number[], offerOf: ArchivedRequest['offerOf']): void {
    this.#archived.push({ request, periods: PeriodSet.of(periods), offerOf });
    for (const period of periods) this.#sold.add(period);
    this.#charge(request, periods.length);
  }

  /** Adds a kept period. Does nothing if that period is already kept. */
  noteKept({ owner, listingId, isFree, ...delivery }: KeptPeriod): void {
    if (this.kept.has(delivery.period)) return;
    this.kept.set(delivery.period, { ...delivery, price: 0n, kept: isFree ? 'free' : 'unpaid' });
    this.#noteOrigin(owner, listingId, delivery.offerId);
  }

  /**
   * Lists each paid, kept or sent period once, the archived ones first.
   * Archived and sent periods that the filters exclude are skipped without being visited.
   */
  payments(periodFilter = everything, except?: PeriodSet): PaidPeriod[] {
    const archived = this.#archived.flatMap((some) =>
      some.periods.list(periodFilter(some.request.subscriptionId), except).map((period) => new ArchivedPeriod(some, period)),
    );
    const kept = [...this.kept.values()].filter((each) => this.deliveryFor(each.period, periodFilter) === each);
    const others = [...this.unarchived, ...kept].filter((paid) => isWanted(paid, periodFilter) && !except?.has(paid.period));
    const sent = this.sent.runs.flatMap(({ first, count, value }) => {
      const periods = new PeriodSet([[first, count]]).list(periodFilter(value.subscriptionId), except);
      return periods.map((period) => new SentPeriod(this.sent, period, value));
    });
    return [...archived, ...others].filter(({ period }) => this.sent.get(period) === undefined).concat(sent);
  }

  /** Lists at least the periods that have got a revision since `sent.changes` had this value. With 0, it lists all revised periods. */
  revisedSince(changes: number): PaidPeriod[] {
    const revised = this.sent.setSince(changes).filter(({ value }) => value.revision > 0);
    const periods = new Set(revised.flatMap(({ first, count }) => new PeriodSet([[first, count]]).list()));
    return [...periods].flatMap((period) => this.paidFor(period) ?? []);
  }

  paidRuns(subscriptionId: Hex): PaidRun[] {
    const archived = this.#archived.filter(({ request }) => request.subscriptionId === subscriptionId);
    const others = [...this.unarchived, ...this.#freeKept()].filter((paid) => paid.subscriptionId === subscriptionId);
    return [
      ...archived.flatMap(({ request, periods }) => periods.runs.map(([first, count]) => ({ first, count, price: request.price }))),
      ...others.map(({ period, price }) => ({ first: period, count: 1, price })),
      ...this.#unsoldRuns(subscriptionId),
    ];
  }

  /** Counts the paid periods of one subscription, or of all. A free period that is kept counts too, because nothing is owed for it. */
  paidCount(only?: Hex): number {
    const counts = ({ subscriptionId }: { readonly subscriptionId: Hex }) => subscriptionId === (only ?? subscriptionId);
    const archived = this.#archived.filter(({ request }) => counts(request));
    const sent = this.#unsoldRuns(only).reduce((sum, { count }) => sum + count, 0);
    return archived.reduce(
      (sum, { periods }) => sum + periods.size,
      sent + [...this.unarchived, ...this.#freeKept()].filter(counts).length,
    );
  }

  /** Counts the periods that one subscription has paid for or has kept. */
  deliveredCount(subscriptionId: Hex): number {
    const isUncounted = ({ period, kept }: PaidPeriod) => {
      const paid = this.paidFor(period);
      return paid === undefined ? kept === 'unpaid' : paid.subscriptionId !== subscriptionId;
    };
    const own = [...this.kept.values()].filter((each) => each.subscriptionId === subscriptionId);
    return this.paidCount(subscriptionId) + own.filter(isUncounted).length;
  }

  /** The periods that came by a sale, including the kept ones. The runs can overlap. */
  get soldRuns(): PeriodRun[] {
    return [...this.#sold.runs, ...PeriodSet.of(this.kept.keys()).runs];
  }

  /** The highest period that is paid or kept, or -1. */
  get lastDelivered(): number {
    return [...this.kept.keys()].reduce((highest, period) => Math.max(highest, period), this.lastPaid);
  }

  /** The highest paid period, or -1. */
  get lastPaid(): number {
    return Math.max(this.#sold.last, this.sent.last);
  }

  /**
   * Returns the last archived and the last unarchived payment from the period `first` on.
   * Both are returned because either can be the newer one.
   */
  lastPayments(first: number): PaidPeriod[] {
    const highest = Math.max(...this.#archived.map(({ periods }) => periods.last));
    const archived = highest >= first ? this.soldFor(highest) : undefined;
    return [archived, this.unarchived.findLast(({ period }) => period >= first)].filter((paid) => paid !== undefined);
  }

  /** Records an offer's current state. Recording the same state twice changes nothing. */
  noteOffer(offer: FeedOffer): void {
    const { offerId, subscriptionId, state, price, delivery } = offer;
    const isKeyTrade = delivery === null && this.requests.get(offer.requestId)?.channel !== undefined;
    if (isKeyTrade && state !== 'unsold') this.keyTrades.set(offerId, offer);
    else this.keyTrades.delete(offerId);
    if (isKeyTrade || state === 'paid' || state === 'unsold') this.unpaid.delete(offerId);
    else this.unpaid.set(offerId, offer);
    if (state !== 'paid' || this.#paidOffers.has(offerId)) return;
    this.#paidOffers.add(offerId);
    const earlier = delivery === null ? undefined : this.soldFor(delivery.period);
    if (earlier?.offerId !== offerId) this.#charge(offer, 1);
    if (delivery === null || earlier !== undefined) return;
    const paid = { offerId, subscriptionId, period: delivery.period, price, version: this.versionOf(offer) };
    this.#byPeriod.set(paid.period, paid);
    this.#sold.add(paid.period);
    this.unarchived.push(paid);
    this.#noteOrigin(offer.owner, delivery.listing, offerId);
  }

  /**
   * Returns the offer ids of the unarchived and kept periods that come from this owner and feed.
   * The books can hold other offers too, because a user can buy them by hand.
   */
  paidOffersOf(owner: Hex, listingId: Hex): ReadonlySet<string> {
    return this.#byOrigin.get(`${owner} ${listingId}`) ?? new Set();
  }

  versionOf({ requestId }: FeedOffer): number {
    const request = this.requests.get(requestId);
    assert(request !== undefined, 'a request is noted before its offers');
    return request.version;
  }

  requestsOf(subscriptionId: Hex): FeedRequest[] {
    return [...this.requests.values()].filter((request) => request.subscriptionId === subscriptionId);
  }

  unpaidOf(subscriptionId: Hex): FeedOffer[] {
    return [...this.unpaid.values()].filter((offer) => offer.subscriptionId === subscriptionId);
  }

  paidFor(period: number): PaidPeriod | undefined {
    const sent = this.sent.get(period);
    return sent === undefined ? this.soldFor(period) : new SentPeriod(this.sent, period, sent);
  }

  /** Returns a period's payment on the chain, even if a revision has replaced its data. */
  soldFor(period: number): PaidPeriod | undefined {
    const archived = this.#archived.findLast(({ periods }) => periods.has(period));
    return archived === undefined ? this.#byPeriod.get(period) : new ArchivedPeriod(archived, period);
  }

  /** Returns a period's payment, or otherwise its kept delivery. */
  deliveryFor(period: number, periodFilter = everything): PaidPeriod | undefined {
    return [this.paidFor(period), this.kept.get(period)].find((each) => each !== undefined && isWanted(each, periodFilter));
  }

  /** Returns a period's delivery, unless its price is still owed. */
  settledFor(period: number): PaidPeriod | undefined {
    const delivery = this.deliveryFor(period);
    return delivery?.kept === 'unpaid' ? undefined : delivery;
  }

  paidWei(subscriptionId: Hex): bigint {
    return this.#paidWei.get(subscriptionId) ?? 0n;
  }

  /** The part of {@link paidWei} that free periods have cost. */
  freeWei(subscriptionId: Hex): bigint {
    return this.#freeWei.get(subscriptionId) ?? 0n;
  }

  /** Whether an offer for this period is sold or paid, under any subscription. */
  isCharged(period: number): boolean {
    const isSold = ({ state, delivery }: FeedOffer) => state === 'sold' && delivery?.period === period;
    return this.soldFor(period) !== undefined || [...this.unpaid.values()].some(isSold);
  }

  /** Returns what a subscription has paid, plus the prices that are locked in its unfinished purchases. */
  chargedWei(subscriptionId: Hex): bigint {
    const sold = this.unpaidOf(subscriptionId).filter(({ state }) => state === 'sold');
    return sold.reduce((sum, { price }) => sum + price, this.paidWei(subscriptionId));
  }

  /** Returns the sent periods that replace no sale, of one subscription or of all. */
  #unsoldRuns(only?: Hex): PaidRun[] {
    const own = this.sent.runs.filter(({ value }) => only === undefined || value.subscriptionId === only);
    return own.flatMap(({ first, count }) => this.#sold.absentRuns([first, count])).map(([first, count]) => ({ first, count, price: 0n }));
  }

  #freeKept(): PaidPeriod[] {
    return [...this.kept.values()].filter(({ period, kept }) => kept === 'free' && this.paidFor(period) === undefined);
  }

  #noteOrigin(owner: Hex, listingId: Hex, offerId: string): void {
    const origin = `${owner} ${listingId}`;
    this.#byOrigin.set(origin, (this.#byOrigin.get(origin) ?? new Set<string>()).add(offerId));
  }

  #charge({ subscriptionId, price }: Pick<FeedRequest, 'subscriptionId' | 'price'>, periods: number): void {
    const wei = BigInt(periods) * price;
    this.#paidWei.set(subscriptionId, this.paidWei(subscriptionId) + wei);
    if (price === FREE_WEI) this.#freeWei.set(subscriptionId, this.freeWei(subscriptionId) + wei);
  }
}

export function isWanted({ subscriptionId, period }: PaidPeriod, periodFilter: WantedRange): boolean {
  const [first, last] = periodFilter(subscriptionId);
  return period >= first && period <= last;
}
