/**
 * An owner's program answers requests for its listings (datasets or feeds with a price) automatically. Each offer costs the owner a proof
 * and fees, and locks a deposit. These pure functions therefore decide which requests get an offer, and how many open offers a buyer may
 * have. They are the rules O1 to O7 in docs/spec/catalogue.md. Times are in seconds.
 * The functions take the rules as a parameter, so that a test can show what happens without one of them.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { TradeRequest } from '../../../platform/rules/market/market.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { type ListedPromise, testedConditions } from './listed-tests.ts';
import type { Listing } from './listing.ts';
import { chainPrice, ORDER_SECONDS_MAX, type Order, orderMac } from './order.ts';

/** A request for a listing. `atSeconds` is the time of its block. */
export interface ListingRequest extends Omit<TradeRequest, 'market'> {
  readonly atSeconds: number;
  readonly order: Order;
  /** From `testedSlotsIn`, because `requirementHash` covers neither quality tests nor further slots. Null for a plain order. */
  readonly testedSlots: string | null;
}

/** The version of the listing that a request names. */
export interface Promised {
  readonly price: bigint;
  readonly everyReading: boolean;
  readonly requirementHash: bigint;
  /** The hash and the possible slots (`testedSlotsOf`) of an order with the version's tests, if it has any. */
  readonly tested?: { readonly requirementHash: bigint; readonly slots: readonly string[] } | undefined;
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
  /** The most open offers for one buyer: `open` if the buyer has paid this owner before, and `openUnpaid` if not. */
  readonly open: number;
  readonly openUnpaid: number;
}
export const ownerLimits: OwnerLimits = { requestSeconds: ORDER_SECONDS_MAX, open: 24, openUnpaid: 1 };

type RequestRule = (request: ListingRequest, promised: Promised, limits: OwnerLimits) => boolean;

export const requestRules = {
  /**
   * The request must name exactly the listed price, and must not be exclusive.
   * A higher price would lock a larger deposit, and an exclusive sale would end all other sales.
   */
  O1: ({ price, exclusiveUntil }, promised) => price === chainPrice(promised.price) && exclusiveUntil === 0n,
  /**
   * The request must have exactly the listed conditions, and either all listed quality tests or none.
   * By varying them, a buyer could find a secret statistic, such as the mean, by bisection.
   */
  O2: ({ requirementHash, testedSlots, everyReading, order }, { tested, ...promised }) =>
    (testedSlots === null || tested?.slots.includes(testedSlots) === true) &&
    requirementHash === (testedSlots === null ? promised : tested)?.requirementHash &&
    everyReading === promised.everyReading &&
    (order.subscription !== undefined) === promised.isFeed,
  O3: ({ order, buyer }, { secret }) => secret === null || order.mac === orderMac(secret, order.listing, buyer),
  /**
   * The buyer must have first asked for this version before it was replaced.
   * A subscriber then keeps the version, whereas an order of a dataset keeps it only for that one request.
   */
  O6: (_, { replacedAtSeconds, firstAskedAtSeconds }) => replacedAtSeconds === null || firstAskedAtSeconds <= replacedAtSeconds,
  /** The request must not last too long, because the storage nodes' promise to deliver binds them until its deadline. */
  O7: ({ deadline, atSeconds }, _, { requestSeconds }) => deadline <= BigInt(atSeconds + requestSeconds),
} as const satisfies Record<string, RequestRule>;

/** Returns the name of the first rule that a request breaks, or null. */
export function brokenRule(
  request: ListingRequest,
  promised: Promised,
  limits = ownerLimits,
  rules: Readonly<Record<string, RequestRule>> = requestRules,
): string | null {
  return Object.entries(rules).find(([, holds]) => !holds(request, promised, limits))?.[0] ?? null;
}

/** A version's time may come from the owner's clock, which may be this far ahead of the chain. */
const CLOCK_AHEAD_SECONDS = 60;

/**
 * Returns when an order or subscription first asked for a version, or Infinity (rule O6). `requests` are its requests for that version.
 * A request counts only if it obeys the rules, and if the version already existed.
 * Otherwise a buyer could reserve every future price with cheap requests.
 */
export function firstAskedAt(
  requests: Iterable<ListingRequest>,
  promised: Omit<Promised, 'firstAskedAtSeconds'>,
  sinceSeconds: number,
): number {
  let first = Infinity;
  for (const request of requests) {
    const { atSeconds } = request;
    if (atSeconds >= first || atSeconds < sinceSeconds - CLOCK_AHEAD_SECONDS) continue;
    if (brokenRule(request, { ...promised, firstAskedAtSeconds: atSeconds }) === null) first = atSeconds;
  }
  return first;
}

