/**
 * Caches the data viewer's *summaries*, the downsampled readings from which it draws charts (docs/spec/datasets.md). Each summary belongs to
 * a chunk of data or a group of chunks, and is kept in memory and in an encrypted file. The encryption key depends on the data's `stamp`,
 * which changes with the data. An outdated summary therefore fails to decrypt, like a damaged one, and counts as missing.
 */
import { createHmac } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { ifWritable, unlessMissing } from '../../system/atomic-file.ts';
import { openBytes, sealBytes, subkey } from '../../system/keyed-file.ts';
import type { KeyedFolder } from '../keyed-folder.ts';
import type { TreeNode } from './tree.ts';

/**
 * The file format of the data viewer's cache. One file holds the downsampled readings of all series for one section of the
 * data. Each entry consists of an 8-byte name, a 4-byte length, and the encrypted bytes.
 */
const NAME_BYTES = 8;
const HEADER_BYTES = NAME_BYTES + 4;
/** The maximum number of entries, beyond which the oldest are dropped. It is small, because each new entry rewrites the file. */
const ENTRIES_MAX = 64;

/** Returns the entries by their hexadecimal names. Damage shows when an entry is decrypted. */
function readEntries(path: string): Map<string, Uint8Array> {
  const entries = new Map<string, Uint8Array>();
  try {
    for (let rest = readFileSync(path); rest.length >= HEADER_BYTES;) {
      const end = HEADER_BYTES + rest.readUInt32BE(NAME_BYTES);
      entries.set(rest.toString('hex', 0, NAME_BYTES), rest.subarray(HEADER_BYTES, end));
      rest = rest.subarray(end);
    }
  } catch (error) {
    unlessMissing(error as NodeJS.ErrnoException);
  }
  return entries;
}

function writeEntries(path: string, entries: ReadonlyMap<string, Uint8Array>): void {
  const parts = [...entries].slice(-ENTRIES_MAX).flatMap(([name, bytes]) => {
    const header = Buffer.alloc(HEADER_BYTES);
    header.write(name, 'hex');
    header.writeUInt32BE(bytes.length, NAME_BYTES);
    return [header, bytes];
  });
  writeFileSync(path, Buffer.concat(parts), { mode: 0o600 });
}

/** Increase this version when the content of a summary changes. */
const FORMAT = 2;
const MEMORY_BYTES_MAX = 48 * 2 ** 20;
/** The estimated memory overhead of one cache entry. */
const ENTRY_BYTES = 1000;

/** The cache in memory, by path, least recently used first. The whole process shares it. */
const memory = new Map<string, { readonly stamp: string; readonly summary: Float64Array }>();
let memoryBytes = 0;
/**
 * Counts how often summaries were deleted.
 * If the count changes while a query runs, that query stops caching, because it could otherwise bring deleted data back.
 */
let deletions = 0;

/** Returns the folder for the summaries of some data. It lies inside the data's folder, so it is deleted with the data. */
export function summariesIn({ path, key }: KeyedFolder): KeyedFolder {
  return { path: join(path, 'summaries'), key };
}

/** The cache as one query uses it. `topic` says what a summary is of, such as one series. */
export class Summaries {
  readonly #folder: KeyedFolder;
  readonly #usesMemory: boolean;
  readonly #deletions = deletions;
  /** The file that was read last. It is kept because a query asks for all series of one node in succession. */
  #lastRead: { readonly file: string; readonly entries: Map<string, Uint8Array> } | undefined;

  constructor(folder: KeyedFolder, usesMemory: boolean) {
    this.#folder = folder;
    this.#usesMemory = usesMemory;
  }

  get(node: TreeNode, topic: string): Float64Array | undefined {
    const path = this.#pathOf(node, topic);
    const cached = memory.get(path);
    const summary = cached?.stamp === node.stamp ? cached.summary : this.#read(node, topic);
    if (summary !== undefined) this.#remember(path, node, summary);
    return summary;
  }

  async set(node: TreeNode, topic: string, summary: Float64Array, isWorthFile: boolean): Promise<void> {
    const path = this.#pathOf(node, topic);
    this.#remember(path, node, summary);
    if (!isWorthFile || node.isTransient || this.#deletions !== deletions) return;
    const write = async () => {
      const folder = this.#folderOf(node).path;
      // This fails if the data's folder has just been deleted.
      if (!existsSync(folder)) mkdirSync(folder, { mode: 0o700 });
      const file = this.#fileOf(node);
      const encrypted = sealBytes(this.#keyOf(node, topic), zstdCompressSync(summary));
      this.#lastRead = undefined;
      writeEntries(file, readEntries(file).set(this.#nameOf(node, topic), encrypted));
      // Earlier releases wrote one file for each summary, instead of one for each tree node. Remove such a file if it exists.
      rmSync(path, { force: true });
    };
    await ifWritable(write).catch(unlessMissing);
  }

  #read(node: TreeNode, topic: string): Float64Array | undefined {
    const file = this.#fileOf(node);
    if (this.#lastRead?.file !== file) this.#lastRead = { file, entries: readEntries(file) };
    const encrypted = this.#lastRead.entries.get(this.#nameOf(node, topic));
    const plain = encrypted && openBytes(this.#keyOf(node, topic), encrypted);
    return plain && new Float64Array(new Uint8Array(zstdDecompressSync(plain)).buffer);
  }

  #remember(path: string, { stamp }: TreeNode, summary: Float64Array): void {
    if (!this.#usesMemory || this.#deletions !== deletions) return;
    forget(path);
    memory.set(path, { stamp, summary });
    memoryBytes += ENTRY_BYTES + summary.byteLength;
    while (memoryBytes > MEMORY_BYTES_MAX) forget(memory.keys().next().value as string);
  }

  #folderOf(node: TreeNode): KeyedFolder {
    return node.summaries ?? this.#folder;
  }

  #pathOf(node: TreeNode, topic: string): string {
    return `${this.#fileOf(node)}_${this.#nameOf(node, topic)}`;
  }

  #fileOf(node: TreeNode): string {
    return join(this.#folderOf(node).path, `${node.number}_${'children' in node ? node.endNumber : node.number}`);
  }

  #nameOf(node: TreeNode, topic: string): string {
    return createHmac('sha256', this.#folderOf(node).key).update(`summary name:${topic}`).digest().toString('hex', 0, NAME_BYTES);
  }

  #keyOf(node: TreeNode, topic: string): Hex {
    const { number, stamp } = node;
    return toHex(subkey(fromHex(this.#folderOf(node).key), `summary:${FORMAT}`, Buffer.from(JSON.stringify([number, stamp, topic]))));
  }
}

function forget(path: string): void {
  const cached = memory.get(path);
  if (cached === undefined) return;
  memory.delete(path);
  memoryBytes -= ENTRY_BYTES + cached.summary.byteLength;
}

/** Erases from memory the summaries whose paths begin with `folder`. */
export function forgetSummaries(folder: string): void {
  deletions++;
  for (const path of memory.keys()) if (path.startsWith(folder)) forget(path);
}

/** Deletes all summaries that may hold a chunk with a number from `first` to `last`. */
export function deleteSummaries({ path }: KeyedFolder, first: number, last: number): void {
  forgetSummaries(path);
  for (const name of existsSync(path) ? readdirSync(path) : []) {
    const [number = 0, endNumber = 0] = name.split('_').map(Number);
    if (number <= last && endNumber >= first) rmSync(join(path, name), { force: true });
  }
}
