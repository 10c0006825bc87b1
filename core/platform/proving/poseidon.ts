/**
 * Implements Poseidon, the hash that the zero-knowledge circuits use, with circuits/groth16/poseidon.wasm (docs/spec/proving.md,
 * "Hashing"). Single hashes are computed in the calling thread. The roots of many Merkle trees are computed by worker threads, which share
 * the module's memory. A "job" is an area of that memory with the leaves to hash and room for the roots.
 */
import { availableParallelism } from 'node:os';
import { assert } from '../../base/assert.ts';
import { createQueue } from '../../base/task-queue.ts';
import { FIELD_ORDER, TREE_ARITY } from '../../dataset/constants.ts';
import { FIELD_WORDS, type FieldHash } from '../../dataset/field.ts';
import { aligned, numberAt, reserve, STACK_BYTES, startModule, type WasmProgram, WasmThreads } from './wasm-threads.ts';

const FIELD_BYTES = 4 * FIELD_WORDS;
/** Must match `leavesMax` in circuits/groth16/poseidon.h. */
const LEAVES_MAX = 512;
const THREADS_MAX = 8;
/** Starting the threads takes about as long as hashing this many trees. */
const TREES_BEFORE_THREADS = 32;
/** The module hashes this many trees at a time. */
const LANES = 2;
/** Idle threads are stopped after this time, because each needs about 10 MB. */
const IDLE_MS = 5000;

interface PoseidonExports {
  poseidonSize(): number;
  prepare(address: number, inputs: number): void;
}

let loaded: FieldHash | undefined;

/** Loads circomlib's Poseidon over BN254. The WebAssembly module is compiled once per thread. */
export async function loadPoseidon(): Promise<FieldHash> {
  loaded ??= startPoseidon('poseidon') ?? startPoseidon('poseidon-plain');
  assert(loaded !== undefined, 'every processor must run the plain module');
  return loaded;
}

/** Returns undefined if the JavaScript runtime or the processor cannot run the module. */
export function startPoseidon(name: 'poseidon' | 'poseidon-plain'): FieldHash | undefined {
  const program = startModule<PoseidonExports>(name);
  return program && new Poseidon(program);
}

class Poseidon implements FieldHash {
  readonly #program: WasmProgram<PoseidonExports>;
  /**
   * Poseidon needs different constants for each number of inputs.
   * This set has the numbers whose constants have been derived, which happens at first use.
   */
  readonly #prepared = new Set<number>();
  readonly #mutex = createQueue();
  /** The address of the job that the calling thread uses for single hashes. */
  readonly #ownJob: number;
  /** The start of the memory that holds the jobs and stacks of the worker threads. */
  readonly #threadMemory: number;
  #threads: WasmThreads | undefined;
  #idle: NodeJS.Timeout | undefined;
  #trees = 0;

  constructor(program: WasmProgram<PoseidonExports>) {
    this.#program = program;
    this.#ownJob = this.#constantsAt(TREE_ARITY + 1);
    this.#threadMemory = this.#ownJob + jobBytes(1, TREE_ARITY);
  }

  hash(inputs: readonly bigint[]): bigint {
    assert(inputs.length >= 1 && inputs.length <= TREE_ARITY, 'Poseidon must have 1 to 16 inputs');
    const words = new BigUint64Array(4 * inputs.length);
    for (const [index, input] of inputs.entries()) {
      // The module would reduce an input modulo FIELD_ORDER, so two different inputs could have the same hash.
      assert(input >= 0n && input < FIELD_ORDER, 'inputs of Poseidon must be field elements');
      for (let word = 0; word < 4; word++) words[4 * index + word] = input >> BigInt(64 * word);
    }
    const read = this.#putJob(this.#ownJob, inputs.length, new Uint32Array(words.buffer), inputs.length);
    this.#program.exports.work(this.#ownJob, 0);
    return read()[0] as bigint;
  }

  treeRoots(words: Uint32Array, leaves: number): Promise<bigint[]> {
    const treeWords = leaves * FIELD_WORDS;
    assert(leaves > 1 && leaves <= LEAVES_MAX && words.length % treeWords === 0, 'the words must fill trees of 2 to 512 leaves');
    const trees = words.length / treeWords;
    return this.#mutex(async () => {
      this.#trees += trees;
      const threads = trees > LANES && this.#trees > TREES_BEFORE_THREADS ? this.#startThreads() : undefined;
      const treesPerThread = LANES * Math.ceil(trees / LANES / (threads?.count ?? 1));
      const jobs = Array.from({ length: Math.ceil(trees / treesPerThread) }, (_, thread) => {
        const stack = this.#threadMemory + thread * (STACK_BYTES + jobBytes(treesPerThread, leaves)) + STACK_BYTES;
        const threadLeaves = words.subarray(thread * treesPerThread * treeWords, (thread + 1) * treesPerThread * treeWords);
        return { job: stack, stack, read: this.#putJob(stack, TREE_ARITY, threadLeaves, leaves) };
      });
      if (threads === undefined) for (const { job } of jobs) this.#program.exports.work(job, 0);
      else await threads.work(jobs).finally(() => this.#stopWhenIdle(threads));
      return jobs.flatMap(({ read }) => read());
    });
  }

  #startThreads(): WasmThreads {
    clearTimeout(this.#idle);
    if (this.#threads === undefined || this.#threads.ended !== undefined)
      this.#threads = new WasmThreads(this.#program, Math.min(availableParallelism(), THREADS_MAX));
    return this.#threads;
  }

  #stopWhenIdle(threads: WasmThreads): void {
    this.#idle = setTimeout(() => void threads.end(new Error('the threads were idle')), IDLE_MS).unref();
  }

  /** Writes a struct `Trees` (poseidon.h) and its leaves. Returns a function that reads the roots when the job is done. */
  #putJob(job: number, arity: number, words: Uint32Array, leaves: number): () => bigint[] {
    const trees = words.length / FIELD_WORDS / leaves;
    const out = job + FIELD_BYTES;
    const input = out + trees * FIELD_BYTES;
    const buffer = reserve(this.#program.memory, job + jobBytes(trees, leaves));
    const constants = this.#constantsAt(arity);
    if (!this.#prepared.has(arity)) this.#program.exports.prepare(constants, arity);
    this.#prepared.add(arity);
    new Uint32Array(buffer, job, 5).set([constants, input, out, trees, leaves]);
    new Uint32Array(buffer, input, words.length).set(words);
    return () => Array.from({ length: trees }, (_, tree) => numberAt(buffer, out + tree * FIELD_BYTES));
  }

  #constantsAt(arity: number): number {
    const { exports } = this.#program;
    return aligned(exports.__heap_base.value) + (arity - 1) * aligned(exports.poseidonSize());
  }
}

function jobBytes(trees: number, leaves: number): number {
  return aligned((1 + trees * (1 + leaves)) * FIELD_BYTES);
}
