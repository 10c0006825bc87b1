/**
 * Derives the transaction hashes, log positions and senders of a block that chain-verifier.ts has verified (a `LinkedBlock`).
 * The roots in a block's header do not cover these values, so we compute them instead of trusting the node that sent the block.
 */
import { RLP } from '@ethereumjs/rlp';
import { concatBytes, fromBigEndian, fromHex, type Hex, toHex } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import type { StorableBlock } from './block-writes.ts';
import { type LinkedBlock, VerificationError } from './chain-verifier.ts';
import { type FinalBlock, numberedLogs, type PositionedLog } from './final-blocks.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';
import type { Log } from './receipt.ts';
import type { SignedTransaction, TransactionDecoder } from './transaction.ts';

/**
 * Returns the hash of a transaction in a verified block, without recovering its sender.
 * Anyone can pad the chain id of a typed transaction with zeros. The ledger accepts that, and hashes the unpadded encoding.
 */
export function transactionHashOf(raw: Uint8Array, keccak256: Keccak256, fields?: Uint8Array[]): Hex {
  if (transactionTypeOf(raw) === 0) return toHex(keccak256(raw));
  const [chainId, ...rest] = (fields ?? fieldsOf(raw)) as [Uint8Array, ...Uint8Array[]];
  const unpadded = chainId[0] === 0 ? concatBytes(raw.subarray(0, 1), RLP.encode([fromBigEndian(chainId), ...rest])) : raw;
  return toHex(keccak256(unpadded));
}

/** Returns the wanted logs of a block with their positions. */
export function logsOf({ hash, block, receipts }: LinkedBlock, keccak256: Keccak256, isWanted = (_log: Log) => true): PositionedLog[] {
  const { height, timestampSeconds } = block.header;
  const hashes: Hex[] = [];
  return numberedLogs(receipts)
    .filter(({ log }) => isWanted(log))
    .map(({ log, transactionIndex, logIndex }) => {
      hashes[transactionIndex] ??= transactionHashOf(block.transactions[transactionIndex] as Uint8Array, keccak256);
      return { log, blockHash: hash, height, timestampSeconds, transactionHash: hashes[transactionIndex], transactionIndex, logIndex };
    });
}

/**
 * Completes a verified block with its transactions' senders and the addresses of new contracts.
 * This is slow, because each sender is recovered from a signature.
 * @throws VerificationError
 */
export function finalBlockOf(linked: LinkedBlock, decodeTransaction: TransactionDecoder, keccak256: Keccak256): FinalBlock {
  const { hash, block } = linked;
  const transactions = block.transactions.map((raw) => {
    const verdict = decodeTransaction(raw);
    if (!verdict.ok) throw new VerificationError(say`block ${block.header.height} holds an invalid transaction`);
    return verdict.transaction;
  });
  const receipts = linked.receipts.map((receipt, index) => {
    const { to, sender, nonce } = transactions[index] as SignedTransaction;
    const contractAddress = to === null ? toHex(keccak256(RLP.encode([fromHex(sender), nonce])).slice(12)) : null;
    return { ...receipt, contractAddress };
  });
  return { hash, block, transactions, receipts };
}

/**
 * Completes a verified block with the transaction hashes and contract addresses that the store needs.
 * Senders are slow to recover, so they are recovered only if the block creates a contract.
 * @throws VerificationError
 */
export function storableBlockOf(linked: LinkedBlock, decodeTransaction: TransactionDecoder, keccak256: Keccak256): StorableBlock {
  const transactions: { hash: Hex }[] = [];
  for (const raw of linked.block.transactions) {
    const fields = fieldsOf(raw);
    // The recipient is field 3, 4 or 5 in a transaction of type 0, 1 or 2. A transaction without a recipient creates a contract.
    const createsContract = fields[3 + transactionTypeOf(raw)]?.length !== 20;
    if (createsContract) return finalBlockOf(linked, decodeTransaction, keccak256);
    transactions.push({ hash: transactionHashOf(raw, keccak256, fields) });
  }
  return { ...linked, transactions };
}

function fieldsOf(raw: Uint8Array): Uint8Array[] {
  return RLP.decode(transactionTypeOf(raw) === 0 ? raw : raw.subarray(1)) as Uint8Array[];
}

/** Returns the type of an encoded transaction (EIP-2718). */
function transactionTypeOf(raw: Uint8Array): 0 | 1 | 2 {
  return raw[0] === 1 || raw[0] === 2 ? raw[0] : 0;
}
