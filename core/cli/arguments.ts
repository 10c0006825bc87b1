/** Parses and validates command arguments: numbers, coins, ids, addresses and files. */
import { textFile } from '../adapters/system/text-file.ts';
import { AppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import { parseCoins as weiOf } from '../base/coins.ts';
import { verbatim } from '../base/sentence.ts';
import { typedHex, typedValue } from '../base/typed-text.ts';

export { formatCoins } from '../base/coins.ts';

export function argumentInvalid(what: string): AppError {
  return new AppError('ARGUMENT_INVALID', {
    what: `${what.slice(0, 1).toUpperCase()}${what.slice(1)}.`,
    consequence: 'Nothing was done.',
    remedy: 'Correct the argument; --help shows the form of every command.',
  });
}

/** Parses the value of an option as a non-negative integer. */
export function wholeNumber(text: string, option: string): number {
  if (!/^\d{1,15}$/.test(text)) throw argumentInvalid(`${option} takes a whole number, not "${text}"`);
  return Number(text);
}

/** Parses an amount of coins with at most 18 decimals, and returns it in wei. */
export function parseCoins(text: string): bigint {
  const wei = weiOf(text);
  if (wei === null) throw argumentInvalid(`"${text}" is not an amount of coins, such as 5 or 0.25`);
  return wei;
}

/** Parses a fixed number of bytes in hexadecimal, in upper or lower case. */
export function hexArgument(text: string, byteLength: number, what: string): Hex {
  const hex = typedHex(text, byteLength);
  if (hex === null) throw argumentInvalid(`"${text}" is not ${what}`);
  return hex;
}

/** Parses the id of a dataset or request. */
export function id32(text: string, kind: 'dataset' | 'request'): Hex {
  return hexArgument(text, 32, `the id of a ${kind}`);
}

export function addressArgument(text: string): Hex {
  return hexArgument(text, 20, 'an address');
}

/** Parses an offer id, which is a decimal number. */
export function offerIdArgument(text: string): bigint {
  const digits = typedValue(text);
  if (!/^(0|[1-9]\d{0,77})$/.test(digits)) throw argumentInvalid(`"${text}" is not the id of an offer`);
  return BigInt(digits);
}

/** Reads and parses a JSON file. `what` describes the file in errors. @throws AppError `FILE_NOT_READABLE`, `ARGUMENT_INVALID` */
export async function jsonFile(path: string, what: string): Promise<unknown> {
  const text = await textFile(path, verbatim(what));
  try {
    return JSON.parse(text);
  } catch {
    throw argumentInvalid(`the file ${path} is not ${what}: it is not JSON`);
  }
}
