/** Windows has no modes: it shows 666 for everything that may be written, and 444 otherwise. */

/** The mode that this system shows for a file or folder that was made with `mode`. */
export function shownMode(mode: number): number {
  if (process.platform !== 'win32') return mode;
  return mode & 0o200 ? 0o666 : 0o444;
}
