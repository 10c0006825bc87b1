/**
 * Sends a signed transaction to the blockchain and waits until it is final. If its fee becomes too low, signs a new version with a higher
 * fee. `provider.follower` is the light client that verifies the nodes' blocks, or null if blocks are not verified.
 * Invariant: all versions have the same nonce, so at most one of them takes effect. That need not be the newest version.
 * Invariant: a transaction counts as replaced only if a final block holds a different call with its sender and nonce.
 */

import { computeAddress, Transaction, type TransactionLike, type TransactionReceipt, type TransactionResponse, toQuantity } from 'ethers';
import { AppError, fallBackTo } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { accountInUse, type Replacing, type SignedTransaction } from '../../rules/chain/chain.ts';
import { AccountKey } from '../../rules/chain/signatures.ts';
import type { Confirmations } from '../../rules/network/network-file.ts';
import { poll } from '../../system/polling.ts';
import { isRefusal } from '../connection/chain-failure.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { finalBlock, finalStateTag } from '../readers/finality.ts';
import { bidOf, feeFields, feeTooHigh, firstBid, gasPrices, least, lowestReplacement, most, tipLeft } from './fees.ts';
import { transactionWithNonce } from './nonce-search.ts';
import { broadcast, isRefusedTransaction, type Reach, type Reception } from './transaction-broadcast.ts';

/**
 * How often we ask for a receipt. Our own validators answer the first request when the block is final (ledger/block-waits.ts).
 * Later polls slow down, because hosted nodes count every call.
 */
export const receiptPace = { everyMs: 50, mostMs: 3_200 };
/** We send the transaction at the first attempt, after about 3 seconds, and then about every 10 seconds. */
const isSendingAttempt = (attempt: number): boolean => attempt === 0 || (attempt >= 6 && attempt % 3 === 0);
/** On a verified chain, a new transaction's first attempts skip the nonce, because its receipt nearly always ends the wait. */
const RECEIPT_ONLY_ATTEMPTS = 5;
/** From this attempt on, each sending goes to the next node, because the current one may be cut off from the other nodes. */
const NEXT_NODE_ATTEMPT = 9;
/** Until this attempt, we wait for the end of another program's transaction that has our nonce. */
const RIVAL_ATTEMPT_MAX = 12;
/**
 * A node may report the nonce as used before it has the receipt, so we request the receipt this many times before we search the node's
 * blocks.
 */
const MISSES_MAX = 5;
/** After a refusal, we watch the nonce for about the time that a block takes. */
const REFUSED_MS = 1_000;

interface Delivery {
  readonly confirmations: Confirmations;
  /** Whether the transaction was just signed, and has never been sent. */
  readonly isNew?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Without this field, the fee is never raised. */
  readonly replacing?: (Replacing & { limit(): Promise<bigint> }) | undefined;
  /** Called if the fee is too low and cannot be raised, or if the outcome is unknown. By default, the error is thrown. */
  onStuck?(error: AppError): void;
}

export function signed(fields: TransactionLike<string>, privateKey: Uint8Array | string): SignedTransaction {
  const transaction = Transaction.from(fields);
  const key = new AccountKey(privateKey);
  transaction.signature = key.sign(transaction.unsignedHash);
  const { serialized, hash, nonce } = transaction;
  return { raw: serialized as Hex, hash: hash as Hex, from: computeAddress(key).toLowerCase() as Hex, nonce };
}

/**
 * Returns the receipt of the version that became final, or null if another transaction has used the nonce.
 * This function polls, because the `wait()` method of ethers waits for the next block. An idle chain may never make that block.
 * @throws AppError `CHAIN_OUTCOME_UNKNOWN` if the nonce is used, but the node shows neither our receipt nor another transaction
 */
