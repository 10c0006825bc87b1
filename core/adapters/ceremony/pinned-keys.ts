/**
 * Provides each circuit's constraints, and the hashes of its "first key" (the proving key before any contribution).
 * These hashes are "pinned", which means that they are shipped with Vouchsafe.
 * circuits/pin-first-keys.ts computes them from a public phase 1 file.
 */
import pins from '../../../circuits/first-keys.json' with { type: 'json' };
import type { Hex } from '../../base/bytes.ts';
import type { ArtifactFile } from '../proving/artifact-files.ts';
import { builtArtifacts } from '../proving/built-artifacts.ts';
import { circuitArtifactNames, makeMissingCircuits } from '../proving/circuit-artifacts.ts';
import type { FirstKey } from './first-key.ts';

/** Returns a circuit's r1cs file. In a source checkout, this compiles the circuit if needed. */
export async function constraintsOf(circuit: string): Promise<ArtifactFile> {
  await makeMissingCircuits([circuit], () => undefined);
  return builtArtifacts.file(circuitArtifactNames(circuit).constraints);
}

/**
 * Looks up a first key's pinned hashes by the SHA-256 of the phase 1 file and of the circuit's r1cs file.
 * Returns undefined if no hashes are pinned. The caller must then compute the first key from the public phase 1 file.
 */
export function pinnedFirstKey(powers: Hex, constraints: Hex): FirstKey | undefined {
  return (pins as Record<string, Record<string, unknown>>)[powers]?.[constraints] as FirstKey | undefined;
}
