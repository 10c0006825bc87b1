/** Finds the transaction that has used an account's nonce. JSON-RPC has no standard method for that, so this module searches blocks. */

import { isError, type Provider, Transaction, type TransactionResponse } from 'ethers';
import { fallBackTo } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { isRefusal } from '../connection/chain-failure.ts';

interface Search {
  readonly from: Hex;
  readonly nonce: number;
  /** The first and the last block to search. */
  readonly first: number;
  readonly last: number;
  readonly signal?: AbortSignal | undefined;
}

type Blocks = Pick<Provider, 'getBlock' | 'getTransactionCount'>;

/**
 * Returns the transaction, with its signature checked. Returns null if the node shows none, for example because it lacks the block.
 * The transaction is usually recent, so the search steps back from `last` in doubling strides, and then bisects. It reads no block twice.
 */
export async function transactionWithNonce(provider: Blocks, search: Search): Promise<TransactionResponse | null> {
  const { from, nonce, signal } = search;
  let { first, last } = search;
  for (let stride = 1; first <= last; stride *= 2) {
    signal?.throwIfAborted();
    const start = Math.max(last - stride + 1, Math.ceil((first + last) / 2));
    const count = first < last ? await nonceAfter(provider, from, start - 1) : null;
    if (count !== null) {
      if (count > nonce) last = start - 1;
      else first = start;
      continue;
    }
    // The node does not keep old state.
    // Instead, the nonce of the account's next transaction shows whether to search earlier or later blocks.
    const sent = await nextSent(provider, { ...search, first: start, last });
    if (sent === null) return null;
    const found = sent.transactions.find((transaction) => transaction.nonce === nonce);
    if (found !== undefined) return isAuthentic(found) ? found : null;
    if (sent.transactions.some((transaction) => transaction.nonce < nonce)) first = sent.block + 1;
    else last = start - 1;
  }
  return null;
}

/** Returns the account's next nonce after `block`, or null if the node does not keep that state. */
async function nonceAfter(provider: Blocks, account: Hex, block: number): Promise<number | null> {
  return provider.getTransactionCount(account, block).catch(fallBackTo(null, isRefusal));
}

/** Returns the account's transactions in the earliest block that has any. Returns null if the node lacks a block. */
async function nextSent(provider: Blocks, { from, first, last, signal }: Search) {
  for (let block = first; block <= last; block++) {
    signal?.throwIfAborted();
    const found = await provider.getBlock(block, true);
    if (found === null) return null;
    const transactions = found.prefetchedTransactions.filter((transaction) => transaction.from.toLowerCase() === from);
    if (transactions.length > 0) return { block, transactions };
  }
  return { block: last, transactions: [] };
}

/** `Transaction.from` throws unless the fields and the signature give the stated hash and sender. */
function isAuthentic(transaction: TransactionResponse): boolean {
  try {
    return Transaction.from(transaction).isSigned();
  } catch (error) {
    if (isError(error, 'INVALID_ARGUMENT')) return false;
    throw error;
  }
}
