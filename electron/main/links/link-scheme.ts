/** Finds `vouchsafe:` links and invitation files in the startup arguments. deep-links.ts and invitations.ts read them. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const linkScheme = 'vouchsafe';
/** The length limit in characters. Every valid link is shorter. */
export const linkLengthMax = 1000;

export function linkAmong(argv: readonly string[]): string | undefined {
  return argv.find((argument) => argument.startsWith(`${linkScheme}:`));
}

/** Returns the absolute path of the invitation file in `argv`, if there is one. A Linux desktop may pass a `file:` URL. */
export function invitationAmong(argv: readonly string[], workingFolder: string): string | undefined {
  // The file extensions are repeated here, because importing them would load the invitations' schemas and delay the window's first paint.
  const file = argv.find((argument) => !argument.startsWith('-') && /\.vouchsafe-(?:share|invitation)$/i.test(argument));
  if (file === undefined) return undefined;
  try {
    return fileURLToPath(file);
  } catch {
    return resolve(workingFolder, file); // it is no URL of a local file
  }
}

/**
 * Returns a copy of `argv` in which every overlong link is replaced. Returns null if `argv` has no such link.
 * An overlong link could kill the running app, because a second instance of the app forwards its arguments to the running instance.
 * The running instance does not accept arguments that are too long, and Chromium then kills that instance.
 */
export function argsWithoutLongLink(argv: readonly string[]): string[] | null {
  const isLong = (arg: string) => arg.length > linkLengthMax && arg.toLowerCase().startsWith(`${linkScheme}:`);
  // The replacement is an invalid link, so the user still gets an error message.
  return argv.some(isLong) ? argv.map((arg) => (isLong(arg) ? `${linkScheme}:` : arg)) : null;
}
