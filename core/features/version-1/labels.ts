/**
 * Normalizes and checks the column names and units of legacy (version 1) datasets. Names and units are hashed into the dataset's root, so
 * each must have exactly one spelling. A *committed* column is a column that this root covers.
 */

/** The maximum length, in characters. */
export const NAME_LENGTH_MAX = 64;
/** The maximum length, in characters. */
export const UNIT_LENGTH_MAX = 32;
/** The name of the time column. No other committed column may have this name. */
export const TIME_NAME = 'time';

/** Time and category columns always have these properties. */
export const fixedByType = {
  time: { name: TIME_NAME, unit: 'ms', type: 'time', scale: 0, width: 64 },
  category: { unit: '', type: 'category', scale: 0, width: 64 },
} as const;

/** Converts to Unicode NFC and trims white space. */
export function normalizeLabel(text: string): string {
  return text.normalize('NFC').trim();
}

/** Returns whether `text` can be a column's name or unit. It must be well-formed, already normalized, and free of control characters. */
export function isLabel(text: string): boolean {
  return text.isWellFormed() && text === normalizeLabel(text) && !/\p{Cc}/u.test(text);
}

/** Returns a key for detecting duplicate columns. In one dataset or requirement, no two committed columns may have the same key. */
export function columnIdentity({
  name,
  unit,
  type,
  scale,
  width,
}: Readonly<Record<'name' | 'unit' | 'type', string> & Record<'scale' | 'width', number>>): string {
  return JSON.stringify([normalizeLabel(name), normalizeLabel(unit), type, scale, width]);
}
