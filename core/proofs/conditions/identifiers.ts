/** Computes the ids of requests and offers exactly as the contract TradeMarket does. */
import { type Hex, toBigEndian, toHex } from '../../base/bytes.ts';
import { FIELD_ORDER } from '../../dataset/constants.ts';
import { hashWords, word } from '../identifiers.ts';

export function tradeRequestId(chainId: bigint, market: Hex, buyer: Hex, salt: Hex): Hex {
  return toHex(toBigEndian(hashWords(chainId, word(market), word(buyer), word(salt)), 32));
}

/** Returns the id of an offer. Offering the same dataset for the same request again gives the same id. */
export function tradeOfferId(requestId: Hex, datasetId: Hex): bigint {
  return hashWords(word(requestId), word(datasetId));
}

/** Converts a request or offer id to the public signal `binding`, which ties a proof to that id. */
export function tradeBinding(id: Hex | bigint): bigint {
  return BigInt(id) % FIELD_ORDER;
}
