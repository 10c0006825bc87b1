/**
 * Computes witnesses (the values of all signals in a circuit), makes zero-knowledge proofs and verifies them, all in a separate process.
 * The command line starts that process as a child (prover-process.ts), and the desktop app runs it as a service.
 * There are two proof engines: our fast WebAssembly prover, and snarkjs as the fallback.
 * Invariant: a proof is returned only after it has been re-randomised, and verified against the public signals in the job.
 */

import { setImmediate as pause } from 'node:timers/promises';
import { createQueue } from '../../base/task-queue.ts';
import type { Groth16Proof, ProofEngineName } from '../../proofs/proof.ts';
import type { VerifyingKey } from '../../proofs/verifying-key.ts';
import { keepHeapSmall, releaseGarbage } from '../system/small-heap.ts';
import type { ArtifactFile } from './artifact-files.ts';
import { hidesWitness, rerandomised } from './blinding.ts';
import { DamagedFileError, freeAtOnce, type ProofEngine, WITNESS_HEADER_BYTES } from './proof-engine.ts';
import { SnarkjsProver, singleThreadedCurve, verifyingKeyOf, verifyProof } from './snarkjs-prover.ts';
import { createWasmProver } from './wasm-prover.ts';
import { StatementFalseError, WitnessCalculator } from './witness-calculator.ts';

/** The time limit of one proof. snarkjs takes about 15 s on an idle machine. */
const PROOF_SECONDS_MAX = 900;

interface ProveJob {
  readonly kind: 'prove';
  readonly inputs: unknown;
  readonly publicSignals: readonly string[];
  readonly witnessCalculator: ArtifactFile;
  readonly provingKey: ArtifactFile;
}

/** A job for the proving process. In a job, all field elements are written as decimal strings. */
export type ProofJob =
  | ProveJob
  | { readonly kind: 'verify'; readonly verifyingKey: unknown; readonly publicSignals: readonly string[]; readonly proof: unknown }
  | { readonly kind: 'engine' };

export type ProofResponse =
  | { readonly kind: 'proof'; readonly proof: unknown }
  | { readonly kind: 'verdict'; readonly holds: boolean }
  /** Identifies the engine that made the last proof. Before the first proof, it identifies the engine that will be tried. */
  | { readonly kind: 'engine'; readonly name: ProofEngineName }
  /** The job's statement is false, so it cannot be proved. */
  | { readonly kind: 'refused'; readonly reason: string }
  /** The witness calculator or the proving key is missing or damaged. */
  | { readonly kind: 'damaged'; readonly reason: string }
  /** The proving key is intact, but its proof is invalid or would not hide the witness. */
  | { readonly kind: 'faulty-key'; readonly reason: string }
  | { readonly kind: 'no-memory' }
  | { readonly kind: 'failed'; readonly reason: string };

/** Exclusive use of the proof engine for one witness. Calling `endTurn` lets the next proof begin. */
interface Turn {
  readonly witness: Uint8Array;
  endTurn(): void;
}

/** A proof failed its check. We blame the proving key. */
class BadProofError extends Error {}

/** Runs the jobs of one process. While a proof runs, it computes the next witness and verifies the previous proof. */
export class ProofJobs {
  readonly #calculator = new WitnessCalculator();
  readonly #calculating = createQueue();
  readonly #proving = createQueue();
  readonly #verifying = createQueue();
  readonly #snarkjs = new SnarkjsProver();
  /** Null if this machine cannot run the fast prover. */
  #fast: ProofEngine | null | undefined;
  #lastEngine: ProofEngineName | undefined;
  #verifyingKey: { readonly sha256: string; readonly key: unknown } | undefined;

  constructor() {
    keepHeapSmall();
  }

  /** Runs a job. If the job fails, the returned answer describes the failure. If the caller cancels, throws `signal.reason`. */
  async perform(job: ProofJob, signal: AbortSignal): Promise<ProofResponse> {
    try {
      signal.throwIfAborted();
      if (job.kind === 'prove') return { kind: 'proof', proof: await this.#prove(job, signal) };
      if (job.kind === 'engine') return { kind: 'engine', name: this.engine() };
      return { kind: 'verdict', holds: await verifyProof(job.verifyingKey, job.publicSignals, job.proof) };
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof RangeError) return { kind: 'no-memory' };
      const reason = (error instanceof Error ? error.message : String(error)).slice(0, 2048);
      if (error instanceof StatementFalseError) return { kind: 'refused', reason };
      if (error instanceof BadProofError) return { kind: 'faulty-key', reason };
      return { kind: error instanceof DamagedFileError ? 'damaged' : 'failed', reason };
    }
  }

  /** Identifies the engine that made the last proof. Before the first proof, it identifies the engine that will be tried. */
  engine(): ProofEngineName {
    return this.#lastEngine ?? this.#engine().name;
  }

  async close(): Promise<void> {
    await this.#fast?.close();
  }

