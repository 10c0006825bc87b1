/**
 * Simulates, signs and sends transactions over Ethereum JSON-RPC with ethers.
 * The outbox (core/platform/rules/workflows/outbox.ts) decides which transactions to send, and stores each one before it is sent.
 */

import { isError, Transaction, type TransactionReceipt, type TransactionRequest, Wallet } from 'ethers';
import { AppError, afterEffect, isAppError } from '../../../base/app-error.ts';
import { fromHex, type Hex } from '../../../base/bytes.ts';
import { say, sentenceOf, verbatim } from '../../../base/sentence.ts';
import { notifySlowService } from '../../http/connection/slow-services.ts';
import {
  addressOf,
  type ChainCall,
  type ContractAddresses,
  REPLACEMENTS_MAX,
  type Replacing,
  type SignedTransaction,
  type TransactionFate,
  type TransactionSender,
} from '../../rules/chain/chain.ts';
import { AccountKey } from '../../rules/chain/signatures.ts';
import type { Confirmations } from '../../rules/network/network-file.ts';
import { poll } from '../../system/polling.ts';
import { chainFailure } from '../connection/chain-failure.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { abiOf } from '../contracts/contract-artifacts.ts';
import { allowedGas, higherGasLimit } from '../verified/gas-estimates.ts';
import { defaultFeeLimit, feeFields, feeTooHigh, firstBid, gasPrices, most } from './fees.ts';
import { mayBeRecorded, occupiesNonce } from './transaction-broadcast.ts';
import { finalReceipt, insufficientFunds, mayHaveTakenEffect, receiptPace, signed } from './transaction-delivery.ts';

/** The margin that we add to the gas estimate. The chain's state may change between the simulation and the real execution. */
const GAS_MARGIN_PERCENT = 25n;

/** The contracts whose errors a call can end with. One contract may pass on the error of another. */
const revertingContracts = [
  'authorities',
  'entityRegistry',
  'dataRecords',
  'groth16Verifier',
  'sharingMarket',
  'tradeMarket',
  'qualityRecords',
] as const;

/** Matches a node's error message for a call that ran and failed. */
const EXECUTION_FAILED = /revert|out of gas|gas required exceeds|invalid opcode|invalid jump|stack (?:over|under)flow/i;

/**
 * Returns the reason for a revert, or undefined if the error is not a revert.
 * ethers also reports a revert when the node is only lagging or overloaded. This function therefore checks the node's own message too.
 */
function revertReason(error: unknown): string | undefined {
  if (!isError(error, 'CALL_EXCEPTION')) return undefined;
  const data = error.data;
  const message = (error.info?.error as { message?: unknown } | undefined)?.message;
  if (!data && typeof message === 'string' && !EXECUTION_FAILED.test(message)) return undefined;
  return contractError(data ?? '0x') ?? error.reason ?? error.shortMessage;
}

/** Decodes an error of our contracts. Returns undefined for other data, which may also be cut short. */
function contractError(data: string): string | undefined {
  try {
    for (const contract of revertingContracts) {
      const parsed = abiOf(contract).parseError(data);
      if (parsed) return `${parsed.name}(${parsed.args.map(String).join(', ')})`;
    }
  } catch (error) {
    if (!isError(error, 'BUFFER_OVERRUN')) throw error;
  }
  return undefined;
}

export class EthersTransactionSender implements TransactionSender {
  readonly provider: ChainProvider;
  readonly #addresses: ContractAddresses;
  readonly #confirmations: Confirmations;
  readonly #feeLimit: () => Promise<bigint>;
  readonly #unsent = new WeakSet<SignedTransaction>();

  /** @param feeLimit returns the most that one transaction may cost, in wei */
  constructor(
    provider: ChainProvider,
    addresses: ContractAddresses,
    confirmations: Confirmations,
    feeLimit = async () => defaultFeeLimit(),
  ) {
    this.provider = provider;
    this.#addresses = addresses;
    this.#confirmations = confirmations;
    this.#feeLimit = feeLimit;
  }

