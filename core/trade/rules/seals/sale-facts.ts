/**
 * An offer of sealed data ends with `seal: { version, box, tag }`. The box holds the inner key (inner-key.ts). The tag is an HMAC under
 * that key of the sale's *facts*, which are all that a buyer's or a judge's check reads besides the file (docs/spec/trade.md#the-seal).
 * Without it, the operator could forge one fact, make good data fail, and collect the inner key from the buyer's complaint.
 * Invariant: a check reads nothing from the chain that is not among the facts.
 */

import { z } from 'zod';
import { assert } from '../../../base/assert.ts';
import { equalBytes, fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { decimal, hexOfLength } from '../../../base/hex-shapes.ts';
import type { Random } from '../../../base/ports.ts';
import type { ChainDataRecord, ChainReader } from '../../../platform/rules/chain/chain-reader.ts';
import type { TradeOffer, TradeReader } from '../../../platform/rules/market/market.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { identityOfDataset } from '../header-check.ts';
import { offerInnerKey, taggedSeal } from './inner-key.ts';

export const saleFactsSchema = z.strictObject({
  offerId: decimal,
  answer: decimal,
  /** The offer's exact description, with its seal if it has one. */
  offerText: z.string(),
  requestText: z.string(),
  requirementHash: decimal,
  /** The identity under which the dataset is encrypted. */
  identity: z.string(),
  owner: hexOfLength(20),
  datasetId: hexOfLength(32),
  datasetRoot: decimal,
  headerHash: hexOfLength(32),
  ciphertextHash: hexOfLength(32),
  ciphertextSize: decimal,
  parametersHash: hexOfLength(32),
});
export type SaleFacts = z.infer<typeof saleFactsSchema>;

/** Reads the facts of an offer from the chain. They are the owner's only if {@link fitsSeal} says so. */
export async function readSaleFacts(
  { network, trade, chain }: { readonly network: Network; readonly trade: SaleReader; readonly chain: Pick<ChainReader, 'dataRecord'> },
  { offerId, requestId, datasetId }: Pick<TradeOffer, 'offerId' | 'requestId' | 'datasetId'>,
): Promise<SaleFacts> {
  const [request, record] = [await trade.request(requestId), await chain.dataRecord(datasetId)];
  assert(request !== null && record !== null, 'an offer must have its request and its record');
  const { words, answer } = await trade.publishedOffer(offerId);
  const described = { ...request, words: await trade.requestDescription(requestId) };
  return saleFactsOf(network, { ...record, datasetId }, described, { offerId, answer, words });
}
type SaleReader = Pick<TradeReader, 'request' | 'requestDescription' | 'publishedOffer'>;

export function saleFactsOf(
  network: Network,
  record: Pick<ChainDataRecord, 'owner' | 'datasetId' | 'holder' | 'datasetRoot' | 'headerHash' | 'ciphertextHash' | 'ciphertextSize'>,
  request: { readonly words: string; readonly requirementHash: bigint },
  offer: { readonly offerId: bigint; readonly answer: bigint; readonly words: string },
): SaleFacts {
  const { owner, datasetId, headerHash, ciphertextHash } = record;
  return {
    offerId: String(offer.offerId),
    answer: String(offer.answer),
    offerText: offer.words,
    requestText: request.words,
    requirementHash: String(request.requirementHash),
    identity: identityOfDataset({ chainId: BigInt(network.chain.chainId), dataRecords: network.contracts.dataRecords }, record),
    owner,
    datasetId,
    datasetRoot: String(record.datasetRoot),
    headerHash,
    ciphertextHash,
    ciphertextSize: String(record.ciphertextSize),
    parametersHash: network.pkg.parametersHash,
  };
}

function tagOf(innerKey: Uint8Array, facts: SaleFacts): Uint8Array {
  const values = saleFactsSchema.keyof().options.map((name) => toHex(utf8(facts[name])));
  return derived(innerKey, 'sale', ...values);
}

/** Returns `facts.offerText` with the seal for the buyer's key. @throws AppError `BOX_RECIPIENT_INVALID` */
export async function withSeal(random: Random, buyerKey: Hex, innerKey: Uint8Array, facts: SaleFacts): Promise<string> {
  const seal = { ...(await offerInnerKey(random, buyerKey, BigInt(facts.offerId), innerKey)), tag: toHex(tagOf(innerKey, facts)) };
  return `${facts.offerText.slice(0, -1)},"seal":${JSON.stringify(seal)}}`;
}

/** Whether a holder of this inner key has tagged exactly these facts. */
export function fitsSeal(innerKey: Uint8Array, facts: SaleFacts): boolean {
  const tag = taggedSeal.exec(facts.offerText)?.[1] as Hex | undefined;
  return tag !== undefined && equalBytes(fromHex(tag), tagOf(innerKey, { ...facts, offerText: facts.offerText.replace(taggedSeal, '') }));
}
