/**
 * Defines which contract events the local chain index stores, and decodes them from the logs of final blocks.
 * The index gets these logs through the interface `EventSource`.
 */
import type { Hex } from '../../../base/bytes.ts';
import { once } from '../../../base/once.ts';
import { allRecords, noContract } from '../../rules/chain/chain.ts';
import type { ContractEvents } from '../../rules/chain/contract-types.ts';
import type { TimelineEntry } from '../../rules/chain/timeline.ts';
import type { Confirmations, Network } from '../../rules/network/network-file.ts';
import { abiOf } from '../contracts/contract-artifacts.ts';
import { decodeEvent } from '../contracts/contract-calls.ts';

export interface BlockMark {
  readonly number: number;
  readonly hash: Hex;
  /** The block's time in Unix seconds. */
  readonly seconds: number;
}

export interface Header extends BlockMark {
  /** Optional. With the parent's hash, the index needs one request less to check that its stored blocks are still on the chain. */
  readonly parentHash?: Hex;
}

type IndexedContract = TimelineEntry['contract'];

/** A decoded event with its position on the chain. */
export type StoredEvent = {
  [Contract in IndexedContract]: {
    [Name in keyof ContractEvents[Contract]]: {
      readonly contract: Contract;
      readonly event: Name;
      readonly args: ContractEvents[Contract][Name];
      readonly address: Hex;
      readonly block: BlockMark;
      /** Can be {@link unreadHash}. */
      readonly transactionHash: Hex;
      /** See {@link positionOf}. */
      readonly position: number;
    };
  }[keyof ContractEvents[Contract]];
}[IndexedContract];

/** The parts of a network file that decide what the index holds. */
export type IndexedNetwork = Pick<Network, 'contracts' | 'markets' | 'authorities' | 'agreement'> & {
  readonly chain: Pick<Network['chain'], 'chainId' | 'confirmations'>;
};

export interface FinalLog extends Pick<StoredEvent, 'address' | 'block' | 'transactionHash'> {
  readonly topics: readonly Hex[];
  readonly data: Hex;
  readonly logIndex: number;
}

export interface Batch {
  readonly logs: readonly FinalLog[];
  /** The batch's last block. */
  readonly end: BlockMark;
  /** The hash of the block before the batch, if the source knows it. */
  readonly parentHash?: Hex;
}

export interface EventSource {
  /** Returns the newest final block. */
  head(confirmations: Confirmations): Promise<Header>;
  hashAt(block: number): Promise<Hex | null>;
  /**
   * Returns the logs of the contracts at `addresses` for a limited number of blocks, in order.
   * The blocks start at `from`, and end at `head` at the latest. Blocks up to `skipsUpTo` may be read without their transactions.
   */
  batch(addresses: readonly Hex[], from: number, head: BlockMark, skipsUpTo?: number): Promise<Batch>;
}

/**
 * The placeholder for the block hash and the transaction hash of an event whose block was read without its transactions.
 * Code outside the index never sees it.
 */
export const unreadHash: Hex = '0x';

/** The node lacks a block that it, or another node, has shown before. */
export class NodeBehind extends Error {}

/** These events are not stored, because no lookup needs them. A single dataset can cause thousands of `ReadingsProved` events. */
const skippedEvents = ['ReadingsProved', 'Deployed', 'EIP712DomainChanged'];
/** An upper bound on the logs in one block. A block would need 400 million gas to reach it. */
export const LOGS_IN_BLOCK_MAX = 2 ** 20;

/**
 * Returns a number that orders logs as the chain does.
 * If a market is added later, its events therefore sort correctly among the stored ones.
 */
export function positionOf(block: number, logIndex = 0): number {
  return block * LOGS_IN_BLOCK_MAX + logIndex;
}

export function contractsOf({ contracts, markets }: IndexedNetwork): Map<Hex, IndexedContract> {
  const all = new Map<Hex, IndexedContract>([
    [contracts.entityRegistry, 'entityRegistry'],
    ...allRecords(contracts).map((address) => [address, 'dataRecords'] as const),
    [contracts.sharingMarket, 'sharingMarket'],
    ...markets.map(({ address }) => [address, 'tradeMarket'] as const),
  ]);
  all.delete(noContract);
  return all;
}

export const indexedTopics = once((): Hex[] => {
  const topics = new Set<Hex>();
  for (const contract of ['entityRegistry', 'dataRecords', 'sharingMarket', 'tradeMarket', 'authorities'] as const)
    abiOf(contract).forEachEvent(({ name, topicHash }) => skippedEvents.includes(name) || topics.add(topicHash as Hex));
  return [...topics];
});

/** Decodes the logs of `contracts`, and leaves out all others. */
export function eventsIn(logs: readonly FinalLog[], contracts: ReadonlyMap<Hex, IndexedContract>): StoredEvent[] {
  return logs.flatMap((log) => {
    const { address, transactionHash, block, logIndex } = log;
    const contract = contracts.get(address);
    const decoded = contract && (decodeEvent(contract, log) as object | null);
    const position = positionOf(block.number, logIndex);
    return decoded ? [{ ...decoded, contract, address, transactionHash, block, position } as StoredEvent] : [];
  });
}
