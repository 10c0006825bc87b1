/** An encrypted file in a journal's folder, to which records are appended. Each record has a length of 4 bytes before it. */

import { closeSync, fdatasyncSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Hex } from '../../../base/bytes.ts';
import { unlessMissing, writeFailure, writeFileAtomically, writing } from '../../../platform/system/atomic-file.ts';
import { encodeCbor } from '../../../platform/system/cbor.ts';
import { openBytes, sealBytes } from '../../../platform/system/keyed-file.ts';
import type { JournalLocation } from '../journal/segment.ts';

/** All methods throw AppError `DISK_*`. */
export class RecordFile {
  size = 0;
  readonly #path: string;
  readonly #key: Hex;

  constructor({ folder, key }: JournalLocation, name: string) {
    this.#path = join(folder, name);
    this.#key = key;
  }

  /** Returns the records' bytes, or undefined if there is no file. Stops at a record that a power cut has torn, which was never acknowledged. */
  async load(): Promise<Uint8Array[] | undefined> {
    const bytes = await writing(this.#path, () => readFile(this.#path).catch(unlessMissing));
    if (bytes === undefined) return undefined;
    const records: Uint8Array[] = [];
    while (this.size + 4 < bytes.length) {
      const start = this.size + 4;
      const end = start + bytes.readUInt32LE(this.size);
      const plain = end > start && end <= bytes.length ? openBytes(this.#key, bytes.subarray(start, end)) : undefined;
      if (plain === undefined) break;
      records.push(plain);
      this.size = end;
    }
    return records;
  }

  /** Creates the file, or replaces its records. */
  async replace(records: readonly unknown[]): Promise<void> {
    const bytes = Buffer.concat(records.map((record) => this.#encode(record)));
    await writeFileAtomically(this.#path, bytes);
    this.size = bytes.length;
  }

  /** Adds a record to an existing file, and returns when it is on disk. */
  append(record: unknown): void {
    const bytes = this.#encode(record);
    let file: number | undefined;
    try {
      file = openSync(this.#path, 'r+');
      ftruncateSync(file, this.size);
      for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at, bytes.length - at, this.size + at);
      fdatasyncSync(file);
    } catch (error) {
      throw writeFailure(this.#path, error);
    } finally {
      if (file !== undefined) closeSync(file);
    }
    this.size += bytes.length;
  }

  remove(): Promise<void> {
    return writing(this.#path, () => rm(this.#path));
  }

  #encode(record: unknown): Buffer {
    const bytes = Buffer.concat([Buffer.alloc(4), sealBytes(this.#key, encodeCbor(record))]);
    bytes.writeUInt32LE(bytes.length - 4);
    return bytes;
  }
}
