/**
 * A cache with a memory limit, which drops all its entries when it is full.
 * Its keys come from outside, such as the field names in a machine's messages, so an unbounded map could fill the memory.
 */

const KEY_LENGTH_MAX = 4000;
/** An entry takes about this many bytes beside its key. */
const ENTRY_BYTES = 200;

export class BoundedMap<Value> {
  readonly #entries = new Map<string, Value>();
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(megabytes: number) {
    this.#bytesMax = megabytes * 2 ** 20;
  }

  get(key: string): Value | undefined {
    return this.#entries.get(key);
  }

  /** Stores `value`, unless the key is too long, and returns it. */
  set(key: string, value: Value): Value {
    if (key.length > KEY_LENGTH_MAX) return value;
    if (!this.#entries.has(key)) this.grow(ENTRY_BYTES + key.length);
    this.#entries.set(key, value);
    return value;
  }

  /** Adds `bytes` to the estimated size, for example for a large value. Clears the map if that exceeds the limit. */
  grow(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes <= this.#bytesMax) return;
    this.#entries.clear();
    this.#bytes = bytes;
  }
}
