/**
 * Makes untrusted text, such as column names and keywords, safe to display.
 * Invisible characters could reverse the direction of a sentence, hide its end, or make one name look like another.
 */

/**
 * Matches control characters, text direction marks, private-use characters, other invisible characters, and lone surrogates.
 * Does not match tabs, line breaks, or the zero-width joiners that some writing systems need.
 * Also does not match format characters that are visible, such as the Arabic number sign.
 */
const invisible =
  /(?![\t\n\r\u200c-\u200d\u0600-\u0605\u06dd\u070f\u08e2])[\p{Cc}\p{Cf}\p{Co}\p{Cs}\u2028\u2029\u115f\u1160\u3164\uffa0]/gu;

/** Replaces each invisible character with U+FFFD. The function is idempotent and never makes the text longer. */
export function visibleText(text: string): string {
  return text.replace(invisible, '\ufffd');
}

/**
 * Like {@link visibleText}, but also replaces tabs and line breaks with spaces.
 * Otherwise an untrusted title could start a new line that looks like the program's own output.
 */
export function visibleLine(text: string): string {
  return visibleText(text).replace(/[\t\n\r]/g, ' ');
}
