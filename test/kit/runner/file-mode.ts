/** Lets tests check file modes on Windows too. Windows reports 666 for writable files and 444 for all others. */

/** Returns the mode that this system reports for a file or folder created with `mode`. */
export function shownMode(mode: number): number {
  if (process.platform !== 'win32') return mode;
  return mode & 0o200 ? 0o666 : 0o444;
}
