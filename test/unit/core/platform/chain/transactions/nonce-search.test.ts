/** Tests the search for a nonce on nodes that keep all, some or none of their old state. */
import { type Block, makeError, Transaction, ZeroAddress } from 'ethers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { transactionWithNonce } from '../../../../../../core/platform/chain/transactions/nonce-search.ts';
import { signed } from '../../../../../../core/platform/chain/transactions/transaction-delivery.ts';
import { testWallet } from '../../../../../kit/ledger/ledger-network.ts';

const { privateKey, address } = testWallet(0);
const from = address.toLowerCase() as Hex;
const sent = Array.from({ length: 8 }, (_, nonce) => {
  const fields = { type: 2, chainId: 5n, to: ZeroAddress, nonce, value: 1n };
  const { hash, raw } = signed(fields, privateKey);
  return { ...fields, from, hash, signature: Transaction.from(raw).signature };
});

/** `heights[n]` is the block of the transaction with nonce n. */
function nodeWith(heights: readonly number[], oldestState: number, transactions = sent) {
  const read: unknown[] = [];
  return {
    read,
    async getBlock(height: unknown) {
      read.push(height);
      return { prefetchedTransactions: transactions.filter(({ nonce }) => heights[nonce] === height) } as unknown as Block;
    },
    async getTransactionCount(_: unknown, block?: unknown) {
      if (Number(block) < oldestState) throw makeError('missing trie node', 'UNKNOWN_ERROR');
      return heights.filter((height) => height <= Number(block)).length;
    },
  };
}

test('finds exactly the transaction with the nonce, and reads no block twice', async () => {
  const heights = fc.array(fc.integer({ min: 1, max: 200 }), { maxLength: sent.length });
  await fc.assert(
    fc.property(heights, fc.nat(sent.length - 1), fc.nat(250), async (blocks, nonce, oldestState) => {
      const node = nodeWith(
        blocks.toSorted((left, right) => left - right),
        oldestState,
      );
      expect(await transactionWithNonce(node, { from, nonce, first: 0, last: 200 })).toBe(nonce < blocks.length ? sent[nonce] : null);
      expect(new Set(node.read).size).toBe(node.read.length);
    }),
  );
});

test.each([
  ['an old transaction on a node with old state', 7, 0],
  ['a recent transaction on a node without it', 9_999_995, Number.POSITIVE_INFINITY],
])('reads few of ten million blocks for %s', async (_, height, oldestState) => {
  const node = nodeWith([height], oldestState);
  expect(await transactionWithNonce(node, { from, nonce: 0, first: 0, last: 10_000_000 })).toBe(sent[0]);
  expect(node.read.length).toBeLessThan(12);
});

test('ignores a transaction that the account has not signed', async () => {
  const node = nodeWith(
    [3],
    0,
    sent.map((transaction) => ({ ...transaction, value: 2n })),
  );
  expect(await transactionWithNonce(node, { from, nonce: 0, first: 0, last: 9 })).toBeNull();
});
