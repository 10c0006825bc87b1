/**
 * Stores the EVM state (accounts, code and storage slots) that a lagging validator downloads from an untrusted peer.
 * Builds the state's Merkle tries, and checks them against a verified state root (docs/spec/consensus.md, "Catching up").
 * Only differences are written, so a download can build on an earlier download, even if that was outdated or false.
 * Changed slots wait in a queue until the download ends.
 * Invariant after every write: the tries, with the queued slots applied to them, hold exactly the stored accounts and slots.
 */
import { RLP } from '@ethereumjs/rlp';
import { concatBytes, equalBytes, type Hex, toHex, utf8 } from '../base/bytes.ts';
import { stateEntriesMax } from '../consensus/limits.ts';
import type { StateEntry } from '../consensus/rbft/message.ts';
import {
  accountKey,
  accountRange,
  type KeyRange,
  keyAfter,
  type LedgerStore,
  nodeKey,
  type StoreView,
  type StoreWrite,
  stateRanges,
  storageNodeKey,
} from './ledger-store.ts';
import { emptyTrieRoot, type Keccak256, MerklePatriciaTrie } from './merkle-patricia-trie.ts';

const noBytes = new Uint8Array(0);
const endKey = Uint8Array.of(255);
const codeRange: KeyRange = { from: utf8('c'), to: utf8('d') };
/**
 * The key range of the queue of storage slots that are not yet in their tries. A key consists of the account's address and the slot's hash,
 * and an empty value removes a slot. The store sorts the keys into the trie's order, so each trie node is hashed and written about once.
 */
const queueRange: KeyRange = { from: utf8('x'), to: utf8('y') };

type Entries = Awaited<ReturnType<StoreView['scan']>>;
type NodeKey = (path: Uint8Array) => Uint8Array;

/** Returns a key's first byte as a letter: `a` for an account, `c` for code and `s` for a storage slot. */
const kindOf = (key: Uint8Array): string => String.fromCharCode(key[0] ?? 0);
/** Returns the 20-byte address that follows the first byte of an account's or slot's key. */
const addressIn = (key: Uint8Array): Uint8Array => key.subarray(1, 21);

/** Returns the parts of the state's key ranges that lie between two keys. */
export function stateRangesIn(from: Uint8Array, to: Uint8Array = endKey): KeyRange[] {
  return stateRanges
    .map((range) => ({ from: compare(from, range.from) > 0 ? from : range.from, to: compare(to, range.to) < 0 ? to : range.to }))
    .filter((range) => compare(range.from, range.to) < 0);
}

interface StateCopyOptions {
  readonly store: LedgerStore;
  readonly keccak256: Keccak256;
  /** The state root of a verified block. */
  readonly stateRoot: Hex;
  /** The maximum size of the state. A larger state is refused. */
  readonly bytesMax: number;
}

/** One download of the state, from its first key to its last. */
export class StateCopy {
  readonly #options: StateCopyOptions;
  #lastKey: Uint8Array = noBytes;
  /** The store equals the peer's state below this key. */
  #mergedTo: Uint8Array = noBytes;
  #bytes = 0;

  constructor(options: StateCopyOptions) {
    this.#options = options;
  }

