/**
 * The hashes of the only witness programs (circuit.wasm) that Vouchsafe runs (docs/spec/proving.md, "Witness programs").
 * A witness program gets a proof's private inputs, so a network must not be able to choose it.
 */
import type { Hex } from '../base/bytes.ts';
import { marketCircuits } from './conditions/statements.ts';

/** The SHA-256 of each circuit's program. */
export const releasedPrograms: ReadonlyMap<string, Hex> = new Map([
  ['requirement', '0x50761a794e9ac9e83853ef18e5c86e4a5e785c00ae8f5e33f925cf1425d9ef13'],
  ['readings', '0xc88bca4d6ced0352ed977d5ee9772d13f30afd26da00b7bcdc22bf8c9d1253be'],
  // This is `readings` for 14 cells. Only tests prove with it, and it cannot take the place of another circuit.
  ['small-readings', '0x5a3b042ac80a2dd347e202dd989ad5c1e4f2c3d4540b8911d21a6a0f98327300'],
]);

type Circuits = Readonly<Record<string, { readonly witnessCalculator: { readonly sha256: Hex } }>>;

/** Whether a market names the released program for both of its circuits. */
export function hasReleasedPrograms(circuits: Circuits): boolean {
  return marketCircuits.every((circuit) => circuits[circuit]?.witnessCalculator.sha256 === releasedPrograms.get(circuit));
}
