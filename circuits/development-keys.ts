/**
 * Generates proving keys FOR DEVELOPMENT NETWORKS ONLY. The option `--circuit NAME` selects a circuit.
 * Each key is stored in the user's cache folder, and is named after the hash of its circuit.
 * Once a circuit is compiled, this file writes nothing to the checkout, because the checkout may be read-only.
 * Invariant: a key file in the cache is always complete, and has a JSON record beside it with the key's SHA-256.
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { parseVerifyingKey, type VerifyingKey } from '../core/proofs/verifying-key.ts';
import { buildCircuits, cacheFolder, circuitFolder, isCompiled, readDescription } from './build.ts';
import { defaultCircuits } from './catalogue.ts';
import type { KeyJob } from './proving-key-thread.ts';

/** The keys of one circuit. */
export interface DevelopmentKeys {
  readonly circuit: string;
  /** Always true, because a single party ran the trusted setup. */
  readonly development: true;
  /** SHA-256 of the circuit's r1cs file. */
  readonly r1cs: string;
  /** The folder of the compiled circuit. */
  readonly folder: string;
  readonly provingKeyPath: string;
  readonly verifyingKey: VerifyingKey;
  /** SHA-256 of the proving key's file, hexadecimal. */
  readonly sha256: string;
}

interface KeyRecord {
  readonly kind: 'DEVELOPMENT';
  readonly sha256: string;
  readonly verifyingKey: unknown;
}

/** Returns the cache paths for the keys of a compiled circuit. */
function cachePathsOf(circuit: string) {
  const r1cs = readDescription(circuit)?.r1cs;
  if (r1cs === undefined) throw new Error(`${circuit} was not compiled`);
  const folder = path.join(cacheFolder(), 'keys');
  return { r1cs, folder, provingKeyPath: path.join(folder, `${r1cs}.zkey`), recordPath: path.join(folder, `${r1cs}.json`) };
}

/** Returns whether the circuit is compiled and its keys are cached. */
export function areKeysMade(circuit: string): boolean {
  if (!isCompiled(circuit)) return false;
  const { provingKeyPath, recordPath } = cachePathsOf(circuit);
  return existsSync(recordPath) && existsSync(provingKeyPath);
}

/**
 * Returns a circuit's development keys. If needed, this function first builds the circuit and generates the keys.
 * Generating the keys takes a few seconds for a circuit with 100,000 constraints.
 */
export async function developmentKeys(circuit: string, report: (text: string) => void = () => undefined): Promise<DevelopmentKeys> {
  await buildCircuits([circuit], report);
  const { r1cs, folder, provingKeyPath, recordPath } = cachePathsOf(circuit);
  if (!areKeysMade(circuit)) {
    report(`making the DEVELOPMENT keys of ${circuit}`);
    mkdirSync(folder, { recursive: true });
    const partial = `${provingKeyPath}.${process.pid}.partial`;
    try {
      const job: KeyJob = { constraints: path.join(circuitFolder(circuit), 'circuit.r1cs'), provingKey: partial };
      const thread = new Worker(new URL('./proving-key-thread.ts', import.meta.url), { workerData: job });
      const [verifyingKey] = await once(thread, 'message');
      const record: KeyRecord = { kind: 'DEVELOPMENT', sha256: await fileHash(partial), verifyingKey };
      // The record is written last, because a key without a record is treated as missing.
      // If this run is interrupted before it writes the record, the next run generates a new key.
      rmSync(recordPath, { force: true });
      renameSync(partial, provingKeyPath);
      writeAtomically(recordPath, record);
    } finally {
      rmSync(partial, { force: true });
    }
  }
  const record = JSON.parse(readFileSync(recordPath, 'utf8')) as KeyRecord;
  return {
    circuit,
    development: true,
    r1cs,
    folder: circuitFolder(circuit),
    provingKeyPath,
    verifyingKey: parseVerifyingKey(record.verifyingKey),
    sha256: record.sha256,
  };
}

function writeAtomically(file: string, value: object): void {
  const partial = `${file}.${process.pid}.partial`;
  writeFileSync(partial, `${JSON.stringify(value, null, 2)}\n`);
  renameSync(partial, file);
}

async function fileHash(file: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

if (import.meta.main) {
  const { values } = parseArgs({ options: { circuit: { type: 'string', multiple: true } } });
  for (const circuit of values.circuit ?? defaultCircuits) await developmentKeys(circuit, (text) => process.stdout.write(`${text}\n`));
}