  /** Makes a proof. If the first attempt gives none, this method tries once more with snarkjs, which reads the proving key from disk again. */
  async #prove(job: ProveJob, signal: AbortSignal): Promise<unknown> {
    return (
      (await this.#withWitness(job, signal, (turn) => this.#firstAttempt(job, turn, signal))) ??
      this.#withWitness(job, signal, (turn) => this.#verifiedProof(this.#snarkjs, job, turn, signal))
    );
  }

  async #withWitness(job: ProveJob, signal: AbortSignal, prove: (turn: Turn) => Promise<unknown>): Promise<unknown> {
    const { proof } = await this.#calculating(async () => {
      signal.throwIfAborted();
      const witness = await this.#calculator.calculate(job.inputs, job.witnessCalculator);
      // The next witness is calculated only once this proof has begun, so at most two witnesses are in memory.
      await this.#proving.idle();
      const check = async (endTurn: () => void) => {
        try {
          if (publicSignalsOf(witness, job.publicSignals.length).join() !== job.publicSignals.join())
            throw new Error('the public signals of the witness differ from the statement');
          return await prove({ witness, endTurn });
        } finally {
          wipe(witness);
          endTurn();
        }
      };
      const proof = new Promise((resolve) => this.#proving(() => new Promise<void>((endTurn) => resolve(check(endTurn)))));
      return { proof };
    });
    return proof;
  }

  /** Returns the proof. Returns null if the attempt failed and a second attempt with snarkjs may succeed. */
  async #firstAttempt(job: ProveJob, turn: Turn, signal: AbortSignal): Promise<unknown> {
    const engine = this.#engine();
    try {
      return await this.#verifiedProof(engine, job, turn, signal);
    } catch (error) {
      signal.throwIfAborted();
      // After these two errors, do not retry with snarkjs. It would fail too, because it needs the same files and even more memory.
      if (error instanceof DamagedFileError || error instanceof RangeError) throw error;
      await engine.close();
      // A key could make only the first proof invalid for chosen data. The slow second attempt would then reveal that without a stop.
      if (error instanceof BadProofError) throw error;
      return null;
    }
  }

  async #verifiedProof(engine: ProofEngine, { provingKey, publicSignals }: ProveJob, { witness, endTurn }: Turn, signal: AbortSignal) {
    const limit = new AwakeTimeout(PROOF_SECONDS_MAX);
    try {
      // Wait for running verifications, because proving with snarkjs replaces the global curve engine that they use.
      if (engine === this.#snarkjs) await this.#verifying.idle();
      await engine.load(provingKey);
      if (this.#verifyingKey?.sha256 !== provingKey.sha256) {
        this.#verifyingKey = { sha256: provingKey.sha256, key: await verifyingKeyOf(provingKey.path) };
        releaseGarbage();
      }
      const key = this.#verifyingKey.key as VerifyingKey;
      const proving = engine.prove(witness, AbortSignal.any([signal, limit.signal]));
      // The fast prover has already copied the witness into its own memory.
      if (engine !== this.#snarkjs) wipe(witness);
      const made = (await proving) as Groth16Proof;
      const curve = await singleThreadedCurve();
      const proof = await this.#verifying(async () => {
        if (engine !== this.#snarkjs) endTurn();
        await pause();
        // Both engines blind the proof with values from the proving key.
        // We blind it again, so that the data stays hidden even if a malicious key has defeated the engine's blinding.
        const blinded = rerandomised(curve, key, made);
        if (!hidesWitness(curve, key, blinded)) throw new BadProofError('the proving key would not hide the data');
        if (!(await verifyProof(key, publicSignals, blinded))) throw new BadProofError('the proof does not verify');
        return blinded;
      });
      this.#lastEngine = engine.name;
      return proof;
    } finally {
      limit.stop();
    }
  }

  #engine(): ProofEngine {
    if (this.#fast === undefined || this.#fast?.ended !== undefined) this.#fast = createWasmProver() ?? null;
    return this.#fast ?? this.#snarkjs;
  }
}

/** Zeroes and frees a witness, unless it is already freed. */
function wipe(witness: Uint8Array): void {
  if (witness.length > 0) freeAtOnce(witness.fill(0));
}

/** Aborts `signal` after a timeout. The timer pauses while the computer sleeps. */
class AwakeTimeout {
  readonly #controller = new AbortController();
  readonly signal = this.#controller.signal;
  readonly #timer: NodeJS.Timeout;

  constructor(seconds: number) {
    let left = seconds;
    this.#timer = setInterval(() => {
      if (--left === 0) this.#controller.abort(new Error(`the proof was not done within ${seconds} seconds`));
    }, 1000);
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

/** Reads the public signals from a witness in snarkjs' format "wtns". They follow the first value, which is the constant 1. */
function publicSignalsOf(witness: Uint8Array, count: number): string[] {
  return Array.from({ length: count }, (_, index) => {
    const start = WITNESS_HEADER_BYTES + (index + 1) * 32;
    return BigInt(
      `0x${Buffer.from(witness.subarray(start, start + 32))
        .reverse()
        .toString('hex')}`,
    ).toString();
  });
}
