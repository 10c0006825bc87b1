/**
 * The readers in this folder parse the numbers, times and zones that a person types, in the app and on the command line.
 * They never guess. Text with two plausible meanings is refused, with a spelling for each meaning.
 */

export type TypedProblem =
  | 'empty'
  /** The text has no known form. */
  | 'invalid'
  /** The text has several meanings, as `1,000`, `03/04/2026` and `BST` do. */
  | 'ambiguous'
  /** The day or the local time does not exist. */
  | 'nonexistent'
  /** The value is too small or too large. */
  | 'range'
  /** The number has too many decimal places. */
  | 'decimals';

export interface Refusal {
  readonly ok: false;
  readonly problem: TypedProblem;
  /** What the person probably meant. The same reader accepts each of these spellings. */
  readonly suggestions: readonly string[];
}

export type Typed<Value> = { readonly ok: true; readonly value: Value } | Refusal;

export function refusal(problem: TypedProblem, suggestions: readonly string[] = []): Refusal {
  return { ok: false, problem, suggestions: [...new Set(suggestions)] };
}

/**
 * Trims the text, and replaces the spaces, dashes and digits of word processors and other keyboards with those of ASCII.
 * Unicode's NFKC is not suitable here, because it turns 10² into 102.
 */
export function tidied(typed: string): string {
  return typed
    .replace(/^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu, '')
    .replace(/\s+/g, ' ')
    .replace(/[\u2010-\u2013\u2212]/g, '-')
    .replace(/[\uff01-\uff5e]/g, (wide) => wide.normalize('NFKC'))
    .replace(/[\u0660-\u0669\u06f0-\u06f9]/g, (digit) => String(digit.charCodeAt(0) % 16));
}
