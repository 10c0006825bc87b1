/** Remembers that the command line is set up. A command then starts without loading the set-up's code or hashing any file. */
import path from 'node:path';
import { readCached, writeCached } from './file-states.mjs';
import { setUpFolder } from './places.mjs';

/** The command line builds missing circuits later, when it creates a network. */
export const commandLineSteps = /** @type {const} */ (['contracts', 'commands']);

const markFile = path.join(setUpFolder, 'ready.json');

/** What the set-up depends on, apart from files. */
const platform = `${process.platform} ${process.arch}`;

export function isMarkedReady() {
  return readCached(markFile) === platform;
}

/** Marks the command line as set up, until one of the files in `states` changes. */
export function markReady(states) {
  writeCached(markFile, platform, states);
}
