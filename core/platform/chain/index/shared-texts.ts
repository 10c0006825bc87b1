/**
 * A string table for the chain index, the local SQLite copy of the contracts' events.
 * To keep that file small, each id, name and description is stored once, and the rows of other tables refer to it by an integer key.
 */
import { hash } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { type Hex, isHex } from '../../../base/bytes.ts';
import { IndexDamaged, type IndexFile } from './index-file.ts';

/** `digest` is a short hash of the text. It is used to look the text up, and as its checksum. */
export const sharedTextsSchema = `
CREATE TABLE text (key INTEGER PRIMARY KEY, digest INTEGER, hex INTEGER, bytes BLOB) STRICT;
CREATE INDEX text_digest ON text (digest)`;

/** The key of a text that is not stored. It matches no row. */
const UNKNOWN = 0;
const CACHED_CHARACTERS_MAX = 1_000_000;

/**
 * The compression dictionary, which holds common fragments of the JSON descriptions that are published with requests and offers.
 * A single description is too short to compress well without it.
 */
const usualPhrases = [
  '{"version":2,"title":"","slots":[{"asks":"time","kind":"time","claims":[{"fact":"values","atLeast":""},{"fact":"span","atLeast":""}]},',
  '{"asks":"","kind":"number","claims":[{"fact":"least","atLeast":"0"},{"fact":"greatest","atMost":""}],"unit":""}],"keywords":[],',
  '"for":{"listing":"0x","version":1,"subscription":{"id":"0x","first":,"last":}},"limits":{"revision":1,"salt":"0x","budget":"0x"}}',
  '{"version":2,"columns":[{"position":0,"title":"time","unit":"s","decimals":0,"rounded":false},{"position":1,"title":"","unit":"",',
  '"decimals":2,"rounded":false}],"terms":null,"extent":{"rows":,"period":["20"]},"preview":{"version":1,"level":"chart","hash":"0x"]},',
  '"delivery":{"version":1,"listing":"0x","period":,"from":100000,"to":100000,"columns":"0x","units":[""]},',
  '"rounding":{"count":0,"time":null,"columns":""}}',
];
/** The buffer sizes are small, because zlib allocates new buffers for each text. */
const compression = { dictionary: Buffer.from(usualPhrases.join('')), windowBits: 12, memLevel: 4, chunkSize: 1024 };

export class SharedTexts {
  readonly #file: IndexFile;
  readonly #keys = new Map<string, number>();
  readonly #texts = new Map<number, string>();
  /** Caches the few distinct lists of field names, because joining and splitting them for each row would be slow. */
  readonly #fields = new Map<number, readonly string[]>();
  #cachedCharacters = 0;

  constructor(file: IndexFile) {
    this.#file = file;
  }

  /** Returns a text's key, or `UNKNOWN`. Writes nothing, because the file must not reveal what the member has looked up. */
  find(text: string): number {
    const cached = this.#keys.get(text);
    if (cached !== undefined) return cached;
    const candidates = this.#file.rows('SELECT key FROM text WHERE digest = ?', digestOf(text)).map(({ key }) => Number(key));
    return candidates.find((key) => this.get(key) === text) ?? UNKNOWN;
  }

  /** Returns a text's key, and stores the text if it is new. */
  add(text: string): number {
    const known = this.find(text);
    if (known !== UNKNOWN) return known;
    const hex = isHex(text);
    const bytes = hex ? Buffer.from(text.slice(2), 'hex') : deflateRawSync(text, compression);
    const key = this.#file.insert('INSERT INTO text VALUES (NULL, ?, ?, ?)', digestOf(text), Number(hex), bytes);
    this.#cache(key, text);
    return key;
  }

  get(key: number): string {
    const cached = this.#texts.get(key);
    if (cached !== undefined) return cached;
    const [row] = this.#file.rows('SELECT digest, hex, bytes FROM text WHERE key = ?', key);
    if (row === undefined) throw new IndexDamaged('a text is missing');
    // Node binds some empty buffers as NULL.
    const bytes = Buffer.from(row.bytes instanceof Uint8Array ? row.bytes : []);
    const text = row.hex === 1 ? `0x${bytes.toString('hex')}` : inflated(bytes);
    if (digestOf(text) !== row.digest) throw new IndexDamaged('a text has a wrong checksum');
    this.#cache(key, text);
    return text;
  }

  /** Returns the stored ids of `byteLength` bytes that lie in one of these ranges. It scans the table, so it suits only a user's search. */
  idsWithin(ranges: readonly (readonly [least: bigint, greatest: bigint])[], byteLength: number): Hex[] {
    const isWithin = ranges.map(() => 'bytes BETWEEN ? AND ?').join(' OR ') || 'FALSE';
    const bounds = ranges.flat().map((bound) => Buffer.from(bound.toString(16).padStart(2 * byteLength, '0'), 'hex'));
    const rows = this.#file.rows(`SELECT key FROM text WHERE hex = 1 AND length(bytes) = ? AND (${isWithin})`, byteLength, ...bounds);
    return rows.map(({ key }) => this.get(Number(key)) as Hex);
  }

  /** Like {@link add}, for the field names of an object. */
  addFields(names: readonly string[]): number {
    for (const [key, known] of this.#fields)
      if (known.length === names.length && known.every((name, index) => name === names[index])) return key;
    const key = this.add(names.join());
    this.#fields.set(key, names);
    return key;
  }

  fields(key: number): readonly string[] {
    return this.#fields.getOrInsertComputed(key, () => this.get(key).split(',').filter(Boolean));
  }

  clearCache(): void {
    this.#fields.clear();
    this.#keys.clear();
    this.#texts.clear();
    this.#cachedCharacters = 0;
  }

  #cache(key: number, text: string): void {
    if (this.#cachedCharacters > CACHED_CHARACTERS_MAX) this.clearCache();
    this.#keys.set(text, key);
    this.#texts.set(key, text);
    this.#cachedCharacters += text.length;
  }
}

/**
 * Uses SHA-256 instead of a CRC. With a CRC, a member could publish many texts that have the same digest, and slow down everyone's index.
 */
function digestOf(text: string): number {
  return Number.parseInt(hash('sha256', text).slice(0, 11), 16);
}

function inflated(bytes: Uint8Array): string {
  try {
    return inflateRawSync(bytes, compression).toString();
  } catch (cause) {
    throw new IndexDamaged('a text cannot be unpacked', { cause });
  }
}
