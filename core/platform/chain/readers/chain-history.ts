/**
 * Reads what a pseudonym (one of a member's accounts) has done on the chain: its requests for data, datasets, offers and purchases.
 * A member who has lost its data folder needs this history to rebuild that folder.
 */

import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { withChainErrors } from '../contracts/contract-events.ts';
import type { ChainIndex } from '../index/chain-index.ts';
import type { StoredEvent } from '../index/final-events.ts';

/** {@link ChainHistory.saltIn} searches at most this many bytes of calldata. A direct call to one of our contracts is far smaller. */
const CALLDATA_BYTES_MAX = 64 * 1024;

export interface RecordedDataset {
  readonly datasetId: Hex;
  /** The recording time that the owner stated, in Unix seconds. */
  readonly recordedAt: number;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
}

export interface PublishedRequest {
  readonly requestId: Hex;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
}

/** Lists a pseudonym's actions in final blocks, oldest first. Every method may throw `CHAIN_UNREACHABLE`. */
export interface ChainHistory {
  records(owner: Hex, afterBlock?: number): Promise<RecordedDataset[]>;
  record(datasetId: Hex): Promise<RecordedDataset | undefined>;
  requests(buyer: Hex): Promise<PublishedRequest[]>;
  bought(buyer: Hex): Promise<bigint[]>;
  /**
   * Searches a transaction's calldata for 32 consecutive bytes for which `fits` returns true. Returns null if there are no such bytes.
   * Callers use this to recover the salt from which a dataset id or request id was derived. The chain has that salt only in the calldata.
   */
  saltIn(transactionHash: Hex, fits: (salt: Hex) => boolean): Promise<Hex | null>;
}

export function createChainHistory(index: ChainIndex): ChainHistory {
  /**
   * Returns the events in which `field` is the account.
   * The filter is needed because the index also lists the events of the account's trading partners under that account.
   */
  const own = async <Name extends StoredEvent['event']>(name: Name, field: string, account: Hex, afterBlock?: number) =>
    (await index.read((tables) => tables.named(name, account, afterBlock))).filter(({ args }) => Reflect.get(args, field) === account);
  // An id can occur in several events, because an unsold offer can be made again.
  const offerIds = (events: readonly { args: { offerId: bigint } }[]) => [...new Set(events.map(({ args }) => args.offerId))];
  const recorded = async (events: readonly Extract<StoredEvent, { event: 'DataRecorded' }>[]) =>
    (await index.withTransactions(events)).map(({ args, block, transactionHash }) => ({
      datasetId: args.datasetId,
      recordedAt: Number(args.recordedAt),
      blockNumber: block.number,
      transactionHash,
    }));

  return {
    records: async (owner, afterBlock) => recorded(await own('DataRecorded', 'owner', owner, afterBlock)),
    record: async (datasetId) => (await recorded(await own('DataRecorded', 'datasetId', datasetId)))[0],
    requests: async (buyer) =>
      (await index.withTransactions(await own('Published', 'buyer', buyer))).map(({ args, block, transactionHash }) => ({
        requestId: args.requestId,
        blockNumber: block.number,
        transactionHash,
      })),
    bought: async (buyer) => offerIds(await own('Bought', 'buyer', buyer)),
    saltIn: withChainErrors(async (transactionHash, fits) => {
      const transaction = await index.provider.getTransaction(transactionHash);
      const calldata = fromHex(transaction?.data.toLowerCase() ?? '0x').subarray(0, CALLDATA_BYTES_MAX);
      // Try every offset. If another contract relayed the call, the salt can be anywhere in the calldata.
      for (let offset = 4; offset + 32 <= calldata.length; offset++) {
        const salt = toHex(calldata.subarray(offset, offset + 32));
        if (fits(salt)) return salt;
      }
      return null;
    }),
  };
}
