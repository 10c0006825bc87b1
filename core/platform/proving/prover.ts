/**
 * The public interface for making and verifying zero-knowledge proofs. By default, jobs run in a child process (prover-process.ts).
 * Proving therefore never blocks the caller. If the child crashes, only the pending jobs fail.
 */

import type { ChildProcess } from 'node:child_process';
import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say, verbatim } from '../../base/sentence.ts';
import { type Groth16Proof, type Prover, proofShape, type WitnessInput, type WitnessInputs } from '../../proofs/proof.ts';
import { releasedPrograms } from '../../proofs/released-programs.ts';
import { startOwnProcess } from '../system/own-process.ts';
import type { ArtifactOptions, ProvingFiles } from './artifact-files.ts';
import type { ProofJob, ProofResponse } from './proof-jobs.ts';
import type { ProverRequest, ProverResponse } from './prover-process.ts';

/** The maximum number of pending jobs. */
const JOBS_MAX = 1024;
const STDERR_TAIL = 2048;
/** An idle child is ended after this time. It holds about 150 MB, and starts again within a second or two. */
const IDLE_MS = 60_000;

/**
 * Finds a circuit's files, and downloads them if needed.
 * If the option `compare` is set, the function also checks the hashes of cached files, and downloads damaged files again.
 */
export type FilesOfCircuit = (circuit: string, options?: ArtifactOptions) => Promise<ProvingFiles>;

export interface JobRunner {
  /** If cancelled, throws `signal.reason`. @throws AppError `PROOF_PROVER_CRASHED`, `PROOF_QUEUE_FULL` */
  run(job: ProofJob, signal?: AbortSignal): Promise<ProofResponse>;
  close(): Promise<void>;
}

/** Creates a prover. If no `runner` is given, the prover starts a child process when it gets its first job. */
export function createProver(filesOf: FilesOfCircuit, runner: JobRunner = new ChildRunner()): Prover {
  return {
    prove: (circuit, statement, { signal, key } = {}) =>
      retryOnDamagedFiles(async (options) => {
        const { witnessCalculator, provingKey } = await filesOf(circuit, { ...options, key });
        if (witnessCalculator.sha256 !== releasedPrograms.get(circuit)) throw programUnknown(circuit, witnessCalculator.sha256);
        const inputs = decimalInputs(statement.inputs);
        const publicSignals = statement.publicSignals.map(String);
        const response = await runner.run({ kind: 'prove', inputs, publicSignals, witnessCalculator, provingKey }, signal);
        return proofOf(response, circuit);
      }),
    async verify(verifyingKey, publicSignals, proof) {
      if (!proofShape.safeParse(proof).success) return false;
      const response = await runner.run({ kind: 'verify', verifyingKey, publicSignals: publicSignals.map(String), proof });
      // If the job failed, report the proof as invalid. When a point is not on the curve, snarkjs throws instead of returning false.
      return response.kind === 'verdict' && response.holds;
    },
    async engine() {
      const response = await runner.run({ kind: 'engine' });
      if (response.kind !== 'engine') throw crashed(say`it did not report which prover it uses`);
      return response.name;
    },
    close: () => runner.close(),
  };
}

/**
 * Calls `prove`. If that call fails because a file is damaged, this function calls `prove` once more with the option `compare`.
 * With that option, the damaged file is downloaded again.
 */
export async function retryOnDamagedFiles<Result>(prove: (options?: { readonly compare: true }) => Promise<Result>): Promise<Result> {
  try {
    return await prove();
  } catch (error) {
    if (!isAppError(error, 'PROOF_FILES_DAMAGED')) throw error;
    return await prove({ compare: true });
  }
}

class ChildRunner implements JobRunner {
  #child: ChildProcess | undefined;
  #next = 0;
  #idle: NodeJS.Timeout | undefined;
  readonly #waiting = new Map<number, { resolve(response: ProofResponse): void; reject(reason: unknown): void }>();

  async run(job: ProofJob, signal?: AbortSignal): Promise<ProofResponse> {
    signal?.throwIfAborted();
    if (this.#waiting.size >= JOBS_MAX) throw queueFull();
    clearTimeout(this.#idle);
    const child = this.#started();
    const id = this.#next++;
    const { promise, resolve, reject } = Promise.withResolvers<ProofResponse>();
    const onAbort = (): void => {
      this.#send(child, { cancelled: id });
      reject(signal?.reason);
    };
    this.#waiting.set(id, { resolve, reject });
    signal?.addEventListener('abort', onAbort, { once: true });
    child.channel?.ref();
    this.#send(child, { id, job });
    try {
      return await promise;
    } finally {
      signal?.removeEventListener('abort', onAbort);
      this.#waiting.delete(id);
      if (this.#waiting.size === 0) this.#rest(child);
    }
  }

  /** Starts the timer that ends an idle child. Neither the child nor the timer prevents the program from exiting. */
  #rest(child: ChildProcess): void {
    child.channel?.unref();
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => {
      if (this.#child === child) this.#child = undefined;
      child.kill('SIGKILL');
    }, IDLE_MS).unref();
  }

  /** Kills the child process. This is safe, because the child has no state to save. */
  async close(): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    const exited = Promise.withResolvers<void>();
    child.ref();
    child.once('exit', () => exited.resolve());
    child.kill('SIGKILL');
    await exited.promise;
  }

  #send(child: ChildProcess, request: ProverRequest): void {
    child.send(request, (error) => {
      if (error !== null) this.#fail(crashed(verbatim(error.message), error));
    });
  }

  #fail(error: AppError): void {
    for (const { reject } of this.#waiting.values()) reject(error);
  }

