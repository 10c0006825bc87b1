/** Prevents right-to-left text from changing the word order of the UI sentence that contains the text. */

const rightToLeft = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufeff\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
const isolate = { open: '\u2068', close: '\u2069' } as const;

/**
 * Wraps right-to-left text in Unicode's isolate characters.
 * Without these characters, the numbers that follow an Arabic or Hebrew name would appear in the wrong order.
 */
export function isolated(text: string): string {
  return rightToLeft.test(text) ? `${isolate.open}${text}${isolate.close}` : text;
}
