/**
 * Simulates, signs and sends transactions over Ethereum JSON-RPC with ethers.
 * The outbox (core/sharing/outbox.ts) decides which transactions to send, and stores each one before it is sent.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type Interface, isError, Transaction, type TransactionReceipt, type TransactionRequest, Wallet } from 'ethers';
import { AppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { type Sentence, say, verbatim } from '../../base/sentence.ts';
import {
  addressOf,
  type ContractAddresses,
  type ContractCall,
  type ContractName,
  type SignedTransaction,
  type TransactionFate,
  type TransactionSender,
} from '../../sharing/chain.ts';
import { chainFailure } from './chain-failure.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import type { ChainProvider } from './ethers-provider.ts';

/** Polling interval for a pending transaction. */
const POLL_MS = 100;
/** We send a transaction again if it is still not in a block after this many polls. */
const POLLS_PER_DELIVERY = 50;
/** We switch to another node after this many polls, because the current node may be cut off from the other nodes. */
const POLLS_PER_NODE = 100;
/** The margin that we add to the gas estimate. The chain's state may change between the simulation and the real execution. */
const GAS_MARGIN_PERCENT = 25n;
/** The highest fee that we pay for one transaction. We do not sign a transaction that could cost more. */
const FEE_WEI_MAX = 10n ** 18n / 4n;

/** The EIP-1474 error code for a request that exceeds a limit of the node. Our validators return it when a quota is used up. */
const LIMIT_EXCEEDED = -32_005;

/** Matches a node's error message for a call that ran and failed. */
const EXECUTION_FAILED = /revert|out of gas|gas required exceeds|invalid opcode|invalid jump|stack (?:over|under)flow/i;

/**
 * Returns the reason for a revert, or undefined if the error is not a revert.
 * ethers also reports a revert when the node is only lagging or overloaded. This function therefore checks the node's own message too.
 */
function revertReason(error: unknown, abis: readonly Interface[]): string | undefined {
  if (!isError(error, 'CALL_EXCEPTION')) return undefined;
  const data = error.data;
  const said = (error.info?.error as { message?: unknown } | undefined)?.message;
  if (!data && typeof said === 'string' && !EXECUTION_FAILED.test(said)) return undefined;
  if (data) {
    for (const abi of abis) {
      const parsed = abi.parseError(data);
      if (parsed) return `${parsed.name}(${parsed.args.map(String).join(', ')})`;
    }
  }
  return error.reason ?? error.shortMessage;
}

/** Implements {@link TransactionSender} with ethers. */
export class EthersTransactionSender implements TransactionSender {
  readonly provider: ChainProvider;
  readonly #addresses: ContractAddresses;
  readonly #confirmations: number;
  readonly #abis: Readonly<Record<ContractName, Interface>>;

