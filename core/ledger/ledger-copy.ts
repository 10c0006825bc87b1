/**
 * Builds a ledger from an untrusted snapshot without executing the snapshot's blocks.
 * Each block's certificate is verified against the validators that earlier blocks have established.
 * Receipts and state are verified against the roots in the headers. The copy cannot be opened as a ledger until `finish` has run.
 */
import { RLP } from '@ethereumjs/rlp';
import { decodeAs } from '../base/binary-format.ts';
import { concatBytes, equalBytes, type Hex, toHex } from '../base/bytes.ts';
import { pastBlocksMax, snapshotBytesMax, stateEntriesMax } from '../consensus/limits.ts';
import type { PastBlock, StateEntry } from '../consensus/rbft/message.ts';
import type { Verify } from '../consensus/signing.ts';
import { decodeBlockHeader, decodeCertificate } from './block.ts';
import { blockWrites } from './block-writes.ts';
import { anchorAfter, ChainVerifier, decoded, type HashedHeader, type LinkedBlock, VerificationError } from './chain-verifier.ts';
import { type GenesisDocument, genesisAccounts } from './genesis.ts';
import { decodeHeadRecord, encodeHeadRecord } from './head-record.ts';
import {
  accountKey,
  accountRange,
  blockKey,
  certificateKey,
  codeKey,
  epochKey,
  headKey,
  historyRanges,
  type KeyRange,
  type LedgerStore,
  nodeKey,
  receiptsKey,
  type StoreView,
  type StoreWrite,
  stateRanges,
  storageNodeKey,
  trieRanges,
} from './ledger-store.ts';
import { accountBytesMax, cachedEntriesMax, stateByteGasMin } from './limits.ts';
import { finalBlockOf } from './linked-block.ts';
import { emptyTrieRoot, type Keccak256, MerklePatriciaTrie, type NodeReader } from './merkle-patricia-trie.ts';
import { type LedgerEpoch, ledgerEpochFormat } from './system-transactions.ts';
import type { TransactionDecoder } from './transaction.ts';

/** Reads consecutive final blocks, starting at `fromHeight`. Returns only as many as fit into one reply to another validator. */
export function pastBlocks(store: StoreView, fromHeight: number): PastBlock[] {
  const blocks: PastBlock[] = [];
  let bytes = 0;
  for (let height = fromHeight; blocks.length < pastBlocksMax; height++) {
    const [block, certificate, receipts] = [blockKey, certificateKey, receiptsKey].map((keyOf) => store.get(keyOf(height)));
    if (block === undefined || certificate === undefined || receipts === undefined) break;
    bytes += block.length + certificate.length + receipts.length;
    if (blocks.length > 0 && bytes > snapshotBytesMax) break;
    blocks.push({ block, certificate, receipts });
  }
  return blocks;
}

/**
 * Reads the state entries that follow the key `after`. Returns only as many as fit into one reply to another validator.
 * The entries are all of one kind: accounts, contract code or storage slots. Returns an empty list if no entries are left.
 */
export async function statePart(store: StoreView, after: Uint8Array): Promise<StateEntry[]> {
  return entriesAfter(store, stateRanges, after);
}

/** Reads the entries that follow the key `after`. All returned entries come from just one of the `ranges`. */
async function entriesAfter(store: StoreView, ranges: readonly KeyRange[], after: Uint8Array): Promise<StateEntry[]> {
  const next = concatBytes(after, Uint8Array.of(0));
  for (const { from, to } of ranges) {
    if (toHex(next) >= toHex(to)) continue;
    const rest = { from: toHex(next) > toHex(from) ? next : from, to };
    const entries = await store.scan({ ...rest, limit: stateEntriesMax, bytesMax: snapshotBytesMax });
    if (entries.length > 0) return entries.map(([key, value]) => ({ key, value }));
  }
  return [];
}

export interface LedgerCopyOptions {
  /** The store to copy into. It must be empty. */
  readonly store: LedgerStore;
  readonly genesis: GenesisDocument;
  readonly keccak256: Keccak256;
  readonly decodeTransaction: TransactionDecoder;
  readonly verify: Verify;
  /** Yields to the event loop between blocks. */
  pause(): Promise<void>;
}

export class LedgerCopy {
  readonly #options: LedgerCopyOptions;
  readonly #genesisHash: Hex;
  readonly #verifier: ChainVerifier;
  #head: HashedHeader;
  /** The epoch of the next block. */
  #epoch: LedgerEpoch;
  /**
   * An upper bound for the size of the state, in bytes. `addState` rejects a snapshot whose state is larger.
   * The bound starts at the size of the genesis state.
   * Each block raises the bound in proportion to the gas that the block used, because every new byte of state costs gas.
   */
  #stateBytesMax: number;
  #accounts: GrowingTrie;
  /** The storage trie of the account whose storage slots are currently being copied. */
  #slots: { readonly address: Uint8Array; readonly trie: GrowingTrie } | null = null;
  #lastKey: Hex = '0x';
  #stateBytes = 0;

