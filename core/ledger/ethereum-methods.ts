/**
 * Implements the Ethereum JSON-RPC methods through which clients use a validator's blockchain. Every block is final, so `latest`, `safe`,
 * `finalized` and `pending` are the same block. The validator keeps only the latest state, and refuses requests for older state. `eth_call`
 * and `eth_estimateGas` run with the next block's height and the current time. The last block's time would be unsuitable, because on an
 * idle chain that block may be very old.
 */
import { z } from 'zod';
import { type Hex, toHex } from '../base/bytes.ts';
import type { Clock, Random, Timers } from '../base/ports.ts';
import { BlockWaits } from './block-waits.ts';
import { callContract, estimateGas, proveCall } from './ethereum-calls.ts';
import { blockJson, quantity, receiptJson, transactionJson } from './ethereum-json.ts';
import { heightOfTag, LogQueries, requireHeight } from './ethereum-logs.ts';
import {
  address,
  amount,
  type BlockTag,
  blockTag,
  bytes,
  call,
  hash,
  logQuery,
  method,
  methodWithClient,
  percentiles,
  slot,
} from './ethereum-params.ts';
import { type FinalBlock, positionedLogs } from './final-blocks.ts';
import { RpcError, type RpcMethod, rpcErrorCodes } from './json-rpc.ts';
import type { Ledger } from './ledger.ts';
import { feeHistoryBlocksMax } from './limits.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';
import type { Ordering } from './ordering.ts';

const provedAccounts = z.array(address).max(128);
const unixSeconds = amount.transform(Number).pipe(z.int());

interface EthereumMethodsOptions {
  readonly ledger: Ledger;
  /** Passes the transactions that clients submit on to the consensus, which orders them into blocks. */
  readonly ordering?: Ordering;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly keccak256: Keccak256;
  /** Name and version, for web3_clientVersion. */
  readonly clientVersion: string;
}

export function ethereumMethods(options: EthereumMethodsOptions): ReadonlyMap<string, RpcMethod> {
  const { ledger, clock, random, keccak256 } = options;
  const waits = new BlockWaits(ledger, options.timers);
  return new Map<string, RpcMethod>(
    Object.entries({
      web3_clientVersion: () => options.clientVersion,
      net_version: () => String(ledger.chainId),
      net_listening: () => true,
      eth_chainId: () => quantity(ledger.chainId),
      eth_syncing: () => false,
      eth_accounts: () => [],
      eth_blockNumber: () => quantity(ledger.head().header.height),
      eth_gasPrice: () => '0x0',
      eth_maxPriorityFeePerGas: () => '0x0',
      eth_feeHistory: method([amount, blockTag, percentiles.nullish()], (count, tag, wanted) => {
        const newest = requireHeight(ledger, tag);
        const length = Math.min(Number(count), feeHistoryBlocksMax, newest + 1);
        const zeroRewards = wanted?.map(() => '0x0');
        return {
          oldestBlock: quantity(newest - length + 1),
          baseFeePerGas: new Array<string>(length + 1).fill('0x0'),
          // Gas is free, so no client needs the true ratios. They would cost a read of every block.
          gasUsedRatio: new Array<number>(length).fill(0),
          ...(zeroRewards === undefined ? {} : { reward: new Array<string[]>(length).fill(zeroRewards) }),
        };
      }),
      eth_sendRawTransaction: methodWithClient([bytes], async ({ guest }, raw) => {
        const verdict = await ledger.submit(raw, options.ordering, guest);
        if (verdict.ok) {
          waits.noteSent(verdict.hash);
          return verdict.hash;
        }
        const { quota, reason, membershipFault } = verdict;
        throw new RpcError(quota ? rpcErrorCodes.limit : rpcErrorCodes.server, reason, membershipFault && { membershipFault });
      }),
      ...blockMethods(ledger, waits, keccak256),
      ...stateMethods(ledger),
      ...logMethods(new LogQueries(ledger, clock, random)),
    }),
  );
}

