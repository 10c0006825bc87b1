/** What a pseudonym did on chain, from events and calldata: all that a home which was lost can be rebuilt from. */

import { Contract, zeroPadValue } from 'ethers';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import type { Network } from '../../sharing/network-file.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking, type ContractEvent, finalEvents, hex, topicOf } from './contract-events.ts';
import type { ChainProvider } from './ethers-provider.ts';

/** Calldata is looked through for a salt up to here: far beyond what the contracts' own calls take. */
const CALLDATA_BYTES_MAX = 64 * 1024;

/** A requirement that was published. */
export interface Publication {
  readonly requestId: Hex;
  /** Wei that was paid in with it. */
  readonly escrow: bigint;
  readonly blockNumber: number;
}

/** A dataset that was recorded. */
export interface RecordedDataset {
  readonly datasetId: Hex;
  /** Unix seconds as its owner stated them. */
  readonly recordedAt: number;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
}

/** A request of version 2 that was published. */
export interface PublishedRequest {
  readonly requestId: Hex;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
}

/** The history of pseudonyms at the final state of the chain; everything oldest first. Throws AppError `CHAIN_UNREACHABLE`. */
export interface ChainHistory {
  publications(publisher: Hex): Promise<Publication[]>;
  records(owner: Hex): Promise<RecordedDataset[]>;
  offersMade(owner: Hex): Promise<bigint[]>;
  /** Offers whose price the consumer has locked. */
  acceptances(consumer: Hex): Promise<bigint[]>;
  /** Requests of version 2, the offers that were made, and those that were bought. Nothing in a network that has no market for them. */
  requests(buyer: Hex): Promise<PublishedRequest[]>;
  sales(owner: Hex): Promise<bigint[]>;
  bought(buyer: Hex): Promise<bigint[]>;
  /** 32 bytes in the calldata of a transaction for which `fits` holds: a salt is published only there. Null when there are none. */
  saltIn(transactionHash: Hex, fits: (salt: Hex) => boolean): Promise<Hex | null>;
}

/** The history over one provider. */
export function createChainHistory(provider: ChainProvider, { contracts: addresses, markets, chain }: Network): ChainHistory {
  const open = (name: 'sharingMarket' | 'dataRecords') => new Contract(addresses[name], loadContractArtifact(name).abi, provider);
  const [market, dataRecords] = [open('sharingMarket'), open('dataRecords')];
  const trades = markets.map(({ address }) => new Contract(address, loadContractArtifact('tradeMarket').abi, provider));

  const events = (contract: Contract, event: string, indexed: readonly (Hex | null)[]) =>
    finalEvents(provider, contract, [topicOf(contract, event), ...indexed], chain.confirmations);
  const tradeEvents = async (event: string, indexed: readonly (Hex | null)[]) =>
    (await Promise.all(trades.map((trade) => events(trade, event, indexed)))).flat();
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
      (await events(dataRecords, 'DataRecorded', [null, word(owner)])).map(({ args, blockNumber, transactionHash }) => ({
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
      (await tradeEvents('Published', [null, word(buyer)])).map(({ args, blockNumber, transactionHash }) => ({
        requestId: hex(args.requestId),
        blockNumber,
        transactionHash,
      })),
    ),
    sales: asking(async (owner) => offerIds(await tradeEvents('Offered', [null, null, word(owner)]))),
    bought: asking(async (buyer) => offerIds(await tradeEvents('Bought', [null, word(buyer)]))),
    saltIn: asking(async (transactionHash, fits) => {
      const transaction = await provider.getTransaction(transactionHash);
      const calldata = fromHex(transaction?.data.toLowerCase() ?? '0x').subarray(0, CALLDATA_BYTES_MAX);
      // Somebody may have brought a signed record through a contract of theirs: the salt is then deeper inside.
      for (let offset = 4; offset + 32 <= calldata.length; offset++) {
        const salt = toHex(calldata.subarray(offset, offset + 32));
        if (fits(salt)) return salt;
      }
      return null;
    }),
  };
}

/** Each once: an offer that was unsold can be made again. */
function offerIds(events: readonly ContractEvent[]): bigint[] {
  return [...new Set(events.map(({ args }) => BigInt(args.offerId)))];
}
