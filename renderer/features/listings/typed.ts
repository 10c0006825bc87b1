/** Reads the amounts and days that users type into the forms of listings, feeds and subscriptions. */
import { formatCoins } from '../../../core/base/coins.ts';
import { Zone } from '../../../core/dataset/import/time/zones.ts';
import { readCoins } from '../../../core/dataset/typed/numbers.ts';
import { readTime } from '../../../core/dataset/typed/times.ts';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';

/** Returns an amount as the user would type it. */
export function typedCoins(wei: string | bigint, language: string): string {
  return formatCoins(BigInt(wei)).replace('.', decimalMarkOf(language));
}

/** Returns null if the text is not clearly an amount. */
export function weiOf(typed: string, language: string): string | null {
  const read = readCoins(typed, decimalMarkOf(language));
  return read.ok ? String(read.value) : null;
}

export const localZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;
export const computerZone = () => (Zone.named(localZone()) ?? Zone.named('UTC')) as Zone;

/** Returns the day of `ms` in this computer's zone, as the user would type it. */
export function typedDay(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
}

export function readBeginning(typed: string, zone = computerZone()) {
  return readTime(typed, 'start', zone);
}

/** Parses the end of a time range. A day without a time means the end of that day. */
export function readEnd(typed: string, zone = computerZone()) {
  return readTime(typed, 'end', zone);
}

/** Returns the exclusive end of a range in milliseconds, or null if the text is invalid. For a day, that is the following midnight. */
export function endOf(typed: string, zone = computerZone()): number | null {
  const read = readEnd(typed, zone);
  return read.ok ? read.value.atMs + (read.value.isDay ? 1 : 0) : null;
}