export async function finalReceipt(
  provider: ChainProvider,
  first: SignedTransaction,
  delivery: Delivery,
): Promise<TransactionReceipt | null> {
  const { confirmations, signal } = delivery;
  const { from, nonce } = first;
  let transaction = first;
  let attempts = 0;
  let misses = 0;
  let minedIn = 0;
  const isFinal = async (block: number) => confirmations === 0 || (await finalBlock(provider, confirmations)) >= block;
  const attempt = async (): Promise<TransactionReceipt | null | undefined> => {
    if (minedIn > 0 && !(await isFinal(minedIn))) return undefined;
    const skipsNonce = delivery.isNew && provider.follower !== null && attempts < RECEIPT_ONLY_ATTEMPTS;
    const early = skipsNonce && attempts > 0 ? await provider.getTransactionReceipt(transaction.hash) : null;
    if (early !== null && (await isFinal(early.blockNumber))) return early;
    if (skipsNonce || (await provider.getTransactionCount(from, 'latest')) <= nonce) {
      misses = 0;
      minedIn = 0;
      if (isSendingAttempt(attempts)) transaction = await send(provider, transaction, attempts, delivery);
      attempts++;
      return undefined;
    }
    if (misses === 1) await provider.follower?.locate(transaction.hash);
    for (const hash of [transaction.hash, ...(transaction.earlier ?? [])]) {
      const receipt = await provider.getTransactionReceipt(hash);
      if (receipt === null) continue;
      minedIn = receipt.blockNumber;
      return (await isFinal(minedIn)) ? receipt : undefined;
    }
    if (++misses < MISSES_MAX) return undefined;
    if ((await provider.getTransactionCount(from, await finalStateTag(provider, confirmations))) <= nonce) return undefined;
    for (let nodesTried = 0; nodesTried < provider.nodeCount; nodesTried++) {
      const outcome = await outcomeInBlocks(provider, transaction, signal);
      if (outcome !== null) {
        minedIn = outcome.block;
        return (await isFinal(minedIn)) ? outcome.receipt : undefined;
      }
      provider.askAnother();
    }
    if (delivery.onStuck === undefined) throw outcomeUnknown(transaction.hash);
    delivery.onStuck(outcomeUnknown(transaction.hash));
    misses = 0;
    return undefined;
  };
  return poll(attempt, { ...receiptPace, signal, awaited: 'the chain to record a transaction' });
}

/**
 * Searches for the block that has used the nonce. In the result, `receipt` is null if a different call has used it.
 * Returns null if the node shows neither our receipt nor another call.
 */
async function outcomeInBlocks(provider: ChainProvider, { from, nonce, raw }: SignedTransaction, signal: AbortSignal | undefined) {
  // Skip a lagging node, because the search would run all the way down to its first block.
  if ((await provider.getTransactionCount(from, 'latest')) <= nonce) return null;
  const recorded = await transactionWithNonce(provider, {
    from,
    nonce,
    first: provider.firstBlock,
    last: await provider.getBlockNumber(),
    signal,
  });
  if (recorded === null || recorded.blockNumber === null) return null;
  const { hash, blockNumber: block } = recorded;
  if (!isSameCall(recorded, Transaction.from(raw))) return { block, receipt: null };
  const receipt = (await provider.getTransactionReceipt(hash)) ?? (await receiptInBlock(provider, hash, block));
  return receipt && { block, receipt };
}

/**
 * Compares two transactions by content. Comparing hashes is not enough, because a program whose data was restored from a backup does not
 * know the hashes of the versions that it signed after that backup.
 */
function isSameCall(recorded: TransactionResponse, own: Transaction): boolean {
  return recorded.to === own.to && recorded.data === own.data && recorded.value === own.value;
}

/** Looks for a receipt among all receipts of a block. This can still work on a node that has dropped its index of old transactions. */
async function receiptInBlock(provider: ChainProvider, hash: string, block: number): Promise<TransactionReceipt | null> {
  const receipts: unknown = await provider.send('eth_getBlockReceipts', [toQuantity(block)]).catch(fallBackTo(null, isRefusal));
  const found = Array.isArray(receipts) ? receipts.find((receipt) => receipt?.transactionHash === hash) : undefined;
  return found === undefined ? null : provider._wrapTransactionReceipt(found, await provider.getNetwork());
}

/** Sends the transaction, or a replacement with a higher fee. Returns the newest version. */
async function send(
  provider: ChainProvider,
  transaction: SignedTransaction,
  attempt: number,
  delivery: Delivery,
): Promise<SignedTransaction> {
  if (attempt >= NEXT_NODE_ATTEMPT) provider.askAnother();
  // The transaction may be final already, in a block that the current node hides.
  if (attempt > 0) await provider.follower?.compare();
  const reception = await broadcast(provider, transaction, reachAt(attempt)).catch(async (error: unknown): Promise<Reception> => {
    if (await isRecordedDespite(error, provider, transaction)) return { kind: 'taken' };
    throw error;
  });
  if (reception.kind === 'rival' && attempt >= RIVAL_ATTEMPT_MAX) throw accountInUse(transaction.from);
  // Do not raise the fee against a "rival", which is another program's transaction with our nonce, because that would cancel it.
  if (reception.kind === 'rival' || (reception.kind === 'taken' && attempt === 0)) return transaction;
  const next = await replacement(provider, transaction, reception, delivery);
  if (next === undefined) return transaction;
  await delivery.replacing?.store(next);
  await broadcast(provider, next);
  return next;
}

