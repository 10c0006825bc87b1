/** The circuits' constraints, and the hashes of their first keys from the public file. circuits/pin-first-keys.ts writes the hashes. */
import pins from '../../../circuits/first-keys.json' with { type: 'json' };
import type { Hex } from '../../base/bytes.ts';
import { type ArtifactFile, builtArtifacts } from '../proving/built-artifacts.ts';
import { circuitArtifactNames, makeMissingCircuits } from '../proving/circuit-artifacts.ts';
import type { FirstKey } from './first-key.ts';

/** Returns a circuit's r1cs file. A source checkout compiles the circuit if needed. */
export async function constraintsOf(circuit: string): Promise<ArtifactFile> {
  await makeMissingCircuits([circuit], () => undefined);
  return builtArtifacts.file(circuitArtifactNames(circuit).constraints);
}

/** Looks up a first key by the SHA-256 of its r1cs file. Without a pin, the caller computes the key from the public file. */
export function pinnedFirstKey(constraints: Hex): FirstKey | undefined {
  return (pins as Record<string, unknown>)[constraints] as FirstKey | undefined;
}
