/**
 * The rules O1 to O7, by which an owner's program answers requests for its listings (docs/spec/listings.md). Times are in seconds.
 * The functions take the rules as a parameter, so that a test can show what happens without one of them.
 */
import type { Hex } from '../../base/bytes.ts';
import { columnsAsked } from '../../proofs/conditions/columns-asked.ts';
import type { TradeRequest } from '../trade/market.ts';
import type { Listing } from './listing.ts';
import { chainPrice, ORDER_SECONDS_MAX, type Order, orderMac } from './order.ts';

/** A request for a listing. `atSeconds` is the time of its block. */
export interface Asking extends Omit<TradeRequest, 'market'> {
  readonly atSeconds: number;
  readonly order: Order;
}

/** The version of the listing that a request names. */
export interface Promised {
  readonly price: bigint;
  readonly everyReading: boolean;
  readonly requirementHash: bigint;
  readonly isFeed: boolean;
  /** Set if only those who have the link may buy. */
  readonly secret: Hex | null;
  /** When the next version replaced this one. Null for the newest. */
  readonly replacedAtSeconds: number | null;
  /** When this order or subscription first asked for this version. See {@link firstAskedAt}. */
  readonly firstAskedAtSeconds: number;
}

export interface OwnerLimits {
  readonly requestSeconds: number;
  /** The open offers of one buyer who has paid this owner before, and of one who has not. */
  readonly open: number;
  readonly openUnpaid: number;
}
export const ownerLimits: OwnerLimits = { requestSeconds: ORDER_SECONDS_MAX, open: 24, openUnpaid: 1 };

type RequestRule = (request: Asking, promised: Promised, limits: OwnerLimits) => boolean;

export const requestRules = {
  /** A higher price would lock more deposit, and an exclusive sale would end all others. */
  O1: ({ price, exclusiveUntil }, promised) => price === chainPrice(promised.price) && exclusiveUntil === 0n,
  /** With other conditions, a buyer could find a secret mean by bisection. */
  O2: ({ requirementHash, everyReading, order }, promised) =>
    requirementHash === promised.requirementHash &&
    everyReading === promised.everyReading &&
    (order.subscription !== undefined) === promised.isFeed,
  O3: ({ order, buyer }, { secret }) => secret === null || order.mac === orderMac(secret, order.listing, buyer),
  /** A subscriber keeps its version. An order of a dataset keeps it only for that one request. */
  O6: (_, { replacedAtSeconds, firstAskedAtSeconds }) => replacedAtSeconds === null || firstAskedAtSeconds <= replacedAtSeconds,
  /** A receipt binds a storage node until the request's deadline. */
  O7: ({ deadline, atSeconds }, _, { requestSeconds }) => deadline <= BigInt(atSeconds + requestSeconds),
} as const satisfies Record<string, RequestRule>;

/** Returns the name of the first rule that a request breaks, or null. */
export function brokenRule(
  request: Asking,
  promised: Promised,
  limits = ownerLimits,
  rules: Readonly<Record<string, RequestRule>> = requestRules,
): string | null {
  return Object.entries(rules).find(([, holds]) => !holds(request, promised, limits))?.[0] ?? null;
}

/** A version's time may come from the owner's clock, which may be this far ahead of the chain. */
const CLOCK_AHEAD_SECONDS = 60;

/**
 * O6: returns when an order or subscription first asked for a version, or Infinity. `requests` are its requests for that version.
 * A request counts only if it keeps the rules, and if the version existed. Otherwise cheap requests could secure every future price.
 */
export function firstAskedAt(requests: Iterable<Asking>, promised: Omit<Promised, 'firstAskedAtSeconds'>, sinceSeconds: number): number {
  let first = Infinity;
  for (const request of requests) {
    const { atSeconds } = request;
    if (atSeconds >= first || atSeconds < sinceSeconds - CLOCK_AHEAD_SECONDS) continue;
    if (brokenRule(request, { ...promised, firstAskedAtSeconds: atSeconds }) === null) first = atSeconds;
  }
  return first;
}

/**
 * O2: returns the positions of the columns on which an offer proves the conditions, or null if one is missing.
 * The hash of a request has no titles, so its titles must not choose. Columns of a feed's later versions do not count.
 */
export function promisedColumns(
  listing: Pick<Listing, 'conditions' | 'columns' | 'feed'>,
  table: Readonly<Listing['columns']>,
): number[] | null {
  const positions = columnsAsked(listing.conditions, listing.feed === null ? table : listing.columns);
  return positions.every((position) => position !== null) ? [...positions] : null;
}

