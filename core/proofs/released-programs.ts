/**
 * The allowlist of witness programs (circuit.wasm), by hash (docs/spec/proving.md, "Witness programs").
 * A witness program computes a circuit's values for a zero-knowledge proof, so it sees the owner's private data.
 * Vouchsafe therefore runs only the programs listed here, and does not let a network choose others.
 */
import type { Hex } from '../base/bytes.ts';
import { marketCircuits } from './conditions/statements.ts';

/** The SHA-256 of each circuit's program. */
export const releasedPrograms: ReadonlyMap<string, Hex> = new Map([
  ['requirement', '0x50761a794e9ac9e83853ef18e5c86e4a5e785c00ae8f5e33f925cf1425d9ef13'],
  ['readings', '0xc88bca4d6ced0352ed977d5ee9772d13f30afd26da00b7bcdc22bf8c9d1253be'],
  ['quality', '0x0832c0be644e764d254d4ca685b119e02eeb1c2b333826bb6bd13a0171dc7641'],
  // A small variant of `readings`, with 14 cells. Only tests make proofs with it, and it cannot be substituted for another circuit.
  ['small-readings', '0x5a3b042ac80a2dd347e202dd989ad5c1e4f2c3d4540b8911d21a6a0f98327300'],
]);

type Circuits = Readonly<Record<string, { readonly witnessCalculator: { readonly sha256: Hex } }>>;

/** Returns whether both circuits of a market contract use the allowed witness programs. */
export function hasReleasedPrograms(circuits: Circuits): boolean {
  return marketCircuits.every((circuit) => circuits[circuit]?.witnessCalculator.sha256 === releasedPrograms.get(circuit));
}
