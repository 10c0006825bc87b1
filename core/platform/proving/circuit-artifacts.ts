/**
 * Provides the files that zero-knowledge proofs with a circuit need: its witness calculator and its keys.
 * A packaged app includes these files for some circuits. In a source checkout and in the npm package, the files are built on demand.
 * The keys are for development only, because one party generates them alone, and that party could forge proofs.
 */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { DevelopmentKeys } from '../../../circuits/development-keys.ts';
import { AppError, isAppError } from '../../base/app-error.ts';
import { fileAdvice, systemReason } from '../../base/file-failure.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { parseVerifyingKey, type VerifyingKey } from '../../proofs/verifying-key.ts';
import { type ArtifactFile, sha256OfFile } from './artifact-files.ts';
import { builtArtifacts } from './built-artifacts.ts';

/** The files and the verifying key that a network needs to support a circuit. */
interface CircuitArtifacts {
  readonly witnessCalculator: ArtifactFile;
  readonly provingKey: ArtifactFile;
  readonly verifyingKey: VerifyingKey;
}

/** Returns the paths of a circuit's files, relative to the artifacts folder. */
export const circuitArtifactNames = (circuit: string) => ({
  witnessCalculator: `circuits/${circuit}/circuit.wasm`,
  constraints: `circuits/${circuit}/circuit.r1cs`,
  provingKey: `keys/${circuit}.zkey`,
  /** JSON with the verifying key. */
  keys: `keys/${circuit}.json`,
});

const keysSchema = z.object({ verifyingKey: z.unknown() });

/**
 * Builds missing circuits in a source checkout. If another process is already building them, this function waits for that process.
 * In a packaged app, the function does nothing.
 * If the caller cancels, the function throws `signal.reason`. Cancelling does not stop a build that has already started.
 * @throws AppError `CIRCUIT_NOT_MADE`
 */
export async function makeMissingCircuits(
  circuits: readonly string[],
  onProgress: (text: string, fraction: number) => void,
  signal?: AbortSignal,
): Promise<void> {
  if (builtArtifacts.packaged) return;
  const { twoAtATime } = await import('../../../circuits/prepared-keys.ts');
  signal?.throwIfAborted();
  const done = new Map<string, number>();
  const making = twoAtATime(circuits, async (circuit) => {
    await ensureDevelopmentKeys(circuit, (text) => {
      // The number of steps is unknown, so the progress is an estimate.
      // The first steps take longest, so the estimate assumes that each step completes 70% of the remaining work.
      const before = done.get(circuit);
      done.set(circuit, before === undefined ? 0 : before + 0.7 * (1 - before));
      onProgress(text, [...done.values()].reduce((sum, part) => sum + part, 0) / circuits.length);
    });
    done.set(circuit, 1);
  });
  await new Promise<void>((resolve, reject) => {
    signal?.addEventListener('abort', () => reject(signal.reason), { once: true });
    making.then(resolve, reject);
  });
}

/** Finds a circuit's artifacts. @throws AppError `CIRCUIT_NOT_PACKAGED`, `RESOURCES_*`, and the errors of {@link makeMissingCircuits} */
export async function circuitArtifacts(circuit: string): Promise<CircuitArtifacts> {
  const names = circuitArtifactNames(circuit);
  if (!builtArtifacts.packaged) {
    const { folder, provingKeyPath, verifyingKey } = await ensureDevelopmentKeys(circuit);
    return {
      witnessCalculator: await fileAt(join(folder, 'circuit.wasm')),
      provingKey: await fileAt(provingKeyPath),
      verifyingKey,
    };
  }
  if (!builtArtifacts.lists(names.provingKey))
    throw new AppError(
      'CIRCUIT_NOT_PACKAGED',
      {
        what: say`This package of Vouchsafe has no keys for the circuit ${circuit}, and no compiler to make them.`,
        consequence: 'The network was not made.',
        remedy: 'Install Vouchsafe again, or create the network from a source checkout.',
      },
      { data: { circuit } },
    );
  const [witnessCalculator, provingKey] = await Promise.all([
    builtArtifacts.file(names.witnessCalculator),
    builtArtifacts.file(names.provingKey),
  ]);
  const { verifyingKey } = keysSchema.parse(JSON.parse(new TextDecoder().decode(builtArtifacts.read(names.keys))));
  return { witnessCalculator, provingKey, verifyingKey: parseVerifyingKey(verifyingKey) };
}

/** Returns a circuit's r1cs file. Throws like {@link circuitArtifacts}. */
export async function constraintsOf(circuit: string): Promise<ArtifactFile> {
  if (builtArtifacts.packaged) return builtArtifacts.file(circuitArtifactNames(circuit).constraints);
  return fileAt(join((await ensureDevelopmentKeys(circuit)).folder, 'circuit.r1cs'));
}

async function ensureDevelopmentKeys(circuit: string, report?: (text: string) => void): Promise<DevelopmentKeys> {
  // Import prepared-keys.ts only when it is needed, because a packaged app contains neither that file nor the circuit compiler.
  const { preparedKeys } = await import('../../../circuits/prepared-keys.ts');
  try {
    return await preparedKeys(circuit, report);
  } catch (error) {
    if (isAppError(error) || !(error instanceof Error) || error.name === 'AbortError') throw error;
    throw new AppError(
      'CIRCUIT_NOT_MADE',
      {
        what: say`The proving keys of the circuit ${circuit} could not be made: ${verbatim(error.message)}`,
        consequence: 'The network was not made. Finished keys are kept.',
        remedy: say`${systemReason(error) ? fileAdvice(error) : say`Check that this computer has enough free memory.`} Then try again. The work resumes where it stopped.`,
      },
      { data: { circuit }, cause: error },
    );
  }
}

async function fileAt(path: string): Promise<ArtifactFile> {
  return { path, sha256: await sha256OfFile(path), bytes: (await stat(path)).size };
}