  async nextNonce(account: Hex, stored: readonly SignedTransaction[] = []): Promise<number> {
    try {
      let nonce = await this.provider.getTransactionCount(account, 'pending');
      if (this.provider.follower === null) return nonce;
      // A provider with a `follower` (a light client) verifies its reads, so its nonce counts only final transactions.
      // Skip the nonces of our stored transactions that are still pending.
      for (const transaction of stored) if (transaction.nonce === nonce && (await occupiesNonce(this.provider, transaction))) nonce++;
      return nonce;
    } catch (error) {
      throw chainFailure(error);
    }
  }

  carries(transaction: SignedTransaction, call: ChainCall): boolean {
    const { to, data, value } = Transaction.from(transaction.raw);
    const expected = this.#encoded(call);
    return to?.toLowerCase() === expected.to && data === expected.data && value === expected.value;
  }

  #encoded(call: ChainCall) {
    if ('to' in call) return { to: call.to.toLowerCase(), data: '0x', value: call.value };
    const { contract, address, method, arguments: values, value = 0n } = call;
    return {
      to: contract === 'qualityRecords' ? address : (address ?? addressOf(this.#addresses, contract)),
      data: abiOf(contract).encodeFunctionData(method, values),
      value,
    };
  }

  async prepare(call: ChainCall, privateKey: Uint8Array, nonce: number, gasMin = 0n): Promise<SignedTransaction> {
    const wallet = new Wallet(new AccountKey(privateKey));
    const { to, data, value } = this.#encoded(call);
    try {
      const [gas, prices, limit, { chainId }] = await Promise.all([
        this.provider.estimateGas({ from: wallet.address, to, data, value }),
        gasPrices(this.provider),
        this.#feeLimit(),
        this.provider.getNetwork(),
      ]);
      const gasLimit = await allowedGas(this.provider, wallet.address, (most(gas, gasMin) * (100n + GAS_MARGIN_PERCENT)) / 100n);
      const needed = gasLimit * (prices.base + prices.tip);
      if (needed > limit) throw feeTooHigh(call.method, needed, limit);
      const fees = feeFields(firstBid(prices, limit / (gasLimit || 1n)), prices.isLegacy);
      const transaction = signed({ to, data, value, nonce, chainId, gasLimit, ...fees }, privateKey);
      this.#unsent.add(transaction);
      return transaction;
    } catch (error) {
      const reason = revertReason(error);
      if (reason !== undefined) throw rejected(call.method, reason, error);
      if (isError(error, 'INSUFFICIENT_FUNDS')) throw insufficientFunds(wallet.address, verbatim(call.method), error);
      throw chainFailure(error);
    }
  }

  async deliver(transaction: SignedTransaction, signal?: AbortSignal, replacing?: Replacing): Promise<TransactionFate> {
    try {
      const receipt = await finalReceipt(this.provider, transaction, {
        confirmations: this.#confirmations,
        isNew: this.#unsent.delete(transaction),
        signal,
        replacing: replacing && { ...replacing, limit: this.#feeLimit },
      });
      return receipt === null ? { kind: 'replaced' } : await this.#fateOf(receipt, transaction);
    } catch (error) {
      if (isError(error, 'INSUFFICIENT_FUNDS'))
        throw insufficientFunds(transaction.from, say`a transaction that was signed earlier`, error, mayBeRecorded);
      const failure = chainFailure(error);
      throw isAppError(failure, 'CHAIN_UNREACHABLE') ? afterEffect(failure, { consequence: mayHaveTakenEffect }) : failure;
    }
  }

  async #fateOf(receipt: TransactionReceipt, transaction: SignedTransaction): Promise<TransactionFate> {
    const hash = receipt.hash as Hex;
    if (receipt.status === 1) {
      const { blockNumber, gasUsed } = receipt;
      return { kind: 'final', transaction: { hash, blockNumber, gasUsed } };
    }
    const gasNeeded = await higherGasLimit(this.provider, transaction);
    if (gasNeeded !== undefined) return { kind: 'reverted', reason: 'out of gas', hash, gasNeeded };
    const { to, data, value } = Transaction.from(transaction.raw);
    try {
      await this.provider.call({ from: transaction.from, to, data, value });
      return { kind: 'reverted', reason: 'the state changed before the transaction was added to a block', hash };
    } catch (error) {
      const reason = revertReason(error);
      if (reason === undefined) throw error;
      return { kind: 'reverted', reason, hash };
    }
  }
}

/**
 * Sends a transaction from a wallet that is connected to a provider. Returns the receipt once the transaction is final.
 * This function does not store the transaction, so nothing resends it after a crash. Use it only for steps that are safe to repeat.
 * @throws AppError `CHAIN_INSUFFICIENT_FUNDS`, `CHAIN_TRANSACTION_REJECTED`, `CHAIN_UNREACHABLE`
 */
export async function sendAndWait(
  provider: ChainProvider,
  wallet: Wallet,
  request: TransactionRequest,
  confirmations: Confirmations,
): Promise<TransactionReceipt> {
  try {
    let next = request;
    for (let attempt = 0; ; attempt++) {
      const transaction = await signWith(wallet, next);
      const receipt = await finalReceipt(provider, transaction, {
        confirmations,
        replacing: { privateKey: fromHex(wallet.privateKey as Hex), store: async () => undefined, limit: async () => defaultFeeLimit() },
        // Warn and keep waiting instead of throwing.
        // After an error the user would repeat the step, and the chain could record both transactions.
        onStuck: ({ sentences }) =>
          notifySlowService(say`${sentenceOf(sentences.what)} The transaction stays pending. Do not send it again.`),
      });
      if (receipt?.status === 1) return receipt;
      if (receipt === null) {
        // Another transaction has used the nonce.
        // With a verifying provider we retry, because its nonce does not count another program's pending transaction.
        if (provider.follower === null || attempt === REPLACEMENTS_MAX) throw transactionFailed('replaced');
        continue;
      }
      const gasLimit = await higherGasLimit(provider, transaction);
      if (gasLimit === undefined || attempt === REPLACEMENTS_MAX) throw transactionFailed('reverted');
      next = { ...request, gasLimit };
    }
  } catch (error) {
    if (isError(error, 'INSUFFICIENT_FUNDS')) throw insufficientFunds(wallet.address, say`this transaction`, error, mayBeRecorded);
    throw chainFailure(error);
  }
}

export function transactionFailed(fate: 'replaced' | 'reverted'): AppError {
  const reason = fate === 'replaced' ? 'another transaction used its nonce' : 'it was reverted';
  return new AppError(
    'CHAIN_TRANSACTION_REJECTED',
    {
      what: say`The transaction failed: ${reason}.`,
      consequence: 'It had no effect, but the chain may have charged a fee.',
      remedy: 'Correct the cause given above, then repeat the step.',
    },
    { data: { reason, method: 'the transaction' } },
  );
}

/** Signs a transaction with the wallet's next nonce, and sends nothing. */
export async function signWith(wallet: Wallet, request: TransactionRequest): Promise<SignedTransaction> {
  const complete = await wallet.populateTransaction(request).catch((error: unknown) => {
    throw isError(error, 'INSUFFICIENT_FUNDS') ? insufficientFunds(wallet.address, say`this transaction`, error) : chainFailure(error);
  });
  const raw = (await wallet.signTransaction(complete)) as Hex;
  const { hash, nonce } = Transaction.from(raw);
  return { raw, hash: hash as Hex, from: wallet.address.toLowerCase() as Hex, nonce };
}

/**
 * Polls until a transaction is in a block. Use this function after `eth_sendTransaction`, where the node signs the transaction.
 * {@link finalReceipt} explains why polling is needed.
 */
export async function waitUntilIncluded(provider: ChainProvider, hash: string): Promise<void> {
  const receipt = async () => (await provider.getTransactionReceipt(hash)) ?? undefined;
  await poll(receipt, { ...receiptPace, awaited: 'the chain to record a transaction' });
}

function rejected(method: string, reason: string, cause: unknown): AppError {
  return new AppError(
    'CHAIN_TRANSACTION_REJECTED',
    {
      what: say`The contract would refuse ${method}: ${reason}.`,
      consequence: 'Nothing was sent; the chain is unchanged.',
      remedy: 'Correct the cause given above, then repeat the step.',
    },
    { data: { reason, method }, cause },
  );
}
