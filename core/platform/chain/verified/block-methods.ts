/**
 * Implements the JSON-RPC methods for blocks, logs, receipts and validators on the client's side. Instead of trusting a node's result, each
 * method builds its result from blocks that the `Follower`, our light client, has verified (docs/spec/verified-reads.md, rule R3).
 */
import type { LinkedBlock } from '../../../ledger/chain-verifier.ts';
import { blockJson, headerJson, logJson, quantity, receiptJson, transactionJson } from '../../../ledger/ethereum-json.ts';
import { type BlockTag, blockTag, hash, invalidParams, type LogQuery, logQuery } from '../../../ledger/ethereum-params.ts';
import { type FinalBlock, positionedLogs } from '../../../ledger/final-blocks.ts';
import { finalBlockOf, logsOf, transactionHashOf } from '../../../ledger/linked-block.ts';
import { matchesLog } from '../../../ledger/log-filter.ts';
import type { SignedTransaction, TransactionDecoder } from '../../../ledger/transaction.ts';
import type { Follower } from './follower.ts';
import type { MethodContext, MethodTable } from './method-table.ts';

/**
 * Caches blocks with their transactions' senders, because recovering senders from signatures is slow, and several receipts can be in one
 * block.
 */
const finalBlocks = new WeakMap<LinkedBlock, FinalBlock>();

export function blockMethods({ follower, chainId }: MethodContext): MethodTable {
  let decoder: Promise<TransactionDecoder> | undefined;
  const blockAt = async (tag: unknown) => follower.block(await heightOf(follower, blockTag.parse(tag)));
  const withSenders = async (linked: LinkedBlock): Promise<FinalBlock> => {
    decoder ??= loadDecoder(chainId);
    const [decode, { keccak256 }] = await Promise.all([decoder, follower.verifier()]);
    return finalBlocks.getOrInsertComputed(linked, () => finalBlockOf(linked, decode, keccak256));
  };
  const receiptAt = async (linked: LinkedBlock, index: number) => {
    const final = await withSenders(linked);
    return receiptJson(final, index, positionedLogs(final), (await follower.verifier()).keccak256);
  };

  return {
    eth_chainId: () => quantity(chainId),
    eth_blockNumber: async () => quantity((await follower.head()).height),
    eth_getBlockByNumber: async ([tag, withTransactions]) => {
      const linked = await blockAt(tag);
      if (linked === null) return null;
      if (withTransactions === true) return blockJson(await withSenders(linked), true);
      const { keccak256 } = await follower.verifier();
      return { ...headerJson(linked), transactions: linked.block.transactions.map((raw) => transactionHashOf(raw, keccak256)) };
    },
    eth_getBlockReceipts: async ([tag]) => {
      const linked = await blockAt(tag);
      return linked && Promise.all(linked.receipts.map((_, index) => receiptAt(linked, index)));
    },
    eth_getLogs: ([query]) => allLogs(follower, logQuery.parse(query)),
    eth_getTransactionReceipt: async ([transactionHash]) => {
      const location = await follower.placeOf(hash.parse(transactionHash));
      return location && receiptAt(location.block, location.index);
    },
    eth_getTransactionByHash: async ([transactionHash]) => {
      const location = await follower.locate(hash.parse(transactionHash));
      if (location === null) return null;
      const final = await withSenders(location.block);
      return transactionJson(final.transactions[location.index] as SignedTransaction, { final, index: location.index });
    },
    vouchsafe_validators: async (params) => {
      if (params.length > 0) throw invalidParams('only the current epoch is verified');
      return (await follower.head()).epoch;
    },
  };
}

/** Imports the transaction decoder on first use, because most commands do not need senders. */
async function loadDecoder(chainId: number): Promise<TransactionDecoder> {
  const { ledgerCommon, transactionDecoder } = await import('../../../ledger/transaction.ts');
  const { loadLedgerCrypto } = await import('../../ledger/ledger-crypto.ts');
  return transactionDecoder(ledgerCommon(chainId, await loadLedgerCrypto()));
}

async function heightOf(follower: Follower, tag: BlockTag = 'latest'): Promise<number> {
  if (typeof tag === 'object') throw invalidParams('a verified block is found by its number');
  if (typeof tag === 'bigint') return Number(tag);
  return tag === 'earliest' ? 0 : (await follower.head()).height;
}

/** Reads every block of the range, because nothing else shows that a node has left a log out. */
async function allLogs(follower: Follower, { blockHash, fromBlock, toBlock, address, topics }: LogQuery): Promise<unknown[]> {
  const { keccak256 } = await follower.verifier();
  const filter = { addresses: address ?? [], topics: topics ?? [] };
  const first = Math.max(1, await heightOf(follower, blockHash === undefined ? fromBlock : { blockHash }));
  const last = await follower.limitToHead(await heightOf(follower, toBlock));
  const found: unknown[][] = [];
  for (let from = first; from <= last;) {
    const blocks = await follower.blocks(from, last);
    found.push(blocks.flatMap((linked) => logsOf(linked, keccak256, (log) => matchesLog(filter, log)).map(logJson)));
    from += blocks.length;
  }
  return found.flat();
}