  #started(): ChildProcess {
    if (this.#child !== undefined) return this.#child;
    const child = startOwnProcess('prover', [], ['ignore', 'ignore', 'pipe', 'ipc']);
    this.#child = child;
    let stderr = '';
    child.stderr?.on('data', (chunk: Buffer) => {
      stderr = (stderr + chunk.toString()).slice(-STDERR_TAIL);
    });
    child.on('message', ({ id, answer }: ProverResponse) => this.#waiting.get(id)?.resolve(answer));
    child.on('error', (error) => this.#fail(crashed(verbatim(error.message), error)));
    child.on('exit', (code, killedBy) => {
      // If this child was ended for being idle, any pending jobs belong to its successor, and must not fail.
      if (this.#child !== child) return;
      this.#child = undefined;
      this.#fail(crashed(say`it ended with ${killedBy ?? say`code ${code ?? 0}`}${stderr === '' ? '' : `: ${stderr}`}`));
    });
    child.unref();
    (child.stderr as unknown as { unref(): void } | null)?.unref();
    return child;
  }
}

/** @throws AppError `PROOF_WITNESS_REFUSED`, `PROOF_FILES_DAMAGED`, `PROOF_KEY_FAULTY`, `PROOF_MEMORY_SHORT`, `PROOF_PROVER_CRASHED` */
function proofOf(response: ProofResponse, circuit: string): Groth16Proof {
  if (response.kind === 'proof') return proofShape.parse(response.proof);
  if (response.kind === 'refused') throw witnessRefused(circuit, response.reason);
  if (response.kind === 'damaged') throw filesDamaged(circuit, response.reason);
  if (response.kind === 'faulty-key') throw keyFaulty(circuit, response.reason);
  if (response.kind === 'no-memory') throw memoryShort();
  throw crashed(response.kind === 'failed' ? verbatim(response.reason) : say`it gave no proof`);
}

/** Converts the field elements in `inputs` to decimal strings, which is the form that a job requires. */
export function decimalInputs(inputs: WitnessInputs): Record<string, unknown> {
  const decimal = (input: WitnessInput): unknown => (typeof input === 'bigint' ? input.toString() : input.map(decimal));
  return Object.fromEntries(Object.entries(inputs).map(([name, input]) => [name, decimal(input)]));
}

function witnessRefused(circuit: string, reason: string): AppError<'PROOF_WITNESS_REFUSED'> {
  return new AppError(
    'PROOF_WITNESS_REFUSED',
    {
      what: say`The data does not meet the conditions that the proof must show (proof type ${circuit}).`,
      consequence: 'No proof was made.',
      remedy: 'Check the dataset against the request, in the app or with `vouchsafe offer check`. The check shows which condition fails.',
    },
    { data: { circuit, reason } },
  );
}

/** Returns the error for a job whose prover exited or returned no proof. */
export function crashed(reason: Sentence, cause?: unknown): AppError<'PROOF_PROVER_CRASHED'> {
  return new AppError(
    'PROOF_PROVER_CRASHED',
    {
      what: say`The process that creates proofs failed: ${reason}.`,
      consequence: 'This proof was not made. Earlier proofs are kept.',
      remedy: 'Prove again. If it fails each time, restart the computer, and report the fault with this text.',
    },
    { cause },
  );
}

function filesDamaged(circuit: string, reason: string): AppError<'PROOF_FILES_DAMAGED'> {
  return new AppError(
    'PROOF_FILES_DAMAGED',
    {
      what: say`A file that is needed to create proofs of the type ${circuit} is missing or damaged.`,
      consequence: 'This proof was not made. Earlier proofs are kept.',
      remedy: 'Connect to the network and prove again. The file is then downloaded from a storage node.',
    },
    { data: { circuit, reason } },
  );
}

function programUnknown(circuit: string, sha256: Hex): AppError<'PROOF_PROGRAM_UNKNOWN'> {
  return new AppError(
    'PROOF_PROGRAM_UNKNOWN',
    {
      what: say`For proofs of the type ${circuit}, the network asks for a program that is not part of this version of Vouchsafe.`,
      consequence: 'The program was not run and got none of your data. No proof was made.',
      remedy:
        'Update Vouchsafe, but not with an installer from the operator, because that installer could contain the unknown program. If the error stays, tell the operator, and use another network.',
    },
    { data: { circuit, sha256 } },
  );
}

export function keyFaulty(circuit: string, reason: string): AppError<'PROOF_KEY_FAULTY'> {
  return new AppError(
    'PROOF_KEY_FAULTY',
    {
      what: say`The network's proving key for the circuit ${circuit} gave a proof that is invalid or would not hide your data.`,
      consequence:
        "The proof was not sent, and Vouchsafe makes no further proofs, offers or requests until you agree. A manipulated key can fail only for certain data, so each attempt may tell the key's creator something about your data.",
      remedy:
        'Ask the operator for new proving keys from a ceremony, in which several members make the keys together. Then choose "Resume proofs" in the app, or run `vouchsafe network resume-proofs`.',
    },
    { data: { circuit, reason } },
  );
}

function memoryShort(): AppError<'PROOF_MEMORY_SHORT'> {
  return new AppError('PROOF_MEMORY_SHORT', {
    what: 'This computer does not have enough free memory for a proof, which needs about 250 MB.',
    consequence: 'This proof was not made. Earlier proofs are kept.',
    remedy: 'Close other programs, then prove again.',
  });
}

function queueFull(): AppError<'PROOF_QUEUE_FULL'> {
  return new AppError('PROOF_QUEUE_FULL', {
    what: say`The queue is full: ${JOBS_MAX} proofs are waiting.`,
    consequence: 'This proof was not queued.',
    remedy: 'Wait until some are done, then try again.',
  });
}
