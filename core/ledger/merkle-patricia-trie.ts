/**
 * A Merkle-Patricia trie that computes hashes only on `commit` (Ethereum yellow paper, appendix D).
 * An update copies each node before changing it. A trie and its forks can therefore share all unchanged nodes.
 * Nodes are stored by path instead of by hash, so the store holds only the latest trie. A node's hash is checked when the node is read.
 * No key may be a prefix of another key, because branch nodes carry no values.
 */
import { RLP } from '@ethereumjs/rlp';
import { assert } from '../base/assert.ts';
import { equalBytes, fromHex, toHex } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import { corruptStore } from './head-record.ts';

export type Keccak256 = (bytes: Uint8Array) => Uint8Array;

export const emptyTrieRoot = fromHex('0x56e81f171bcc55a6ff8345e692c0f86e5b48e01b996cadc001622fb5e363b421');

/**
 * A parent refers to a node by the node's hash. If the node's encoding is shorter than a hash, the parent contains the node itself.
 * A node's field `reference` caches this value, and is null if the node has changed since the last `commit`.
 */
type Reference = Uint8Array | Raw[];
/** A node, or a part of one, as the nested lists that RLP encodes. */
type Raw = Uint8Array | Raw[];

interface Leaf {
  readonly kind: 'leaf';
  readonly path: Uint8Array;
  readonly value: Uint8Array;
  reference: Reference | null;
}
interface Extension {
  readonly kind: 'extension';
  readonly path: Uint8Array;
  child: Node;
  reference: Reference | null;
}
interface Branch {
  readonly kind: 'branch';
  readonly children: (Node | null)[];
  reference: Reference | null;
}
/** A node that is in the store and was not read yet. */
interface Stored {
  readonly kind: 'stored';
  readonly hash: Uint8Array;
}
type Loaded = Leaf | Extension | Branch;
type Node = Loaded | Stored;

/** A change to the store: the new node at a path, or null to delete the node there. The path has one byte per nibble. */
interface NodeWrite {
  readonly path: Uint8Array;
  readonly node: Uint8Array | null;
}

/** Reads the stored node at a path. The node must have this hash. */
export type NodeReader = (path: Uint8Array, hash: Uint8Array) => Uint8Array | undefined;

/** A trie that starts at `root` and loads its nodes on demand through `read`. */
export class MerklePatriciaTrie {
  readonly #keccak256: Keccak256;
  readonly #read: NodeReader;
  #root: Node | null;
  #superseded = new Map<string, Uint8Array>();
  #loadedCount = 0;

  constructor(options: { keccak256: Keccak256; read: NodeReader; root: Uint8Array }) {
    this.#keccak256 = options.keccak256;
    this.#read = options.read;
    this.#root = equalBytes(options.root, emptyTrieRoot) ? null : { kind: 'stored', hash: options.root };
  }

