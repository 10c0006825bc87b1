/**
 * Reads final blocks and their contract events (logs) from a validator's key-value store, for example to answer JSON-RPC requests.
 * A block is *final* once the validators have agreed on it, and the *head* is the newest final block.
 */
import { type Hex, toHex } from '../base/bytes.ts';
import { Decoder } from '../base/codec.ts';
import { say } from '../base/sentence.ts';
import { type Block, type BlockCertificate, blockHash, decodeBlock, decodeCertificate } from './block.ts';
import type { StoredBlock } from './chain-verifier.ts';
import { corruptStore, storedHeight } from './head-record.ts';
import { blockKey, certificateKey, heightKey, receiptsKey, type StoreView, transactionKey } from './ledger-store.ts';
import { logQueryBlocksMax, logResultBytesMax, logResultsMax } from './limits.ts';
import { type LogFilter, matchesLog } from './log-filter.ts';
import { candidateHeights } from './log-index.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';
import { decodeReceipts, type Log, type Receipt } from './receipt.ts';
import type { SignedTransaction, TransactionDecoder } from './transaction.ts';

/** A final block with its decoded transactions and receipts. */
export interface FinalBlock {
  readonly hash: Hex;
  readonly block: Block;
  readonly transactions: readonly SignedTransaction[];
  readonly receipts: readonly Receipt[];
}

export interface PositionedLog {
  readonly log: Log;
  readonly blockHash: Hex;
  readonly height: number;
  readonly timestampSeconds: number;
  readonly transactionHash: Hex;
  readonly transactionIndex: number;
  /** Index among all logs of the block. */
  readonly logIndex: number;
}

/** The matching logs, or the reason why the query is too large. */
type LogsResult = { readonly ok: true; readonly logs: readonly PositionedLog[] } | { readonly ok: false; readonly reason: string };

interface FinalBlocksOptions {
  readonly store: StoreView;
  readonly keccak256: Keccak256;
  readonly decodeTransaction: TransactionDecoder;
}

const recentBlocksMax = 64;

/**
 * Reads a block, its receipts or its certificate. Returns undefined only above the head, and for the genesis block's certificate.
 * @throws AppError `LEDGER_STORE_CORRUPT`
 */
export function readFinalEntry(
  store: Pick<StoreView, 'get'>,
  keyOf: (height: number) => Uint8Array,
  height: number,
): Uint8Array | undefined {
  const key = keyOf(height);
  const value = store.get(key);
  if (value !== undefined) return value;
  if (height > storedHeight(store) || (height === 0 && keyOf === certificateKey)) return undefined;
  // The store writes in another thread, so the block may have arrived since the first read.
  const arrived = store.get(key);
  if (arrived === undefined) throw corruptStore(say`Block ${height} is missing.`);
  return arrived;
}

export class FinalBlocks {
  readonly #options: FinalBlocksOptions;
  readonly #recent = new Map<number, FinalBlock>();

  constructor(options: FinalBlocksOptions) {
    this.#options = options;
  }

  remember(final: FinalBlock): void {
    const { height } = final.block.header;
    this.#recent.set(height, final);
    this.#recent.delete(height - recentBlocksMax);
  }