  /** Adds entries of one kind, in key order: accounts, code or slots. Returns false if an entry is invalid. */
  async add(entries: readonly StateEntry[]): Promise<boolean> {
    // Code and slots are checked against the accounts, so the accounts must be verified first.
    if (entries.some(({ key }) => kindOf(key) !== 'a') && !(await this.#endAccounts())) return false;
    for (const entry of entries) {
      this.#bytes += entry.key.length + entry.value.length;
      if (this.#bytes > this.#options.bytesMax || !this.#mayFollow(entry)) return false;
      this.#lastKey = entry.key;
    }
    await this.#merge(entries, keyAfter(this.#lastKey));
    return true;
  }

  /** Ends the download, and builds the storage tries. Returns whether the state matches the root, or false if cancelled. */
  async end(isWanted: () => boolean): Promise<boolean> {
    const { store } = this.#options;
    if (!(await this.#endAccounts())) return false;
    await this.#merge([], endKey);
    for await (const queued of pagesOf(store, queueRange)) {
      if (!isWanted()) return false;
      await store.write(this.#dequeue(queued));
    }
    const codeHashes = new Set<Hex>();
    for await (const accounts of pagesOf(store, accountRange)) {
      for (const [key, account] of accounts) {
        const [, , storageRoot, codeHash] = RLP.decode(account) as [Uint8Array, Uint8Array, Uint8Array, Uint8Array];
        if (!equalBytes(this.#rootOf(storageNodesOf(addressIn(key))), storageRoot)) return false;
        codeHashes.add(toHex(codeHash));
      }
    }
    return this.#endCode(codeHashes);
  }

  /** Returns whether the store has the accounts' code. Deletes all other code, because no root covers it. */
  async #endCode(hashes: ReadonlySet<Hex>): Promise<boolean> {
    const { store, keccak256 } = this.#options;
    const missing = new Set(hashes);
    missing.delete(toHex(keccak256(noBytes)));
    for await (const codes of pagesOf(store, codeRange)) {
      const unused = codes.filter(([key]) => !missing.delete(toHex(key.subarray(1))));
      await this.#write(unused.map(([key]) => ({ key, value: null })));
    }
    return missing.size === 0;
  }

  async #endAccounts(): Promise<boolean> {
    await this.#merge([], accountRange.to);
    return toHex(this.#rootOf(nodeKey)) === this.#options.stateRoot;
  }

  #mayFollow({ key, value }: StateEntry): boolean {
    const { store, keccak256 } = this.#options;
    if (compare(key, this.#lastKey) <= 0 || compare(key, this.#mergedTo) < 0 || value.length === 0) return false;
    const kind = kindOf(key);
    if (kind === 'a') return key.length === 21;
    if (kind === 'c') return equalBytes(keccak256(value), key.subarray(1));
    if (kind !== 's' || key.length !== 53 || value.length > 32 || value[0] === 0) return false;
    const isSameAccount = compare(key.subarray(0, 21), this.#lastKey.subarray(0, 21)) === 0;
    return isSameAccount || store.get(accountKey(addressIn(key))) !== undefined;
  }

  /** Makes the stored entries from key `#mergedTo` up to key `to` equal to `entries`. Writes only the differences. */
  async #merge(entries: readonly StateEntry[], to: Uint8Array): Promise<void> {
    const unchanged = new Set<StateEntry>();
    let index = 0;
    for (const range of stateRangesIn(this.#mergedTo, to)) {
      for await (const stored of pagesOf(this.#options.store, range)) {
        const removed: StoreWrite[] = [];
        for (const [key, value] of stored) {
          while (compare(entries[index]?.key ?? endKey, key) < 0) index++;
          const entry = entries[index];
          if (entry === undefined || compare(entry.key, key) > 0) removed.push({ key, value: null });
          else if (compare(entry.value, value) === 0) unchanged.add(entry);
        }
        await this.#write(removed);
      }
      this.#mergedTo = range.to;
    }
    await this.#write(entries.filter((entry) => !unchanged.has(entry)));
  }

  async #write(changes: readonly StoreWrite[]): Promise<void> {
    if (changes.length === 0) return;
    const { store, keccak256 } = this.#options;
    const accounts: StoreWrite[] = [];
    const queued: StoreWrite[] = [];
    for (const { key, value } of changes) {
      if (kindOf(key) === 'a') accounts.push({ key: keccak256(addressIn(key)), value });
      if (kindOf(key) === 's')
        queued.push({ key: concatBytes(queueRange.from, addressIn(key), keccak256(key.subarray(21))), value: value ?? noBytes });
    }
    await store.write([...changes, ...queued, ...this.#trieWrites(nodeKey, accounts)]);
  }

  /** Returns the writes that move slots from the queue into their tries. */
  #dequeue(queued: Entries): StoreWrite[] {
    const writes: StoreWrite[] = [];
    let slots: StoreWrite[] = [];
    for (const [index, [key, value]] of queued.entries()) {
      writes.push({ key, value: null });
      slots.push({ key: key.subarray(21), value: value.length === 0 ? null : RLP.encode(value) });
      if (compare(addressIn(key), addressIn(queued[index + 1]?.[0] ?? noBytes)) === 0) continue;
      writes.push(...this.#trieWrites(storageNodesOf(addressIn(key)), slots));
      slots = [];
    }
    return writes;
  }

  #trieWrites(keyOf: NodeKey, changes: readonly StoreWrite[]): StoreWrite[] {
    const { store, keccak256 } = this.#options;
    const trie = new MerklePatriciaTrie({ keccak256, read: (path) => store.get(keyOf(path)), root: this.#rootOf(keyOf) });
    for (const { key, value } of changes) {
      if (value === null) trie.delete(key);
      else trie.set(key, value);
    }
    return trie.commit().writes.map(({ path, node }) => ({ key: keyOf(path), value: node }));
  }

  #rootOf(keyOf: NodeKey): Uint8Array {
    const node = this.#options.store.get(keyOf(noBytes));
    return node === undefined ? emptyTrieRoot : this.#options.keccak256(node);
  }
}

function storageNodesOf(address: Uint8Array): NodeKey {
  const prefix = storageNodeKey(address, noBytes);
  return (path) => concatBytes(prefix, path);
}

async function* pagesOf(store: StoreView, range: KeyRange): AsyncGenerator<Entries> {
  for (let { from } = range; ;) {
    const entries = await store.scan({ from, to: range.to, limit: stateEntriesMax });
    const last = entries.at(-1);
    if (last === undefined) return;
    yield entries;
    from = keyAfter(last[0]);
  }
}

/** Compares bytes in the order of the store's keys. */
function compare(left: Uint8Array, right: Uint8Array): number {
  const length = Math.min(left.length, right.length);
  for (let index = 0; index < length; index++) if (left[index] !== right[index]) return (left[index] as number) - (right[index] as number);
  return left.length - right.length;
}
