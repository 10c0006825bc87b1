/**
 * Stores blobs (ciphertexts, circuits and proving keys). The name of each blob is its SHA-256. bucket-blob-store.ts does the same for S3.
 * Invariant: a stored blob is complete, and its hash was checked before it was stored.
 */

import { createReadStream } from 'node:fs';
import { mkdir, open, opendir, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import type { Hex } from '../../base/bytes.ts';
import { flushFolder, renameDurably, unlessMissing } from '../system/atomic-file.ts';

/** A range of bytes. Both `start` and `end` are inclusive. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export interface BlobStore {
  /** Returns the size in bytes, or null if the blob does not exist. */
  size(sha256: Hex): Promise<number | null>;
  /** Opens a stream that reads the blob, or the given range of it. The blob must exist. */
  read(sha256: Hex, range?: ByteRange): Promise<Readable>;
  /** Moves the local file at `path` into the store, and makes sure that it survives a crash. The caller must have checked its SHA-256. */
  adopt(sha256: Hex, path: string): Promise<void>;
  /** Removes the blob if it is there. */
  remove(sha256: Hex): Promise<void>;
  /**
   * Lists all blobs, so that the service can remove orphans. An orphan is a blob that is missing from the service's database.
   * The S3 store omits this method on purpose. An operator may restore an older database from a backup while the bucket stays unchanged.
   * If the service could list that bucket, it would treat all newer blobs as orphans and remove them.
   */
  list?(): AsyncIterable<Hex>;
  close?(): void;
}

const fileNamePattern = /^[0-9a-f]{64}$/;

/** Stores blobs as files in one folder. Each file name is the blob's hash in hexadecimal. */
export class DiskBlobStore implements BlobStore {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Creates the folder. Call this once before use. */
  async prepare(): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
  }

  #path(sha256: Hex): string {
    return join(this.#folder, sha256.slice(2));
  }

  async size(sha256: Hex): Promise<number | null> {
    return (await stat(this.#path(sha256)).catch(unlessMissing))?.size ?? null;
  }

  async read(sha256: Hex, range?: ByteRange): Promise<Readable> {
    return createReadStream(this.#path(sha256), range === undefined ? {} : { start: range.start, end: range.end });
  }

  async adopt(sha256: Hex, path: string): Promise<void> {
    const file = await open(path, 'r+');
    await file.sync().finally(() => file.close());
    await renameDurably(path, this.#path(sha256));
    await flushFolder(dirname(path));
  }

  async remove(sha256: Hex): Promise<void> {
    await rm(this.#path(sha256), { force: true });
    await flushFolder(this.#folder);
  }

  async *list(): AsyncIterable<Hex> {
    for await (const { name } of await opendir(this.#folder)) if (fileNamePattern.test(name)) yield `0x${name}`;
  }
}
