/** Reads and writes the files of a growing table. */
import { open, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { renameDurably } from '../../system/atomic-file.ts';

export type Pieces = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Writes to a file and flushes it. Returns the file's size. */
export async function writeFlushed(path: string, flags: 'w' | 'a', pieces: Pieces, mode = 0o666): Promise<number> {
  const file = await open(path, flags, mode);
  try {
    for await (const piece of pieces) await file.writeFile(piece);
    await file.sync();
    return (await file.stat()).size;
  } finally {
    await file.close();
  }
}

/**
 * Returns the name under which a folder's next file is written. Readers of the folder skip names that begin with a dot.
 * The name is always the same, so a crash leaves nothing that must be searched for among thousands of files.
 */
export const partialIn = (folder: string, name = 'vouchsafe') => join(folder, `.${name}.partial`);

export async function writeWhole(path: string, bytes: Uint8Array, partial = partialIn(dirname(path))): Promise<void> {
  await writeFlushed(partial, 'w', [bytes]);
  await renameDurably(partial, path);
}

/** Parses a file with one JSON value on each line. Returns no values if the file is missing or holds something else. */
export async function jsonLines(path: string): Promise<unknown[]> {
  try {
    const lines = (await readFile(path, 'utf8')).split('\n');
    return lines.filter((line) => line !== '').map((line): unknown => JSON.parse(line));
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
