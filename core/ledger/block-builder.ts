/**
 * Executes a block's transactions and computes the block's header.
 * Proposers and verifiers both use this module, so they compute identical headers.
 */
import { type Hex, toHex } from '../base/bytes.ts';
import { type BlockHeader, blockHash } from './block.ts';
import type { BlockContext, BlockExecution, Evm } from './evm.ts';
import { type Keccak256, orderedTrieRoot } from './merkle-patricia-trie.ts';
import type { ExecutedBlock } from './ordering.ts';
import { ethereumReceipt, logsBloom, type Receipt, uniteBlooms } from './receipt.ts';
import { checkSystem, type SystemState } from './system-transactions.ts';
import type { SignedTransaction } from './transaction.ts';

interface BlockBase {
  readonly chainId: number;
  readonly parentHash: Hex;
  readonly system: SystemState;
  readonly evm: Evm;
  readonly keccak256: Keccak256;
}

/**
 * The result of adding a transaction. Only an `executed` transaction becomes part of the block.
 * `repeated` means that the transaction reports misbehaviour that an earlier transaction in this block has already reported.
 */
type Addition =
  | { readonly kind: 'executed'; readonly gasUsed: bigint }
  | { readonly kind: 'repeated' }
  | { readonly kind: 'invalid'; readonly reason: string };

export class BlockBuilder {
  readonly #base: BlockBase;
  readonly #context: BlockContext;
  readonly #execution: BlockExecution;
  readonly #transactions: SignedTransaction[] = [];
  readonly #receipts: Receipt[] = [];
  readonly #recorded = new Set<Hex>();
  #gasUsed = 0n;

  constructor(base: BlockBase, context: BlockContext) {
    this.#base = base;
    this.#context = context;
    this.#execution = base.evm.begin(context);
  }

  get gasUsed(): bigint {
    return this.#gasUsed;
  }

  get size(): number {
    return this.#transactions.length;
  }

  async add(transaction: SignedTransaction): Promise<Addition> {
    const verdict = checkSystem(transaction, this.#base.system);
    if (!verdict.ok) return { kind: 'invalid', reason: verdict.reason };
    const { recordId } = verdict;
    if (recordId !== null && this.#recorded.has(recordId)) return { kind: 'repeated' };
    const outcome = await this.#execution.run(transaction);
    if (outcome.kind === 'invalid') return outcome;
    const { succeeded, gasUsed, logs, contractAddress } = outcome;
    if (recordId !== null) this.#recorded.add(recordId);
    this.#gasUsed += gasUsed;
    this.#transactions.push(transaction);
    this.#receipts.push({ type: transaction.type, succeeded, gasUsed, cumulativeGasUsed: this.#gasUsed, logs, contractAddress });
    return { kind: 'executed', gasUsed };
  }

  finish(view: number): ExecutedBlock {
    const change = this.#execution.seal();
    const header = this.#header(view, change.stateRoot);
    return {
      hash: blockHash(header, this.#base.keccak256),
      block: { header, transactions: this.#transactions.map(({ raw }) => raw) },
      transactions: this.#transactions,
      receipts: this.#receipts,
      change,
    };
  }

  #header(view: number, stateRoot: Hex): BlockHeader {
    const { chainId, parentHash, system, keccak256 } = this.#base;
    const blooms = this.#receipts.map((receipt) => logsBloom(receipt.logs, keccak256));
    const rootOf = (items: readonly Uint8Array[]) => toHex(orderedTrieRoot(items, keccak256));
    return {
      chainId,
      height: this.#context.height,
      parentHash,
      epoch: system.epoch.number,
      view,
      timestampSeconds: this.#context.timestampSeconds,
      transactionsRoot: rootOf(this.#transactions.map(({ raw }) => raw)),
      stateRoot,
      receiptsRoot: rootOf(this.#receipts.map((receipt, index) => ethereumReceipt(receipt, blooms[index] as Uint8Array))),
      gasUsed: this.#gasUsed,
      logsBloom: uniteBlooms(blooms),
    };
  }
}
