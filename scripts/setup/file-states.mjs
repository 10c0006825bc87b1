/**
 * Caches a result that depends on files. Like git's index, the cache compares sizes and times, so it reads none of those files.
 * A missing or outdated cache only costs time, because the caller then computes the result again.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { isForbidden } from './failure.mjs';
import { projectRoot } from './places.mjs';

/**
 * Returns the states of files. Take them before reading the files, so that an edit in between outdates the cache.
 * The folders of the project's files are included, because a folder's time shows that a file was added.
 * @param {readonly string[]} files absolute, or relative to the project
 */
export function statesOf(files) {
  const places = new Set(files);
  // The loop also visits the folders that it adds.
  for (const folder of places) if (!path.isAbsolute(folder)) places.add(path.dirname(folder));
  places.delete('.');
  return Object.fromEntries([...places].map((folder) => [folder, stateOf(folder)]));
}

/** Returns the cached result, or undefined if there is none or one of its files has changed. */
export function readCached(cacheFile) {
  if (!existsSync(cacheFile)) return undefined;
  try {
    const { result, states } = JSON.parse(readFileSync(cacheFile, 'utf8'));
    return Object.entries(states).every(([folder, state]) => stateOf(folder) === state) ? result : undefined;
  } catch (error) {
    // A power failure can truncate the cache, and another user's cache can be private.
    if (error instanceof SyntaxError || isForbidden(error)) return undefined;
    throw error;
  }
}

/** Caches `result` until one of the `states` changes. */
export function writeCached(cacheFile, result, states) {
  const partial = `${cacheFile}.${process.pid}.partial`;
  try {
    mkdirSync(path.dirname(cacheFile), { recursive: true });
    writeFileSync(partial, JSON.stringify({ result, states }));
    renameSync(partial, cacheFile);
  } catch (error) {
    // Commands must also run on a read-only or full disk.
    if (!isForbidden(error) && error.code !== 'ENOSPC') throw error;
  }
}

function stateOf(folder) {
  try {
    // `path.resolve` would cost as much as the system call, and each command checks over a thousand files.
    const { size, mtimeMs, ctimeMs } = statSync(path.isAbsolute(folder) ? folder : `${projectRoot}/${folder}`);
    return `${size} ${mtimeMs} ${ctimeMs}`;
  } catch (error) {
    return error.code; // being missing or private is a state too
  }
}
