/** Parses and validates command arguments: numbers, coins, times, zones, ids, addresses and files. */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { isVisibleName } from '../../base/names.ts';
import { verbatim } from '../../base/sentence.ts';
import { PREFIX_DIGITS_MIN, typedHex } from '../../base/typed-text.ts';
import type { ImportOptions } from '../../dataset/import/options.ts';
import type { Zone } from '../../dataset/import/time/zones.ts';
import { readCoins, readNumber, readWhole } from '../../dataset/typed/numbers.ts';
import { readStart, readTime, type TypedTime } from '../../dataset/typed/times.ts';
import { type Typed, type TypedProblem, tidied } from '../../dataset/typed/typed.ts';
import { readZone } from '../../dataset/typed/zones.ts';
import { INVITEE_LENGTH_MAX, statedName } from '../../platform/rules/membership/admission.ts';
import { textFile } from '../../platform/system/text-file.ts';

export { formatCoins } from '../../base/coins.ts';

const ZONE_ADVICE = 'add a time of day and its zone, as in "2027-01-31 00:00 Europe/Berlin" or 2027-01-31T00:00Z';

export function argumentInvalid(what: string): AppError {
  return new AppError('ARGUMENT_INVALID', {
    what: `${what.slice(0, 1).toUpperCase()}${what.slice(1)}.`,
    consequence: 'Nothing was done.',
    remedy: 'Correct the argument; --help shows the form of every command.',
  });
}

const reasons: Readonly<Partial<Record<TypedProblem, string>>> = {
  ambiguous: 'has more than one meaning',
  nonexistent: 'does not exist',
  decimals: 'has too many decimal places',
};

/** Returns the value that was read, or throws an error that offers the likely spellings. `form` describes what the option takes. */
export function valueOrThrow<Value>(read: Typed<Value>, text: string, option: string, form: string): Value {
  if (read.ok) return read.value;
  const reason = reasons[read.problem];
  const spellings = new Intl.ListFormat('en', { type: 'disjunction' }).format(read.suggestions.map((spelling) => `"${spelling}"`));
  const what = `${option} takes ${form}, ${reason === undefined ? `not "${text}"` : `but "${text}" ${reason}`}`;
  throw argumentInvalid(spellings === '' ? what : `${what}. Write ${spellings}`);
}

/** Parses the value of an option as a non-negative integer. */
export function wholeNumber(text: string, option: string, least = 0, most?: number): number {
  const range = most !== undefined ? ` from ${least} to ${most}` : least > 0 ? ` of at least ${least}` : '';
  return valueOrThrow(readWhole(text, least, most ?? 10 ** 15 - 1), text, option, `a whole number${range}`);
}

/** Parses a decimal number, and returns it in the form `-12.5`. */
export function numberArgument(text: string, option: string): string {
  return valueOrThrow(readNumber(text), text, option, 'a number such as -1 or 3.5');
}

/** Parses an amount of coins with at most 18 decimals, and returns it in wei. */
export function parseCoins(text: string, option = 'this command'): bigint {
  return valueOrThrow(readCoins(text), text, option, 'an amount of coins, such as 5 or 0.25');
}

/** Parses a date or a time. A date alone means the start or the end of that day. The default zone is UTC. */
export function timeArgument(text: string, option: string, edge: 'start' | 'end', zone?: Zone): TypedTime {
  return valueOrThrow(readTime(text, edge, zone), text, option, 'a date or time such as 2027-01-31 or 2027-01-31T08:00+01:00');
}

/**
 * Refuses a time that names no zone. Options that choose which readings are sent or sold need this, because neither UTC nor this
 * computer's zone need be the plant's, and a guess would send hours of another day.
 */
export function requireZone(times: Readonly<Record<string, string | undefined>>, advice = ZONE_ADVICE): void {
  for (const [option, text] of Object.entries(times))
    if (text !== undefined && !/T.*[Z+-]/.test(timeArgument(text, option, 'start').written))
      throw argumentInvalid(`${option} ${text} needs a time zone; ${advice}`);
}

/** Parses `--from` for readings that are sent or sold. Without `zone`, the text must name its own. */
export function fromArgument(text: string | undefined, zone?: Zone): number | undefined {
  if (zone === undefined) requireZone({ '--from': text });
  return text === undefined ? undefined : Math.max(0, timeArgument(text, '--from', 'start', zone).atMs);
}

/**
 * Parses the end of a time range, and returns the first millisecond after the range.
 * A date without a time is included in the range, but an exact time is not.
 */
