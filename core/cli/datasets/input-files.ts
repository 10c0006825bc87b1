/** Prepares a command's input files, including pipes and standard input. */

import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import { hasSocket } from '../../adapters/home/home-socket.ts';
import type { InputFile } from '../../adapters/import/input-file.ts';
import { partialSuffix } from '../../adapters/system/atomic-file.ts';
import { KeyedFile, randomKey } from '../../adapters/system/keyed-file.ts';
import { largeTemporaryFolder } from '../../adapters/system/temporary-folder.ts';
import { cancelled } from '../../dataset/import/refusals.ts';
import { stopSignals } from '../stop-signals.ts';

const STANDARD_INPUT = '-';
/** Such a path names another file in every process, and `vouchsafe run` may be the process that imports it. */
const OWN_DESCRIPTOR = /^\/(dev\/stdin$|dev\/fd\/|proc\/self\/)/;
/** How long the process waits to be terminated after it has sent a signal to itself. */
const SIGNAL_MS = 1000;

/**
 * Runs `work` on the files in `paths`, where `-` means standard input. `work` reads each file more than once, so piped data is first
 * copied to an encrypted temporary file. Ctrl-C stops the work, removes the temporary files, and exits.
 * If `vouchsafe run` serves `home`, the copies go there, because systemd gives that process a temporary folder of its own.
 */
export async function withFiles<Result>(
  paths: readonly string[],
  work: (files: readonly (string | InputFile)[], signal: AbortSignal) => Promise<Result>,
  home?: string,
): Promise<Result> {
  const stopped = new AbortController();
  let received: NodeJS.Signals | undefined;
  const stop = (signal: NodeJS.Signals): void => {
    received = signal;
    stopped.abort(cancelled());
  };
  for (const signal of stopSignals) process.once(signal, stop);

  const folder = await mkdtemp(join(largeTemporaryFolder(), 'vouchsafe-'));
  // A home removes leftover files with such names when it is opened.
  const copies = paths.map(() => resolve(home !== undefined && hasSocket(home) ? home : folder, `.piped.${randomUUID()}${partialSuffix}`));

  try {
    const files: (string | InputFile)[] = [];
    for (const [place, path] of paths.entries()) files.push(await throughPipe(path, copies[place] as string, stopped.signal));
    return await work(files, stopped.signal);
  } finally {
    for (const path of [...copies, folder]) await rm(path, { recursive: true, force: true });
    for (const signal of stopSignals) process.off(signal, stop);
    if (received !== undefined) {
      process.kill(process.pid, received);
      // Wait until the signal terminates this process. That takes a moment, because some libraries catch the signal to run their exit
      // handlers, and then raise it again.
      await wait(SIGNAL_MS);
    }
  }
}

/** If `path` is a pipe, copies its data to an encrypted file at `place` and returns that file. Otherwise returns `path`. */
async function throughPipe(path: string, place: string, signal: AbortSignal): Promise<string | InputFile> {
  if (path !== STANDARD_INPUT) {
    const found = await stat(path).catch(() => null); // a missing file is reported when it is read
    if (found === null || found.isDirectory() || (found.isFile() && !OWN_DESCRIPTOR.test(path))) return path;
  }
  const key = randomKey();
  await KeyedFile.write(place, key, async (file) => {
    const source: Readable = path === STANDARD_INPUT ? process.stdin : createReadStream(path);
    // A read from an idle pipe cannot be aborted. So read through an intermediate stream, which the signal can abort.
    const pieces = new PassThrough({ signal });
    source.pipe(pieces);
    source.on('error', (error: Error) => pieces.destroy(error));
    for await (const piece of pieces) file.append(piece);
  });
  return { path: place, key, name: path === STANDARD_INPUT ? 'standard input' : basename(path) };
}
