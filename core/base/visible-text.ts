/**
 * Makes untrusted text, such as column names and keywords, safe to display, to print and to save.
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

/** Writes the invisible characters in the output of `JSON.stringify` as escapes such as `\u202e`. A parser still gets the same values. */
export function visibleJson(json: string): string {
  return json.replace(invisible, (character) =>
    character.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}

/**
 * Turns untrusted text into a safe file name. The result cannot be a path, a hidden file, a command-line option or a Windows device name.
 * It may be empty.
 */
export function plainFileName(text: string): string {
  return visibleLine(text)
    .replace(/[/\\:*?"<>|\ufffd]/g, '_')
    .replace(/^[\s.~-]+|[\s.]+$/g, '')
    .replace(/\s+/g, ' ')
    .replace(/^(?:con|prn|aux|nul|com\d|lpt\d)(?=\.|$)/i, '_$&');
}

/** The default length limit for text that is sent to a window, such as a cell or an error message. */
const CELL_LENGTH_MAX = 200;

export function clipped(text: string, lengthMax = CELL_LENGTH_MAX): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
