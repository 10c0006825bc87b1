/**
 * The worker thread that generates a proving key.
 * A worker thread keeps the main thread responsive. Two workers can also generate the keys of two circuits in parallel.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { SECRET_BYTES, writeProvingKey } from './proving-key-writer.ts';

/** The path of the r1cs file to read, and the path of the proving key to write. */
export interface KeyJob {
  readonly constraints: string;
  readonly provingKey: string;
}

const { constraints, provingKey } = workerData as KeyJob;
parentPort?.postMessage(writeProvingKey(readFileSync(constraints), randomBytes(SECRET_BYTES), provingKey));
