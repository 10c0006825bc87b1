/** Parses cell ranges in spreadsheet notation, such as `B3:F200`, with which the user limits an import to one part of a file. */

/** Lines are numbered from 1, and columns from 0. All bounds are inclusive. */
export interface Range {
  readonly top: number;
  readonly bottom: number;
  readonly left: number;
  readonly right: number;
}

/** Returns the zero-based column index of an address such as `AB12`. */
export function columnOf(address: string): number | null {
  let column = 0;
  for (const letter of /^[A-Z]{1,3}/.exec(address)?.[0] ?? '') column = column * 26 + letter.charCodeAt(0) - 64;
  return column === 0 ? null : column - 1;
}

/** Parses `B3:F200`, `B3:F`, `B:F`, `3:200` or `3:`. Returns null for an invalid range. */
export function rangeOf(text: string): Range | null {
  const match = /^(?!:)([A-Z]{0,3})(\d{0,9}):([A-Z]{0,3})(\d{0,9})$/.exec(text.toUpperCase().replaceAll('$', ''));
  if (match === null) return null;
  const [, left = '', top, right = '', bottom] = match;
  const open = Number.POSITIVE_INFINITY;
  const range = { top: Number(top || 1), bottom: Number(bottom || open), left: columnOf(left) ?? 0, right: columnOf(right) ?? open };
  return range.top <= range.bottom && range.left <= range.right ? range : null;
}
