/**
 * Each period of a feed, such as an hour of readings, is published as a dataset whose id is derived from a 32-byte salt. This file creates
 * and reads that salt. Its first 16 bytes identify the feed and the period, so a home can find its periods among the records on the chain
 * (rule O8). The other 16 are random. If a restored backup publishes a period again, the period therefore gets a new id, and no id is used
 * for two encryptions.
 */
import { concatBytes, fromBigEndian, fromHex, type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import type { Random } from '../../../base/ports.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';

function mark(listingId: Hex, period: number): Uint8Array {
  const number = toBigEndian(BigInt(period), 4);
  return concatBytes(number, derived(fromHex(listingId), 'period', toHex(number)).subarray(0, 12));
}

export function periodSalt(listingId: Hex, period: number, random: Random): Hex {
  return toHex(concatBytes(mark(listingId, period), random.bytes(16)));
}

/** Returns the number of the period in a salt, or null if the salt does not belong to this feed. */
export function periodOfSalt(listingId: Hex, salt: Hex): number | null {
  const period = Number(fromBigEndian(fromHex(salt).subarray(0, 4)));
  return salt.startsWith(toHex(mark(listingId, period))) ? period : null;
}
