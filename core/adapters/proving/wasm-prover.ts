/**
 * The fast prover. It runs circuits/groth16/prover.wasm in several threads that share one memory.
 * The proving key stays in that memory between proofs.
 * Invariant: the witness and all values derived from it are wiped after every proof, even if the proof failed or was cancelled.
 */

import { randomFillSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { assert } from '../../base/assert.ts';
import type { ArtifactFile } from './artifact-files.ts';
import { aligned, type KeyFunctions, loadKey } from './key-loader.ts';
import { type ProofEngine, WITNESS_HEADER_BYTES } from './proof-engine.ts';

const moduleFile = new URL('../../../circuits/groth16/prover.wasm', import.meta.url);
const PAGE_BYTES = 65_536;
/** This many pages make 4 GiB, which is the module's whole address space. */
const PAGES_MAX = 65_536;
/** Must match the stack size in circuits/groth16/build.ts. */
const STACK_BYTES = 262_144;
const THREADS_MAX = 16;
/** The size of the two random numbers that blind a proof. Each number has 64 bytes. */
const RANDOM_BYTES = 128;
const FIELD_BYTES = 32;
/** A cancelled proof normally stops within half a second. If it still runs after this timeout, its threads are terminated. */
const CANCEL_MS = 10_000;

/** The module's exports. Addresses and sizes are in bytes. */
interface ProverModule extends KeyFunctions {
  readonly __stack_pointer: { value: number };
  readonly __heap_base: { readonly value: number };
  usable(): number;
  witnessValues(): number;
  proverSize(threads: number): number;
  start(prover: number, witness: number, random: number): void;
  work(prover: number, thread: number): void;
  cancel(prover: number): void;
  failed(prover: number): number;
  proof(prover: number): number;
}

/** The `workerData` of a thread. */
interface ThreadData {
  readonly module: WebAssembly.Module;
  readonly memory: WebAssembly.Memory;
}

/** Asks a thread to work on a proof. The thread replies when it is done. */
interface ThreadWork {
  readonly prover: number;
  readonly thread: number;
  /** The address at which the thread's stack starts. The stack grows from there towards lower addresses. */
  readonly stack: number;
}

interface Layout {
  readonly sha256: string;
  /** The number of values in a witness. */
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
  const module = compileModule();
  if (module === undefined) return undefined;
  const memory = new WebAssembly.Memory({ initial: 64, maximum: PAGES_MAX, shared: true });
  const exports = new WebAssembly.Instance(module, { env: { memory } }).exports as unknown as ProverModule;
  return exports.usable() === 1 ? new WasmProver({ module, memory }, exports) : undefined;
}

function compileModule(): WebAssembly.Module | undefined {
  try {
    return new WebAssembly.Module(readFileSync(moduleFile));
  } catch (error) {
    // A JavaScript runtime cannot compile the module unless it supports WebAssembly's relaxed SIMD instructions.
    if (error instanceof WebAssembly.CompileError) return undefined;
    throw error;
  }
}

class WasmProver implements ProofEngine {
  readonly name = 'webassembly';
  ended: unknown;
  readonly #memory: WebAssembly.Memory;
  readonly #exports: ProverModule;
  readonly #threads: readonly Worker[];
  #layout: Layout | undefined;
  #proof: { left: number; readonly resolve: () => void; readonly reject: (reason: unknown) => void } | undefined;

  constructor(data: ThreadData, exports: ProverModule) {
    this.#memory = data.memory;
    this.#exports = exports;
    this.#threads = Array.from({ length: Math.min(availableParallelism(), THREADS_MAX) }, () => {
      const thread = new Worker(new URL('./prover-thread.mjs', import.meta.url), { workerData: data });
      thread.on('message', () => {
        if (this.#proof !== undefined && --this.#proof.left === 0) this.#proof.resolve();
      });
      thread.on('error', (error) => void this.#end(error));
      thread.on('exit', () => void this.#end(new Error('a thread of the prover ended')));
      return thread;
    });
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
    const threads = aligned(prover + this.#exports.proverSize(this.#threads.length));
    const stacks = this.#threads.map((_, index) => threads + (index + 1) * STACK_BYTES);
    const end = threads + stacks.length * STACK_BYTES;
    this.#reserve(end);
    this.#layout = { sha256, values, random, witness, prover, stacks, end };
  }

  async prove(witness: Uint8Array, signal: AbortSignal): Promise<unknown> {
    signal.throwIfAborted();
    if (this.ended !== undefined) throw this.ended;
    const layout = this.#layout;
    assert(layout !== undefined && this.#proof === undefined, 'a key must be loaded, and no other proof may be running');
    const values = witness.subarray(WITNESS_HEADER_BYTES);
    if (values.length !== layout.values * FIELD_BYTES) throw new Error('the witness belongs to another circuit');
    const cancel = (): void => {
      this.#exports.cancel(layout.prover);
      hanging = setTimeout(() => void this.#end(signal.reason), CANCEL_MS);
    };
    let hanging: NodeJS.Timeout | undefined;
    try {
      this.#view(layout.witness, values.length).set(values);
      randomFillSync(this.#view(layout.random, RANDOM_BYTES));
      this.#exports.start(layout.prover, layout.witness, layout.random);
      signal.addEventListener('abort', cancel, { once: true });
      await new Promise<void>((resolve, reject) => {
        this.#proof = { left: this.#threads.length, resolve, reject };
        for (const [index, thread] of this.#threads.entries())
          thread.postMessage({ prover: layout.prover, thread: index, stack: layout.stacks[index] as number } satisfies ThreadWork);
      });
      signal.throwIfAborted();
      if (this.#exports.failed(layout.prover) !== 0) throw new Error('the witness has a value outside the field');
      return this.#proofAt(this.#exports.proof(layout.prover));
    } finally {
      clearTimeout(hanging);
      signal.removeEventListener('abort', cancel);
      this.#proof = undefined;
      this.#view(layout.random, layout.end - layout.random).fill(0);
      // Wipe the main thread's stack too, because `start()` used it.
      this.#view(this.#exports.__stack_pointer.value - STACK_BYTES, STACK_BYTES).fill(0);
    }
  }

  async close(): Promise<void> {
    await this.#end(new Error('the prover was closed'));
  }

  /**
   * Stops all threads. If one thread has died, the others must be stopped, because they would wait for it forever.
   * This method rejects the proof's promise only after the threads have stopped.
   * The rejection makes `prove` wipe the memory, and no thread may write to the memory after the wipe.
   */
  async #end(reason: unknown): Promise<void> {
    if (this.ended !== undefined) return;
    this.ended = reason;
    await Promise.all(this.#threads.map((thread) => thread.terminate()));
    this.#proof?.reject(reason);
  }

  #reserve(end: number): void {
    const missing = end - this.#memory.buffer.byteLength;
    if (missing > 0) this.#memory.grow(Math.ceil(missing / PAGE_BYTES));
  }

  #view(address: number, bytes: number): Buffer {
    this.#reserve(address + bytes);
    return Buffer.from(this.#memory.buffer, address, bytes);
  }

  /** Reads the proof's coordinates, which are 32-byte little-endian integers. */
  #proofAt(address: number): unknown {
    const words = new BigUint64Array(this.#memory.buffer, address, 32);
    const number = (index: number): string =>
      [3, 2, 1, 0].reduce((value, word) => (value << 64n) | (words[4 * index + word] as bigint), 0n).toString();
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