/**
 * Returns whether the nonce gets used although the transaction was refused.
 * On a verified chain we do not trust a refusal, because the node may still have forwarded the transaction.
 */
async function isRecordedDespite(error: unknown, provider: ChainProvider, { from, nonce }: SignedTransaction): Promise<boolean> {
  if (provider.follower === null || !isRefusedTransaction(error)) return false;
  const isUsed = async () => (await provider.getTransactionCount(from, 'latest')) > nonce || undefined;
  return (await poll(isUsed, { ...receiptPace, forMs: REFUSED_MS })) ?? false;
}

function reachAt(attempt: number): Reach {
  if (attempt === 0) return 'current';
  return attempt < NEXT_NODE_ATTEMPT ? 'any' : 'majority';
}

/** Signs a version with a higher fee. Returns undefined if the fee is high enough, or if we wait with the present fee. */
async function replacement(
  provider: ChainProvider,
  transaction: SignedTransaction,
  reception: Reception,
  { replacing, onStuck }: Delivery,
): Promise<SignedTransaction | undefined> {
  const isRefused = reception.kind === 'underpriced';
  if (replacing === undefined) {
    if (isRefused) throw reception.error;
    return undefined;
  }
  const prices = await gasPrices(provider);
  const old = Transaction.from(transaction.raw);
  const left = tipLeft(bidOf(old), prices);
  // The recommended tip changes with every block, so half of it is enough unless the node refuses the transaction.
  if (left >= (isRefused ? prices.tip : prices.tip / 2n)) {
    if (isRefused) throw reception.error;
    return undefined;
  }
  const { to, data, value, nonce, chainId, gasLimit } = old;
  const isLegacy = old.type === 0;
  const lowest = lowestReplacement(bidOf(old), prices, isLegacy);
  const [limit, balance] = await Promise.all([replacing.limit(), provider.getBalance(transaction.from)]);
  const capMax = least(limit, balance - value) / gasLimit;
  if (lowest.cap <= capMax) {
    const bid = { cap: most(lowest.cap, firstBid(prices, capMax).cap), tip: lowest.tip };
    const next = signed({ to, data, value, nonce, chainId, gasLimit, ...feeFields(bid, isLegacy) }, replacing.privateKey);
    return { ...next, earlier: [transaction.hash, ...(transaction.earlier ?? [])] };
  }
  if (left >= 0n && !isRefused) return undefined;
  const needed = lowest.cap * gasLimit;
  const error = needed > limit ? feeTooHigh(null, needed, limit) : insufficientForRaise(transaction.from);
  if (onStuck === undefined) throw error;
  onStuck(error);
  return undefined;
}

export const mayHaveTakenEffect = say`The transaction may have taken effect. Vouchsafe keeps it as pending, and does not send a second transaction for the same step.`;

function outcomeUnknown(hash: Hex): AppError {
  return new AppError(
    'CHAIN_OUTCOME_UNKNOWN',
    {
      what: say`The chain node does not say what became of the transaction ${hash}.`,
      consequence: mayHaveTakenEffect,
      remedy: 'Repeat the step later. If this continues, ask the network operator for a chain node that keeps all blocks and receipts.',
    },
    { data: { hash } },
  );
}

export function insufficientFunds(account: string, purpose: Sentence, cause: unknown, consequence = say`Nothing was sent.`): AppError {
  return new AppError(
    'CHAIN_INSUFFICIENT_FUNDS',
    {
      what: say`The account ${account} does not hold enough coins for ${purpose}.`,
      consequence,
      remedy: 'Ask the network operator for coins, then repeat the step.',
    },
    { data: { account }, cause },
  );
}

function insufficientForRaise(account: Hex): AppError {
  return new AppError(
    'CHAIN_INSUFFICIENT_FUNDS',
    {
      what: say`Fees have risen, and the account ${account} does not hold enough coins for the higher fee.`,
      consequence:
        'The transaction was already signed with a lower fee than the chain now needs. The chain may still record it when fees fall.',
      remedy: 'Ask the network operator for coins, then repeat the step.',
    },
    { data: { account } },
  );
}
