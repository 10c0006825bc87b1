/**
 * Lets a validator that is far behind copy a peer's ledger (a *snapshot* of blocks and state) without executing the blocks. The peer is not
 * trusted. Each block has a certificate with the votes of its epoch's validators, where an epoch is a run of blocks with the same
 * validators. The certificate is verified against the validators that earlier blocks have established. Receipts and state are verified
 * against the roots in the headers.
 * The copy cannot be opened as a ledger until `finish` has run. If it is interrupted after any write, it can be resumed.
 */
import { decodeAs, encodeAs, fields, uint } from '../base/binary-format.ts';
import { equalBytes, type Hex, utf8 } from '../base/bytes.ts';
import { pastBlocksMax, snapshotBytesMax, stateEntriesMax } from '../consensus/limits.ts';
import type { PastBlock, StateEntry } from '../consensus/rbft/message.ts';
import type { Verify } from '../consensus/signing.ts';
import { blockHash, decodeBlockHeader, decodeCertificate } from './block.ts';
import { encodedBlockWrites } from './block-writes.ts';
import { anchorAfter, ChainVerifier, decodeUntrusted, type HashedHeader, type LinkedBlock, VerificationError } from './chain-verifier.ts';
import { readFinalEntry } from './final-blocks.ts';
import { type GenesisDocument, genesisAccounts } from './genesis.ts';
import { decodeHeadRecord, encodeHeadRecord } from './head-record.ts';
import {
  blockKey,
  certificateKey,
  epochKey,
  headKey,
  heightKey,
  keyAfter,
  type LedgerStore,
  receiptsKey,
  type StoreView,
  type StoreWrite,
  topicMarkKey,
} from './ledger-store.ts';
import { accountBytesMax, stateByteGasMin } from './limits.ts';
import { storableBlockOf } from './linked-block.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';
import { StateCopy, stateRangesIn } from './state-copy.ts';
import { type LedgerEpoch, ledgerEpochFormat } from './system-transactions.ts';
import type { TransactionDecoder } from './transaction.ts';

/** The key of the store entry that records the copy's progress. Only an unfinished copy has this entry. */
const progressKey = utf8('X');
const progressFormat = fields<{ height: number; stateBytesMax: number }>({ height: uint(8), stateBytesMax: uint(8) });
const blocksPerPause = 16;

