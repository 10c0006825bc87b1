/** Isolates right-to-left text that is inserted into a UI sentence. */

const rightToLeft = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufeff\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
const isolate = { open: '\u2068', close: '\u2069' } as const;

/** Wraps right-to-left text in Unicode isolate characters. Otherwise an Arabic or Hebrew name would reorder the numbers after it. */
export function isolated(text: string): string {
  return rightToLeft.test(text) ? `${isolate.open}${text}${isolate.close}` : text;
}