  at(height: number): FinalBlock | undefined {
    const recent = this.#recent.get(height);
    if (recent !== undefined) return recent;
    const { store } = this.#options;
    const blockBytes = readFinalEntry(store, blockKey, height);
    const receiptBytes = readFinalEntry(store, receiptsKey, height);
    if (blockBytes === undefined || receiptBytes === undefined) return undefined;
    const block = decodeBlock(blockBytes);
    const transactions = block.transactions.map((raw) => {
      const decoded = this.#options.decodeTransaction(raw);
      if (!decoded.ok) throw corruptStore(say`Block ${height} holds an unreadable transaction (${decoded.reason}).`);
      return decoded.transaction;
    });
    const hash = blockHash(block.header, this.#options.keccak256);
    return { hash, block, transactions, receipts: decodeReceipts(new Decoder(receiptBytes)) };
  }

  /** Returns a final block with its certificate. Returns undefined for the genesis block, which has no certificate. */
  certifiedAt(height: number): { readonly block: Block; readonly certificate: BlockCertificate } | undefined {
    const block = readFinalEntry(this.#options.store, blockKey, height);
    const certificate = readFinalEntry(this.#options.store, certificateKey, height);
    return block === undefined || certificate === undefined
      ? undefined
      : { block: decodeBlock(block), certificate: decodeCertificate(certificate) };
  }

  /** Returns a final block and its receipts without decoding them. */
  storedAt(height: number): StoredBlock {
    const block = this.#options.store.get(blockKey(height));
    const receipts = this.#options.store.get(receiptsKey(height));
    if (block === undefined || receipts === undefined) throw corruptStore(say`Block ${height} is missing.`);
    return { block, receipts };
  }

  heightOf(hash: Hex): number | undefined {
    const bytes = this.#options.store.get(heightKey(hash));
    return bytes === undefined ? undefined : new Decoder(bytes).count(8);
  }

  /** Returns the height of a transaction's block, and the transaction's index in that block. Undefined if no final block contains it. */
  placeOf(transactionHash: Hex): { readonly height: number; readonly index: number } | undefined {
    const bytes = this.#options.store.get(transactionKey(transactionHash));
    if (bytes === undefined) return undefined;
    const decoder = new Decoder(bytes);
    return { height: decoder.count(8), index: decoder.count(2) };
  }

  /** Returns the matching logs from `fromHeight` to `toHeight`, inclusive. */
  async logs(filter: LogFilter, fromHeight: number, toHeight: number): Promise<LogsResult> {
    const heights = await candidateHeights(this.#options.store, filter, fromHeight, toHeight);
    if (heights === null) return { ok: false, reason: `query covers more than ${logQueryBlocksMax} blocks: narrow the block range` };
    const logs: PositionedLog[] = [];
    let dataBytes = 0;
    for (const height of heights) {
      for (const positioned of this.#logsAt(height, filter)) {
        logs.push(positioned);
        dataBytes += positioned.log.data.length;
      }
      if (logs.length > logResultsMax || dataBytes > logResultBytesMax)
        return {
          ok: false,
          reason: `query returns more than ${logResultsMax} logs or ${logResultBytesMax} bytes: narrow the block range or the topics`,
        };
    }
    return { ok: true, logs };
  }

  /** Returns a block's matching logs. It does not decode the transactions, because recovering their senders is slow. */
  #logsAt(height: number, filter: LogFilter): PositionedLog[] {
    const { store, keccak256 } = this.#options;
    const receiptBytes = readFinalEntry(store, receiptsKey, height);
    if (receiptBytes === undefined) return [];
    const found = numberedLogs(decodeReceipts(new Decoder(receiptBytes))).filter(({ log }) => matchesLog(filter, log));
    if (found.length === 0) return [];
    const blockBytes = store.get(blockKey(height));
    if (blockBytes === undefined) throw corruptStore(say`Block ${height} is missing.`);
    const { header, transactions } = decodeBlock(blockBytes);
    const hash = blockHash(header, keccak256);
    const hashes: Hex[] = [];
    return found.map((numbered) => {
      const index = numbered.transactionIndex;
      hashes[index] ??= this.#hashOf(transactions[index] as Uint8Array, height, index);
      return { ...numbered, blockHash: hash, height, timestampSeconds: header.timestampSeconds, transactionHash: hashes[index] };
    });
  }

  /**
   * Returns a transaction's hash, which is the hash of its canonical encoding. The stored bytes are canonical unless the sender padded a
   * number. So hash the stored bytes, and decode the block only if the index does not know that hash.
   */
  #hashOf(raw: Uint8Array, height: number, index: number): Hex {
    const hash = toHex(this.#options.keccak256(raw));
    return this.placeOf(hash) === undefined ? ((this.at(height) as FinalBlock).transactions[index] as SignedTransaction).hash : hash;
  }
}

export function positionedLogs({ hash, block, transactions, receipts }: FinalBlock): PositionedLog[] {
  return numberedLogs(receipts).map((numbered) => ({
    ...numbered,
    blockHash: hash,
    height: block.header.height,
    timestampSeconds: block.header.timestampSeconds,
    transactionHash: (transactions[numbered.transactionIndex] as SignedTransaction).hash,
  }));
}

export function numberedLogs(receipts: readonly Receipt[]): Pick<PositionedLog, 'log' | 'transactionIndex' | 'logIndex'>[] {
  let logIndex = 0;
  return receipts.flatMap(({ logs }, transactionIndex) => logs.map((log) => ({ log, transactionIndex, logIndex: logIndex++ })));
}