  private constructor(options: LedgerCopyOptions, genesisHash: Hex, head: HashedHeader, epoch: LedgerEpoch, gasUsed: bigint) {
    this.#options = options;
    this.#genesisHash = genesisHash;
    this.#head = head;
    this.#epoch = epoch;
    const { genesis, verify, keccak256 } = options;
    this.#verifier = new ChainVerifier({ chainId: genesis.chainId, genesisHash, verify, keccak256 });
    const genesisBytes = genesisAccounts(genesis).reduce((bytes, { code }) => bytes + accountBytesMax + 2 * code.length, 0);
    this.#stateBytesMax = genesisBytes + Number(gasUsed / stateByteGasMin);
    this.#accounts = this.#accountTrie();
  }

  /** Starts a copy, and fills it with the blocks that the local ledger already has. Returns null if cancelled. */
  static async begin(options: LedgerCopyOptions, own: StoreView, isWanted: () => boolean): Promise<LedgerCopy | null> {
    let gasUsed = 0n;
    for (let last: Uint8Array | undefined = noBytes; last !== undefined; ) {
      if (!isWanted()) return null;
      const entries: readonly StateEntry[] = await entriesAfter(own, historyRanges, last);
      for (const { key, value } of entries) if (key[0] === blockKey(0)[0]) gasUsed += decodeBlockHeader(value).gasUsed;
      await options.store.write(entries);
      last = entries.at(-1)?.key;
    }
    const { genesisHash, height, blockHash: hash } = decodeHeadRecord(own.get(headKey) as Uint8Array);
    const header = decodeBlockHeader(own.get(blockKey(height)) as Uint8Array);
    // If the last block changed the validators, the store already has the epoch after that block. That epoch is then the current one.
    const epoch = own.get(epochKey(header.epoch + 1)) ?? (own.get(epochKey(header.epoch)) as Uint8Array);
    return new LedgerCopy(options, genesisHash, { header, hash }, decodeAs(ledgerEpochFormat, epoch), gasUsed);
  }

  /** The height of the last copied block. */
  get height(): number {
    return this.#head.header.height;
  }

  /** Verifies and adds blocks. Returns false at the first invalid block, but keeps the blocks before it. */
  async addBlocks(blocks: readonly PastBlock[]): Promise<boolean> {
    const writes: StoreWrite[] = [];
    let holds = true;
    for (const block of blocks) {
      const written = this.#writesOf(block);
      holds = written !== null;
      if (written === null) break;
      writes.push(...written);
      await this.#options.pause();
    }
    await this.#options.store.write(writes);
    return holds;
  }

  #writesOf(past: PastBlock): StoreWrite[] | null {
    const { keccak256, decodeTransaction } = this.#options;
    try {
      const certificate = decoded(() => decodeCertificate(past.certificate));
      const [linked] = this.#verifier.linked(this.height + 1, [past]) as [LinkedBlock];
      const { header } = linked.block;
      if (header.parentHash !== this.#head.hash) return null;
      this.#verifier.certify(this.#epoch, header, certificate);
      const final = finalBlockOf(linked, decodeTransaction, keccak256);
      this.#epoch = anchorAfter(this.#epoch, linked).epoch;
      this.#head = { header, hash: linked.hash };
      this.#stateBytesMax += Number(header.gasUsed / stateByteGasMin);
      return blockWrites(final, certificate);
    } catch (error) {
      if (error instanceof VerificationError) return null;
      throw error;
    }
  }

  /** Discards any partly copied state. */
  async beginState(): Promise<void> {
    const { store } = this.#options;
    for (const range of [...stateRanges, ...trieRanges])
      for (;;) {
        const entries = await store.scan({ ...range, limit: stateEntriesMax });
        if (entries.length === 0) break;
        await store.write(entries.map(([key]) => ({ key, value: null })));
      }
    this.#accounts = this.#accountTrie();
    this.#slots = null;
    this.#lastKey = '0x';
    this.#stateBytes = 0;
  }

