/**
 * Uses snarkjs to verify every proof, and to make proofs when the fast prover (wasm-prover.ts) cannot.
 * snarkjs needs a separate process, because it blocks the event loop for seconds, and because it crashes if it runs in a worker thread.
 */
import { buildBn128, type Curve } from 'ffjavascript';
import type { groth16, zKey } from 'snarkjs';
import type { ArtifactFile } from './built-artifacts.ts';
import { type ProofEngine, readArtifact } from './proof-engine.ts';

/** snarkjs caches its curve engine here. If the cache is empty, snarkjs creates an engine with threads. */
const shared = globalThis as { curve_bn128?: Curve | null };

export class SnarkjsProver implements ProofEngine {
  readonly name = 'snarkjs';
  readonly ended = undefined;
  #key: { readonly sha256: string; readonly bytes: Uint8Array } | undefined;

  async load(provingKey: ArtifactFile): Promise<void> {
    if (this.#key?.sha256 === provingKey.sha256) return;
    // Release the old key first, because a key can exceed 100 MB.
    this.#key = undefined;
    this.#key = { sha256: provingKey.sha256, bytes: await readArtifact(provingKey) };
  }

  /**
   * snarkjs cannot cancel a proof, so cancelling terminates the threads of its curve engine. Each proof therefore gets a new curve engine.
   */
  async prove(witness: Uint8Array, signal: AbortSignal): Promise<unknown> {
    const prove = await snarkjsFunction<typeof groth16.prove>('groth16_prove');
    signal.throwIfAborted();
    // Clear the cache. Verification leaves a single-threaded engine there, which would prove slowly and could not be cancelled.
    shared.curve_bn128 = null;
    const engine = await buildBn128();
    const ended = Promise.withResolvers<never>();
    const onAbort = (): void => void engine.terminate().then(() => ended.reject(signal.reason), ended.reject);
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      signal.throwIfAborted();
      const proving = prove({ type: 'mem', data: this.#key?.bytes as Uint8Array }, { type: 'mem', data: witness });
      return (await Promise.race([proving, ended.promise])).proof;
    } finally {
      signal.removeEventListener('abort', onAbort);
      await engine.terminate();
    }
  }

  async close(): Promise<void> {
    this.#key = undefined;
  }
}

/** Whether a proof is valid for these public signals. @throws Error if the proof is malformed */
export async function verifyProof(verifyingKey: unknown, publicSignals: readonly string[], proof: unknown): Promise<boolean> {
  await singleThreadedCurve();
  return (await snarkjsFunction<typeof groth16.verify>('groth16_verify'))(verifyingKey, publicSignals, proof);
}

/** Extracts the verifying key from the proving key at the given path. */
export async function verifyingKeyOf(provingKey: string): Promise<unknown> {
  await singleThreadedCurve();
  return (await snarkjsFunction<typeof zKey.exportVerificationKey>('zkey_export_verificationkey'))(provingKey);
}

/** Returns the curve engine for verification. It is created without threads, because they cost memory and start-up time. */
export async function singleThreadedCurve(): Promise<Curve> {
  shared.curve_bn128 ??= await buildBn128(true);
  return shared.curve_bn128;
}

/** Imports a single function of snarkjs. The package's entry point would load all proof systems and ceremonies into memory. */
async function snarkjsFunction<Signature>(file: string): Promise<Signature> {
  return (await import(new URL(`src/${file}.js`, import.meta.resolve('snarkjs')).href)).default;
}
