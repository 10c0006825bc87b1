/**
 * Formats times and amounts of coins without rounding.
 * The command line uses these forms in its JSON output, in suggested commands, and in some lines of text.
 */

import { formatCoins } from '../../base/coins.ts';

/** The latest time that a Date can represent. */
const TIME_MS_MAX = 8.64e15;

/** Formats a time in ISO 8601. The time is capped, because another member can choose a deadline beyond the range of Date. */
export const iso = (ms: number) => new Date(Math.min(ms, TIME_MS_MAX)).toISOString();

/** Formats a time of a dataset whose zone is unknown. */
export const isoAsWritten = (ms: number) => iso(ms).replace('Z', '');

export const isoOrNull = (ms: number | null) => (ms === null ? null : iso(ms));

/** Formats a time from the chain, given in Unix seconds, in ISO 8601. */
export const isoTime = (seconds: bigint | number) => iso(Number(seconds) * 1000);

/** Formats a number of things whose plural ends in "s", such as `1 row` or `2 rows`. */
export const counted = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`;

export const coins = (wei: string) => formatCoins(BigInt(wei));
