/**
 * The port to durable storage, and the layout of its keys. The ledger writes each block as one atomic, synced batch, so a crash never
 * leaves a partial block.
 */
import { concatBytes, fromHex, type Hex, toBigEndian, utf8 } from '../base/bytes.ts';

/** A key with its new value. A null value deletes the key. */
export interface StoreWrite {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** Includes `from` and excludes `to`. */
export interface KeyRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/** Read access to a store. */
export interface StoreView {
  get(key: Uint8Array): Uint8Array | undefined;
  /** Returns up to `limit` entries in key order. The scan stops early once their total size reaches `bytesMax`. */
  scan(range: KeyRange & { limit: number; bytesMax?: number }): Promise<(readonly [key: Uint8Array, value: Uint8Array])[]>;
  close(): Promise<void>;
}

/** An ordered key-value store. */
export interface LedgerStore extends StoreView {
  /** Writes a batch atomically, and resolves once it is durable. A rejection means that the disk failed, and the caller must stop. */
  write(writes: readonly StoreWrite[]): Promise<void>;
  /** Returns a snapshot that ignores later writes. Close it before closing the store. */
  freeze(): StoreView;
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
  epoch: 'e',
  pending: 'p',
  account: 'a',
  slot: 's',
  code: 'c',
  node: 'n',
  storageNode: 'm',
} as const;

function key(kind: keyof typeof prefix, ...parts: Uint8Array[]): Uint8Array {
  return concatBytes(utf8(prefix[kind]), ...parts);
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
/** Maps a block's hash to its height (8 bytes). */
export const heightKey = (hash: Hex): Uint8Array => key('height', fromHex(hash));
/** Maps a transaction's hash to its block height (8 bytes) and index (2 bytes). */
export const transactionKey = (hash: Hex): Uint8Array => key('transaction', fromHex(hash));
/** Marks that a contract emitted a log in a block. Keys sort by address, then height. */
export const logKey = (address: Hex, height: number): Uint8Array => key('log', fromHex(address), toBigEndian(BigInt(height), 8));
export const epochKey = (number: number): Uint8Array => key('epoch', toBigEndian(BigInt(number), 8));
/** Maps a pending transaction's hash to its signed encoding. */
export const pendingKey = (hash: Hex): Uint8Array => key('pending', fromHex(hash));
export const pendingRange = range('pending');
export const accountKey = (address: Uint8Array): Uint8Array => key('account', address);
/** Maps an address and a storage slot to the slot's value. */
export const slotKey = (address: Uint8Array, slot: Uint8Array): Uint8Array => key('slot', address, slot);
/** Maps the hash of a contract's code to the code. */
export const codeKey = (hash: Uint8Array): Uint8Array => key('code', hash);
/** Maps a path in the account trie to its node. */
export const nodeKey = (path: Uint8Array): Uint8Array => key('node', path);
/** Maps a path in an account's storage trie to its node. */
export const storageNodeKey = (address: Uint8Array, path: Uint8Array): Uint8Array => key('storageNode', address, path);
export const accountRange = range('account');
/** The key ranges that hold the state, in key order. */
export const stateRanges = [accountRange, range('code'), range('slot')];
/** The key ranges that hold the trie nodes, which are derived from the state. */
export const trieRanges = [range('node'), range('storageNode')];
/** The key ranges that hold the final blocks and their indexes, in key order. */
export const historyRanges = (['block', 'epoch', 'certificate', 'height', 'log', 'receipts', 'transaction'] as const).map(range);
