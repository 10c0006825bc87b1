/**
 * Defines the interface of the ledger's durable key-value store, and the layout of the store's keys.
 * The ledger writes each block as one atomic batch and syncs it to disk, so a crash never leaves a partial block.
 */
import { concatBytes, fromHex, type Hex, toBigEndian } from '../base/bytes.ts';

/** A key with its new value. A null value deletes the key. */
export interface StoreWrite {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
  /**
   * Set this only if the key is certainly not in the store yet, which saves a read.
   * If the key does exist, the store's next check reports damage.
   */
  readonly isNew?: boolean;
}

/** A range of keys that includes `from` and excludes `to`. */
export interface KeyRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

export interface StoreView {
  get(key: Uint8Array): Uint8Array | undefined;
  /** Returns up to `limit` entries in key order. The scan stops early once their total size reaches `bytesMax`. */
  scan(range: KeyRange & { limit: number; bytesMax?: number }): Promise<(readonly [key: Uint8Array, value: Uint8Array])[]>;
  close(): Promise<void>;
}

/** An ordered key-value store. */
export interface LedgerStore extends StoreView {
  /**
   * Writes a batch atomically, and resolves once the batch is durable. If the promise rejects, the disk failed and the caller must stop.
   */
  write(writes: readonly StoreWrite[]): Promise<void>;
  /** Returns a snapshot that does not show later writes. Close the snapshot before closing the store. */
  freeze(): StoreView;
}

export interface CheckOptions {
  readonly signal?: AbortSignal;
  /** If true, the check sleeps for 90% of the time, to leave room for other work. */
  readonly isPaced?: boolean;
  /** Receives the number of checked entries, and the number of all entries. */
  onProgress?(done: number, total: number): void;
}

/** A store that detects damage. Its reads throw `LEDGER_STORE_CORRUPT`. */
export interface CheckedStore extends LedgerStore {
  /**
   * Verifies all entries, while writes continue. Returns false if the signal or `close` cancelled the check.
   * The next check continues a cancelled one, also after a restart.
   * @throws AppError `LEDGER_STORE_CORRUPT`
   */
  check(options?: CheckOptions): Promise<boolean>;
}

/** First byte of each kind of key. */
const prefix = {
  head: 'H',
  block: 'b',
  receipts: 'r',
  certificate: 'f',
  height: 'h',
  transaction: 't',
  log: 'l',
  topic: 'o',
  topicMark: 'O',
  epoch: 'e',
  pending: 'p',
  account: 'a',
  slot: 's',
  code: 'c',
  node: 'n',
  storageNode: 'm',
} as const;

function key(kind: keyof typeof prefix, ...parts: Uint8Array[]): Uint8Array {
  return concatBytes(Uint8Array.of(prefix[kind].charCodeAt(0)), ...parts);
}

function range(kind: keyof typeof prefix): KeyRange {
  const from = key(kind);
  return { from, to: Uint8Array.of((from[0] as number) + 1) };
}

/** The key of the record that points to the last final block. */
export const headKey = key('head');
export const blockKey = (height: number): Uint8Array => key('block', toBigEndian(BigInt(height), 8));
export const receiptsKey = (height: number): Uint8Array => key('receipts', toBigEndian(BigInt(height), 8));
export const certificateKey = (height: number): Uint8Array => key('certificate', toBigEndian(BigInt(height), 8));
/** The key under which a block's height (8 bytes) is stored. */
export const heightKey = (hash: Hex): Uint8Array => key('height', fromHex(hash));
/** The key under which a transaction's location is stored: the block's height (8 bytes) and the index within that block (2 bytes). */
export const transactionKey = (hash: Hex): Uint8Array => key('transaction', fromHex(hash));
/** This key exists if the contract at `address` emitted a log in the block at `height`. These keys sort by address, then by height. */
export const logKey = (address: Hex, height: number): Uint8Array => key('log', fromHex(address), toBigEndian(BigInt(height), 8));
/** This key exists if a log in the block at `height` has `topic` at `position`. */
export const topicKey = (position: number, topic: Hex, height: number): Uint8Array =>
  key('topic', Uint8Array.of(position), fromHex(topic), toBigEndian(BigInt(height), 8));
/** The key that records how far the index of log topics is complete. Its value is the height (8 bytes) of the last indexed block. */
export const topicMarkKey = key('topicMark');
export const epochKey = (number: number): Uint8Array => key('epoch', toBigEndian(BigInt(number), 8));
/** The key under which a pending transaction is stored, as its signed bytes. */
export const pendingKey = (hash: Hex): Uint8Array => key('pending', fromHex(hash));
export const pendingRange = range('pending');
export const accountKey = (address: Uint8Array): Uint8Array => key('account', address);
/** The key under which the value of a contract's storage slot is stored. */
export const slotKey = (address: Uint8Array, slot: Uint8Array): Uint8Array => key('slot', address, slot);
export const codeKey = (hash: Uint8Array): Uint8Array => key('code', hash);
/** The key under which a node of the account trie is stored. */
export const nodeKey = (path: Uint8Array): Uint8Array => key('node', path);
/** The key under which a node of an account's storage trie is stored. */
export const storageNodeKey = (address: Uint8Array, path: Uint8Array): Uint8Array => key('storageNode', address, path);
export const accountRange = range('account');
/** The key ranges that hold the state, in key order. */
export const stateRanges = [accountRange, range('code'), range('slot')];
/**
 * The key ranges of the lookup indexes. An entry never changes once it is written.
 * A lost entry would not show in any block hash or in the head record, because these do not cover the indexes.
 */
export const indexRanges = (['epoch', 'height', 'log', 'topic', 'transaction'] as const).map(range);
/**
 * The key ranges whose checksums are verified each time the store is opened. Their entries change, and no hash covers them.
 * They do not grow as the chain gets longer.
 */
export const openingRanges = (['head', 'topicMark', 'pending'] as const).map(range);

/** Returns the lowest key above this one. */
export const keyAfter = (previous: Uint8Array): Uint8Array => concatBytes(previous, Uint8Array.of(0));
