/** A slow, independent Poseidon, with which tests compare the implementation in core/. */
import * as poseidon from 'poseidon-lite';

const poseidons = poseidon as unknown as Record<`poseidon${number}`, (inputs: readonly bigint[]) => bigint>;

/** Hashes the inputs with the poseidon-lite function for that number of inputs. */
export function plainPoseidon(inputs: readonly bigint[]): bigint {
  const hash = poseidons[`poseidon${inputs.length}`];
  if (hash === undefined) throw new Error(`no Poseidon of ${inputs.length} inputs`);
  return hash(inputs);
}