/** O4: of one buyer's requests for a listing, oldest first, only the newest that keeps the rules is answered, while it is open. */
export function answeredRequest<Request extends Pick<Asking, 'deadline'>>(
  requests: readonly Request[],
  nowSeconds: bigint,
  keepsRules: (request: Request) => boolean,
): Request | undefined {
  const newest = requests.findLast(keepsRules);
  return newest !== undefined && nowSeconds <= newest.deadline ? newest : undefined;
}

/** O4: returns the open offers that must be taken back before the answered request gets any. */
export function staleOffers<Offer extends { readonly requestId: Hex }>(open: readonly Offer[], answered: Hex | undefined): Offer[] {
  return open.filter(({ requestId }) => requestId !== answered);
}

/** O4: a buyer counts as one who has paid only after a sale at this price or more. So a free sample unlocks no dear offers. */
export function hasPaidFor(price: bigint, highestPaid: bigint | undefined): boolean {
  return highestPaid !== undefined && highestPaid >= price;
}

/** Each new request costs the owner proofs and fees. So in one day, a buyer may leave only this many times its open offers unsold. */
const UNSOLD_ROUNDS = 10;

/**
 * O4: how many more offers a buyer may get. `open` counts its open offers for all listings, and those that are being made.
 * `unsold` counts those that ended unsold within the last day.
 */
export function roomForOffers(open: number, hasPaid: boolean, limits = ownerLimits, unsold = 0): number {
  const most = hasPaid ? limits.open : limits.openUnpaid;
  return unsold >= UNSOLD_ROUNDS * most ? 0 : Math.max(0, most - open);
}

/**
 * O4: how many of a buyer's open offers count against its next one. `ofFeed` counts those of the feed that it is for.
 * A paying buyer keeps room for one offer of each feed. Otherwise one subscription without budget would stop all its others.
 */
export function countedOffers(open: number, ofFeed: number, limits = ownerLimits): number {
  return ofFeed === 0 ? Math.min(open, limits.open - 1) : open;
}

/**
 * O4: how many more offers a share may get, whatever its confirmed partner leaves unbought elsewhere.
 * `open` and `unsold` count the share's own offers to all buyers, so further delegates gain no room.
 */
export function roomForShare(open: number, unsold: number, limits = ownerLimits): number {
  return roomForOffers(open, false, limits, unsold);
}

/** How many more offers fit below the owner's limit of deposits. */
export function roomForDeposits(deposit: bigint, locked: bigint, limit: bigint): number {
  return locked >= limit ? 0 : Number((limit - locked) / deposit);
}

/** An open offer keeps its deposit for this long, even if another buyer needs the room. */
const HELD_SECONDS = 3600;
/** A buyer who has never paid, and has left an offer unsold, displaces nobody for this long. One who has paid waits `HELD_SECONDS`. */
const UNPAID_WAIT_SECONDS = 86_400;

/** A buyer whose next offer does not fit below the limit of deposits. `open` counts its open offers. */
export interface Waiting {
  readonly open: number;
  readonly hasPaid: boolean;
  readonly lastUnsoldAtSeconds: number | null;
}

/**
 * Returns the oldest open offers whose deposits free `lacking` wei for a waiting buyer. Returns none if the buyer must wait on.
 * Without this, buyers who never buy could hold all deposits until their requests lapse.
 */
export function displacedOffers<Offer extends { readonly deposit: bigint; readonly atSeconds: number }>(
  open: readonly Offer[],
  lacking: bigint,
  buyer: Waiting,
  nowSeconds: number,
): Offer[] {
  const waitSeconds = buyer.hasPaid ? HELD_SECONDS : UNPAID_WAIT_SECONDS;
  if (buyer.open > 0 || nowSeconds < (buyer.lastUnsoldAtSeconds ?? -Infinity) + waitSeconds) return [];
  const overdue = open.filter(({ atSeconds }) => atSeconds + HELD_SECONDS < nowSeconds);
  const displaced: Offer[] = [];
  let freed = 0n;
  for (const offer of overdue.sort((left, right) => left.atSeconds - right.atSeconds)) {
    if (freed >= lacking) break;
    displaced.push(offer);
    freed += offer.deposit;
  }
  return freed >= lacking ? displaced : [];
}

/** O5: a period is offered unless it is on offer, or this buyer has bought it under any request, whatever came of that purchase. */
export function isPeriodDue(
  period: number,
  { first, last }: { readonly first: number; readonly last: number },
  offered: { has(period: number): boolean },
  bought: { has(period: number): boolean },
): boolean {
  return period >= first && period <= last && !offered.has(period) && !bought.has(period);
}
