/** Implements {@link TradeReader} with ethers: reads a market contract of protocol version 2 over Ethereum JSON-RPC. */

import { Contract, type Result, zeroPadValue } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import { addressOf, allRecords, type ContractAddresses } from '../../sharing/chain.ts';
import type { Network } from '../../sharing/network-file.ts';
import type { TimelineEntry } from '../../sharing/timeline.ts';
import { saleStates, type TradeOffer, type TradeReader, type TradeRequest } from '../../sharing/trade/market.ts';
import { acrossMarkets, type Markets } from '../../sharing/trade/markets.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking, type ContractEvent, finalBlock, finalEvents, hex, newestSeconds, topicOf } from './contract-events.ts';
import type { ChainProvider } from './ethers-provider.ts';
import { timelineEntry } from './timeline-entry.ts';

const integer = (value: unknown): bigint => BigInt(String(value));
const word = (value: bigint): Hex => `0x${value.toString(16).padStart(64, '0')}`;
const zeroAddress = `0x${'0'.repeat(40)}`;

/** Creates a reader of all markets. Each query uses the network's current list of markets. */
export function createEthersMarkets(provider: ChainProvider, held: { readonly network: Network }): Markets {
  const { contracts, chain } = held.network;
  return acrossMarkets(
    () => held.network.markets,
    (tradeMarket) => createEthersTrade(provider, { ...contracts, tradeMarket }, chain.confirmations),
  );
}

/** Creates a reader of one market. `confirmations` comes from the network file. */
export function createEthersTrade(provider: ChainProvider, addresses: ContractAddresses, confirmations: number): TradeReader {
  const market = new Contract(addressOf(addresses, 'tradeMarket'), loadContractArtifact('tradeMarket').abi, provider);
  const dataRecords = allRecords(addresses).map((address) => new Contract(address, loadContractArtifact('dataRecords').abi, provider));
  const topic = (event: string): string => topicOf(market, event);
  const events = (topics: (string | string[] | null)[], contract = market): Promise<ContractEvent[]> =>
    finalEvents(provider, contract, topics, confirmations);
  const finalTag = async () => (confirmations === 0 ? 'latest' : finalBlock(provider, confirmations));
  const read = async (method: string, ...values: readonly unknown[]): Promise<Result> =>
    market.getFunction(method).staticCall(...values, { blockTag: await finalTag() });

  async function request(requestId: Hex): Promise<TradeRequest | null> {
    const held = await read('requestOf', requestId);
    return hex(held.buyer) === zeroAddress ? null : tradeRequest(hex(market.target), requestId, held);
  }

  async function offer(offerId: bigint): Promise<TradeOffer | null> {
    const held = await read('offerOf', offerId);
    const state = saleStates[Number(held.state)];
    if (state === undefined || state === 'none') return null;
    const requestId = hex(held.requestId);
    const asked = await read('requestOf', requestId);
    const ids = { market: hex(market.target), offerId, requestId, datasetId: hex(held.datasetId) };
    return { ...ids, state, owner: hex(held.owner), buyer: hex(asked.buyer), dueAt: integer(held.dueAt) };
  }

  return {
    request: asking(request),
    requestWords: asking(async (requestId) => String((await events([topic('Published'), requestId]))[0]?.args.words ?? '')),
    requestIds: asking(async ({ buyer } = {}) =>
      (await events([topic('Published'), null, buyer === undefined ? null : zeroPadValue(buyer, 32)])).map(({ args }) =>
        hex(args.requestId),
      ),
    ),
    offer: asking(offer),
    offerWords: asking(async (offerId) => {
      const args = (await events([topic('Offered'), word(offerId)])).at(-1)?.args;
      if (args === undefined) throw new TypeError('the market has no such offer');
      return { grantHash: hex(args.grantHash), answer: integer(args.answer), words: String(args.words) };
    }),
    offerIds: asking(async ({ requestId, owner }) => {
      const found = await events([topic('Offered'), null, requestId ?? null, owner === undefined ? null : zeroPadValue(owner, 32)]);
      return [...new Set(found.map(({ args }) => integer(args.offerId)))];
    }),
    soldOffers: asking(async () => {
      const last = new Map((await events([[topic('Bought'), topic('Ended')]])).map(({ args, event }) => [integer(args.offerId), event]));
      const sold: TradeOffer[] = [];
      // Read the offers one at a time. There can be any number of them, so parallel queries could overload the node.
      for (const [offerId, event] of last) {
        const found = event === 'Bought' ? await offer(offerId) : null;
        if (found?.state === 'sold') sold.push(found);
      }
      return sold;
    }),
    usageOf: asking(async (datasetId) => {
      const { running, sold, exclusiveUntil } = await read('useOf', datasetId);
      return { running: Number(running), sold: sold === true, exclusiveUntil: integer(exclusiveUntil) };
    }),
    isProved: asking(async (summary) => (await read('isProved', summary)) as unknown as boolean),
    readingsOf: asking(async (prover, summary) => integer(await read('readingsOf', prover, summary))),
    balanceOf: asking(async (account) => integer(await read('balanceOf', account))),
    blockSeconds: asking(async () => BigInt((await provider.getBlock(await finalTag()))?.timestamp ?? 0)),
    timeSeconds: asking(async () => newestSeconds(provider)),
    timeline: asking(async ({ offerId, requestId, datasetId }): Promise<TimelineEntry[]> => {
      const [records, published, offered] = await Promise.all([
        Promise.all(dataRecords.map((contract) => events([null, datasetId], contract))),
        events([topic('Published'), requestId]),
        events([null, word(offerId)]),
      ]);
      return [
        ...records.flat().map((event) => timelineEntry('dataRecords', event)),
        ...[...published, ...offered].map((event) => timelineEntry('tradeMarket', event)),
      ].sort((left, right) => left.blockNumber - right.blockNumber);
    }),
  };
}

function tradeRequest(
  market: Hex,
  requestId: Hex,
  { buyer, deadline, everyReading, price, exclusiveUntil, requirementHash }: Result,
): TradeRequest {
  return {
    market,
    requestId,
    buyer: hex(buyer),
    deadline: integer(deadline),
    everyReading: everyReading === true,
    price: integer(price),
    exclusiveUntil: integer(exclusiveUntil),
    requirementHash: integer(requirementHash),
  };
}
