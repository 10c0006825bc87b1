/** Reads the payments of finished trades from the events of a network's markets. */
import { Contract, type Result } from 'ethers';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { noContract } from '../../sharing/chain.ts';
import type { Network } from '../../sharing/network-file.ts';
import type { TradePayment } from '../../sharing/settlement.ts';
import { depositOf, saleStates } from '../../sharing/trade/market.ts';
import { BlockClock } from './block-clock.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking, type ContractEvent, finalEvents, hex, topicOf } from './contract-events.ts';
import type { ChainProvider } from './ethers-provider.ts';

type PaymentInBlock = Omit<TradePayment, 'atSeconds'> & { readonly blockNumber: number };

/** Returns a function that reads all payments made so far. The returned function may throw `CHAIN_UNREACHABLE`. */
export function paymentReader(provider: ChainProvider, { markets, contracts, chain }: Network): () => Promise<TradePayment[]> {
  const clock = new BlockClock(provider);
  const events = async (name: 'tradeMarket' | 'sharingMarket', address: Hex, wanted: readonly string[]) => {
    if (address === noContract) return [];
    const market = new Contract(address, loadContractArtifact(name).abi, provider);
    return finalEvents(provider, market, [wanted.map((event) => topicOf(market, event))], chain.confirmations);
  };
  return asking(async () => {
    const first = await events('sharingMarket', contracts.sharingMarket, ['OfferMade', 'OfferAccepted', 'OfferConfirmed', 'OfferClaimed']);
    const found = [paymentsOfVersion1(first)];
    for (const { address } of markets) found.push(paymentsOf(await events('tradeMarket', address, ['Published', 'Offered', 'Ended'])));
    const payments: TradePayment[] = [];
    for (const { blockNumber, ...payment } of found.flat()) payments.push({ ...payment, atSeconds: await clock.secondsOf(blockNumber) });
    return payments;
  });
}

function paymentsOf(events: readonly ContractEvent[]): PaymentInBlock[] {
  const requestOf = indexOf(events, 'Published', 'requestId');
  const offerOf = indexOf(events, 'Offered', 'offerId');
  return events.flatMap(({ event, args, blockNumber }): PaymentInBlock[] => {
    if (event !== 'Ended') return [];
    const { owner, requestId } = offerOf(args.offerId);
    const { buyer, terms } = requestOf(requestId);
    const state = saleStates[Number(args.state)];
    if (state === 'paid') return [{ kind: 'price', from: hex(buyer), to: hex(owner), wei: terms.price, blockNumber }];
    return state === 'at-fault' ? [{ kind: 'deposit', from: hex(owner), to: hex(buyer), wei: depositOf(terms), blockNumber }] : [];
  });
}

function paymentsOfVersion1(events: readonly ContractEvent[]): PaymentInBlock[] {
  const offerOf = indexOf(events, 'OfferMade', 'offerId');
  const acceptanceOf = indexOf(events, 'OfferAccepted', 'offerId');
  return events
    .filter(({ event }) => event === 'OfferConfirmed' || event === 'OfferClaimed')
    .map(({ args: { offerId, price }, blockNumber }) => ({
      kind: 'price',
      from: hex(acceptanceOf(offerId).consumer),
      to: hex(offerOf(offerId).owner),
      wei: price,
      blockNumber,
    }));
}

/** Returns a lookup function for the events called `name`. The function finds an event by the value of its argument `field`. */
function indexOf(events: readonly ContractEvent[], name: string, field: string): (id: unknown) => Result {
  const known = new Map(events.filter(({ event }) => event === name).map(({ args }) => [args[field], args]));
  return (id) => {
    const found = known.get(id);
    assert(found !== undefined, 'the earlier events of a finished trade must exist');
    return found;
  };
}