  /** Returns an independent copy. Pass `read` to load nodes from another store that holds the same trie. */
  fork(read: NodeReader = this.#read): MerklePatriciaTrie {
    const copy = new MerklePatriciaTrie({ keccak256: this.#keccak256, read, root: emptyTrieRoot });
    copy.#root = this.#root;
    copy.#loadedCount = this.#loadedCount;
    return copy;
  }

  /** Roughly how many nodes are held in memory. */
  get loadedCount(): number {
    return this.#loadedCount;
  }

  /** Returns the value of a key, or undefined if the trie's nodes show that it has none. */
  get(key: Uint8Array): Uint8Array | undefined {
    const path = nibbles(key);
    let depth = 0;
    for (let next = this.#root; next !== null;) {
      const node = this.#load(next, path.subarray(0, depth));
      if (node.kind === 'branch') {
        next = node.children[path[depth++] as number] ?? null;
        continue;
      }
      if (commonLength(node.path, path.subarray(depth)) < node.path.length) return undefined;
      if (node.kind === 'leaf') return node.value;
      depth += node.path.length;
      next = node.child;
    }
    return undefined;
  }

  set(key: Uint8Array, value: Uint8Array): void {
    assert(value.length > 0, 'a trie value must not be empty');
    this.#root = this.#insert(this.#root, nibbles(key), 0, value);
  }

  delete(key: Uint8Array): void {
    this.#root = this.#remove(this.#root, nibbles(key), 0);
  }

  /** Hashes the nodes that changed since the last call. Returns the root hash, and the writes that bring the store up to date. */
  commit(): { root: Uint8Array; writes: NodeWrite[] } {
    const writes: NodeWrite[] = [];
    const root = this.#commitRoot(writes);
    for (const { path } of writes) this.#superseded.delete(pathKey(path));
    for (const path of this.#superseded.values()) writes.push({ path, node: null });
    this.#superseded = new Map();
    return { root, writes };
  }

  #commitRoot(writes: NodeWrite[]): Uint8Array {
    const root = this.#root;
    if (root === null) return emptyTrieRoot;
    if (root.kind === 'stored') return root.hash;
    const reference = this.#refer(root, [], writes);
    if (reference instanceof Uint8Array) return reference;
    const node = RLP.encode(reference);
    writes.push({ path: new Uint8Array(0), node });
    return this.#keccak256(node);
  }

  #refer(node: Node, path: number[], writes: NodeWrite[]): Reference {
    if (node.kind === 'stored') return node.hash;
    if (node.reference !== null) return node.reference;
    const raw = this.#rawOf(node, path, writes);
    const encoded = RLP.encode(raw);
    if (encoded.length < 32) {
      node.reference = raw;
    } else {
      node.reference = this.#keccak256(encoded);
      writes.push({ path: Uint8Array.from(path), node: encoded });
    }
    return node.reference;
  }

  #rawOf(node: Loaded, path: number[], writes: NodeWrite[]): Raw[] {
    if (node.kind === 'leaf') return [compactPath(node.path, true), node.value];
    if (node.kind === 'extension') {
      path.push(...node.path);
      const child = this.#refer(node.child, path, writes);
      path.length -= node.path.length;
      return [compactPath(node.path, false), child];
    }
    const raw: Raw[] = node.children.map((child, nibble) => {
      if (child === null) return empty;
      path.push(nibble);
      const reference = this.#refer(child, path, writes);
      path.pop();
      return reference;
    });
    raw.push(empty);
    return raw;
  }

  #load(node: Node, path: Uint8Array): Loaded {
    if (node.kind !== 'stored') return node;
    const encoded = this.#read(path, node.hash);
    if (encoded === undefined || !equalBytes(this.#keccak256(encoded), node.hash)) {
      throw corruptStore(say`A node of the state trie is missing or damaged (path ${toHex(path)}).`);
    }
    this.#loadedCount++;
    const loaded = fromRaw(RLP.decode(encoded) as Raw[]);
    loaded.reference = node.hash;
    return loaded;
  }