  constructor(provider: ChainProvider, addresses: ContractAddresses, confirmations: number) {
    this.provider = provider;
    this.#addresses = addresses;
    this.#confirmations = confirmations;
    this.#abis = {
      authorities: loadContractArtifact('authorities').abi,
      entityRegistry: loadContractArtifact('entityRegistry').abi,
      dataRecords: loadContractArtifact('dataRecords').abi,
      groth16Verifier: loadContractArtifact('groth16Verifier').abi,
      sharingMarket: loadContractArtifact('sharingMarket').abi,
      tradeMarket: loadContractArtifact('tradeMarket').abi,
    };
  }

  async nextNonce(account: Hex): Promise<number> {
    try {
      return await this.provider.getTransactionCount(account, 'pending');
    } catch (error) {
      throw chainFailure(error);
    }
  }

  carries(transaction: SignedTransaction, call: ContractCall): boolean {
    const { to, data, value } = Transaction.from(transaction.raw);
    const asked = this.#encoded(call);
    return to?.toLowerCase() === asked.to && data === asked.data && value === asked.value;
  }

  #encoded({ contract, address, method, arguments: values, value = 0n }: ContractCall) {
    return {
      to: address ?? addressOf(this.#addresses, contract),
      data: this.#abis[contract].encodeFunctionData(method, values),
      value,
    };
  }

  async prepare(call: ContractCall, privateKey: Uint8Array, nonce: number): Promise<SignedTransaction> {
    const wallet = new Wallet(toHex(privateKey));
    const { to, data, value } = this.#encoded(call);
    try {
      const [gas, fees] = await Promise.all([
        this.provider.estimateGas({ from: wallet.address, to, data, value }),
        this.provider.getFeeData(),
      ]);
      const gasLimit = (gas * (100n + GAS_MARGIN_PERCENT)) / 100n;
      const maxFeePerGas = fees.maxFeePerGas ?? fees.gasPrice ?? 0n;
      if (gasLimit * maxFeePerGas > FEE_WEI_MAX) throw feeTooHigh(call.method);
      const transaction = Transaction.from({
        type: 2,
        to,
        data,
        value,
        nonce,
        chainId: (await this.provider.getNetwork()).chainId,
        gasLimit,
        maxFeePerGas,
        maxPriorityFeePerGas: fees.maxPriorityFeePerGas ?? 0n,
      });
      transaction.signature = wallet.signingKey.sign(transaction.unsignedHash);
      return { raw: transaction.serialized as Hex, hash: transaction.hash as Hex, from: wallet.address.toLowerCase() as Hex, nonce };
    } catch (error) {
      const reason = revertReason(error, Object.values(this.#abis));
      if (reason !== undefined) throw rejected(call.method, reason, error);
      if (isError(error, 'INSUFFICIENT_FUNDS')) throw insufficientFunds(wallet.address, verbatim(call.method), error);
      throw chainFailure(error);
    }
  }

  async deliver(transaction: SignedTransaction, signal?: AbortSignal): Promise<TransactionFate> {
    try {
      const receipt = await finalReceipt(this.provider, transaction, this.#confirmations, signal);
      return receipt === null ? { kind: 'replaced' } : await this.#fateOf(receipt, transaction);
    } catch (error) {
      if (isError(error, 'INSUFFICIENT_FUNDS'))
        throw insufficientFunds(transaction.from, say`a transaction that was signed earlier`, error);
      throw chainFailure(error);
    }
  }

  async #fateOf(receipt: TransactionReceipt, transaction: SignedTransaction): Promise<TransactionFate> {
    if (receipt.status === 1) {
      const { blockNumber, gasUsed } = receipt;
      return { kind: 'final', transaction: { hash: transaction.hash, blockNumber, gasUsed } };
    }
    const { to, data, value } = Transaction.from(transaction.raw);
    try {
      await this.provider.call({ from: transaction.from, to, data, value });
      return { kind: 'reverted', reason: 'the state changed before the transaction was added to a block', hash: transaction.hash };
    } catch (error) {
      const reason = revertReason(error, Object.values(this.#abis));
      if (reason === undefined) throw error;
      return { kind: 'reverted', reason, hash: transaction.hash };
    }
  }
}

/**
 * Sends a transaction from a wallet that is connected to a provider. Returns the receipt once the transaction is final.
 * This function does not store the transaction, so nothing resends it after a crash. Use the function only for an operator's actions.
 * @throws AppError `CHAIN_INSUFFICIENT_FUNDS`, `CHAIN_TRANSACTION_REJECTED`, `CHAIN_UNREACHABLE`
 */
export async function sendAndWait(
  provider: ChainProvider,
  wallet: Wallet,
  request: TransactionRequest,
  confirmations: number,
): Promise<TransactionReceipt> {
  try {
    const receipt = await finalReceipt(provider, await signWith(wallet, request), confirmations);
    if (receipt?.status === 1) return receipt;
    const reason = receipt === null ? 'another transaction used its nonce' : 'it was reverted';
    throw new AppError(
      'CHAIN_TRANSACTION_REJECTED',
      {
        what: say`The transaction failed: ${reason}.`,
        consequence: 'It had no effect, but the chain may have charged a fee.',
        remedy: 'Correct the cause given above, then repeat the step.',
      },
      { data: { reason, method: 'the transaction' } },
    );
  } catch (error) {
    if (isError(error, 'INSUFFICIENT_FUNDS')) throw insufficientFunds(wallet.address, say`this transaction`, error);
    throw chainFailure(error);
  }
}

/** Signs a transaction with the wallet's next nonce, and sends nothing. */
export async function signWith(wallet: Wallet, request: TransactionRequest): Promise<SignedTransaction> {
  const raw = (await wallet.signTransaction(await wallet.populateTransaction(request))) as Hex;
  const { hash, nonce } = Transaction.from(raw);
  return { raw, hash: hash as Hex, from: wallet.address.toLowerCase() as Hex, nonce };
}

/**
 * Polls until a transaction is in a block. Use this function after `eth_sendTransaction`, where the node signs the transaction.
 * {@link finalReceipt} explains why polling is needed.
 */
export async function waitUntilIncluded(provider: ChainProvider, hash: string): Promise<void> {
  while ((await provider.getTransactionReceipt(hash)) === null) await delay(POLL_MS);
}

/**
 * Sends a signed transaction, resends it if needed, and returns its receipt once the transaction is final.
 * Returns null if another transaction has used the same nonce.
 * This function polls, because the `wait()` method of ethers waits for the next block. An idle chain may never make that block.
 */
async function finalReceipt(
  provider: ChainProvider,
  transaction: SignedTransaction,
  confirmations: number,
  signal?: AbortSignal,
): Promise<TransactionReceipt | null> {
  for (let poll = 0; ; poll++) {
    signal?.throwIfAborted();
    const receipt = await provider.getTransactionReceipt(transaction.hash);
    if (receipt) {
      if (confirmations === 0 || (await provider.getBlockNumber()) >= receipt.blockNumber + confirmations) return receipt;
    } else if ((await provider.getTransactionCount(transaction.from, 'latest')) > transaction.nonce) {
      // Check again, because the receipt may have appeared between the two queries.
      if (!(await provider.getTransactionReceipt(transaction.hash))) return null;
    } else {
      if (poll > 0 && poll % POLLS_PER_NODE === 0) provider.askAnother();
      if (poll % POLLS_PER_DELIVERY === 0) await broadcast(provider, transaction);
    }
    await delay(POLL_MS, undefined, signal ? { signal } : undefined);
  }
}

async function broadcast(provider: ChainProvider, transaction: SignedTransaction): Promise<void> {
  try {
    await provider.send('eth_sendRawTransaction', [transaction.raw]);
  } catch (error) {
    const answer = (error as { error?: { code?: unknown; message?: unknown } }).error;
    const message = String(answer?.message ?? (error as Error).message);
    if (answer?.code === LIMIT_EXCEEDED) throw limitReached(message, error);
    // Ignore two kinds of error: "the chain already has this transaction" and "the nonce is already used".
    // The next poll finds out whether this transaction or another one used the nonce.
    if (!/already ?known|already imported|nonce too low|oldnonce|known transaction|nonce has already been used/i.test(message)) throw error;
  }
}

function insufficientFunds(account: string, purpose: Sentence, cause: unknown): AppError {
  return new AppError(
    'CHAIN_INSUFFICIENT_FUNDS',
    {
      what: say`The account ${account} does not hold enough coins for ${purpose}.`,
      consequence: 'Nothing was sent.',
      remedy: 'Ask the network operator for coins, then repeat the step.',
    },
    { data: { account }, cause },
  );
}

function limitReached(reason: string, cause: unknown): AppError {
  return new AppError(
    'CHAIN_LIMIT_REACHED',
    {
      what: say`The node accepts no more transactions from this account now: ${reason.replace(/\.$/, '')}.`,
      consequence: 'The chain is unchanged.',
      remedy: 'Wait until your earlier transactions are final, or ask the network operator for coins. Then repeat the step.',
    },
    { data: { reason }, cause },
  );
}

function feeTooHigh(method: string): AppError {
  return new AppError(
    'CHAIN_FEE_TOO_HIGH',
    {
      what: say`The fee that the node demands for ${method} is more than a quarter of a coin.`,
      consequence: 'Nothing was signed and nothing was sent.',
      remedy: 'Wait until the chain is less busy, or use another node.',
    },
    { data: { method } },
  );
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
