/**
 * Normalizes text that users type or paste.
 * Such text needs cleaning, because copying adds line breaks and invisible characters.
 */
import { type Hex, isHex } from './bytes.ts';

/** Removes all invisible characters from a value that the user typed. Also trims spaces, quotes and angle brackets from its ends. */
function typedValue(text: string): string {
  return text
    .normalize('NFKC')
    .replace(/\p{Cf}/gu, '')
    .replace(/^[\s"'<]+|[\s"'>]+$/g, '');
}

/** Parses hexadecimal text that the user typed, in upper or lower case. Returns null unless the text encodes exactly `byteLength` bytes. */
export function typedHex(text: string, byteLength: number): Hex | null {
  const hex = typedValue(text).toLowerCase();
  return isHex(hex) && hex.length === 2 + 2 * byteLength ? hex : null;
}

/** The minimum number of digits with which a user can abbreviate an id. Fewer digits could be a mistake, such as a row number. */
export const PREFIX_DIGITS_MIN = 4;

/** Returns the digits of a typed id or of its beginning, in lower case. `0x` is optional. Returns null for any other text. */
export function typedHexDigits(text: string): string | null {
  return /^(?:0x)?([0-9a-f]+)$/.exec(typedValue(text).toLowerCase())?.[1] ?? null;
}

/**
 * Splits a recovery phrase into words. Accepts tabs, line breaks, numbering, commas and capitals.
 * If every word has its own number, the numbers give the order, because a phrase that is written in columns gets copied row by row.
 */
export function splitPhraseWords(text: string): string[] {
  const plain = text
    .normalize('NFKD')
    .replace(/\p{Cf}/gu, '')
    .toLowerCase();
  const found = [...plain.matchAll(/(?:(?<!\d)(\d\d?)[.):]?[^\S\r\n]*)?(\p{L}[\p{L}\p{M}]*)/gu)];
  const words = found.map(([, number, word = '']) => ({ wordNumber: Number(number), word }));
  const isNumbered = words.every((_, index) => words.some(({ wordNumber }) => wordNumber === index + 1));
  return (isNumbered ? words.toSorted((left, right) => left.wordNumber - right.wordNumber) : words).map(({ word }) => word);
}
