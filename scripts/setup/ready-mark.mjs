/** Remembers that the command line is set up. A command then starts without loading the set-up's code or hashing any file. */
import path from 'node:path';
import { isFallbackForbidden } from './electron-fallback.mjs';
import { readCached, writeCached } from './file-states.mjs';
import { electronExecutable, setUpFolder } from './places.mjs';

/** The command line builds missing circuits later, when it creates a network. */
export const commandLineSteps = /** @type {const} */ (['contracts', 'commands']);

const markFile = path.join(setUpFolder, 'ready.json');

/** What the set-up depends on, apart from files. */
const environment = () =>
  [process.platform, process.arch, electronExecutable(), process.env.LD_LIBRARY_PATH, isFallbackForbidden()].join(' ');

export function isMarkedReady() {
  return readCached(markFile) === environment();
}

/** Marks the command line as set up, until one of the files in `states` changes. */
export function markReady(states) {
  writeCached(markFile, environment(), states);
}
