/**
 * Decodes a trade's contract calls that carry a proof or a signature, and the events that end a sale or a test's proofs.
 * Each function returns null if the data belongs to another call or event.
 */

import { toHex } from '../../../base/bytes.ts';
import type { ContractName } from '../../rules/chain/chain.ts';
import type { CallArguments, MarketCodec } from '../../rules/market/calls.ts';
import { saleStates } from '../../rules/market/market.ts';
import type { OfferCall } from '../../rules/market/offer-call.ts';
import { abiOf } from './contract-artifacts.ts';
import { decodeCall, decodeEvent } from './contract-calls.ts';

export function decodeOfferCall(data: string): OfferCall | null {
  const call = decodeCall('tradeMarket', 'offer', data) as { made: OfferCall } | null;
  return call?.made ?? null;
}

const otherContracts: Partial<Record<keyof CallArguments, ContractName>> = { record: 'dataRecords', proveTests: 'qualityRecords' };

export const marketCodec: MarketCodec = {
  call: (method, data) => decodeCall(otherContracts[method] ?? 'tradeMarket', method as never, data) as never,
  ending({ topics, data }) {
    const ended = abiOf('tradeMarket').getEvent('Ended')?.topicHash;
    if (topics[0] !== ended || topics.length !== 2 || data.length !== 32) return null;
    return { offerId: BigInt(topics[1] as string), state: saleStates[Number(toHex(data))] ?? 'none' };
  },
  provedTest({ topics, data }) {
    if (topics.length !== 3 || data.length !== 32) return null;
    const decoded = decodeEvent('qualityRecords', { topics, data: toHex(data) });
    return decoded?.event === 'TestProved' && decoded.args.next === 0n ? decoded.args.subject : null;
  },
};
