/** Prepares a command's input files, including pipes and standard input. */

import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type FileHandle, open, rm, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import { cancelled } from '../../dataset/import/refusals.ts';
import { hasSocket } from '../../platform/home/home-socket.ts';
import { partialSuffix } from '../../platform/system/atomic-file.ts';
import { KeyedFile, randomKey } from '../../platform/system/keyed-file.ts';
import { largeTemporaryFolder } from '../../platform/system/temporary-folder.ts';
import type { InputFile } from '../../platform/tables/import/input-file.ts';
import { stopSignals } from '../stop-signals.ts';

const STANDARD_INPUT = '-';
/**
 * Matches paths such as `/dev/stdin`, which mean a different file in each process.
 * Their data must be copied, because a separate `vouchsafe run` process may do the import.
 */
const OWN_DESCRIPTOR = /^\/(dev\/stdin$|dev\/fd\/|proc\/self\/)/;
/** How long the process waits to be terminated after it has sent a signal to itself. */
const SIGNAL_MS = 1000;

/**
 * Runs `work` on the files in `paths`, where `-` means standard input.
 * `work` reads each file more than once, so piped data is first copied to an encrypted temporary file.
 * If `vouchsafe run` is running for `home`, the copies go into the home, because systemd gives that process a private temporary folder.
 * No signal handler is installed until something needs cleaning up, because a long synchronous step would delay the handler, whereas the
 * system ends the process at once. After `cleanUpOnStop`, a stop signal aborts `work`, removes the copies, and then ends the process.
 */
export async function withFiles<Result>(
  paths: readonly string[],
  work: (files: readonly (string | InputFile)[], signal: AbortSignal, cleanUpOnStop: () => void) => Promise<Result>,
  home?: string,
): Promise<Result> {
  const stopped = new AbortController();
  let received: NodeJS.Signals | undefined;
  let isHandling = false;
  const stop = (signal: NodeJS.Signals): void => {
    received = signal;
    stopped.abort(cancelled());
  };
  const cleanUpOnStop = (): void => {
    if (!isHandling) for (const signal of stopSignals) process.once(signal, stop);
    isHandling = true;
  };
  const stopHandling = (): void => {
    for (const signal of stopSignals) process.off(signal, stop);
    isHandling = false;
  };

  const isServed = home !== undefined && hasSocket(home);
  const copies: string[] = [];
  const handles: FileHandle[] = [];
  const copied = async (path: string): Promise<InputFile> => {
    cleanUpOnStop();
    // A home removes leftover files with such names when it is opened.
    const name = `.piped.${randomUUID()}${partialSuffix}`;
    const copyPath = isServed ? resolve(home, name) : join(largeTemporaryFolder(), `vouchsafe-copy${name}`);
    copies.push(copyPath);
    const copy = await copyOfPipe(path, copyPath, stopped.signal);
    if (isServed || process.platform !== 'linux') return copy;
    // Delete the copy now, and keep it open. Linux can reopen a deleted file through its descriptor, and frees it however the process ends.
    const handle = await open(copyPath);
    handles.push(handle);
    await rm(copyPath);
    stopped.signal.throwIfAborted();
    stopHandling();
    return { ...copy, path: `/proc/self/fd/${handle.fd}` };
  };

  try {
    // Handle signals from the start, because `vouchsafe run` does the long steps and must be notified of a cancellation.
    if (isServed) cleanUpOnStop();
    const files = await Array.fromAsync(paths, async (path) => ((await isPipe(path)) ? await copied(path) : path));
    return await work(files, stopped.signal, cleanUpOnStop);
  } finally {
    for (const handle of handles) await handle.close();
    for (const path of copies) await rm(path, { force: true });
    stopHandling();
    if (received !== undefined) {
      process.kill(process.pid, received);
      // Wait until the signal terminates this process. That takes a moment, because some libraries catch the signal to run their exit
      // handlers, and then raise it again.
      await wait(SIGNAL_MS);
    }
  }
}

async function isPipe(path: string): Promise<boolean> {
  if (path === STANDARD_INPUT) return true;
  const found = await stat(path).catch(() => null); // a missing file is reported when it is read
  return found !== null && !found.isDirectory() && (!found.isFile() || OWN_DESCRIPTOR.test(path));
}

/** Copies the data of a pipe to an encrypted file at `copyPath`. */
async function copyOfPipe(path: string, copyPath: string, signal: AbortSignal): Promise<InputFile> {
  const key = randomKey();
  await KeyedFile.write(copyPath, key, async (file) => {
    const source: Readable = path === STANDARD_INPUT ? process.stdin : createReadStream(path);
    // A read from an idle pipe cannot be aborted. So read through an intermediate stream, which the signal can abort.
    const pieces = new PassThrough({ signal });
    source.pipe(pieces);
    source.on('error', (error: Error) => pieces.destroy(error));
    for await (const piece of pieces) file.append(piece);
  });
  return { path: copyPath, key, name: path === STANDARD_INPUT ? 'standard input' : basename(path) };
}