export function endArgument(text: string, option: string, zone?: Zone): number {
  const { atMs } = timeArgument(text, option, 'end', zone);
  return atMs === timeArgument(text, option, 'start', zone).atMs ? atMs : atMs + 1;
}

/** Parses `--until` or `--to` like {@link endArgument}. `--to` refuses a date alone, because people differ on whether it is included. */
export function untilOrTo({ until, to }: { readonly until?: string; readonly to?: string }, zone?: Zone): number | undefined {
  if (to === undefined) return until === undefined ? undefined : endArgument(until, '--until', zone);
  if (until !== undefined) throw argumentInvalid('give either --until or --to');
  const { atMs, isDay, written } = timeArgument(to, '--to', 'start', zone);
  if (!isDay) return atMs;
  throw argumentInvalid(
    `--to needs a time of day. To include that day, write --until ${written}. To end before it, write --to ${written}T00:00`,
  );
}

/** Parses `--start`. `importOptions` gives the zone. */
export function startArgument(text: string, importOptions: ImportOptions): string {
  return valueOrThrow(readStart(text, importOptions), text, '--start', 'a time such as 2026-01-30T08:00:00');
}

export function zoneArgument(text: string, option: string): Zone {
  return valueOrThrow(readZone(text), text, option, 'a name such as Europe/Berlin, an offset such as +01:00, or UTC');
}

/** Formats a time unambiguously, so that the user can check how the input was read: for example, `31 March 2024, 23:59:59.999 UTC`. */
export function describeTime(atMs: number): string {
  const day = new Intl.DateTimeFormat('en-GB', { dateStyle: 'long', timeZone: 'UTC' }).format(atMs);
  return `${day}, ${new Date(atMs).toISOString().replace(/^.*T|(?:\.000)?Z$/g, '')} UTC`;
}

/** Parses a fixed number of bytes in hexadecimal, in upper or lower case. */
export function hexArgument(text: string, byteLength: number, what: string): Hex {
  const hex = typedHex(text, byteLength);
  if (hex === null) throw argumentInvalid(`"${text}" is not ${what}`);
  return hex;
}

export function id32(text: string, kind: 'dataset' | 'request'): Hex {
  return hexArgument(text, 32, `the id of a ${kind}`);
}

/** Returns the only listed id that begins with `digits`. */
export async function idByPrefix(digits: string, noun: string, list: () => Promise<readonly string[]>): Promise<string> {
  if (digits.length < PREFIX_DIGITS_MIN) throw argumentInvalid(`the id of the ${noun} needs at least ${PREFIX_DIGITS_MIN} digits`);
  const [found, other] = new Set((await list()).filter((id) => id.startsWith(`0x${digits}`)));
  if (found === undefined) throw argumentInvalid(`no listed ${noun} has an id that begins with 0x${digits}`);
  if (other !== undefined) throw argumentInvalid(`several ids begin with 0x${digits}, such as ${found}, ${other}. Give more digits`);
  return found;
}

export function addressArgument(text: string): Hex {
  return hexArgument(text, 20, 'an address');
}

/** Parses an offer id, which is a decimal number. */
export function offerIdArgument(text: string): bigint {
  const digits = tidied(text).replace(/^["'<]+|["'>]+$|\p{Cf}/gu, '');
  if (!/^(0|[1-9]\d{0,77})$/.test(digits)) throw argumentInvalid(`"${text}" is not the id of an offer`);
  return BigInt(digits);
}

/** Reads and parses a JSON file. `what` describes the file in errors. @throws AppError `FILE_NOT_READABLE`, `FILE_TOO_LARGE`, `ARGUMENT_INVALID` */
export async function jsonFile(path: string, what: string): Promise<unknown> {
  const text = await textFile(path, verbatim(what));
  const value = tryParseJson(text);
  if (value === undefined) throw argumentInvalid(`the file ${path} is not ${what}: it is not JSON`);
  return value;
}

export function reasonArgument(text: string): string {
  if (text.length > 500 || !isVisibleName(text)) throw argumentInvalid('--reason must be one line of at most 500 visible characters');
  return text;
}

/** Parses the name of an invitation's sender or invitee. */
export function statedNameArgument(text: string, what: string): string {
  const name = statedName.safeParse(text).data;
  if (name === undefined) throw argumentInvalid(`${what} must be one line of 1 to ${INVITEE_LENGTH_MAX} visible characters`);
  return name;
}
