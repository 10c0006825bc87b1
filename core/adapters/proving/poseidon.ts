/**
 * Implements the Poseidon hash with the WebAssembly module of circomlibjs.
 * That module hashes 16 inputs in 0.6 ms. Plain JavaScript needs 6.6 ms for the same work.
 * Callers pass plain bigints. Converting these to the library's internal format is cheap: it takes a twelfth of the hashing time.
 */
import { assert } from '../../base/assert.ts';
import { FIELD_ORDER } from '../../dataset/constants.ts';
import type { FieldHash } from '../../dataset/field.ts';

let loading: Promise<FieldHash> | undefined;

/** Loads circomlib's Poseidon over BN254. The WebAssembly module is compiled once per process. */
export function loadPoseidon(): Promise<FieldHash> {
  loading ??= compilePoseidon();
  return loading;
}

async function compilePoseidon(): Promise<FieldHash> {
  // Import poseidon_wasm.js directly.
  // Importing the whole package takes four times as long, because the package also loads ethers 5 and other hash functions.
  const file = new URL('src/poseidon_wasm.js', import.meta.resolve('circomlibjs'));
  const { buildPoseidon } = (await import(file.href)) as typeof import('circomlibjs');
  const poseidon = await buildPoseidon();
  return {
    hash(inputs) {
      // The library would silently reduce an input modulo FIELD_ORDER, so two different inputs could have the same hash.
      assert(
        inputs.every((input) => input >= 0n && input < FIELD_ORDER),
        'inputs of Poseidon must be field elements',
      );
      return poseidon.F.toObject(poseidon(inputs));
    },
  };
}
