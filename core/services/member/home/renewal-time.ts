/** Chooses when a pseudonym renews its enrolment. */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8 } from '../../../base/bytes.ts';

const DAY_SECONDS = 86_400;
/**
 * A renewal is due between these numbers of days before the end. The span lies in the enrolment's last calendar quarter.
 * Pseudonyms that end together therefore get the same new date, which they share with all pseudonyms enrolled in that quarter.
 */
const renewalDays = { earliest: 85, latest: 45 };

/**
 * Returns the time from which an enrolment is due, in Unix seconds.
 * The time derives from the pseudonym's secret key. One date for all would put a person's pseudonyms side by side on the chain.
 */
export function renewalSeconds(privateKey: Uint8Array, expires: number): number {
  const digest = hmac(sha256, privateKey, utf8(`vouchsafe renewal ${expires}`));
  const { earliest, latest } = renewalDays;
  const spread = new DataView(digest.buffer, digest.byteOffset).getUint32(0) % ((earliest - latest) * DAY_SECONDS);
  return expires - latest * DAY_SECONDS - spread;
}
