/**
 * Loads a proving key (.zkey) into the memory of the fast prover (wasm-prover.ts).
 * The loader converts the constraint matrices to a compact form while it reads them, so it never keeps the whole file in memory.
 */
import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import type { ArtifactFile } from './artifact-files.ts';
import { DamagedFileError } from './proof-engine.ts';
import { aligned } from './wasm-threads.ts';

const MAGIC = 'zkey\x01\0\0\0';
const HEAD_BYTES = 12;
const MATRICES_SECTION = 4;
/** This section of the key file contains the G1 points of Groth16's matrix B. The fast prover does not need these points. */
const UNUSED_SECTION = 6;
const ENTRY_BYTES = 44;
const ENTRIES_PER_READ = 4096;
const BUFFER_BYTES = ENTRIES_PER_READ * ENTRY_BYTES;

/** The functions of circuits/groth16/proving-key.h. A result of 0 means that the key is invalid. */
export interface KeyFunctions {
  clearKey(): void;
  addSection(type: number, address: number, bytes: number): number;
  entriesSize(count: number): number;
  addEntries(from: number, count: number, to: number): number;
  finishKey(): number;
}

/** Returns a range of the WebAssembly module's memory, and grows that memory if needed. @throws RangeError if memory runs out */
type MemoryRange = (address: number, bytes: number) => Buffer;

/**
 * Loads the key into memory at `address`, and returns the address at which the loaded key ends.
 * @throws DamagedFileError if the file is missing or damaged
 * @throws Error if the file is intact, but the fast prover cannot use the key
 */
export function loadKey(file: ArtifactFile, key: KeyFunctions, range: MemoryRange, address: number): number {
  using reader = new HashingReader(file);
  const end = readSections(reader, key, range, address);
  reader.skip(reader.left);
  reader.checkHash();
  if (end === undefined) throw new Error('the fast prover cannot use this proving key');
  return end;
}

function readSections(reader: HashingReader, key: KeyFunctions, range: MemoryRange, buffer: number): number | undefined {
  const read = (bytes: number): Buffer => reader.fill(range(buffer, bytes));
  key.clearKey();
  if (read(HEAD_BYTES).toString('latin1', 0, MAGIC.length) !== MAGIC) return undefined;
  let end = buffer + BUFFER_BYTES;
  while (reader.left >= HEAD_BYTES) {
    const head = read(HEAD_BYTES);
    const type = head.readUInt32LE(0);
    const bytes = Number(head.readBigUInt64LE(4));
    if (bytes > reader.left) return undefined;
    if (type === UNUSED_SECTION) {
      reader.skip(bytes);
      continue;
    }
    end = aligned(end);
    if (type !== MATRICES_SECTION) {
      reader.fill(range(end, bytes));
      if (key.addSection(type, end, bytes) === 0) return undefined;
      end += bytes;
      continue;
    }
    const entries = read(4).readUInt32LE(0);
    if (bytes !== 4 + entries * ENTRY_BYTES) return undefined;
    for (let done = 0; done < entries; done += ENTRIES_PER_READ) {
      const count = Math.min(entries - done, ENTRIES_PER_READ);
      read(count * ENTRY_BYTES);
      end = key.addEntries(buffer, count, range(end, key.entriesSize(count)).byteOffset);
      if (end === 0) return undefined;
    }
  }
  return key.finishKey() === 0 ? undefined : end;
}

/** Reads a file from start to end and hashes it. Every failure is a DamagedFileError. */
class HashingReader {
  /** The number of bytes left to read. */
  left: number;
  readonly #file: ArtifactFile;
  readonly #hash = createHash('sha256');
  #descriptor: number | undefined;

  constructor(file: ArtifactFile) {
    this.#file = file;
    this.left = file.bytes;
  }

  fill(target: Buffer): Buffer {
    for (let done = 0; done < target.length;) {
      const count = this.#read(target.subarray(done));
      if (count === 0) throw new DamagedFileError(this.#file.path);
      done += count;
    }
    this.#hash.update(target);
    this.left -= target.length;
    return target;
  }

  skip(bytes: number): void {
    const buffer = Buffer.alloc(BUFFER_BYTES);
    for (let left = bytes; left > 0; left -= BUFFER_BYTES) this.fill(buffer.subarray(0, left));
  }

  checkHash(): void {
    const isLonger = this.#read(Buffer.alloc(1)) > 0;
    if (isLonger || `0x${this.#hash.digest('hex')}` !== this.#file.sha256) throw new DamagedFileError(this.#file.path);
  }

  [Symbol.dispose](): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
  }

  #read(target: Buffer): number {
    try {
      this.#descriptor ??= openSync(this.#file.path, 'r');
      return readSync(this.#descriptor, target);
    } catch (error) {
      throw new DamagedFileError(this.#file.path, error);
    }
  }
}
