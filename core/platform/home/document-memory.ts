/**
 * An in-memory cache of a home's documents, which are small, named, encrypted files. It holds their names and their decrypted content.
 * The cache is valid only while this process is the only one that writes to the home.
 */
import { firstWhere } from '../../base/first-where.ts';
import { decisionsFor } from '../rules/documents/document-kinds.ts';

interface CachedDocument {
  readonly content: Promise<unknown>;
  /** The content as each schema has parsed it. */
  readonly parsed: WeakMap<object, Promise<unknown>>;
}

/**
 * Some kinds of documents are marked `isNumerous`, because a home can have very many of them. At most this many of those stay in memory.
 */
export const NUMEROUS_MAX = 20_000;

export class DocumentMemory {
  readonly #readNames: () => string[];
  readonly #known = new Map<string, CachedDocument>();
  readonly #lists = new Map<string, string[]>();
  readonly #emptyList: string[] = [];
  /** The names of the cached `isNumerous` documents, the least recently read first. */
  readonly #numerous = new Set<string>();
  #names: string[] | undefined;

  /** `readNames` must return the names in sorted order. */
  constructor(readNames: () => string[]) {
    this.#readNames = readNames;
  }

  /**
   * Returns a parsed document. Calls `open` once for each version of the document, and `parse` once for each schema.
   * A failure is not cached.
   */
  read<Value>(name: string, schema: object, open: () => Promise<unknown>, parse: (content: unknown) => Value): Promise<Value> {
    // Do not cache missing documents. A feed looks up new names for each period, so such entries would accumulate.
    if (this.#names !== undefined && this.#names[lowerBound(this.#names, name)] !== name) return Promise.resolve(undefined).then(parse);
    const known = this.#known.getOrInsertComputed(name, () => ({ content: open(), parsed: new WeakMap() }));
    if (decisionsFor(name)?.isNumerous) this.#noteUse(name);
    let parsed = known.parsed.get(schema) as Promise<Value> | undefined;
    if (parsed === undefined) {
      parsed = known.content.then(parse);
      known.parsed.set(schema, parsed);
      parsed.catch(() => this.#known.delete(name));
    }
    return parsed;
  }

  /** Returns the same array until a document with this prefix changes. */
  list(prefix: string): string[] {
    this.#names ??= this.#readNames();
    // The tilde sorts after every character of a name.
    const list = this.#lists.get(prefix) ?? this.#names.slice(lowerBound(this.#names, prefix), lowerBound(this.#names, `${prefix}~`));
    // Do not cache empty lists. Each offer uses prefixes of its own, so they would accumulate.
    if (list.length === 0) return this.#emptyList;
    this.#lists.set(prefix, list);
    return list;
  }

  /** Call it after each write or removal. */
  changed(name: string, exists: boolean): void {
    this.#forget(name);
    if (this.#names === undefined) return;
    const position = lowerBound(this.#names, name);
    this.#names.splice(position, this.#names[position] === name ? 1 : 0, ...(exists ? [name] : []));
  }

  /** Like {@link changed} for many removals, but passes over the list of names only once. */
  removed(gone: readonly string[]): void {
    for (const name of gone) this.#forget(name);
    const names = this.#names;
    if (names === undefined) return;
    const positions = new Set(gone.map((name) => lowerBound(names, name)).filter((position, index) => names[position] === gone[index]));
    this.#names = names.filter((_, position) => !positions.has(position));
  }

  #forget(name: string): void {
    this.#known.delete(name);
    this.#numerous.delete(name);
    for (let length = 0; length <= name.length; length++) this.#lists.delete(name.slice(0, length));
  }

  #noteUse(name: string): void {
    this.#numerous.delete(name);
    this.#numerous.add(name);
    if (this.#numerous.size <= NUMEROUS_MAX) return;
    const [oldest = name] = this.#numerous;
    this.#numerous.delete(oldest);
    this.#known.delete(oldest);
  }
}

/** Returns the number of names that sort before `name`. */
function lowerBound(names: readonly string[], name: string): number {
  return firstWhere(0, names.length, (index) => (names[index] as string) >= name);
}
