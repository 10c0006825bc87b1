/**
 * The interface for sending transactions, and the types of contract calls. Signing and sending are separate, so callers can store a signed
 * transaction before they send it. The implementation uses plain Ethereum JSON-RPC, and works with any EVM chain.
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { ContractFunctions } from './contract-types.ts';

/** The contracts that have a default address. Trades use `tradeMarket`. `sharingMarket` is the first market, which is wound up. */
type AddressedContract = 'authorities' | 'entityRegistry' | 'dataRecords' | 'groth16Verifier' | 'sharingMarket' | 'tradeMarket';

/** The names of the deployed contracts. A call to `qualityRecords` always names its address, as the request does. */
export type ContractName = AddressedContract | 'qualityRecords';

export interface ContractAddresses extends Readonly<Record<Exclude<AddressedContract, 'tradeMarket' | 'authorities'>, Hex>> {
  /** Absent in a network of version 1. */
  readonly tradeMarket?: Hex;
  /**
   * The contract through which the companies that run the network act together. A network of version 1 began with a single key service
   * (PKG) instead. It gets this contract only when that service is split into several authorities, one for each company.
   */
  readonly authorities?: Hex;
  /** Splitting the PKG deploys a new `DataRecords` contract. This is the address of the previous one. */
  readonly earlierRecords?: Hex;
}

/** The zero address, used for a contract that the network does not have. */
export const noContract: Hex = `0x${'00'.repeat(20)}`;

export type Registers = Pick<ContractAddresses, 'entityRegistry' | 'dataRecords'>;
export type RecordAddresses = Pick<ContractAddresses, 'dataRecords' | 'earlierRecords'>;

/** Returns the network's original `DataRecords` contract. The version 1 market and the catalogue use it even after the PKG is split. */
export function firstRecords({ dataRecords, earlierRecords }: RecordAddresses): Hex {
  return earlierRecords ?? dataRecords;
}

/** Returns the network's `DataRecords` contracts, oldest first. */
export function allRecords({ dataRecords, earlierRecords }: RecordAddresses): Hex[] {
  return earlierRecords === undefined ? [dataRecords] : [earlierRecords, dataRecords];
}

export function addressOf(addresses: ContractAddresses, name: AddressedContract): Hex {
  return addresses[name] ?? noContract;
}

/** The names of a contract's functions. An overloaded function is named by its signature. */
export type MethodOf<Name extends keyof ContractFunctions> = keyof ContractFunctions[Name] & string;
export type ArgumentsOf<Name extends keyof ContractFunctions, Method extends MethodOf<Name>> = Part<Name, Method, 'arguments'>;
export type ResultOf<Name extends keyof ContractFunctions, Method extends MethodOf<Name>> = Part<Name, Method, 'result'>;
type Part<Name extends keyof ContractFunctions, Method extends MethodOf<Name>, Key extends string> =
  ContractFunctions[Name][Method] extends Record<Key, infer Found> ? Found : never;

/** A function of the contract `Name` with its arguments. `value` is the amount to send with the call, in wei. */
export type MethodCall<Name extends ContractName> = {
  [Method in MethodOf<Name>]: { readonly method: Method; readonly arguments: ArgumentsOf<Name, Method>; readonly value?: bigint };
}[MethodOf<Name>];

/** A call to a contract. `address` chooses among several deployments of the contract, and defaults to the newest one. */
export type ContractCall =
  | { [Name in AddressedContract]: { readonly contract: Name; readonly address?: Hex } & MethodCall<Name> }[AddressedContract]
  | ({ readonly contract: 'qualityRecords'; readonly address: Hex } & MethodCall<'qualityRecords'>);

export interface CoinTransfer {
  readonly method: 'transfer';
  readonly to: Hex;
  readonly value: bigint;
}

/** What a transaction does. */
export type ChainCall = ContractCall | CoinTransfer;

export interface FinalTransaction {
  readonly hash: Hex;
  readonly blockNumber: number;
  readonly gasUsed: bigint;
}

/** A signed transaction that may not be final yet. */
export interface SignedTransaction {
  readonly raw: Hex;
  readonly hash: Hex;
  readonly from: Hex;
  readonly nonce: number;
  /** The hashes of earlier versions with lower fees. The chain may record one of them instead. */
  readonly earlier?: readonly Hex[];
}

/** Lets a sender replace a pending transaction whose fee has become too low. */
export interface Replacing {
  readonly privateKey: Uint8Array;
  /** Stores the new version. The sender sends that version only afterwards. */
  store(transaction: SignedTransaction): Promise<void>;
}

export type TransactionFate =
  | { readonly kind: 'final'; readonly transaction: FinalTransaction }
  /** `gasNeeded` is set if the call is expected to succeed with that much gas. */
  | { readonly kind: 'reverted'; readonly reason: string; readonly hash: Hex; readonly gasNeeded?: bigint }
  /** A final block holds another call with the same sender and nonce, so this transaction can never become final. */
  | { readonly kind: 'replaced' };

/** How often a step is signed again after another program has used its nonce, or after it had too little gas. */
export const REPLACEMENTS_MAX = 3;

export interface TransactionSender {
  /**
   * Returns the account's next nonce, counting pending transactions. @param stored the account's unfinished transactions that this program
   * has stored, sorted by nonce. If the program verifies the chain itself, only these count as pending, and they are sent again.
   */
  nextNonce(account: Hex, stored?: readonly SignedTransaction[]): Promise<number>;
  /**
   * Simulates the call on the latest state, then signs a transaction for the call. Sends nothing.
   * @throws AppError `CHAIN_TRANSACTION_REJECTED` with the contract's reason, if the call would revert
   */
  prepare(call: ChainCall, privateKey: Uint8Array, nonce: number, gasMin?: bigint): Promise<SignedTransaction>;
  /** Returns whether the transaction encodes this call. */
  carries(transaction: SignedTransaction, call: ChainCall): boolean;
  /**
   * Sends the transaction and waits for its final outcome. Sending it twice is harmless.
   * @throws AppError `CHAIN_FEE_TOO_HIGH` if the fee is too low and cannot be raised. The transaction may still become final.
   * @throws AppError `CHAIN_OUTCOME_UNKNOWN` if the node shows no evidence of any outcome. The transaction may be final.
   */
  deliver(transaction: SignedTransaction, signal?: AbortSignal, replacing?: Replacing): Promise<TransactionFate>;
}

export function accountInUse(account: Hex): AppError {
  return new AppError('CHAIN_ACCOUNT_IN_USE', {
    what: say`Another program keeps sending transactions from the account ${account}, which blocks the transactions of this program.`,
    consequence: 'This step has not happened.',
    remedy: 'Use this recovery phrase on one installation at a time, then repeat the step.',
  });
}
