/** Reads a request with its conditions, and keeps a copy for work without a network. */

import { z } from 'zod';
import { loadPoseidon } from '../../../adapters/proving/poseidon.ts';
import { ifWritable } from '../../../adapters/system/atomic-file.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { readPublishedRequirement } from '../../../proofs/conditions/encoding.ts';
import type { Requirement } from '../../../proofs/conditions/words.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import type { TradeRequest } from '../../../sharing/trade/market.ts';
import type { Participant } from '../home/participant.ts';

/** A request on the chain, with its decoded conditions. */
export interface KnownRequest {
  readonly request: TradeRequest;
  readonly requirement: Requirement;
}

const seenPrefix = 'seen-request-';
const seenSchema = z.strictObject({
  version: z.literal(1),
  market: hexOfLength(20),
  buyer: hexOfLength(20),
  price: z.string(),
  deadline: z.string(),
  exclusiveUntil: z.string(),
  everyReading: z.boolean(),
  requirementHash: z.string(),
  words: z.string(),
});

/**
 * Reads a request from the chain. If the chain is unreachable, returns the copy that is cached in the home.
 * The owner can then still check data against the request and make proofs.
 * @throws AppError `REQUIREMENT_UNKNOWN`, `REQUIREMENT_CONTRADICTS_CHAIN`
 */
export async function requestNamed(participant: Participant, requestId: Hex): Promise<KnownRequest> {
  const { trade, documents } = participant;
  try {
    const request = await trade.request(requestId);
    if (request === null) throw unknownRequest(requestId);
    const words = await trade.requestWords(requestId);
    const known = await decodeRequest(request, words);
    const { market, buyer, price, deadline, exclusiveUntil, everyReading, requirementHash } = request;
    const seen = {
      version: 1 as const,
      market,
      buyer,
      price: String(price),
      deadline: String(deadline),
      exclusiveUntil: String(exclusiveUntil),
      everyReading,
      requirementHash: String(requirementHash),
      words,
    };
    const document = `${seenPrefix}${requestId.slice(2)}`;
    if ((await documents.list(document)).length === 0) await ifWritable(() => documents.save(document, seenSchema, seen));
    return known;
  } catch (error) {
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    const seen = await requestSeen(participant, requestId);
    if (seen === undefined) throw error;
    return seen;
  }
}

async function requestSeen({ documents }: Participant, requestId: Hex): Promise<KnownRequest | undefined> {
  const seen = await documents.load(`${seenPrefix}${requestId.slice(2)}`, seenSchema);
  if (seen === undefined) return undefined;
  const { market, buyer, everyReading } = seen;
  const [price, deadline, exclusiveUntil] = [BigInt(seen.price), BigInt(seen.deadline), BigInt(seen.exclusiveUntil)];
  const requirementHash = BigInt(seen.requirementHash);
  return decodeRequest({ market, requestId, buyer, everyReading, price, deadline, exclusiveUntil, requirementHash }, seen.words);
}

/** Lists the requests that are cached in this home. */
export async function requestsSeen(participant: Participant): Promise<KnownRequest[]> {
  const names = await participant.documents.list(seenPrefix);
  const seen = await Promise.all(names.map((name) => requestSeen(participant, `0x${name.slice(seenPrefix.length)}`)));
  return seen.filter((known) => known !== undefined);
}

async function decodeRequest(request: TradeRequest, words: string): Promise<KnownRequest> {
  const requirement = readPublishedRequirement(words, request.requirementHash, await loadPoseidon());
  if (requirement !== null) return { request, requirement };
  throw new AppError(
    'REQUIREMENT_CONTRADICTS_CHAIN',
    {
      what: 'The text of this request does not match its recorded conditions.',
      consequence: 'Nothing was proved, offered or sent for it.',
      remedy: 'Ignore this request, or fetch it through another node.',
    },
    { data: { requestId: request.requestId } },
  );
}

function unknownRequest(id: Hex): AppError {
  return new AppError(
    'REQUIREMENT_UNKNOWN',
    {
      what: say`There is no ${say`request`} ${id}.`,
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    },
    { data: { id } },
  );
}
