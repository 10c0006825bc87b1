/**
 * The port for sending transactions. Signing and sending are separate, so callers can store a transaction first. The adapter uses plain
 * Ethereum JSON-RPC and works with any EVM chain.
 */
import type { Hex } from '../base/bytes.ts';

/** The deployed contracts. `sharingMarket` is the market of version 1, `tradeMarket` that of version 2. */
export type ContractName = 'entityRegistry' | 'dataRecords' | 'groth16Verifier' | 'sharingMarket' | 'tradeMarket';

/** Networks of version 1 have no `tradeMarket`. */
export type ContractAddresses = Readonly<Record<Exclude<ContractName, 'tradeMarket'>, Hex> & { tradeMarket?: Hex }>;

/** Stands for a contract that a network does not have. */
export const noContract: Hex = `0x${'00'.repeat(20)}`;

export function addressOf(addresses: ContractAddresses, name: ContractName): Hex {
  return addresses[name] ?? noContract;
}

/** A call of a contract's function, by the names of its ABI. */
export interface ContractCall {
  readonly contract: ContractName;
  /** Selects one of several deployments of the contract. Defaults to the newest. */
  readonly address?: Hex;
  readonly method: string;
  readonly arguments: readonly unknown[];
  /** Coins sent along, in wei. */
  readonly value?: bigint;
}

export interface FinalTransaction {
  readonly hash: Hex;
  readonly blockNumber: number;
  readonly gasUsed: bigint;
}

/** A signed transaction, before it is known to be final. */
export interface SignedTransaction {
  readonly raw: Hex;
  readonly hash: Hex;
  readonly from: Hex;
  readonly nonce: number;
}

/** The outcome of a transaction. */
export type TransactionFate =
  | { readonly kind: 'final'; readonly transaction: FinalTransaction }
  | { readonly kind: 'reverted'; readonly reason: string; readonly hash: Hex }
  /** Its nonce was used by another transaction: this one can never be final. */
  | { readonly kind: 'replaced' };

/** The sending side of a chain. */
export interface TransactionSender {
  /** Next nonce of the account, including pending transactions. */
  nextNonce(account: Hex): Promise<number>;
  /**
   * Simulates the call at the latest state and signs it. A call that would revert is an AppError
   * `CHAIN_TRANSACTION_REJECTED` that names the contract's reason; nothing is sent.
   */
  prepare(call: ContractCall, privateKey: Uint8Array, nonce: number): Promise<SignedTransaction>;
  /** Whether the transaction does what the call asks for. */
  carries(transaction: SignedTransaction, call: ContractCall): boolean;
  /** Sends the transaction and waits for its final outcome. Sending it twice is harmless. */
  deliver(transaction: SignedTransaction, signal?: AbortSignal): Promise<TransactionFate>;
}
