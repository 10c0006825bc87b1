/** Finds `vouchsafe:` links in the startup arguments. deep-links.ts parses them. */

export const linkScheme = 'vouchsafe';
/** The length limit in characters. Every valid link is shorter. */
export const linkLengthMax = 1000;

export function linkAmong(argv: readonly string[]): string | undefined {
  return argv.find((argument) => argument.startsWith(`${linkScheme}:`));
}

/**
 * Returns a copy of `argv` in which every overlong link is replaced. Returns null if `argv` has no such link.
 * An overlong link could kill the running app, because a second instance of the app forwards its arguments to the running instance.
 * The running instance does not accept arguments that are too long, and Chromium then kills that instance.
 */
export function wordsWithoutLongLink(argv: readonly string[]): string[] | null {
  const isLong = (word: string) => word.length > linkLengthMax && word.toLowerCase().startsWith(`${linkScheme}:`);
  // The replacement is an invalid link, so the user still gets an error message.
  return argv.some(isLong) ? argv.map((word) => (isLong(word) ? `${linkScheme}:` : word)) : null;
}
