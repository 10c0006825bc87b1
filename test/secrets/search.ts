/** Searches files of any size for many byte strings in one pass, in constant memory. */
import { open } from 'node:fs/promises';
import type { Pattern } from './encodings.ts';

/** A secret found in a file. */
export interface Hit {
  readonly file: string;
  readonly pattern: Pattern;
  /** The position of the first occurrence. */
  readonly offset: number;
}

/** The number of bytes that the search reads at a time. */
export const chunkBytes = 4 << 20;
const startBytes = 4;
const filterBits = 20;

export class Search {
  readonly #byStart = new Map<number, { readonly pattern: Pattern; readonly zeros: number }[]>();
  /**
   * A table for a quick first test, indexed by a hash of four bytes. An entry is 1 if the first four bytes of some pattern have that hash.
   * The table rules out nearly every position in a file before any pattern is compared.
   */
  readonly #filter = new Uint8Array(1 << filterBits);
  readonly #longest: number;

  constructor(patterns: readonly Pattern[]) {
    for (const pattern of patterns) {
      if (pattern.bytes.length < startBytes) throw new Error(`${pattern.secret.name} is too short to look for`);
      // A memory dump is mostly zeros, so a pattern's leading zeros would match almost everywhere.
      // The search therefore uses the first four bytes after those zeros.
      const zeros = pattern.bytes.findIndex((byte, at) => byte !== 0 || at === pattern.bytes.length - startBytes);
      const start = pattern.bytes.readUInt32LE(zeros);
      this.#byStart.set(start, [...(this.#byStart.get(start) ?? []), { pattern, zeros }]);
      this.#filter[slotOf(start)] = 1;
    }
    this.#longest = Math.max(...patterns.map(({ bytes }) => bytes.length));
  }

  /** Returns one hit for each pattern that occurs in the file. */
  async file(path: string): Promise<Hit[]> {
    const hits = new Map<Pattern, Hit>();
    const handle = await open(path, 'r');
    try {
      const buffer = Buffer.alloc(chunkBytes + this.#longest);
      let kept = 0;
      for (let position = 0; ;) {
        const { bytesRead } = await handle.read(buffer, kept, chunkBytes, position);
        if (bytesRead === 0) break;
        const filled = kept + bytesRead;
        this.#scan(buffer.subarray(0, filled), (pattern, offset) => {
          if (!hits.has(pattern)) hits.set(pattern, { file: path, pattern, offset: position - kept + offset });
        });
        position += bytesRead;
        // A pattern may start at the end of this chunk, so the chunk's last bytes are searched again together with the next chunk.
        const next = Math.min(filled, this.#longest - 1);
        buffer.copyWithin(0, filled - next, filled);
        kept = next;
      }
    } finally {
      await handle.close();
    }
    return [...hits.values()];
  }

  /** Returns one hit for each pattern that occurs in `content`. */
  bytes(content: Buffer, name: string): Hit[] {
    const hits = new Map<Pattern, Hit>();
    this.#scan(content, (pattern, offset) => {
      if (!hits.has(pattern)) hits.set(pattern, { file: name, pattern, offset });
    });
    return [...hits.values()];
  }

  #scan(bytes: Buffer, found: (pattern: Pattern, offset: number) => void): void {
    const filter = this.#filter;
    const end = bytes.length - startBytes;
    let start = 0;
    for (let offset = 0; offset <= end; offset++) {
      start = offset === 0 ? bytes.readUInt32LE(0) : (start >>> 8) | ((bytes[offset + startBytes - 1] as number) << 24);
      if (filter[slotOf(start)] === 0) continue;
      for (const { pattern, zeros } of this.#byStart.get(start >>> 0) ?? []) {
        if (matchesAt(bytes, offset - zeros, pattern.bytes)) found(pattern, offset - zeros);
      }
    }
  }
}

/** This function must not allocate memory, because it runs millions of times. */
function matchesAt(bytes: Buffer, offset: number, pattern: Buffer): boolean {
  for (let at = pattern.length - 1; at >= 0; at--) if (bytes[offset + at] !== pattern[at]) return false;
  return true;
}

function slotOf(start: number): number {
  return Math.imul(start, 0x9e3779b1) >>> (32 - filterBits);
}
