/** The files that a user names to read a table from them. */

import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import type { InputFile } from '../adapters/import/input-file.ts';
import { KeyedFile } from '../adapters/system/keyed-file.ts';
import { toHex } from '../base/bytes.ts';
import { cancelled } from '../dataset/import/refusals.ts';
import { stopSignals } from './service-processes.ts';

const STANDARD_INPUT = '-';
/** Within this time a signal ends the program. */
const SIGNAL_MS = 1000;

/**
 * Does work on files; `-` is standard input. What comes through a pipe is kept in an encrypted file, because it is read more than once. Ctrl-C stops the
 * work, removes what it wrote, and then ends the program.
 */
export async function withFiles<Result>(
  paths: readonly string[],
  work: (files: readonly (string | InputFile)[], signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const stopped = new AbortController();
  let received: NodeJS.Signals | undefined;
  const stop = (signal: NodeJS.Signals): void => {
    received = signal;
    stopped.abort(cancelled());
  };
  for (const signal of stopSignals) process.once(signal, stop);
  const folder = await mkdtemp(join(tmpdir(), 'vouchsafe-'));
  try {
    const files: (string | InputFile)[] = [];
    for (const [place, path] of paths.entries()) files.push(await throughPipe(path, join(folder, String(place)), stopped.signal));
    return await work(files, stopped.signal);
  } finally {
    await rm(folder, { recursive: true, force: true });
    for (const signal of stopSignals) process.off(signal, stop);
    if (received !== undefined) {
      process.kill(process.pid, received);
      // Libraries that clean up at an exit hear the signal first, and send it again.
      await wait(SIGNAL_MS);
    }
  }
}

/** The path of a file, or what came through a pipe. */
async function throughPipe(path: string, place: string, signal: AbortSignal): Promise<string | InputFile> {
  if (path !== STANDARD_INPUT) {
    const found = await stat(path).catch(() => null); // what is missing is named when it is read
    if (found === null || found.isFile() || found.isDirectory()) return path;
  }
  const key = randomBytes(32);
  const file = await KeyedFile.create(place, key);
  try {
    const source: Readable = path === STANDARD_INPUT ? process.stdin : createReadStream(path);
    // A read of a silent pipe cannot be ended, so the signal ends a stream behind it.
    const pieces = new PassThrough({ signal });
    source.pipe(pieces);
    source.on('error', (error: Error) => pieces.destroy(error));
    for await (const piece of pieces) file.append(piece);
  } finally {
    await file.close();
  }
  return { path: place, key: toHex(key), name: path === STANDARD_INPUT ? 'standard input' : basename(path) };
}