/**
 * Returns the positions of the columns on which an offer proves the conditions, or null if one is missing (rule O2).
 * The listing chooses the columns, and not the request, because the request's hash does not cover its column titles.
 * Columns of a feed's later versions do not count. An order `withTests` has the listing's further slots too.
 */
export function promisedColumns(
  listing: ListedPromise & Pick<Listing, 'columns' | 'feed'>,
  table: Readonly<Listing['columns']>,
  withTests = false,
): number[] | null {
  const conditions = withTests ? testedConditions(listing) : listing.conditions;
  const positions = columnsAsked(conditions, listing.feed === null ? table : listing.columns);
  return positions.every((position) => position !== null) ? [...positions] : null;
}

/**
 * Returns the one request of a buyer that gets offers for a listing: the newest that obeys the rules, unless it has expired (rule O4).
 * `requests` are sorted oldest first.
 */
export function answeredRequest<Request extends Pick<ListingRequest, 'deadline'>>(
  requests: readonly Request[],
  nowSeconds: bigint,
  obeysRules: (request: Request) => boolean,
): Request | undefined {
  const newest = requests.findLast(obeysRules);
  return newest !== undefined && nowSeconds <= newest.deadline ? newest : undefined;
}

/** Returns the open offers for other requests. They must be withdrawn before the `answered` request gets any (rule O4). */
export function staleOffers<Offer extends { readonly requestId: Hex }>(open: readonly Offer[], answered: Hex | undefined): Offer[] {
  return open.filter(({ requestId }) => requestId !== answered);
}

/**
 * Each new request costs the owner proofs and fees.
 * A buyer therefore gets no more offers once its unsold offers of the last day reach this multiple of its limit of open offers.
 */
const UNSOLD_ROUNDS = 10;

/**
 * Returns how many more offers a buyer may get (rule O4). `open` counts its open offers for all listings, including those that are being
 * made. `unsold` counts those that ended unsold within the last day.
 */
export function roomForOffers(open: number, hasPaid: boolean, limits = ownerLimits, unsold = 0): number {
  const openMax = hasPaid ? limits.open : limits.openUnpaid;
  return unsold >= UNSOLD_ROUNDS * openMax ? 0 : Math.max(0, openMax - open);
}

/**
 * Returns how many of a buyer's open offers count against the limit for its next offer (rule O4).
 * `ofFeed` counts the open offers of that offer's feed. A paying buyer always has room for one offer of each feed.
 * Otherwise one subscription without budget would block all its others.
 */
export function countedOffers(open: number, ofFeed: number): number {
  return ofFeed === 0 ? Math.min(open, ownerLimits.open - 1) : open;
}

/**
 * Returns how many more offers a share (data given to one invited partner) may get, regardless of that partner's other unsold offers (rule
 * O4). `open` and `unsold` count the share's offers to all accounts, so the partner gains nothing by using more accounts.
 */
export function roomForShare(open: number, unsold: number): number {
  return roomForOffers(open, false, ownerLimits, unsold);
}

/** How many more offers fit below the owner's limit of deposits. */
export function roomForDeposits(deposit: bigint, locked: bigint, limit: bigint): number {
  return locked >= limit ? 0 : Number((limit - locked) / deposit);
}

/** An open offer is not withdrawn for this long, even if its deposit is needed for an offer to another buyer. */
const HELD_SECONDS = 3600;
/**
 * After leaving an offer unsold, a buyer who has never paid must wait this long before other offers are withdrawn in its favour.
 * A buyer who has paid waits only `HELD_SECONDS`.
 */
const UNPAID_WAIT_SECONDS = 86_400;

/** A buyer whose next offer does not fit below the limit of deposits. `open` counts its open offers. */
export interface WaitingBuyer {
  readonly open: number;
  readonly hasPaid: boolean;
  readonly lastUnsoldAtSeconds: number | null;
}

/**
 * Chooses the oldest open offers to withdraw, so that their deposits free `lacking` wei for a waiting buyer. Returns an empty list if the
 * buyer must keep waiting. Without this, buyers who never buy could tie up all deposits until their requests expire.
 */
export function displacedOffers<Offer extends { readonly deposit: bigint; readonly atSeconds: number }>(
  open: readonly Offer[],
  lacking: bigint,
  buyer: WaitingBuyer,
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

/**
 * Whether a feed's period should be offered to a subscriber (rule O5).
 * It is not if it is already on offer, or if this buyer has bought it under any request, even if that purchase was refunded.
 */
export function isPeriodDue(
  period: number,
  { first, last }: { readonly first: number; readonly last: number },
  offered: { has(period: number): boolean },
  bought: { has(period: number): boolean },
): boolean {
  return period >= first && period <= last && !offered.has(period) && !bought.has(period);
}
