/**
 * The interface through which the ledger uses the EVM. A block's state changes are first kept in memory.
 * After the ledger has saved the changes to disk, `adopt` makes them part of the committed state.
 * Execution must be deterministic. The result may depend only on the state, the block context and the transactions.
 */
import type { Hex } from '../base/bytes.ts';
import type { GenesisAccount } from './genesis.ts';
import type { StoreWrite } from './ledger-store.ts';
import type { Log } from './receipt.ts';
import type { AccessListEntry, SignedTransaction } from './transaction.ts';

/** The block properties that a transaction can read. Base fee, difficulty, coinbase and randomness are zero. */
export interface BlockContext {
  readonly height: number;
  readonly timestampSeconds: number;
  /** Returns the hash of an earlier block, for BLOCKHASH. */
  blockHash(height: number): Hex | undefined;
}

/** A transaction's result, or the reason why the transaction cannot be included in this block. */
export type TransactionOutcome =
  | {
      readonly kind: 'executed';
      readonly succeeded: boolean;
      readonly gasUsed: bigint;
      readonly logs: readonly Log[];
      readonly contractAddress: Hex | null;
    }
  | { readonly kind: 'invalid'; readonly reason: string };

/** The state changes of an executed block. The changes are not yet part of the committed state. */
export interface StateChange {
  readonly stateRoot: Hex;
  /** The updates to the store. They must be written in the same batch as the block. */
  readonly writes: readonly StoreWrite[];
}

/** A block being executed. The ledger ensures that no other block or call runs at the same time. */
export interface BlockExecution {
  run(transaction: SignedTransaction): Promise<TransactionOutcome>;
  /** Ends the execution. */
  seal(): StateChange;
}

export interface CallRequest {
  readonly from: Hex;
  readonly to: Hex | null;
  readonly value: bigint;
  readonly data: Uint8Array;
  readonly gasLimit: bigint;
  readonly accessList: readonly AccessListEntry[];
}

/** A call's result. `gasUsed` includes the intrinsic gas and ignores refunds. */
export type CallOutcome =
  | { readonly kind: 'returned'; readonly data: Uint8Array; readonly gasUsed: bigint }
  | { readonly kind: 'reverted'; readonly data: Uint8Array; readonly gasUsed: bigint }
  | { readonly kind: 'failed'; readonly reason: string };

export interface AccountState {
  readonly nonce: number;
  readonly balance: bigint;
}

/** Reads a state in its stored encoding. Undefined means that the account does not exist, or that the slot is zero. */
export interface StateSource {
  account(address: Uint8Array): Uint8Array | undefined;
  slot(address: Uint8Array, slot: Uint8Array): Uint8Array | undefined;
  code(hash: Uint8Array): Uint8Array | undefined;
}

export interface Evm {
  /** Builds the genesis state. The committed state must be empty. */
  genesis(accounts: readonly GenesisAccount[]): StateChange;
  begin(context: BlockContext): BlockExecution;
  /** Commits the result of `seal`. The caller must first make `change.writes` durable. */
  adopt(change: StateChange): void;
  /**
   * Runs a read-only call.
   * If `source` is given, the call reads its state only from `source`, and not from the committed state or its caches.
   */
  call(request: CallRequest, context: BlockContext, source?: StateSource): Promise<CallOutcome>;
  account(address: Hex): AccountState;
  code(address: Hex): Uint8Array;
  /** Returns the 32 bytes of a storage slot. */
  storage(address: Hex, slot: Uint8Array): Uint8Array;
}
