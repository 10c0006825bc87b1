/**
 * The rules O1 to O7, by which an owner's program answers requests for its listings (docs/spec/listings.md). Times are in seconds.
 * The functions take the rules as a parameter, so that a test can show what happens without one of them.
 */
import type { Hex } from '../../base/bytes.ts';
import type { TradeRequest } from '../trade/market.ts';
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
  /** When this buyer first asked for this version. */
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
  O6: ({ atSeconds }, { replacedAtSeconds, firstAskedAtSeconds, isFeed }) =>
    replacedAtSeconds === null || (isFeed ? firstAskedAtSeconds : atSeconds) <= replacedAtSeconds,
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

/** How many more offers fit below the owner's limit of deposits. */
export function roomForDeposits(deposit: bigint, locked: bigint, limit: bigint): number {
  return locked >= limit ? 0 : Number((limit - locked) / deposit);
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
