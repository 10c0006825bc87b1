/**
 * Proving keys for tests that are not about proofs. Each key has its circuit's wires but no constraints, so proving takes little work.
 * The circuit's program still refuses a false statement, and the contracts still verify each proof against its public signals.
 * Anyone can forge such proofs, so the keys stay out of the user's cache. Run as a program, this file only writes them.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildCircuits, circuitFolder, readDescription } from '../../../circuits/build.ts';
import { releasedCircuits } from '../../../circuits/catalogue.ts';
import { SECRET_BYTES, writeProvingKey } from '../../../circuits/proving-key-writer.ts';
import { stopSharingProvers } from './shared-provers.ts';

const quickCache = fileURLToPath(new URL('../../../build/quick-proofs', import.meta.url));
const userCache = process.env.XDG_CACHE_HOME ?? '';

/** The fast prover refuses a key with much fewer rows. */
const ROWS = 1000;
const HEADER_SECTION = 1;
const CONSTRAINTS_SECTION = 2;
/** The file and each of its sections begin with this many bytes. */
const HEAD_BYTES = 12;

/** Gives quick keys to every network that this process or one of its children creates from now on. */
export async function enableQuickProofs(): Promise<void> {
  await buildCircuits(releasedCircuits);
  for (const circuit of releasedCircuits) writeQuickKey(circuit);
  process.env.XDG_CACHE_HOME = quickCache;
}

/** Undoes {@link enableQuickProofs} for the networks that are created from now on. Each member then has its own prover too. */
export function disableQuickProofs(): void {
  process.env.XDG_CACHE_HOME = userCache;
  stopSharingProvers();
}

/** Writes the two files that circuits/development-keys.ts looks for. */
function writeQuickKey(circuit: string): void {
  const folder = join(quickCache, 'vouchsafe', 'keys');
  const name = join(folder, `${readDescription(circuit)?.r1cs}`);
  if (existsSync(`${name}.json`)) return;
  mkdirSync(folder, { recursive: true });
  const partial = `${name}.${process.pid}.partial`;
  const r1cs = withoutConstraints(readFileSync(join(circuitFolder(circuit), 'circuit.r1cs')));
  // With fixed secrets, two processes that race here write the same files.
  const secrets = Uint8Array.from({ length: SECRET_BYTES }, (_, index) => index);
  const verifyingKey = writeProvingKey(r1cs, secrets, partial);
  const sha256 = createHash('sha256').update(readFileSync(partial)).digest('hex');
  renameSync(partial, `${name}.zkey`);
  writeFileSync(partial, JSON.stringify({ kind: 'DEVELOPMENT', sha256, verifyingKey }));
  renameSync(partial, `${name}.json`);
}

/** Changes an r1cs file in place, so that each of its constraints is 0 * 0 = 0. */
function withoutConstraints(r1cs: Buffer): Buffer {
  for (let head = HEAD_BYTES; head < r1cs.length;) {
    const section = r1cs.readUInt32LE(head);
    const start = head + HEAD_BYTES;
    const end = start + Number(r1cs.readBigUInt64LE(head + 4));
    // The header ends with the number of constraints.
    if (section === HEADER_SECTION) r1cs.writeUInt32LE(ROWS, end - 4);
    if (section === CONSTRAINTS_SECTION) r1cs.fill(0, start, end);
    head = end;
  }
  return r1cs;
}

if (import.meta.main) await enableQuickProofs();
