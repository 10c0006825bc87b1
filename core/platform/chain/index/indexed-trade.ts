/**
 * Reads buyers' requests and data owners' offers in the market contracts (version 2) from the local index of the chain's events.
 * Only balances and the state of proofs are read from the contracts, because the index does not hold them.
 * `words` is a request's or offer's published JSON description, `answer` is the hash of the offered columns, and a `summary` is the hash
 * that identifies a proved set of readings.
 */
import type { Hex } from '../../../base/bytes.ts';
import { noContract } from '../../rules/chain/chain.ts';
import type { IndexedOffer, IndexedRequest } from '../../rules/chain/chain-index.ts';
import type { TradeOffer, TradeReader, TradeRequest } from '../../rules/market/market.ts';
import { jointUse, type Markets } from '../../rules/market/markets.ts';
import { contractReader } from '../contracts/contract-calls.ts';
import { withChainErrors } from '../contracts/contract-events.ts';
import { finalStateTag } from '../readers/finality.ts';
import type { ChainIndex } from './chain-index.ts';
import { unusedDataset } from './event-effects.ts';
import { timelineEntry } from './timeline-entry.ts';

/** Creates a reader of all markets. Each query uses the network's current list of markets. */
export function indexedMarkets(index: ChainIndex): Markets {
  const markets = () => index.network.markets;
  return {
    ...indexedTrade(index, () => markets().map(({ address }) => address)),
    markets,
    at: (address) => indexedTrade(index, () => [address]),
  };
}

function indexedTrade(index: ChainIndex, markets: () => Hex[]): TradeReader {
  const { provider } = index;
  const stateTag = () => finalStateTag(provider, index.network.chain.confirmations);
  const contract = (address = markets().at(-1) ?? noContract) => contractReader(provider, 'tradeMarket', address);
  const records = (address: Hex) => contractReader(provider, 'qualityRecords', address);
  const ifInMarkets = <Item extends { readonly market: Hex }>(item: Item | undefined) =>
    item && markets().includes(item.market) ? item : null;
  const request = (requestId: Hex) => index.read((tables) => ifInMarkets(tables.request(requestId)));
  const offer = (offerId: bigint) => index.read((tables) => ifInMarkets(tables.offer(offerId)));
  const balanceAt = withChainErrors(async (market: Hex, account: Hex) => contract(market)('balanceOf', [account], await stateTag()));

  return {
    request: (requestId) => request(requestId).then((found) => found && tradeRequest(found)),
    requestDescription: async (requestId) => (await request(requestId))?.words ?? '',
    offer: (offerId) => offer(offerId).then((found) => found && tradeOffer(found)),
    async publishedOffer(offerId) {
      const found = await offer(offerId);
      if (found === null) throw new TypeError('the market has no such offer');
      return { grantHash: found.grantHash, answer: found.answer, words: found.words };
    },
    async offerIds({ requestId, owner, datasetId }) {
      const { items } = await index.offers({ requestId, datasetId, owners: owner && [owner], markets: markets() });
      return items.map(({ offerId }) => offerId).reverse();
    },
    async soldOffers() {
      const { items } = await index.offers({ states: ['sold'], markets: markets() });
      return items
        .map(tradeOffer)
        .reverse()
        .sort((left, right) => Number(left.dueAt - right.dueAt));
    },
    usageOf: (datasetId) =>
      index.read((tables) => jointUse(markets().map((market) => tables.item('use', datasetId, market) ?? unusedDataset))),
    isProved: withChainErrors(async (summary) => contract()('isProved', [summary], await stateTag())),
    readingsOf: withChainErrors(async (prover, summary) => contract()('readingsOf', [prover, summary], await stateTag())),
    // The index does not store the events `TestProved`, because a large column causes thousands.
    isTestProved: withChainErrors(async (address, subject) => records(address)('isProved', [subject], await stateTag())),
    testStateOf: withChainErrors(async (address, prover, subject) => records(address)('stateOf', [prover, subject], await stateTag())),
    async balanceOf(account) {
      const balances = markets().map((market) => index.remembered(account, `balance ${market}`, () => balanceAt(market, account)));
      return (await Promise.all(balances)).reduce((sum, wei) => sum + wei, 0n);
    },
    blockSeconds: () => index.read((_, cursor) => BigInt(cursor.seconds)),
    timeSeconds: () => index.timeSeconds(),
    async timeline({ offerId, requestId, datasetId }) {
      const events = await index.read((tables) => tables.timeline('tradeMarket', { offerId, requestId, datasetId }));
      return (await index.withTransactions(events)).map(timelineEntry);
    },
  };
}

function tradeRequest({
  market,
  requestId,
  buyer,
  deadline,
  everyReading,
  price,
  exclusiveUntil,
  requirementHash,
}: IndexedRequest): TradeRequest {
  return { market, requestId, buyer, deadline, everyReading, price, exclusiveUntil, requirementHash };
}

function tradeOffer({ market, offerId, requestId, datasetId, state, owner, buyer, dueAt }: IndexedOffer): TradeOffer {
  return { market, offerId, requestId, datasetId, state, owner, buyer, dueAt };
}