/** Returns the methods that read blocks, transactions and receipts. */
function blockMethods(ledger: Ledger, waits: BlockWaits, keccak256: Keccak256): Record<string, RpcMethod> {
  const blockAt = (height: number | undefined): FinalBlock | undefined => (height === undefined ? undefined : ledger.blocks.at(height));
  const finalTransaction = (transactionHash: Hex): { final: FinalBlock; index: number } | null => {
    const position = ledger.blocks.placeOf(transactionHash);
    const final = blockAt(position?.height);
    return position === undefined || final === undefined ? null : { final, index: position.index };
  };
  const blockOfTag = (tag: BlockTag, withFullTransactions: boolean) => {
    const final = blockAt(heightOfTag(ledger, tag));
    return final === undefined ? null : blockJson(final, withFullTransactions);
  };
  return {
    eth_getBlockByNumber: method([blockTag, z.boolean().default(false)], blockOfTag),
    eth_getBlockByHash: method([hash, z.boolean().default(false)], (blockHash, isFull) => blockOfTag({ blockHash }, isFull)),
    eth_getBlockReceipts: method([blockTag], (tag) => {
      const final = blockAt(heightOfTag(ledger, tag));
      if (final === undefined) return null;
      const logs = positionedLogs(final);
      return final.receipts.map((_, index) => receiptJson(final, index, logs, keccak256));
    }),
    eth_getTransactionByHash: method([hash], (transactionHash) => {
      const position = finalTransaction(transactionHash);
      if (position !== null)
        return transactionJson(position.final.transactions[position.index] as FinalBlock['transactions'][number], position);
      const waiting = ledger.waiting(transactionHash);
      return waiting === undefined ? null : transactionJson(waiting, null);
    }),
    eth_getTransactionReceipt: methodWithClient([hash], ({ guest }, transactionHash) => {
      const read = () => {
        const position = finalTransaction(transactionHash);
        return position === null ? null : receiptJson(position.final, position.index, positionedLogs(position.final), keccak256);
      };
      const block = waits.of(transactionHash);
      if (block === undefined) return read();
      return guest === null ? block.then(read) : guest.waitAside(block).then(() => guest.work(read));
    }),
  };
}

/** Returns the methods that read account state or run read-only calls. */
function stateMethods(ledger: Ledger): Record<string, RpcMethod> {
  const requireLatest = (tag: BlockTag): void => {
    // EIP-1898 gives an unknown hash a code of its own.
    const height = requireHeight(ledger, tag, typeof tag === 'object' ? rpcErrorCodes.notFound : rpcErrorCodes.server);
    const latest = ledger.head().header.height;
    if (height !== latest) {
      throw new RpcError(
        rpcErrorCodes.server,
        `state of block ${height} is not kept: this node answers for the latest block (${latest}) only; use "latest"`,
      );
    }
  };
  return {
    eth_getTransactionCount: method([address, blockTag.default('latest')], (account, tag) => {
      if (tag === 'pending') return quantity(ledger.nextNonce(account));
      requireLatest(tag);
      return quantity(ledger.account(account).nonce);
    }),
    eth_getBalance: method([address, blockTag.default('latest')], (account, tag) => {
      requireLatest(tag);
      return quantity(ledger.account(account).balance);
    }),
    eth_getCode: method([address, blockTag.default('latest')], (account, tag) => {
      requireLatest(tag);
      return toHex(ledger.code(account));
    }),
    eth_getStorageAt: method([address, slot, blockTag.default('latest')], (account, key, tag) => {
      requireLatest(tag);
      return toHex(ledger.storage(account, key));
    }),
    eth_call: methodWithClient([call, blockTag.default('latest')], async (client, fields, tag) => {
      requireLatest(tag);
      return toHex(await callContract(ledger, fields, client));
    }),
    eth_estimateGas: methodWithClient([call, blockTag.default('latest')], async (client, fields, tag) => {
      requireLatest(tag);
      return quantity(await estimateGas(ledger, fields, client));
    }),
    vouchsafe_provenCall: methodWithClient([call.nullable(), provedAccounts, unixSeconds], (client, fields, accounts, seconds) =>
      proveCall(ledger, { fields, accounts, seconds }, client),
    ),
  };
}

function logMethods(logs: LogQueries): Record<string, RpcMethod> {
  return {
    eth_getLogs: methodWithClient([logQuery], (client, query) => logs.all(query, client)),
    eth_newFilter: methodWithClient([logQuery], (client, query) => logs.addFilter(query, client)),
    eth_newBlockFilter: methodWithClient([], (client) => logs.addFilter(null, client)),
    eth_getFilterChanges: methodWithClient([z.string().max(66)], (client, id) => logs.filterChanges(id, client)),
    eth_getFilterLogs: methodWithClient([z.string().max(66)], (client, id) => logs.filterLogs(id, client)),
    eth_uninstallFilter: method([z.string().max(66)], (id) => logs.removeFilter(id)),
    eth_subscribe: methodWithClient([z.enum(['newHeads', 'logs']), logQuery.default({})], ({ session }, kind, query) =>
      logs.subscribe(kind, query, session),
    ),
    eth_unsubscribe: methodWithClient([z.string().max(66)], ({ session }, id) => logs.unsubscribe(id, session)),
  };
}