  /** Remembers that the stored node at a path no longer belongs to the trie. */
  #supersede(node: Loaded, path: Uint8Array): void {
    if (node.reference !== null && (node.reference instanceof Uint8Array || path.length === 0)) this.#superseded.set(pathKey(path), path);
  }

  #insert(unread: Node | null, key: Uint8Array, depth: number, value: Uint8Array): Loaded {
    if (unread === null) return this.#created({ kind: 'leaf', path: key.subarray(depth), value, reference: null });
    const path = key.subarray(0, depth);
    const node = this.#load(unread, path);
    if (node.kind === 'branch') {
      const nibble = key[depth] as number;
      const child = node.children[nibble] ?? null;
      const inserted = this.#insert(child, key, depth + 1, value);
      if (inserted === child) return node;
      const children = node.children.slice();
      children[nibble] = inserted;
      if (inserted.reference !== null) {
        node.children[nibble] = inserted;
        return node;
      }
      this.#supersede(node, path);
      return { kind: 'branch', children, reference: null };
    }
    const common = commonLength(node.path, key.subarray(depth));
    if (common === node.path.length) {
      if (node.kind === 'leaf') {
        if (equalBytes(node.value, value)) return node;
        this.#supersede(node, path);
        return { kind: 'leaf', path: node.path, value, reference: null };
      }
      const inserted = this.#insert(node.child, key, depth + common, value);
      if (inserted.reference !== null) {
        node.child = inserted;
        return node;
      }
      this.#supersede(node, path);
      return { kind: 'extension', path: node.path, child: inserted, reference: null };
    }
    this.#supersede(node, path);
    const children = new Array<Node | null>(16).fill(null);
    const rest = node.path.subarray(common + 1);
    children[node.path[common] as number] =
      node.kind === 'leaf'
        ? this.#created({ kind: 'leaf', path: rest, value: node.value, reference: null })
        : rest.length === 0
          ? node.child
          : this.#created({ kind: 'extension', path: rest, child: node.child, reference: null });
    children[key[depth + common] as number] = this.#created({
      kind: 'leaf',
      path: key.subarray(depth + common + 1),
      value,
      reference: null,
    });
    const branch = this.#created<Branch>({ kind: 'branch', children, reference: null });
    return common === 0
      ? branch
      : this.#created({ kind: 'extension', path: node.path.subarray(0, common), child: branch, reference: null });
  }

  #remove(unread: Node | null, key: Uint8Array, depth: number): Loaded | null {
    if (unread === null) return null;
    const path = key.subarray(0, depth);
    const node = this.#load(unread, path);
    if (node.kind === 'leaf') {
      if (commonLength(node.path, key.subarray(depth)) < node.path.length) return node;
      this.#supersede(node, path);
      return null;
    }
    if (node.kind === 'extension') {
      if (commonLength(node.path, key.subarray(depth)) < node.path.length) return node;
      const child = this.#remove(node.child, key, depth + node.path.length);
      assert(child !== null, 'an extension must lead to a branch');
      if (child.reference !== null) {
        node.child = child;
        return node;
      }
      this.#supersede(node, path);
      return this.#prefix(node.path, child, key.subarray(0, depth + node.path.length));
    }
    const nibble = key[depth] as number;
    const child = this.#remove(node.children[nibble] ?? null, key, depth + 1);
    if (child !== null && child.reference !== null) {
      node.children[nibble] = child;
      return node;
    }
    if (child === null && (node.children[nibble] ?? null) === null) return node;
    this.#supersede(node, path);
    const children = node.children.slice();
    children[nibble] = child;
    const left = children.flatMap((entry, index) => (entry === null ? [] : [index]));
    if (left.length > 1) return { kind: 'branch', children, reference: null };
    const only = left[0] as number;
    const onlyPath = Uint8Array.from([...path, only]);
    return this.#prefix(Uint8Array.of(only), this.#load(children[only] as Node, onlyPath), onlyPath);
  }

  /**
   * Returns a replacement for `node` in which every key starts with the extra nibbles `path`.
   * `nodePath` is the path from the trie's root to the old position of `node`.
   */
  #prefix(path: Uint8Array, node: Loaded, nodePath: Uint8Array): Loaded {
    if (node.kind === 'branch') return this.#created({ kind: 'extension', path, child: node, reference: null });
    this.#supersede(node, nodePath);
    const joined = new Uint8Array(path.length + node.path.length);
    joined.set(path);
    joined.set(node.path, path.length);
    return node.kind === 'leaf'
      ? { kind: 'leaf', path: joined, value: node.value, reference: null }
      : { kind: 'extension', path: joined, child: node.child, reference: null };
  }

  #created<Kind extends Loaded>(node: Kind): Kind {
    this.#loadedCount++;
    return node;
  }
}

