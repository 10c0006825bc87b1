/**
 * The interface between the ledger and the consensus. The consensus picks the next block. The ledger builds, executes and stores blocks.
 * The ledger's last final block is called the *head*.
 * Executing a block does not change the stored state, so the ledger may execute several proposals for the same height.
 */
import type { Hex } from '../base/bytes.ts';
import type { Clock } from '../base/ports.ts';
import type { Sentence } from '../base/sentence.ts';
import type { Block, BlockCertificate, BlockHeader } from './block.ts';
import type { AccountState, StateChange } from './evm.ts';
import type { FinalBlock } from './final-blocks.ts';
import type { Misbehaviour } from './misbehaviour.ts';
import type { LedgerEpoch } from './system-transactions.ts';

/** A valid block that was executed on top of the current head and is ready to be committed. */
export interface ExecutedBlock extends FinalBlock {
  readonly change: StateChange;
}

/** The result of verifying a proposal. */
export type BlockVerdict = { readonly ok: true; readonly executed: ExecutedBlock } | { readonly ok: false; readonly reason: string };

/**
 * The result of submitting a transaction.
 * In a refusal, `quota` is true if the transaction is valid but exceeds its account's quota or the mempool's capacity.
 */
export type SubmitVerdict =
  | { readonly ok: true; readonly hash: Hex }
  | { readonly ok: false; readonly reason: string; readonly quota: boolean; readonly membershipFault?: Sentence };

/**
 * Receives a newly submitted transaction.
 * Several validators may share one ledger, so `via` identifies the consensus instance of the validator to which the client sent it.
 */
export type SubmitListener = (raw: Uint8Array, via?: Ordering) => void;

/** The view in which a block is proposed. The ledger supplies the height and the epoch. */
export interface ProposalSlot {
  readonly view: number;
}

/** The ledger operations that the consensus uses. Each method that takes a listener returns a function that unsubscribes. */
export interface OrderedLedger {
  readonly genesisHash: Hex;
  /** The clock that gives blocks their time. */
  readonly clock: Clock;
  head(): { readonly header: BlockHeader; readonly hash: Hex };
  /** The epoch of the next block. An epoch is a run of blocks with the same validators. */
  readonly epoch: LedgerEpoch;
  /** Returns the epoch with this number, or undefined if it has not begun. */
  epochAt(number: number): LedgerEpoch | undefined;
  hasExecutable(): boolean;
  /** Returns how long the oldest executable transaction has waited, or 0. */
  waitingMs(): number;
  /** Calls `listener` whenever the result of {@link hasExecutable} may have changed. */
  onExecutable(listener: () => void): () => void;
  /** Calls `listener` once for each final block, whichever validator has committed it. */
  onBlock(listener: () => void): () => void;
  /** Builds and executes the next block from the mempool. The block may be empty. */
  propose(slot: ProposalSlot): Promise<ExecutedBlock>;
  /**
   * Executes a proposed block on top of the head, and compares the resulting roots with the block's header.
   * `checkClock` refuses a block whose timestamp is too far from the clock. Turn it off if the block is proposed again or is already final.
   * If another ledger in this process has executed the block, pass its result as `known` to skip the execution.
   */
  verify(block: Block, options: { checkClock: boolean; known?: ExecutedBlock | undefined }): Promise<BlockVerdict>;
  /**
   * Commits an executed block with its certificate, the validators' votes that made it final.
   * Clients see the block only after it is durable. Committing the same block again has no effect.
   */
  commit(executed: ExecutedBlock, certificate: BlockCertificate): Promise<void>;
  isFinal(height: number, hash: Hex): boolean;
  /** Returns a final block with its certificate. Returns undefined for the genesis block, which has no certificate. */
  certifiedAt(height: number): { readonly block: Block; readonly certificate: BlockCertificate } | undefined;
  /** Calls `listener` with each transaction that a client submits, once the transaction is durable. */
  onSubmitted(listener: SubmitListener): () => void;
  /** Calls `listener` when `blocksLeftOutMax` final blocks have all skipped the same executable transaction. */
  onLeftOut(listener: () => void): () => void;
  /** Returns the signed bytes of each pending transaction. */
  waitingTransactions(): Iterable<Uint8Array>;
  /** Returns the executable transactions, in the order in which a block should include them. */
  executableTransactions(): Iterable<Uint8Array>;
  readonly chainId: number;
  account(address: Hex): AccountState;
  /** Submits a transaction that this node made itself. The ledger handles it like a transaction from a client. */
  submit(raw: Uint8Array): Promise<SubmitVerdict>;
  /** Returns the call data that records a proof of misbehaviour. Returns null if the proof is invalid or already recorded. */
  recordCall(misbehaviour: Misbehaviour): Uint8Array | null;
  /**
   * Adds a peer's transaction to the mempool. The transaction is not written to disk, because the peer has already stored it.
   * Returns false if the transaction is already known, already final, or refused.
   * Anybody can be an observer, so an observer's transaction must fit its sender's budget.
   */
  take(raw: Uint8Array, from?: 'observer'): boolean;
  /** Returns whether the transaction is in this node's mempool. */
  isWaiting(raw: Uint8Array): boolean;
}

/** A running instance of the consensus protocol, which orders the blocks of one ledger. */
export interface Ordering {
  /**
   * True while the node fetches missing blocks, after its store was damaged or lost. The node must not serve clients during that time.
   */
  readonly isRefilling?: boolean;
  /** Returns a JSON status for operators. */
  status(): object;
  /** Stops after the current block. */
  stop(): Promise<void>;
}
