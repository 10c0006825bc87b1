/** Computes request and offer ids exactly as TradeMarket does. */
import { type Hex, toBigEndian, toHex } from '../../base/bytes.ts';
import { FIELD_ORDER } from '../../dataset/constants.ts';
import { hashWords, word } from '../identifiers.ts';

/** The id of the request that a buyer publishes with this salt. */
export function tradeRequestId(chainId: bigint, market: Hex, buyer: Hex, salt: Hex): Hex {
  return toHex(toBigEndian(hashWords(chainId, word(market), word(buyer), word(salt)), 32));
}

/** The id of the one offer of a dataset for a request. */
export function tradeOfferId(requestId: Hex, datasetId: Hex): bigint {
  return hashWords(word(requestId), word(datasetId));
}

/** The public signal `binding` of a proof. */
export function tradeBinding(id: Hex | bigint): bigint {
  return BigInt(id) % FIELD_ORDER;
}
