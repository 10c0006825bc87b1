/** The state table of TradeMarket for the games. Time is in ticks. A call that the contract would refuse changes nothing. */
import type { Hex } from '../../../core/base/bytes.ts';
import type { Order } from '../../../core/features/listings/rules/order.ts';
import type { Limits } from '../../../core/features/subscriptions/rules/feed-books.ts';
import type { Delivery } from '../../../core/platform/rules/market/delivery-claim.ts';
import type { SaleState } from '../../../core/platform/rules/market/market.ts';

export const TICK_SECONDS = 180;
/** The ticks of a period, and of the time in which a sale must be confirmed or judged. */
export const PERIOD = 5;
export const WINDOW = 21;

/** Short names stand in for addresses and hashes. */
export const hex = (name: string | number): Hex => `0x${name}`;

export interface Table {
  readonly id: string;
  readonly owner: Hex;
  readonly period: number;
  readonly columns: Hex;
  /** Whether the data matches its record. */
  readonly isSound: boolean;
  /** Whether a sensor stands still, so the table fails the listing's tests. */
  readonly isFrozen: boolean;
}

export interface Words {
  readonly terms: Hex;
  readonly delivery: Delivery | null;
  /** Whether the conditions were proved on a column that the listing does not name. */
  readonly hasDecoy?: boolean;
}

export interface Asked {
  readonly buyer: Hex;
  readonly price: bigint;
  readonly requirementHash: bigint;
  /** Null for an order without quality tests. */
  readonly testedSlots: string | null;
  readonly order: Order;
  readonly limits: Limits | null;
  deadline: number;
}

export interface Request extends Asked {
  readonly requestId: Hex;
  readonly market: Hex;
  readonly publishedAt: number;
  isClosed: boolean;
}

export interface Offer {
  readonly offerId: string;
  readonly owner: Hex;
  readonly request: Request;
  readonly table: Table;
  state: SaleState;
  words: Words;
  described: Hex;
  boughtAt: number;
}

export const isCharged = ({ state }: Offer) => state === 'sold' || state === 'paid';
export const wasBought = ({ state }: Offer) => state !== 'open' && state !== 'unsold';

/** What the buyer's and the judges' check finds. */
export function passes(offer: Offer): boolean {
  return isAsDelivered(offer) && !failsTest(offer);
}

export const failsTest = ({ request, table }: Offer) => request.testedSlots !== null && table.isFrozen;

export function isAsDelivered({ table, words: { delivery } }: Offer): boolean {
  const startMs = 1000 * TICK_SECONDS * PERIOD * table.period;
  return table.isSound && (delivery === null || (delivery.from === startMs && delivery.columns === table.columns));
}

export class Market {
  now = 0;
  address = hex('first');
  readonly records = new Map<string, Table>();
  readonly recordedAt = new Map<Table, number>();
  readonly requests: Request[] = [];
  readonly offers = new Map<string, Offer>();
  /** What each event concerns. */
  readonly events: (Request | Offer)[] = [];

  record(table: Table): void {
    if (this.records.has(table.id)) return;
    this.records.set(table.id, table);
    this.recordedAt.set(table, this.now);
  }

  recordedSeconds(table: Table): number | null {
    const tick = this.recordedAt.get(table);
    return tick === undefined ? null : tick * TICK_SECONDS;
  }

  publish(asked: Asked): Request {
    const request = { ...asked, requestId: hex(this.requests.length), market: this.address, publishedAt: this.now, isClosed: false };
    if (request.deadline <= this.now) return request;
    this.requests.push(request);
    this.events.push(request);
    return request;
  }

  close(request: Request): void {
    if (this.now > request.deadline) return;
    Object.assign(request, { deadline: this.now, isClosed: true });
    this.events.push(request, ...[...this.offers.values()].filter((offer) => offer.request === request));
  }

  offer(request: Request, table: Table, words: Words): Offer | undefined {
    const offerId = `${request.requestId}/${table.id}`;
    const known = this.offers.get(offerId);
    if (this.now > request.deadline || !this.records.has(table.id) || (known && known.state !== 'unsold')) return undefined;
    const made = { state: 'open', words, described: hex(JSON.stringify(words)), boughtAt: 0 } as const;
    const offer: Offer = Object.assign(known ?? { offerId, owner: table.owner, request, table }, made);
    this.offers.set(offerId, offer);
    this.events.push(offer);
    return offer;
  }

  dueAt(offer: Offer): number {
    return offer.state === 'open' ? offer.request.deadline : offer.boughtAt + WINDOW;
  }

  isIn(offer: Offer, state: SaleState): boolean {
    return offer.state === state && this.now <= this.dueAt(offer);
  }

  takeBack(offer: Offer): void {
    if (this.isIn(offer, 'open')) this.#move(offer, 'unsold');
  }

  buy(offer: Offer, described: Hex): boolean {
    if (!this.isIn(offer, 'open') || offer.described !== described) return false;
    offer.boughtAt = this.now;
    this.#move(offer, 'sold');
    return true;
  }

  /** The buyer confirms, or the judges decide. */
  end(offer: Offer, state: 'paid' | 'at-fault'): void {
    if (this.isIn(offer, 'sold')) this.#move(offer, state);
  }

  settle(offer: Offer): void {
    if (this.now <= this.dueAt(offer)) return;
    if (offer.state === 'open') this.#move(offer, 'unsold');
    else if (offer.state === 'sold') this.#move(offer, 'no-verdict');
  }

  #move(offer: Offer, state: SaleState): void {
    offer.state = state;
    this.events.push(offer);
  }
}
