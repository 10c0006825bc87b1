/**
 * The port to durable storage, and the layout of its keys. The ledger writes each block as one atomic, synced batch, so a crash never
 * leaves a partial block.
 */
import { concatBytes, fromHex, type Hex, toBigEndian, utf8 } from '../base/bytes.ts';

/** A key with its new value; null removes it. */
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
  /** Returns up to `limit` entries in key order. It stops after the entry that reaches `bytesMax`. */
  scan(range: KeyRange & { limit: number; bytesMax?: number }): Promise<(readonly [key: Uint8Array, value: Uint8Array])[]>;
  close(): Promise<void>;
}

/** An ordered key-value store. */
export interface LedgerStore extends StoreView {
  /** Atomic and durable when it resolves. A rejection means that the disk failed: the caller must stop. */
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

/** The record that names the last final block. */
export const headKey = key('head');
/** A block by height. */
export const blockKey = (height: number): Uint8Array => key('block', toBigEndian(BigInt(height), 8));
/** The receipts of a block by height. */
export const receiptsKey = (height: number): Uint8Array => key('receipts', toBigEndian(BigInt(height), 8));
/** The certificate of a block by height. */
export const certificateKey = (height: number): Uint8Array => key('certificate', toBigEndian(BigInt(height), 8));
/** The height of a block by hash, 8 bytes. */
export const heightKey = (hash: Hex): Uint8Array => key('height', fromHex(hash));
/** The height (8 bytes) and index (2 bytes) of a transaction by hash. */
export const transactionKey = (hash: Hex): Uint8Array => key('transaction', fromHex(hash));
/** Marks that a contract emitted a log in a block. Keys sort by address, then height. */
export const logKey = (address: Hex, height: number): Uint8Array => key('log', fromHex(address), toBigEndian(BigInt(height), 8));
/** An epoch, by its number. */
export const epochKey = (number: number): Uint8Array => key('epoch', toBigEndian(BigInt(number), 8));
/** A transaction that was accepted and waits for a block. */
export const pendingKey = (hash: Hex): Uint8Array => key('pending', fromHex(hash));
/** All keys of waiting transactions. */
export const pendingRange = range('pending');
/** An account of the committed state. */
export const accountKey = (address: Uint8Array): Uint8Array => key('account', address);
/** A storage slot of the committed state. */
export const slotKey = (address: Uint8Array, slot: Uint8Array): Uint8Array => key('slot', address, slot);
/** A contract's code by its hash. */
export const codeKey = (hash: Uint8Array): Uint8Array => key('code', hash);
/** A node of the account trie by path. */
export const nodeKey = (path: Uint8Array): Uint8Array => key('node', path);
/** A node of an account's storage trie by path. */
export const storageNodeKey = (address: Uint8Array, path: Uint8Array): Uint8Array => key('storageNode', address, path);
/** All accounts. */
export const accountRange = range('account');
/** The ranges of the state, in key order. */
export const stateRanges = [accountRange, range('code'), range('slot')];
/** The trie nodes, which are derived from the state. */
export const trieRanges = [range('node'), range('storageNode')];
/** The ranges of final blocks and their indexes, in key order. */
export const historyRanges = (['block', 'epoch', 'certificate', 'height', 'log', 'receipts', 'transaction'] as const).map(range);