  /**
   * Adds state entries in key order. All entries of one call must be of the same kind: accounts, code or slots.
   * Returns false if an entry is invalid.
   */
  async addState(entries: readonly StateEntry[]): Promise<boolean> {
    const writes: StoreWrite[] = [];
    for (const { key, value } of entries) {
      const spelled = toHex(key);
      this.#stateBytes += key.length + value.length;
      if (spelled <= this.#lastKey || value.length === 0) return false;
      if (this.#stateBytes > this.#stateBytesMax) return false;
      this.#lastKey = spelled;
      if (!this.#takeEntry(key, value, writes)) return false;
      writes.push({ key, value });
    }
    writes.push(...this.#accounts.commit(), ...(this.#slots?.trie.commit() ?? []));
    await this.#options.store.write(writes);
    return true;
  }

  #takeEntry(key: Uint8Array, value: Uint8Array, writes: StoreWrite[]): boolean {
    const { store, keccak256 } = this.#options;
    const kind = String.fromCharCode(key[0] ?? 0);
    const name = key.subarray(1);
    if (kind === 'a' && name.length === 20) {
      this.#accounts.set(name, value);
      return true;
    }
    // Contract code and storage slots are checked against the accounts, so the accounts must be verified first.
    if (!this.#hasAccounts) return false;
    if (kind === 'c') return equalBytes(keccak256(value), name);
    if (kind !== 's' || name.length !== 52 || value.length > 32 || value[0] === 0) return false;
    const address = name.subarray(0, 20);
    if (this.#slots === null || !equalBytes(this.#slots.address, address)) {
      if (store.get(accountKey(address)) === undefined) return false;
      writes.push(...(this.#slots?.trie.commit() ?? []));
      this.#slots = { address, trie: new GrowingTrie(store, keccak256, (path) => storageNodeKey(address, path)) };
    }
    this.#slots.trie.set(name.subarray(20), RLP.encode(value));
    return true;
  }

  /** Whether the root of the copied accounts equals the state root in the last block's header. */
  get #hasAccounts(): boolean {
    return toHex(this.#accounts.root) === this.#head.header.stateRoot;
  }

  #accountTrie(): GrowingTrie {
    return new GrowingTrie(this.#options.store, this.#options.keccak256, nodeKey);
  }

  /** Returns whether all of the state has been copied, and matches the state root in the last block's header. */
  async isWhole(): Promise<boolean> {
    const { store, keccak256 } = this.#options;
    if (!this.#hasAccounts) return false;
    for (let { from } = accountRange; ; ) {
      const entries = await store.scan({ from, to: accountRange.to, limit: stateEntriesMax });
      for (const [key, value] of entries) {
        // The accounts match the state root, so `value` is a valid account encoding.
        const [, , storageRoot, codeHash] = RLP.decode(value) as [Uint8Array, Uint8Array, Uint8Array, Uint8Array];
        const root = store.get(storageNodeKey(key.subarray(1), noBytes));
        if (!equalBytes(root === undefined ? emptyTrieRoot : keccak256(root), storageRoot)) return false;
        if (!equalBytes(codeHash, keccak256(noBytes)) && store.get(codeKey(codeHash)) === undefined) return false;
      }
      const last = entries.at(-1);
      if (last === undefined) return true;
      from = concatBytes(last[0], Uint8Array.of(0));
    }
  }

  /** Completes the ledger by writing the pending transactions and the head record, which points to the last final block. */
  async finish(waiting: readonly StoreWrite[]): Promise<void> {
    const record = { genesisHash: this.#genesisHash, height: this.height, blockHash: this.#head.hash };
    await this.#options.store.write([...waiting, { key: headKey, value: encodeHeadRecord(record) }]);
  }
}

const noBytes = new Uint8Array(0);

/** A trie that may be too large for memory. Its nodes are in the store, and only some of them are cached. */
class GrowingTrie {
  readonly #store: LedgerStore;
  readonly #keccak256: Keccak256;
  readonly #keyOf: (path: Uint8Array) => Uint8Array;
  #trie: MerklePatriciaTrie;
  #root = emptyTrieRoot;

  constructor(store: LedgerStore, keccak256: Keccak256, keyOf: (path: Uint8Array) => Uint8Array) {
    this.#store = store;
    this.#keccak256 = keccak256;
    this.#keyOf = keyOf;
    this.#trie = this.#open();
  }

  /** The trie's root hash as of the last call to `commit`. */
  get root(): Uint8Array {
    return this.#root;
  }

  set(name: Uint8Array, value: Uint8Array): void {
    this.#trie.set(this.#keccak256(name), value);
  }

  /** Returns the changes that must be written to the store. The caller must write them before the next `set`. */
  commit(): StoreWrite[] {
    const { root, writes } = this.#trie.commit();
    this.#root = root;
    if (this.#trie.loadedCount > cachedEntriesMax) this.#trie = this.#open();
    return writes.map(({ path, node }) => ({ key: this.#keyOf(path), value: node }));
  }

  #open(): MerklePatriciaTrie {
    const read: NodeReader = (path) => this.#store.get(this.#keyOf(path));
    return new MerklePatriciaTrie({ keccak256: this.#keccak256, read, root: this.#root });
  }
}
