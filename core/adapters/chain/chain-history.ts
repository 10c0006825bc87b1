/** Reads a pseudonym's history from the chain's events and calldata. A member needs this history to rebuild a lost home folder. */

import { Contract, zeroPadValue } from 'ethers';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { allRecords, type ContractName } from '../../sharing/chain.ts';
import type { Network } from '../../sharing/network-file.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking, type ContractEvent, finalEvents, hex, topicOf } from './contract-events.ts';
import type { ChainProvider } from './ethers-provider.ts';

/** {@link ChainHistory.saltIn} searches at most this many bytes of calldata. A direct call to one of our contracts is far smaller. */
const CALLDATA_BYTES_MAX = 64 * 1024;

/** A published requirement of version 1. */
export interface Publication {
  readonly requestId: Hex;
  /** In wei. */
  readonly escrow: bigint;
  readonly blockNumber: number;
}

export interface RecordedDataset {
  readonly datasetId: Hex;
  /** The recording time that the owner stated, in Unix seconds. */
  readonly recordedAt: number;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
}

/** A published request of version 2. */
export interface PublishedRequest {
  readonly requestId: Hex;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
}

/** Lists a pseudonym's actions in final blocks, oldest first. Every method may throw `CHAIN_UNREACHABLE`. */
export interface ChainHistory {
  publications(publisher: Hex): Promise<Publication[]>;
  records(owner: Hex): Promise<RecordedDataset[]>;
  offersMade(owner: Hex): Promise<bigint[]>;
  /** Returns the ids of the version 1 offers that the consumer has accepted. Accepting an offer locks its price. */
  acceptances(consumer: Hex): Promise<bigint[]>;
  /** The next three methods read the markets of version 2. If the network has no such market, these methods return empty lists. */
  requests(buyer: Hex): Promise<PublishedRequest[]>;
  sales(owner: Hex): Promise<bigint[]>;
  bought(buyer: Hex): Promise<bigint[]>;
  /**
   * Searches a transaction's calldata for 32 consecutive bytes for which `fits` returns true. Returns null if there are no such bytes.
   * Callers use this to recover the salt from which a dataset id or request id was derived. The chain has that salt only in the calldata.
   */
  saltIn(transactionHash: Hex, fits: (salt: Hex) => boolean): Promise<Hex | null>;
}

export function createChainHistory(provider: ChainProvider, { contracts: addresses, markets, chain }: Network): ChainHistory {
  const open = (name: ContractName, address: Hex) => new Contract(address, loadContractArtifact(name).abi, provider);
  const market = open('sharingMarket', addresses.sharingMarket);
  const dataRecords = allRecords(addresses).map((address) => open('dataRecords', address));
  const trades = markets.map(({ address }) => open('tradeMarket', address));

  const events = (contract: Contract, event: string, indexed: readonly (Hex | null)[]) =>
    finalEvents(provider, contract, [topicOf(contract, event), ...indexed], chain.confirmations);
  const eventsOfAll = async (contracts: readonly Contract[], event: string, indexed: readonly (Hex | null)[]) =>
    (await Promise.all(contracts.map((contract) => events(contract, event, indexed)))).flat();
  const word = (address: Hex): Hex => zeroPadValue(address, 32) as Hex;

  return {
    publications: asking(async (publisher) =>
      (await events(market, 'RequirementPublished', [null, word(publisher)])).map(({ args, blockNumber }) => ({
        requestId: hex(args.requestId),
        escrow: BigInt(args.escrow),
        blockNumber,
      })),
    ),
    records: asking(async (owner) =>
      (await eventsOfAll(dataRecords, 'DataRecorded', [null, word(owner)])).map(({ args, blockNumber, transactionHash }) => ({
        datasetId: hex(args.datasetId),
        recordedAt: Number(args.recordedAt),
        blockNumber,
        transactionHash,
      })),
    ),
    offersMade: asking(async (owner) =>
      (await events(market, 'OfferMade', [null, null, word(owner)])).map(({ args }) => BigInt(args.offerId)),
    ),
    acceptances: asking(async (consumer) =>
      (await events(market, 'OfferAccepted', [null, null, word(consumer)])).map(({ args }) => BigInt(args.offerId)),
    ),
    requests: asking(async (buyer) =>
      (await eventsOfAll(trades, 'Published', [null, word(buyer)])).map(({ args, blockNumber, transactionHash }) => ({
        requestId: hex(args.requestId),
        blockNumber,
        transactionHash,
      })),
    ),
    sales: asking(async (owner) => offerIds(await eventsOfAll(trades, 'Offered', [null, null, word(owner)]))),
    bought: asking(async (buyer) => offerIds(await eventsOfAll(trades, 'Bought', [null, word(buyer)]))),
    saltIn: asking(async (transactionHash, fits) => {
      const transaction = await provider.getTransaction(transactionHash);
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

/** Returns each offer id only once. An id can occur in several events, because an unsold offer can be made again. */
function offerIds(events: readonly ContractEvent[]): bigint[] {
  return [...new Set(events.map(({ args }) => BigInt(args.offerId)))];
}