/**
 * Returns the root of a trie that maps the RLP-encoded index of each item to that item.
 * Blocks use such roots for transactions and receipts.
 */
export function orderedTrieRoot(items: readonly Uint8Array[], keccak256: Keccak256): Uint8Array {
  return commitOrdered(items, keccak256).root;
}

/**
 * Returns a Merkle proof for one item: the trie nodes on the path from {@link orderedTrieRoot} to that item.
 * Other items appear only as hashes, unless they are small enough to be embedded in a node.
 */
export function inclusionProof(items: readonly Uint8Array[], index: number, keccak256: Keccak256): Uint8Array[] {
  const key = nibbles(RLP.encode(index));
  const onPath = commitOrdered(items, keccak256).writes.filter(({ path }) => commonLength(path, key) === path.length);
  return onPath.sort((left, right) => left.path.length - right.path.length).flatMap(({ node }) => (node === null ? [] : [node]));
}

/** Checks an untrusted {@link inclusionProof}. Returns the item, or null if a node is false, missing or superfluous. */
export function includedItem(root: Uint8Array, index: number, proof: readonly Uint8Array[], keccak256: Keccak256): Uint8Array | null {
  const unread = [...proof];
  try {
    const item = new MerklePatriciaTrie({ keccak256, read: () => unread.shift(), root }).get(RLP.encode(index));
    return item instanceof Uint8Array && unread.length === 0 ? item : null;
  } catch {
    return null; // the trie throws for a node that does not match its hash, or that cannot be decoded
  }
}

function commitOrdered(items: readonly Uint8Array[], keccak256: Keccak256): { root: Uint8Array; writes: NodeWrite[] } {
  const trie = new MerklePatriciaTrie({ keccak256, read: () => undefined, root: emptyTrieRoot });
  for (const [index, item] of items.entries()) trie.set(RLP.encode(index), item);
  return trie.commit();
}

const empty = new Uint8Array(0);

function nibbles(key: Uint8Array): Uint8Array {
  const path = new Uint8Array(2 * key.length);
  for (const [index, byte] of key.entries()) {
    path[2 * index] = byte >> 4;
    path[2 * index + 1] = byte & 15;
  }
  return path;
}

function pathKey(path: Uint8Array): string {
  return String.fromCharCode(...path);
}

function commonLength(left: Uint8Array, right: Uint8Array): number {
  const length = Math.min(left.length, right.length);
  for (let index = 0; index < length; index++) if (left[index] !== right[index]) return index;
  return length;
}

/** Returns the hex-prefix encoding of a path (yellow paper, appendix C). */
function compactPath(path: Uint8Array, isLeaf: boolean): Uint8Array {
  const odd = path.length & 1;
  const compact = new Uint8Array(1 + (path.length >> 1));
  compact[0] = (((isLeaf ? 2 : 0) + odd) << 4) | (odd === 1 ? (path[0] as number) : 0);
  for (let from = odd, to = 1; from < path.length; from += 2, to++)
    compact[to] = ((path[from] as number) << 4) | (path[from + 1] as number);
  return compact;
}

function fromRaw(raw: Raw[]): Loaded {
  if (raw.length === 17) {
    return { kind: 'branch', children: raw.slice(0, 16).map((child) => (child.length === 0 ? null : nodeFrom(child))), reference: null };
  }
  const compact = raw[0] as Uint8Array;
  const flags = (compact[0] as number) >> 4;
  const path = nibbles(compact).subarray((flags & 1) === 1 ? 1 : 2);
  const content = raw[1] as Raw;
  return (flags & 2) === 2
    ? { kind: 'leaf', path, value: content as Uint8Array, reference: null }
    : { kind: 'extension', path, child: nodeFrom(content), reference: null };
}

function nodeFrom(raw: Raw): Node {
  if (raw instanceof Uint8Array) return { kind: 'stored', hash: raw };
  const node = fromRaw(raw);
  node.reference = raw;
  return node;
}
