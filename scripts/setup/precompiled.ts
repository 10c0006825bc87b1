/**
 * Reads and writes the compiled contracts and circuits that come with the sources (docs/releasing.md#precompiled-code).
 * `precompiled.zst` holds the files end to end. `precompiled.json` lists them in that order, with the hash of their sources.
 * Invariant: an unpacked file has the SHA-256 that the list pins.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { constants, zstdCompressSync, zstdDecompress } from 'node:zlib';

/** The content of files, by file name. */
export type Files = Record<string, Buffer>;

/** The output of one run of a compiler. `sources` is the hash of all its inputs. */
export interface Compilation {
  readonly sources: string;
  readonly files: Files;
}

/** A reversible change that makes a file compress better. It keeps the file's size. */
export type Filter = (direction: 'encode' | 'decode', name: string, content: Buffer) => Buffer;

interface Entry {
  readonly sources: string;
  readonly name: string;
  readonly bytes: number;
  readonly sha256: string;
}

/** The window of 128 MiB reaches back to the earlier circuits, which have the same constants of Poseidon. */
const compression = {
  [constants.ZSTD_c_compressionLevel]: 19,
  [constants.ZSTD_c_windowLog]: 27,
  [constants.ZSTD_c_enableLongDistanceMatching]: 1,
};

export const sha256 = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex');

export class Precompiled {
  readonly #archive: string;
  readonly #list: string;
  readonly #filter: Filter;

  constructor(folder: string, filter: Filter = (_direction, _name, content) => content) {
    this.#archive = path.join(folder, 'precompiled.zst');
    this.#list = path.join(folder, 'precompiled.json');
    this.#filter = filter;
  }

  /** Whether the archive has the output for these sources. */
  has(sources: string): boolean {
    return this.#entries().some((entry) => entry.sources === sources);
  }

  /** Returns the files that these sources compile to. */
  async unpack(sources: string): Promise<Files> {
    try {
      const content = await promisify(zstdDecompress)(readFileSync(this.#archive), { chunkSize: 1 << 20 });
      const files: Files = {};
      let end = 0;
      for (const entry of this.#entries()) {
        end += entry.bytes;
        if (entry.sources !== sources) continue;
        const file = this.#filter('decode', entry.name, content.subarray(end - entry.bytes, end));
        if (sha256(file) !== entry.sha256) throw new Error(`${entry.name} does not have its pinned hash`);
        files[entry.name] = file;
      }
      return files;
    } catch (cause) {
      const what = `${this.#archive} cannot be unpacked (${(cause as Error).message}).`;
      throw new Error(`${what} Nothing of it was used. Restore the file from git, or download Vouchsafe again.`, { cause });
    }
  }

  /** Replaces the list. The archive stays if it has the same files, because each version of it makes the git history larger. */
  pack(compilations: readonly Compilation[]): void {
    const files = compilations.flatMap(({ sources, files }) =>
      Object.entries(files).map(([name, content]) => ({ sources, name, content })),
    );
    const entries = files.map(({ sources, name, content }) => ({ sources, name, bytes: content.length, sha256: sha256(content) }));
    const hashes = (list: readonly Entry[]) => list.map((entry) => entry.sha256).join();
    if (!existsSync(this.#archive) || hashes(entries) !== hashes(this.#entries())) {
      const encoded = files.map(({ name, content }) => this.#filter('encode', name, content));
      writeFileSync(this.#archive, zstdCompressSync(Buffer.concat(encoded), { params: compression }));
    }
    writeFileSync(this.#list, `${JSON.stringify(entries, null, 2)}\n`);
  }

  #entries(): readonly Entry[] {
    return JSON.parse(readFileSync(this.#list, 'utf8')) as Entry[];
  }
}
