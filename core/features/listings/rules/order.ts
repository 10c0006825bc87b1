/**
 * A buyer orders a listing (a dataset or feed with a price) by publishing an ordinary request with the extra field `for`. This file builds
 * and parses that field, which is called the order (docs/spec/catalogue.md).
 */

import { z } from 'zod';
import { fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../base/coins.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import {
  hasTests,
  PUBLISHED_JSON_BYTES_MAX,
  parsePublished,
  parseRequirement,
  provedTests,
  type Requirement,
  serializeRequest,
  withProofMarks,
} from '../../../proofs/conditions/requirement.ts';
import type { ListingName } from './link.ts';
import { type ListedPromise, orderedConditions, testedConditions } from './listed-tests.ts';
import { type Listing, periodNumber } from './listing.ts';

/**
 * The longest lifetime of a request for a listing, counted from its block (rule O7). Buyers ask for less, to allow for clock differences.
 */
export const ORDER_SECONDS_MAX = 30 * 86_400;
/** The lifetime that a buyer asks for. */
export const ORDER_SECONDS = 28 * 86_400;

const claimSchema = z.object({
  id: hexOfLength(8),
  mac: hexOfLength(32),
  mandate: hexOfLength(65).exactOptional(),
  /**
   * Only for a sealed (end-to-end encrypted) share: the public key to which the owner encrypts the data's keys, and the buyer's signature
   * on it.
   */
  seal: z.object({ key: hexOfLength(32), signature: hexOfLength(65) }).exactOptional(),
});
/** Shows that a buyer has the invitation to a share (share-rules.ts). */
export type ShareClaim = z.infer<typeof claimSchema>;

export const orderSchema = z.object({
  listing: hexOfLength(32),
  version: z.int().min(1),
  /** Proves that the buyer has the secret link. Only for a listing that is hidden from the catalogue. */
  mac: hexOfLength(32).exactOptional(),
  share: claimSchema.exactOptional(),
  /** Only for a feed. `first` and `last` are periods, and both belong to the subscription. */
  subscription: z.object({ id: hexOfLength(32), first: periodNumber, last: periodNumber }).exactOptional(),
  /** Set if the maker of an invited machine asks for a channel's key instead of periods. */
  channel: z.literal(1).exactOptional(),
});
export type Order = z.infer<typeof orderSchema>;

/** Reads the order in a request's JSON. Returns null for an ordinary request. */
export function orderIn(requestJson: string): Order | null {
  if (!requestJson.includes('"for"')) return null;
  return orderSchema.safeParse(Object(tryParseJson(requestJson)).for).data ?? null;
}

export function chainPrice(price: bigint | string): bigint {
  return BigInt(price) < PRICE_MIN_WEI ? PRICE_MIN_WEI : BigInt(price);
}

/** The market's minimum price, which even a free period costs on the chain. */
export const FREE_WEI = chainPrice(0n);

/**
 * Whether a buyer counts as a paying one, which needs an earlier sale at this price or more.
 * A free sample therefore does not raise the limit for expensive offers (rule O4).
 */
export function hasPaidFor(price: bigint, highestPaid: bigint | undefined): boolean {
  return highestPaid !== undefined && highestPaid >= price;
}

/**
 * Returns the MAC that proves that a buyer has the listing's secret link.
 * It covers the buyer's address, because everybody can read a request and could otherwise copy the MAC (rule O3).
 */
export function orderMac(secret: Hex, listingId: Hex, buyer: Hex): Hex {
  return toHex(derived(fromHex(secret), 'order', listingId, buyer));
}

/**
 * Builds the content of the request that orders a listing. Requests are public, so the title of a hidden listing is omitted.
 * An order with tests must pass `checkedOrder` before it is published.
 */
export function buildOrderRequirement(
  { listing, secret }: { readonly listing: Listing; readonly secret: ListingName['secret'] },
  buyer: Hex,
  subscription?: Order['subscription'],
  share?: ShareClaim,
): Requirement & { readonly for: Order } {
  const { listingId, version, title } = listing;
  const order = {
    listing: listingId,
    version,
    ...(secret && { mac: orderMac(secret, listingId, buyer) }),
    ...(share && { share }),
    ...(subscription && { subscription }),
  };
  const conditions = orderedConditions(listing);
  return { version: conditions.version, ...(listing.admits !== 'link' && { title }), slots: conditions.slots, keywords: [], for: order };
}

/** Parsing puts the fields into one order, so equal slots give the same text. */
const canonicalSlots = ({ slots }: Requirement) => JSON.stringify(parseRequirement({ version: 3, slots, keywords: [] }));
/** Equals the slots of no listing. */
const UNREADABLE = 'unreadable';

/**
 * Returns the slots of an order with tests as canonical JSON, in which each proved test is marked (rule O2).
 * Returns null only for a readable request of version 2 without tests.
 */
export function testedSlotsIn(requestJson: string): string | null {
  const requirement = parsePublished(requestJson);
  if (requirement === null || requirement.hasUnknownTests) return UNREADABLE;
  if (!hasTests(requirement)) return null;
  const proved = new Set(provedTests(requirement).map(({ index }) => index));
  let index = 0;
  return canonicalSlots(withProofMarks(requirement, () => proved.has(index++)));
}

/** Returns what `testedSlotsIn` gives for the orders of this version, with and without proved tests. */
export function testedSlotsOf(listing: Listing): string[] {
  return listing.tests === undefined ? [] : [orderedConditions(listing), testedConditions(listing)].map(canonicalSlots);
}

/** The room that a request needs beside the conditions: for its title, its order and a subscriber's limits. */
const ORDER_BYTES_MAX = 1200;

/** Whether both the plain order, and the order with tests, fit into a request. */
export function fitsInOrders(promise: ListedPromise): boolean {
  const fits = (json: string | null) => json !== null && utf8(json).length <= PUBLISHED_JSON_BYTES_MAX - ORDER_BYTES_MAX;
  const { version, slots } = orderedConditions({ ...promise, everyReading: true });
  return fits(JSON.stringify(promise.conditions.slots)) && (version === 2 || fits(serializeRequest({ version, slots, keywords: [] })));
}
