/**
 * The fast prover for Groth16 zero-knowledge proofs. It runs circuits/groth16/prover.wasm in several threads that share one memory.
 * The proving key stays in that memory between proofs.
 * We precompute no multiples of its points: that needs about 240 doublings per point, while a proof adds each point about 17 times.
 * Invariant: the witness (the secret input) and all values derived from it are wiped after every proof, even if the proof failed or was
 * cancelled.
 */

import { randomFillSync } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { assert } from '../../base/assert.ts';
import type { ArtifactFile } from './artifact-files.ts';
import { type KeyFunctions, loadKey } from './key-loader.ts';
import { type ProofEngine, WITNESS_HEADER_BYTES } from './proof-engine.ts';
import { aligned, numberAt, reserve, STACK_BYTES, startModule, type WasmProgram, WasmThreads } from './wasm-threads.ts';

const THREADS_MAX = 16;
/** The size of the two random numbers that blind a proof. Each number has 64 bytes. */
const RANDOM_BYTES = 128;
const FIELD_BYTES = 32;
/** A cancelled proof normally stops within half a second. If it still runs after this timeout, its threads are terminated. */
const CANCEL_MS = 10_000;

/** The module's exports. Addresses and sizes are in bytes. */
interface ProverModule extends KeyFunctions {
  witnessValues(): number;
  proverSize(threads: number): number;
  start(prover: number, witness: number, random: number): void;
  cancel(prover: number): void;
  failed(prover: number): number;
  proof(prover: number): number;
}

/** The addresses in the module's memory for proofs with the loaded key, whose hash is `sha256`. */
interface Layout {
  readonly sha256: string;
  readonly values: number;
  readonly random: number;
  readonly witness: number;
  readonly prover: number;
  /** The address at which each thread's stack starts. */
  readonly stacks: readonly number[];
  readonly end: number;
}

/**
 * Starts the prover. Returns undefined if the JavaScript runtime or the processor cannot run the prover.
 * @throws RangeError if memory runs out
 */
export function createWasmProver(): ProofEngine | undefined {
  const program = startModule<ProverModule>('prover');
  return program && new WasmProver(program);
}

class WasmProver implements ProofEngine {
  readonly name = 'webassembly';
  readonly #memory: WebAssembly.Memory;
  readonly #exports: WasmProgram<ProverModule>['exports'];
  readonly #threads: WasmThreads;
  #layout: Layout | undefined;
  #isProving = false;

  constructor(program: WasmProgram<ProverModule>) {
    this.#memory = program.memory;
    this.#exports = program.exports;
    this.#threads = new WasmThreads(program, Math.min(availableParallelism(), THREADS_MAX));
  }

  get ended(): unknown {
    return this.#threads.ended;
  }

  async load(provingKey: ArtifactFile): Promise<void> {
    const { sha256 } = provingKey;
    if (this.#layout?.sha256 === sha256) return;
    this.#layout = undefined;
    const key = aligned(this.#exports.__heap_base.value);
    const random = aligned(loadKey(provingKey, this.#exports, (address, bytes) => this.#view(address, bytes), key));
    const values = this.#exports.witnessValues();
    const witness = random + RANDOM_BYTES;
    const prover = aligned(witness + values * FIELD_BYTES);
    const threads = aligned(prover + this.#exports.proverSize(this.#threads.count));
    const stacks = Array.from({ length: this.#threads.count }, (_, index) => threads + (index + 1) * STACK_BYTES);
    const end = threads + stacks.length * STACK_BYTES;
    reserve(this.#memory, end);
    this.#layout = { sha256, values, random, witness, prover, stacks, end };
  }

  async prove(witness: Uint8Array, signal: AbortSignal): Promise<unknown> {
    signal.throwIfAborted();
    if (this.ended !== undefined) throw this.ended;
    const layout = this.#layout;
    assert(layout !== undefined && !this.#isProving, 'a key must be loaded, and no other proof may be running');
    const values = witness.subarray(WITNESS_HEADER_BYTES);
    if (values.length !== layout.values * FIELD_BYTES) throw new Error('the witness belongs to another circuit');
    const cancel = (): void => {
      this.#exports.cancel(layout.prover);
      terminateTimer = setTimeout(() => void this.#threads.end(signal.reason), CANCEL_MS);
    };
    let terminateTimer: NodeJS.Timeout | undefined;
    this.#isProving = true;
    try {
      this.#view(layout.witness, values.length).set(values);
      randomFillSync(this.#view(layout.random, RANDOM_BYTES));
      this.#exports.start(layout.prover, layout.witness, layout.random);
      signal.addEventListener('abort', cancel, { once: true });
      await this.#threads.work(layout.stacks.map((stack) => ({ job: layout.prover, stack })));
      signal.throwIfAborted();
      if (this.#exports.failed(layout.prover) !== 0) throw new Error('the witness has a value outside the field');
      return this.#proofAt(this.#exports.proof(layout.prover));
    } finally {
      clearTimeout(terminateTimer);
      signal.removeEventListener('abort', cancel);
      this.#isProving = false;
      this.#view(layout.random, layout.end - layout.random).fill(0);
      // Wipe the main thread's stack too, because `start()` used it.
      this.#view(this.#exports.__stack_pointer.value - STACK_BYTES, STACK_BYTES).fill(0);
    }
  }

  async close(): Promise<void> {
    await this.#threads.end(new Error('the prover was closed'));
  }

  #view(address: number, bytes: number): Buffer {
    return Buffer.from(reserve(this.#memory, address + bytes), address, bytes);
  }

  /** Reads the proof's coordinates, which are 32-byte little-endian integers. */
  #proofAt(address: number): unknown {
    const number = (index: number): string => numberAt(this.#memory.buffer, address + index * FIELD_BYTES).toString();
    return {
      pi_a: [number(0), number(1), '1'],
      pi_b: [
        [number(2), number(3)],
        [number(4), number(5)],
        ['1', '0'],
      ],
      pi_c: [number(6), number(7), '1'],
      protocol: 'groth16',
      curve: 'bn128',
    };
  }
}
