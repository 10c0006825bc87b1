/**
 * The prover of snarkjs: it proves where the fast one does not work, and verifies every proof. It blocks for seconds and crashes inside worker
 * threads, so it runs in the prover's own process.
 */
import { buildBn128 } from 'ffjavascript';
import type { groth16, zKey } from 'snarkjs';
import type { ArtifactFile } from './built-artifacts.ts';
import { type ProofEngine, readArtifact } from './proof-engine.ts';

/** Where snarkjs keeps its curve arithmetic; it makes one with threads if there is none. */
const shared = globalThis as { curve_bn128?: Awaited<ReturnType<typeof buildBn128>> | null };

export class SnarkjsProver implements ProofEngine {
  readonly name = 'snarkjs';
  readonly ended = undefined;
  #key: { readonly sha256: string; readonly bytes: Uint8Array } | undefined;

  async load(provingKey: ArtifactFile): Promise<void> {
    if (this.#key?.sha256 === provingKey.sha256) return;
    // Dropped before the next one is read: keys have a hundred megabytes and more.
    this.#key = undefined;
    this.#key = { sha256: provingKey.sha256, bytes: await readArtifact(provingKey) };
  }

  /**
   * snarkjs knows no cancelling, but the threads of one engine do all its long work. Without them it never goes on, and the next proof gets a new
   * engine.
   */
  async prove(witness: Uint8Array, signal: AbortSignal): Promise<unknown> {
    const prove = await snarkjsFunction<typeof groth16.prove>('groth16_prove');
    signal.throwIfAborted();
    // Verifying leaves an engine without threads, which would prove slowly and could not be cancelled.
    shared.curve_bn128 = null;
    const engine = await buildBn128();
    const ended = Promise.withResolvers<never>();
    const onAbort = (): void => void engine.terminate().then(() => ended.reject(signal.reason), ended.reject);
    signal.addEventListener('abort', onAbort, { once: true });
    try {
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

/** Whether a proof shows these public signals. @throws Error when it is malformed, for example when a point is not on the curve */
export async function verifyProof(verifyingKey: unknown, publicSignals: readonly string[], proof: unknown): Promise<boolean> {
  await withoutThreads();
  return (await snarkjsFunction<typeof groth16.verify>('groth16_verify'))(verifyingKey, publicSignals, proof);
}

/** The verifying key that belongs to a proving key. */
export async function verifyingKeyOf(provingKey: string): Promise<unknown> {
  await withoutThreads();
  return (await snarkjsFunction<typeof zKey.exportVerificationKey>('zkey_export_verificationkey'))(provingKey);
}

/** Verifying needs no threads, which take memory and time to start. */
async function withoutThreads(): Promise<void> {
  shared.curve_bn128 ??= await buildBn128(true);
}

/** Loads one function. The package's entry point would load all proof systems and ceremonies into memory. */
async function snarkjsFunction<Signature>(file: string): Promise<Signature> {
  return (await import(new URL(`src/${file}.js`, import.meta.resolve('snarkjs')).href)).default;
}
