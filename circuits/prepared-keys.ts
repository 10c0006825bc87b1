/**
 * Generates DEVELOPMENT keys, using a lock so that only one process generates the keys of a circuit.
 * Other processes wait for the lock, and meanwhile show the progress of the process that has the lock. If that process dies, a waiting
 * process takes over. When run as a program, this file generates the keys of the circuits in its arguments, or of the default ones.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type HomeLock, isHeldByAnother, lockFile } from '../core/platform/home/home-lock.ts';
import { cacheFolder, removeLeftovers } from './build.ts';
import { defaultCircuits } from './catalogue.ts';
import { areKeysMade, type DevelopmentKeys, developmentKeys } from './development-keys.ts';

const retryMs = 200;

/** Returns a circuit's keys. If they are missing, generates them or waits until another process has generated them. */
export async function preparedKeys(circuit: string, report: (text: string) => void = () => undefined): Promise<DevelopmentKeys> {
  // Existing keys need no lock. Taking the lock could mean waiting for another checkout that is building its own version of the circuit.
  if (areKeysMade(circuit)) return developmentKeys(circuit);
  // The lock is in the user's cache, because the checkout may be read-only.
  const cache = cacheFolder();
  const lockFolder = path.join(cache, 'circuits');
  mkdirSync(lockFolder, { recursive: true });
  const reports = path.join(lockFolder, `${circuit}.log`);
  const lock = await acquireLock(path.join(lockFolder, `${circuit}.lock`), reports, report);
  try {
    writeFileSync(reports, '');
    removeLeftovers(path.join(cache, 'keys'));
    return await developmentKeys(circuit, (text) => {
      const line = text.includes(circuit) ? text : `${circuit}: ${text.trim()}`;
      appendFileSync(reports, `${line}\n`);
      report(line);
    });
  } finally {
    lock.release();
  }
}

/**
 * Waits for the lock. Meanwhile, the lock's holder writes its progress to a file, whose path is `reports`.
 * This function passes each line of that file to `report`.
 */
async function acquireLock(lock: string, reports: string, report: (text: string) => void): Promise<HomeLock> {
  for (let relayed = 0; ; await wait(retryMs)) {
    try {
      return lockFile(lock);
    } catch (error) {
      if (!isHeldByAnother(error)) throw error;
    }
    const lines = readFileSync(reports, { encoding: 'utf8', flag: 'a+' }).split('\n').slice(0, -1);
    for (const line of lines.slice(relayed)) report(line);
    relayed = lines.length;
  }
}

/** Runs `make` for two circuits at a time. The limit exists because each compilation uses one core and up to 1 GB of memory. */
export async function twoAtATime(circuits: readonly string[], make: (circuit: string) => Promise<unknown>): Promise<void> {
  const waiting = circuits.values();
  const makeNext = async (): Promise<void> => {
    for (const circuit of waiting) await make(circuit);
  };
  await Promise.all([makeNext(), makeNext()]);
}

if (import.meta.main) {
  const circuits = process.argv.length > 2 ? process.argv.slice(2) : defaultCircuits;
  await twoAtATime(circuits, (circuit) => preparedKeys(circuit, (text) => process.stdout.write(`${text}\n`)));
}