/** Reads consecutive final blocks, starting at `fromHeight`. Returns only as many as fit into one reply to another validator. */
export function pastBlocks(store: StoreView, fromHeight: number): PastBlock[] {
  const blocks: PastBlock[] = [];
  let bytes = 0;
  for (let height = fromHeight; blocks.length < pastBlocksMax; height++) {
    const [block, certificate, receipts] = [blockKey, certificateKey, receiptsKey].map((keyOf) => readFinalEntry(store, keyOf, height));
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
  for (const range of stateRangesIn(keyAfter(after))) {
    const entries = await store.scan({ ...range, limit: stateEntriesMax, bytesMax: snapshotBytesMax });
    if (entries.length > 0) return entries.map(([key, value]) => ({ key, value }));
  }
  return [];
}

/** Returns whether `store` holds an unfinished copy of the same chain as `localStore`, the validator's current ledger. */
export function isResumable(store: StoreView, localStore: StoreView): boolean {
  const progress = store.get(progressKey);
  if (progress === undefined) return false;
  const key = blockKey(Math.min(decodeAs(progressFormat, progress).height, decodeHeadRecord(localStore.get(headKey) as Uint8Array).height));
  const [copied, localBlock] = [store.get(key), localStore.get(key)];
  return copied !== undefined && localBlock !== undefined && equalBytes(copied, localBlock);
}

export interface LedgerCopyOptions {
  /** The store to copy into. It must be empty, or pass {@link isResumable}. */
  readonly store: LedgerStore;
  readonly genesis: GenesisDocument;
  readonly keccak256: Keccak256;
  readonly decodeTransaction: TransactionDecoder;
  readonly verify: (...signed: Parameters<Verify>) => boolean | Promise<boolean>;
  /** Yields to the event loop between blocks. */
  pause(): Promise<void>;
}

export class LedgerCopy {
  readonly #options: LedgerCopyOptions;
  readonly #genesisHash: Hex;
  /**
   * The verifier is synchronous, but signatures should be checked on other threads. So this verifier accepts every signature, and only
   * collects it in `#signatures`. Always verify certificates with `#isCertified`, which then checks the collected signatures.
   */
  readonly #verifier: ChainVerifier;
  #signatures: Parameters<Verify>[] = [];
  #head: HashedHeader;
  /** The epoch of the next block. */
  #epoch: LedgerEpoch;
  /**
   * An upper bound for the size of the state, in bytes. `addState` rejects a snapshot whose state is larger.
   * The bound starts at the size of the genesis state.
   * Each block raises the bound in proportion to the gas that the block used, because every new byte of state costs gas.
   */
  #stateBytesMax: number;
  #state: StateCopy;
  /** The pending write of the most recently added blocks. The next write and `flush` wait for it, and throw its error. */
  #writing = Promise.resolve();

  private constructor(options: LedgerCopyOptions, genesisHash: Hex) {
    const { store, genesis, keccak256 } = options;
    const { height, stateBytesMax } = decodeAs(progressFormat, store.get(progressKey) as Uint8Array);
    const header = decodeBlockHeader(store.get(blockKey(height)) as Uint8Array);
    // If the last block changed the validators, the store already has the epoch after that block. That epoch is then the current one.
    const epoch = store.get(epochKey(header.epoch + 1)) ?? (store.get(epochKey(header.epoch)) as Uint8Array);
    const collect: Verify = (...signed) => {
      this.#signatures.push(signed);
      return true;
    };
    this.#options = options;
    this.#genesisHash = genesisHash;
    this.#head = { header, hash: blockHash(header, keccak256) };
    this.#epoch = decodeAs(ledgerEpochFormat, epoch);
    this.#verifier = new ChainVerifier({ chainId: genesis.chainId, genesisHash, verify: collect, keccak256 });
    this.#stateBytesMax = stateBytesMax;
    this.#state = this.#stateAtHead();
  }

  /** Starts or resumes a copy, and adds the blocks that the local ledger already has. Returns null if cancelled. */
  static async begin(options: LedgerCopyOptions, localStore: StoreView, isWanted: () => boolean): Promise<LedgerCopy | null> {
    const { store, genesis } = options;
    const { genesisHash } = decodeHeadRecord(localStore.get(headKey) as Uint8Array);
    if (store.get(progressKey) === undefined) {
      const stateBytesMax = genesisAccounts(genesis).reduce((bytes, { code }) => bytes + accountBytesMax + 2 * code.length, 0);
      const keys = [blockKey(0), receiptsKey(0), heightKey(genesisHash), epochKey(0)];
      await store.write([...keys.map((key) => ({ key, value: localStore.get(key) as Uint8Array })), progressWrite(0, stateBytesMax)]);
    }
    const copy = new LedgerCopy(options, genesisHash);
    while (isWanted()) {
      const blocks = pastBlocks(localStore, copy.height + 1);
      // Skip the signature checks, because the local ledger has already verified these certificates.
      // If a local block is damaged, stop here, and get the rest from the peers.
      if (blocks.length === 0 || !(await copy.#add(blocks, async () => true, false))) return copy;
    }
    return null;
  }

  /** The height of the last copied block. */
  get height(): number {
    return this.#head.header.height;
  }

  /**
   * Verifies and adds blocks. Returns false at the first invalid block, but keeps the blocks before it.
   * With `hasMore`, the blocks are written while the caller adds the next ones. The caller must end with `flush`.
   */
  addBlocks(blocks: readonly PastBlock[], hasMore = false): Promise<boolean> {
    return this.#add(blocks, (block) => this.#isCertified(block), hasMore);
  }

  /** Waits until all added blocks are stored. */
  flush(): Promise<void> {
    return this.#writing;
  }

  async #add(blocks: readonly PastBlock[], isCertified: (block: PastBlock) => Promise<boolean>, hasMore: boolean): Promise<boolean> {
    const added: StoreWrite[][] = [];
    let verdicts: Promise<boolean>[] = [];
    for (const [index, block] of blocks.entries()) {
      // Start the signature checks of all remaining blocks at once.
      // They run on other threads, and waking those for each block would be slower.
      if (verdicts.length === 0) verdicts = blocks.slice(index).map(isCertified);
      const epoch = this.#epoch;
      const writes = (await verdicts.shift()) ? unlessInvalid(() => this.#append(block)) : null;
      if (writes === null) break;
      added.push(writes);
      // This block changed the validators, so the remaining blocks must be checked again, against the new validators.
      if (this.#epoch !== epoch) verdicts = [];
      if (index % blocksPerPause === 0) await this.#options.pause();
    }
    await this.flush();
    this.#writing = this.#options.store.write([...added.flat(), progressWrite(this.height, this.#stateBytesMax)]);
    this.#writing.catch(() => undefined); // the next flush throws the error
    if (!hasMore) await this.flush();
    this.beginState();
    return added.length === blocks.length;
  }

  async #isCertified(past: PastBlock): Promise<boolean> {
    this.#signatures = [];
    const certify = () => this.#verifier.certify(this.#epoch, decodeBlockHeader(past.block), decodeCertificate(past.certificate));
    if (unlessInvalid(certify) === null) return false;
    const verdicts = await Promise.all(this.#signatures.map((signed) => this.#options.verify(...signed)));
    return verdicts.every(Boolean);
  }

  /**
   * Makes a certified block the head, and returns its writes. Returns null if the block's parent is not the current head.
   * @throws VerificationError
   */
  #append(past: PastBlock): StoreWrite[] | null {
    const { keccak256, decodeTransaction } = this.#options;
    const [linked] = this.#verifier.linked(this.height + 1, [past]) as [LinkedBlock];
    const { header } = linked.block;
    if (header.parentHash !== this.#head.hash) return null;
    // The decoders accept only canonical bytes, so the block and its certificate are stored as they came.
    const writes = encodedBlockWrites(storableBlockOf(linked, decodeTransaction, keccak256), past);
    this.#epoch = anchorAfter(this.#epoch, linked).epoch;
    this.#head = { header, hash: linked.hash };
    this.#stateBytesMax += Number(header.gasUsed / stateByteGasMin);
    // Marking a key as new saves the store a read. That is safe, because the copy's progress is saved in the same batch, so no block is
    // ever written twice. The exception is `topicMarkKey`, which every block overwrites.
    return writes.map(({ key, value }) => ({ key, value, isNew: !equalBytes(key, topicMarkKey) }));
  }

  /**
   * Starts or restarts copying the state as of the last copied block. `addState` then expects the entries from the first key on.
   * Stored entries that are still correct are not written again.
   */
  beginState(): void {
    this.#state = this.#stateAtHead();
  }

  #stateAtHead(): StateCopy {
    return new StateCopy({ ...this.#options, stateRoot: this.#head.header.stateRoot, bytesMax: this.#stateBytesMax });
  }

  /** See {@link StateCopy.add}. */
  addState(entries: readonly StateEntry[]): Promise<boolean> {
    return this.#state.add(entries);
  }

  /** Call this after the last entry. Returns whether the state matches the last block's header, or false if cancelled. */
  isWhole(isWanted = () => true): Promise<boolean> {
    return this.#state.end(isWanted);
  }

  /** Completes the ledger by writing the pending transactions and the head record, which points to the last final block. */
  async finish(waiting: readonly StoreWrite[]): Promise<void> {
    const record = { genesisHash: this.#genesisHash, height: this.height, blockHash: this.#head.hash };
    await this.#options.store.write([...waiting, { key: progressKey, value: null }, { key: headKey, value: encodeHeadRecord(record) }]);
  }
}

function progressWrite(height: number, stateBytesMax: number): StoreWrite {
  return { key: progressKey, value: encodeAs(progressFormat, { height, stateBytesMax }) };
}

/** Returns the result of `check`, or null if it throws because the data is false or malformed. */
function unlessInvalid<Value>(check: () => Value): Value | null {
  try {
    return decodeUntrusted(check);
  } catch (error) {
    if (error instanceof VerificationError) return null;
    throw error;
  }
}
