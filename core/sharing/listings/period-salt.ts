/**
 * Makes and reads the salt of a period's dataset. Its first 16 bytes name the feed and the period, so a home finds its records (rule O8).
 * The other 16 are random, so a period that a restored backup closes again gets a new id, and no id is encrypted twice.
 */
import { concatBytes, fromBigEndian, fromHex, type Hex, toBigEndian, toHex } from '../../base/bytes.ts';
import type { Random } from '../../base/ports.ts';
import { derived } from './listing.ts';

function mark(listingId: Hex, period: number): Uint8Array {
  const number = toBigEndian(BigInt(period), 4);
  return concatBytes(number, derived(fromHex(listingId), 'period', toHex(number)).subarray(0, 12));
}

export function periodSalt(listingId: Hex, period: number, random: Random): Hex {
  return toHex(concatBytes(mark(listingId, period), random.bytes(16)));
}

/** Returns null if the salt is not that of a period of this feed. */
export function periodOfSalt(listingId: Hex, salt: Hex): number | null {
  const period = Number(fromBigEndian(fromHex(salt).subarray(0, 4)));
  return salt.startsWith(toHex(mark(listingId, period))) ? period : null;
}
